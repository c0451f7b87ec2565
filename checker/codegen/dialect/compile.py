"""Compile and load kernel source, with caching."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple, Protocol

from .backend import Optimise
from .cache import Cache, key_of
from .llvm import compile_ir
from .machine import MachineCode
from .module import BOUNDS, lower, without_unused
from .parts import bundle, split_module

Constants = Mapping[str, int]
Tables = Mapping[str, tuple[int, ...]]


class ProgramSource(NamedTuple):
    """The arguments of `compile_module` and `Build`."""

    text: str
    constants: dict[str, int]
    tables: Tables
    exports: tuple[str, ...]


class Compiler(Protocol):
    """LLVM, in this process or in another."""

    def compile_ir(self, module: str, optimise: Optimise) -> bytes: ...


def compile_module(
    text: str, constants: Constants, tables: Tables, exports: Collection[str], *, optimise: Optimise = "quick"
) -> MachineCode:
    """Compile kernel source, making `exports` callable.

    Raises: `IllegalKernel` for unsupported code; `ModelError` if LLVM is missing.
    """
    return MachineCode(compile_ir(lower(text, constants, tables, exports), optimise), tables.get(BOUNDS, ()))


class Build:
    """Kernel source that can be compiled to baseline or optimised code.

    The cache key covers the entire compiler input, so a cached object is never stale. That input has only the length
    of the table `BOUNDS`.

    `units` divide the same source into builds that call each other. The baseline code is then theirs, so a unit that
    an earlier build had too is not compiled again.
    """

    def __init__(
        self,
        text: str,
        constants: Constants,
        tables: Tables,
        exports: Collection[str],
        cache: Cache | None = None,
        units: Sequence[Build] = (),
    ) -> None:
        self._units = units
        self._given = text, constants, tables, exports
        self._cache = cache or Cache(None)
        self.lines = text.count("\n")
        self._bounds = tables.get(BOUNDS, ())
        known = {name: len(values) if name == BOUNDS else values for name, values in tables.items()}
        self.key = key_of(text, json.dumps([dict(constants), known, sorted(exports)]))

    def load_cached(self, optimise: Optimise) -> MachineCode | None:
        """Load the cached code, if any."""
        cached = self._cache.get(f"{self.key}-{optimise}")
        return None if cached is None else MachineCode(cached, self._bounds)

    def is_cached(self) -> bool:
        """Return whether the cache has baseline code."""
        return self._cache.get(f"{self.key}-quick") is not None

    def compile(self, optimise: Optimise, compiler: Compiler) -> MachineCode:
        """Compile and cache the code. Raises: the errors of `compile_module` and `CompilerProcess`."""
        code = self._optimise(compiler) if optimise == "full" else self._compile_baseline(compiler)
        machine = MachineCode(code, self._bounds)
        self._cache.put(f"{self.key}-{optimise}", machine.object)
        return machine

    def want_optimised(self) -> None:
        """Leave a note in the cache that a run has been long enough to gain from optimised code."""
        self._cache.put(f"{self.key}-wanted", b"\n")

    def is_wanted_optimised(self) -> bool:
        """Return whether a run has left that note."""
        return self._cache.get(f"{self.key}-wanted") is not None

    def _compile_baseline(self, compiler: Compiler) -> bytes:
        if not self._units:
            return compiler.compile_ir(self._module, "quick")
        objects = []
        for unit in self._units:
            key = f"{unit.key}-unit"
            if (code := self._cache.get(key)) is None:
                self._cache.put(key, code := compiler.compile_ir(unit._module, "quick"))
            objects.append(code)
        return bundle(objects)

    def _optimise(self, compiler: Compiler) -> bytes:
        """Compile part by part, so that runs which are too short for the whole still add up to it."""
        objects = []
        for part in split_module(self._module):
            key = f"{key_of(part)}-part"
            if (code := self._cache.get(key)) is None:
                self._cache.put(key, code := compiler.compile_ir(part, "full"))
            objects.append(code)
        return bundle(objects)

    @cached_property
    def _module(self) -> str:
        text, constants, tables, exports = self._given
        return lower(without_unused(text, exports), constants, tables, exports)
