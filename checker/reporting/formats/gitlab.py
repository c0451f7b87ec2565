"""GitLab code quality report, displayed in merge request diffs."""

from __future__ import annotations

import json
from collections.abc import Sequence

from .case import CaseOutcome, ReportCase
from .entries import fingerprint, report_entries

_SEVERITIES = {CaseOutcome.VIOLATED: "critical", CaseOutcome.ERROR: "blocker"}


def gitlab(cases: Sequence[ReportCase]) -> str:
    """Render one issue per violation or error. Inconclusive cases show only in the job status."""
    issues = [
        {
            "description": f"{entry.message}: {entry.explanation}" if entry.explanation else entry.message,
            "check_name": entry.name,
            "fingerprint": fingerprint(case, entry),
            "severity": _SEVERITIES[entry.outcome],
            "location": {
                # GitLab rejects an issue without a location.
                "path": entry.place.file if entry.place else case.name,
                "lines": {"begin": entry.place.line if entry.place else 1},
            },
        }
        for case in cases
        for entry in report_entries(case)
        if entry.failed
    ]
    return json.dumps(issues, indent=2) + "\n"
