"""The states that recover only if a parameter is of one kind, which the model does not declare.

A client that has made its last attempt recovers once `max_attempts` is raised. If the real client gives up there, it is
stuck. Only the author knows which, so the run to that state is open.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ....models.language.diagnostics import Code, Diagnostic, FailingRun
from ....traces import Trace
from ...core.results.excess import advise_on_kind
from ...parameters import describe_parameters
from .runs import Checked, GoalRunner, Reliance


def warn_of_headroom(runner: GoalRunner, runs: Sequence[Checked]) -> Iterator[Diagnostic]:
    """Yield a warning for the bounds that silenced a sender, and one for those that had to be raised."""
    name = runner.goal.name
    silencing = [run.used_up for run in runs]
    if used_up := tuple(sorted({bound for reliance in silencing for bound in reliance.names})):
        finding = (
            f"some states reached {name} only because a timer fired after a sender had used up {' or '.join(used_up)}"
        )
        remedy = (
            f"if only the search has that limit they are stuck, and headroom={(*runner.goal.headroom, *used_up)!r} in "
            "@recovery_goal shows how; if the protocol has it too, declare it with design_limit"
        )
        yield _warn(FailingRun(finding, remedy, name, _first_trace(name, silencing)), "timer")
    raising = [run.needed for run in runs]
    raised = {bound for reliance in raising for bound in reliance.names}
    if needed := sorted(raised - describe_parameters(runner.query.program).search_bounds):
        finding = f"some states reached {name} only with a higher {' or '.join(needed)}"
        remedy = advise_on_kind(runner.query.protocol, needed)
        yield _warn(FailingRun(finding, remedy, name, _first_trace(name, raising)), ",".join(needed))


def _first_trace(goal: str, reliances: Sequence[Reliance]) -> Trace | None:
    return next((replace(reliance.trace, violated=goal) for reliance in reliances if reliance.trace), None)


def _warn(run: FailingRun, detail: str) -> Diagnostic:
    return Diagnostic(f"{run.finding}; {run.remedy}", Code.RECOVERY_NEEDS_HEADROOM, run.name, detail=detail, run=run)
