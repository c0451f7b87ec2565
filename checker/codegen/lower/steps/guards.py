"""Hoist common guards out of specialised action kernels.

An action gets one kernel per argument tuple. These often share a side-effect-free prefix of assignments and guards,
which is emitted once around the calls.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ..kernel.probes import MASK
from ..kernel.writer import AssignStmt, CodeBlock, CompoundStmt, ExitStmt, Statement, Writer
from ..status import DISABLED


@dataclass(frozen=True)
class PrefixItem:
    """One item of a kernel's prefix: either a guard or statements that only assign `names`."""

    lines: tuple[str, ...]
    names: frozenset[str]
    guard: str = ""


def pure_prefix(body: CodeBlock) -> Iterator[PrefixItem]:
    """Yield the side-effect-free assignments and guards at the start of a kernel."""
    for statement in _group_clauses(body.items):
        names = _assigned_names(statement)
        if names is not None:
            # probes stay in the kernel, which runs these statements again
            lines = tuple(re.sub(rf"^( *){MASK}.*", r"\1pass", line) for part in statement for line in part.lines())
            yield PrefixItem(lines, frozenset(name for name in names if not name.startswith(MASK)))
            continue
        (only, *_) = statement
        if not isinstance(only, ExitStmt) or only.status != DISABLED or only.test == 0:
            return
        yield PrefixItem((), frozenset(), str(only.test))


def _group_clauses(items: Sequence[Statement]) -> Iterator[Sequence[Statement]]:
    """Group each statement with its `elif` and `else` clauses."""
    ends = [n for n, item in enumerate(items) if not (isinstance(item, CompoundStmt) and item.is_else)]
    for first, end in itertools.pairwise([*ends, len(items)]):
        yield items[first:end]


def _assigned_names(statements: Sequence[Statement]) -> frozenset[str] | None:
    """Return the variables assigned, or None if the statements have any other effect."""
    result: set[str] = set()
    for statement in statements:
        match statement:
            case AssignStmt(name=name):
                result.add(name)
            case CompoundStmt(body=body) if (inner := _assigned_names(body.items)) is not None:
                result |= inner
            case _:
                return None
    return frozenset(result)


class GuardHoister:
    """Emitter of kernel prefixes that reuses the part shared by consecutive kernels."""

    def __init__(self, writer: Writer) -> None:
        self._writer = writer
        self._start = writer.here
        self._path: list[tuple[PrefixItem, CodeBlock]] = []

    def enter(self, result: list[PrefixItem]) -> None:
        """Move the insertion point inside the given prefix, emitting any missing items."""
        common = self._common(result)
        del self._path[common:]
        self._writer.here = self._path[-1][1] if self._path else self._start
        for prefix_item in result[common:]:
            self._write(prefix_item)
            self._path.append((prefix_item, self._writer.here))

    def _common(self, result: list[PrefixItem]) -> int:
        """Count the leading items that are already emitted and whose variables have not been overwritten."""
        path = [prefix_item for prefix_item, _ in self._path]
        common = 0
        while common < min(len(result), len(path)) and path[common] == result[common]:
            common += 1
        changed: set[str] = set().union(*(prefix_item.names for prefix_item in path[common:]))
        for number, prefix_item in reversed(list(enumerate(path[:common]))):
            if not changed.isdisjoint(prefix_item.names):
                changed |= set().union(*(enclosing.names for enclosing in path[number:common]))
                common = number
        return common

    def _write(self, prefix_item: PrefixItem) -> None:
        for line in prefix_item.lines:
            self._writer.emit(line)
        if prefix_item.guard:
            self._writer.here = self._writer.open(f"if {prefix_item.guard}:")

    def leave(self) -> None:
        """Restore the original insertion point."""
        self._writer.here = self._start
