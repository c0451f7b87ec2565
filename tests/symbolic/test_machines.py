"""Proofs and bounded model checking of random machines agree with a brute-force oracle."""

from __future__ import annotations

import pytest
from hypothesis import given

from quorate.checker import Answer, bmc, prove
from quorate.traces import verify

from ..examples import examples
from ..tiers import thin
from .machines import Machine, machines


@thin("2")
@pytest.mark.parametrize("k", [1, 2, 3])
@given(machine=machines())
@examples(12)
def test_k_induction_matches_brute_force(machine: Machine, k: int, tmp_path_factory: pytest.TempPathFactory) -> None:
    protocol = machine.protocol(tmp_path_factory.mktemp("machine"))
    for name in ("holds", "steps"):
        proof = prove(protocol, [name], k=k, jobs=1, infer=False)
        assert (proof.answer is Answer.PROVED) == machine.is_inductive(name, k)
        assert proof.answer is not Answer.PROVED or machine.is_true(name)
        for failed in proof.failures:
            assert failed.trace
            verify(failed.trace)


@given(machine=machines())
@examples(12)
def test_bmc_finds_the_shortest_violation(machine: Machine, tmp_path_factory: pytest.TempPathFactory) -> None:
    protocol = machine.protocol(tmp_path_factory.mktemp("machine"))
    for name in ("holds", "steps"):
        found = bmc(protocol, 6, properties=[name]).violation
        assert (found is None) == machine.is_true(name)
        if found and found.length:
            assert not bmc(protocol, found.length - 1, properties=[name]).violations
