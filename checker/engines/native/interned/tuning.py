"""Settings of the search on interned states. None of them changes a result."""

from __future__ import annotations

from typing import NamedTuple


class Widths(NamedTuple):
    """The bits of an id, the messages that a state has room for, and the logarithm of the size of a cache."""

    lane_bits: int = 16
    messages: int = 12
    cache_bits: int = 13


class Tuning(NamedTuple):
    """When to use interned states, and how. Work is a number of states, weighted by the size of a packed state.

    Attributes:
        always: Whether to intern states from the start, and however rarely the tables hit.
        widths: The first widths. They are raised if something does not fit.
        min_states: The number of states from which the levels are extrapolated.
        load_work: The remaining work for which it pays to load the kernels from the cache and start again.
        compile_work: The remaining work for which it pays to compile them.
        trial_states: The number of states from which the tables are judged.
        max_entries: The most local transitions, local states and rests per state with which they pass.
    """

    always: bool = False
    widths: Widths = Widths()
    min_states: int = 3_000
    load_work: int = 30_000
    compile_work: int = 300_000
    trial_states: int = 30_000
    max_entries: float = 0.25


TUNING = Tuning()
