"""An oracle for the order analysis, which runs a protocol with symmetry and in other orders."""

from __future__ import annotations

import itertools
import sys

from quorate.checker.core import Options, Problem, Symmetry, symmetry_of
from quorate.checker.core.symmetry.permutations import StatePermutation
from quorate.checker.engines.reference import ReferenceExplorer
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.models.language import ModelError, Protocol

from ..reference.orders import Drawing
from .generated_protocols import protocol_of


class Explored:
    """The state space and findings of a protocol."""

    def __init__(self, protocol: Protocol, asymmetric: frozenset[str], symmetric: bool) -> None:
        self.system = System(protocol)
        self.symmetry = symmetry_of(self.system, asymmetric, symmetric)
        explorer = ReferenceExplorer(
            Problem(self.system, PropertyEvaluator(self.system), self.symmetry), Options(go_on=True)
        )
        assert explorer.run() == ""
        self.states = frozenset(explorer.parents)
        self.findings = sorted((finding.kind, finding.name) for finding in explorer.findings)

    def shared(self) -> set[str]:
        """Return the shared fields of all states, in a form independent of set order."""
        fields = self.system.shape.fields
        return {repr([f.domain.code(v) for f, v in zip(fields, s.shared, strict=True)]) for s in self.states}


def assert_closed(plain: Explored, symmetry: Symmetry) -> None:
    """Assert that the state space is closed under permutation."""
    pairs = (pair for orbit in symmetry.orbits for pair in itertools.pairwise(orbit.members))
    for one, other in pairs:
        image = StatePermutation(plain.system, {one: other, other: one})
        assert {image.of(state) for state in plain.states} == plain.states


def assert_same_in_any_order(drawn: Drawing, plain: Explored, folder: str) -> None:
    """Assert that the state space is the same for every iteration order of a set of colours."""
    for places in itertools.permutations(range(3)):
        protocol = protocol_of(drawn, folder)
        colours = vars(sys.modules[type(protocol).__module__])["Colour"]
        # A small set iterates in hash order.
        colours.__hash__ = lambda colour, places=places: places[colour.value]
        other = Explored(protocol, frozenset(), False)
        assert (other.findings, other.shared()) == (plain.findings, plain.shared())


def classify(drawn: Drawing, folder: str) -> str:
    """Return the front end's classification of a protocol, after confirming it by search."""
    protocol = protocol_of(drawn, folder)
    try:
        asymmetric = compile_model(protocol).asymmetric
    except ModelError as refused:
        return refused.code
    plain, merged = Explored(protocol, asymmetric, False), Explored(protocol, asymmetric, True)
    assert merged.findings == plain.findings
    assert merged.states == frozenset(map(merged.symmetry.canonical, plain.states))
    assert_closed(plain, merged.symmetry)
    if drawn.kind.item == "Colour":
        assert_same_in_any_order(drawn, plain, folder)
    return "free" if merged.symmetry.orbits or drawn.kind.item == "Colour" else "asymmetric"
