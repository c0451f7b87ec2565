"""Explanation of a field of a message, from the frame that is sending it."""

from __future__ import annotations

import ast
from collections.abc import Iterable, Iterator
from dataclasses import fields
from types import FrameType
from typing import Any

from ....models.language.origins import Origin, origin_of
from ...moments import Reason
from .assignments import list_assignments, list_bound_names, list_calls, list_read_names, match_arguments
from .blame import blame
from .effects import may_write
from .scope import Definition, EvaluationScope, Unexplained, find_function_node, if_explicable, make_frame_scope


def explain_field(frame: FrameType | None, message: Any, field: str) -> Reason | None:
    """Return the smallest expression in the sending `frame` that determines a message's `field`.

    Return None if it cannot be found, for example because the message was constructed elsewhere.
    """
    while frame is not None and origin_of(frame) is Origin.LANGUAGE:
        frame = frame.f_back
    if frame is None:
        return None
    with if_explicable():
        scope = make_frame_scope(frame)
        function = find_function_node(frame.f_code, scope.source)
        on_line = [node for node in ast.walk(function) if _is_at(node, frame.f_lineno)]
        argument = find_field_argument(on_line, scope, message, field)
        if argument is None or may_write(argument, scope.names):
            return None
        _define_unchanged_names(function, frame.f_lineno, scope)
        return blame(argument, scope, bool(getattr(message, field)))[-1]
    return None


def find_field_argument(nodes: Iterable[ast.AST], scope: EvaluationScope, message: Any, field: str) -> ast.expr | None:
    """Return the argument that gives a field its value, or None if none of the nodes constructs such a message.

    Raises: `Unexplained` if that is not exactly one argument, as in `Vote(a) if c else Vote(b)` with `a == b`.
    """
    calls = list_calls(nodes, type(message).__name__)
    if not calls:
        return None
    arguments = []
    for call in calls:
        given = match_arguments(call, [declared.name for declared in fields(message)])
        if given is None:
            raise Unexplained("the message has * arguments")
        default = next(declared.default for declared in fields(message) if declared.name == field)
        arguments.append(given.get(field) or _make_constant(default, call))
    if len(arguments) > 1:
        arguments = [argument for argument in arguments if scope.value(argument) == getattr(message, field)]
    if len(arguments) != 1:
        raise Unexplained(f"{field} has no single source")
    return arguments[0]


def _make_constant(default: object, call: ast.Call) -> ast.expr:
    if not isinstance(default, bool):
        raise Unexplained("the field is not an argument")
    return ast.copy_location(ast.Constant(default), call)


def _define_unchanged_names(function: ast.AST, line: int, scope: EvaluationScope) -> None:
    """Add the assignments before a line since which nothing that they read can have changed.

    A running frame has no earlier states, in which the others could be explained.
    """
    for statement in _list_earlier_statements(function, line):
        bound = list_bound_names(ast.walk(statement))
        is_write = may_write(statement, scope.names)
        for name, definition in list(scope.definitions.items()):
            if is_write or name in bound or bound & list_read_names(definition.node):
                del scope.definitions[name]
        for name, value in list_assignments(statement):
            if not is_write and not bound & list_read_names(value):
                scope.definitions[name] = Definition(value, lambda: scope)


def _list_earlier_statements(parent: ast.AST, line: int) -> Iterator[ast.stmt]:
    """Yield the statements that may have run before a line of a compound statement, in their order."""
    for block in (getattr(parent, "body", None), getattr(parent, "orelse", None)):
        if not isinstance(block, list) or not any(_is_at(statement, line) for statement in block):
            continue
        for statement in block:
            if not _is_at(statement, line):
                yield statement
                continue
            if isinstance(statement, ast.If):
                yield ast.Expr(statement.test)
            elif hasattr(statement, "body") or isinstance(statement, ast.Match):
                yield statement  # all of a loop may have run in an earlier turn
            yield from _list_earlier_statements(statement, line)
            return


def _is_at(node: ast.AST, line: int) -> bool:
    return isinstance(node, ast.expr | ast.stmt) and node.lineno <= line <= (node.end_lineno or 0)
