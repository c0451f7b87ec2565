"""Antichain search on an unbounded network, which keeps only the maximal message sets of each control state."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ...core import Finding, Options, Problem, Reduction, is_send_only, require_stuttering, without_messages
from ...core.reduction.dead_messages import SecondCopy, is_eager
from ...core.stored_state import StoredState
from ...runtime.meter import STEP_SECONDS, charge
from ...semantics import Envelope, Outcome, State, Step, StepFailed, Tried
from ...semantics.state import Locals
from .explorer import ReferenceExplorer

Replies = dict[int, int]
"""The messages that a process sends without changing state, keyed by the message received, or by 0 for actions.

Ignored messages have entries too. Message sets are bit masks, as in `Reduction`.
"""


class ControlTransition(NamedTuple):
    """A transition between control states, with masks for the message it `needs` and the messages `sent`."""

    needs: int
    end: State
    sent: int
    sent_twice: int


@dataclass
class ControlState:
    """Search data shared by all states that differ only in their messages.

    Every reached message set is a subset of one in `antichain`. `received` marks the messages already tried, and
    `acted` is true once the steps that need no message have been tried. `replies` has one table per process, shared
    with other control states. `left_out` names the constraint that prunes this control state, if any. In a model with
    quorum guards or sync points, `taken` has the steps already tried instead.
    """

    left_out: str | None
    replies: tuple[Replies, ...]
    antichain: list[int] = field(default_factory=list)
    acted: bool = False
    received: int = 0
    moves: list[ControlTransition] = field(default_factory=list)
    taken: set[Step] = field(default_factory=set)


class SubsumptionExplorer(ReferenceExplorer):
    """Breadth-first search that skips a state if a visited state subsumes it.

    On a `MessageSet`, more messages disable no step, and a step removes at most the one that it receives. So a state
    can simulate the same control state with fewer messages. Each step is therefore checked once per control state, and
    the eager steps are applied together. The statistics count control states and the transitions between them.

    States in `parents` and in method arguments store their network as a bit mask.
    """

    def __init__(self, problem: Problem, options: Options, reduction: Reduction) -> None:
        super().__init__(problem, options)
        self._reduction = reduction
        self._controls: dict[State, ControlState] = {}
        self._forms: dict[State, dict[int, State]] = {}
        # The key includes the fault state, which determines whether a process is blocked or down.
        self._answers: defaultdict[tuple[int, Locals, Locals], Replies] = defaultdict(dict)

    def _decode(self, state: State) -> State:
        """Return the state with its mask decoded into messages."""
        return state.with_network(self._reduction.messages(state.network))

    def _attempts(self, state: State) -> Iterable[tuple[Step, Tried | StepFailed]]:
        return self._system.attempts(self._decode(state))

    def _canonical(self, state: State) -> State:
        return self._canonical_form(without_messages(state), self._reduction.mask(state.network))

    def _canonical_form(self, end: State, messages: int) -> State:
        """Return the canonical form of a control state with these messages, omitting dead messages."""
        end = self._reduction.without_crash_counts(end)
        forms = self._forms.setdefault(end, {})
        alive = messages & ~self._reduction.ignored(end.processes)
        if alive not in forms:
            charge(STEP_SECONDS * (1 + alive.bit_count() / 2))
            # Images are ordered by their network before their faults, but by `sent` last. The whole control state must
            # decide before the messages do, or it would have several forms.
            least = self._symmetry.canonical(end._replace(sent=frozenset(self._reduction.messages(alive))))
            forms[alive] = least._replace(network=self._reduction.mask(least.sent), sent=end.sent)
        return forms[alive]

    def _is_known(self, state: State) -> bool:
        control = self._controls.get(without_messages(state))
        return control is not None and any(not state.network & ~stored for stored in control.antichain)

    def _report(self, finding: Finding) -> None:
        before, after = (state and self._decode(state) for state in (finding.before, finding.after))
        reported = replace(finding, before=before, after=after, shortest=False)
        self._findings.report(reported, lambda: map(self._decode, self._path(finding.before)))

    def _in_order(self, level: list[State]) -> Iterable[State]:
        """Yield the largest message sets first, so that smaller ones are subsumed before they are expanded."""
        for state in sorted(level, key=lambda state: -state.network.bit_count()):
            if state.network in self._controls[without_messages(state)].antichain:
                yield state

    def _test_target(self, state: State) -> None:
        if self._options.is_target and self._options.is_target(StoredState(self._reader, self._decode(state))):
            self._report(Finding("run", "run", state))

    def _check(self, state: State) -> None:
        full = self._decode(state)
        super()._check(full)
        with suppress(StepFailed):
            self._reduction.check(self._system, full)

    def _expand(self, state: State) -> Iterator[State]:
        control = self._controls[without_messages(state)]
        if self._system.shape.hears or self._system.shape.syncs:
            # A step may need many messages, and a delivery may have many results, so ask the system for each set.
            attempts = list(self._attempts(state))
            yield from self._enter(state, [attempt for attempt in attempts if attempt[0] not in control.taken])
            control.taken.update(step for step, _ in attempts)
            sent, moves = self._transitions(state, attempts)
        else:
            yield from self._enter(state, self._untried(state, control))
            sent, moves = self._replies(state, control), control.moves
        with self._report_property_errors(state):
            saturated = self._canonical_form(without_messages(state), state.network | sent)
            if saturated != state:
                # The saturated state subsumes this one, so expand that instead.
                new = None if self._is_known(saturated) else self._visit(state, saturated)
                if new is not None:
                    yield from self._expand(new)
                return
            for move in moves:
                if not move.needs & ~state.network:
                    self._found = end = self._canonical_form(move.end, self._messages_after(state.network, move))
                    if not self._is_known(end) and (new := self._visit(state, end)) is not None:
                        yield new

    def _messages_after(self, messages: int, move: ControlTransition) -> int:
        """Return the messages in flight after a transition. Raises: `SecondCopy`."""
        reduction = self._reduction
        left = messages & ~(move.needs & reduction.consumed)
        if copies := (left & move.sent | move.sent_twice) & reduction.single:
            for envelope in reduction.messages(copies & ~reduction.ignored(move.end.processes)):
                if not self._system.is_down(move.end, envelope.target):
                    raise SecondCopy(envelope)
        return left | move.sent

    def _transition(self, state: State, step: Step, outcome: Outcome) -> ControlTransition:
        mask = self._reduction.mask
        needs = [step.envelope] if step.envelope and not self._system.is_forged(state, step.envelope) else []
        twice = [envelope for envelope, times in Counter(outcome.sent).items() if times > 1]
        return ControlTransition(mask(needs), without_messages(outcome.state), mask(outcome.sent), mask(twice))

    def _transitions(
        self, state: State, attempts: Iterable[tuple[Step, Tried | StepFailed]]
    ) -> tuple[int, list[ControlTransition]]:
        """Return what the eager steps among the enabled ones send, and the transitions of the others."""
        sent, moves = 0, []
        for step, outcome in attempts:
            if not isinstance(outcome, Outcome):
                continue
            if is_eager(self._system, state, step, outcome):
                sent |= self._reduction.mask(outcome.sent)
            else:
                moves.append(self._transition(state, step, outcome))
        return sent, moves

    def _replies(self, state: State, control: ControlState) -> int:
        """Return the messages of all enabled send-only steps."""
        messages = 0
        for replies in control.replies:
            for needed, sent in replies.items():
                if not needed & ~state.network:
                    messages |= sent
        return messages

    def _untried(self, state: State, control: ControlState) -> Iterator[tuple[Step, Tried | StepFailed]]:
        """Yield the steps that have not yet been tried in this control state."""
        key = without_messages(state)
        if not control.acted:
            control.acted = True
            yield from self._system.attempts(key)
        new = state.network & ~control.received
        control.received |= new
        for replies in control.replies:
            for needed in replies:
                new &= ~needed
        for envelope in self._reduction.messages(new):
            yield from self._deliver(key, envelope)

    def _deliver(self, state: State, envelope: Envelope) -> Iterator[tuple[Step, Tried | StepFailed]]:
        step = self._system.moves.delivery_step(self._system.number(envelope.target), envelope)
        if self._system.takes(step.title):
            try:
                tried = self._system.take(state.with_network((envelope,)), step)
            except StepFailed as failed:
                yield step, failed
            else:
                if tried is not None:
                    yield step, tried

    def _check_transition(self, parent: State | None, step: Step, outcome: Outcome) -> State | None:
        """Visit an initial state, or record a transition for all states with the parent's control state."""
        if parent is None:
            return super()._check_transition(parent, step, outcome)
        self._count(parent, step)
        self._found = end = without_messages(outcome.state)
        control, move = self._controls[without_messages(parent)], self._transition(parent, step, outcome)
        if not is_send_only(parent, end):
            control.moves.append(move)
            for p in self._evaluator.of_step(without_messages(parent), step, end):
                self._report(Finding("step invariant", p.name, parent, end))
        elif move.sent and not is_eager(self._system, parent, step, outcome):
            control.moves.append(move)
        elif step.process is not None:
            replies = control.replies[self._system.number(step.process)]
            replies[move.needs] = replies.get(move.needs, 0) | move.sent
        return None

    def _visit(self, parent: State | None, state: State) -> State | None:
        self.parents[state] = parent
        key = without_messages(state)
        control = self._controls.get(key)
        observed = state.network & self._reduction.observed
        # A property that holds for a message set also holds for its subsets.
        if control is None or all(observed & ~others for others in control.antichain):
            for p in self._evaluator.of_state(self._decode(state)):
                self._report(Finding("invariant", p.name, parent, state))
        if control is None:
            # Stuttering steps are checked once per control state.
            require_stuttering(self._system, self._evaluator, key)
            replies = [self._answers[number, fields, state.faults] for number, fields in enumerate(state.processes)]
            control = self._controls[key] = ControlState(self._system.left_out(key), tuple(replies))
            self.statistics.enter(control.left_out)
        control.antichain = [state.network, *(stored for stored in control.antichain if stored & ~state.network)]
        return state if control.left_out is None else None
