"""The reported durability bugs are short to write, and their fixes hold under the same faults."""

from __future__ import annotations

import ast
import inspect
from typing import Annotated

import pytest

from quorate.checker import Verdict, check
from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties
from quorate.models.kafka import Broker, ExpandIsr, Fetch, Role
from quorate.models.language import (
    Cluster,
    Map,
    Range,
    Ref,
    cluster,
    durable,
    every,
    message,
    present,
    receive,
    require,
    sync,
    volatile,
)
from quorate.models.mutants import MUTANTS
from quorate.models.mutants.kafka import FencingController, StaleIsrExpansion
from quorate.models.mutants.raft_fsync import SavesCommitFirst
from quorate.models.mutants.raft_replaced import ReplacedServer, ReusesServerId
from quorate.models.mutants.raft_state_machine import KeepsSpareSnapshot
from quorate.models.raft import AppendEntries, Term
from quorate.models.raft.compaction import InstallSnapshot
from quorate.models.raft.fsync import FsyncRaft
from quorate.models.raft.state_machine import MachineRaft


def code_lines(cls):
    """Return the number of non-blank lines of a class, without its docstring and the decorators that register it."""
    source = inspect.getsource(cls)
    (node,) = ast.parse(source).body
    return 1 + sum(map(bool, source.splitlines()[node.body[0].end_lineno :]))


@pytest.mark.parametrize(
    "classes",
    [(SavesCommitFirst,), (FencingController, StaleIsrExpansion), (ReplacedServer, ReusesServerId)],
    ids=lambda classes: classes[-1].__name__,
)
def test_reported_bug_takes_at_most_fifteen_lines(classes):
    assert sum(map(code_lines, classes)) <= 15


@pytest.mark.parametrize(
    "name", ["raft-votes-before-sync", "raft-confirms-before-sync", "raft-reused-server-id", "raft-spare-snapshot-gap"]
)
def test_bug_breaks_a_guarantee(name):
    known = MUTANTS[name]
    assert not next(each for each in properties(System(known.instance()).shape) if each.name == known.breaks).is_rule


class SavesEntriesFirst(SavesCommitFirst):
    def accept(self, m: AppendEntries) -> None:
        self.merge(m)
        sync(self)
        self.follow_commit(m)


class DeletesSpare(KeepsSpareSnapshot):
    def install(self, m: InstallSnapshot) -> None:
        super().install(m)
        self.spare = ()


class RetiredServer(ReplacedServer):
    """The removed ID is never used again, so no message reaches the empty machine."""

    def observe(self, term: Term) -> None:
        require(not self.is_replaced)
        super().observe(term)


BrokerEpoch = Annotated[int, Range(0, "registrations")]


@message
class Registered:
    broker_epoch: BrokerEpoch


@message
class FetchAs(Fetch):
    broker_epoch: BrokerEpoch


@message
class ExpandIsrAs(ExpandIsr):
    broker_epoch: BrokerEpoch


class NumberingController(FencingController):
    """KIP-903: each registration has a number, and a request to expand the ISR must name the latest."""

    broker_epochs: Map[Ref[Broker], BrokerEpoch] = durable(every(0))

    def fence_or_register(self, broker: Ref[Broker]) -> None:
        super().fence_or_register(broker)
        if broker not in self.fenced:
            self.broker_epochs |= {broker: self.broker_epochs[broker] + 1}
            self.send(broker, Registered(self.broker_epochs[broker]))

    def on_expand_isr(self, m: ExpandIsr | ExpandIsrAs) -> None:
        if isinstance(m, ExpandIsrAs) and m.broker_epoch == self.broker_epochs[m.follower]:
            super().on_expand_isr(m)


class NumberedBroker(Broker):
    broker_epoch: BrokerEpoch = volatile(0)

    @receive
    def on_registered(self, m: Registered) -> None:
        self.broker_epoch = max(self.broker_epoch, m.broker_epoch)

    def fetch(self) -> None:
        require(self.role is Role.FOLLOWER)
        self.send(present(self.leader), FetchAs(self.epoch, len(self.log), self.broker_epoch))

    def on_fetch(self, m: Fetch | FetchAs, sender: Ref[Broker]) -> None:
        super().on_fetch(m, sender)

    def expand_isr(self, m: Fetch, follower: Ref[Broker]) -> None:
        assert isinstance(m, FetchAs)
        self.broadcast(ExpandIsrAs(self.epoch, follower, m.broker_epoch), to=NumberingController)


class NumberedKafka(StaleIsrExpansion):
    controllers: Cluster[NumberingController] = cluster(1)
    brokers: Cluster[NumberedBroker] = cluster(2)
    registrations: int = 1


FIXES = {
    "raft-commit-saved-before-entries": (FsyncRaft.with_process(SavesEntriesFirst), "on_append_entries (interrupted)"),
    "raft-spare-snapshot-gap": (MachineRaft.with_process(DeletesSpare), "on_install_snapshot"),
    "raft-reused-server-id": (ReusesServerId.with_process(RetiredServer), "lost_disk"),
    "kafka-stale-isr-expansion": (NumberedKafka, "lost_disk"),
}
"""For each bug: the corrected model, and a step that must still be possible."""


@pytest.mark.slow
@pytest.mark.parametrize("name", FIXES)
def test_fix_holds_at_the_bounds_of_the_bug(name):
    model, step = FIXES[name]
    result = check(model(**MUTANTS[name].parameters), exactly=True, symmetry=True)
    assert result.verdict is Verdict.HOLDS
    assert any(count for title, count in result.actions.items() if title.endswith(step))
