"""List the lines that write or send what a property reads, and the assertions. A pass says little if one never runs."""

from __future__ import annotations

import ast
import linecache
import re
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.origins import is_bundled_file
from ... import ir
from ...frontend.declarations.source import SourceIndex
from ...ir.callgraph import direct_callees, fields_read, messages_read
from ..changes import always_stops, step_functions

NO_COVER = re.compile(r"#\s*pragma:\s*no\s+cover\b")
"""The comment by which Python's coverage tools know that a line or a block is not meant to run."""

Line = tuple[str, int]


class Reads(NamedTuple):
    """The fields and the classes of messages that a property reads."""

    fields: frozenset[str]
    messages: frozenset[type]

    @classmethod
    def of(cls, program: ir.Program, declared: ir.Property) -> Reads:
        """Return what a property or its helpers may read."""
        function = program.functions[declared.function]
        return cls(fields_read(program, function), messages_read(program, function, ir.Sent, ir.UnderWay))

    def is_changed_by(self, statement: ir.Stmt) -> bool:
        """Return whether a statement assigns one of the fields, or sends one of the messages."""
        return bool(self.list_changed(statement))

    def list_changed(self, statement: ir.Stmt) -> set[str | type]:
        """Return those of the fields and the classes of messages that a statement assigns or sends."""
        return {output for output in list_outputs(statement) if output in self.fields or output in self.messages}


def list_outputs(statement: ir.Node) -> set[str | type]:
    """Return the fields that a statement assigns, or the classes of the messages that it sends."""
    if isinstance(statement, ir.Assign):
        return {target.name for target in statement.targets if isinstance(target, ir.ToField)}
    if isinstance(statement, ir.Send | ir.Broadcast):
        return {record.cls for record in ir.variants(statement.message.type)}
    return set()


def find_writers(program: ir.Program) -> dict[Line, set[str | type]]:
    """Return the outputs of each line of a model that has any, apart from those that choose the initial state."""
    writers: dict[Line, set[str | type]] = {}
    for name, function in program.functions.items():
        if name in program.initial:
            continue
        for node in ir.walk(function):
            if outputs := list_outputs(node):
                writers.setdefault((node.place.file, node.place.line), set()).update(outputs)
    return writers


class Effect(NamedTuple):
    """An assignment, send or assertion, and the `block` that has it."""

    statement: ir.Stmt
    block: tuple[ir.Stmt, ...]

    @property
    def line(self) -> Line:
        """The file and the line."""
        return self.statement.place.file, self.statement.place.line


class Effects:
    """The effects of a model's own code, as far as it is meant to run.

    That leaves out the `idle` steps, which have their own warning, restarts, and code that a parameter can turn off.
    """

    def __init__(self, program: ir.Program, idle: Collection[str]) -> None:
        self._program = program
        self._sources = SourceIndex()
        taken = [function.name for title, function in step_functions(program).items() if title not in idle]
        self._functions = [*dict.fromkeys([*taken, *program.histories])]

    @cached_property
    def all(self) -> list[Effect]:
        """The effects in source order."""
        effects: list[Effect] = []
        for name in self._functions:  # grows while it is read
            effects += self._visit(self._program.functions[name].body)
        own = [effect for effect in effects if not is_bundled_file(effect.line[0])]
        return sorted(own, key=lambda effect: effect.line)

    def _visit(self, block: tuple[ir.Stmt, ...]) -> Iterator[Effect]:
        if any(map(always_stops, block)):
            return
        for statement in block:
            if isinstance(statement, ir.If) and _is_switch(statement.test):
                if any(isinstance(node, ir.Return | ir.Continue | ir.Break) for node in ir.walk(statement)):
                    return
            elif isinstance(statement, ir.Require) and _is_switch(statement.condition):
                return
            elif isinstance(statement, ir.If):
                yield from self._visit(statement.then)
                yield from self._visit(statement.other)
            elif isinstance(statement, ir.For):
                yield from self._visit(statement.body)
            else:
                self._functions += [name for name in direct_callees(statement) if name not in self._functions]
                if isinstance(statement, ir.Assign | ir.Send | ir.Broadcast | ir.Assert):
                    yield Effect(statement, block)

    def source_of(self, effect: Effect) -> str:
        """Return the code of an effect, or an empty string if it is generated or marked as not meant to run."""
        file, line = effect.line
        try:
            statements = [node for node in ast.walk(self._sources.tree(file)) if isinstance(node, ast.stmt)]
        except ModelError:
            return ""
        enclosing = [node for node in statements if node.lineno <= line <= (node.end_lineno or node.lineno)]
        if not enclosing or enclosing[-1].lineno != line or hasattr(enclosing[-1], "body"):
            return ""
        if is_excused(file, [*_list_heads(enclosing, line), enclosing[-1].end_lineno or line]):
            return ""
        return ast.unparse(enclosing[-1])


def is_excused(file: str, lines: Sequence[int]) -> bool:
    """Return whether one of these lines has the comment `NO_COVER`."""
    linecache.checkcache(file)
    return any(NO_COVER.search(linecache.getline(file, line)) for line in lines)


def _list_heads(enclosing: Sequence[ast.stmt], line: int) -> Iterator[int]:
    """Yield the lines that open the blocks around a line: those of a `def`, an `if`, an `else` or a `case`."""
    for node in enclosing:
        blocks = [getattr(node, "body", []), getattr(node, "orelse", [])]
        blocks += [case.body for case in getattr(node, "cases", ())]
        start = node.lineno
        for block in filter(None, blocks):
            end = block[-1].end_lineno or block[-1].lineno
            if block[0].lineno <= line <= end:
                yield from range(start, block[0].lineno)
            start = end + 1
    yield line


def _is_switch(test: ir.Expr) -> bool:
    """Return whether a test has a part that depends on nothing but parameters."""
    if isinstance(test, ir.Logic):
        return any(map(_is_switch, test.items))
    if isinstance(test, ir.Not):
        return _is_switch(test.value)
    if any(isinstance(node, ir.Call) for node in ir.walk(test)):
        return False
    leaves = [node for node in ir.walk(test) if not ir.children(node) and not isinstance(node, ir.Literal)]
    return bool(leaves) and all(isinstance(leaf, ir.Parameter) for leaf in leaves)
