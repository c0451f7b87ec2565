"""Replace the duplicates that a trace needs by steps that send the message again.

A second send changes nothing in a set of messages, so a search of the unbounded network never takes one: it delivers
the first message twice. That a trace repeats a delivery therefore does not show that it needs a duplicate.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from dataclasses import replace

from ...traces import Moment, Trace
from ...traces.replaying.partial_replay import PartialReplayer
from ..runtime.meter import STEP_SECONDS, charge
from ..semantics import Envelope, Kind, Outcome, PropertyFailed, State, StepFailed
from ..semantics.traversal import BreadthFirst
from ..semantics.walks import candidate_steps

REPLAYABLE_KINDS = "invariant", "step invariant", "assertion"
"""The kinds of trace whose violation can be looked for after other steps."""

MAX_STEPS = 20_000
"""The steps that are tried for one trace."""

MAX_DETOUR = 3
"""The steps that a sender may take for one resend, as when a timeout comes first."""

MAX_CHAIN = 3
"""The deliveries that may lead to a resend, each of which needs a resend itself."""

ListDuplicates = Callable[[Trace], list[int]]
"""Return the numbers of the deliveries that have to leave a copy in flight."""

Detour = tuple[Moment, ...]


def insert_resends(trace: Trace, list_duplicates: ListDuplicates) -> Trace:
    """Return a trace of the unbounded network that needs as few duplicates as resends allow."""
    inserter = _Inserter(list_duplicates)
    while (better := inserter.save_duplicate(trace, None, MAX_CHAIN)) is not None:
        trace = better
    charge(STEP_SECONDS * inserter.steps_tried)
    return trace


class _Inserter:
    def __init__(self, list_duplicates: ListDuplicates) -> None:
        self._list_duplicates = list_duplicates
        self._steps_left = MAX_STEPS

    @property
    def steps_tried(self) -> int:
        """The steps that it has taken or replayed so far."""
        return MAX_STEPS - self._steps_left

    def save_duplicate(self, trace: Trace, among: Collection[Envelope] | None, chain: int) -> Trace | None:
        """Return a trace with fewer duplicates, after a resend of any message or of one `among` these."""
        duplicates = self._list_duplicates(trace)
        for number in duplicates:
            if among is not None and trace.moments[number].step.envelope not in among:
                continue
            for longer, detour in self._list_variants(trace, number):
                self._steps_left -= longer.length
                triggers = [moment.step.envelope for moment in detour if moment.step.envelope]
                for _ in triggers if chain else ():
                    longer = self.save_duplicate(longer, triggers, chain - 1) or longer
                if len(self._list_duplicates(longer)) < len(duplicates):
                    return longer
        return None

    def _list_variants(self, trace: Trace, duplicate: int) -> Iterator[tuple[Trace, Detour]]:
        """Yield the trace with a resend for the delivery after `duplicate`. One that changes no field comes first."""
        envelope = trace.moments[duplicate].step.envelope
        assert envelope is not None
        later = range(duplicate + 1, len(trace.moments))
        repeat = next(number for number in later if trace.moments[number].step.envelope == envelope)
        changing: list[tuple[int, Detour]] = []
        for longest in range(1, MAX_DETOUR + 1):
            for number in range(repeat, 0, -1):  # a late resend needs the least room
                state = trace.moments[number - 1].state
                assert state is not None
                for detour, after in self._list_detours(trace, state, envelope, longest):
                    if (after.shared, after.processes) == (state.shared, state.processes):
                        moments = (*trace.moments[:number], *detour, *trace.moments[number:])
                        yield replace(trace, moments=moments), detour
                    else:
                        changing.append((number, detour))
            if trace.kind in REPLAYABLE_KINDS:
                yield from self._replay_with(trace, changing)
            changing.clear()

    def _replay_with(self, trace: Trace, detours: list[tuple[int, Detour]]) -> Iterator[tuple[Trace, Detour]]:
        replayer = PartialReplayer(trace.system, trace)
        for number, detour in detours:
            if self._steps_left <= 0:
                return
            self._steps_left -= trace.length
            moments = (*trace.moments[:number], *detour, *trace.moments[number:])
            if longer := replayer.take(trace, [moment.step for moment in moments]):
                yield longer, detour

    def _list_detours(
        self, trace: Trace, start: State, envelope: Envelope, length: int
    ) -> Iterator[tuple[Detour, State]]:
        """Yield so many steps of a message's sender that one of them sends it, and the state after them."""

        def end_of(detour: Detour) -> State:
            return (detour[-1].state if detour else None) or start

        def has_sent(detour: Detour) -> bool:
            return any(envelope in moment.sent for moment in detour)

        def extend(detour: Detour) -> Iterator[Detour]:
            if len(detour) < length:
                yield from ((*detour, moment) for moment in self._list_moves(trace, end_of(detour), envelope))

        def identify(detour: Detour) -> object:
            return detour[-1].step.title if detour else "", end_of(detour), has_sent(detour)

        for detour in BreadthFirst[Detour]([()], extend, identify):
            if len(detour) == length and has_sent(detour):
                yield detour, end_of(detour)

    def _list_moves(self, trace: Trace, state: State, envelope: Envelope) -> Iterator[Moment]:
        system, sender = trace.system, envelope.source
        incoming = (held for held in system.deliverable(state) if held.target == sender)
        deliveries = (system.moves.delivery_step(system.number(sender), held) for held in incoming)
        for step in candidate_steps(system, state, deliveries):
            is_plain = step.kind in (Kind.ACTION, Kind.RECEIVE) and not step.is_crash
            if not (is_plain and step.process == sender and system.takes(step.title)):
                continue
            if self._steps_left <= 0:
                return
            self._steps_left -= 1
            with suppress(StepFailed, PropertyFailed):
                tried = system.take(state, step)
                if isinstance(tried, Outcome) and system.within(tried.state):
                    yield Moment.of(step, tried)
