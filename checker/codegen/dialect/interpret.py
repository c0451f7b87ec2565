"""Run kernel source as plain Python."""

from __future__ import annotations

import ast
from collections.abc import Callable, Mapping
from typing import Any

from .intrinsics import INTRINSICS, Word, Words, wrap
from .signatures import functions_of


class ConstantTable:
    """A constant array that rejects negative indices."""

    __slots__ = ("values",)

    def __init__(self, values: tuple[int, ...]) -> None:
        self.values = values

    def __getitem__(self, i: int) -> Word:
        if i < 0:
            raise IndexError(f"entry {i} of a table")
        return wrap(self.values[i])


def interpret(
    text: str, constants: Mapping[str, int] | None = None, tables: Mapping[str, tuple[int, ...]] | None = None
) -> dict[str, Callable[..., int]]:
    """Return the kernels as Python functions by name, for comparison with the machine code.

    Raises: `IllegalKernel` if the source contains anything but functions. The functions raise ordinary Python errors.
    """
    functions = functions_of(text)
    for function in functions:
        _add_default_return(function)
    names: dict[str, Any] = {"Word": Word, "Words": Words, **INTRINSICS}
    names |= {name: wrap(x) for name, x in (constants or {}).items()}
    names |= {name: ConstantTable(values) for name, values in (tables or {}).items()}
    exec(compile(ast.Module(list(functions), []), "<kernels>", "exec"), names)
    return {f.name: names[f.name] for f in functions}


def _add_default_return(function: ast.FunctionDef) -> None:
    """Make bare and implicit returns return 0."""
    function.decorator_list = []
    statements = list(function.body)
    while statements:
        node = statements.pop()
        statements += [*getattr(node, "body", ()), *getattr(node, "orelse", ())]
        if isinstance(node, ast.Return) and node.value is None:
            node.value = ast.copy_location(ast.Constant(0), node)
    end = ast.Return(ast.Constant(0))
    function.body.append(ast.fix_missing_locations(ast.copy_location(end, function.body[-1])))
