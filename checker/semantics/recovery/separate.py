"""A proof that a state is stuck, from the local states that each process can reach on its own.

Each process may receive or hear every message that any local state of another sends, at any time, and its timers may
always fire. The goal is then evaluated on all combinations of local states. That only adds behaviours, so it errs
towards "may recover". This is thread-modular model checking (Flanagan and Qadeer, SPIN 2003).

Two jobs that each hold half of the machines can retry in millions of interleavings. Yet each machine has a few local
states, in none of which it answers the other job.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ....models.language import ModelError
from ..inbox import Guarded, Inbox, audible
from ..local_transitions import Attempt, Effect
from ..properties import PropertyFailed
from ..state import Envelope, Locals
from ..steps import Cut
from .system import FAILED_STEP, Point, RecoverySystem

MAX_STEPS = 300_000
"""The local steps after which the analysis gives up."""

MAX_COMBINATIONS = 20_000
"""The same for the evaluations of the goal."""


def rules_out_separately(system: RecoverySystem, start: Point, count_step: Callable[[], None] = lambda: None) -> int:
    """Return the number of local states if none of their combinations meets the goal, or else 0.

    It adds to `system.pruned` the bounds that limited them, and calls `count_step` for each state and combination.
    """
    if system.steps.listed[-1]:  # an action of the protocol reads all processes at once
        return 0
    analysis = _LocalStates(system, start, count_step)
    next_test = 0
    try:
        while analysis.grow():
            if analysis.steps > MAX_STEPS:
                return 0
            if analysis.steps > next_test:
                next_test = 2 * analysis.steps
                if analysis.may_meet_goal():
                    return 0
        return 0 if analysis.may_meet_goal() else sum(map(len, analysis.reached))
    except PropertyFailed, ModelError:  # the combination that raises may be unreachable
        return 0


class _LocalStates:
    """The local states that were `reached`, by process, each with the number of messages that it was offered."""

    def __init__(self, system: RecoverySystem, start: Point, count_step: Callable[[], None]) -> None:
        node, queue = start
        self._count_step = count_step
        self._system, self._moves = system, system.system.moves
        self._down, self._faulty = system.down(node), system.system.faulty(system.decode(node))
        self._absent = {*self._down, *self._faulty}
        entries = [system.locals.value[local] for local in node]
        self.reached: list[dict[Locals, int | None]] = [{entry.fields: None} for entry in entries]
        self.steps = 0
        self._inboxes: list[list[Envelope]] = [[] for _ in entries]
        heard = system.heard_sets.messages(entries[-1].heard)
        in_flight = [system.messages.value[message] for message in queue]
        self._heard = {pending.envelope for pending in heard}
        self._sent: set[Envelope] = set()
        self._guarded: list[tuple[int, Attempt]] = []
        self._is_growing = False
        is_relayed = any(pending.carries_request for pending in (*heard, *in_flight))
        self._lacks_request = system.lacks_probe(node) and not is_relayed
        for pending in in_flight:
            self._send(pending.envelope)

    def grow(self) -> bool:
        """Take the steps that are new since the last call. Return whether any added a local state or a message."""
        self._is_growing = False
        refs = self._system.system.refs
        waiting, self._guarded = self._guarded, []
        for number, ref in enumerate(refs):
            if ref not in self._absent:
                waiting += ((number, attempt) for attempt in self._attempt_new_steps(number))
        inboxes = [Inbox(audible(self._heard, ref)) for ref in refs] if self._system.system.shape.hears else []
        for number, attempt in waiting:
            self.steps += 1
            effect = attempt.given(inboxes[number]) if isinstance(attempt, Guarded) else attempt
            if isinstance(effect, Effect):
                self._add(number, effect)
            elif effect is not None:
                self._system.pruned.add(effect.bound if isinstance(effect, Cut) else FAILED_STEP)
            elif isinstance(attempt, Guarded):
                self._guarded.append((number, attempt))
        return self._is_growing

    def _attempt_new_steps(self, number: int) -> Iterator[Attempt]:
        inbox = self._inboxes[number]
        for fields, offered in self.reached[number].items():
            if self.steps > MAX_STEPS:
                self._is_growing = True
                return
            if offered != len(inbox):
                self._count_step()
            if offered is None:
                for action in self._system.steps.possible(number, fields):
                    attempt = self._moves.attempt(action.step, number, fields)
                    if action.is_probe and attempt is not None and attempt != Effect(fields):
                        self._lacks_request = False
                    yield attempt
            for envelope in inbox[offered:]:
                self.steps += 1
                step = self._moves.delivery_step(number, envelope)
                if step.name and self._system.system.takes(step.title):
                    yield self._moves.attempt(step, number, fields)
            self.reached[number][fields] = len(inbox)

    def _add(self, number: int, effect: Effect) -> None:
        if effect.fields not in self.reached[number]:
            self.reached[number][effect.fields] = None
            self._is_growing = True
        for envelope in effect.sent:
            self._send(envelope)

    def _send(self, envelope: Envelope) -> None:
        if envelope.target not in self._absent and envelope not in self._sent:
            self._sent.add(envelope)
            self._heard.add(envelope)
            self._inboxes[self._system.system.number(envelope.target)].append(envelope)
            self._is_growing = True

    def may_meet_goal(self) -> bool:
        """Return False if no combination meets the goal. One evaluation covers all that agree on the fields read."""
        if self._lacks_request:
            return False
        predicates = self._system.watched_predicates
        remaining = [[list(states) for states in self.reached]]
        for _ in range(MAX_COMBINATIONS):
            if not remaining:
                return False
            self._count_step()
            choices = remaining.pop()
            chosen = [states[0] for states in choices]
            predicates.take_reads()
            if predicates.is_reached(self._system.assemble(chosen, self._faulty), self._down):
                return True
            for owner, field in dict.fromkeys(predicates.take_reads()):
                value = chosen[owner][field]
                if others := [fields for fields in choices[owner] if fields[field] != value]:
                    remaining.append([*choices[:owner], others, *choices[owner + 1 :]])
                    choices[owner] = [fields for fields in choices[owner] if fields[field] == value]
        return True
