"""The kernels of the breadth-first search, as the linker takes them."""

from __future__ import annotations

from ..base.kernels import (
    contains,
    fingerprint,
    hash_word,
    insert,
    is_near_slot,
    mix,
    quick_fingerprint,
    rehash,
    reserve,
)
from ..base.linker import SearchKernels
from . import cells, kernels

PACKED_KERNELS = SearchKernels(
    kernels=(
        mix,
        hash_word,
        fingerprint,
        quick_fingerprint,
        insert,
        contains,
        is_near_slot,
        rehash,
        reserve,
        *kernels.KERNELS,
    ),
    entry_points={
        "expand": kernels.expand,
        "admit": kernels.admit,
        "prepare": kernels.prepare,
        "probe": kernels.probe,
        "probe_batch": kernels.probe_batch,
        "insert_initial": kernels.insert_initial,
        "rehash": rehash,
    },
    layouts=(cells,),
)
