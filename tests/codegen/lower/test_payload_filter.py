"""The filter of the messages in slots changes no step of a walk."""

from itertools import islice
from random import Random

import pytest
from hypothesis import HealthCheck, Phase, given, settings

from quorate.checker.codegen.layout import network
from quorate.checker.codegen.lower import properties
from quorate.checker.codegen.lower.payload_filter import fill_filter
from quorate.checker.semantics import Outcome

from .harness import LoweringHarness, load
from .quorum_models import Reporting, Voting
from .quorum_sources import sources


@pytest.fixture(autouse=True)
def only_slots(monkeypatch):
    for name in ("MAX_BIT_STORE_SIZE", "BITS_PER_BROADCAST", "MAX_WIDE_BIT_STORE_SIZE"):
        monkeypatch.setattr(network, name, 0)


def compare_steps(protocol, walks):
    """Compare the steps along some walks that never stutter with the reference engine, and return the harness."""
    harness, random = LoweringHarness(protocol, 64, walks=True), Random(0)
    for _ in range(walks):
        state = None
        for _ in range(15):
            successors = [tried.state for _, tried in harness.system.attempts(state) if isinstance(tried, Outcome)]
            if others := [successor for successor in successors if successor != state]:
                state = random.choice(others)
                harness.check(state)
    return harness


@pytest.mark.parametrize("model", [Voting, Reporting])
def test_steps_are_those_of_the_reference_engine(model):
    harness = compare_steps(model(), 10)
    assert harness.compared
    assert "|= 1 << (index & 63)" in harness.code.text


@pytest.mark.parametrize("model", [Voting, Reporting])
def test_the_comparison_notices_a_filter_that_misses_a_message(model, monkeypatch):
    only_clearing = 2  # the lines before those that enter the messages
    monkeypatch.setattr(properties, "fill_filter", lambda context: islice(fill_filter(context), only_clearing))
    with pytest.raises(AssertionError, match="instead of"):
        compare_steps(model(), 10)


@settings(
    max_examples=12,
    deadline=None,
    derandomize=True,
    phases=[Phase.generate],
    suppress_health_check=[HealthCheck.function_scoped_fixture],  # It only sets constants.
)
@given(sources())
def test_so_are_those_of_generated_models(tmp_path_factory, source):
    compare_steps(load(tmp_path_factory.mktemp("drawn"), source.text).Drawn(), 2)
