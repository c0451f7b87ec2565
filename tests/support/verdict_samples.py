"""A correct model for the verdict fuzzer, and the test that a sample was decided."""

from textwrap import dedent

from ..fuzz.verdicts.comparison import DECIDED

COUNTER = dedent("""\
    from __future__ import annotations
    from typing import Annotated
    from quorate.models.language import *

    class Model(Protocol):
        top: int = 1
        level: Annotated[int, Range(0, "top")] = shared(0)
        spare: bool = shared(False)

        @action
        def advance(self) -> None:
            self.level += 1

        @action
        def idle(self) -> None:
            self.spare = False

        @invariant
        def low(self) -> bool:
            return self.level < 2
    """)
"""A model that holds at its declared bound, and not above it."""

CORRECT = COUNTER.replace("self.level < 2", "self.level >= 0")


def assert_mostly_decided(counts, mode, share):
    # A rejected or inconclusive run cannot be wrong, so the test means something only if most are neither.
    runs = sum(count for name, count in counts.items() if name.startswith(f"{mode}: "))
    assert sum(counts[f"{mode}: {outcome}"] for outcome in DECIDED) >= max(1, share * runs), counts
