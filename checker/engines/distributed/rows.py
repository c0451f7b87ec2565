"""Batches of packed states, one row of words per state, for transfer and storage."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

import numpy as np
from numpy.typing import NDArray

from ..native.base.linker import Kernel, NativeProgram

type Rows = NDArray[np.int64]


def allocate_rows(count: int, width: int) -> Rows:
    """Allocate `count` uninitialised rows of `width` words."""
    return np.empty((count, width), np.int64)


def align_rows(rows: Rows) -> Rows:
    """Make received rows contiguous and aligned, as the machine code requires."""
    return np.require(rows, requirements=("C_CONTIGUOUS", "ALIGNED"))


def concatenate_rows(batches: Iterable[Rows], width: int) -> Rows:
    """Concatenate batches."""
    return np.concatenate([allocate_rows(0, width), *batches])


def pieces(batches: Iterable[Rows], most: int) -> Iterator[Rows]:
    """Split batches into pieces of at most `most` rows."""
    for batch in batches:
        for start in range(0, len(batch), most):
            yield batch[start : start + most]


def group_batches(batches: Iterable[Rows], size: int) -> Iterator[list[Rows]]:
    """Group batches into lists of about `size` bytes."""
    bundle, held = [], 0
    for batch in batches:
        bundle.append(batch)
        held += batch.nbytes
        if held >= size:
            yield bundle
            bundle, held = [], 0
    yield bundle


def call(kernel: Kernel, *given: object) -> int:
    """Call a kernel, passing arrays as pointers. The arrays must be contiguous."""
    return kernel(*(argument.ctypes.data if isinstance(argument, np.ndarray) else argument for argument in given))


def by_owner(program: NativeProgram, states: Rows, shards: int) -> Sequence[Rows]:
    """Partition states by owning shard."""
    if shards == 1:
        return [states]
    ordered, ends = np.empty_like(states), np.zeros(shards + 1, np.int64)
    call(program.partition, states, len(states), shards, ordered, ends)
    return np.split(ordered, ends[: shards - 1])
