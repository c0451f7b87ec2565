"""Markdown report for review comments."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from ....models.language import ModelError
from ....traces import EXPORTERS
from ....traces.display.model_values import printable
from ....traces.export.stall import is_story
from ....traces.export.text import format_reason_lines, format_story_lines
from ...core import Result
from ...core.results.proof import Proof, ProofOutcome
from ...core.results.search_result import Verdict
from ..brief import format_coverage
from .case import WORST_FIRST, CaseOutcome, ReportCase, count_outcomes
from .entries import ReportEntry, report_entries
from .review import ChangeReview
from .truncation import MAX_LINE_LENGTH, elide_middle, truncate

MAX_COMMENT_CHARS = 60_000
"""GitHub allows 65,536 characters per comment, and GitLab more."""

_MIN_SECTION_CHARS = 8_000
"""The smallest size at which a counterexample section is still useful."""

_MAX_DIAGRAM_CHARS = 50_000
"""Mermaid's limit on the size of a diagram."""

_MAX_LABEL_CHARS = 200


def markdown(cases: Sequence[ReportCase]) -> str:
    """Render a table of verdicts and a section for each failure, sized for a comment."""
    return render_markdown(cases, MAX_COMMENT_CHARS)


def render_markdown(cases: Sequence[ReportCase], limit: int) -> str:
    """Render at most `limit` characters, shortening or omitting failure sections as needed."""
    results = [(case, report_entries(case)) for case in cases]
    head = "\n".join([f"### {count_outcomes(cases)}", "", *_table(results, limit // 5), *_warnings(cases, limit // 20)])
    failures = [(case, entry) for case, entries in results for entry in entries if entry.failed]
    shown = failures[: (limit - len(head)) // _MIN_SECTION_CHARS]
    budget = (limit - len(head) - _MAX_LABEL_CHARS) // max(1, len(shown))
    sections = [_section(case, entry, budget) for case, entry in shown]
    hidden = len(failures) - len(shown)
    more = [f"{hidden} more omitted to fit the size limit."] if hidden else []
    report = "\n\n".join([head, *sections, *more])
    for coverage in _list_coverage(cases):
        if len(report) + len(coverage) + _MAX_LABEL_CHARS < limit:
            report += f"\n\n{coverage}"
    return report + "\n"


def _list_coverage(cases: Sequence[ReportCase]) -> Iterator[str]:
    """Yield a section for each pass whose coverage does not fit in the table of verdicts, which shows one search."""
    for case in cases:
        if (
            isinstance(case.found, Result)
            and case.found.verdict is Verdict.HOLDS
            and (table := format_coverage(case.found))
        ):
            title = f"#### {inline_code(truncate(case.name, 60))} covers"
            yield f"{title}\n\n{_code_block(table.splitlines(), _MIN_SECTION_CHARS)}"


def _table(results: Sequence[tuple[ReportCase, Sequence[ReportEntry]]], limit: int) -> list[str]:
    worst_first = sorted(results, key=lambda pair: WORST_FIRST.index(pair[0].outcome))
    rows = [_row(case, entries) for case, entries in worst_first]
    head = ["| verdict | check | result | bounds | time |", "|---|---|---|---|---|"]
    return [*head, *elide_middle(rows, limit, "| … | {} more | | | |")] if rows else []


def _row(case: ReportCase, entries: Sequence[ReportEntry]) -> str:
    is_failure = case.outcome in (CaseOutcome.VIOLATED, CaseOutcome.ERROR)
    cells = [
        f"**{case.heading}**" if is_failure else case.heading,
        inline_code(truncate(case.name, 60)),
        _summarise(case, entries) + _format_next_step(case),
        inline_code(truncate(case.bounds, _MAX_LABEL_CHARS if isinstance(case.found, Proof) else 80)),
    ]
    return f"| {' | '.join([*cells, f'{case.seconds:.1f} s'])} |"


def _format_next_step(case: ReportCase) -> str:
    """Return the next step of an undecided case, for its row. A failure has it in its section."""
    purpose, command = case.next_step
    if case.outcome not in (CaseOutcome.INCONCLUSIVE, CaseOutcome.NOT_CHECKED) or len(command) > MAX_LINE_LENGTH:
        return ""
    return f"<br>{purpose}: {inline_code(command)}"


def _summarise(case: ReportCase, entries: Sequence[ReportEntry]) -> str:
    """Summarise a case in one sentence, or list its properties by outcome if it has several."""
    if isinstance(case.found, Result) and case.outcome is CaseOutcome.INCONCLUSIVE:
        return escape_markdown(truncate(case.found.reason, _MAX_LABEL_CHARS))
    if len(entries) == 1 or (isinstance(case.found, Proof) and case.found.outcome is not ProofOutcome.PROVED):
        return escape_markdown(truncate(entries[0].message, _MAX_LABEL_CHARS))
    worst_first = sorted(entries, key=lambda entry: WORST_FIRST.index(entry.outcome))
    groups = groupby(worst_first, key=lambda entry: entry.label)
    assumptions = case.found.assumptions if isinstance(case.found, Result | Proof) else ()
    assumed = (f"assuming {inline_code(truncate(name, 40))}" for name in assumptions)
    return "<br>".join([*(f"{label}: {_names(list(group))}" for label, group in groups), *assumed])


def _names(entries: Sequence[ReportEntry]) -> str:
    rest = f" and {len(entries) - 4} more" if len(entries) > 4 else ""
    return ", ".join(inline_code(truncate(entry.name, 40)) for entry in entries[:4]) + rest


def _warnings(cases: Sequence[ReportCase], limit: int) -> list[str]:
    items = []
    for warning in dict.fromkeys(warning for case in cases for warning in case.other_warnings):
        items.append(f"- {warning.label}: {escape_markdown(f'{truncate(warning, _MAX_LABEL_CHARS)} [{warning.name}]')}")
    lines = elide_middle(items, limit)
    return ["", *lines] if lines else []


def _section(case: ReportCase, entry: ReportEntry, limit: int) -> str:
    """Render a failure in at most `limit` characters: location, cause, diagram, command and trace."""
    title = entry.message.removesuffix(f"; {entry.remedy}")
    parts = [f"#### {escape_markdown(truncate(title, _MAX_LABEL_CHARS))}"]
    if entry.remedy:
        parts.append(f"To settle it: {escape_markdown(truncate(entry.remedy, MAX_LINE_LENGTH))}")
    if entry.place:
        parts.append(f"Source: {inline_code(truncate(f'{entry.place.file}:{entry.place.line}', _MAX_LABEL_CHARS))}.")
    why = _explain(case, entry)
    if why:
        parts.append(_code_block(why, limit // 8))
    if entry.trace:
        diagram = EXPORTERS["mermaid"](entry.trace).rstrip()
        if len(diagram) <= min(limit // 3, _MAX_DIAGRAM_CHARS):
            parts.append(f"```mermaid\n{diagram}\n```")
    purpose, command = case.next_step
    if len(printable(command)) <= MAX_LINE_LENGTH:  # A truncated command would be useless.
        parts.append(f"{purpose.capitalize()}:\n\n{_code_block([command], limit, 'sh')}")
    if entry.trace:
        steps = _code_block(
            EXPORTERS["text"](entry.trace).splitlines(), limit - len("\n\n".join(parts)) - _MAX_LABEL_CHARS
        )
        parts.append(f"<details><summary>Full trace</summary>\n\n{steps}\n\n</details>")
    return "\n\n".join(parts)


def _explain(case: ReportCase, entry: ReportEntry) -> list[str]:
    """Return the error message or the explanation of the violation."""
    if isinstance(case.found, ModelError):
        return str(case.found).splitlines()
    if isinstance(case.found, ChangeReview):
        return list(case.found.explain())
    reasons = entry.trace.why if entry.trace else ()
    if is_story(reasons):
        return [line.removeprefix("  ") for line in format_story_lines(reasons, in_full=True)]
    lines = [line.strip() for reason in reasons for line in format_reason_lines(reason)]
    is_news = entry.explanation and not any(entry.explanation in line for line in lines)
    return [f"because {entry.explanation}", *lines] if is_news else lines


def inline_code(text: str) -> str:
    """Format arbitrary text as inline code that is safe in a table cell."""
    text = printable(text)
    if not text.strip() or re.fullmatch(r"[^`|\\]+", text):
        return f"`{text}`" if text.strip() else ""
    return f"<code>{''.join(c if c.isalnum() or c == ' ' else f'&#{ord(c)};' for c in text)}</code>"


def escape_markdown(text: str) -> str:
    """Escape Markdown syntax and @-mentions."""
    escaped = re.sub(r"(?<![^\W_])_|_(?![^\W_])|[\\`*\[\]{}<>|~$&!#]", lambda m: f"&#{ord(m[0])};", printable(text))
    return escaped.replace("@", "@&#8203;")


def _code_block(lines: Iterable[str], limit: int, language: str = "text") -> str:
    """Format a code block of at most `limit` characters, with a fence longer than any that it contains."""
    plain = [truncate(printable(line)) for line in lines]
    fence = "`" * max([3, *(len(run) + 1 for line in plain for run in re.findall("`+", line))])
    text = "\n".join(elide_middle(plain, limit - 2 * len(fence) - len(language)))
    return f"{fence}{language}\n{text}\n{fence}"
