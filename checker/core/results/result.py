"""The result of a check, as users get it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from html import escape
from typing import TYPE_CHECKING

from ....models.language import ModelError
from ....models.language.diagnostics import (
    Diagnostic,
    accept_warnings,
    add_unused,
    list_unaccepted,
    name_traces,
    parse_acceptances,
)
from ....models.language.excess import NETWORK
from ....traces.display.model_values import format_keyword_call, show
from ...plots import notebook
from .diagnosis import Diagnosis, DisabledOptimisation
from .search_result import SearchResult, Verdict
from .verdict import settle

if TYPE_CHECKING:
    from ...plots.states import StateGraph

NOT_RAISED = "not raised"
"""The label of the lines on bounds of which no higher value was checked."""


@dataclass(frozen=True, repr=False)
class Result(SearchResult):
    """The result of a check or simulation. It is truthy only if the verdict is *holds*, and it was not interrupted."""

    follow_up: tuple[str, ...] = field(default=(), compare=False)
    """Arguments of `quorate check MODEL` that reproduce the violations or, without any, search for longer."""
    passing: tuple[str, ...] = field(default=(), compare=False, kw_only=True)
    """If the declared bounds are too large, the arguments of `quorate check MODEL` for lower ones that pass."""
    waived: tuple[str, ...] = ()
    """The design rules that were skipped on request."""
    guarantees: Result | None = field(default=None, compare=False)
    """The search for a broken guarantee, if automatic bounds first found a broken design rule."""
    unchecked_goals: tuple[str, ...] = ()
    """The model's recovery goals that were not checked."""
    diagnosis: Diagnosis | None = field(default=None, compare=False)
    """The likely causes of state explosion, if a limit ended the search."""
    fallbacks: tuple[DisabledOptimisation, ...] = field(default=(), compare=False)
    """The causes for which a search left the native engine or lost a reduction, each with its line."""
    literals: tuple[str, ...] = field(default=(), compare=False)
    """The bounds of the search that are literals in the model, such as `Crash(times=1)`."""
    design_limits: tuple[str, ...] = field(default=(), compare=False, kw_only=True)
    """The parameters that count as limits of the design, declared or not. No run or recovery raises them."""
    exceeded: tuple[str, ...] = field(default=(), compare=False, kw_only=True)
    """The parameters whose pruned steps were checked too. `network` stands for a literal capacity."""

    @property
    def untried_faults(self) -> tuple[str, ...]:
        """The budgets of faults that automatic bounds had to leave at 0, each with the reason."""
        if self.coverage is None or self.violations:
            return ()
        given = self.coverage.given
        reasons = self.coverage.reasons
        names = [name for name in self.coverage.roles.get("faults", ()) if name in reasons and not given[name]]
        return tuple(f"{name}={show(given[name])} ({reasons[name]})" for name in names)

    def __str__(self) -> str:
        counted = f"{self.distinct_states:,} distinct states, depth {self.depth}" if self.distinct_states else ""
        warnings = "\n".join(f"{warning.label}: {warning.named}" for warning in self.warnings)
        recovery = "\n".join(f"recovery: {goal}" for goal in self.recovery)
        lost = "\n".join(f"fallback: {fallback}" for fallback in self.fallbacks if not fallback.is_warning)
        faults = "\n".join(f"faults: {fault}" for fault in self.faults if not self.violations)
        limits = "\n".join(f"{label}: {text}" for label, text in self.limit_rows)
        parts = self._headline, counted, faults, limits, recovery, lost, str(self.diagnosis or ""), warnings
        head = "\n".join(filter(None, parts))
        if self.temporal:
            head += f"\ntemporal properties: {self.temporal}"
        traces = (*(violation.found for violation in self.violations), self.unconfirmed)
        return "\n\n".join([head, *map(str, filter(None, traces))])

    def _repr_mimebundle_(self, **chosen: object) -> dict[str, str]:
        """Return the HTML and text representations for notebooks."""
        return {"text/html": self._repr_html_(), "text/plain": str(self)}

    def _repr_html_(self) -> str:
        details = [" ".join([self.model, *(f"{name}={show(value)}" for name, value in self.parameters.items())])]
        if self.distinct_states:
            covered = f"; covered: {self.covered}" if self.exhaustive else ""
            details.append(f"{self.distinct_states:,} distinct states, depth {self.depth}{covered}")
        details += [f"{label}: {text}" for label, text in self.limit_rows]
        details += [f"recovery: {goal}" for goal in self.recovery]
        verdicts = {name: verdict.value for name, verdict in self.properties.items()}
        parts = [notebook.render_verdict(self.verdict.value, self.reason, details, verdicts)]
        parts += [notebook.render_counterexample(violation.name, violation.found) for violation in self.violations]
        if self.unconfirmed:
            parts.append(notebook.render_counterexample(self.unconfirmed.violated, self.unconfirmed))
        if self.levels and not (self.exhaustive or self.violations):  # the plot shows whether the search would end
            parts.append(notebook.render_plot(self.curves()))
        if self.diagnosis:
            parts.append(f"<pre>{escape(str(self.diagnosis))}</pre>")
        return "".join([*parts, *map(notebook.render_warning, self.warnings)])

    @property
    def limit_rows(self) -> list[tuple[str, str]]:
        """The labelled lines of a summary on the workload, the unraised bounds and the work that was left out."""
        if self.violations:
            return []
        rows = []
        if self.workload:
            rows.append(("ran", str(self.workload)))
            rows += [("note", note) for note in self.workload.notes if note not in self.reason]
        if self.design_limits:
            rows.append(
                ("limits", f"{', '.join(self.design_limits)}: part of the design, so never raised within a run")
            )
        if self.exceeded:
            names = ", ".join("the network's capacity" if name == NETWORK else name for name in self.exceeded)
            rows.append(("beyond", f"{names}: a second check took the steps that are pruned there"))
        literals = [bound for bound in self.literals if not (NETWORK in self.exceeded and "(capacity=" in bound)]
        if literals:
            reason = "a plain number" if len(literals) == 1 else "plain numbers"
            rows.append((NOT_RAISED, f"{', '.join(literals)} ({reason})"))
        if self.coverage:
            rows += [("left out", omission) for omission in self.coverage.left_out]
        rows += [("left out", omission) for omission in self._list_left_out_of_recovery()]
        if self.coverage and self.coverage.has_extended_budget:
            rows.append(("overtime", "the declared bounds alone exceed the usual budget; lower ones check faster"))
        return rows

    def _list_left_out_of_recovery(self) -> Iterator[str]:
        """Yield each omission once. It names its goals unless all have it."""
        goals: dict[str, list[str]] = {}
        for report in self.recovery:
            for omission in report.left_out:
                goals.setdefault(omission, []).append(report.goal)
        for omission, names in goals.items():
            subject = "recovery" if len(names) == len(self.recovery) else " and ".join(names)
            yield f"for {subject}, {omission}"

    def accept(self, *names: str) -> Result:
        """Return a copy in which some warnings are accepted, each by `CODE` or `CODE:SUBJECT`.

        An accepted failing run no longer prevents a pass. In a pass, a name that matches no warning adds one.

        Raises: `ModelError` for an unknown code.
        """
        acceptances = parse_acceptances(names)
        result = settle(replace(self, warnings=accept_warnings(self.warnings, acceptances)))
        if result.verdict is not Verdict.HOLDS or result.interrupted:
            return result
        return replace(result, warnings=add_unused(result.warnings, acceptances))

    @property
    def unaccepted(self) -> tuple[Diagnostic, ...]:
        """The warnings that fail a strict check."""
        return tuple(list_unaccepted(self.warnings))

    def named(self, model: str) -> Result:
        """Return a copy in which the result and its traces use the given model name."""
        violations = tuple(replace(v, found=v.found and replace(v.found, model=model)) for v in self.violations)
        unconfirmed = self.unconfirmed and replace(self.unconfirmed, model=model)
        warnings = name_traces(self.warnings, model)
        return replace(self, model=model, violations=violations, unconfirmed=unconfirmed, warnings=warnings)

    def curves(self) -> str:
        """Return an SVG plot of states, frontier size and throughput by depth.

        With automatic bounds, the plot shows the last search at fixed bounds.

        Raises: `ModelError` if the result has no levels, as with random walks and solvers.
        """
        if not self.levels:
            raise ModelError(
                "no-curves", "this result has no progress plot", because="only breadth-first search records one"
            )
        from .progress_plot import plot_progress

        return plot_progress(
            format_keyword_call(self.model, self.parameters.items()), self.levels, self.distinct_states, self.exhaustive
        )

    def state_graph(self, max_states: int = 10_000) -> StateGraph:
        """Explore the bounded state space again and return it as a drawable `networkx.MultiDiGraph`.

        Nodes are numbered from 0 in order of discovery. They have the attributes `state` (nested by field name),
        `initial` and `violates` (property names). Edges have `action`, `step` (including the acting process) and
        `violates`.

        Raises: `ModelError` if there are more than `max_states` states.
        """
        if self.draw is None:
            raise ValueError("this result has no state graph")
        return self.draw(max_states, tuple(self.properties))
