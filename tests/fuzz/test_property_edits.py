"""A seeded sample of edited properties, and evidence that it notices an unsound proof about them."""

from collections import Counter
from contextlib import suppress
from random import Random
from types import SimpleNamespace

import pytest

from quorate.checker.workflows.compare.implication import refactorings, uninterpreted
from quorate.checker.workflows.compare.implication.queries import Relation
from quorate.models.language import ModelError

from ..tiers import thin
from .differential import MismatchError
from .generator import Generator
from .verdicts.models.generator import generate
from .verdicts.property_edits import judge_property_edits


def write_expression(seed):
    return Generator(Random(seed)).property_program()


WRITERS = {"expressions": write_expression, "protocols": generate}


def run_seeds(family, seeds, folder):
    counts = Counter()
    for seed in seeds:
        with suppress(ModelError):  # the grammar has constructs that the front end refuses
            counts += judge_property_edits(WRITERS[family](seed), lambda module: module.Model(), folder, 6)
    return counts


@thin("expressions-3")
@pytest.mark.parametrize(("family", "models"), [("expressions", 3), ("expressions", 40), ("protocols", 20)])
def test_a_proved_relation_between_properties_holds_in_cpython(family, models, tmp_path):
    counts = run_seeds(family, range(models), tmp_path)
    assert all(counts[outcome] for outcome in ("proved", "proved, and differs", "unproved, and differs")), counts


def share_symbols(monkeypatch):
    monkeypatch.setattr(uninterpreted, "_describe", type)


def reverse_implications(monkeypatch):
    monkeypatch.setattr(refactorings, "Relation", SimpleNamespace(STRONGER=Relation.WEAKER, WEAKER=Relation.STRONGER))


def ignore_loop_bodies(monkeypatch):
    apply = uninterpreted.Symbols.apply

    def apply_to_items(self, key, sort, *operands):
        is_loop = isinstance(key, tuple) and key[0] in ("loop", "loop fails")
        return apply(self, key, sort, *(operands[:1] if is_loop else operands))

    monkeypatch.setattr(uninterpreted.Symbols, "apply", apply_to_items)


@pytest.mark.parametrize(("plant", "seed"), [(share_symbols, 13), (reverse_implications, 2), (ignore_loop_bodies, 0)])
def test_an_unsound_proof_is_noticed(plant, seed, monkeypatch, tmp_path):
    plant(monkeypatch)
    with pytest.raises(MismatchError, match="wrongly proved"):
        run_seeds("expressions", [seed], tmp_path)
