"""Coverage of a model by a log. Acceptance says nothing about behaviour that the log did not exercise."""

from __future__ import annotations

import ast
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from types import CodeType

from ..traces.display.model_values import format_source_path
from ..traces.explanation.why.scope import Unexplained, find_function_node, load_source_text
from .validator import LogValidator


@dataclass(frozen=True)
class MissedStatement:
    """An unexecuted statement in a method that was called."""

    method: str
    file: str
    line: int
    source: str


@dataclass(frozen=True)
class Coverage:
    """The steps, statements and fields of a model that a log exercised.

    Attributes:
        steps: Count for each action, handler and crash, with keys such as `servers.on_vote`.
        missed: Unexecuted statements in methods that were called.
        compared: For each cluster and message class, the fields that some event recorded.
        untold: The remaining fields.
        skipped: For each property that exceeded its budget, the number of states in which it was not evaluated.
        abandoned: The skipped properties that need a dropped history variable, even in the final state.
    """

    steps: dict[str, int]
    missed: tuple[MissedStatement, ...]
    compared: dict[str, tuple[str, ...]]
    untold: dict[str, tuple[str, ...]]
    skipped: dict[str, int] = field(default_factory=dict)
    abandoned: tuple[str, ...] = ()


def measure_coverage(validator: LogValidator) -> Coverage:
    """Return the coverage of the events validated so far."""
    compared = validator.compared
    known = {name: [f.name for f in shape.fields] for name, shape in validator.shape.shapes.items()}
    known |= {message.cls.__name__: list(message.field_names) for message in validator.shape.messages}
    return Coverage(
        _count_steps(validator),
        tuple(_find_missed(validator)),
        {owner: tuple(n for n in names if n in compared.get(owner, ())) for owner, names in known.items()},
        {owner: tuple(n for n in names if n not in compared.get(owner, ())) for owner, names in known.items()},
        validator.monitor.skipped() if validator.monitor else {},
        validator.monitor.abandoned() if validator.monitor else (),
    )


def _count_steps(validator: LogValidator) -> dict[str, int]:
    counts: Counter[str] = Counter()
    for cluster, shape in validator.shape.shapes.items():
        counts.update({f"{cluster}.{name}": 0 for name in shape.step_names()})
    counts.update({f"{who.cluster}.crash": 0 for who, signature in validator.signatures.items() if signature.faults})
    for who, process in validator.processes.items():
        counts.update({f"{who.cluster}.{name}": times for name, times in process.step_counts.items()})
    return dict(counts)


def _find_missed(validator: LogValidator) -> Iterator[MissedStatement]:
    for code, lines in sorted(
        validator.tracer.missed(), key=lambda item: (item[0].co_filename, item[0].co_firstlineno)
    ):
        yield from _missed_statements(code, lines)


def _missed_statements(code: CodeType, lines: frozenset[int]) -> Iterator[MissedStatement]:
    """Yield the first statement of each unexecuted block."""
    try:
        source = load_source_text(code)
        body = find_function_node(code, source).body
    except Unexplained:
        return
    statements = body if isinstance(body, list) else []
    for statement in _first_missed(statements, lines):
        place = format_source_path(source.file), statement.lineno
        yield MissedStatement(code.co_qualname, *place, source.segment(statement).partition("\n")[0])


def _first_missed(body: Iterable[ast.stmt], lines: frozenset[int]) -> Iterator[ast.stmt]:
    for statement in body:
        if _is_missed(statement, lines):
            yield statement
            return
        for inner in ("body", "orelse"):
            yield from _first_missed(getattr(statement, inner, ()), lines)


def _is_missed(statement: ast.stmt, lines: frozenset[int]) -> bool:
    """Return whether a statement never ran. For a compound statement, only the header counts."""
    last = statement.lineno if hasattr(statement, "body") else statement.end_lineno or statement.lineno
    return lines.issuperset(range(statement.lineno, last + 1))
