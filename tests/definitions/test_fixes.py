"""The change from a mutant back to its protocol only changes steps, unless its bug lies in a premise or a rule."""

import pytest

from quorate.models.mutants import MUTANTS, STUCK_MUTANTS

from ..compare.pairs import weaker
from ..tiers import thin

ALL = {**MUTANTS, **STUCK_MUTANTS}

WIDER_PREMISES = {
    "hotstuff-too-many-faulty": "lowered f",
    "pbft-too-many-faulty": "lowered f",
    "tendermint-too-many-faulty": "lowered f",
    "kafka-stale-isr-expansion": "the fault lost_disk",
    "raft-reused-server-id": "the fault lost_disk",
    "raft-rejoins-from-backup": "the fault backup",
    "lease-lock-clock-jumps": "no faulty clock",
    "raft-clock-stands-still": "no faulty clock",
    "raft-clocks-drift": "changed assumption",
    "two-phase-commit-blocks": "changed recovery goal",
}
"""These run the correct code under more faults, or ask more of it. To undo that is a weakening, not a fix."""


@thin(sample=1)
@pytest.mark.parametrize("name", [name for name, mutant in ALL.items() if mutant.breaks])
def test_the_fix_of_a_mutant_is_no_weakening(name):
    mutant = ALL[name]
    fixed = mutant.original(**{key: value for key, value in mutant.parameters.items() if hasattr(mutant.original, key)})
    found = weaker(mutant.instance(), fixed)
    if name in WIDER_PREMISES:
        assert WIDER_PREMISES[name] in "; ".join(found)
    else:
        assert found == []
