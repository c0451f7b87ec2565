"""Conservative analysis of the fields that an interrupted history method could still have assigned."""

from __future__ import annotations

import dis
from collections.abc import Iterable, Iterator
from types import CodeType, FunctionType, ModuleType, TracebackType
from typing import Any

from ..models.language.sources import function_of


class RemainingCode:
    """Finds the `fields` that unfinished calls mention from their current position on, directly or through helpers."""

    def __init__(self, protocol: type, fields: Iterable[str]) -> None:
        self._fields = set(fields)
        self._classes = [vars(cls) for cls in protocol.__mro__]
        self._cache: dict[tuple[CodeType, int], set[str]] = {}

    def names(self, traceback: TracebackType | None) -> set[str]:
        """Return the names for all frames of a traceback."""
        names: set[str] = set()
        while traceback and traceback.tb_frame.f_globals.get("__package__") != __package__:
            frame = traceback.tb_frame
            key = frame.f_code, traceback.tb_lasti
            if key not in self._cache:
                self._cache[key] = self._fields.intersection(
                    self._walk(*key, frame.f_globals | dict(frame.f_locals), set())
                )
            names |= self._cache[key]
            traceback = traceback.tb_next
        return names

    def _walk(self, code: CodeType, offset: int, scope: dict[str, Any], seen: set[FunctionType]) -> Iterator[str]:
        names = set(_names_from(code, offset))
        yield from names
        owners = [vars(scope[name]) for name in names if isinstance(scope.get(name), ModuleType | type)]
        for value in [namespace.get(name) for namespace in (scope, *self._classes, *owners) for name in names]:
            function = function_of(value)
            if function is not None and function not in seen:
                seen.add(function)
                yield from self._walk(function.__code__, 0, function.__globals__, seen)


def _names_from(code: CodeType, offset: int) -> Iterator[str]:
    """Yield the names in all instructions that are reachable from an offset."""
    instructions = list(dis.get_instructions(code))
    # Start with the whole statement, which may already have loaded a helper that it has yet to call.
    ends = [
        instruction.offset
        for instruction in instructions
        if instruction.offset < offset and instruction.opname == "STORE_ATTR"
    ]
    offset = max(ends, default=-1) + 1
    for instruction in reversed(instructions):
        if instruction.offset >= offset and instruction.opcode in dis.hasjrel:
            offset = min(offset, instruction.argval)
    for instruction in instructions:
        if instruction.offset >= offset and isinstance(instruction.argval, str):
            yield instruction.argval
        elif instruction.offset >= offset and isinstance(instruction.argval, CodeType):
            yield from _names_from(instruction.argval, 0)
