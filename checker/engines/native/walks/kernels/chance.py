"""The random numbers of a walk."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, kernel, lshr, urem
from ...base.cells import FIRST, RANDOM
from ...base.kernels import mix


@kernel
def draw(worker: Words, n: Word) -> Word:
    """Return a uniform random integer in `range(n)`, using SplitMix64."""
    worker[RANDOM] = worker[RANDOM] + FIRST
    return urem(lshr(mix(worker[RANDOM]), 1), n)
