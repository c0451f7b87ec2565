"""Unions of records: `isinstance` tests, narrowing and common fields."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence

from ... import ir
from ..declarations.static import evaluate_type
from ..scope import LocalScope


def lower_isinstance(scope: LocalScope, node: ast.Call) -> ir.Expr:
    """Translate `isinstance(value, classes)`.

    Raises:
        ModelError: `type-mismatch` or `wrong-arguments`.
    """
    value = scope.expr(node.args[0])
    if not ir.variants(value.type):
        details = {"wanted": "a record or a message", "actual": ir.describe(value.type)}
        raise scope.error("type-mismatch", node.args[0], name="isinstance", **details)
    named = _resolve_classes(scope, node.args[1])
    classes = tuple(record.cls for record in ir.variants(value.type) if _is_among(record, named))
    return ir.IsInstance(scope.place(node), ir.Bool(), value, classes)


def _resolve_classes(scope: LocalScope, node: ast.expr) -> tuple[ir.RecordT, ...]:
    """Return the record types in `A`, `A | B` or `(A, B)`."""
    if isinstance(node, ast.Tuple) and node.elts:
        return tuple(record for item in node.elts for record in _resolve_classes(scope, item))
    type_ = evaluate_type(scope, node)
    if not isinstance(type_, ir.RecordT | ir.UnionT):
        details = {"wanted": "record or message classes", "actual": ast.unparse(node)}
        raise scope.error("wrong-arguments", node, function="isinstance", **details)
    return ir.variants(type_)


def _is_among(record: ir.RecordT, named: Sequence[ir.RecordT]) -> bool:
    return any(issubclass(record.cls, variant.cls) for variant in named)


def narrow_class(scope: LocalScope, node: ast.expr, value: ir.Expr) -> ir.Expr:
    """Narrow a value to the classes that earlier `isinstance` tests allow."""
    records = left = ir.variants(value.type)
    if records:
        for named, answer in _known_tests(scope, node):
            # If no class remains, the code is unreachable. Type-check it with the class that was tested.
            left = tuple(variant for variant in left if _is_among(variant, named) == answer) or (
                named if answer else left
            )
    if left == records:
        return value
    type_ = ir.union_of(left)
    return ir.Recast(value.place, ir.OptionalT(type_) if isinstance(value.type, ir.OptionalT) else type_, value)


def _known_tests(scope: LocalScope, node: ast.expr) -> Iterator[tuple[tuple[ir.RecordT, ...], bool]]:
    """Yield the classes and result of each known `isinstance` test on an expression."""
    for fact in sorted(scope.narrowed):
        match ast.parse(fact, mode="eval").body:
            case ast.Compare(left=value, ops=[ast.In() | ast.NotIn() as op], comparators=[classes]):
                if ast.unparse(value) == ast.unparse(node):
                    yield _resolve_classes(scope, classes), isinstance(op, ast.In)


def common_field(scope: LocalScope, node: ast.Attribute, records: Sequence[ir.RecordT]) -> ir.Type:
    """Return the type of a field that all these records must share, or raise `not-in-each`."""
    first, field_type = next((record, type_) for record in records if (type_ := record.item(node.attr)))
    for record in records:
        own = record.item(node.attr)
        if own != field_type and not (isinstance(own, ir.Int) and isinstance(field_type, ir.Int)):
            details = {"value": ast.unparse(node.value), "record": str(record), "other": str(first)}
            raise scope.error("not-in-each", node, name=node.attr, **details)
        if own != field_type:
            field_type = ir.Int()
    return field_type
