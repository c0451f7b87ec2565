"""Run the plain command of two builds on one model."""

from __future__ import annotations

import json
import re
import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path

from ..bounds import Row
from ..builds import QUORATE, environment_for
from ..peers.process import MeasuredProcess, last_line, run
from .models import Kind, Model, copy_files, make_edit

LIMIT_SECONDS = 300.0
"""The wall time after which the older build is stopped."""

LIMIT_FACTOR, LIMIT_MARGIN_SECONDS = 2.5, 60.0
"""The newer build gets this multiple of the older one's wall time, and the margin. By then it is listed in any case."""

VERDICTS = {0: "holds", 1: "violated", 3: "inconclusive"}


def is_expected(kind: str, verdict: str) -> bool:
    """Return whether a verdict passes a correct model, or reports a bug in another."""
    if kind == Kind.CORRECT:
        return verdict == "holds"
    return verdict in ("violated", "model error", "unconfirmed")


def compare(older: Path, newer: Path, model: Model, folder: Path) -> Row:
    """Save a model in a folder, and return its row. Skip the newer build unless the older one is right."""
    shutil.rmtree(folder, ignore_errors=True)  # an interrupted run may have edited it
    arguments = copy_files(model.arguments, folder)
    row: Row = {"name": model.name, "kind": model.kind, "arguments": arguments, "older": None, "newer": None}
    if model.kind is Kind.EDIT:
        row["edit"] = make_edit(Path(arguments[0]), model.position, model.seed)
        if row["edit"] is None:
            return row
    row["older"] = run_check(older, arguments, LIMIT_SECONDS)
    if is_expected(model.kind, row["older"]["verdict"]):
        row["newer"] = run_check(newer, arguments, LIMIT_FACTOR * row["older"]["seconds"] + LIMIT_MARGIN_SECONDS)
    return row


def run_check(tree: Path, arguments: Sequence[str], limit: float) -> Row:
    """Run `quorate check` with its default search, in an empty folder and with an empty cache."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        output = folder / "result.json"
        command = [*QUORATE, "check", *arguments, "--format", "json", "--output", str(output)]
        process = run(command, folder, environment_for(tree, folder / "cache"), limit)
        row = {"seconds": round(process.seconds, 1), "cpu": round(process.cpu, 1)} | read_verdict(process, limit)
        result = json.loads(output.read_text()) if row["verdict"] in VERDICTS.values() else {}
    if row["verdict"] == "inconclusive" and result.get("unconfirmed"):  # it holds a failing run, so CI is red
        row["verdict"] = "unconfirmed"
    row["warnings"] = sorted({warning["name"] for warning in result.get("diagnostics", ())})
    return row


def read_verdict(process: MeasuredProcess, limit: float) -> Row:
    """Return the verdict, and the line that gives it. Python exits with 1 after a crash too, so both must agree."""
    verdict = VERDICTS.get(process.status)
    if verdict and (line := re.search(f"^{verdict.upper()}.*", process.output, re.MULTILINE)):
        return {"verdict": verdict, "line": line[0]}
    if process.seconds >= limit:
        return {"verdict": "stopped", "line": f"no verdict within {limit:.0f} s"}
    error = re.search(r"error\[.*", process.errors)
    # A step that raises is a bug that the search has found. A model that does not load is none.
    if error and process.status == 2 and re.search("^model error in ", process.errors, re.MULTILINE):
        return {"verdict": "model error", "line": error[0]}
    return {"verdict": "failed", "line": error[0] if error else last_line(process.errors)}
