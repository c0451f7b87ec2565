"""Bundled protocols either stay correct with larger parameters or reject them."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from quorate.checker import simulate
from quorate.checker.loading import bundled
from quorate.checker.semantics import Outcome, PropertyEvaluator, System
from quorate.models.language import ModelError, Protocol

from ..tiers import thin

MODELS = tuple(bundled.everything())
EXCLUDED_MODELS = ("toys:ToyPaxos", "toys:ToyRaft", "die_hard")
"""Models that are incorrect by design."""
CLUSTERS = tuple(each for each in MODELS if each.name not in EXCLUDED_MODELS and each.model._clusters)


def increment_parameters(protocol: Protocol, **more: int) -> Protocol | None:
    """Return the protocol with incremented parameters, or None if a parameter constraint rejects them."""
    try:
        return protocol.with_parameters(**{name: protocol.parameters[name] + by for name, by in more.items()})
    except ModelError as error:
        if error.code != "does-not-fit":
            raise
        return None


def enlarged_variants(protocol: Protocol) -> Iterator[Protocol]:
    """Yield variants with one cluster enlarged by one or two, or another parameter incremented."""
    for name in (name for name, value in protocol.parameters.items() if type(value) is int):
        for by in (1, 2) if name in type(protocol)._clusters else (1,):
            found = increment_parameters(protocol, **{name: by})
            yield from () if found is None else (found,)


def initial_violations(protocol: Protocol) -> set[str]:
    """Return the properties that an initial state violates."""
    system = System(protocol)
    evaluator = PropertyEvaluator(system)
    states = (tried.state for _, tried in system.initial() if isinstance(tried, Outcome))
    return {each.name for state in states for each in evaluator.broken(state)}


@thin(sample=12)
@pytest.mark.parametrize("model", MODELS, ids=lambda m: m.name)
def test_enlarged_protocol_has_valid_initial_states(model: bundled.BundledModel) -> None:
    for protocol in enlarged_variants(model.model()):
        assert not initial_violations(protocol), protocol.parameters


@thin(sample=1)
@pytest.mark.parametrize("model", CLUSTERS, ids=lambda m: m.name)
def test_simulation_with_larger_clusters_finds_no_violation(model: bundled.BundledModel) -> None:
    protocol = model.model()
    for name in model.model._clusters:
        if (model.name, name) != ("kafka", "controllers"):  # test_kafka.py shows that a second one loses data
            protocol = increment_parameters(protocol, **{name: 1}) or protocol
    found = simulate(protocol, walks=500, steps=60, threads=1).violation
    assert found is None, f"{found.name} is violated with {protocol.parameters}"
