"""A search for a trace's violation close to its steps, after a change has only shifted them.

A detour stands in for a recorded step: a few steps of the same process, and any expiries of timers, that have its
effect. If values have shifted, it is the same step with the closest message or arguments. The search only
proposes recordings. A plain replay of each decides whether it is a counterexample.

Replay judges only the first few recordings. For an invariant or assertion, a short search then looks for any violation.
"""

from __future__ import annotations

import heapq
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import count
from typing import Any, NamedTuple

from ...checker.semantics import Kind, PropertyFailed, State, Step, System
from ...checker.semantics.timers.running import running_timers
from ...checker.semantics.timers.timing import EXPIRY_PREFIX
from ...checker.semantics.walks import candidate_steps
from ...models.language import Ref
from ..data import encode_moment
from ..errors import TraceError
from ..moments import Moment
from ..stored.files import Recording
from ..stored.steps import encode_step
from .matching import StepDisabled, match_interruption, match_step
from .similarity import measure_distance
from .stand_ins import StandInSearch
from .targets import Moments, StandIn, Target, Vocabulary
from .violations import ExpectedViolation

MAX_DETOUR_STEPS = 4
"""The most steps of a process that stand in for one recorded step. Expiries do not count."""

MAX_DETOURS = 4
"""The most detours that are followed in place of one step."""

MAX_DETOUR_ATTEMPTS = 150
"""The steps after which the search for the detours of one step gives up."""

MAX_ATTEMPTS = 3000
"""The steps after which the whole search gives up."""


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
        self._vocabulary = Vocabulary(recording.steps)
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
                search = _LocalSearch(self._make_target(run.number, state), self._recording.header.without)
                for longer in self._extend(run, search):
                    heapq.heappush(pending, (longer.spare, longer.missed, -longer.number, next(order), longer))
                self._attempts += search.attempts
                self.cut_by = self.cut_by or search.cut_by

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

    def _make_target(self, number: int, start: State) -> Target:
        earlier, recorded = self._recording.steps[number - 1 : number + 1]
        # History methods count the added steps too, so the protocol's fields matter only in its own steps.
        has_shared = recorded["process"] is None and recorded["message"] is None
        return Target(
            self._system, self._vocabulary, start, earlier, recorded, recorded["action"], has_shared=has_shared
        )

    def _extend(self, run: Run, search: _LocalSearch) -> Iterator[Run]:
        """Yield the ways to go on from a run."""
        recorded, nothing = search.target.recorded, search.nothing

        def advance(stand_in: StandIn, *, is_changed: bool = True) -> Run:
            whole = *run.moments, *stand_in.moments
            loop = len(whole) - 1 if run.number == self._recording.header.loop else run.loop
            missed = run.missed if stand_in.difference.has_all else run.missed + 1
            return Run(whole, run.number + 1, run.spare, missed, loop, run.is_changed or is_changed)

        direct = search.take_recorded(nothing)
        if direct is not None:
            yield advance(direct, is_changed=False)
        if direct is None or not direct.difference.has_all:
            yield from map(advance, search.find_detours(is_disabled=direct is None))
            for similar in search.take_similar():
                if similar != direct:
                    yield advance(similar)
            if recorded["kind"] == Kind.ACTION.value and not recorded["sent"]:
                yield advance(nothing)  # the process may no longer need it
            elif direct is None and recorded["kind"] == Kind.RECEIVE.value:
                # An update may have added a round of messages that came with the fix, and has gone with it.
                yield advance(nothing)._replace(spare=run.spare + 1)
        elif is_expiry(self._recording, run.number):
            yield advance(nothing)._replace(spare=run.spare + 1)  # a later step brings it back if it needs it
        elif recorded["kind"] == Kind.ACTION.value and direct.difference.extra_fields:
            for twin in search.find_twins():
                yield advance(twin)._replace(spare=run.spare + 1)
        for step in search.list_expiries(nothing):
            if (expiry := search.take(nothing, step)) and expiry.end is not None:
                yield run._replace(moments=(*run.moments, *expiry.moments), spare=run.spare + 1, is_changed=True)


class _LocalSearch(StandInSearch):
    """The stand-ins of a replay: expiries, and steps of the recorded process whose titles are not in `without`."""

    def __init__(self, target: Target, without: Sequence[str]) -> None:
        super().__init__(target)
        self._without = without
        self._limit = 0
        self._expiries: set[Step] = set()
        self._is_disabled = False
        self._enabling: StandIn | None = None

    def find_detours(self, *, is_disabled: bool) -> list[StandIn]:
        """Return the shortest detours. Without any, settle for the messages, or for a step that `is_disabled`."""
        target = self.target
        self._limit = self.attempts + MAX_DETOUR_ATTEMPTS
        self._is_disabled = is_disabled
        found = [self.nothing] if self.nothing.difference.has_all else []
        sending = None
        for level in self._list_levels():
            found += (other for other in level if other.difference.has_all)
            if found:
                return found[:MAX_DETOURS]
            if target.recorded["sent"] and sending is None:
                senders = (other for other in level if other.end and target.compare_messages(other.moments).has_all)
                sending = next(senders, None)
        return [other for other in (sending, self._enabling) if other]

    def _extend(self, before: StandIn) -> Iterator[StandIn]:
        if self.attempts >= self._limit:
            return
        if self._is_disabled and before.moments and self._enabling is None:
            self._enabling = self.take_recorded(before)
        steps = self.list_expiries(before)
        self._expiries.update(steps)
        if sum(moment.step not in self._expiries for moment in before.moments) < MAX_DETOUR_STEPS:
            steps += self._list_own_steps(before)
        for step in dict.fromkeys(steps):
            longer = self.take(before, step)
            if longer and (longer.end, 0) not in self._seen:
                yield longer

    def find_twins(self) -> list[StandIn]:
        """Return other actions with just the recorded effect. An update may have given a faulty one its fix's name."""
        attempts, twins = self.attempts, []
        others = [step for step in self._list_own_steps(self.nothing) if step.name != self.target.name]
        for step in others[:MAX_DETOUR_ATTEMPTS]:
            twin = self.take(self.nothing, step) if step.kind is Kind.ACTION else None
            if twin and twin.difference.has_all and not twin.difference.extra_fields:
                twins.append(twin)
        self.attempts = attempts  # these are optional, and must not make a fixed trace stale
        return twins[:MAX_DETOURS]

    def take_similar(self) -> Iterator[StandIn]:
        """Take the same action with other arguments, or deliver the closest messages of the same type and sender."""
        system, recorded = self.target.system, self.target.recorded
        if recorded["kind"] not in (Kind.ACTION.value, Kind.RECEIVE.value, Kind.DUPLICATE.value) or system.nodes:
            return
        message, distances = recorded["message"], dict[Step, int]()
        for step in self._list_own_steps(self.nothing):
            encoded: Any = encode_step(system, step)
            other = encoded["message"]
            if message and other and (other["type"], other["src"]) == (message["type"], message["src"]):
                distances[step] = measure_distance(message["fields"], other["fields"])
            elif not message and step.name == recorded["action"]:
                distances[step] = measure_distance(recorded["arguments"], encoded["arguments"])
        for step in sorted(distances, key=distances.__getitem__)[:MAX_DETOURS]:
            if similar := self.take(self.nothing, step, is_needed=True):
                yield similar

    def list_expiries(self, before: StandIn) -> list[Step]:
        """Return the expiries of the timers that run after some steps."""
        assert before.end is not None
        return [timer.expiry for timer in running_timers(self.target.system, before.end)]

    def _list_own_steps(self, before: StandIn) -> list[Step]:
        """Return the steps of the recorded process, starting with those that are most like it. No fault is new."""
        system, recorded, state = self.target.system, self.target.recorded, before.end
        assert state is not None
        steps = list[Step]()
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

        steps = sorted((own for own in steps if own.title not in self._without), key=distance)
        if process is not None and not any(moment.step.is_crash for moment in before.moments):
            steps += self._list_crashes(state, process, steps)
        with suppress(StepDisabled, TraceError):  # it may be a fault or a forgery
            steps.insert(0, match_step(system, state, recorded))
        return steps

    def _list_crashes(self, state: State, process: Ref[Any], whole: list[Step]) -> list[Step]:
        """Return other forms of a recorded crash: with other arguments, or within one of the `whole` steps."""
        system, recorded = self.target.system, self.target.recorded
        if recorded["kind"] == Kind.CRASH.value:
            steps = candidate_steps(system, state, ())
            return [step for step in steps if (step.process, step.name) == (process, recorded["action"])]
        if "crash" in recorded:
            with suppress(StepDisabled):
                crash = match_interruption(system, state, process, recorded["crash"])
                return [step._replace(crash=crash) for step in whole]
        return []
