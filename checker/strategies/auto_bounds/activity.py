"""Progress reporting for a check with automatic bounds."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ....traces.display.model_values import format_bounds, pluralise
from ...core import Parameters, Statistics
from ...core.run_kinds import SearchKind
from ...core.runs import Outcome, Run, Search

EXTENDED_NOTICE = "the declared bounds need more than the usual minute; going on, since a pass needs them"


@dataclass
class Activity:
    """The totals of the runs that have ended. The check began at the monotonic time `since`."""

    declared: Parameters
    since: float
    states: int = 0
    steps: int = 0
    first_result: str = ""

    def record(self, outcome: Outcome) -> None:
        """Count a run."""
        result = outcome.result
        if result is None:
            return
        if not isinstance(outcome.run, Search):
            self.steps += result.generated_states
            return
        self.states += result.distinct_states
        if outcome.run.is_initial and outcome.is_exhaustive and not result.violations:
            self.first_result = f"searched {pluralise(result.distinct_states, 'state')} at the declared bounds"

    def statistics(self, running: Sequence[Run], initial_states: int) -> Statistics:
        """Describe the running search, or else the running walks. An initial search has `initial_states` so far."""
        searches = [run for run in running if isinstance(run, Search)]
        shown = next((run.parameters for run in (*searches, *running)), self.declared)
        changed = {name: value for name, value in shown.items() if value != self.declared[name]}
        verb = "walking" if running and not searches else "searching"
        within = f"{verb} at {format_bounds(changed) or 'the declared bounds'}"
        states = self.states
        if any(search.is_initial for search in searches):
            states += initial_states
        counts = ""
        if states or self.steps:
            counts = f"{pluralise(states, 'state')} and {pluralise(self.steps, 'random step')} so far"
            within += f"  {counts}"
        doing = ""
        if any(search.kind is SearchKind.EXTENDED for search in searches):
            doing = f"{counts}  {EXTENDED_NOTICE}".strip()
        return Statistics(started=self.since, within=within, doing=doing, so_far=self.first_result)
