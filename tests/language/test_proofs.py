"""Default proofs, proof classes and generated lemmas."""

from __future__ import annotations

import pickle
from typing import Annotated

import pytest

from quorate.checker import Verdict, check
from quorate.checker.frontend import compile_model
from quorate.checker.loading.model import load
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    assume,
    cluster,
    constraint,
    default_proof,
    durable,
    eventually,
    follows_from,
    ghost,
    history,
    invariant,
    lemma,
    proof_ghosts,
    proof_of,
    require,
    shared,
    with_lemmas,
)
from quorate.models.language.proofs import declared_proof, proof_classes, with_proof

from .errors import raises_code

Count = Annotated[int, Range(0, "top")]


class Node(Process):
    count: Count = durable(0)

    @action
    def step(self) -> None:
        self.count += 1

    @action
    def reset(self) -> None:
        require(self.count > 0)
        self.count = 0


class Eager(Node):
    def step(self) -> None:
        self.count += 2


@default_proof("natural", unbounded=["top"])
class Counters(Protocol):
    top: int = 2
    nodes: Cluster[Node] = cluster(1)

    @invariant
    def natural(self) -> bool:
        return all(n.count >= 0 for n in self.nodes)

    @invariant
    def other(self) -> bool:
        return len(self.nodes) > 0


@proof_of("natural")
class Seen(Counters):
    seen: frozenset[tuple[Ref[Node], Count]] = ghost(frozenset())

    @history
    def record(self, before: Seen) -> None:
        self.seen |= frozenset((n.id, n.count) for n in self.nodes)

    @lemma
    def recorded(self) -> bool:
        return all(n.count == 0 or (n.id, n.count) in self.seen for n in self.nodes)


@proof_of("other")
class Later(Seen):
    @lemma
    @follows_from("recorded")
    def anything_seen(self) -> bool:
        return all(n.count == 0 or len(self.seen) > 0 for n in self.nodes)


def extended(cls: type[Protocol], *names: str) -> type[Protocol]:
    for proof in proof_classes(cls, names):
        cls = with_proof(cls, proof)
    return cls


def test_a_default_proof_is_inherited_and_can_be_replaced() -> None:
    @default_proof("other")
    class Replaced(Counters):
        pass

    assert vars(declared_proof(Counters.with_process(Eager))) == {"invariants": ("natural",), "unbounded": ("top",)}
    assert vars(declared_proof(Replaced)) == {"invariants": ("other",), "unbounded": ()}
    with raises_code("bad-proof", "tops"):
        default_proof("natural", unbounded=["tops"])(Replaced)
    with raises_code("bad-proof"):
        default_proof(Replaced)
    for decorator in (default_proof, proof_of):
        with raises_code("unknown-property", "naturel"):
            decorator("naturel")(Replaced)


def test_only_the_requested_proof_classes_and_their_bases_apply() -> None:
    assert proof_classes(Counters, ["natural"]) == (Seen,)
    assert proof_classes(Counters, ["other"]) == proof_classes(Counters, ["anything_seen"]) == (Seen, Later)
    assert proof_classes(Counters, ["unknown"]) == ()
    assert proof_classes(Seen) == proof_classes(extended(Counters, "natural")) == (Later,)


@pytest.mark.parametrize("model", [Counters, Counters.with_process(Eager)])
def test_proof_classes_extend_a_model_without_changing_it(model: type[Protocol]) -> None:
    cls = extended(model, "other")
    assert cls is extended(model, "other") is type(pickle.loads(pickle.dumps(cls())))
    assert cls.__name__ == model.__name__
    assert (proof_ghosts(cls), proof_ghosts(Later), proof_ghosts(model)) == ({"seen"}, {"seen"}, set())
    lemmas = compile_model(cls).lemmas
    assert [(each.name, each.premises) for each in lemmas] == [("recorded", ()), ("anything_seen", ("recorded",))]
    with_ghosts = check(cls(top=2), properties=["recorded", "anything_seen"], engine="reference", exactly=True)
    assert with_ghosts.verdict is Verdict.HOLDS
    assert check(model(top=2), engine="reference", exactly=True).distinct_states < with_ghosts.distinct_states


def test_a_proof_never_replaces_a_member_of_the_model() -> None:
    class Clashes(Counters):
        def recorded(self) -> bool:
            return True

    with raises_code("proof-name-clash", "recorded"):
        extended(Clashes, "natural")
    with raises_code("proof-name-clash", "natural"):
        with_lemmas(Counters, "@lemma\ndef natural(self) -> bool:\n    return True", {})


@pytest.mark.parametrize(
    "body",
    [
        {"natural": lambda self: True},
        {"__init__": lambda self: None},
        {"top": 3},
        {"more": 3, "__annotations__": {"more": int}},
        {"__annotations__": {"nodes": Cluster[Eager]}},
        {"network": Bag()},
        {"faults": ()},
        {"lemmas": ()},
        {"flag": shared(False)},
        *({"added": role(lambda self: True)} for role in (action, assume, constraint, invariant, eventually)),
    ],
)
def test_a_proof_class_cannot_change_the_model(body: dict[str, object]) -> None:
    with raises_code("bad-proof"):
        proof_of("natural")(type("Changes", (Counters,), body))
    assert proof_classes(Counters) == (Seen, Later)


def test_generated_lemmas_compile_run_and_pickle() -> None:
    source = """
        moved: frozenset[Which] = ghost(frozenset())

        @history
        def note(self, before: Counters) -> None:
            self.moved |= frozenset(n.id for n in self.nodes if n.count > 0)

        @lemma
        def nobody_moves(self) -> bool:
            return len(self.moved) == 0
    """
    cls = with_lemmas(Counters, source, {"Which": Ref[Node]})
    assert cls is type(pickle.loads(pickle.dumps(cls())))
    assert proof_ghosts(cls) == {"moved"}
    assert compile_model(cls).lemmas[0].place.source().strip() == "def nobody_moves(self) -> bool:"
    assert check(cls(top=2), properties=["nobody_moves"], engine="reference", exactly=True).violation.trace.length == 1
    for invalid in ("def (", "@action\ndef go(self) -> None:\n    pass", "@unknown\ndef go(self): pass"):
        with raises_code("bad-proof"):
            with_lemmas(Counters, invalid, {})


def test_a_file_with_proof_classes_loads_as_its_model() -> None:
    assert load(f"{__name__}:Seen").model is Seen
    assert load(__file__).model.__name__ == "Counters"
