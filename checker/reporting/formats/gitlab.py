"""GitLab code quality report, displayed in merge request diffs."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from ....models.language import Place
from ....traces.display.model_values import printable
from ...core.results.proof import Proof
from .case import CaseOutcome, NotChecked, ReportCase
from .entries import ReportEntry, fingerprint, report_entries
from .repository import locate_finding

_SEVERITIES = {
    CaseOutcome.VIOLATED: "critical",
    CaseOutcome.ERROR: "blocker",
    CaseOutcome.INCONCLUSIVE: "major",
    CaseOutcome.NOT_CHECKED: "major",
}


def gitlab(cases: Sequence[ReportCase]) -> str:
    """Render one issue per violation, error, unproved invariant or check that did not run.

    An inconclusive search shows only in the job.
    """
    issues = [_issue(case, entry) for case in cases for entry in report_entries(case) if _is_issue(case, entry)]
    return json.dumps(issues, indent=2) + "\n"


def _is_issue(case: ReportCase, entry: ReportEntry) -> bool:
    if isinstance(case.found, Proof | NotChecked):
        return entry.outcome is not CaseOutcome.PASSED
    return entry.failed


def _issue(case: ReportCase, entry: ReportEntry) -> dict[str, Any]:
    # GitLab rejects an issue without a location.
    place = locate_finding(entry.place, case.place) or Place(case.name, 1)
    what = f"{entry.message}: {entry.explanation}" if entry.explanation else entry.message
    return {
        "description": f"{what}; {printable(str(case.next_step))}",
        "check_name": entry.name,
        "fingerprint": fingerprint(case, entry),
        "severity": "info" if case.is_left_out else _SEVERITIES[entry.outcome],
        "location": {"path": place.file, "lines": {"begin": place.line}},
    }
