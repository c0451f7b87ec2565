"""JSON output of trace validation."""

from __future__ import annotations

import json
from dataclasses import asdict
from typing import Any

from ...logs import Coverage, Followed, Refusal
from ...traces import write
from ..reporting.warnings import warnings_as_data

SCHEMA = "quorate.follow/1"
"""Name and version of the format."""


def as_json(result: Followed) -> str:
    """Serialise a result."""
    return json.dumps(as_data(result), indent=2)


def as_data(result: Followed) -> dict[str, Any]:
    """Convert a result to JSON-compatible values."""
    return {
        "schema": SCHEMA,
        "model": result.model,
        "verdict": result.verdict.value,
        "logs": list(result.logs),
        "lines": result.lines,
        "observations": result.observations,
        "reason": result.reason,
        "instead": result.instead,
        "interrupted": result.interrupted,
        "refusal": result.refusal and _refusal(result.refusal),
        "coverage": result.coverage and _coverage(result.coverage),
        **warnings_as_data(result.warnings),
        "trace": result.trace and json.loads(write(result.trace)),
    }


def _refusal(refusal: Refusal) -> dict[str, Any]:
    objections = [
        {
            "says": objection.says,
            "file": objection.stop and objection.stop.file,
            "line": objection.stop and objection.stop.line,
            "statement": objection.stop and objection.stop.statement,
        }
        for objection in refusal.objections
    ]
    return asdict(refusal) | {"objections": objections}


def _coverage(coverage: Coverage) -> dict[str, Any]:
    return asdict(coverage)
