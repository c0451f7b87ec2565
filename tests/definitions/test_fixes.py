"""The change from a mutant back to its protocol alters no property's own code, unless the bug lies in a premise."""

import pytest

from quorate.checker.definitions.parts import list_changes
from quorate.checker.workflows.compare.definitions import judge_definitions
from quorate.checker.workflows.compare.implication.answers import Answer
from quorate.checker.workflows.compare.premises import list_narrower_premises
from quorate.models.mutants import MUTANTS, STUCK_MUTANTS

from ..compare.pairs import make_pair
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
    "paxos-forgets-ballot-and-promises-again": "a repeated message can end a stall",
    "two-phase-commit-blocks": "changed recovery goal",
}
"""These run the correct code under more faults, or ask more of it. To undo that is a weakening, not a fix."""

MOVED_RESPONSES = {"abd-only-reads": "changed property linearizable_register (through what clients.on_newest records)"}
"""The fix of these answers a client in another step. A call of `respond` is a part of the property."""


def list_weaker_definitions(pair):
    """Return those that have not just changed through a rule which they share with the steps."""
    old, new = pair.base.definitions, pair.candidate.definitions
    own = {key for key in (*old.keys, *new.keys) if list_changes(old.get(key), new.get(key), pair.renames).own}
    own |= set(new.keys) - set(old.keys)
    judged = judge_definitions(pair) if own else ()
    return [each.weakening for each in judged if each.key in own and each.decision.answer is not Answer.PROVED]


@thin(sample=1)
@pytest.mark.parametrize("name", [name for name, mutant in ALL.items() if mutant.breaks])
def test_the_fix_of_a_mutant_leaves_its_properties_and_premises(name):
    mutant = ALL[name]
    fixed = mutant.original(**{key: value for key, value in mutant.parameters.items() if hasattr(mutant.original, key)})
    pair = make_pair(mutant.instance(), fixed)
    found = [weakening.text for weakening in (*list_weaker_definitions(pair), *list_narrower_premises(pair))]
    if name in WIDER_PREMISES:
        assert WIDER_PREMISES[name] in "; ".join(found)
    elif name in MOVED_RESPONSES:
        assert MOVED_RESPONSES[name] in found
    else:
        assert found == []
