"""Record unions and message subclasses in unbounded proofs, traces and the network reduction."""

from __future__ import annotations

import pytest

from quorate.checker import Answer, check, prove
from quorate.checker.codegen.layout.domains import rep_for_domain
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.formulas.skeletons import enumerate_domain
from quorate.checker.engines.symbolic.formulas.unions import split_variants
from quorate.checker.frontend import compile_model
from quorate.checker.ir import parts
from quorate.checker.reduction.network_reads import find_network_reads
from quorate.checker.semantics import System
from quorate.models.language import MessageSet, invariant
from quorate.traces.display.encoded_values import format_encoded
from quorate.traces.errors import TraceError
from quorate.traces.export.itf import to_itf
from quorate.traces.stored.values import decode, encode, matches_domain

from .unions import Annex, Annexed, Board, Call, Halt, Note, Offer, Vote

NOTES = System(Board()).shape.resolver.domain(Note)


@pytest.mark.parametrize(
    ("name", "answer"), [("votes_were_called", Answer.PROVED), ("first_round", Answer.NOT_INDUCTIVE)]
)
def test_unbounded_proof_over_a_union(name: str, answer: Answer) -> None:
    assert prove(Board(), [name], (), unbounded=["rounds"], jobs=1).answer is answer


def test_unbounded_set_covers_every_union_member() -> None:
    setting = EncodingContext(compile_model(Board), Board().parameters, frozenset({"rounds"}))
    (note,) = parts(setting.program.shared[0].type)
    assert [list(split_variants(each.item, note)) for each in enumerate_domain(setting, note)] == [
        [Call],
        [Halt],
        [Vote],
        [Vote],
    ]


def test_proof_includes_message_subclasses() -> None:
    protocol = Annexed.with_network(MessageSet())()
    assert prove(protocol, ["offers_are_low"], (), unbounded=["rounds"], jobs=1).answer is Answer.NOT_INDUCTIVE


def test_subclasses_of_an_observed_message_are_observed() -> None:
    assert find_network_reads(compile_model(Annexed), ["offers_are_low"])[:2] == (frozenset({Offer, Annex}), "")


def test_values_indices_and_cells_have_the_same_order() -> None:
    rep, notes = rep_for_domain(NOTES, ()), list(NOTES.values())
    assert [rep.index(rep.flatten(note)) for note in notes] == list(range(2 + 1 + 4))
    assert notes == sorted(notes, key=rep.flatten) == sorted(notes, key=NOTES.code) == sorted(notes, key=NOTES.key)


def test_a_trace_names_the_class() -> None:
    assert all(decode(NOTES, encode(NOTES, note), "") == note for note in NOTES.values())
    assert format_encoded(encode(NOTES, Call(2))) == "Call(round=2)"
    assert to_itf(NOTES, Call(2)) == {"tag": "Call", "value": {"round": {"#bigint": "2"}}}
    assert matches_domain(NOTES, {"type": "Vote", "fields": {"round": 1}})
    with pytest.raises(TraceError, match=r"Call.*Halt.*Vote"):
        decode(NOTES, {"type": "Offer", "fields": {"round": 1}}, "")


def test_explanation_omits_class_names_from_bindings() -> None:
    (found,) = check(Board(), properties=["first_round"], engine="reference", exactly=True).violations
    assert [reason.bindings for reason in found.trace.why] == [(("m", "Call(round=2)"),)]


USUAL = Annex(1, Halt())


def is_bare(m: Offer = USUAL) -> bool:
    return not isinstance(m, Annex)


class Defaulting(Board):
    @invariant
    def usually_bare(self) -> bool:
        return is_bare()


def test_a_default_keeps_its_own_class() -> None:
    assert prove(Defaulting(), ["usually_bare"], (), jobs=1).answer is Answer.NOT_INDUCTIVE
