"""Check one edit, in a worker whose copy of the model it changes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, select_warnings
from ....traces.display.model_values import format_bounds
from ...core import Result, Verdict
from ...frontend import compile_model
from ...pipeline.execute import run_check
from ...pipeline.requests.request import CheckRequest
from .behaviour import BehaviourSample, Difference
from .edits import Edit
from .mistakes import EditKind
from .result import EditResult, Fate

STALL_DIVISOR = 4
"""An edit that leaves less than this part of the states has stopped the protocol early, whatever else it adds."""


@dataclass(frozen=True)
class Trial:
    """The facts about one check that decide the fate of an edit. Without a `verdict`, the model raised an error."""

    verdict: Verdict | None
    violated: tuple[str, ...] = ()
    reason: str = ""
    is_refused: bool = False
    """Whether it is inconclusive for a reason that no budget ends: the model is dead, or has an open run."""
    unexercised: Mapping[str, str] = field(default_factory=dict)
    """The warning about each step that was never taken, and each vacuous property."""
    states: Mapping[str, int] = field(default_factory=dict)
    """The number of states of each exhaustive search that was reported, by its bounds."""
    difference: Difference = field(default_factory=Difference)

    @classmethod
    def of(cls, result: Result) -> Trial:
        """Return the facts of a result."""
        warnings = select_warnings(result.warnings, Code.UNTAKEN_STEP, Code.VACUOUS_PROPERTY)
        return cls(
            result.verdict,
            tuple(violation.name for violation in result.violations),
            result.reason,
            bool(result.open_runs) or any(doubt.lacks_progress for doubt in result.doubts),
            {warning.subject: str(warning) for warning in warnings},
            {format_bounds(result.parameters): result.distinct_states} if result.exhaustive else {},
        )

    def after(self, short: Trial | None) -> Trial:
        """Add the states of the short search. Full checks may end at different bounds, but those all have the same."""
        return self if short is None else replace(self, states={**short.states, **self.states})


def try_edit(protocol: Protocol, edit: Edit, request: CheckRequest, sample: BehaviourSample | None) -> Trial | None:
    """Make an edit and check the model. Return None if the edit does not compile. Raises: `KeyboardInterrupt`."""
    try:
        return _check_edit(protocol, edit, request, sample)
    except Exception as error:  # the other edits are independent of this one
        return Trial(None, reason=f"internal error, please report it: {type(error).__name__}: {error}")


def _check_edit(protocol: Protocol, edit: Edit, request: CheckRequest, sample: BehaviourSample | None) -> Trial | None:
    if not _apply(protocol, edit):
        return None
    try:
        result = run_check(protocol, request)
    except ModelError as error:
        return Trial(None, reason=f"the edited model fails: {error.what}")
    if result.interrupted and not result.violations:
        raise KeyboardInterrupt
    trial = Trial.of(result)
    return replace(trial, difference=sample.compare()) if result.verdict is Verdict.HOLDS and sample else trial


def _apply(protocol: Protocol, edit: Edit) -> bool:
    for change in edit.ways:
        change()
        try:
            compile_model(protocol)
        except ModelError:
            continue
        return True
    return False


def judge(edit: Edit, trial: Trial, original: Trial) -> EditResult:
    """Return the fate of an edit, from its full check and that of the original."""
    if trial.verdict is Verdict.VIOLATED:
        return EditResult(edit, Fate.CAUGHT, trial.violated)
    if trial.verdict is not Verdict.HOLDS:
        # Such a check fails a gate just as a violation does.
        return EditResult(edit, Fate.CAUGHT if trial.is_refused else Fate.UNDECIDED, reason=trial.reason)
    if lost := [text for name, text in trial.unexercised.items() if name not in original.unexercised]:
        return EditResult(edit, Fate.STOPS_PROGRESS, reason=lost[0])
    # An omitted assignment nearly always gives some new state, so a stall has to be recognised first.
    for bounds, states in trial.states.items():
        before = original.states.get(bounds, states)
        if states * STALL_DIVISOR < before and edit.kind is not EditKind.SYNC:
            return EditResult(edit, Fate.STOPS_PROGRESS, reason=f"{states:,} states instead of {before:,}")
    if trial.difference.ends_early:
        return EditResult(edit, Fate.STOPS_PROGRESS, reason=trial.difference.ends_early)
    if trial.difference.run:
        return EditResult(edit, Fate.ADDS_BEHAVIOUR, run=trial.difference.run)
    # Without a sync point there are fewer places for a crash, which takes no progress away.
    fewer = Fate.CHANGES_NOTHING if edit.kind is EditKind.SYNC else Fate.STOPS_PROGRESS
    for bounds, states in trial.states.items():
        before = original.states.get(bounds, states)
        if states != before:
            fate = Fate.ADDS_BEHAVIOUR if states > before else fewer
            return EditResult(edit, fate, reason=f"{states:,} states instead of {before:,}")
    if trial.difference.removes:
        return EditResult(edit, fewer, reason="it only removes steps")
    return EditResult(edit, Fate.CHANGES_NOTHING)
