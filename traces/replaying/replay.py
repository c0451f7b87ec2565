"""Replay of a recorded trace on a model whose code or parameters may have changed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import partial
from itertools import islice
from typing import Any

from ...checker.semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed, System
from ...checker.semantics.node_recovery import RECOVERY
from ...checker.semantics.properties import properties
from ...checker.semantics.recovery import RecoveryBounds, RecoveryScope, Undecided
from ...models.language import ModelError
from ...models.language.memo import unchanging_models
from ...models.language.recovery import recovery_goals
from ...models.language.temporal import temporal_declarations
from ..display.encoded_values import format_encoded_step
from ..errors import Json, TraceError
from ..explanation.disabled import describe_step_failure, explain_disabled
from ..explanation.why import explain_failure
from ..moments import ASSUMED, Moment
from ..stored.files import Recording, Source, open_recording
from ..stored.states import encode_state
from ..stored.steps import title_of
from ..timing.times import NO_TIMES
from ..trace import Trace
from .detours import DetourSearch, is_expiry
from .lasso import Lasso
from .matching import (
    MissingMessage,
    StaleStep,
    StepDisabled,
    StepPruned,
    decode_assumed_state,
    describe_ambiguity,
    list_interrupting_faults,
    match_step,
)
from .moved_cuts import MAX_PLACEMENTS, Placement, list_placements
from .outcome import Replay, Replayed, stale
from .similarity import describe_differences, describe_missing_name, may_have_value
from .unchanged import compare_with_recording
from .verify import retake
from .violations import ExpectedViolation, InductionHypothesis, explained

MAX_REPETITIONS = 64
"""The number of times that a lasso's loop is repeated on a changed model, in the hope of closing it."""

MAX_CANDIDATES = 20
"""The number of runs with detours that a replay judges."""


def replay(source: Source, system: System, bounds: RecoveryBounds | None = None, *, detours: bool = False) -> Replayed:
    """Replay the recorded steps on `system` and report whether the violation still occurs.

    Actions and processes are matched by name and messages by content, so states, fields and parameters may differ. Only
    an assumed first state is used as recorded; it must be valid for the model and satisfy the assumed properties.
    If an interrupted step now has another result, every place for its crash is tried before the trace counts as fixed.
    `detours` also tries other steps in place of those that have lost their effect. `bounds` says which bounds to raise
    before a state counts as stuck. `quorate.checker.replay` supplies both.

    Raises: `TraceError`, `OSError`, or `ModelError` if the model itself fails.
    """
    recording = open_recording(source)
    lacking = _describe_missing_property(recording, system)
    if lacking:
        return stale(recording, lacking)
    try:
        with unchanging_models():
            replayed = _replay_placements(recording, system, bounds)
            is_unchanged, has_behaviour = compare_with_recording(recording, replayed)
            if detours and _may_have_shifted(recording, replayed):
                replayed = _replay_detours(recording, system, bounds, replayed)
            if replayed.outcome is not Replay.FIXED:
                return replayed
            return replace(replayed, is_as_recorded=is_unchanged, has_recorded_behaviour=has_behaviour)
    except TraceError as error:
        raise error.inside(recording.file) from error


def retrace(recording: Recording, system: System) -> Trace | None:
    """Return the closest run that ends in the recorded violation, or None if the search finds none.

    Unlike `replay`, this also tries detours around a step whose name the model no longer has.
    """
    replayed = replay(recording, system)
    if replayed.outcome is not Replay.REPRODUCED and replayed.trace is not None:
        with unchanging_models():
            replayed = _replay_detours(recording, system, None, replayed)
    return replayed.trace if replayed.outcome is Replay.REPRODUCED else None


def _replay_placements(recording: Recording, system: System, bounds: RecoveryBounds | None) -> Replayed:
    """Replay a recording and, unless that reproduces it, the variants in which its crashes have other places."""
    replayer = _Replayer(Placement(recording), system, bounds)
    result, placements = replayer.run(), replayer.placements
    for count, placement in enumerate(placements):
        if result.outcome is Replay.REPRODUCED:
            break
        if count == MAX_PLACEMENTS:
            return stale(recording, "its sync points have changed, and there are too many places for its crashes")
        replayer = _Replayer(placement, system, bounds)
        try:
            other = replayer.run()
        except ModelError as error:  # That may be the place of the recorded crash, so the trace is not known as fixed.
            other = stale(recording, f"its sync points have changed, and with its crash at another, {error.what}")
        is_less_fixed = result.outcome is Replay.FIXED and other.outcome is not Replay.FIXED
        if other.outcome is Replay.REPRODUCED or is_less_fixed:
            result = replace(other, recorded_length=result.recorded_length)
        placements += replayer.placements
    return result


def _may_have_shifted(recording: Recording, replayed: Replayed) -> bool:
    if replayed.trace is None or replayed.kind == "run":
        return False
    if replayed.outcome is Replay.STALE:  # the name of an expiry is only that of a field
        return not replayed.cut_by and replayed.step < len(recording.steps) and is_expiry(recording, replayed.step)
    return replayed.outcome is Replay.FIXED


def _replay_detours(recording: Recording, system: System, bounds: RecoveryBounds | None, plain: Replayed) -> Replayed:
    """Look for the violation close to the recorded steps. Without one, report the guard or message that stops them."""
    assert plain.trace is not None
    search = DetourSearch(recording, system, plain.trace.moments[0])
    result = _judge_detours(search, recording, system, bounds, plain)
    # A trace is meant to get past a removed step by a detour, so its own steps are no measure.
    if result.outcome is Replay.REPRODUCED and not recording.header.removed:
        result = replace(result, own_steps=plain.possible_steps)
    if result.outcome is not Replay.FIXED:
        return result
    # A detour past a guard uses up later messages, whose absence says nothing about the fix.
    if plain.outcome is Replay.FIXED and plain.reason and not plain.lacks_message and result is not plain:
        result = replace(plain, detours_reach=result.step if result.reason else plain.recorded_length + 1)
    return replace(result, tight_bound=search.cut_by)


def _judge_detours(
    search: DetourSearch, recording: Recording, system: System, bounds: RecoveryBounds | None, plain: Replayed
) -> Replayed:
    """Return a reproduction or, without one, the replay of the furthest run."""

    def judge(variant: Recording) -> Replayed:
        try:
            result = _Replayer(Placement(variant, len(variant.steps)), system, bounds).run()
        except ModelError:  # The model fails in a run that the trace does not have.
            return plain
        return replace(
            result, recorded_length=plain.recorded_length, differs_from=plain.differs_from, difference=plain.difference
        )

    for run in islice(search.list_candidates(), MAX_CANDIDATES):
        if (result := judge(search.as_recording(run))).outcome is Replay.REPRODUCED:
            return replace(result, has_detours=True)
    if search.is_cut_short:
        return stale(recording, "its steps have changed, and too many others could stand in for them")
    run = search.furthest
    if not run.is_changed and plain.outcome is Replay.FIXED:
        return plain
    rest = [
        number
        for number in range(run.number, len(recording.steps))
        if not is_expiry(recording, number) or _has_action(system, recording.steps[number])
    ]
    result = judge(search.as_recording(run, [recording.steps[number] for number in rest]))
    if result is plain or result.outcome is Replay.REPRODUCED:
        return replace(result, has_detours=result is not plain)
    numbers = dict(enumerate(rest, len(run.moments)))
    step = numbers.get(result.step, run.number - 1)
    return replace(result, step=step) if step > plain.step or plain.outcome is Replay.STALE else plain


def _has_action(system: System, recorded: Mapping[str, Any]) -> bool:
    return title_of(recorded) in system.titles()


def _describe_missing_property(recording: Recording, system: System) -> str:
    header, of_step = recording.header, {p.name: p.on_step for p in properties(system.shape)}
    model = type(system.protocol).__name__
    if header.kind == "temporal" and header.violated not in (temporal := temporal_declarations(type(system.protocol))):
        return describe_missing_name(model, "temporal property", header.violated, temporal)
    if header.kind in ("invariant", "step invariant"):
        known = [name for name, on_step in of_step.items() if on_step == (header.kind == "step invariant")]
        if header.violated not in known:
            return describe_missing_name(model, header.kind, header.violated, known)
    goals = [goal.name for goal in recovery_goals(type(system.protocol))]
    if system.nodes and header.kind == "stuck":
        if system.nodes.recovery is None:
            return "the nodes no longer get the test of recovery"
        goals = [RECOVERY]
    if header.kind == "stuck" and header.violated not in goals:
        return describe_missing_name(model, "recovery goal", header.violated, goals)
    if unknown := [name for name in header.without if name not in system.titles()]:
        return describe_missing_name(model, "step", unknown[0], system.titles())
    return next(
        (
            describe_missing_name(model, "property", name, of_step)
            for name in header.assumes or ()
            if name not in of_step
        ),
        "",
    )


class _Replayer:
    """One replay. `placements` collects the variants of the recording that a changed sync point calls for."""

    def __init__(self, placement: Placement, system: System, bounds: RecoveryBounds | None) -> None:
        self._recording, self._decided = placement
        header = self._recording.header
        self.placements: list[Placement] = []
        self._system = system
        self._expected = ExpectedViolation(system, header.kind, header.violated, RecoveryScope(header.without, bounds))
        self._assumption = InductionHypothesis(system, header.assumes or ())
        self._moments: list[Moment] = []
        self._state: State | None = None
        self._differs_from: int | None = None
        self._difference = ""
        self._loop: int | None = None

    def run(self) -> Replayed:
        """Take steps until one reproduces the violation or is disabled."""
        last = self._recording.header.length
        for number, recorded in self._steps_to_take():
            try:
                go = self._begin if recorded["kind"] == ASSUMED.kind.value else self._take
                if go(recorded, number == last):
                    return self._build_result(Replay.REPRODUCED, number)
            except StepPruned as cut:
                return replace(self._build_result(Replay.STALE, number, cut.reason), cut_by=cut.bound)
            except StaleStep as unknown:
                if title_of(recorded) in self._recording.header.removed and not _has_action(self._system, recorded):
                    return self._build_result(Replay.FIXED, number, "a fix has removed it from the model")
                return self._build_result(Replay.STALE, number, unknown.reason)
            except Undecided:
                return self._build_result(Replay.STALE, number, "recovery was neither found nor ruled out")
            except StepDisabled as impossible:
                result = self._finish_without_violation(number, impossible.reason)
                return replace(result, lacks_message=isinstance(impossible, MissingMessage))
            except PropertyFailed as failed:
                raise _make_property_error(failed, number) from failed
            except StepFailed as failed:
                raise _failed(failed, number) from failed
        return self._judge_lasso(last) if self._expected.kind == "temporal" else self._finish_without_violation(last)

    def _steps_to_take(self) -> Iterator[tuple[int, dict[str, Any]]]:
        """Yield the recorded steps. Repeat a lasso's loop until it closes, which takes longer if the model changed."""
        steps, loop = list(enumerate(self._recording.steps)), self._recording.header.loop
        yield from steps if loop is None else steps[: loop + 1]
        starts: dict[State | None, int] = {}
        while loop is not None and self._state not in starts and len(starts) < MAX_REPETITIONS:
            starts[self._state] = len(self._moments) - 1
            yield from steps[loop + 1 :]
        self._loop = starts.get(self._state)

    def _judge_lasso(self, last: int) -> Replayed:
        if self._loop is None:
            return self._build_result(Replay.STALE, last, "repeating the loop no longer returns to an earlier state")
        lasso = Trace(self._system, tuple(self._moments), "temporal", self._expected.violated, loop=self._loop)
        try:
            defect = Lasso(lasso).find_defect()
        except PropertyFailed as failed:
            raise _make_property_error(failed, last) from failed
        if defect:
            return replace(self._finish_without_violation(last), loop_defect=defect)
        return self._build_result(Replay.REPRODUCED, last)

    def _finish_without_violation(self, number: int, reason: str = "") -> Replayed:
        """Report the trace as fixed, or as stale if any step was matched ambiguously."""
        before = [None, *(moment.state for moment in self._moments)]
        tried = enumerate(zip(before, self._recording.steps, strict=False))
        ambiguities = ((i, describe_ambiguity(self._system, state, recorded)) for i, (state, recorded) in tried)
        ambiguous = next(((i, why) for i, why in ambiguities if why), None)
        return (
            self._build_result(Replay.STALE, *ambiguous)
            if ambiguous
            else self._build_result(Replay.FIXED, number, reason)
        )

    def _begin(self, recorded: dict[str, Json], is_last: bool) -> bool:
        """Enter the assumed state and return whether it alone is the violation."""
        state = decode_assumed_state(self._system, recorded)
        self._record(Moment(ASSUMED, (), state), recorded)
        if broken := self._system.broken_assumption(state):
            raise StepDisabled(f"the first state breaks the assumption {broken}")
        self._require_assumed("the first state")
        return is_last and self._expected.occurs(None, ASSUMED, state)

    def _take(self, recorded: dict[str, Json], is_last: bool) -> bool:
        """Take one step and return whether it reproduces the violation.

        Raises: `StepDisabled`, `PropertyFailed`, or `StepFailed` for a failure other than the recorded one.
        """
        before = self._state
        try:
            step = match_step(self._system, before, recorded)
            step = self._place_crash(before, step, recorded) if before and step.crash else step
            wanted = None if recorded["state"] is None else partial(self._agrees, recorded)
            tried = retake(self._system, before, step, wanted)
        except StepFailed as failed:
            return self._failed(failed)
        if tried is None:
            raise explain_disabled(self._system, before, step)
        if isinstance(tried, Cut):
            raise StepPruned(tried.bound, self._system.protocol.parameters.get(tried.bound))
        self._record(Moment.of(step, tried), recorded)
        shown = (is_last or not self._expected.only_at_end) and self._expected.occurs(before, step, tried.state)
        if not (shown or is_last):
            self._require_assumed(f"step {len(self._moments) - 1}")
        return shown

    def _place_crash(self, before: State, step: Step, recorded: dict[str, Any]) -> Step:
        """Return the interruption that has the recorded result. If none has, keep the step and note the others."""
        assert step.crash is not None
        assert step.process is not None
        faults = list_interrupting_faults(self._system, before, step.process, recorded["crash"]["stays_down"])
        variants = (
            variant.crash for _, _, (variant, _) in self._system.interruptions(before, step._replace(crash=None))
        )
        others = [
            variant
            for variant in variants
            if variant and variant.fault in faults and variant.arguments == step.crash.arguments
        ]
        others = [other for other in others if other != step.crash]
        for crash in (step.crash, *others):
            moved = step._replace(crash=crash)
            try:
                tried = self._system.take(before, moved)
            except StepFailed:
                if recorded["state"] is None:
                    return moved
            else:
                if isinstance(tried, Outcome) and recorded["state"] and self._agrees(recorded, tried.state):
                    return moved
        # A plain run has no violation by which to choose among them.
        number = len(self._moments)
        if self._decided < number <= self._recording.header.length and self._expected.kind != "run":
            self.placements += list_placements(self._recording, number, others)
        return step

    def _require_assumed(self, where: str) -> None:
        """Raise `StepDisabled` if the latest step or state violates an assumed property."""
        before, last = (self._moments[-2].state if len(self._moments) > 1 else None), self._moments[-1]
        broken = None if last.state is None else self._assumption.find_violated(before, last.step, last.state)
        if broken is not None:
            raise StepDisabled(f"the assumed property {broken.name} is false in {where}")

    def _failed(self, failed: StepFailed) -> bool:
        if not self._expected.matches_failure(failed):
            raise failed
        self._moments.append(Moment(failed.step, (), None))
        return True

    def _record(self, moment: Moment, recorded: dict[str, Any]) -> None:
        assert moment.state is not None
        if self._differs_from is None and not self._agrees(recorded, moment.state):
            self._differs_from = len(self._moments)
            self._difference = _summarise(
                describe_differences(recorded["state"], encode_state(self._system, moment.state))
            )
        self._moments.append(moment)
        self._state = moment.state

    def _agrees(self, recorded: dict[str, Any], state: State) -> bool:
        if recorded["state"] is None:
            return True
        now = encode_state(self._system, state)
        # A model records sent messages only if a property reads them.
        both = {"ever_sent"} if recorded["state"]["ever_sent"] and now["ever_sent"] else set()
        return all(may_have_value(recorded["state"][part], now[part]) for part in (now.keys() - {"ever_sent"}) | both)

    def _build_result(self, outcome: Replay, number: int, reason: str = "") -> Replayed:
        # Other objections show only that these steps are no counterexample, which a change need not have caused.
        if outcome is Replay.REPRODUCED and Trace(self._system, tuple(self._moments)).objection == NO_TIMES:
            outcome, reason = Replay.FIXED, NO_TIMES
        header, shown = self._recording.header, outcome is Replay.REPRODUCED
        kind, violated = (header.kind, header.violated) if shown else ("run", "")
        moments, assumes = tuple(self._moments), header.assumes or ()
        scope = self._expected.scope
        trace = Trace(self._system, moments, kind, violated, assumes=assumes, recovery=scope) if moments else None
        trace = explained(replace(trace, loop=self._loop)) if shown and trace else trace
        action = format_encoded_step(self._recording.steps[number])
        why = trace.why if trace else ()
        about = (header.kind, header.violated, header.length, number, action, reason)
        return Replayed(outcome, *about, self._differs_from, self._difference, why, trace)


def _summarise(differences: Iterable[str]) -> str:
    first, *others = differences
    return first + (f", and {len(others)} more" if others else "")


def _make_property_error(failed: PropertyFailed, number: int) -> ModelError:
    reason = explain_failure(failed.cause)[0]
    what = f"the property {failed.name} fails with {type(failed.cause).__name__} after step {number} of the trace"
    return ModelError(
        "failed-property", what, because=f"{reason.expression} at {reason.file}:{reason.line}: {failed.cause}"
    )


def _failed(failed: StepFailed, number: int) -> ModelError:
    what = f"step {number} of the trace, {failed.step.name}, raised an error"
    return ModelError("failed-step", what, because=describe_step_failure(failed))
