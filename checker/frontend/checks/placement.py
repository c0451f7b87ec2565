"""Check where a model calls `heard` and `sync`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....models.language import ModelError
from ... import ir
from ...ir.callgraph import walk_reachable
from ...ir.features import HEARD, functions_with, syncing_functions
from ..errors import make_error


def check_placement(program: ir.Program) -> Iterator[ModelError]:
    """Report `heard` and `sync` outside the actions and handlers of processes."""
    users = functions_with(program, *HEARD, ir.Sync)
    if not users:
        return
    for name, role in _other_roots(program):
        if name not in users:
            continue
        for node in walk_reachable(program, program.functions[name]):
            if isinstance(node, (*HEARD, ir.Sync)):
                code = "sync-place" if isinstance(node, ir.Sync) else "heard-place"
                yield make_error(code, node.place, function=name.rpartition(".")[2], role=role)


def _other_roots(program: ir.Program) -> Iterator[tuple[str, str]]:
    """Yield each entry point that is not an action or handler of a process, and what it is."""
    predicates = (*program.properties, *program.assumptions, *program.temporal)
    roles = {
        "a property": [name for predicate in predicates for name in (predicate.function, predicate.witness) if name],
        "a @history method": program.histories,
        "a constraint": (*program.constraints, *program.rules),
        "a step of the protocol": (*program.initial, *program.actions),
        "a @restart method": [process.restart for process in program.processes if process.restart],
        "the condition of a fault": [condition.function for condition in program.fault_conditions],
    }
    return ((name, role) for role, names in roles.items() for name in names)


def check_guards_before_sync(program: ir.Program) -> Iterator[ModelError]:
    """Report guards that can run after a sync point of the same step."""
    syncing = syncing_functions(program)
    for process in program.processes:
        for name in process.steps:
            if name in syncing:
                order = _SyncOrder(program)
                order.function(name, None)
                yield from order.errors


_Ends = dict[type[ir.Stmt] | None, ir.Sync | None]
"""The ways to leave a block, by jump or at its end (None), each with a sync point that may have been passed."""


class _SyncOrder:
    """A forward analysis that follows the order of evaluation."""

    def __init__(self, program: ir.Program) -> None:
        self.errors: list[ModelError] = []
        self._program = program
        self._results: dict[tuple[str, bool], ir.Sync | None] = {}

    def function(self, name: str, passed: ir.Sync | None) -> ir.Sync | None:
        """Return a sync point that may have been passed after a call."""
        key = name, passed is None
        if key not in self._results:
            self._results[key] = _first(*self._block(self._program.functions[name].body, passed).values())
        return passed or self._results[key]

    def _block(self, body: Sequence[ir.Stmt], passed: ir.Sync | None) -> _Ends:
        ends: _Ends = {None: passed}
        for stmt in body:
            if None in ends:
                ends = _merge(self._statement(stmt, ends.pop(None)), ends)
        return ends

    def _statement(self, stmt: ir.Stmt, passed: ir.Sync | None) -> _Ends:
        passed = self._operands(stmt, passed)
        match stmt:
            case ir.Sync():
                return {None: passed or stmt}
            case ir.Require() if passed:
                self.errors.append(make_error("guard-after-sync", stmt.place, sync=_describe(passed.place, stmt.place)))
            case ir.If(then=then, other=other):
                return _merge(self._block(then, passed), self._block(other, passed))
            case ir.For(body=body):
                ends = self._block(body, passed)
                ends = self._block(body, passed := _first(passed, ends.get(None), ends.get(ir.Continue)))
                returns: _Ends = {ir.Return: ends[ir.Return]} if ir.Return in ends else {}
                return {None: _first(passed, ends.get(ir.Break)), **returns}
            case ir.Return() | ir.Break() | ir.Continue():
                return {type(stmt): passed}
        return {None: passed}

    def _operands(self, node: ir.Node, passed: ir.Sync | None) -> ir.Sync | None:
        if isinstance(node, ir.Conditional):
            passed = self._operands(node.test, passed)
            return _first(self._operands(node.then, passed), self._operands(node.other, passed))
        for child in ir.children(node):
            if not isinstance(child, ir.Stmt):
                passed = self._operands(child, passed)
        if not isinstance(node, ir.Call):
            return passed
        return _first(*(self.function(name, passed) for name in node.functions))


def _first(*points: ir.Sync | None) -> ir.Sync | None:
    return next(filter(None, points), None)


def _merge(one: _Ends, other: _Ends) -> _Ends:
    return {way: _first(one.get(way), other.get(way)) for way in (*one, *other)}


def _describe(place: ir.Place, reported: ir.Place) -> str:
    return f"on line {place.line}" if place.file == reported.file else f"at {place}"
