"""The price of evaluating properties in Python, for those that cost far more than a step does.

An invariant over all subsets of a cluster may run a million lines in each state. Lines are counted in a few of the
evaluations and rounded to a power of two, so the price does not depend on the machine.
"""

from __future__ import annotations

from types import FrameType
from typing import Any

from ...models.language.tracing import Tracing
from ..runtime.meter import charge

INCLUDED_LINES = 4096
"""The lines that the price of a step covers."""

SECONDS_PER_LINE = 0.15e-6


class PropertyPrice:
    """A context manager that charges for each evaluation of the same properties."""

    def __init__(self) -> None:
        self._evaluations = self._lines = 0
        self._seconds = 0.0
        self._tracing = Tracing(self._count_line)

    @property
    def _is_sampled(self) -> bool:
        return self._evaluations.bit_count() == 1

    def __enter__(self) -> None:
        self._evaluations += 1
        if self._is_sampled:
            self._lines = 0
            self._tracing.__enter__()

    def __exit__(self, *_: object) -> None:
        if self._is_sampled:
            self._tracing.__exit__()
            rounded = 2 ** (self._lines.bit_length() - 1) if self._lines >= INCLUDED_LINES else 0
            # A property may be cheap in one state, and return early.
            self._seconds = max(SECONDS_PER_LINE * rounded, self._seconds / 2)
        if self._seconds:
            charge(self._seconds)

    def _count_line(self, frame: FrameType, event: str, argument: object) -> Any:
        self._lines += event == "line"
        return self._count_line
