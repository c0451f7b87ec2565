"""The kernel that hashes a field's values in all actors, for walks that seek new values. It decides no verdict."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..layout.bitsets import BitSet
from ..layout.pack import Packing
from ..layout.reps import MapRep, OptionalRep, Rep, Scalar
from .actors import ActorField
from .kernel.context import Context

FIELD_BITS = 63
"""The number of fields that `changed_fields` tells apart. Further ones share their bits and digests."""

# A row has a cell's word, shift, mask and salt, and whether it ends a value. A table keeps the code small.
_KERNEL = """\
def field_digest(s: Words, field: Word) -> Word:
    if field >= {count}:
        return 0
    total = mul(field + 1, {spread})
    h = 0
    for row in range({starts}[field], {starts}[field + 1]):
        i = 5 * row
        x = lshr(s[{rows}[i]], {rows}[i + 1]) & {rows}[i + 2]
        x = mul((popcount(x) if {rows}[i + 3] < 0 else x) + ({rows}[i + 3] << 20), {spread})
        h = wrap(h + mul(x ^ lshr(x, 32), {spread}))
        if {rows}[i + 4]:
            total = wrap(total + mul(h ^ lshr(h, 32), {spread}))
            h = 0
    return lshr(total, 24) + 1


def stale_digests(changed: Word) -> Word:
    return -1 if changed & {timers} else changed

"""


def digest_kernel(context: Context, packing: Packing, fields: Sequence[ActorField]) -> str:
    """Generate `field_digest` and `stale_digests`."""
    timing = context.program.timing
    timers = [(timer.cluster, timer.name) for timer in timing.single] if timing else []
    rows: list[tuple[int, ...]] = []
    starts = [0]
    for number in range(min(len(fields), FIELD_BITS)):
        for field in fields[number::FIELD_BITS]:
            rows += _rows(packing, field, timers)
        starts.append(len(rows))
    table = context.table([*(cell for row in rows for cell in row), 0])
    names = [(field.owner, field.name) for field in fields]
    mask = sum({1 << names.index(timer) % FIELD_BITS for timer in timers})
    return _KERNEL.format(
        count=len(starts) - 1, starts=context.table(starts), rows=table, timers=mask, spread=0x2545F4914F6CDD1D
    )


def _rows(packing: Packing, field: ActorField, timers: Sequence[tuple[str, str]]) -> Iterator[tuple[int, ...]]:
    """Yield the rows of a field. Each value includes which timers of its process run, to show who holds a lease."""
    own = packing.layout.records[field.owner].fields
    offset = own[field.name][0]
    salts = list(enumerate(_salts(field.rep, 1)))
    flags = (own[timer][0] - offset for cluster, timer in timers if cluster == field.owner)
    salts += ((cell, salt) for salt, cell in enumerate(flags, field.rep.cells + 1))
    if not field.rep.cells:
        return
    for first in field.starts:
        places = ((packing.places[first + cell], salt) for cell, salt in salts)
        used = [(place, salt) for place, salt in places if place.bits and salt]
        for number, (place, salt) in enumerate(used, 1):
            yield place.word, place.shift, place.mask, salt, int(number == len(used))


def _salts(rep: Rep, first: int) -> list[int]:
    """Return a salt for each cell, so that renaming the actors rarely changes a digest.

    Cells with equal salts may trade places. Zero omits a cell, and a negative salt counts its bits.
    """
    match rep:
        case Scalar(kind="identity"):
            return [0]
        case BitSet(item=Scalar(kind="identity")):
            return [-first] * rep.cells
        case OptionalRep(item=item):
            return [first, *_salts(item, first + 1)]
        case MapRep(key=Scalar(kind="identity")):
            return _salts(rep.value, first) * len(rep.keys)
    return list(range(first, first + rep.cells))
