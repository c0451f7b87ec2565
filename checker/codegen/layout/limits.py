"""Size limits for cells, fields and states."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ....models.language import Place
from .bitsets import BitSet
from .errors import NoLayout
from .reps import CELL_BITS, MAX_SET_BITS, Rep, Scalar

MAX_CELLS = 1 << 16
"""Maximum number of cells in a field or a state."""


def check_size_limits(name: str, rep: Rep) -> None:
    """Raise `NoLayout` if a field or message exceeds a size limit."""
    for part in _walk(rep):
        if isinstance(part, BitSet) and (part.item.size or 0) > MAX_SET_BITS:
            raise NoLayout(f"{name} holds a set of up to {part.item.size} members", f"the limit is {MAX_SET_BITS}")
        if isinstance(part, Scalar) and max(abs(part.lo or 0), abs(part.hi or 0)) >= 1 << CELL_BITS - 1:
            raise NoLayout(f"{name} holds an int from {part.lo} to {part.hi}", "an int has at most 62 bits")
    if rep.cells > MAX_CELLS:
        raise NoLayout(f"{name} has {rep.cells} cells", f"the limit is {MAX_CELLS}")


@contextmanager
def declared_at(find_place: Callable[[], Place | None]) -> Iterator[None]:
    """Give the place of a declaration to a `NoLayout` that has none."""
    try:
        yield
    except NoLayout as error:
        error.place = error.place or find_place()
        raise


def _walk(rep: Rep) -> Iterator[Rep]:
    yield rep
    for part in rep.parts:
        yield from _walk(part)
