"""Shorthands for the IR nodes and Python syntax that desugaring generates."""

from __future__ import annotations

import ast

from .. import ir

_CHECK = "check$"

BUILTIN_PREFIX = "_builtin_"
"""The prefix that makes generated code refer to a built-in function, even if the model hides its name."""


def fresh(place: ir.Place) -> ir.Place:
    """Return an equal place that carries none of the marks of `Origins`."""
    return ir.Place(place.file, place.line, place.column, place.end)


def integer(place: ir.Place, value: int) -> ir.Expr:
    """Return an integer constant."""
    return ir.Literal(fresh(place), ir.Int(), value)


def length(value: ir.Expr) -> ir.Expr:
    """Return the length of a collection."""
    return ir.Length(fresh(value.place), ir.Int(), value)


def is_present(value: ir.Expr) -> ir.Expr:
    """Return `value is not None`."""
    place = fresh(value.place)
    return ir.Not(place, ir.Bool(), ir.Equal(place, ir.Bool(), value, ir.Literal(place, value.type, None)))


def make_tuple(place: ir.Place, *items: ir.Expr) -> ir.Expr:
    """Return a tuple of fixed length."""
    return ir.MakeTuple(fresh(place), ir.TupleT(tuple(item.type for item in items)), items)


def each_item(place: ir.Place, source: ir.Expr, *names: str) -> tuple[ir.Generator, list[ir.Expr]]:
    """Return the clause `for names in source` and its variables. Several names unpack each item."""
    place, item = fresh(place), ir.item_of(source.type) or ir.Never()
    types = ir.parts(item) if len(names) > 1 else (item,)
    patterns = tuple(ir.Pattern(place, type_, name) for name, type_ in zip(names, types, strict=True))
    target = ir.Pattern(place, item, "", patterns) if len(names) > 1 else patterns[0]
    return ir.Generator(place, target, source, ()), [
        ir.Local(place, pattern.type, pattern.name) for pattern in patterns
    ]


def failure(place: ir.Place, type_: ir.Type) -> ir.Expr:
    """Return an expression that fails, where Python raises an exception."""
    place = fresh(place)
    return ir.SeqItem(place, type_, ir.MakeSeq(place, ir.SeqT(type_), ()), integer(place, 0))


def evaluate(value: ir.Expr) -> ir.Stmt:
    """Return a statement that fails if evaluating a value does."""
    place = fresh(value.place)
    return ir.Assign(place, (ir.ToLocal(place, value.type, f"{_CHECK}{place.line}.{place.column}$"),), (value,))


def fail_unless(condition: ir.Expr) -> ir.Stmt:
    """Return a statement that fails if a condition is false."""
    place = fresh(condition.place)
    return evaluate(
        ir.Conditional(place, ir.Bool(), condition, ir.Literal(place, ir.Bool(), True), failure(place, ir.Bool()))
    )


def is_check(statement: ir.Stmt) -> bool:
    """Return whether a statement was made by `evaluate`."""
    return isinstance(statement, ir.Assign) and any(target.name.startswith(_CHECK) for target in statement.targets)


def always_fails(statement: ir.Stmt) -> bool:
    """Return whether a statement is `evaluate(failure(...))`."""
    match statement:
        case ir.Assign(values=[ir.SeqItem(value=ir.MakeSeq(items=[]))]):
            return is_check(statement)
    return False


class Evaluate(ast.Expr):
    """A generated statement that evaluates an expression only because that may fail."""


class Fail(ast.Pass):
    """A generated statement that fails, where Python raises an exception."""


def at[A: ast.AST](node: A, source: ast.AST) -> A:
    """Give generated syntax the location of the source that it replaces."""
    return ast.fix_missing_locations(ast.copy_location(node, source))


def temporary(node: ast.expr | ast.stmt | ast.pattern, purpose: str = "value") -> str:
    """Return the name of a generated local variable, which is unique to a node."""
    return f"_t_{purpose}_{node.lineno}_{node.col_offset}_{node.end_lineno}_{node.end_col_offset}"


def name(identifier: str, source: ast.AST) -> ast.Name:
    """Return a read of a variable."""
    return at(ast.Name(identifier, ast.Load()), source)


def assign(target: str | ast.expr, value: ast.expr, source: ast.AST) -> ast.stmt:
    """Return `target = value`."""
    return at(ast.Assign([ast.Name(target, ast.Store()) if isinstance(target, str) else target], value), source)


def call(function: str, source: ast.AST, *arguments: ast.expr) -> ast.expr:
    """Return a call of a built-in function."""
    return at(ast.Call(ast.Name(BUILTIN_PREFIX + function, ast.Load()), list(arguments), []), source)


def compare(left: ast.expr, operator: ast.cmpop, right: ast.expr | int | None, source: ast.AST) -> ast.expr:
    """Return a comparison."""
    return at(ast.Compare(left, [operator], [right if isinstance(right, ast.expr) else ast.Constant(right)]), source)


def subscript(value: ast.expr, index: ast.expr | int, source: ast.AST) -> ast.Subscript:
    """Return `value[index]`."""
    return at(ast.Subscript(value, ast.Constant(index) if isinstance(index, int) else index, ast.Load()), source)


def rest_of(value: ast.expr, before: int, after: int, source: ast.AST) -> ast.expr:
    """Return the list that a starred name receives, with some items before and after it."""
    bounds = ast.Slice(ast.Constant(before), ast.Constant(-after) if after else None)
    return call("list", source, subscript(value, bounds, source))
