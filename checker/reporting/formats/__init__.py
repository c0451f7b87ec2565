"""Report formats for CI systems and code review. A report covers any number of checks and saved traces.

A violation is attributed to the user's method by removing overrides one at a time until a step changes.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .case import CaseOutcome, CaseResult, NextStep, NotChecked, ReportCase
from .github import annotate, github
from .gitlab import gitlab
from .html import html
from .jsonl import jsonl
from .junit import junit
from .markdown import markdown
from .repository import as_seen_from_root
from .review import ChangeReview, WeakeningReport
from .sarif import sarif

REPORTS: dict[str, Callable[[Sequence[ReportCase]], str]] = {
    "junit": junit,
    "sarif": sarif,
    "github": github,
    "gitlab": gitlab,
    "html": html,
    "markdown": markdown,
    "jsonl": jsonl,
}
"""The renderer of each format. `github` is the job summary; `annotate` produces the annotations."""
