"""The bounds that a model writes as numbers, so that no check or proof can raise them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ...models.language import Bag, Byzantine, Fifo
from ...models.language.arithmetic import names_in
from ...models.language.domains import Bound
from ...models.language.faults import Fault
from ..ir.fits import parts
from ..ir.program import Program
from ..ir.types import Int
from .subjects import symbol_classes


class LiteralBound(NamedTuple):
    """A number that is given to a fault, a network or a class of symbols."""

    owner: str
    keyword: str
    value: Bound

    def __str__(self) -> str:
        return f"{self.owner}({self.keyword}={self.value})"

    @property
    def is_on_messages(self) -> bool:
        """Whether an unbounded network ignores it."""
        return self.keyword in ("capacity", "duplicates", "copies")

    def is_ignored(self, network_level: str) -> bool:
        """Return whether a search on that network ignores it. One that consumes messages merges them as declared."""
        if network_level == "at-most-once" and (self.keyword, self.value) == ("copies", 1):
            return False
        return self.is_on_messages and network_level != "declared"


def literal_bounds(program: Program) -> list[LiteralBound]:
    """Return the literal fault counts, bounds on messages and numbers of symbols."""
    found = (LiteralBound(owner, keyword, value) for owner, keyword, value in _declared(program) if value is not None)
    return [bound for bound in found if not names_in(bound.value)]


def literal_ranges(program: Program) -> set[int]:
    """Return the upper ends of the ranges within the fields of processes that are written as numbers."""
    found = set()
    types = [field.type for process in program.processes for field in process.fields]
    while types:
        type_ = types.pop()
        types += parts(type_)
        if isinstance(type_, Int) and isinstance(type_.hi, int):
            found.add(type_.hi)
    return found


def fault_budget(fault: Fault) -> tuple[str, Bound]:
    """Return the name and the value of the argument that limits a fault."""
    if isinstance(fault, Byzantine):
        return "at_most", fault.at_most
    return "times", fault.times


def _declared(program: Program) -> Iterator[tuple[str, str, Bound | None]]:
    for fault in program.faults:
        yield type(fault).__name__, *fault_budget(fault)
    if program.timing is not None:
        yield "Clocks", "faulty", program.timing.clocks.faulty or None
    network = program.network
    if isinstance(network, Bag | Fifo):
        yield type(network).__name__, "capacity", network.capacity
    if isinstance(network, Bag):
        # A network that never duplicates is a design, and not a bound.
        yield "Bag", "duplicates", network.duplicates or None
        yield "Bag", "copies", network.copies
    for cls in symbol_classes(program):
        yield cls.__name__, "size", cls.size
