"""The limit on the nesting of Python source, and source that exists only in memory."""

from __future__ import annotations

import ast
import linecache

from .errors import ModelError

MAX_NESTING = 200


def nested_too_deeply(file: str) -> ModelError:
    """Return the error for a file or option whose syntax tree is too deep to process."""
    what = f"an expression in {file} is nested deeper than the limit of {MAX_NESTING} levels"
    return ModelError("input-limit", what, instead="split it, or use sum(), any() or all()")


_TREES: dict[str, ast.Module] = {}
"""The generated syntax trees, by synthetic file name."""


def register_source(file: str, text: str, tree: ast.Module | None = None) -> None:
    """Make generated source available to error messages, and its syntax tree to the front end."""
    linecache.cache[file] = len(text), None, text.splitlines(keepends=True), file
    if tree is not None:
        _TREES[file] = tree


def synthetic_tree(file: str) -> ast.Module | None:
    """Return the syntax tree for a synthetic file name, or None for a real file."""
    return _TREES.get(file)
