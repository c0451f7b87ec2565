"""The argument for commit safety on generated logs, and hinted proofs on generated models."""

from collections import Counter

import pytest

from quorate.checker.engines.symbolic.solving import houdini
from quorate.checker.pipeline.proving import induction

from ....budgets import AMPLE
from .. import proof_modes
from ..comparison import compare
from ..models.generator import generate as generate_general
from .generator import generate

LATE_BUG = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *


class Model(Protocol):
    top: int = 1
    count: Annotated[int, Range(0, "top")] = shared(0)

    @action
    def step(self) -> None:
        self.count += 1

    @invariant
    def low(self) -> bool:
        return self.count < 2
"""


def run(sources, mode, folder):
    counts = Counter()
    for seed, source in enumerate(sources):
        comparison = compare(source, seed, [mode], folder)
        for failure in comparison.failures:
            pytest.fail(f"{failure.kind}\n{failure.details}\n{failure.source}")
        counts += comparison.counts
    return counts


def test_the_oracle_and_the_product_agree_on_generated_logs(tmp_path):
    counts = run(map(generate, range(6)), "exactly", tmp_path)
    assert counts["exactly: holds"] >= 2, counts


def test_hinted_proofs_match_the_oracle(monkeypatch, tmp_path):
    monkeypatch.setattr(proof_modes, "PROOF_SECONDS", AMPLE)
    counts = run([LATE_BUG, *map(generate_general, range(3))], "prove-hinted", tmp_path)
    assert counts["prove-hinted: violated"], counts


def test_the_fuzzer_notices_an_answer_that_outlives_its_lemma(monkeypatch, tmp_path):
    monkeypatch.setattr(houdini, "_stands_without", lambda outcome, dropped: outcome.needs is not None)
    monkeypatch.setattr(induction.ProofAttempt, "_validate", lambda attempt, proof: proof)
    monkeypatch.setattr(proof_modes, "PROOF_SECONDS", AMPLE)
    monkeypatch.setattr("quorate.checker.pipeline.proving.search.ViolationSearch.quick", None)
    failures = compare(LATE_BUG, 0, ["prove-hinted"], tmp_path).failures
    assert [failure.what for failure in failures] == ["false proof, misses a violation"]
