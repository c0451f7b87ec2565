"""Differential tests of each expression form on random values, including failures."""

from pathlib import Path
from random import Random

import pytest

from .harness import HEAD, LoweringHarness, check_probes, load, with_turn
from .probes import MAY_FALL_BACK, MODEL, PROBES

PREDICATE = """
    def claim_{number}(self) -> bool:
        return self.turn != {number} or self.{field} == ({text})

"""
INVARIANT = """
    @invariant
    def claimed_{number}(self) -> bool:
        return all({claims} for n in self.nodes)
"""
PREDICATES_PER_INVARIANT = 2
"""Predicates per invariant, to stay within the limit of 60 invariants. Only one is active in each state."""


@pytest.mark.parametrize("group", PROBES)
def test_expressions_in_steps_match_reference(group: str, tmp_path: Path) -> None:
    harness = check_probes(tmp_path, MODEL, PROBES[group], 10)
    assert {PROBES[group][state.processes[0][0]] for state in harness.asked} <= set(MAY_FALL_BACK)


def single_assignments(group: str) -> list[tuple[str, str]]:
    """Return `(field, expression)` for each probe that is a single field assignment."""
    plain = [probe for probe in PROBES[group] if ";" not in probe and probe.startswith("self.") and " = " in probe]
    parts = (probe.removeprefix("self.").split(" = ", 1) for probe in plain)
    return [(field, text) for field, text in parts if field.isidentifier()]


@pytest.mark.parametrize("group", [group for group in PROBES if single_assignments(group)])
def test_expressions_in_properties_match_reference(group: str, tmp_path: Path) -> None:
    model = MODEL.replace("    PROBES\n", "    QUESTIONS\n")
    for number, (field, text) in enumerate(single_assignments(group)):
        asked = PREDICATE.format(number=number, field=field, text=text)
        model = model.replace("    QUESTIONS\n", f"{asked}    QUESTIONS\n")
    claims = len(single_assignments(group))
    for first in range(0, claims, PREDICATES_PER_INVARIANT):
        some = range(first, min(first + PREDICATES_PER_INVARIANT, claims))
        model += INVARIANT.format(number=first, claims=" and ".join(f"n.claim_{number}()" for number in some))
    harness = LoweringHarness(
        load(tmp_path, HEAD + model.replace("    QUESTIONS\n", "").replace("TURNS", str(claims))).Drawn()
    )
    rng = Random(0)
    for turn in range(claims):
        for _ in range(6):
            harness.check_verdict(with_turn(harness, harness.drawn(rng), turn, claims))
    asked_of = {
        " = ".join(("self", *single_assignments(group)[state.processes[0][0]])).replace("self = ", "self.")
        for state in harness.asked
    }
    assert asked_of <= set(MAY_FALL_BACK)
