"""Render a comparison as text: the outcome, a table of both results, then each divergence."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import click

from ...models.language.parameters import format_parameter_value
from ...traces.display.changes import FieldChange, diff_states, list_changed_parts
from ...traces.display.encoded_values import format_encoded, format_encoded_message, format_encoded_step
from ...traces.display.model_values import format_bounds, pluralise
from ..core import Result, Verdict
from ..reporting import coverage_text
from ..reporting.text import format_labelled_rows
from ..reporting.verdicts import VERDICT_WIDTH, format_label
from ..runtime.exit_status import ExitStatus
from ..semantics.timers.timing import declared_only
from ..workflows.compare.comparison import Comparison, ComparisonVerdict, abbreviate
from ..workflows.compare.difference import Difference, StepOutcome

STATUSES = {
    ComparisonVerdict.VIOLATED: ExitStatus.VIOLATED,
    ComparisonVerdict.INCONCLUSIVE: ExitStatus.INCONCLUSIVE,
    ComparisonVerdict.CHANGED: ExitStatus.HOLDS,
    ComparisonVerdict.SAME: ExitStatus.HOLDS,
}

_SEVERITIES = STATUSES | {ComparisonVerdict.CHANGED: ExitStatus.INCONCLUSIVE}
"""A change does not fail the command, but it must not look like a pass."""


def report(comparison: Comparison) -> str:
    """Return the full report."""
    parameters = format_bounds(comparison.candidate.parameters)
    models = f"{click.style(comparison.candidate.model, bold=True)} compared with {comparison.base.model}"
    first = [
        f"{_status(comparison, VERDICT_WIDTH)}  {models}  {parameters}".rstrip(),
        comparison.reason,
        *comparison.changes,
    ]
    parts = ("\n".join(_difference(difference)) for difference in comparison.differences)
    return "\n\n".join(
        [
            f"\n{' ' * VERDICT_WIDTH}  ".join(first),
            _side_by_side(comparison),
            *parts,
            *([str(comparison.candidate.diagnosis)] if comparison.candidate.diagnosis else []),
            format_labelled_rows(_coverage(comparison)),
        ]
    )


def summary(comparison: Comparison) -> str:
    """Return the outcome on one line."""
    return f"{_status(comparison)}  {comparison.candidate.model}: {'; '.join((comparison.reason, *comparison.changes))}"


def describe_weakenings(comparison: Comparison) -> str:
    """Return the last lines of a comparison that fails because the change weakens the check."""
    is_certain = any(weakening.is_certain for weakening in comparison.review.weakenings)
    label = format_label("weakened" if is_certain else "changed", ExitStatus.VIOLATED)
    details = [f"  {line}" for weakening in comparison.review.weakenings for line in weakening.details]
    return "\n".join([f"{label}  {comparison.candidate.model}: {'; '.join(comparison.weakenings)}", *details])


def _status(comparison: Comparison, width: int = 0) -> str:
    return format_label(comparison.answer.value, _SEVERITIES[comparison.answer], width)


def _side_by_side(comparison: Comparison) -> str:
    """Tabulate the state counts, and the steps and verdicts that differ."""
    rows = [("", "before", "now"), *_sizes(comparison), *_steps(comparison), *_verdicts(comparison)]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join(f"{name:{widths[0]}}  {old:{widths[1]}}  {new}" for name, old, new in rows)


def _sizes(comparison: Comparison) -> Iterator[tuple[str, str, str]]:
    both = comparison.base, comparison.candidate
    for name, statistic in (("states", "distinct_states"), ("steps", "generated_states"), ("depth", "depth")):
        old, new = (f"{getattr(result, statistic):,}{'' if result.exhaustive else ' so far'}" for result in both)
        yield name, old, new


def _verdicts(comparison: Comparison) -> Iterator[tuple[str, str, str]]:
    """Yield a row for each property whose verdict differs, collapsing large groups into a count."""
    groups = defaultdict[tuple[str, str], list[str]](list)
    for name in dict.fromkeys(
        (*comparison.candidate.properties, *comparison.base.properties, *comparison.newly_violated)
    ):
        groups[_verdict(comparison.base_results, name), _verdict(comparison.candidate_results, name)].append(name)
    for (old, new), names in groups.items():
        if old != new:
            yield from ((name, old, new) for name in abbreviate(names))


def _verdict(results: Sequence[Result], name: str) -> str:
    violation = next((reported for result in results for reported in result.violations if reported.name == name), None)
    if violation:
        return f"violated after {pluralise(violation.length, 'step')}" if violation.found else "violated"
    verdict = results[0].properties.get(name)
    if verdict is Verdict.INCONCLUSIVE and results[0].exhaustive and not results[0].open_runs:
        return "vacuous"
    return verdict.value if verdict else "absent"


def _steps(comparison: Comparison) -> Iterator[tuple[str, str, str]]:
    for name, times in comparison.dead.items():
        yield name, f"{times:,} times", _never(comparison.candidate, name)
    for name, times in comparison.possible.items():
        yield name, _never(comparison.base, name), f"{times:,} times"


def _never(result: Result, name: str) -> str:
    return "never" if name in result.actions else "absent"


def _difference(difference: Difference) -> Iterator[str]:
    """Yield the trace, then the effects of its last step: common, base only (-) and candidate only (+)."""
    earlier = difference.base.run.steps[: difference.length]
    where = (
        f"{difference.title} differs in step {difference.length}" if difference.length else "the initial state differs"
    )
    yield click.style(where, bold=True)
    yield ""
    yield from (f"{step['number']:>4}  {format_encoded_step(step)}" for step in earlier[1:])
    yield f"{difference.length:>4}  {format_encoded_step(difference.step)}"
    known = ", ".join(_local_state(earlier, difference.step))
    if known:
        yield f"          where {known}"
    old, new = list(_effects(difference.base)), list(_effects(difference.candidate))
    yield from (f"          {line}" for line in old if line in new)
    yield from (click.style(f"        - {line}", fg="red") for line in old if line not in new)
    yield from (click.style(f"        + {line}", fg="green") for line in new if line not in old)


def _local_state(earlier: Sequence[Mapping[str, Any]], step: Mapping[str, Any]) -> Iterator[str]:
    """Yield the fields of the acting process that differ from their initial values."""
    if not earlier:
        return
    for change in diff_states(earlier[0]["state"], earlier[-1]["state"]):
        if change.owner == (step["process"] or ""):
            yield f"{_field_path(change, step)} = {format_encoded(change.new)}"


def _effects(outcome: StepOutcome) -> Iterator[str]:
    """Yield the assignments and messages of one version's step."""
    if outcome.refused:
        yield f"not taken: {outcome.refused}"
        return
    *earlier, last = outcome.run.steps
    effects = [*_changes(earlier[-1]["state"], last)] if earlier else [*_initial_fields(last["state"])]
    effects += [f"sends {format_encoded_message(message)} to {message['dst']}" for message in last["sent"]]
    yield from effects or ["changes nothing"]


def _changes(before: dict[str, Any], step: Mapping[str, Any]) -> Iterator[str]:
    for change in list_changed_parts(before, step["state"]):
        yield f"{_field_path(change, step)}  {change.describe()}"


def _initial_fields(state: Mapping[str, Any]) -> Iterator[str]:
    """Yield every field of an initial state."""
    for owner, fields in {"": state["shared"], **state["processes"]}.items():
        yield from (
            f"{owner}.{name} = {format_encoded(value)}".removeprefix(".")
            for name, value in declared_only(fields).items()
        )


def _field_path(change: FieldChange, step: Mapping[str, Any]) -> str:
    own = change.owner and change.owner == step["process"]
    return change.path.removeprefix(f"{change.owner}.") if own else change.path


def _coverage(comparison: Comparison) -> Iterator[tuple[str, str]]:
    """Yield the coverage of the comparison, and a command that reproduces each new violation."""
    runs = f"every run of at most {pluralise(comparison.length, 'step')}" if comparison.ended else "every run"
    merged = f", symmetry over {', '.join(comparison.merged)}" if comparison.merged else ""
    yield "compared", f"{runs} that both can take: {pluralise(comparison.shared, 'state')}{merged}"
    if comparison.ended:
        yield "stopped", comparison.ended
    if comparison.unmet:
        yield "missed", f"{', '.join(comparison.unmet)}: not reached by any common run"
    for names, version in ((comparison.before, "base"), (comparison.now, "candidate change")):
        if names:
            yield "ignored", f"{', '.join(names)} (only in the {version})"
    if comparison.ignored_defaults:
        yield (
            "ignored",
            f"the new default of {', '.join(comparison.ignored_defaults)} (both use the bounds of the base)",
        )
    yield from (("warning", warning.named) for warning in comparison.warnings)
    for name in comparison.newly_violated:
        result, violation = next((r, v) for r in comparison.candidate_results for v in r.violations if v.name == name)
        takes = violation.takes if violation.found else {}
        bounds = " ".join(f"-p {parameter}={format_parameter_value(value)}" for parameter, value in takes.items())
        selection = [] if name == "assertion" else [f"--property {name}"]
        violated = {reported.name for checked in comparison.candidate_results for reported in checked.violations}
        if violated > {"assertion"}:  # assertions cannot be selected or deselected
            selection.append("--all")
        yield "see", coverage_text.command(result, *selection, bounds or "--exactly")
