"""Assertions about protocols."""

from __future__ import annotations

import shlex
import sys
import time
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path

from ..checker import Result
from ..checker import replay as follow
from ..checker.loading.model import LoadedModel, options_for
from ..checker.loading.model_errors import convert_model_errors, relativize_error
from ..checker.loading.naming import name_of
from ..checker.loading.trace_matching import trace_matches_model
from ..checker.pipeline.execute import run_check
from ..checker.pipeline.planning.plan import with_budget
from ..checker.pipeline.planning.rules import waived_rules
from ..checker.pipeline.requests.request import CheckRequest, NetworkMode, Origin
from ..checker.reporting import coverage_text
from ..checker.reporting.formats import CaseOutcome, ReportCase
from ..checker.workflows.ci.stops import check_stop
from ..checker.workflows.saved_traces import find_trace_files, read_saved_trace
from ..models.language import ModelError, Protocol
from ..models.language.diagnostics import Code, Diagnostic, parse_acceptances
from ..models.language.external import node_arguments
from ..models.language.protocol import explicit_parameters
from .budget import BUDGET
from .failures import report_failure, report_warnings


def assert_holds(
    protocol: Protocol,
    seconds: float | None = None,
    *,
    properties: Iterable[str] | None = None,
    waive: Iterable[str] = (),
    symmetry: bool = False,
    deadlock: bool = False,
    recovery: bool | None = None,
    exactly: bool = False,
    keep: Path | str | None = None,
    waive_rules: bool = False,
    strict: bool = False,
    allow_inconclusive: bool = False,
    accept: Iterable[str] = (),
) -> Result:
    """Fail with a counterexample if a protocol violates a property: `assert_holds(Raft())`.

    This is the check of `quorate check`: increasing bounds plus simulation, and recovery goals unless `recovery` is
    False. With parameters, it first explores those bounds, returns their state counts, and keeps them pinned; `seconds`
    raises them too. `exactly` keeps every bound as it is. The other arguments are those of `check`.

    Counterexamples are saved in the folder `keep`, and saved ones are replayed first. With `strict`, a warning
    fails too, unless you `accept` it by `CODE` or `CODE:SUBJECT`. With `allow_inconclusive`, a check passes that ends
    its budget without a failing run.

    Raises: `AssertionError`, also for an inconclusive check; `ModelError` as `check`.
    """
    __tracebackhide__ = True
    folder, accepted = None if keep is None else Path(keep), parse_acceptances(accept)
    request = CheckRequest(
        explicit=explicit_parameters(protocol),
        network=NetworkMode.BOTH,
        seconds=seconds,
        properties=None if properties is None else tuple(properties),
        waive=tuple(waive),
        waive_rules=waive_rules,
        symmetry=symmetry,
        deadlock=deadlock,
        recovery=recovery is True,
        no_recovery=recovery is False,
        exactly=exactly,
        origin=Origin.PYTHON,
    )
    if folder and any(folder.glob("*.json")):
        replays = _replay_all(folder, type(protocol), waived_rules(protocol, request), protocol)
        _require_fixed(replace(case, is_strict=strict).accept(accepted) for case in replays)
    try:
        with convert_model_errors():
            result = run_check(protocol, with_budget(request, BUDGET.seconds)).named(name_of(type(protocol)))
    except ModelError as error:  # show the line in the model, not the checker's stack
        raise relativize_error(error).with_traceback(None) from None
    if result.interrupted:
        raise KeyboardInterrupt
    result = result.accept(*map(str, accepted))
    case = ReportCase(type(protocol).__name__, coverage_text.command(result), result, result.elapsed_seconds)
    _require_passed(replace(case, is_strict=strict, allows_inconclusive=allow_inconclusive), folder)
    caller = sys._getframe(1)
    report_warnings(case, caller.f_code.co_filename, caller.f_lineno)
    return result


def replay(traces: Path | str, model: type[Protocol]) -> None:
    """Fail if a saved counterexample still reproduces or is stale: `replay("traces", Raft)`.

    `traces` is a file or a folder. In a folder, traces of other models are skipped.

    Raises: `AssertionError`; `ModelError` if a trace is unreadable or none belongs to the model.
    """
    __tracebackhide__ = True
    cases = [*_replay_all(Path(traces), model)]
    if not cases:
        raise ModelError("bad-trace", f"no trace in {traces} belongs to {model.__name__}")
    _require_fixed(cases)


def _replay_all(
    traces: Path, model: type[Protocol], waived: tuple[str, ...] = (), checked: Protocol | None = None
) -> Iterator[ReportCase]:
    loaded = LoadedModel(name_of(model), model)
    for file in find_trace_files((traces,)):
        started, recording = time.monotonic(), read_saved_trace(file.path)
        if recording.header.violated not in waived and (
            not file.among or trace_matches_model(recording.header, loaded)
        ):
            command = shlex.join(
                ["quorate", "replay", str(file.path), *options_for(loaded.name), *node_arguments(model)]
            )
            replayed = follow(recording, model, checked=checked)
            if replayed.is_gone and (warning := check_stop(file.path, replayed)):
                replayed = replace(
                    replayed, warnings=(*replayed.warnings, Diagnostic(warning, Code.EARLY_STOP, file.path.name))
                )
            yield ReportCase(str(file.path), command, replayed, time.monotonic() - started)


def _require_fixed(cases: Iterable[ReportCase]) -> None:
    __tracebackhide__ = True
    for case in cases:
        _require_passed(case, None)


def _require_passed(case: ReportCase, folder: Path | None) -> None:
    __tracebackhide__ = True
    if case.outcome is not CaseOutcome.PASSED:
        raise AssertionError(report_failure(case, folder))
