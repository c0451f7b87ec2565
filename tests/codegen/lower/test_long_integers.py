"""An integer keeps its value wherever it is stored, however wide its declared range is."""

from __future__ import annotations

from random import Random

import pytest

from quorate.checker import check
from quorate.checker.semantics.domains import IntDomain
from quorate.checker.semantics.random_values import draw_value

from ...tiers import thin
from .harness import HEAD, load

RANGES = {
    "signed 64 bits": "-(2**63), 2**63 - 1",
    "unsigned 64 bits": "0, 2**64 - 1",
    "128 bits": "0, 2**128",
    "the widest native range": "1 - 2**62, 2**62 - 1",
}

# The failing step is late, so that no cross-check samples it.
COMMON = """
Long = Annotated[int, Range({range})]
LAST = {last}
CHUNK = 2**26
QUOTA = 96 * CHUNK
Chunks = Annotated[int, Range(0, 97)]
"""

FIELD = """
class Drawn(Protocol):
    chunks: Chunks = shared(0)
    used: {type} = shared({empty})

    def offset(self) -> Long:
        return self.chunks * CHUNK

    @action
    def write(self) -> None:
        require(self.chunks < LAST)
        self.chunks += 1
        self.used = {stored}

    @invariant
    def within_quota(self) -> bool:
        return {is_within}
"""

MESSAGE = """
@message
class Write:
    {fields}


class Writer(Process):
    chunks: Chunks = durable(0)

    @action
    def write(self) -> None:
        require(self.chunks < LAST)
        self.chunks += 1
        self.broadcast(Write({arguments}), to=Disk)


class Disk(Process):
    is_overrun: bool = durable(False)

    @receive
    def on_write(self, m: Write) -> None:
        self.is_overrun = m.offset > QUOTA


class Drawn(Protocol):
    writer: Cluster[Writer] = cluster(1)
    disk: Cluster[Disk] = cluster(1)
    network = MessageSet()

    @invariant
    def within_quota(self) -> bool:
        return not any(disk.is_overrun for disk in self.disk)
"""

PLACES = {
    "field": FIELD.format(type="Long", empty="0", stored="self.offset()", is_within="self.used <= QUOTA"),
    "sequence": FIELD.format(
        type="Annotated[tuple[Long, ...], AtMost(1)]",
        empty="()",
        stored="(self.offset(),)",
        is_within="all(offset <= QUOTA for offset in self.used)",
    ),
    "set": FIELD.format(
        type="frozenset[Long]",
        empty="frozenset()",
        stored="frozenset({self.offset()})",
        is_within="all(offset <= QUOTA for offset in self.used)",
    ),
    "result of a helper": FIELD.format(
        type="bool", empty="True", stored="self.offset() <= QUOTA", is_within="self.used"
    ),
    "message": MESSAGE.format(fields="offset: Long", arguments="self.chunks * CHUNK"),
    "wide message": MESSAGE.format(fields="file: Long\n    offset: Long", arguments="1, self.chunks * CHUNK"),
}


@thin("*-signed 64 bits-*", sample=6)
@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("range_", RANGES)
@pytest.mark.parametrize(("last", "verdict"), [(96, "holds"), (97, "violated")])
def test_an_offset_beyond_32_bits_is_compared_with_its_quota(last, verdict, range_, place, tmp_path):
    model = load(tmp_path, HEAD + COMMON.format(range=RANGES[range_], last=last) + PLACES[place]).Drawn()
    assert check(model, exactly=True).verdict == verdict


def test_random_values_come_from_a_range_of_any_width():
    domain, random = IntDomain(0, 2**128, None), Random(0)
    values = [draw_value(domain, random) for _ in range(20)]
    assert all(map(domain.contains, values))
    assert min(values) <= 2 < 2**64 < max(values)
