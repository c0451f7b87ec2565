"""Merge the results of conditional branches into one value."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager

from ...layout.reps import OptionalRep, Rep, Unit
from ..errors import NotNative
from ..kernel.cells import Cell, select
from ..kernel.frame import InlineFrame
from ..kernel.values import ConstValue, Flat, LazyEntries, Value, join_reps
from ..kernel.writer import CodeBlock
from .access import allocate, assign
from .coerce import materialise
from .entries import MapVariable, SparseVariable, entries_variable
from .types import infer_rep

Branch = tuple[Cell, Callable[[], Value | None]]
"""A condition and a callback that lowers the branch it guards."""


def merge_branches(f: InlineFrame, branches: Sequence[Branch]) -> Value | None:
    """Emit an exhaustive if/elif chain and return its merged result, or None if no branch has one."""
    written: list[tuple[Cell, CodeBlock, Value | None]] = []
    for test, write in branches:
        if test != 0:
            with f.detached_block() as block:
                value = write()
            written.append((test, block, value))
        if test == 1:
            break
    if len(written) == 1:
        f.writer.put(written[0][1])
        return written[0][2]
    entries = [value for _, _, value in written if isinstance(value, LazyEntries)]
    if entries and not any(_may_be_none(value) for _, _, value in written):
        return _merge_entries(f, written, entries_variable(f, entries[0].type))
    if any(value is not None for _, _, value in written):
        return _merge_results(f, written)
    _emit_branches(f, [(test, block) for test, block, _ in written])
    return None


def _may_be_none(value: Value | None) -> bool:
    if isinstance(value, ConstValue):
        return value.value is None
    return isinstance(value, Flat) and isinstance(value.rep, OptionalRep | Unit)


def _emit_branches(f: InlineFrame, written: Sequence[tuple[Cell, CodeBlock]]) -> None:
    if not any(block.items for _, block in written):
        return
    for number, (test, block) in enumerate(written):
        last = number == len(written) - 1
        branch: AbstractContextManager[object]
        if number == 0:
            branch = f.writer.nest(f"if {test}:")
        else:
            branch = f.writer.otherwise(1 if last else test)
        with branch:
            f.writer.put(block)


def _merge_entries(
    f: InlineFrame, written: Sequence[tuple[Cell, CodeBlock, Value | None]], merged: MapVariable | SparseVariable
) -> Value:
    for _, block, value in written:
        if value is not None:
            with f.writer.into(block):
                merged.store(f, value)
    _emit_branches(f, [(test, block) for test, block, _ in written])
    return merged.read()


def _merge_results(f: InlineFrame, written: Sequence[tuple[Cell, CodeBlock, Value | None]]) -> Value:
    flats, blocks = [], []
    rep = _common_rep(f, written)
    for test, block, value in written:
        with f.writer.into(block):
            # A branch without a result aborts the step.
            flats.append(Flat(rep, (0,) * rep.cells) if value is None else materialise(f, value, rep))
        blocks.append((test, block))
    if not any(block.items for _, block in blocks):
        return _select_cells(f, [test for test, _ in blocks], flats)
    temp = allocate(f, rep)
    for (_, block), flat in zip(blocks, flats, strict=True):
        with f.writer.into(block):
            assign(f, temp, flat)
    _emit_branches(f, blocks)
    return temp


def _common_rep(f: InlineFrame, written: Sequence[tuple[Cell, CodeBlock, Value | None]]) -> Rep:
    rep: Rep | None = None
    for _, block, value in written:
        if value is not None:
            with f.writer.into(block):
                result = infer_rep(f, value)
            rep = result if rep is None else join_reps(rep, result)
            if rep is None:
                raise NotNative("this expression produces values with incompatible representations", f.place)
    assert rep is not None
    return rep


def _select_cells(f: InlineFrame, tests: Sequence[Cell], flats: Sequence[Flat]) -> Flat:
    cells = list(flats[-1].cells)
    for test, flat in zip(reversed(tests[:-1]), reversed(flats[:-1]), strict=True):
        if len(cells) > 1:
            test = f.writer.let(test)
        cells = [select(test, a, b) for a, b in zip(flat.cells, cells, strict=True)]
    return Flat(flats[-1].rep, tuple(cells))
