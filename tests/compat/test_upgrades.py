"""A trace that a release saved is still fixed after quorate has rewritten its property, and only then.

If the first test fails after a change to a bundled property, run `python -m tests.compat.upgrades`.
"""

import pytest

from quorate.checker import replay
from quorate.checker.definitions import upgrades
from quorate.models.paxos.multi_paxos import MultiPaxos
from quorate.models.raft import Log, Raft, Server
from quorate.models.registers.chain import Chain
from quorate.traces import Replay

from .record import HERE

FIXES = {
    "rewritten-properties/raft-votes-for-less": Raft,
    "rewritten-properties/raft-forgets-what-it-confirmed": Raft,
    "rewritten-properties/multi-paxos-forgets-own-vote": MultiPaxos,
    "register-history/chain-reads-anywhere": Chain,
}


def replay_stored(name, model):
    return replay(HERE / f"releases/{name}.json", model)


@pytest.mark.parametrize("name", FIXES)
def test_the_trace_is_fixed_without_a_warning(name):
    replayed = replay_stored(name, FIXES[name])
    assert (replayed.outcome, replayed.warnings) == (Replay.FIXED, ())


def test_the_table_is_what_clears_the_rewrite(monkeypatch):
    monkeypatch.setattr(upgrades, "_read_table", dict)
    assert replay_stored("rewritten-properties/raft-votes-for-less", Raft).outcome is Replay.INCONCLUSIVE


class HidesItsLog(Server):
    def logged_entries(self) -> Log:
        return self.log[:0]


def test_a_further_edit_of_the_property_is_noticed():
    replayed = replay_stored("rewritten-properties/raft-votes-for-less", Raft.with_process(HidesItsLog))
    assert replayed.outcome in (Replay.INCONCLUSIVE, Replay.STALE)
