"""The source code behind each step: the methods that it ran, and the declarations of the fields that a crash erased."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from textwrap import dedent
from types import FunctionType
from typing import Any, NamedTuple

from ....checker.semantics import Kind, Step, System
from ....checker.semantics.timers.timing import declared_only, is_generated_file
from ....models.language import LostDisk, RestoredDisk
from ....models.language.errors import place_of_attribute
from ....models.language.origins import Origin, origin_of_file
from ....models.language.sources import read_source, read_tree, walk_ast_statements
from ...data import TraceData
from ...display.model_values import format_source_path, printable
from ...explanation.causes import Causes

_RUN_A_METHOD = frozenset((Kind.INITIAL, Kind.ACTION, Kind.RECEIVE, Kind.DUPLICATE, Kind.CRASH))


class Excerpt(NamedTuple):
    """A method or a declaration, which starts at the line `first` of its file."""

    title: str
    file: str
    first: int
    lines: tuple[str, ...]


def find_step_method(system: System, step: Step) -> FunctionType | None:
    """Return the model method that a step runs, if any."""
    if step.kind not in _RUN_A_METHOD:
        return None
    if step.process is None:
        method = getattr(type(system.protocol), step.name, None)
    else:
        shape = system.shape.shapes[step.process.cluster]
        method = getattr(shape.cls, shape.restart or "" if step.kind is Kind.CRASH else step.name, None)
    return method if isinstance(method, FunctionType) else None


class SourceTable:
    """The distinct excerpts of a trace's model."""

    def __init__(self, trace: TraceData, causes: Causes) -> None:
        self.excerpts: dict[Excerpt, int] = {}
        self._trace = trace
        self._causes = causes
        self._by_line: dict[tuple[str, int], Excerpt | None] = {}

    def list_sources(self, number: int) -> list[dict[str, Any]]:
        """Return the excerpts of a step, each as its number and the lines that `ran`."""
        ran: dict[Excerpt, set[int]] = {excerpt: set() for excerpt in self._quote_erased(number)}
        method = find_step_method(self._trace.system, self._trace.moments[number].step)
        # Without an analysis, as in a long trace, the method is known but not the lines that ran.
        if method and (excerpt := self._quote_method(method.__code__.co_filename, method.__code__.co_firstlineno)):
            ran[excerpt] = set()
        if number in self._causes.analyses:
            for statement in self._causes.analyses[number].record.executed:
                if excerpt := self._quote_method(statement.file, statement.node.lineno):
                    ran.setdefault(excerpt, set()).add(statement.node.lineno)
        return [
            {"excerpt": self.excerpts.setdefault(excerpt, len(self.excerpts)), "ran": sorted(lines)}
            for excerpt, lines in ran.items()
        ]

    def _quote_method(self, file: str, line: int) -> Excerpt | None:
        if (file, line) not in self._by_line:
            self._by_line[file, line] = _quote_statement(file, line, ast.FunctionDef)
        return self._by_line[file, line]

    def _quote_erased(self, number: int) -> Iterator[Excerpt]:
        step, system = self._trace.moments[number].step, self._trace.system
        if step.process is None or not (step.kind is Kind.CRASH or step.crash):
            return
        before, after = (encoded["state"] for encoded in self._trace.steps[number - 1 : number + 1])
        if after is None:
            return
        old, new = (declared_only(state["processes"][repr(step.process)]) for state in (before, after))
        shape = system.shape.shapes[step.process.cluster]
        lost = shape.lost(loses_disk=step.name in (LostDisk.title, RestoredDisk.title))
        for field, is_lost in zip(shape.fields, lost, strict=True):
            if is_lost and old.get(field.name) != new.get(field.name):
                place = place_of_attribute(shape.cls, field.name)
                if place and (excerpt := _quote_statement(place.file, place.line, ast.AnnAssign | ast.Assign)):
                    yield excerpt._replace(title=f"erases {field.name}")


def _quote_statement(file: str, line: int, kind: Any) -> Excerpt | None:
    """Return the outermost statement of a kind around a line, unless that is no model code or cannot be read."""
    if origin_of_file(file) not in Origin.MODEL_CODE or is_generated_file(file):
        return None
    try:
        tree, lines = read_tree(file), read_source(file).split("\n")
    except OSError, SyntaxError, ValueError:
        return None
    for node in walk_ast_statements(tree):
        if not (isinstance(node, ast.stmt) and isinstance(node, kind)):
            continue
        first = min(part.lineno for part in (node, *getattr(node, "decorator_list", ())))
        if first <= line <= (node.end_lineno or first):
            text = dedent("\n".join(lines[first - 1 : node.end_lineno]).expandtabs(4))
            shown = tuple(map(printable, text.split("\n")))
            return Excerpt(getattr(node, "name", ""), printable(format_source_path(file)), first, shown)
    return None
