"""A search for a trace's violation close to its steps, after a change has only shifted them.

A detour stands in for a recorded step: a few steps of the same process, and any expiries of timers, that have its
effect. If values have shifted, it is the same step with the closest message or arguments. The search only
proposes recordings. A plain replay of each decides whether it is a counterexample.

Replay judges only the first few recordings. For an invariant or assertion, a short search then looks for any violation.
"""

from __future__ import annotations

import heapq
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import count
from typing import Any, NamedTuple

from ...checker.semantics import Cut, Kind, Outcome, PropertyFailed, State, Step, StepFailed, System
from ...checker.semantics.timers.running import running_timers
from ...checker.semantics.timers.timing import EXPIRY_PREFIX
from ..data import encode_moment
from ..errors import TraceError
from ..moments import Moment
from ..stored.files import Recording
from ..stored.states import encode_state
from ..stored.steps import encode_step
from .effects import RecordedEffect
from .matching import StepDisabled, match_step
from .migration import count_differences
from .similarity import agree
from .verify import retake
from .violations import ExpectedViolation

MAX_DETOUR_STEPS = 4
"""The most steps of a process that stand in for one recorded step. Expiries do not count."""

MAX_DETOURS = 4
"""The most detours that are followed in place of one step."""

MAX_DETOUR_ATTEMPTS = 150
"""The steps after which the search for the detours of one step gives up."""

MAX_ATTEMPTS = 3000
"""The steps after which the whole search gives up."""

RecordedStep = Mapping[str, Any]
Moments = tuple[Moment, ...]


class Run(NamedTuple):
    """The `moments` that stand in for the recorded steps before `number`.

    Attributes:
        spare: The steps that were added, replaced or left out although the next recorded step was possible.
        missed: The recorded steps that did not have their effect.
        loop: The position at which the loop of a lasso starts, once the run has got there.
        is_changed: Whether any step differs from the recorded one.
    """

    moments: Moments
    number: int = 1
    spare: int = 0
    missed: int = 0
    loop: int | None = None
    is_changed: bool = False


def is_expiry(recording: Recording, number: int) -> bool:
    """Return whether a timer expires in a recorded step, whether or not the model still has that timer."""
    step = recording.steps[number]
    if not number or step["kind"] != Kind.ACTION.value or not step["action"].startswith(EXPIRY_PREFIX):
        return False
    fields = recording.steps[number - 1]["state"]["processes"].get(step["process"], {})
    timer = fields.get(step["action"].removeprefix(EXPIRY_PREFIX).rstrip("_"))
    timers = timer.values() if isinstance(timer, dict) else [timer]
    return any(isinstance(one, str) and one.startswith("Timer(") for one in timers)


class DetourSearch:
    """A best-first search from the `first` moment, in which the runs that depart least from the recording go first.

    `furthest` is the longest run so far in which each recorded step has had its effect. The search `is_cut_short` if it
    gave up before it had tried all such runs. `cut_by` is the first bound that pruned a recorded step or its like.
    """

    def __init__(self, recording: Recording, system: System, first: Moment) -> None:
        header = recording.header
        self._recording = recording
        self._system = system
        self._attempts = 0
        self._expected = None  # the other kinds of violation are costly to test, or occur only at the end
        if header.kind in ("invariant", "step invariant"):
            self._expected = ExpectedViolation(system, header.kind, header.violated)
        self.furthest = Run((first,), loop=0 if header.loop == 0 else None)
        self.is_cut_short = False
        self.cut_by = ""

    def list_candidates(self) -> Iterator[Run]:
        """Yield the changed runs that may show the violation."""
        order = count()
        pending = [(0, 0, 0, next(order), self.furthest)]
        seen: set[tuple[int, State | None]] = set()
        while pending:
            run = heapq.heappop(pending)[-1]
            is_faithful = not (run.spare or run.missed)
            if self._attempts > MAX_ATTEMPTS:
                self.is_cut_short = is_faithful
                return
            if is_faithful and run.number > self.furthest.number:
                self.furthest = run
            state = run.moments[-1].state
            if run.is_changed and self._may_be_violation(run):
                yield run
            elif state is not None and run.number < len(self._recording.steps) and (run.number, state) not in seen:
                seen.add((run.number, state))
                for longer in self._extend(run, state):
                    heapq.heappush(pending, (longer.spare, longer.missed, -longer.number, next(order), longer))

    def as_recording(self, run: Run, rest: Sequence[dict[str, Any]] = ()) -> Recording:
        """Return the recording of a run, followed by some of the recorded steps."""
        states = None, *(moment.state for moment in run.moments)
        steps = [encode_moment(self._system, at, moment, states[at]) for at, moment in enumerate(run.moments)]
        header = replace(self._recording.header, length=len(steps) + len(rest) - 1, loop=run.loop)
        return replace(self._recording, header=header, steps=[*steps, *rest])

    def _may_be_violation(self, run: Run) -> bool:
        last = run.moments[-1]
        if self._expected is None or last.state is None:
            return run.number == len(self._recording.steps)
        before = run.moments[-2].state if len(run.moments) > 1 else None
        try:
            return self._expected.occurs(before, last.step, last.state)
        except PropertyFailed:
            return False

    def _extend(self, run: Run, state: State) -> Iterator[Run]:
        """Yield the ways to go on from a run."""
        recorded = self._recording.steps[run.number]
        effect = RecordedEffect(self._system, state, self._recording.steps[run.number - 1], recorded)

        def advance(moments: Moments, *, is_changed: bool = True) -> Run:
            whole = *run.moments, *moments
            loop = len(whole) - 1 if run.number == self._recording.header.loop else run.loop
            missed = run.missed if effect.is_reached(whole[-1].state, moments) else run.missed + 1
            return Run(whole, run.number + 1, run.spare, missed, loop, run.is_changed or is_changed)

        direct = self._take_recorded(state, recorded)
        if direct is not None:
            yield advance((direct,), is_changed=False)
        if direct is None or not effect.is_reached(direct.state, [direct]):
            yield from map(advance, self._find_detours(state, recorded, effect, is_disabled=direct is None))
            for similar in self._take_similar(state, recorded):
                if similar != direct:
                    yield advance((similar,))
            if recorded["kind"] == Kind.ACTION.value and not recorded["sent"]:
                yield advance(())  # the process may no longer need it
            elif direct is None and recorded["kind"] == Kind.RECEIVE.value:
                # An update may have added a round of messages that came with the fix, and has gone with it.
                yield advance(())._replace(spare=run.spare + 1)
        elif is_expiry(self._recording, run.number):
            yield advance(())._replace(spare=run.spare + 1)  # a later step brings it back if it needs it
        elif recorded["kind"] == Kind.ACTION.value and effect.has_more(direct.state):
            for twin in self._find_twins(state, recorded, effect):
                yield advance((twin,))._replace(spare=run.spare + 1)
        for step in self._list_expiries(state):
            if (expiry := self._take(state, step)) and expiry.state is not None:
                yield run._replace(moments=(*run.moments, expiry), spare=run.spare + 1, is_changed=True)

    def _find_detours(
        self, start: State, recorded: RecordedStep, effect: RecordedEffect, *, is_disabled: bool
    ) -> list[Moments]:
        """Return the shortest detours. Without any, settle for the messages, or for a step that `is_disabled`."""
        found: list[Moments] = [()] if effect.is_reached(start, ()) else []
        enabling: list[Moments] = []
        sending: list[Moments] = []
        pending: deque[tuple[State, Moments, int]] = deque([(start, (), 0)])
        seen, limit = {start}, self._attempts + MAX_DETOUR_ATTEMPTS
        while pending and self._attempts < limit:
            state, before, own = pending.popleft()
            if found and len(before) >= max(1, len(found[-1])):
                break
            if is_disabled and before and not enabling and (last := self._take_recorded(state, recorded)):
                enabling.append((*before, last))
            expiries = self._list_expiries(state)
            others = self._list_own_steps(state, recorded) if own < MAX_DETOUR_STEPS else []
            for step in dict.fromkeys((*expiries, *others)):
                moment = self._take(state, step)
                if moment is None or moment.state in seen:
                    continue
                if effect.is_reached(moment.state, moments := (*before, moment)):
                    found.append(moments)
                elif moment.state is not None:
                    if recorded["sent"] and not sending and effect.is_sent(moments):
                        sending.append(moments)
                    seen.add(moment.state)
                    pending.append((moment.state, moments, own if step in expiries else own + 1))
        return found[:MAX_DETOURS] or [*sending, *enabling]

    def _find_twins(self, state: State, recorded: RecordedStep, effect: RecordedEffect) -> list[Moment]:
        """Return other actions with just the recorded effect. An update may have given a faulty one its fix's name."""
        attempts, twins = self._attempts, []
        others = [step for step in self._list_own_steps(state, recorded) if step.name != recorded["action"]]
        for step in others[:MAX_DETOUR_ATTEMPTS]:
            moment = self._take(state, step) if step.kind is Kind.ACTION else None
            if moment and effect.is_reached(moment.state, [moment]) and not effect.has_more(moment.state):
                twins.append(moment)
        self._attempts = attempts  # these are optional, and must not make a fixed trace stale
        return twins[:MAX_DETOURS]

    def _take_similar(self, state: State, recorded: RecordedStep) -> Iterator[Moment]:
        """Take the same action with other arguments, or deliver the closest messages of the same type and sender."""
        if recorded["kind"] not in (Kind.ACTION.value, Kind.RECEIVE.value, Kind.DUPLICATE.value) or self._system.nodes:
            return
        message, distances = recorded["message"], dict[Step, int]()
        for step in self._list_own_steps(state, recorded):
            encoded = encode_step(self._system, step)
            other: Any = encoded["message"]
            if message and other and (other["type"], other["src"]) == (message["type"], message["src"]):
                distances[step] = count_differences(message["fields"], other["fields"])
            elif not message and step.name == recorded["action"]:
                distances[step] = count_differences(recorded["arguments"], encoded["arguments"])
        for step in sorted(distances, key=distances.__getitem__)[:MAX_DETOURS]:
            if moment := self._take(state, step, is_needed=True):
                yield moment

    def _list_expiries(self, state: State) -> list[Step]:
        return [timer.expiry for timer in running_timers(self._system, state)]

    def _list_own_steps(self, state: State, recorded: RecordedStep) -> list[Step]:
        """Return the steps of a recorded step's process, starting with those that are most like it. None is a fault."""
        system, steps = self._system, list[Step]()
        process = next((ref for ref in system.refs if repr(ref) == recorded["process"]), None)
        if process is not None:
            number = system.number(process)
            actions = system.moves.actions(number, state.processes[number], system.inbox(state, process))
            steps += (step for step, _ in actions)
            envelopes = (envelope for envelope in system.deliverable(state) if envelope.target == process)
            steps += (system.moves.delivery_step(number, envelope) for envelope in envelopes)
        elif recorded["kind"] == Kind.ACTION.value:
            steps += system.protocol_steps_in(state.shared)
        sender = recorded["message"] and recorded["message"]["src"]

        def distance(step: Step) -> tuple[bool, bool]:
            return step.name != recorded["action"], sender != (step.envelope and repr(step.envelope.source))

        steps = sorted((own for own in steps if own.title not in self._recording.header.without), key=distance)
        with suppress(StepDisabled, TraceError):  # it may be a fault or a forgery
            steps.insert(0, match_step(system, state, dict(recorded)))
        return steps

    def _take_recorded(self, state: State, recorded: RecordedStep) -> Moment | None:
        try:
            step = match_step(self._system, state, dict(recorded))
        except StepDisabled, TraceError:
            return None
        return self._take(state, step, recorded["state"], is_needed=True)

    def _take(
        self, state: State, step: Step, wanted: Mapping[str, Any] | None = None, *, is_needed: bool = False
    ) -> Moment | None:
        """Take a step, or return None if it is disabled or pruned. A loss or a crash may have several results."""

        def is_wanted(after: State) -> bool:
            now = encode_state(self._system, after)
            return wanted is None or all(agree(wanted[part], now[part]) for part in ("network", "faults"))

        self._attempts += 1
        try:
            tried = retake(self._system, state, step, is_wanted)
        except StepFailed as failed:
            return Moment(failed.step, (), None)
        if is_needed and isinstance(tried, Cut):
            self.cut_by = self.cut_by or tried.bound
        return Moment.of(step, tried) if isinstance(tried, Outcome) else None
