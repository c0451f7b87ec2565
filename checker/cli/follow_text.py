"""Text output of trace validation."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

import click

from ...logs import Coverage, Followed, Refusal, Verdict
from ...models.language.diagnostics import accept_warnings, add_unused, parse_acceptances
from ...traces import Trace
from ...traces.display.model_values import pluralise
from ..reporting.text import format_labelled_rows
from ..reporting.verdicts import format_label
from ..reporting.warnings import format_warnings
from ..runtime.exit_status import ExitStatus
from .driver import ResultRenderer
from .follow_json import as_json

_STATUSES = {
    Verdict.ACCEPTED: ExitStatus.HOLDS,
    Verdict.REFUSED: ExitStatus.VIOLATED,
    Verdict.INCONCLUSIVE: ExitStatus.INCONCLUSIVE,
}
_LABEL_WIDTH = max(len(verdict.value) for verdict in Verdict)


def report(result: Followed) -> str:
    """Render the verdict, followed by the rejected line or the coverage."""
    logs = click.style(" ".join(result.logs), bold=True)
    blocks = [f"{_verdict_label(result, _LABEL_WIDTH)}  {logs}  {result.model}", format_labelled_rows(_rows(result))]
    if result.refusal:
        blocks += _refusal(result.refusal)
    if result.coverage and not result.refusal:
        blocks += _coverage(result.coverage)
    if result.warnings:
        blocks.append(format_warnings(result.warnings))
    return "\n\n".join(blocks)


def summary(result: Followed) -> str:
    """Render the verdict on one line."""
    refusal = result.refusal
    detail = f"{refusal.log}:{refusal.line}: {refusal.says}" if refusal else result.reason or _acceptance(result)
    if refusal and refusal.violated:
        detail += f": {refusal.objections[0].says}"
    return f"{_verdict_label(result)}  {' '.join(result.logs)}: {detail}"


def _verdict_label(result: Followed, width: int = 0) -> str:
    return format_label(result.verdict.value, _STATUSES[result.verdict], width)


def _acceptance(result: Followed) -> str:
    return f"the model explains {pluralise(result.lines, 'line')}"


def _rows(result: Followed) -> Iterator[tuple[str, str]]:
    yield "read", f"{pluralise(result.lines, 'line')}, {pluralise(result.observations, 'event')} explained"
    if result.reason:
        yield "reason", result.reason
    if result.instead:
        yield "advice", result.instead


def _refusal(refusal: Refusal) -> Iterator[str]:
    detail = [("log", refusal.says), *(("model", objection.says) for objection in refusal.objections)]
    yield f"{click.style(f'{refusal.log}:{refusal.line}', bold=True)}\n{format_labelled_rows(detail)}"
    if refusal.latest:
        yield "\n".join([f"last steps of {refusal.process}", *_latest(refusal)])
    if refusal.hints:
        yield "\n".join(f"{click.style('hint', fg='yellow')}: {hint}" for hint in refusal.hints)


def _latest(refusal: Refusal) -> Iterator[str]:
    for step in refusal.latest:
        yield f"{step.line:8}  {step.says}"
        yield from (f"{'':12}{text}" for text in (*step.changes, *step.sends))


def _coverage(coverage: Coverage) -> Iterator[str]:
    width = max(map(len, coverage.steps), default=0)
    never = click.style("not in the log", fg="yellow")
    steps = (
        f"  {name:{width}}  {times:10,}" + ("" if times else f"  {never}") for name, times in coverage.steps.items()
    )
    yield "\n".join(["steps", *steps])
    if coverage.missed:
        missed = (f"  {statement.file}:{statement.line}  {statement.source}" for statement in coverage.missed)
        yield "\n".join(["statements not executed", *missed])
    yield "\n".join(["fields compared", *_fields(coverage.compared, coverage.untold)])


def _fields(compared: Mapping[str, Sequence[str]], untold: Mapping[str, Sequence[str]]) -> Iterator[str]:
    for owner, names in compared.items():
        others = f"; not logged: {', '.join(untold[owner])}" if untold[owner] else ""
        yield f"  {owner}: {', '.join(names) or 'none'}{others}"


def _with_model_name(result: Followed, model: str) -> Followed:
    return replace(result, model=model, trace=result.trace and replace(result.trace, model=model))


def _traces(result: Followed) -> Sequence[tuple[str, Trace]]:
    return [("refused", result.trace)] if result.trace else []


def _status(result: Followed) -> ExitStatus:
    return ExitStatus.INTERRUPTED if result.interrupted else _STATUSES[result.verdict]


def _accept(result: Followed, names: Sequence[str]) -> Followed:
    acceptances = parse_acceptances(names)
    warnings = accept_warnings(result.warnings, acceptances)
    if _status(result) is ExitStatus.HOLDS:
        warnings = add_unused(warnings, acceptances)
    return replace(result, warnings=warnings)


def _has_begun(result: Followed) -> bool:
    return result.observations > 0


RENDERER = ResultRenderer(
    _with_model_name,
    report,
    summary,
    as_json,
    _traces,
    _status,
    "inconclusive",
    lambda result: result.warnings,
    has_begun=_has_begun,
    accept=_accept,
)
"""Output formats and exit status of `quorate follow`."""
