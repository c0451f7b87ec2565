"""The jobs of a check share one thread fairly, and end when nothing is left to do."""

from collections import Counter
from types import SimpleNamespace

from quorate.checker import Verdict, check, with_node
from quorate.checker.core import Statistics
from quorate.checker.core.runs import Outcome, Run
from quorate.checker.engines.external.activity import Activity
from quorate.checker.engines.external.node_table import BATCH
from quorate.checker.engines.external.walker import Walker
from quorate.checker.strategies import scheduler
from quorate.checker.strategies.external import check as amounts
from quorate.checker.strategies.external.jobs import Selection
from quorate.checker.strategies.schedules import Work, perform_run
from quorate.models.language import (
    Cluster,
    External,
    MessageSet,
    Protocol,
    action,
    cluster,
    durable,
    invariant,
    require,
)
from quorate.models.raft.external import ExternalRaft

from .nodes import RAFT, function


def test_a_job_with_long_turns_gets_fewer(monkeypatch):
    used, seconds = Counter(), {"slow": 10, "quick": 1}
    monkeypatch.setattr(scheduler, "time", SimpleNamespace(monotonic=used.total))

    def perform(run, end):
        while used.total() < 200:
            used[run.purpose] += seconds[run.purpose]
            yield "a report"
        yield Outcome(run)

    def schedule():
        yield [perform_run(Run({}, purpose)) for purpose in seconds]

    with scheduler.Scheduler(0) as turns:
        turns.finish(Work(schedule(), perform, lambda report: False))
    assert used == {"slow": 100, "quick": 100}


def test_walks_pause_and_count_after_each_batch_of_requests():
    protocol = with_node(ExternalRaft, function(RAFT, ('"hidden":', '"no key":')))(terms=9, entries=9)
    with Selection(None, ()).tables(protocol, Activity()) as tables:
        statistics, asked = Statistics(), 0
        for _, _ in zip(Walker(tables, statistics, 0, 120).run(1000), range(10), strict=False):
            assert tables.nodes.transitions - asked < 2 * BATCH
            asked = tables.nodes.transitions
    assert statistics.generated > asked / 2


class Once(External):
    is_done: bool = durable(False)

    @action
    def finish(self) -> None:
        require(not self.is_done)
        self.call("finish")


class Pair(Protocol):
    nodes: Cluster[Once] = cluster(2)
    network = MessageSet()

    @invariant
    def is_boolean(self) -> bool:
        return all(node.is_done in (False, True) for node in self.nodes)


def test_walks_that_can_take_no_step_end_with_the_search(monkeypatch):
    monkeypatch.setattr(amounts, "WALK_STEPS", 10**12)
    monkeypatch.setattr(amounts, "AUDIT_STEPS", 2000)
    node = with_node(Pair, lambda history: {"sent": [], "fields": {"is_done": len(history) > 1}, "hidden": 0})
    result = check(node(), exactly=True, threads=1)
    assert (result.verdict, result.distinct_states) == (Verdict.HOLDS, 4)
    assert any("no message was delivered" in warning for warning in result.warnings)
    assert result.workload.walks < 20_000
