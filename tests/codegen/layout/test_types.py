"""Representations of IR types."""

from __future__ import annotations

import pytest

from quorate.checker import ir
from quorate.checker.codegen.layout import (
    ArrayRep,
    BitSet,
    MapRep,
    NoLayout,
    OptionalRep,
    ProductRep,
    Rep,
    RepCache,
    Scalar,
    Unit,
)
from quorate.checker.ir.instance import Instance
from quorate.checker.semantics import System
from quorate.models.language import Process, Protocol, Ref, Sent
from quorate.models.raft import Entry, Raft, Role, Server, Value, Vote

from ...programs import compile_once

RAFT = Raft(terms=4, entries=2, values=2)
REFS = System(RAFT).refs

TERM, ANY, TRUTH = Scalar(0, 4), Scalar(None, None), Scalar(0, 1, "bool")
WHO, VALUE = Scalar(0, 2, "identity", REFS), Scalar(0, 1, "symbol", Value)
ENTRY = ir.RecordT(Entry, ("term", "value"), (ir.Int(0, "terms"), ir.SymbolT(Value)))
VOTE = ir.RecordT(Vote, ("term", "granted"), (ir.Int(0, "terms"), ir.Bool()), True)


def instance_of(protocol: Protocol) -> Instance:
    return Instance(compile_once(protocol), protocol.parameters)


EXPECTED_REPS: list[tuple[ir.Type, Rep | None]] = [
    (ir.NoneT(), Unit()),
    (ir.Bool(), TRUTH),
    (ir.Int(), ANY),
    (ir.Int(0, None), ANY),
    (ir.Int(0, "terms"), TERM),
    (ir.Int(-1, "2 * terms + entries"), Scalar(-1, 10)),
    (ir.EnumT(Role), Scalar(0, 2, "enum", Role)),
    (ir.RefT(Server), WHO),
    (ir.RefT(Process), WHO),
    (ir.SymbolT(Value), VALUE),
    (ir.OptionalT(ir.RefT(Server)), OptionalRep(WHO)),
    (ir.TupleT((ir.Int(), ir.Bool())), ProductRep((ANY, TRUTH))),
    (ir.TupleT(()), ProductRep(())),
    (ENTRY, ProductRep((TERM, VALUE), Entry)),
    (ir.SeqT(ENTRY, "entries"), ArrayRep(ProductRep((TERM, VALUE), Entry), 2)),
    (ir.SeqT(ir.Int(), 3), ArrayRep(ANY, 3)),
    (ir.SetT(ir.RefT(Server)), BitSet(WHO)),
    (ir.SetT(ir.SetT(ir.Bool())), BitSet(BitSet(TRUTH))),
    (ir.MapT(ir.RefT(Server), ir.Int()), MapRep(WHO, REFS, ANY)),
    (ir.MapT(ir.Bool(), ir.SeqT(ir.Bool(), 1)), MapRep(TRUTH, (False, True), ArrayRep(TRUTH, 1))),
    (ir.SentT(VOTE), ProductRep((WHO, WHO, ProductRep((TERM, TRUTH), Vote)), Sent)),
    (ir.SetT(ir.SentT(VOTE)), BitSet(ProductRep((WHO, WHO, ProductRep((TERM, TRUTH), Vote)), Sent))),
    (ir.Never(), None),
    (ir.SetT(ir.Never()), None),
    (ir.SetT(ir.Int()), None),
    (ir.SetT(ir.TupleT((ir.Bool(), ir.Int()))), None),
    (ir.SeqT(ir.Bool()), None),
    (ir.MapT(ir.Int(), ir.Bool()), None),
    (ir.TupleT((ir.Bool(), ir.SeqT(ir.Bool()))), None),
    (ir.OptionalT(ir.SeqT(ir.Bool())), None),
    (ir.BagT(ir.Bool()), None),
    (ir.ProcessT((Server,)), None),
    (ir.ProtocolT(Raft), None),
]


@pytest.mark.parametrize(("type_", "rep"), EXPECTED_REPS, ids=lambda one: str(one) if isinstance(one, ir.Type) else "")
def test_type_maps_to_the_expected_representation(type_: ir.Type, rep: Rep | None) -> None:
    reps = RepCache(instance_of(RAFT))
    assert reps.of_type(type_) == rep
    assert reps.of_type(type_) is reps.of_type(type_)


def test_set_of_sent_envelopes_round_trips() -> None:
    rep = RepCache(instance_of(RAFT)).of_type(ir.SetT(ir.SentT(VOTE)))
    assert rep
    sent = frozenset(Sent(REFS[0], to, Vote(3, True)) for to in REFS)
    found = rep.unflatten(rep.flatten(sent))
    assert found == sent
    assert {type(each) for each in found} == {Sent}


def test_map_with_too_many_keys_is_rejected() -> None:
    instance, type_ = instance_of(RAFT), ir.MapT(ir.Int(0, 5000), ir.Bool())
    assert RepCache(instance).of_type(type_) is None  # it is also the type of the entries of a large dict
    with pytest.raises(NoLayout, match=r"(?s)Map.* 4096\b"):
        RepCache(instance).of(instance.domain(type_))


def test_reference_flattens_to_its_process_number() -> None:
    assert WHO.flatten(Ref[Server]("servers", 2)) == [2]
