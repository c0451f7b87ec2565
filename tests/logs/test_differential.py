"""Trace validation against a brute-force oracle that tracks sets of reference states."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ..support.log_oracle import NETWORKS, oracle, random_log, reference
from .helpers import first_rejected, outcome, split


@pytest.mark.parametrize("network", NETWORKS, ids=str)
@settings(max_examples=20, derandomize=True, deadline=None)
@given(seed=st.integers(0, 2**32))
def test_rejects_exactly_where_the_reference_engine_does(network, seed):
    system = reference(network)
    events = random_log(system, seed)
    expected = oracle(system, events)
    assert first_rejected(system.protocol, events) == expected
    if expected is None:
        # Another interleaving of the same logs may violate the invariant.
        assert outcome(system.protocol, *split(events), properties=False) in ("accepted", "inconclusive")
