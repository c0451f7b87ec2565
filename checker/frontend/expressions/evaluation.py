"""Queries that decide whether it matters when an expression is evaluated."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from ... import ir
from ..iteration_order.loops import pattern_names


def with_callees(functions: Mapping[str, ir.Function], *nodes: ir.Node) -> Iterator[ir.Node]:
    """Yield everything in these nodes and in the functions that they call, before the program is complete."""
    pending, visited = list(nodes), set[str]()
    while pending:
        for node in ir.walk(pending.pop()):
            yield node
            if isinstance(node, ir.Call):
                pending += [functions[name] for name in node.functions if name not in visited]
                visited.update(node.functions)


def read_names(functions: Mapping[str, ir.Function], *nodes: ir.Node) -> set[str]:
    """Return the local variables that some expressions read, and the fields that they or their callees read."""
    fields = {node.name for node in with_callees(functions, *nodes) if isinstance(node, ir.ReadField)}
    return fields.union(*map(free_variables, nodes))


def deferred_parts(node: ir.Node) -> list[ir.Node]:
    """Return the parts of a comprehension that are evaluated per item: all but its first iterable."""
    first = next(child for child in ir.children(node) if isinstance(child, ir.Generator))
    return [*first.conditions, *(child for child in ir.children(node) if child is not first)]


def free_variables(node: ir.Node) -> set[str]:
    """Return the local variables that an expression reads and does not bind itself."""
    if isinstance(node, ir.Local):
        return {node.name}
    if isinstance(node, ir.HeardWhere):
        return free_variables(node.owner) | (free_variables(node.condition) - {node.target.name})
    if clauses := getattr(node, "generators", ()):
        bound = {name for clause in clauses for name in pattern_names(clause.target)}
        inner = set[str]().union(*map(free_variables, deferred_parts(node))) - bound
        outer = filter(None, (clauses[0].iterable, getattr(node, "default", None)))
        return inner.union(*map(free_variables, outer))
    return set[str]().union(*map(free_variables, ir.children(node)))


def may_fail(nodes: Iterable[ir.Node]) -> bool:
    """Return whether one of these operations can raise an exception."""
    return any(map(_is_partial, nodes))


def _is_partial(node: ir.Node) -> bool:
    match node:
        case ir.Arithmetic(op=ir.ArithmeticOp.DIVIDE | ir.ArithmeticOp.REMAINDER, right=step) | ir.Range(step=step):
            return not (isinstance(step, ir.Literal) and step.value)
        case ir.ExtremeOf(default=None) | ir.Zip(strict=True):
            return True
    return isinstance(node, ir.Unwrap | ir.SeqItem | ir.MapItem | ir.ProcessAt | ir.OnlyOf | ir.Majority | ir.Assert)
