"""Watch expressions, evaluated after each step of a trace."""

from __future__ import annotations

import ast
import builtins
from collections.abc import Iterable
from types import CodeType
from typing import Any

from ...checker.semantics import State, System
from ...models.language import ModelError
from ...models.language.errors import suggest_names
from ...models.language.never import parse_user_expression
from ...models.language.protocol import model_globals
from ..display.model_values import printable, show

OPTION = "--watch"
"""The source name used in error messages."""


class WatchList:
    """Compiled expressions in which `self` is the protocol, as in an invariant.

    Raises: `ModelError` for a syntax error or an unknown name.
    """

    def __init__(self, system: System, expressions: Iterable[str]) -> None:
        self._view = system.new_view()
        self._names = model_globals(type(system.protocol))
        self._compiled = {text: self._compile(text) for text in expressions}

    def evaluate(self, state: State | None) -> dict[str, str]:
        """Return each expression's formatted value, or nothing if `state` is None."""
        if state is None:
            return {}
        names = {**self._names, "self": self._view.load(state)}
        return {text: _evaluate(code, names) for text, code in self._compiled.items()}

    def _compile(self, text: str) -> CodeType:
        tree = parse_user_expression(text, OPTION)
        code = compile(ast.Expression(tree), OPTION, "eval")
        chosen = {node.arg for node in ast.walk(tree) if isinstance(node, ast.arg)}
        named = [node for node in ast.walk(tree) if isinstance(node, ast.Name)]
        chosen |= {node.id for node in named if isinstance(node.ctx, ast.Store)}
        known = {*self._names, *vars(builtins), "self", *chosen}
        unknown = next((node.id for node in named if node.id not in known), None)
        if unknown:
            what = f"{OPTION} names {unknown}, which the model does not define"
            own = hasattr(self._view.protocol, unknown)
            advice = f"write self.{unknown}" if own else suggest_names(unknown, list(self._names))
            raise ModelError("unknown-name", what, instead=advice)
        return code


def _evaluate(code: CodeType, names: dict[str, Any]) -> str:
    """Return the formatted value or exception, so that one failure does not hide the other expressions."""
    try:
        return show(eval(code, names))
    except Exception as failure:
        return printable(f"{type(failure).__name__}: {failure}")
