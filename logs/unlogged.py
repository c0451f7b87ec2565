"""Bounded search for steps that the log omits. It is incomplete, so a failure is inconclusive."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterator
from contextlib import suppress
from itertools import islice

from ..checker.semantics.traversal import BreadthFirst
from ..models.language import ModelError
from ..models.language.excuses import ExcusingModel
from .limits import SearchLimitError
from .process import ProcessValidator, delivery_call, empty_prefixes
from .steps import LocalState, LocalTransition, LogStep, StepCall

MAX_DEPTH = 3
"""Maximum number of consecutive unlogged moves."""

RECENT_MESSAGES = 12
"""Number of recent messages per channel that an unlogged delivery may receive."""

LOOKBACK = (2, 4, 8, 16, 32, 64)
"""Numbers of a process's latest events before which unlogged moves are inserted, in the order tried."""

MAX_MOVES = 100_000
"""Maximum number of unlogged moves that are tried for one event."""


class UnloggedSearch:
    """Inserts calls of the methods in `names` so that the latest event of a process has an explanation.

    Set `consumes` if the network delivers a message a limited number of times, so that the order of deliveries matters
    even when the resulting local state is the same.
    """

    def __init__(self, process: ProcessValidator, names: Collection[str], consumes: bool) -> None:
        self._process = process
        self._names = names
        self._consumes = consumes
        self._budget = MAX_MOVES

    def attempts(self) -> Iterator[int]:
        """Rewrite the latest steps with ever more unlogged moves. Yield the first changed step of each local match."""
        history = self._process.history()
        steps = [next(history)]
        for depth in range(MAX_DEPTH + 1):
            if self._rewrite(steps, depth):
                yield self._prune(steps[-1])
        for count in LOOKBACK:
            earlier = list(islice(history, count - len(steps)))
            if not earlier or self._budget <= 0:
                return
            steps += earlier
            if self._rewrite(steps[::-1], MAX_DEPTH):
                yield self._prune(steps[-1])

    def _rewrite(self, steps: list[LogStep], depth: int) -> bool:
        states = steps[0].sources
        rewritten = []
        for step in steps:
            transitions = self._process.explain(self._prefixes(states, depth, step.number), step.event, step.number)
            if not transitions:
                return False
            rewritten.append((step, states, transitions))
            states = list(dict.fromkeys(transition.after for transition in transitions))
        for step, sources, transitions in rewritten:
            step.sources, step.transitions = sources, transitions
        self._process.candidates = states
        return True

    def _prune(self, first_rewritten: LogStep) -> int:
        """Recompute the viable transitions backwards, and return the number of the earliest step that changed."""
        earliest = first_rewritten.number
        targets = set(self._process.candidates)
        for step in self._process.history():
            viable = dict.fromkeys(transition for transition in step.transitions if transition.after in targets)
            if viable == step.viable:
                break
            step.viable, earliest = viable, step.number
            targets = {transition.before for transition in viable}
            for packet in (packet for t in viable for move in t.moves for packet in move.sent):
                packet.since = step.number if packet.since is None else min(packet.since, step.number)
        return earliest

    def _prefixes(self, states: list[LocalState], depth: int, number: int) -> list[LocalTransition]:
        """Return sequences of up to `depth` unlogged moves with distinct results, shortest first."""

        def extend(prefix: LocalTransition) -> Iterator[LocalTransition]:
            if len(prefix.moves) < depth and self._budget > 0:
                for longer in unlogged_moves(self._process, prefix, number, self._names):
                    self._budget -= 1
                    yield longer

        prefixes = empty_prefixes(states)
        return list(BreadthFirst(prefixes, extend, self._key)) if depth else prefixes

    def _key(self, prefix: LocalTransition) -> Hashable:
        received = tuple(move.call.packet for move in prefix.moves if move.call.packet and self._consumes)
        return prefix.after.key(), received and (prefix.before, received)


def unlogged_moves(
    process: ProcessValidator, prefix: LocalTransition, number: int, names: Collection[str] | None = None
) -> Iterator[LocalTransition]:
    """Yield the extensions of a prefix by one enabled call of a named method (default: any) before step `number`."""
    if prefix.after.down:
        return
    for call in _calls(process, prefix.after, number, names):
        longer = None
        # The log does not claim this call, so its failure is not an error.
        with ExcusingModel("trying an unlogged step", SearchLimitError):
            longer = process.extend(prefix, call, number)
        if longer is not None:
            yield longer


def _calls(
    process: ProcessValidator, state: LocalState, number: int, names: Collection[str] | None
) -> Iterator[StepCall]:
    for method in process.signature.shape.actions:
        if names is None:
            with suppress(ModelError):  # Skipping an action whose arguments cannot be enumerated only rejects more.
                yield from process.action_calls(state, method.name, {})
        elif method.name in names:
            yield from process.action_calls(state, method.name, {})
    for channel in process.messages.incoming(process.who):
        if names is None or channel.handler.name in names:
            sent = (p for p in reversed(channel.packets.values()) if p.since is not None and p.since < number)
            yield from (delivery_call(state, packet) for packet in islice(sent, RECENT_MESSAGES))
