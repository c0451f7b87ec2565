"""Explanation of a Boolean field in a sent message."""

from __future__ import annotations

import ast
from dataclasses import fields
from types import FrameType
from typing import Any

from ....models.language.origins import Origin, origin_of
from ...moments import Reason
from .blame import blame
from .scope import EvaluationScope, Unexplained, if_explicable, make_frame_scope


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
        value = getattr(message, field)
        return blame(_find_field_argument(frame, scope, message, field), scope, bool(value))[-1]
    return None


def _find_field_argument(frame: FrameType, scope: EvaluationScope, message: Any, field: str) -> ast.expr:
    names = [declared.name for declared in fields(message)]
    for node in scope.source.nodes():
        match node:
            case ast.Call(func=ast.Name(id=name)) if name == type(message).__name__ and _is_at(node, frame.f_lineno):
                given = dict(zip(names, node.args, strict=False)) | {k.arg: k.value for k in node.keywords if k.arg}
                if field in given:
                    return given[field]
                break
    raise Unexplained(f"{field} is not an argument on this line")


def _is_at(node: ast.expr, line: int) -> bool:
    return node.lineno <= line <= (node.end_lineno or 0)
