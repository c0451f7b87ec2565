"""Progress reporting for a check with automatic bounds."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ....traces.display.model_values import format_bounds, pluralise
from ...core import Parameters, SearchResult, Statistics, Verdict
from ...core.results.claims import is_below
from ...core.results.diagnosis import Diagnosis
from ...core.run_kinds import Purpose, SearchKind
from ...core.runs import Outcome, Run, Search
from ...runtime.resources import memory_with_descendants

EXTENDED_NOTICE = "the declared bounds need more than the usual minute; going on, since a pass needs them"

MEMORY_PERIOD_SECONDS = 1.0
"""The time between two measurements of the memory, each of which lists all processes."""

Diagnose = Callable[[SearchResult], Diagnosis | None]
"""Return the likely causes of state explosion in an unfinished search."""


@dataclass
class Activity:
    """The totals of the runs that have ended. The check began at the monotonic time `since`."""

    declared: Parameters
    since: float
    diagnose: Diagnose | None = None
    states: int = 0
    steps: int = 0
    first_result: str = ""
    _unfinished: SearchResult | None = None
    """The last search at the declared bounds that ran out of work."""
    _lower_pass: SearchResult | None = None
    """The search with the most states of those below the declared bounds that hold."""
    _interim: str = ""
    _memory: int = 0
    _measured_at: float = 0.0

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
        if outcome.run.is_initial and outcome.is_out_of_work:
            self._unfinished = result
        is_lower = outcome.run.purpose is Purpose.LEAN_BOUNDS and is_below(result.parameters, self.declared)
        has_passed = result.exhaustive and result.verdict is Verdict.HOLDS
        most = 0 if self._lower_pass is None else self._lower_pass.distinct_states
        if is_lower and has_passed and result.distinct_states >= most:
            self._lower_pass = result

    def statistics(self, running: Sequence[Run], initial_states: int) -> Statistics:
        """Describe the running search, or else the running walks. An initial search has `initial_states` so far."""
        searches = [run for run in running if isinstance(run, Search)]
        shown = next((run.parameters for run in (*searches, *running)), self.declared)
        verb = "walking" if running and not searches else "searching"
        within = f"{verb} at {self._format_changes(shown) or 'the declared bounds'}"
        states = self.states
        if any(search.is_initial for search in searches):
            states += initial_states
        counts = ""
        if states or self.steps:
            counts = f"{pluralise(states, 'state')} and {pluralise(self.steps, 'random step')} so far"
            within += f"  {counts}"
        doing = ""
        if any(search.kind is SearchKind.EXTENDED for search in searches):
            doing = f"{counts}  overtime at the declared bounds".strip()
            self._interim = self._interim or self._describe_interim()
        statistics = Statistics(started=self.since, within=within, doing=doing, so_far=self.first_result)
        statistics.interim = self._interim
        statistics.memory = self._measure_memory()
        return statistics

    def _format_changes(self, parameters: Parameters) -> str:
        changed = {name: value for name, value in parameters.items() if value != self.declared[name]}
        return format_bounds({name: value for name, value in changed.items() if type(value) is int})

    def _describe_interim(self) -> str:
        """Return what the user can act on while the extended search runs: what holds, and why the rest is large."""
        lines = [EXTENDED_NOTICE]
        if self._lower_pass is None:
            lines.append("no search at lower bounds has passed")
        else:
            states = pluralise(self._lower_pass.distinct_states, "state")
            lines.append(f"no violation with {self._format_changes(self._lower_pass.parameters)}: all {states}")
        if self.diagnose and self._unfinished is not None and (diagnosis := self.diagnose(self._unfinished)):
            lines.append(str(diagnosis))
        return "\n".join(lines)

    def _measure_memory(self) -> int:
        now = time.monotonic()
        if now >= max(self.since, self._measured_at) + MEMORY_PERIOD_SECONDS:
            self._measured_at = now
            self._memory = memory_with_descendants()
        return self._memory
