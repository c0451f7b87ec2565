"""The moves of a process in isolation, where every quorum guard is as open as messages can make it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import partial
from typing import Any, NamedTuple

from ....models.language import Ref
from ....models.language.process import Hear, Where
from ....models.language.records import is_signed
from ...semantics import Envelope, Step, System
from ...semantics.faults import ByzantineSemantics, FaultEffect
from ...semantics.inbox import Guarded, Inbox, Question, Senders
from ...semantics.local_transitions import Done, Effect
from ...semantics.shape import Shape
from ...semantics.state import Locals


class FaultMove(NamedTuple):
    """A crash, backup or restore of one process, with the index of its fault."""

    fault: int
    step: Step
    change: FaultEffect


def fault_moves(system: System, process: Ref[Any]) -> list[FaultMove]:
    """Return the steps in which a fault changes a process, in the system's order."""
    return [
        FaultMove(fault, step, change)
        for fault, semantics in enumerate(system.fault_semantics)
        for step, change in semantics.steps(semantics.fresh())
        if change.crashed == process
    ]


def interrupts(system: System, crash: FaultMove) -> bool:
    """Return whether a crash can also strike at a sync point."""
    semantics, process = system.fault_semantics[crash.fault], crash.change.crashed
    return system.shape.syncs and process is not None and bool(semantics.interruption(semantics.fresh(), process))


def possible_liars(system: System) -> Senders:
    """Return the processes that are Byzantine in some initial state."""
    faults = (
        semantics
        for semantics in system.fault_semantics
        if isinstance(semantics, ByzantineSemantics) and semantics.at_most
    )
    return frozenset(ref for fault in faults for ref in fault.targets)


def forgeable_messages(system: System, liars: Senders) -> Iterator[Envelope]:
    """Yield the messages that some Byzantine processes can make a handler of another process receive."""
    for source in sorted(liars, key=system.number):
        for number, target in enumerate(system.refs):
            if target != source:
                yield from (step.envelope for step in system.forgeries.steps(source, number) if step.envelope)


class Everyone(Inbox):
    """An inbox in which each well-typed message has come from every process that can send or forge its class."""

    __slots__ = ("senders",)

    def __init__(self, senders: dict[type, Senders], liars: Senders) -> None:
        super().__init__((), liars)
        self.senders = senders

    def possible(self, kind: type) -> Senders:
        """Return the processes that can be heard to send a message of a class."""
        return self.faulty.union(self.senders.get(kind, ()))

    def hear(self, shape: Shape) -> Hear:
        return partial(self._answer, shape)

    def _answer(self, shape: Shape, kind: type, message: Any, where: Where | None) -> Senders:
        if Question(shape, kind, message).is_forgeable is False:
            return frozenset()
        return self.possible(kind)


def fullest_inboxes(system: System, routes: Iterable[tuple[Ref[Any], Ref[Any], type]]) -> list[Everyone]:
    """Return `Everyone` for each process, given the sender, receiver and class of all that can be sent."""
    senders: defaultdict[Ref[Any], dict[type, Senders]] = defaultdict(dict)
    if system.shape.hears:
        for source, target, kind in routes:
            # A signed message can be passed on, so every process can hear it.
            listeners = system.refs if is_signed(kind) else (target,)
            for listener in listeners:
                senders[listener][kind] = senders[listener].get(kind, frozenset()) | {source}
    return [Everyone(senders[ref], possible_liars(system)) for ref in system.refs]


class IsolatedProcess:
    """Runs the moves of one process in CPython. What a step does never depends on its inbox, so nothing is lost."""

    def __init__(self, system: System, number: int, inbox: Everyone) -> None:
        self._system = system
        self._number = number
        self._inbox = inbox
        self.faults = fault_moves(system, system.refs[number])
        self.interrupting = [fault for fault in self.faults if interrupts(system, fault)]

    def is_guarded(self, step: Step, fields: Locals) -> bool:
        """Return whether an action or delivery reaches a call of `heard`."""
        return bool(step.name) and isinstance(self._system.moves.attempt(step, self._number, fields), Guarded)

    def run(self, step: Step, fields: Locals) -> Done:
        """Run an action or delivery to its end."""
        done = self._system.moves.attempt(step, self._number, fields) if step.name else None
        return done._run(self._inbox.hear(self._system.shape)) if isinstance(done, Guarded) else done

    def crash(self, crash: FaultMove, fields: Locals) -> Done:
        """Run the move of a fault."""
        move = self._system.moves.crash(crash.step, self._number, fields, crash.change)
        return None if move is None else move[1]

    def cuts(self, step: Step, fields: Locals, crash: FaultMove) -> dict[tuple[int, tuple[int, ...]], Done]:
        """Return the results of interrupting an enabled step with a crash, by sync point and unsent messages."""
        given = step, self._number, fields, self._inbox, crash.change.restarts
        variants = self._system._interruptions._find_variants(*given)
        return {(point, unsent): done for point, chosen, unsent, done in variants if chosen == crash.step.arguments}

    def is_covered(self, step: Step, fields: Locals, crash: FaultMove, cut: Done) -> bool:
        """Return whether an interrupted step adds nothing to the crash alone, after the whole step if it only sends."""
        whole, alone = self.run(step, fields), self.crash(crash, fields)
        if not isinstance(cut, Effect) or not isinstance(alone, Effect):
            return False
        sent_anyway = set(alone.sent)
        if isinstance(whole, Effect) and whole.fields == fields:
            sent_anyway.update(whole.sent)
        return cut.fields == alone.fields and set(cut.sent) <= sent_anyway

    def new_cuts(self, step: Step, fields: Locals) -> Iterator[Done]:
        """Yield the results of interrupting an enabled step that are not covered."""
        for crash in self.interrupting:
            cuts = self.cuts(step, fields, crash).values()
            yield from (cut for cut in cuts if not self.is_covered(step, fields, crash, cut))
