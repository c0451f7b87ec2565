"""Show that a division or a lookup cannot fail, provided that some parameters are within limits."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import count

from ....models.language import Map
from ... import ir
from ...ir.signs import Signs, assigned_values
from ...semantics.facts import Limit
from ..iteration_order.loops import assigned_once
from .identities import symmetric_names


class Totality:
    """The prover for one step. `limits` collects what its answers rely on."""

    def __init__(self, program: ir.Program, signs: Signs) -> None:
        self.limits: list[Limit] = []
        self._program = program
        self._signs = signs
        self._active: set[tuple[str, int]] = set()

    def shows(self, function: ir.Function, operation: ir.Expr, clusters: frozenset[str]) -> bool:
        """Return whether an operation has a result. If `clusters` are given, its processes come only from those."""
        match operation:
            case ir.Arithmetic(right=divisor):
                return self._is_positive(function, divisor)
            case ir.Nth(index=ir.Literal(value=0)):
                return True
            case (
                ir.SeqItem(value=table, index=index)
                | ir.MapItem(value=table, key=index)
                | ir.Unwrap(value=ir.MapItem(value=ir.Expr(type=ir.DictT()) as table, key=index))
            ):
                size = min(_size(source) for _, source in self._sources(function, table))
                return all(self._is_below(*source, size, clusters) for source in self._sources(function, index))
        return False

    def _sources(self, function: ir.Function, value: ir.Expr) -> Iterator[tuple[ir.Function, ir.Expr]]:
        """Yield the expressions that a value may come from, through conversions, constant variables and calls."""
        functions = self._program.functions
        found: list[tuple[ir.Function, ir.Expr]] = []
        match value:
            case ir.Widen(value=inner):
                found = [(function, inner)]
            case ir.Call(functions=names):
                nodes = ((functions[name], node) for name in names for node in ir.walk(functions[name]))
                found = [(callee, node.value) for callee, node in nodes if isinstance(node, ir.Return) and node.value]
            case ir.Local(name=name) if name in assigned_once(function):
                assigned = (stored for node in ir.walk(function) for stored in assigned_values(node, ir.ToLocal, name))
                found = [(function, stored) for stored in assigned] or self._arguments(function, name)
        if not found or (key := (function.name, id(value))) in self._active:
            yield function, value
            return
        self._active.add(key)
        sources = [source for origin in found for source in self._sources(*origin)]
        self._active.remove(key)
        yield from sources

    def _arguments(self, function: ir.Function, name: str) -> list[tuple[ir.Function, ir.Expr]]:
        """Return every argument for a parameter of a helper. Those of a step are not known."""
        position = [parameter.name for parameter in function.parameters].index(name)
        callers = () if function.name in self._program.steps else self._program.functions.values()
        calls = ((caller, node) for caller in callers for node in ir.walk(caller) if isinstance(node, ir.Call))
        return [(caller, call.arguments[position]) for caller, call in calls if function.name in call.functions]

    def _is_positive(self, function: ir.Function, value: ir.Expr) -> bool:
        return all(self._is_positive_source(*source) for source in self._sources(function, value))

    def _is_positive_source(self, function: ir.Function, value: ir.Expr) -> bool:
        match value:
            case ir.Literal(value=int(number)):
                return number > 0
            case ir.Parameter(name=name):
                if any(parameter.name == name for parameter in self._program.parameters):  # a cluster is never empty
                    self.limits.append(Limit(name, 1, None, value.place, "a guard with heard divides by it"))
                return True
            case ir.Length(value=ir.Members(type=members)):
                return bool(symmetric_names(self._program, members))
            case ir.Length(value=table):
                return all(_size(source) for _, source in self._sources(function, table))
            case ir.Arithmetic(op=ir.ArithmeticOp.ADD, left=left, right=right):
                pairs = (left, right), (right, left)
                return any(
                    isinstance(b, ir.Literal) and self._is_positive(function, b) and self._signs.is_natural(function, a)
                    for a, b in pairs
                )
        return False

    def _is_below(self, function: ir.Function, index: ir.Expr, size: int, clusters: frozenset[str]) -> bool:
        match index:
            case ir.Literal(value=int(number)):
                return 0 <= number < size
            case ir.Arithmetic(op=ir.ArithmeticOp.REMAINDER, right=ir.Literal(value=int(number))):
                return 0 < number <= size
            case ir.Arithmetic(op=ir.ArithmeticOp.REMAINDER, right=ir.Length(value=table)):
                return all(
                    isinstance(source.type, ir.SeqT | ir.TupleT) and 0 < _size(source) <= size
                    for _, source in self._sources(function, table)
                )
            case ir.Rank(ref=ref) if size:
                reason = f"a guard with heard looks up each rank among {size} items"
                names = sorted(clusters or symmetric_names(self._program, ref.type))
                self.limits += [Limit(name, 1, size, index.place, reason) for name in names]
                return True
        return False


def _size(table: ir.Expr) -> int:
    """Return how many of the indices from 0 a constant or display certainly has."""
    keys: list[object] = []
    match table:
        case ir.Literal(value=tuple(items)) | ir.MakeSeq(items=items) | ir.Expr(type=ir.TupleT(items=items)):
            return len(items)
        case ir.Literal(value=Map() as constant) if not isinstance(table.type, ir.DictT):
            keys = list(constant)
        case ir.MakeMap(keys=given) | ir.MapUpdate(value=ir.Every(), entries=ir.MakeMap(keys=given)):
            keys = [key.value for key in given if isinstance(key, ir.Literal)]
    return next(index for index in count() if index not in keys)
