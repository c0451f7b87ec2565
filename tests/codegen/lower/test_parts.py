"""Code that packs a state part by part takes the steps of the reference engine."""

import tempfile
from random import Random

import pytest
from hypothesis import given

from quorate.checker.codegen.lower import parts
from quorate.checker.codegen.lower.code import lower_model

from ...examples import examples
from ...reference.wide import wide_protocols
from ...support.generated_protocols import protocol_of
from ...support.network_models import FAULTS, build_protocol
from ...tiers import thin
from .harness import LoweringHarness


class BriefHarness(LoweringHarness):
    def _lower(self, slots, walks):
        return lower_model(self.program, self.system, self.evaluator, slots=slots, walks=walks, brief=True)


def compare(protocol, *, walks):
    harness = BriefHarness(protocol, walks=walks)
    for state in (*harness.reached(30), *harness.walk(Random(0), 60)):
        harness.check(state)
    assert harness.compared > len(harness.asked)
    return harness.code.text


@thin("*-Fifo*-Crash(times=2),", sample=2)
@pytest.mark.parametrize("faults", FAULTS)
@pytest.mark.parametrize("network", ["MessageSet()", "Bag(capacity=3)", "Fifo(capacity=2)"])
@pytest.mark.parametrize("walks", [False, True], ids=["search", "walks"])
def test_steps_match_reference(walks, network, faults, monkeypatch, tmp_path):
    monkeypatch.setattr(parts, "MIN_ROLLED_CELLS", 0)
    text = compare(build_protocol(tmp_path, network, faults, "sent"), walks=walks)
    assert "def repack(" in text
    assert ("for queue in range" in text) == network.startswith("Fifo")


@pytest.mark.parametrize("walks", [False, True], ids=["search", "walks"])
def test_many_processes_form_one_part(walks, monkeypatch, tmp_path):
    monkeypatch.setattr(parts, "MAX_PROCESS_PARTS", 1)
    compare(build_protocol(tmp_path, "Bag(capacity=3)", "Crash(times=1),", "plain"), walks=walks)


def test_a_part_that_is_left_out_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(parts.Parts, "mask_of_step", lambda _, process: f"(1 << {process})")
    with pytest.raises(AssertionError):
        compare(build_protocol(tmp_path, "Bag(capacity=3)", "", "plain"), walks=True)


@examples(30)
@given(wide_protocols())
def test_generated_protocols_match_reference(drawn):
    with tempfile.TemporaryDirectory() as folder:
        harness = BriefHarness(protocol_of(drawn, folder))
        for state in harness.reached(40):
            harness.check(state)
    assert not harness.asked
