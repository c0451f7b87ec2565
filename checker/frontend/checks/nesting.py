"""The limit on how deeply a model nests. The compiler and the engines recurse over its structure."""

from __future__ import annotations

import ast
from functools import lru_cache

from ....models.language import ModelError, Place
from ..declarations.source import MAX_CACHED_FUNCTIONS, place_of

MAX_NESTING = 200


@lru_cache(MAX_CACHED_FUNCTIONS)
def nesting_depth(function: ast.FunctionDef, file: str) -> int:
    """Return how deeply a function's body nests. Raise `ModelError` beyond `MAX_NESTING` levels."""
    level: list[ast.AST] = [*function.body]
    depth = 0
    while level:
        depth += 1
        if depth > MAX_NESTING:
            for node in level:
                if isinstance(node, ast.stmt | ast.expr):
                    raise too_deep(place_of(file, node))
        level = [child for node in level for child in ast.iter_child_nodes(node) if child._fields]
    return depth


def too_deep(place: Place) -> ModelError:
    """Return the error for code that nests too deeply."""
    return ModelError(
        "input-limit",
        "this code is nested too deeply",
        place=place,
        because=f"the limit is {MAX_NESTING} levels, including called helpers; each + or elif in a chain adds one",
        instead="assign parts to local variables, or use sum, any, all or a Map",
    )
