"""Thread-safe parsing of Python source, and source that exists only in memory."""

from __future__ import annotations

import ast
import linecache
import os
from threading import Lock
from typing import Literal, overload

from .errors import ModelError
from .garbage import gc_disabled

if not hasattr(os, "register_at_fork"):
    raise ImportError("quorate needs Linux or macOS; on Windows, use WSL 2 or a Linux container")

MAX_NESTING = 200

_PARSER_LOCK = Lock()
os.register_at_fork(
    before=_PARSER_LOCK.acquire, after_in_parent=_PARSER_LOCK.release, after_in_child=_PARSER_LOCK.release
)


@overload
def parse_python(text: str, file: str = ..., mode: Literal["exec"] = ...) -> ast.Module: ...
@overload
def parse_python(text: str, file: str = ..., *, mode: Literal["eval"]) -> ast.Expression: ...
def parse_python(text: str, file: str = "<unknown>", mode: str = "exec") -> ast.AST:
    """Call `ast.parse` safely from any thread.

    Python 3.11 shares one recursion counter between threads, and raises `SystemError` after a thread switch during
    parsing (https://github.com/python/cpython/issues/106905). Only garbage collection can cause such a switch.
    """
    with _PARSER_LOCK, gc_disabled():
        return ast.parse(text, file, mode)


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
