"""Envelope numbering, and the layout of networks and faults."""

from __future__ import annotations

from itertools import product
from typing import Annotated, Any

import pytest

from quorate.checker.codegen.layout import BitStore, NoLayout, SlotOverflow, SlotStore
from quorate.checker.codegen.layout.network import BagLayout, FifoLayout, SetLayout
from quorate.checker.semantics import Envelope
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Fifo,
    Map,
    MessageSet,
    Network,
    Partition,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
)

from .samples import first_states, layout_and_states, layout_of, models

Level = Annotated[int, Range(0, "top")]


@message
class Ask:
    """Broadcast to servers only."""

    level: Level


@message
class Tell:
    """Broadcast to the other clients."""

    who: Ref[Client] | None
    level: Level


@message
class Note:
    """Sent to any process that handles it."""


@message
class Secret:
    """Handled but never sent."""

    level: Level


class Client(Process):
    level: Level = durable(0)

    @action
    def ask(self) -> None:
        self.broadcast(Ask(self.level), to=Server)

    @action
    def tell(self) -> None:
        """Broadcast through two levels of helpers."""
        self.spread()

    def spread(self) -> None:
        self.told(self.level)

    def told(self, level: Level) -> None:
        self.broadcast(Tell(self.id, level))

    @receive
    def on_tell(self, m: Tell) -> None:
        """Ignore the message."""

    @receive
    def on_note(self, m: Note) -> None:
        """Ignore the message."""

    @receive
    def on_secret(self, m: Secret) -> None:
        """Ignore the message."""

    @receive
    def on_ask(self, m: Ask) -> None:
        """Unreachable: `Ask` is never sent to a client."""


class Server(Process):
    @receive
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        self.send(sender, Note())


class Talk(Protocol):
    clients: Cluster[Client] = cluster(2)
    servers: Cluster[Server] = cluster(2)
    top: int = 2
    network: Network = MessageSet()

    @invariant
    def few(self) -> bool:
        return len(self.sent(Ask)) < 99


class TalkInBag(Talk):
    network: Network = Bag(duplicates=1, capacity="top")


class TalkInWideBag(Talk):
    network: Network = Bag()


class TalkInQueues(Talk):
    network: Network = Fifo(capacity=3)


C0, C1, S0, S1 = (Ref[Any](cluster, i) for cluster in ("clients", "servers") for i in range(2))
ENDS = {C0: 0, C1: 1, S0: 2, S1: 3}
SENT = {
    "Tell": [(C0, C1), (C1, C0)],
    "Note": [(S0, C0), (S0, C1), (S1, C0), (S1, C1)],
    "Ask": [(C0, S0), (C0, S1), (C1, S0), (C1, S1)],
}


def test_routes_need_both_a_send_and_a_handler() -> None:
    found = layout_of(Talk()).envelopes
    told = {(b.source, b.target, found.messages[b.kind].cls.__name__) for b in found.blocks}
    assert told == {(ENDS[a], ENDS[b], name) for name, pairs in SENT.items() for a, b in pairs}
    assert found.universe == 2 * 9 + 4 * 1 + 4 * 3


def test_envelope_blocks_are_sorted_and_contiguous() -> None:
    envelopes = layout_of(Talk()).envelopes
    blocks = envelopes.blocks
    assert [b.offset for b in blocks] == [sum(a.size for a in blocks[:n]) for n in range(len(blocks))]
    assert [(b.source, b.target, b.kind) for b in blocks] == sorted((b.source, b.target, b.kind) for b in blocks)
    assert all(envelopes.block(b.source, b.target, b.kind) is b for b in blocks)
    assert envelopes.block(ENDS[C0], ENDS[C0], 0) is None


@pytest.mark.parametrize(
    "protocol",
    [Talk(), *(models()[name] for name in ("raft.raft.Raft", "toys.ToyPaxos"))],
    ids=lambda p: type(p).__name__,
)
def test_envelope_indices_and_codes_follow_delivery_order(protocol: Protocol) -> None:
    layout = layout_of(protocol)
    envelopes = layout.envelopes
    assert envelopes.universe
    everything = [envelopes.at(place) for place in range(envelopes.universe)]
    assert [envelopes.place(envelope) for envelope in everything] == list(range(envelopes.universe))
    codes = [code for envelope in everything for code in envelopes.pack(envelope)]
    assert [envelopes.envelope(code) for code in codes] == everything
    assert codes == sorted(set(codes))
    assert max(codes) <= envelopes.highest[0] < 1 << envelopes.bits
    assert sorted(everything, key=layout.system.key) == everything


def test_envelope_code_packs_header_and_fields() -> None:
    envelopes = layout_of(Talk()).envelopes
    (code,) = envelopes.pack(Envelope(C1, C0, Tell(C1, 2)))
    kind = [m.cls for m in envelopes.messages].index(Tell)
    assert code >> envelopes.payload_bits == envelopes.head(1, 0, kind) == (1 * 4 + 0) * 4 + kind
    flag, who, level = envelopes.messages[kind].code.pieces
    assert [(p.lo, p.bits, p.shift) for p in (flag, who, level)] == [(0, 1, 3), (0, 1, 2), (0, 2, 0)]
    assert [code >> p.shift & p.mask for p in (flag, who, level)] == [1, 1, 2]


ASK, NOTE, TELL = Envelope(C0, S1, Ask(1)), Envelope(S1, C0, Note()), Envelope(C0, C1, Tell(None, 2))
LATER = Envelope(C0, C1, Tell(C0, 0))


def test_small_message_set_uses_a_bit_set() -> None:
    network = layout_of(Talk()).network
    assert isinstance(network, SetLayout)
    assert isinstance(network.posted, BitStore)
    assert (network.cells, str(network)) == (1, "bit set of 34")
    held = (TELL, ASK, NOTE)
    cells = network.flatten(held)
    assert cells == [sum(1 << network.envelopes.place(e) for e in held)]
    assert network.unflatten(cells) == held


def test_large_message_set_uses_sorted_slots() -> None:
    layout = layout_of(Talk(top=400), slots=4)
    network = layout.network
    assert isinstance(network, SetLayout)
    assert isinstance(network.posted, SlotStore)
    assert (network.cells, network.posted.count, network.posted.first) == (5, network.base, network.base + 1)
    cells = network.flatten((NOTE, TELL, ASK))
    code = network.envelopes.pack
    assert cells == [3, *code(TELL), *code(ASK), *code(NOTE), 0]
    assert network.unflatten(cells) == (TELL, ASK, NOTE)
    with pytest.raises(SlotOverflow) as caught:
        network.flatten([Envelope(C0, S0, Ask(n)) for n in range(5)])
    assert caught.value.slots == 4


def test_bag_stores_copies_and_duplication_budget() -> None:
    layout = layout_of(TalkInBag(top=3))
    network = layout.network
    assert isinstance(network, BagLayout)
    assert (network.left, network.posted.count, network.posted.slots) == (network.base, network.base + 1, 3)
    code = network.envelopes.pack
    cells = network.flatten((1, (ASK, ASK)))
    assert cells == [1, 2, *code(ASK), *code(ASK), 0]
    assert network.unflatten(cells) == (1, (ASK, ASK))
    assert [hi for _, hi in network.cell_ranges()[:2]] == [1, 3]


def test_bag_without_capacity_uses_the_requested_slots() -> None:
    assert [layout_of(TalkInWideBag(), slots=n).network.cells for n in (2, 16)] == [4, 18]
    with pytest.raises(SlotOverflow):
        layout_of(TalkInWideBag(), slots=2).network.flatten((0, (ASK, ASK, ASK)))


def test_queues_preserve_send_order() -> None:
    network = layout_of(TalkInQueues()).network
    assert isinstance(network, FifoLayout)
    pairs = [(c.source, c.target) for c in network.channels]
    assert pairs == sorted({(ENDS[a], ENDS[b]) for ends in SENT.values() for a, b in ends})
    assert [c.base - network.base for c in network.channels] == [4 * n for n in range(len(pairs))]
    held = ((LATER, TELL), (ASK,), (NOTE, NOTE, NOTE))
    cells = network.flatten(held)
    code = network.envelopes.pack
    first = network.channels[pairs.index((0, 1))]
    assert cells[first.count - network.base :][:4] == [2, *code(LATER), *code(TELL), 0]
    assert network.unflatten(cells) == held
    assert network.flatten(((TELL, LATER), (ASK,), (NOTE, NOTE, NOTE))) != cells


@pytest.mark.parametrize(("protocol", "keeps"), [(Talk(), False), (TalkInBag(), True), (TalkInQueues(), True)])
def test_sent_history_is_stored_only_if_the_network_removes_messages(protocol: Protocol, keeps: bool) -> None:
    layout = layout_of(protocol)
    assert (layout.sent is not None) == keeps
    if layout.sent:
        state = first_states(layout.system, 1)[0]._replace(sent=frozenset((TELL, NOTE)))
        assert layout.unflatten(layout.flatten(state)) == state
        assert layout.flatten(state)[layout.sent.base :] == layout.sent.flatten((NOTE, TELL))


def test_unused_network_takes_no_bits() -> None:
    network = layout_and_states("classic.peterson.Peterson")[0].network
    assert [hi - lo for lo, hi in network.cell_ranges()] == [0, 0]
    assert network.unflatten([0, 0]) == (0, ())


@message
class Crowd:
    who: frozenset[Ref[Member]]


@message
class Table:
    """Wider than a word."""

    all: Map[Ref[Member], Annotated[int, Range(0, 10**9)]]


class Member(Process):
    @action
    def call(self) -> None:
        self.broadcast(Crowd(self.peers))

    @receive
    def on_crowd(self, m: Crowd) -> None:
        """Ignore the message."""


class Crowds(Protocol):
    members_: Cluster[Member] = cluster(3)
    network = Bag()

    @invariant
    def anything(self) -> bool:
        return True


def test_sets_in_messages_are_delivered_in_the_order_of_their_bits() -> None:
    layout = layout_of(Crowds())
    one = [layout.envelopes.at(place) for place in range(layout.envelopes.blocks[0].size)]
    assert [[ref.index for ref in sorted(e.message.who, key=layout.system.number)] for e in one] == [
        [],
        [0],
        [1],
        [0, 1],
        [2],
        [0, 2],
        [1, 2],
        [0, 1, 2],
    ]
    assert sorted(one, key=layout.system.key) == one
    assert [layout.envelopes.envelope(*layout.envelopes.pack(e)) for e in one] == one


class Scribe(Member):
    table: Map[Ref[Member], Annotated[int, Range(0, 10**9)]] = durable(every(0))

    @action
    def publish(self) -> None:
        self.broadcast(Table(self.table))

    @receive
    def on_table(self, m: Table) -> None:
        """Ignore the message."""


class Scribes(Crowds):
    scribes: Cluster[Scribe] = cluster(2)


def test_a_wide_message_takes_several_words_which_keep_the_order_of_envelopes() -> None:
    layout = layout_of(Scribes())
    envelopes, refs = layout.envelopes, layout.system.refs
    tables = (Table(Map(dict(zip(refs, values, strict=True)))) for values in product((0, 10**9), repeat=len(refs)))
    sent = [Envelope(refs[3], refs[4], message) for message in (Crowd(frozenset(refs[:2])), *tables)]
    assert envelopes.words == 4
    assert [envelopes.envelope(*envelopes.pack(envelope)) for envelope in sent] == sent
    assert sorted(sent, key=envelopes.pack) == sorted(sent, key=layout.system.key)


class Faulty(Talk):
    faults: Faults = (Crash("top"), Partition(2), Crash(1, of=Server, stays_down=True))


NOBODY: frozenset[Any] = frozenset()
SIDES = (frozenset((C0, S1)), frozenset((C1, S0)))


@pytest.mark.parametrize(
    ("number", "kept", "cells"),
    [
        (0, (2, NOBODY), [2, 0]),
        (1, (2, NOBODY), [2, 0]),
        (1, (1, frozenset(SIDES)), [1, 0b1001]),
        (1, (0, frozenset((frozenset(ENDS), NOBODY))), [0, 0b1111]),
        (2, (0, frozenset((S1,))), [0, 0b1000]),
    ],
)
def test_fault_state_round_trips(number: int, kept: Any, cells: list[int]) -> None:
    layout = layout_of(Faulty())
    fault = layout.faults[number]
    assert fault.base == layout.network.base + layout.network.cells + 2 * number
    assert fault.flatten(kept) == cells
    assert fault.unflatten(cells) == kept
    assert all(lo <= cell <= hi for cell, (lo, hi) in zip(cells, fault.cell_ranges(), strict=True))


def test_crashed_set_takes_bits_only_for_permanent_crashes() -> None:
    ranges = [fault.cell_ranges() for fault in layout_of(Faulty()).faults]
    assert ranges == [[(0, 2), (0, 0)], [(0, 2), (0, 15)], [(0, 1), (0, 15)]]


@pytest.mark.parametrize("faults", [(Partition(),), (Crash(stays_down=True),)])
def test_faults_with_process_sets_reject_more_than_63_processes(
    faults: Faults, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Talk, "faults", faults)
    layout_of(Talk(clients=61))
    with pytest.raises(NoLayout, match="64 processes"):
        layout_of(Talk(clients=62))
