"""Run the table search with interpreted parts, which saves compiling each small model."""

from __future__ import annotations

import ctypes
from collections.abc import Callable, Mapping
from functools import cache
from typing import Any

from quorate.checker.codegen.dialect import interpret
from quorate.checker.codegen.dialect.intrinsics import pointer, wrap
from quorate.checker.codegen.dialect.signatures import POINTER, functions_of, signatures_of
from quorate.checker.codegen.lower.tabulated import lower_tables
from quorate.checker.codegen.tiering import load_code
from quorate.checker.core import Options, Problem
from quorate.checker.engines.native.tables import tabulation
from quorate.checker.engines.native.tables.linking import Linked, Module, kernel_source
from quorate.checker.engines.native.tables.model import TableModel
from quorate.checker.frontend import compile_model


class Interpreted:
    """A module that runs as Python on real memory. `errors` has what its functions raised when machine code called."""

    def __init__(self, text: str, constants: Mapping[str, int], tables: Mapping[str, tuple[int, ...]]) -> None:
        self._functions = interpret(text, constants, tables)
        self._signatures = signatures_of(functions_of(text))
        self._callbacks: dict[str, Any] = {}
        self.errors: list[Exception] = []

    def function(self, name: str, n_args: int = 0) -> Callable[..., int]:
        kinds = [each.type for each in self._signatures[name]]
        function = self._functions[name]
        return lambda *given: function(*(pointer(x) if k == POINTER else x for k, x in zip(kinds, given, strict=True)))

    def address(self, name: str) -> int:
        function = self.function(name)

        def call(*given: int) -> int:
            try:
                return wrap(function(*given))
            except Exception as error:
                self.errors.append(error)
                raise

        self._callbacks[name] = ctypes.CFUNCTYPE(*[ctypes.c_int64] * (1 + len(self._signatures[name])))(call)
        return ctypes.cast(self._callbacks[name], ctypes.c_void_p).value or 0


@cache
def compiled_kernels() -> Module:
    return load_code(*kernel_source(), Options()).machine


def mutated_kernels(right: str, wrong: str) -> Module:
    """Return the kernels with one piece of their source replaced."""
    text, constants, *_ = kernel_source()
    if text.count(right) != 1:
        raise LookupError(f"stale mutation: {right}")  # an AssertionError would count as detection
    return Interpreted(text.replace(right, wrong), constants, {})


def interpreted_model(problem: Problem, kernels: Module | None = None) -> TableModel:
    """Analyse a problem whose own code is interpreted."""
    program = compile_model(problem.system.protocol)
    code = lower_tables(tabulation._layout(problem.system, program), program, problem.evaluator, problem.symmetry)
    linked = Linked(code, tabulation._layout(problem.system, program))
    linked.use_model(Interpreted(code.text, {}, code.tables))
    linked.use_kernels(kernels or compiled_kernels())
    tables = tabulation._analyse(program, problem, linked, Options())
    return TableModel(
        problem.system, problem.evaluator, problem.symmetry, problem.reduction, tables=tables, linked=linked
    )


def compiled_model(problem: Problem) -> TableModel:
    return tabulation.compile_tables(compile_model(problem.system.protocol), problem, Options())[0]
