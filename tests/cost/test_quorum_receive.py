"""The cost of protocols with `heard` guards, Byzantine faults and sync points."""

from quorate.checker.workflows.cost.analysis import measure_cost
from quorate.models.language import (
    Byzantine,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    action,
    cluster,
    durable,
    from_client,
    heard,
    invariant,
    knows_decision,
    message,
    require,
    sync,
)


@message
class Request:
    pass


@message
class Prepared:
    pass


@message(signed=True)
class Committed:
    pass


class Replica(Process):
    is_prepared: bool = durable(False)
    is_committed: bool = durable(False)
    has_decided: bool = durable(False)

    @action
    @from_client
    def request(self) -> None:
        self.broadcast(Request(), to=Replica)

    @action
    def prepare(self) -> None:
        require(not self.is_prepared and len(heard(self, Request())) >= 1)
        self.is_prepared = True
        self.broadcast(Prepared(), to=Replica)

    @action
    def commit(self) -> None:
        require(not self.is_committed and self.is_quorum(heard(self, Prepared())))
        self.is_committed = True
        self.broadcast(Committed())

    @action
    def decide(self) -> None:
        require(not self.has_decided and self.is_quorum(heard(self, Committed())))
        self.has_decided = True

    @knows_decision
    def knows(self) -> bool:
        return self.has_decided


class Phases(Protocol):
    replicas: Cluster[Replica] = cluster(3)
    network = MessageSet()
    faults = (Byzantine(),)

    @invariant
    def is_ordered(self) -> bool:
        return True


class Syncing(Replica):
    is_logged: bool = durable(False)

    @action
    def prepare(self) -> None:
        super().prepare()
        sync(self)
        self.is_logged = True


class Crashing(Phases.with_process(Syncing)):
    faults = (Crash(),)


def test_a_heard_message_takes_one_delay():
    cost = measure_cost(Phases(), states=3)
    assert {name: str(delay) for name, delay in cost.delays.items()} == dict.fromkeys(
        ["decision", "answer", "everybody", "from_nothing"], "3"
    )
    assert (cost.quorums.vote, cost.tolerance.crashes) == (2, 1)
    assert not cost.tolerance.blocked.trace.faulty


def test_each_sync_point_is_a_write():
    plain, syncing = (measure_cost(model(replicas=2), states=1) for model in (Phases, Crashing))
    steps = [moment.step for moment in syncing.delays["everybody"].trace.moments]
    assert not any(step.crash for step in steps)
    assert syncing.traffic.writes == plain.traffic.writes + sum(step.name == "prepare" for step in steps)
