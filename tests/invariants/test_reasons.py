"""A violation of a bundled property names the processes and values involved."""

from __future__ import annotations

import pytest

from quorate.checker import check
from quorate.models.mutants import MUTANTS

from ..tiers import thin

CASES = [
    ("paxos-rounds-down", "agreement", {"value": "Value[0]", "another": "Value[1]"}),
    ("paxos-proposes-own", "proposals_safe", {"proposal": "Vote(ballot=1, value=Value[1])", "ballot": "0"}),
    ("raft-votes-for-any-log", "leader_completeness", {"leader": "servers[1]", "term": "2", "log": "[]"}),
    ("raft-reads-anywhere", "read_current", {"reader": "servers[1]", "committed": "1", "returned": "0"}),
    ("raft-leads-with-old-votes", "elected_by_quorum", {"_voters(after, new)": "{servers[0]}"}),
]


@thin(sample=1)
@pytest.mark.parametrize(("mutant", "name", "bindings"), CASES, ids=[name for _, name, _ in CASES])
def test_violation_names_the_offending_values(mutant: str, name: str, bindings: dict[str, str]) -> None:
    result = check(MUTANTS[mutant].instance(), properties=[name], symmetry=True, exactly=True)
    assert result.violation
    assert bindings.items() <= dict(result.violation.trace.why[0].bindings).items()
