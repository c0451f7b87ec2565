"""The shortcut of the bundled registers records the same history as `ClientHistory`."""

from __future__ import annotations

import pytest

from quorate.checker import check
from quorate.checker.semantics import System
from quorate.invariants import ClientHistory, linearizable_register
from quorate.models.language import Cluster, Protocol, Ref, action, cluster, history, initial, require
from quorate.models.registers._clients import Client, Register
from quorate.models.registers.chain import Chain, Reply, Server, User


class Eager(Client):
    @action
    def start(self, writes: bool) -> None:
        self.begin(writes)

    @action
    def finish(self) -> None:
        require(self.busy)
        self.end()

    @action
    def finish_and_start(self, writes: bool) -> None:
        self.finish()
        self.begin(writes)

    @action
    def start_and_finish(self, writes: bool) -> None:
        self.begin(writes)
        self.end()


class Shortcut(Register):
    clients: Cluster[Eager] = cluster(2)
    invariants = (linearizable_register,)


class Preloaded(Shortcut):
    @initial
    def load(self, loader: Ref[Eager], finishes: bool) -> None:
        self.clients[loader].begin(True)
        if finishes:
            self.clients[loader].end()


def without_shortcut(model):
    class Plain(model):
        @history
        def _record_operations(self, before: Protocol) -> None:
            ClientHistory._record_operations(self, before)

    return Plain


def list_histories(model):
    system = System(model())
    states = [outcome.state for _, outcome in system.initial()]
    seen = set(states)
    for state in states:
        for _, outcome in system.successors(state):
            if hasattr(outcome, "state") and outcome.state not in seen:
                seen.add(outcome.state)
                states.append(outcome.state)
    return [system.new_view().load(state).past_operations() for state in states]


@pytest.mark.parametrize("model", [Shortcut, Preloaded])
def test_every_state_has_the_history_of_the_base_class(model):
    histories = list_histories(model)
    assert max(map(len, histories)) >= 2
    assert histories == list_histories(without_shortcut(model))


def test_an_operation_of_initial_is_recorded_in_machine_code():
    result = check(Preloaded(), engine="native", exactly=True)
    assert (result.violation.name, result.violation.length) == ("linearizable_register", 1)


def test_two_invocations_in_one_step_fail_an_assertion():
    class Hasty(Eager):
        def start(self, writes: bool) -> None:
            self.begin(writes)
            self.begin(writes)

    result = check(Shortcut.with_process(Hasty)(), engine="reference", exactly=True)
    assert (result.violation.kind, result.violation.length) == ("assertion", 1)


class Reader(User):
    def write(self, to: Ref[Server]) -> None:
        require(False)


class ForgetfulReader(Reader):
    def on_reply(self, m: Reply) -> None:
        super().on_reply(m)
        self.value = None


class WithReaders(Chain):
    clients: Cluster[User] = cluster(1)
    readers: Cluster[Reader] = cluster(1)
    servers: Cluster[Server] = cluster(2)
    operations: int = 2
    failures: int = 0


class WithForgetfulReaders(WithReaders):
    readers: Cluster[ForgetfulReader] = cluster(1)


def test_the_clients_of_a_second_cluster_are_watched():
    assert check(WithReaders(), exactly=True, engine="reference").verdict == "holds"
    assert check(WithForgetfulReaders(), exactly=True, engine="reference").violation.kind == "assertion"
