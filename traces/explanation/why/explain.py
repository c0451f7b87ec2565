"""Explanation of a violated invariant or step invariant."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from dataclasses import replace
from types import FunctionType
from typing import Any

from ....checker.semantics import Property, View
from ....models.language.hints import signature_of
from ...moments import Reason
from .blame import blame_body
from .scope import Unexplained, find_function_node, if_explicable, locate_node, make_function_scope


def explain(asked: Property, *views: View) -> tuple[Reason, ...]:
    """Explain why a property is false in a view, or in the views before and after a step.

    Never raises: a property that cannot be analysed is reported as a whole.
    """
    with if_explicable():
        return _explain_function(asked.function, [asked.argument(view) for view in views])
    return _report_whole_property(asked)


def explain_call(function: Callable[..., Any], *arguments: Any) -> tuple[Reason, ...]:
    """Explain why a predicate is false for these arguments. Return nothing if it cannot be analysed."""
    with if_explicable():
        return _explain_function(function, list(arguments))
    return ()


def _explain_function(function: Callable[..., Any], arguments: list[Any]) -> tuple[Reason, ...]:
    plain = _unwrap(function)
    scope = make_function_scope(plain, dict(zip(signature_of(plain).parameters, arguments, strict=True)))
    reasons = blame_body(find_function_node(plain.__code__, scope.source), scope, False)
    if scope.sentences and not any(reason.sentence for reason in reasons):
        note = f"{reasons[0].summary} (the @explanation of {plain.__name__} cannot be evaluated there)"
        reasons[0] = replace(reasons[0], sentence=note)
    return tuple({(reason, reason.value): reason for reason in reasons}.values())


def _report_whole_property(asked: Property) -> tuple[Reason, ...]:
    with if_explicable():
        scope = make_function_scope(_unwrap(asked.function), {})
        node = find_function_node(_unwrap(asked.function).__code__, scope.source)
        return (Reason(f"{asked.name} is false", *locate_node(scope, node)),)
    return (Reason(f"{asked.name} is false", "", 0),)


def _unwrap(function: Callable[..., Any]) -> FunctionType:
    plain = inspect.unwrap(function)
    if isinstance(plain, FunctionType):
        return plain
    raise Unexplained(str(function))
