"""Search for the subexpressions that determine an expression's truth value."""

from __future__ import annotations

import ast
import types
from dataclasses import replace
from typing import Any

from ....models.language.hints import signature_of
from ....models.language.origins import Origin, origin_of
from ....models.language.sources import FunctionNode
from ...display.model_values import order_values
from ...moments import Reason
from .assignments import match_arguments
from .operands import format_quantified, make_reason
from .scope import (
    Definition,
    EvaluationScope,
    Unexplained,
    find_function_node,
    if_explicable,
    iterate_bindings,
    locate_node,
    make_function_scope,
)


def blame(node: ast.expr, scope: EvaluationScope, truth: bool) -> list[Reason]:
    """Return the smallest subexpressions that make `node` evaluate to `truth`.

    Raises: `Unexplained` if it does not.
    """
    if bool(scope.value(node)) != truth:
        raise Unexplained("the expression has another value now")
    match node:
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return blame(operand, scope, not truth)
        case ast.BoolOp(op=op, values=operands):
            one_decides = isinstance(op, ast.Or) == truth
            return (
                _blame_decisive_operand(operands, scope, truth)
                if one_decides
                else _blame_all_operands(node, operands, scope, truth)
            )
        case ast.IfExp(test=test, body=body, orelse=orelse):
            is_met = bool(scope.value(test))
            chosen = body if is_met else orelse
            return blame(test, scope, is_met) if isinstance(chosen, ast.Constant) else blame(chosen, scope, truth)
        case ast.NamedExpr(value=value):
            return blame(value, scope, truth)
        case ast.Compare() if len(node.ops) > 1:
            return (
                blame(_find_false_comparison(node, scope), scope, truth)
                if not truth
                else [make_reason(node, scope, truth)]
            )
        case ast.Name() if definition := scope.follow(node):
            if not isinstance(definition.node, ast.Constant):  # `False is false` would say less than the name
                with if_explicable():
                    return blame(definition.node, definition.scope, truth)
        case ast.Call():
            return _blame_call(node, scope, truth)
    return [make_reason(node, scope, truth)]


def _blame_decisive_operand(operands: list[ast.expr], scope: EvaluationScope, truth: bool) -> list[Reason]:
    for operand in operands:
        if bool(scope.value(operand)) == truth:
            return blame(operand, scope, truth)
    raise Unexplained("the expression has another value now")


def _blame_all_operands(
    node: ast.BoolOp, operands: list[ast.expr], scope: EvaluationScope, truth: bool
) -> list[Reason]:
    """Report simple operands as one reason, and compound ones separately."""
    reasons = [blame(operand, scope, truth) for operand in operands]
    is_simple = all(len(r) == 1 for r in reasons) and not any(isinstance(n, ast.comprehension) for n in ast.walk(node))
    is_local = all(node.lineno <= r[0].line <= (node.end_lineno or 0) for r in reasons)
    if is_simple and (is_local or _has_current_definitions(node, scope)):
        inner = {name: value for r in reasons for name, value in r[0].bindings}
        own = make_reason(node, scope, truth)
        sentence = own.sentence or next((r[0].sentence for r in reasons if r[0].sentence), "")
        return [replace(own, bindings=tuple({**inner, **dict(own.bindings)}.items()), sentence=sentence)]
    return [reason for r in reasons for reason in r]


def _has_current_definitions(node: ast.expr, scope: EvaluationScope) -> bool:
    """Return whether the values behind the local names of an expression still hold, and so can be shown beside it."""
    for part in ast.walk(node):
        if isinstance(part, ast.Name) and (definition := scope.follow(part)):
            if definition.scope.copy_inputs(definition.node) != scope.copy_inputs(definition.node):
                return False
            if not _has_current_definitions(definition.node, definition.scope):
                return False
    return True


def _find_false_comparison(node: ast.Compare, scope: EvaluationScope) -> ast.Compare:
    sides = [node.left, *node.comparators]
    for left, op, right in zip(sides, node.ops, sides[1:], strict=False):
        link = ast.Compare(left, [op], [right])
        ast.copy_location(link, left)
        link.end_lineno, link.end_col_offset = right.end_lineno, right.end_col_offset
        if not scope.value(link):
            return link
    raise Unexplained("the comparison has another value now")


def _blame_call(node: ast.Call, scope: EvaluationScope, truth: bool) -> list[Reason]:
    match node:
        case ast.Call(
            func=ast.Name(id="all" | "any" as quantifier),
            args=[ast.GeneratorExp() | ast.ListComp() | ast.SetComp() as body],
            keywords=[],
        ):
            if (quantifier == "any") != truth:
                return [make_reason(node, scope, truth)]
            for chosen in iterate_bindings(body.generators, scope):
                if bool(chosen.value(body.elt)) == truth:
                    return blame(body.elt, chosen, truth)
            raise Unexplained("no choice decides")
        case ast.Call(func=ast.Name(id="bool"), args=[argument], keywords=[]):
            return blame(argument, scope, truth)
    return _blame_helper(node, scope, truth)


def _blame_helper(node: ast.Call, scope: EvaluationScope, truth: bool) -> list[Reason]:
    function = scope.value(node.func)
    method = function if isinstance(function, types.MethodType) else None
    plain = method.__func__ if method else function
    if not isinstance(plain, types.FunctionType) or origin_of(plain) is Origin.LANGUAGE:
        return [make_reason(node, scope, truth)]
    with if_explicable():
        inner, body = _enter_function(plain, method.__self__ if method else None, node, scope)
        is_connective = _is_connective(inner)
        reasons = blame_body(body, inner, truth)
        if is_connective:
            return reasons
        return [make_reason(node, scope, truth), *reasons]
    return [make_reason(node, scope, truth)]


def _is_connective(scope: EvaluationScope) -> bool:
    # A helper with only bool arguments, such as implies(p, q), is notation and gets no reason of its own.
    return bool(scope.definitions) and all(isinstance(scope.names.get(name), bool) for name in scope.definitions)


def _enter_function(
    function: types.FunctionType, this: Any, node: ast.Call, scope: EvaluationScope
) -> tuple[EvaluationScope, FunctionNode]:
    receiver = [] if this is None else [this]
    signature = signature_of(function)
    values = [*receiver, *map(scope.value, node.args)]
    given = match_arguments(node, list(signature.parameters)[len(receiver) :])
    if given is None:
        raise Unexplained("the call has * arguments")
    named = {k.arg: scope.value(k.value) for k in node.keywords if k.arg}
    bound = signature.bind(*values, **named)
    bound.apply_defaults()
    inner = replace(make_function_scope(function, bound.arguments), read_state=scope.read_state)
    inner.definitions.update({name: Definition(argument, lambda: scope) for name, argument in given.items()})
    return inner, find_function_node(function.__code__, inner.source)


class _LoopContinue(Exception):
    """Signal for a `continue` statement."""


class _LoopBreak(Exception):
    """Signal for a `break` statement."""


def blame_body(function: FunctionNode, scope: EvaluationScope, truth: bool) -> list[Reason]:
    """Interpret a function up to its `return` and explain why the result is `truth`."""
    if isinstance(function, ast.Lambda):
        return blame(function.body, scope, truth)
    reasons = _run_block(function.body, scope, truth)
    if reasons is None:
        raise Unexplained("the function ends without a return")
    return reasons


def _run_block(body: list[ast.stmt], scope: EvaluationScope, truth: bool) -> list[Reason] | None:
    for statement in body:
        reasons = _run_statement(statement, scope, truth)
        if reasons is not None:
            return reasons
    return None


def _run_statement(statement: ast.stmt, scope: EvaluationScope, truth: bool) -> list[Reason] | None:
    match statement:
        case ast.Return(value=value):
            return _blame_return(statement, value, scope, truth)
        case ast.If(test=test, body=body, orelse=orelse):
            taken = bool(scope.value(test))
            return _run_block(body if taken else orelse, scope.branch(test, taken), truth)
        case ast.For():
            return _run_loop(statement, scope, truth)
        case ast.Continue():
            raise _LoopContinue
        case ast.Break():
            raise _LoopBreak
    scope.run(statement)
    return None


def _blame_return(statement: ast.stmt, value: ast.expr | None, scope: EvaluationScope, truth: bool) -> list[Reason]:
    if value is None or bool(scope.value(value)) != truth:
        raise Unexplained("the function returns something else now")
    if isinstance(value, ast.Constant):
        if not scope.tests:
            text, bindings = scope.source.segment(statement), format_quantified(value, scope)
            return [Reason(text, *locate_node(scope, statement), bindings, sentence=scope.describe())]
        test, taken = scope.tests[-1]
        return blame(test.node, test.scope, taken)
    return blame(value, scope, truth)


def _run_loop(statement: ast.For, scope: EvaluationScope, truth: bool) -> list[Reason] | None:
    for position, value in enumerate(order_values(scope.value(statement.iter))):
        try:
            reasons = _run_block(
                statement.body, scope.loop(statement.target, value).at(statement.iter, position, value), truth
            )
        except _LoopContinue:
            continue
        except _LoopBreak:
            return None
        if reasons is not None:
            return reasons
    return _run_block(statement.orelse, scope, truth)
