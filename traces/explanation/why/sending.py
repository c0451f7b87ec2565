"""The expression that gives a field of a sent message its value."""

from __future__ import annotations

import ast
from collections.abc import Iterable
from dataclasses import fields
from types import FrameType
from typing import Any

from ....models.language.origins import Origin, origin_of
from ...moments import Reason
from .assignments import list_calls, match_arguments
from .blame import blame
from .effects import may_write
from .scope import EvaluationScope, Unexplained, find_function_node, if_explicable, make_frame_scope


def explain_field(frame: FrameType | None, message: Any, field: str) -> Reason | None:
    """Return the smallest expression in the sending `frame` that determines a message's `field`.

    Return None if it cannot be found, for example because the message was constructed elsewhere. A frame has no earlier
    states, so a local name is not explained further; `StepAnalysis.explain_sent_field` does that.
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


def _is_at(node: ast.AST, line: int) -> bool:
    return isinstance(node, ast.expr | ast.stmt) and node.lineno <= line <= (node.end_lineno or 0)
