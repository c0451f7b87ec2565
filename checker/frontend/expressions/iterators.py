"""Translate `map`, `filter` and the supported functions of `itertools`."""

from __future__ import annotations

import ast
from collections.abc import Callable

from ... import ir
from .. import build
from ..aliasing.origins import Operation
from ..declarations.static import resolve_static, unsupported_error
from ..scope import LocalScope
from .arguments import check_arguments, split_key
from .comprehensions import lower_generator, lower_iterable
from .evaluation import deferred_parts, may_fail, with_callees

_LARGEST_SELECTION = 8


def as_generator(scope: LocalScope, node: ast.expr) -> ast.GeneratorExp | None:
    """Return the generator expression that a call of `map` or `filter` stands for, or None for another expression."""
    function = resolve_static(scope, node.func) if isinstance(node, ast.Call) else None
    if not isinstance(node, ast.Call) or (function is not map and function is not filter):
        return None
    check_arguments(scope, node, 2, 2)
    name = build.temporary(node, "item")
    is_truth = function is filter and ast.unparse(node.args[0]) == "None"
    name, body = (name, build.name(name, node)) if is_truth else split_key(scope, node.args[0], name)
    conditions = [body] if function is filter else []
    clause = ast.comprehension(ast.Name(name, ast.Store()), node.args[1], conditions, 0)
    return build.at(ast.GeneratorExp(build.name(name, node) if function is filter else body, [clause]), node)


def lower_map_or_filter(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `map(function, items)` or `filter(function, items)`, which the IR evaluates eagerly."""
    generator = as_generator(scope, node)
    assert generator is not None
    lowered = lower_generator(scope, generator)
    assert isinstance(lowered, ir.SeqOf)
    (tests,) = (clause.conditions for clause in lowered.generators)
    is_truth = ast.unparse(node.args[0]) == "None"
    if not is_truth and may_fail(with_callees(scope.compiler.functions, *(tests or deferred_parts(lowered)))):
        raise unsupported_error(scope, node, "map or filter with a function that may fail")
    return lowered


def lower_pairwise(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `pairwise(items)`."""
    check_arguments(scope, node, 1, 1)
    (source, item), place = lower_iterable(scope, node.args[0]), scope.place(node)
    whole = ir.ToSeq(build.fresh(place), ir.SeqT(item), source)
    rest = ir.Slice(build.fresh(place), whole.type, whole, build.integer(place, 1), None)
    pairs = ir.Zip(place, ir.SeqT(ir.TupleT((item, item))), (source, rest), False)
    return scope.explain(pairs, Operation("pairwise", (source,)))


def selecting(
    select: Callable[[ir.Place, ir.Expr, int], ir.Expr], noun: str
) -> Callable[[LocalScope, ast.Call, ir.Type | None], ir.Expr]:
    """Return the translator of `combinations` or `permutations`. Errors call one of its tuples `noun`."""

    def lower(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
        keywords = check_arguments(scope, node, 1, 2, ("r",) if len(node.args) < 2 else ())
        source, _ = lower_iterable(scope, node.args[0])
        given = next(iter((*node.args[1:], *keywords.values())), None)
        size = given and scope.expr(given)
        if not (isinstance(size, ir.Literal) and type(size.value) is int and 1 <= size.value <= _LARGEST_SELECTION):
            raise unsupported_error(scope, node, f"a {noun} of this size")
        return scope.explain(select(scope.place(node), source, size.value), Operation("selection", (source,)))

    return lower
