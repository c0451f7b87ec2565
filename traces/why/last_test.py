"""Explanation of a step that ran to its end and changed nothing, by the last `if` that it tested."""

from __future__ import annotations

import ast
import sys
from collections.abc import Callable
from functools import lru_cache
from types import CodeType, FrameType
from typing import Any

from ...models.semantics.timers.timing import is_generated_file
from ..moments import Reason
from .blame import blame
from .scope import EvaluationScope, Unexplained, find_function_node, load_source_text, make_frame_scope
from .stop import LIBRARY_PACKAGES


def explain_last_test(run: Callable[[], object]) -> Reason | None:
    """Run a step, and return the deciding part of its last test. A helper that returns a value has none of its own.

    The test is evaluated again afterwards, so the step must change no field.
    """
    tests: list[tuple[FrameType, ast.expr, EvaluationScope]] = []

    def trace(frame: FrameType, event: str, returned: object) -> Any:
        is_library = str(frame.f_globals.get("__name__", "")).startswith(LIBRARY_PACKAGES)
        if is_library or is_generated_file(frame.f_code.co_filename):
            return None
        if event == "line" and (test := _list_tests(frame.f_code).get(frame.f_lineno)):
            tests.append((frame, test, make_frame_scope(frame)))
        elif event == "return" and returned is not None:
            tests[:] = [noted for noted in tests if noted[0] is not frame]
        return trace

    outer = sys.gettrace()
    try:
        sys.settrace(trace)
        try:
            run()
        finally:
            sys.settrace(outer)
        if not tests:
            return None
        _, test, scope = tests[-1]
        return blame(test, scope, bool(scope.value(test)))[0]
    except Exception:  # an explanation is optional, and the safety search reports a failing step
        return None


@lru_cache(maxsize=64)
def _list_tests(code: CodeType) -> dict[int, ast.expr]:
    """Return the conditions of a function's `if` statements, by their first line."""
    try:
        function = find_function_node(code, load_source_text(code))
    except Unexplained:  # a comprehension, or a method that a dataclass has generated
        return {}
    return {node.test.lineno: node.test for node in ast.walk(function) if isinstance(node, ast.If)}
