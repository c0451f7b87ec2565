"""Find the helpers with side effects that Python calls once, but that end up inside a comprehension of the IR.

    self.committed = min(self.offered, self.confirmed())    # `min` iterates over its arguments

An engine may evaluate the parts of a comprehension any number of times. So each such call is rewritten as
`(temporary := call)`, which `hoisting` moves into a statement of its own. `checks.effects` refuses any that remains.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Iterator, Sequence

from ... import ir
from .. import build
from ..declarations.symbols import is_property
from ..scope import LocalScope
from .hoisting import GuardAssignment, list_operands


def name_effectful_operands(scope: LocalScope, node: ast.stmt, lowered: Sequence[ir.Stmt]) -> ast.stmt | None:
    """Return a statement in which those calls are assigned to variables, or None if its translation has none."""
    calls = {call.place: call for call in _list_iterated_calls(lowered) if scope.has_effects(call)}
    if not calls:
        return None
    named: dict[int, ast.expr] = {}
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.expr):
            continue
        for operand in _walk_operands(child):
            call = calls.get(scope.place(operand))
            if call is not None and _is_source_of(operand, call) and not _is_named(node, operand):
                assignment = ast.NamedExpr if scope.compiler.written_fields(call) else GuardAssignment
                variable = ast.Name(_variable_for(operand), ast.Store())
                named[id(operand)] = build.at(assignment(variable, operand), operand)
    return copy.deepcopy(node, named) if named else None


def _list_iterated_calls(statements: Sequence[ir.Stmt]) -> Iterator[ir.Call]:
    operands = (child for statement in statements for child in ir.children(statement) if isinstance(child, ir.Expr))
    comprehensions = (part for part in ir.walk(*operands) if hasattr(part, "generators"))
    return (part for part in ir.walk(*comprehensions) if isinstance(part, ir.Call))


def _walk_operands(node: ast.expr) -> Iterator[ast.expr]:
    """Yield the parts of an expression that Python evaluates at most once."""
    yield node
    for operand in list_operands(node):
        yield from _walk_operands(operand)


def _is_source_of(node: ast.expr, call: ir.Call) -> bool:
    """Return whether an expression makes the call at its place. The `self.f` of `key=self.f` only names a helper."""
    if isinstance(node, ast.Attribute) and call.owner is not None:
        return any(is_property(cls, node.attr) for cls in ir.owner_classes(call.owner.type))
    return isinstance(node, ast.Call)


def _is_named(statement: ast.stmt, value: ast.expr) -> bool:
    match statement:
        case ast.Assign(targets=[ast.Name(id=name)]):
            return name == _variable_for(value)
    return False


def _variable_for(node: ast.expr) -> str:
    return build.temporary(node, "result")
