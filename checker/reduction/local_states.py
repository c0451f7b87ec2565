"""Per-process over-approximation of the reachable local states and messages.

A process's behaviour depends only on its own fields and the messages it receives. Offering it every possible message at
all times therefore covers every real execution, and takes hundreds of local states where the whole system has millions
of states.

A local state too many keeps messages alive, which costs states. A missing one could make a live message look dead. So
guards hear everything, every fault is possible at any time, and a step that fails or is pruned counts as an effect.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache
from itertools import pairwise
from typing import Any

from ...models.language import Ref
from ..core import Symmetry
from ..core.reduction.dead_messages import MAX_SILENT_DELIVERIES, LocalStateLimit
from ..core.reduction.local_moves import Everyone, IsolatedProcess, forgeable_messages, fullest_inboxes, possible_liars
from ..core.symmetry.permutations import StatePermutation
from ..runtime.meter import LOCAL_STEP_SECONDS, charge
from ..semantics import Envelope, Step, System
from ..semantics.local_transitions import Done, Effect
from ..semantics.state import Locals


@dataclass
class LocalStateGraph:
    """The local state graph of one process. `states` and `incoming` number its states and incoming messages.

    For each state, `predecessors` lists the states with a step to it, and `live` is a bit mask of the messages that
    change the state or trigger a send.
    """

    ref: Ref[Any]
    states: dict[Locals, int] = field(default_factory=dict)
    incoming: dict[Envelope, int] = field(default_factory=dict)
    predecessors: list[set[int]] = field(default_factory=list)
    live: list[int] = field(default_factory=list)

    def add(self, fields: Locals) -> int:
        """Add a new state and return its index."""
        number = self.states[fields] = len(self.states)
        self.predecessors.append(set())
        self.live.append(0)
        return number

    def dead(self) -> dict[Locals, frozenset[Envelope]]:
        """Map each state to the messages that are ignored there and in every state reachable from it."""
        live, todo = list(self.live), list(range(len(self.states)))
        while todo:
            number = todo.pop()
            for before in self.predecessors[number]:
                if live[number] & ~live[before]:
                    live[before] |= live[number]
                    todo.append(before)
        return {
            fields: frozenset(envelope for envelope, bit in self.incoming.items() if not live[number] >> bit & 1)
            for fields, number in self.states.items()
        }


class LocalReachability:
    """The fixed point of exploring each process in isolation, using one representative per symmetry orbit.

    `processes` holds the explored graphs by process index, `envelopes` every message that might be sent, and `swaps`
    the transpositions of interchangeable processes. A `silent` process never sends, so it is skipped if it exceeds its
    budget. `look` is polled for cancellation. `budget` limits the deliveries to the others. Guards hear the
    `inboxes`, which a model that calls `heard` needs.

    Raises: `LocalStateLimit`, or any exception from `look`.
    """

    def __init__(
        self,
        system: System,
        symmetry: Symmetry,
        silent: Collection[Ref[Any]],
        look: Callable[[], None],
        budget: int,
        inboxes: Sequence[Everyone] = (),
    ) -> None:
        given = inboxes or fullest_inboxes(system, ())
        self._alone = [IsolatedProcess(system, number, inbox) for number, inbox in enumerate(given)]
        self._system = system
        self._poll = look
        self._moves = system.moves
        alike = [orbit.members for orbit in symmetry.orbits if isinstance(orbit.members[0], Ref)]
        pairs = [pair for members in alike for pair in pairwise(members)]
        self.swaps = {(one, other): StatePermutation(system, {one: other, other: one}) for one, other in pairs}
        others = {ref for members in alike for ref in members[1:]}
        self.processes = {system.number(ref): LocalStateGraph(ref) for ref in system.refs if ref not in others}
        self.envelopes: dict[Envelope, None] = {}
        self._tries = self._budget = 0
        self._states: list[tuple[int, Locals]] = []
        self._pending: list[Envelope] = []
        for envelope in forgeable_messages(system, possible_liars(system)):
            self._add_message(envelope)
        senders = [number for number, graph in self.processes.items() if graph.ref not in silent]
        self._explore(senders, budget)
        for number in [number for number, graph in self.processes.items() if graph.ref in silent]:
            with suppress(LocalStateLimit):
                self._explore([number], MAX_SILENT_DELIVERIES)
                continue
            self._states.clear()
            self._pending = [waiting for waiting in self._pending if system.number(waiting.target) != number]
            del self.processes[number]

    idle_guards: frozenset[str] = frozenset()
    sampled: Sequence[Ref[Any]] = ()

    def dead_messages(self, masks: Mapping[Envelope, int]) -> tuple[Mapping[Locals, int], ...]:
        """Return `Reduction.dead`, deriving the dead messages of unexplored processes by symmetry."""
        system, dead = self._system, {number: graph.dead() for number, graph in self.processes.items()}
        for (one, other), swap in self.swaps.items():
            if (known := dead.get(system.number(one))) is not None:
                number = system.number(other)
                image = cache(lambda ignored, swap=swap: frozenset(map(swap.envelope, ignored)))
                dead[number] = {swap.process(number, fields): image(ignored) for fields, ignored in known.items()}
        mask = cache(lambda ignored: sum(masks[envelope] for envelope in ignored))
        return tuple(
            {fields: mask(envelopes) for fields, envelopes in dead.get(n, {}).items()} for n in range(len(system.refs))
        )

    def _explore(self, numbers: Collection[int], budget: int) -> None:
        self._tries = self._budget = budget
        for number in numbers:
            for fields in self._system.initial_fields[number]:
                self._reach(number, fields)
        while self._states or self._pending:
            self._poll()
            if self._states:
                self._expand(*self._states.pop())
            else:
                self._deliver(self._pending.pop())

    def _reach(self, number: int, fields: Locals) -> int:
        """Return the index of a local state, queueing the state if it is new."""
        graph = self.processes[number]
        known = graph.states.get(fields)
        if known is None:
            known = graph.add(fields)
            self._states.append((number, fields))
        return known

    def _expand(self, number: int, fields: Locals) -> None:
        """Try every action, crash and known message in a local state."""
        graph = self.processes[number]
        state = graph.states[fields]
        alone = self._alone[number]
        for step in self._moves.actions_of(number, fields):
            for done in self._results(number, step, fields):
                self._record(number, state, done)
        for crash in alone.faults:
            self._record(number, state, alone.crash(crash, fields))
        for envelope, bit in graph.incoming.items():
            self._try(number, state, fields, self._moves.delivery_step(number, envelope), bit)

    def _results(self, number: int, step: Step, fields: Locals) -> Iterator[Done]:
        """Yield what an action or delivery does, unless that is nothing, and what it does if a crash interrupts it."""
        if (done := self._alone[number].run(step, fields)) is not None:
            if done != Effect(fields):
                yield done
            yield from self._alone[number].new_cuts(step, fields)

    def _deliver(self, envelope: Envelope) -> None:
        """Deliver a new message in every known state of its receiver."""
        number = self._system.number(envelope.target)
        graph = self.processes[number]
        bit = graph.incoming[envelope] = len(graph.incoming)
        step = self._moves.delivery_step(number, envelope)
        for state, fields in enumerate(list(graph.states)):
            self._try(number, state, fields, step, bit)

    def _try(self, number: int, state: int, fields: Locals, step: Step, bit: int) -> None:
        """Deliver one message in the local state with index `state`."""
        graph = self.processes[number]
        charge(LOCAL_STEP_SECONDS)
        self._tries -= 1
        if not self._tries:
            raise LocalStateLimit(graph.ref, f"has too many local states to explore in {self._budget:,} steps")
        for done in self._results(number, step, fields):
            graph.live[state] |= 1 << bit
            self._record(number, state, done)

    def _record(self, number: int, state: int, done: Done) -> None:
        if isinstance(done, Effect):
            self.processes[number].predecessors[self._reach(number, done.fields)].add(state)
            for envelope in done.sent:
                self._add_message(envelope)

    def _add_message(self, envelope: Envelope) -> None:
        """Record a message and its symmetric images, which interchangeable processes can also send."""
        todo = [envelope]
        while todo:
            one = todo.pop()
            if one not in self.envelopes:
                self.envelopes[one] = None
                todo += [swap.envelope(one) for swap in self.swaps.values()]
                if self._system.number(one.target) in self.processes:
                    self._pending.append(one)
