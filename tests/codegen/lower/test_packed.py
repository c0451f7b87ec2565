"""Values that stay packed, and messages of several words, give the reference engine's results in little code."""

from __future__ import annotations

import pytest

from quorate.checker import Scale, check
from quorate.checker.codegen.layout.packed import has_packed_parts
from quorate.models.language import ModelError

from .harness import HEAD, LoweringHarness, load

RECORDS = """
class Server(Symbol, size="servers"):
    pass


Term = Annotated[int, Range(0, "top")]


@record
class Tally:
    first: Term
    second: Term
    votes: Map[Server, Term]


@record
class Entry:
    a: Term
    b: Term
    c: Term
    d: Term
    e: Term


ZERO = Entry(0, 0, 0, 0, 0)
LATE = Entry(0, 0, 0, 0, 8)
FAR = Entry(0, 0, 0, 0, 4000)
"""
STORES = """
class Drawn(Protocol):
    servers: int = 3
    top: int = search_bound(6)
    length: int = search_bound(3)
    has_ticked: bool = shared(False)
    entries: frozenset[Entry] = shared(frozenset())
    tallies: frozenset[Tally] = shared(frozenset())
    log: Annotated[tuple[Entry, ...], AtMost("length")] = shared(())

    @action
    def go(self) -> None:
        {statement}

    @action
    def tick(self) -> None:
        self.has_ticked = True

    @invariant
    def has_no_stray_bits(self) -> bool:
        return all(e.d == 0 for e in self.log) and all(e.d == 0 for e in self.entries)
"""


def search(protocol, engine):
    return check(protocol, exactly=True, engine=engine)


@pytest.mark.parametrize(
    ("statement", "states"),
    [
        ("self.entries |= {LATE}", 2),
        ("self.tallies |= {Tally(0, 0, every(self.top + 2))}", 2),
        ("self.log = (*self.log, FAR)", 2),
        ("self.log = (ZERO, Entry(1, 2, 3, 0, 4), Entry(4, 3, 2, 0, 1))", 4),
        ("self.log = (ZERO,) if (self.log + (None,))[0] is None else self.log", 4),
        ("last = self.log[-1] if self.log else ZERO; self.log = (*self.log, Entry(last.a + 2, 0, 0, 0, 0))", 8),
    ],
)
def test_a_stored_record_keeps_each_field_in_its_own_bits(statement, states, tmp_path):
    protocol = load(tmp_path, HEAD + RECORDS + STORES.format(statement=statement)).Drawn()
    native, reference = search(protocol, "native"), search(protocol, "reference")
    assert native.verdict == reference.verdict == "holds"
    assert native.distinct_states == reference.distinct_states == states


SPARE_KEYS = """
Term = Annotated[int, Range(1, "terms")]
Offset = Annotated[int, Range(0, 100)]


@record
class Snapshot:
    start: Offset
    end: Offset
    commit: Offset
    closed: Map[Term, bool]


class Drawn(Protocol):
    terms: int = search_bound(2)
    clock: Annotated[int, Range(0, 30)] = shared(0)
    term: Term = shared(1)
    leaders: dict[Term, bool] = shared({{}})
    closed: Map[Term, bool] = shared(every(False))
    log: Annotated[tuple[Snapshot, ...], AtMost(2)] = shared(())
    kept: frozenset[Snapshot] = shared(frozenset())

    @action
    def tick(self) -> None:
        require(self.clock < 30)
        self.clock += 1

    @action
    def elect(self) -> None:  # At the last term, this makes the search ask for spare keys.
        self.term += 1
        self.leaders[self.term] = True

    @action
    def save(self) -> None:
        require(self.clock == 30 and not self.log)
        snapshot = Snapshot(0, 0, 0, self.closed | {{self.term + 1: True}})
        {statement}

    @invariant
    def ordered(self) -> bool:
        return all(each.start <= each.end for each in self.log)
"""


@pytest.mark.parametrize("statement", ["self.log += (snapshot,)", "self.kept |= {snapshot}"])
def test_a_key_outside_its_map_is_not_lost_by_packing(statement, tmp_path):
    protocol = load(tmp_path, HEAD + SPARE_KEYS.format(statement=statement)).Drawn()
    with pytest.raises(ModelError, match="outside-domain"):
        search(protocol, "native")


QUEUE = """
class Drawn(Protocol):
    servers: int = 3
    top: int = 6
    length: int = 8
    queue: Annotated[tuple[Entry | Tally, ...], AtMost("length")] = shared(())

    @action
    def put(self, term: Term) -> None:
        self.queue = (*self.queue, Entry(term, 0, 0, 0, 0))

    @action
    def take(self) -> None:
        require(len(self.queue) > 0)
        self.queue = self.queue[1:]
"""


def test_the_code_for_a_queue_does_not_grow_with_its_length(tmp_path):
    model = load(tmp_path, HEAD + RECORDS + QUEUE).Drawn
    short, long = (LoweringHarness(model(length=length)).code for length in (300, 900))
    _, queue = long.packing.layout.records[""].fields["queue"]
    assert has_packed_parts(queue)
    assert long.text.count("\n") <= short.text.count("\n") * 1.1


WIDE = """
Log = Annotated[tuple[Entry, ...], AtMost(6)]


@message
class Offer:
    log: Log


class Node(Process):
    log: Log = durable(())

    @action
    def offer(self, peer: Ref[Node]) -> None:
        require(peer != self.id and len(self.log) < 6)
        self.send(peer, Offer((*self.log, Entry(len(self.log), 0, 0, 0, 6))))

    @receive
    def on_offer(self, offer: Offer, sender: Ref[Node]) -> None:
        if len(offer.log) > len(self.log):
            self.log = offer.log


class Drawn(Protocol):
    servers: int = 2
    top: int = 6
    most: int = 6
    nodes: Cluster[Node] = cluster(2)
    network = Bag(capacity=2)

    @invariant
    def short(self) -> bool:
        return all(len(node.log) <= self.most for node in self.nodes)
"""


@pytest.mark.parametrize(("most", "verdict"), [(6, "holds"), (5, "violated")])
def test_a_message_of_several_words_is_searched_natively(most, verdict, tmp_path):
    protocol = load(tmp_path, HEAD + RECORDS + WIDE).Drawn(most=most)
    assert LoweringHarness(protocol).code.packing.layout.envelopes.is_wide
    native, reference = search(protocol, "native"), search(protocol, "reference")
    assert native.verdict == reference.verdict == verdict
    assert not native.fallbacks
    assert native.distinct_states == reference.distinct_states


@pytest.mark.parametrize(("most", "verdict"), [(6, "holds"), (5, "violated")])
@pytest.mark.parametrize("is_stored", [False, True])
def test_any_messages_of_several_words_are_searched_natively(most, verdict, is_stored, tmp_path):
    protocol = load(tmp_path, HEAD + RECORDS + WIDE.replace("Bag(capacity=2)", "MessageSet()")).Drawn(most=most)
    options = {"exactly": True, "any_messages": True, "symmetry": True}
    scale = Scale(disk=tmp_path / "states") if is_stored else None
    native = check(protocol, engine="native", scale=scale, **options)
    assert (native.verdict, native.any_messages) == (verdict, True)
    assert not native.fallbacks
    assert check(protocol, engine="reference", **options).verdict == verdict
