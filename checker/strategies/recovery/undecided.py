"""Start states for which the searches neither found the goal nor ruled it out: their work, and their report.

One such state can take minutes, and a stall usually has thousands. So a run first gives each state a little work, and
goes on to those that are easier to decide. If some remain, it is repeated with much more for the first of them.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from ....models.language import ModelError
from ....traces import Trace
from ....traces.display.model_values import format_bounds
from ....traces.replaying.recovery import list_changed_fields
from ...core.runs import Outcome
from ...semantics import Outcome as StepOutcome
from ...semantics import State, StepFailed, System
from ...semantics.recovery.predicates import Down
from ..schedules import Schedule, perform_run

QUICK_SECONDS = 2.0
THOROUGH_SECONDS = 30.0
"""The nominal seconds for the undecided states of a run, and for those of its repetition in a default check."""

FIXED_BOUNDS_SECONDS = 120.0
"""The latter with fixed bounds."""

LEAST_SECONDS = 0.05
"""The work that each state gets, however many are undecided. It confirms a stall that has a few thousand states."""

LOW_SHARE = 5 / 6
"""The part of its work that a repetition must still have to try another undecided state."""

DECAY = 8
"""The factor by which the work for a state falls after one has used up all of it."""


class Patience:
    """The `seconds` for the next state, which fall as undecided ones take them."""

    def __init__(self, seconds: float) -> None:
        self._given = self.seconds = seconds
        self._taken = 0.0

    @property
    def spent(self) -> float:
        """The work that it has paid for. Once that is all, undecided states take the work of the others."""
        return min(self._taken, self._given)

    @property
    def is_low(self) -> bool:
        """Whether undecided states have taken more than a small part of it."""
        return self.seconds < LOW_SHARE * self._given

    def note_undecided(self, seconds: float) -> None:
        """Count the work on a state that stays undecided."""
        self._taken += seconds
        self.seconds = max(self.seconds - seconds, self.seconds / DECAY, LEAST_SECONDS)


def is_undecided(outcome: Outcome) -> bool:
    """Return whether a run of the recovery check has left some states undecided."""
    return outcome.detail is not None and outcome.detail.undecided > 0


def repeat_if_undecided(first: Outcome) -> Schedule:
    """Yield the repetition of a run that has left states undecided. Return the outcome that counts."""
    if not is_undecided(first):
        return first
    repetition = yield from perform_run(replace(first.run, earlier_work=first.cost.seconds))
    return _choose(first, repetition)


def merge_repetitions(outcomes: Sequence[Outcome]) -> list[Outcome]:
    """Return one outcome for each run, whether or not it was repeated."""
    merged: list[Outcome] = []
    for outcome in outcomes:
        runs = [earlier.run for earlier in merged]
        first_run = replace(outcome.run, earlier_work=0.0)
        if outcome.run.earlier_work and first_run in runs:
            position = runs.index(first_run)
            merged[position] = _choose(merged[position], outcome)
        else:
            merged.append(outcome)
    return merged


def _choose(first: Outcome, repetition: Outcome) -> Outcome:
    """Return the repetition if it has decided the states, and otherwise the first outcome, which has their trace."""
    if repetition.detail is None:
        return replace(first, detail=first.detail._replace(stop=repetition.stop))
    if repetition.result is not None and repetition.result.violations:
        return repetition
    if is_undecided(repetition) and repetition.detail.example_trace is not None:
        return repetition
    if is_undecided(repetition) or repetition.detail.stop or repetition.result is None:
        return replace(first, detail=first.detail._replace(stop=repetition.detail.stop, error=repetition.detail.error))
    if not repetition.is_exhaustive and repetition.detail.is_listing != first.detail.is_listing:
        return first  # in another order, it may not have met the undecided states
    return repetition


def describe_state(system: System, state: State, down: Down) -> str:
    """Describe an undecided state by its bounds, the processes that take no steps, and the fields of the others."""
    parts = [f"{ref} stays down" for ref in down]
    parts += [f"the faulty {ref} stays silent" for ref in system.refs if ref in system.faulty(state)]
    parts += [f"{name} has {fields}" for name, fields in list_changed_fields(system, state, down)]
    text = "recovery is undecided in this state"
    if bounds := format_bounds(system.protocol.parameters):
        text += f" ({bounds})"
    return f"{text}: {'; '.join(parts)}"


def advise(trace: Trace | None, raised: Collection[str]) -> str:
    """Say what to do about the state at the end of a trace, whose searches have `raised` some bounds."""
    means = "a longer --time, which gives them more work"
    if trace is not None and (lowered := " ".join(_list_lower_bounds(trace, raised))):
        means = f"{lowered} --recovery, at which the same steps leave them fewer states, or {means}"
    return (
        f"the state shown is probably stuck, so look for what blocks it; to let the searches decide it, try {means}; "
        "if it need not recover, say so with when= in @recovery_goal"
    )


def _list_lower_bounds(trace: Trace, names: Collection[str]) -> Iterator[str]:
    """Yield the options for lower bounds that still allow a trace. Any others would only hide its state."""
    lowered: dict[str, int] = {}
    for name in sorted(names):
        given = trace.system.protocol.parameters[name]
        for value in range(1, given):
            if _allows_steps(trace, {**lowered, name: value}):
                lowered[name] = value
                yield f"-p {name}={value}"
                break


def _allows_steps(trace: Trace, changes: dict[str, int]) -> bool:
    with suppress(ModelError, StepFailed):
        system = System(trace.system.protocol.with_parameters(**changes))
        state = None
        for moment in trace.moments:
            tried = system.take(state, moment.step)
            if not isinstance(tried, StepOutcome):
                return False
            state = tried.state
        last = trace.moments[-1].state
        return state is not None and last is not None and state.processes == last.processes
    return False
