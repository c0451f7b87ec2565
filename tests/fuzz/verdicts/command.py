"""A mode that runs the default `quorate check` as a user would, with its workers, and reads everything it writes.

The exit status must match the verdict, and the oracle must confirm it. Each report must be well-formed and name the
violation. The trace must replay, and export to each format but the client histories and `script`. No run may raise the
number of faulty processes without a cluster.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

from click.testing import CliRunner

from quorate.checker.cli import main

from ..differential import MismatchError
from .oracle.system import ASSERTION

HANG_SECONDS = 300
VERDICTS = {0: "holds", 1: "violated", 3: "inconclusive"}


def _read_junit(text):
    cases = ElementTree.fromstring(text).iter("testcase")
    return [case.get("name") for case in cases if case.find("failure") is not None]


def _read_sarif(text):
    return [result["ruleId"].removeprefix("property/") for result in json.loads(text)["runs"][0]["results"]]


def _read_jsonl(text):
    return [each["name"] for each in json.loads(text)["properties"] if each["outcome"] == "violated"]


def _read_html(text):
    return re.fullmatch(r"(?is)<!doctype html>(.*)</html>\s*", text)[1]


REPORTS = {
    "junit": _read_junit,
    "sarif": _read_sarif,
    "gitlab": lambda text: [issue["check_name"] for issue in json.loads(text)],
    "jsonl": _read_jsonl,
    "html": _read_html,
    "markdown": lambda text: "\n".join(re.findall(r"(?m)^#### .*", text)),
}
"""For each format, a function that fails on a malformed report, and returns the part that names the violations."""

EXPORTS = {
    "json": json.loads,
    "itf": json.loads,
    "text": str,
    "html": _read_html,
    "svg": ElementTree.fromstring,
    "mermaid": lambda text: text.index("sequenceDiagram"),
    "dot": lambda text: text.index("digraph"),
    "graphml": ElementTree.fromstring,
    "graphml-events": ElementTree.fromstring,
}
"""For each format that any trace has, a function that fails on malformed text."""


def command(case, bounds):
    with tempfile.TemporaryDirectory(dir=case.folder) as name:
        folder = Path(name)
        # The replay imports the file into this process, so each needs its own module name.
        model = folder / f"{folder.name}.py"
        model.write_text(case.source, "utf-8")
        run = run_check(model)
        if run.returncode == 2 and (code := re.search(r"\berror\[([\w-]+)\]", run.stderr)):
            return f"rejected ({code[1]})"
        if run.returncode not in VERDICTS or "Traceback" in run.stderr:
            raise MismatchError(f"exit status {run.returncode}", run.stderr)
        result = json.loads((folder / "result").read_text("utf-8"))
        if result["verdict"] != VERDICTS[run.returncode]:
            raise MismatchError("wrong exit status", f"{run.returncode} for {result['verdict']}")
        _confirm_result(case, bounds, result)
        confirm_reports(folder, run.stdout, [each["property"] for each in result["violations"]])
        _confirm_paths(folder)
        if result["violations"]:
            confirm_trace(model, folder / "trace.json", result["violation"]["property"])
        return result["verdict"]


def run_check(model):
    options = ["--format", "json", "--output", "result", "--trace", "trace.json"]
    options += [f"--report={name}={name}" for name in REPORTS] + ["--report=github"]
    return subprocess.run(
        [sys.executable, "-m", "quorate.checker", "check", model.name, *options],
        cwd=model.parent,
        env={**os.environ, "GITHUB_STEP_SUMMARY": str(model.with_name("summary"))},
        capture_output=True,
        text=True,
        timeout=HANG_SECONDS,
        check=False,
    )


def _confirm_result(case, bounds, result):
    if result["engine"] != "native" and "native_engine" not in [each["name"] for each in result["fallbacks"]]:
        raise MismatchError("leaves the native engine without a reason", result["engine"])
    for run in result["coverage"]["runs"]:
        case.confirm_resilience(run["parameters"])
    if result["verdict"] == "holds":
        case.confirm_pass(bounds)
        case.confirm_pass(result["parameters"])
    for violation in result["violations"]:
        parameters = violation["trace"]["parameters"]
        case.confirm_resilience(parameters)
        # The check may have raised a literal capacity, which the parameters do not show.
        if violation["kind"] != "stuck" and type(case.plain.Model.network.capacity) is not int:
            case.confirm_finding(ASSERTION if violation["kind"] == "assertion" else violation["property"], parameters)


def confirm_reports(folder, output, names):
    parts = {
        "text": "\n".join(re.findall(r"(?m)^VIOLATED.*", output)),
        "annotations": "\n".join(re.findall(r"(?m)^::error file=.*,line=\d+.*", output)),
        "job summary": _parse("job summary", REPORTS["markdown"], (folder / "summary").read_text("utf-8")),
    }
    for form, read in REPORTS.items():
        parts[form] = _parse(f"{form} report", read, (folder / form).read_text("utf-8"))
    for form, part in parts.items():
        if names and names[0] not in part:
            raise MismatchError(f"the {form} report omits the violation", f"{names[0]} is not in {part}")


def _confirm_paths(folder):
    paths = re.findall(r'"(?:path|uri)": "(.*)"', "".join((folder / form).read_text() for form in ("sarif", "gitlab")))
    if missing := [path for path in paths if not (folder / path).is_file()]:
        raise MismatchError("a report has a path that is no file", missing[0])


def confirm_trace(model, trace, name):
    replay = CliRunner().invoke(main, ["replay", str(trace), "--model", str(model), "--format", "json"])
    found = json.loads(replay.stdout)["traces"] if replay.exit_code == 1 else []
    if [(each["outcome"], each["property"]) for each in found if "has_detours" not in each] != [("reproduced", name)]:
        raise MismatchError("the trace does not replay", replay.output)
    for form, read in EXPORTS.items():
        export = CliRunner().invoke(main, ["export", str(trace), "--model", str(model), "--format", form])
        if export.exit_code != 0 or not export.stdout:
            raise MismatchError(f"the {form} export fails", export.output)
        _parse(f"{form} export", read, export.stdout)


def _parse(what, read, text):
    try:
        return read(text)
    except (LookupError, SyntaxError, TypeError, ValueError) as error:
        raise MismatchError(f"malformed {what}", f"{error!r} in {text[:500]}") from error
