"""Ad hoc invariants compiled from expressions, as given to `--never`."""

from __future__ import annotations

import ast
from collections.abc import Mapping
from dataclasses import dataclass
from types import FunctionType
from typing import Any

from .characters import add_invisible
from .decorators import invariant
from .errors import ModelError, Place
from .parsing import MAX_NESTING, nested_too_deeply, register_source

NEVER_PREFIX = "never "
"""The name prefix of these invariants. The space prevents a clash with a method name."""

_FILES: dict[str, str] = {}
"""The synthetic file name of each expression."""


@dataclass(frozen=True)
class NeverInvariant:
    """The invariant that no state satisfies `expression`, in which `self` is the protocol."""

    expression: str

    @classmethod
    def parse(cls, text: str) -> NeverInvariant:
        """Build the invariant from text that may have several lines and comments. Raise `ModelError` if invalid."""
        several = len(text.strip().splitlines()) > 1
        return cls(ast.unparse(parse_user_expression(f"({text}\n)", "--never")) if several else text.strip())

    def __str__(self) -> str:
        return f"{NEVER_PREFIX}{self.expression}"

    def invariant(self, names: Mapping[str, Any]) -> FunctionType:
        """Compile the invariant method with `names` as its globals. Raise `ModelError` on a syntax error."""
        return invariant(self.define(names))

    def define(self, names: Mapping[str, Any]) -> FunctionType:
        """Compile that method without a role."""
        # Each expression in a process needs its own file name.
        file = _FILES.setdefault(self.expression, f"--never-{len(_FILES) + 1}" if _FILES else "--never")
        register_source(file, self.expression)  # a syntax error quotes it
        tree = _method(parse_user_expression(self.expression, file))
        register_source(file, self.expression, tree)
        made: dict[str, Any] = {}
        exec(compile(tree, file, "exec", dont_inherit=True), {**names}, made)
        function: FunctionType = made["never"]
        function.__name__ = function.__qualname__ = str(self)
        return function


def parse_user_expression(text: str, file: str) -> ast.expr:
    """Parse an expression. If it is invalid, raise a `ModelError` located in `file`, which may name an option."""
    try:
        tree = ast.parse(text, file, mode="eval").body
        level: list[ast.AST] = [tree]
        for _ in range(MAX_NESTING + 1):
            level = [child for node in level for child in ast.iter_child_nodes(node)]
        if level:
            raise RecursionError
        return tree
    except (RecursionError, MemoryError) as error:  # Python's parser reports its own depth limit as either
        raise nested_too_deeply(file) from error
    except SyntaxError as error:
        place = Place(file, error.lineno or 1, min(error.offset or 1, len(text) + 1))
        advice = 'write a Boolean expression, such as "any(s.role is Role.LEADER for s in self.servers)"'
        problem = add_invisible(f"invalid expression: {error.msg}", error.text or text, place.column)
        raise ModelError("bad-expression", problem, place=place, instead=advice) from error


def _method(expression: ast.expr) -> ast.Module:
    """Wrap the negated expression in `def never(self) -> bool`, giving every new node the expression's location."""
    tree = ast.parse("def never(self) -> bool:\n    return not ...")
    for node in ast.walk(tree):
        if "lineno" in node._attributes:
            ast.copy_location(node, expression)
    operation = next(node for node in ast.walk(tree) if isinstance(node, ast.UnaryOp))
    operation.operand = expression
    return tree
