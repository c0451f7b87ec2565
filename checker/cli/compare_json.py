"""Render a comparison as JSON."""

from __future__ import annotations

import json
from typing import Any

from ...traces import write
from ...traces.display.encoded_values import format_encoded_step
from ..reporting.result_json import as_data
from ..workflows.compare.comparison import Comparison
from ..workflows.compare.difference import Difference, StepOutcome

SCHEMA = "quorate.comparison/1"
"""The name and version of the format."""


def as_json(found: Comparison) -> str:
    """Return the comparison as a JSON document."""
    return json.dumps(data(found), indent=2)


def data(found: Comparison) -> dict[str, Any]:
    """Return the comparison as JSON-compatible data."""
    return {
        "schema": SCHEMA,
        "answer": found.answer.value,
        "reason": found.reason,
        "newly_violated": list(found.newly_violated),
        "changes": list(found.changes),
        "definitions": [definition._asdict() for definition in found.definitions],
        "weakenings": list(found.weakenings),
        "excused": [],
        "renamed": dict(found.renamed),
        "dead": dict(found.dead),
        "possible": dict(found.possible),
        "differences": [_difference(difference) for difference in found.differences],
        "compared": {
            "states": found.shared,
            "symmetry": list(found.merged),
            "length": found.length,
            "ended": found.ended or None,
            "not_met": list(found.unmet),
            "left_out": {"base": list(found.before), "candidate": list(found.now)},
            "ignored_defaults": list(found.ignored_defaults),
        },
        "base": as_data(found.base),
        "candidate": as_data(found.candidate),
        "wider": found.verdicts and {"base": as_data(found.verdicts[0]), "candidate": as_data(found.verdicts[1])},
    }


def _difference(found: Difference) -> dict[str, Any]:
    outcomes = {"base": _outcome(found.base), "candidate": _outcome(found.candidate)}
    return {"title": found.title, "step": format_encoded_step(found.step), "length": found.length, **outcomes}


def _outcome(outcome: StepOutcome) -> dict[str, Any]:
    # A version that rejects the initial state has no trace.
    return {
        "refused": outcome.refused or None,
        "trace": json.loads(write(outcome.run)) if outcome.run.moments else None,
    }
