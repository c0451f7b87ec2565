"""Kernels that read from packed states how far a walk has got in its rounds. They decide no verdict."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from itertools import chain
from typing import NamedTuple

from ....models.language.arithmetic import names_in
from ... import ir
from ...ir.fits import parts
from ..interfaces.packed_steps import MAX_SECTION
from ..layout.bitsets import BitSet
from ..layout.faults import ByzantineLayout
from ..layout.pack import Packing
from ..layout.reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar, UnionRep
from ..layout.state import StateLayout
from .signals import read_cell


class _Counter(NamedTuple):
    """A cell with a round number or, if it has a `first_member`, with a bit for each round from that one on."""

    cell: int
    first_member: int | None = None


def gradual_kernels(program: ir.Program, packing: Packing, bounds: Collection[str | int], actors: int) -> Iterator[str]:
    """Generate `highest_counter` for the round numbers that these `bounds` limit, and `correct_actors`."""
    layout = packing.layout
    owners = (None, *range(len(layout.system.refs)))
    yield "def highest_counter(s: Words) -> Word:"
    yield from _find_highest(packing, chain(*(_list_counters(program, layout, owner, bounds) for owner in owners)))
    yield from ("    return highest", "", "")
    yield "def correct_actors(s: Words) -> Word:"
    yield f"    found = {(1 << min(actors, MAX_SECTION)) - 1}"
    for fault in layout.faults:
        if isinstance(fault, ByzantineLayout):
            yield f"    found &= ~{read_cell(packing, 's', fault.faulty)}"
    yield from ("    return found << 1", "", "")


def stale_timer_kernel(program: ir.Program, packing: Packing, bounds: Collection[str | int]) -> Iterator[str]:
    """Generate `stale_timer` for the round numbers that these `bounds` limit."""
    layout, timers = packing.layout, program.timing.single if program.timing else ()
    yield from ("def stale_timer(s: Words) -> Word:", "    found = 0")
    for cluster, (first, size) in layout.clusters.items():
        members = range(first, first + size)
        offsets = [layout.field(cluster, timer.name)[0] for timer in timers if timer.cluster == cluster]
        if not offsets or size < 2:
            continue
        for member in members:
            yield from _find_highest(packing, _list_counters(program, layout, member, bounds))
            yield f"    round{member} = highest"
        for member in members:
            ahead = " + ".join(f"(round{other} > round{member})" for other in members if other != member)
            yield f"    if 2 * ({ahead}) >= {size}:"
            for number, offset in enumerate(offsets, 1):
                yield f"        if {read_cell(packing, 's', layout.base(member) + offset)} and found < {number}:"
                yield f"            found = {number}"
    yield from ("    return found", "", "")


def _find_highest(packing: Packing, counters: Iterable[_Counter]) -> Iterator[str]:
    """Generate code that sets `highest`."""
    yield "    highest = -1"
    for cell, first_member in counters:
        value, place = read_cell(packing, "s", cell), packing.places[cell]
        if not place.bits:
            continue
        if first_member is None:
            yield f"    n = {value} + {place.lo}"
        else:
            yield f"    n = {63 + first_member} - clz({value})"
        yield "    highest = n if n > highest else highest"


def _list_counters(
    program: ir.Program, layout: StateLayout, number: int | None, bounds: Collection[str | int]
) -> Iterator[_Counter]:
    """Yield the round numbers of a process, or for None those in the shared fields."""
    owner, base, fields = "", layout.shared, program.shared
    if number is not None:
        owner, base = layout.system.refs[number].cluster, layout.base(number)
        cls = layout.system.shape.classes[owner]
        fields = next(process.fields for process in program.processes if process.type.classes[0] is cls)
    for field in fields:
        offset, rep = layout.field(owner, field.name)
        yield from _find_counters(field.type, rep, base + offset, bounds)


def _find_counters(type_: ir.Type, rep: Rep, cell: int, bounds: Collection[str | int]) -> Iterator[_Counter]:
    """Yield the round numbers within a value that begins at `cell`. Sets of records and keys of maps are left out."""
    match rep:
        case Scalar() if _is_round(type_, bounds):
            yield _Counter(cell)
        case BitSet(item=Scalar(lo=int(lowest))) if rep.cells == 1 and _is_round(parts(type_)[0], bounds):
            yield _Counter(cell, lowest)
        case OptionalRep(item=item):
            yield from _find_counters(parts(type_)[0], item, cell + 1, bounds)
        case UnionRep():
            for number, (part, record) in enumerate(zip(reversed(parts(type_)), rep.records, strict=True)):
                yield from _find_counters(part, record, cell + rep.offset(number) + 1, bounds)
        case ProductRep(items=items):
            for number, (part, item) in enumerate(zip(parts(type_), items, strict=True)):
                yield from _find_counters(part, item, cell + rep.offset(number), bounds)
        case ArrayRep(item=item):
            for number in range(rep.most):
                yield from _find_counters(parts(type_)[0], item, cell + 1 + number * item.cells, bounds)
        case MapRep(value=item):
            for number in range(rep.count):
                yield from _find_counters(parts(type_)[1], item, cell + number * item.cells, bounds)


def _is_round(type_: ir.Type, bounds: Collection[str | int]) -> bool:
    if not isinstance(type_, ir.Int) or type_.hi is None:
        return False
    return any(bound in bounds for bound in (type_.hi, *names_in(type_.hi)))
