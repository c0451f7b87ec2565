"""Differential tests of random expressions in steps and properties, including their failures."""

from pathlib import Path
from random import Random

import pytest

from ...ir.random_expressions import draw
from ...tiers import thin
from .harness import check_probes

OUT = {"int": "whole", "bool": "flag", "set": "known", "seq": "items", "map": "wide", "optional": "vote"}
MODEL = """
Small = Annotated[int, Range(0, 3)]
Wide = Annotated[int, Range(-100, 100)]


class Node(Process):
    turn: Annotated[int, Range(0, TURNS)] = durable(0)
    n: Small = durable(0)
    k: Small = durable(0)
    flag: bool = durable(False)
    friend_or_none: Ref[Node] | None = durable(None)
    vote: Ref[Node] | None = durable(None)
    known: frozenset[Ref[Node]] = durable(frozenset())
    path: Annotated[tuple[Small, ...], AtMost(3)] = durable(())
    scores: Map[Ref[Node], Small] = durable(every(0))
    whole: Wide = durable(0)
    items: Annotated[tuple[Wide, ...], AtMost(6)] = durable(())
    wide: Map[Ref[Node], Wide] = durable(every(0))

    @property
    def friend(self) -> Ref[Node]:
        return self.id if self.friend_or_none is None else self.friend_or_none

    PROBES

class Drawn(Protocol):
    nodes: Cluster[Node] = cluster(3)
"""
INVARIANT = """
    @invariant
    def claimed_{number}(self) -> bool:
        return all(n.claim_{number}() for n in self.nodes)
"""
PREDICATE = """
    def claim_{number}(self) -> bool:
        return {text}
"""


def with_invariants(rng: Random, count: int) -> str:
    """Return model source with `count` random invariants."""
    model = MODEL
    for number in range(count):
        kind = rng.choice(sorted(OUT))
        text = f"{draw(rng, kind, 2)} == {draw(rng, kind, 2)}"
        question = PREDICATE.format(number=number, text=text)
        model = model.replace("\n    PROBES", f"{question}\n    PROBES") + INVARIANT.format(number=number)
    return model


@thin(sample=10)
@pytest.mark.parametrize("seed", range(40))
def test_random_expressions_match_reference(seed: int, tmp_path: Path) -> None:
    rng = Random(seed)
    kinds = rng.choices(sorted(OUT), k=8)
    probes = [f"self.{OUT[kind]} = {draw(rng, kind, 3)}" for kind in kinds]
    harness = check_probes(tmp_path, with_invariants(rng, 8), probes, 4, seed)
    assert len(harness.asked) <= 4
