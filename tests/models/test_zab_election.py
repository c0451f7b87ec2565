"""State counts, action coverage and repeated rounds of fast leader election."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check, simulate
from quorate.checker.semantics import Kind, Step
from quorate.invariants import single_leader_per_epoch_ever
from quorate.models.language import Cluster, action, cluster, volatile
from quorate.models.zab.election import Election, Round, Server, State

from .explored import check_size
from .scripts import Script


@pytest.mark.slow
def test_every_action_is_covered() -> None:
    result = check(Election(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings
    assert set(result.cut) == {"timeouts"}


@pytest.mark.slow
def test_state_counts_match_with_one_round() -> None:
    result = check_size(Election, "small", symmetry=False)
    assert result.verdict is Verdict.HOLDS
    assert [warning.split()[0] for warning in result.warnings] == ["servers.time_out"]
    assert (result.distinct_states, result.generated_states, result.depth) == Election.size_named("small").figures


def test_tie_breaking_by_id_disables_symmetry() -> None:
    result = check(Election(timeouts=0), symmetry=True, exactly=True)
    assert result.symmetry == ()
    assert result.distinct_states == check(Election(timeouts=0), exactly=True).distinct_states


def test_single_server_needs_no_notifications() -> None:
    result = check(Election(servers=1), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.actions["servers.on_notification"]


class Run(Script):
    def read(self, receiver: int, sender: int, count: int = 1) -> None:
        """Let a server handle the next notifications of another."""
        link = self.refs[sender], self.refs[receiver]
        for _ in range(count):
            steps = [step for step, _ in self.system.attempts(self.state) if step.envelope]
            self._take(next(step for step in steps if (step.envelope.source, step.envelope.target) == link))


def test_servers_that_go_back_may_elect_a_second_leader_of_a_round() -> None:
    run = Run(Election(servers=3, timeouts=5))
    run.act([0], "start", 1, 0)
    run.act([1, 2], "start", 0, 0)
    run.read(1, 0)
    run.read(2, 0)
    run.act([1, 2], "decide")
    run.act([1], "time_out")
    run.read(0, 1, 3)
    run.read(1, 0)
    run.read(0, 1)
    run.read(1, 2, 2)
    run.read(2, 1, 6)  # The replies of round 1 stay in the queue.
    run.act([0, 1], "decide")
    run.act([1, 2], "time_out")
    run.read(0, 1)
    run.read(1, 0)
    run.read(1, 2, 7)
    run.read(0, 2)
    run.read(2, 1)
    run.read(2, 0, 2)
    run.read(2, 1)
    assert [server.round for server in run.view().servers] == [2, 1, 1]
    run.read(1, 2)
    run.act([1, 2], "time_out")
    run.read(1, 2)
    run.read(2, 1, 3)
    run.act([1, 2], "decide")
    assert run.view().leaders_ever() == {(2, run.refs[0]), (2, run.refs[2])}
    assert not single_leader_per_epoch_ever(run.view())
    assert run.broken() == []


class TwoLeaders(Election):
    @action
    def elect_all(self, number: Round, timeouts: Round) -> None:
        self.led = frozenset((number, server.id) for server in self.servers)
        self.lost_patience = timeouts


@pytest.mark.parametrize(("number", "timeouts", "allowed"), [(1, 5, False), (2, 2, False), (2, 3, True), (3, 3, False)])
def test_second_leader_needs_enough_timeouts_to_repeat_the_round(number: int, timeouts: int, allowed: bool) -> None:
    run = Run(TwoLeaders(timeouts=5))
    run._take(Step(Kind.ACTION, "elect_all", None, (number, timeouts)))
    assert run.broken() == ([] if allowed else ["single_leader_per_epoch_ever"])


class CountsOwnElections(Server):
    elections: Round = volatile(0)

    def look(self) -> None:
        """Repeat a round that this server joined without starting it."""
        self.elections += 1
        self.state, self.round = State.LOOKING, max(self.elections, self.round)
        self.forget()
        self.adopt(self.own())


class RepeatsRound(Election):
    servers: Cluster[CountsOwnElections] = cluster(2)


@pytest.mark.slow
def test_a_server_that_repeats_round_two_breaks_the_guarantee() -> None:
    protocol = RepeatsRound(servers=3, timeouts=2, epochs=2, transactions=1)
    result = simulate(protocol, walks=50_000, properties=["single_leader_per_epoch_ever"])
    assert result.verdict is Verdict.VIOLATED
