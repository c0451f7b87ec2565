"""The default check finds the deepest bundled bugs by their guarantees alone."""

import pytest

from quorate.checker import check_for
from quorate.checker.core.runs import Walks
from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties
from quorate.models.mutants import MUTANTS

from ..tiers import thin
from .plans import keep_only


@thin("raft-loses-old-entries")
@pytest.mark.parametrize(
    "name",
    [
        "raft-loses-old-entries",
        "raft-membership-changes-at-once",
        "raft-clocks-drift",
        "raft-stands-by-nobody",
        "raft-counts-earlier-round",
        "zab-compares-zxids",
    ],
)
def test_a_guarantee_is_violated(name, monkeypatch):
    if name == "raft-membership-changes-at-once":  # the walks find it, and the searches beside them take twice as long
        keep_only(monkeypatch, lambda run: isinstance(run, Walks), walks_far=True)
    protocol = MUTANTS[name].protocol()
    guarantees = [each.name for each in properties(System(protocol).shape) if not (each.is_rule or each.lemma)]
    assert check_for(protocol, properties=guarantees).violation.name in guarantees
