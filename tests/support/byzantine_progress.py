"""Models in which forged messages could help a recovery goal or fairness."""

from __future__ import annotations

from quorate.models.language import (
    Byzantine,
    Cluster,
    Fairness,
    Faults,
    MessageSet,
    Process,
    Protocol,
    Ref,
    WeakFairness,
    action,
    cluster,
    durable,
    eventually,
    from_client,
    heard,
    is_faulty,
    message,
    parameter,
    receive,
    recovery_goal,
    require,
)


@message(signed=True)
class Vote:
    pass


class Voter(Process):
    quorum: int = parameter("quorum")
    voted: bool = durable(False)
    decided: bool = durable(False)

    @action
    def vote(self) -> None:
        require(not self.voted)
        self.voted = True
        self.send(self.id, Vote())

    @action
    def decide(self) -> None:
        require(len(heard(self, Vote())) >= self.quorum)
        self.decided = True


class Voting(Protocol):
    voters: Cluster[Voter] = cluster(2)
    quorum: int = 1
    network = MessageSet()
    faults: Faults = (Byzantine(at_most=1),)
    fairness: Fairness = (WeakFairness("voters.vote"), WeakFairness("voters.decide"))

    def is_done(self) -> bool:
        return all(is_faulty(each) or each.decided for each in self.voters)

    def has_decision(self) -> bool:
        return any(each.decided for each in self.voters)

    def certified(self) -> list[Vote]:
        return [Vote()] if self.has_decision() else []

    @recovery_goal(reliable=True, headroom=("spare",))
    def decides(self) -> bool:
        return self.is_done()

    @recovery_goal(headroom=("spare",))
    def decides_after_loss(self) -> bool:
        return self.is_done()

    @recovery_goal(when=has_decision, headroom=("spare",))
    def spreads(self) -> bool:
        return self.is_done()

    @recovery_goal(when=has_decision, forwarded=certified, headroom=("spare",))
    def spreads_by_certificate(self) -> bool:
        return self.is_done()

    @eventually
    def terminates(self) -> bool:
        return self.is_done()

    spare: int = 0


@message
class Order:
    is_real: bool


class General(Process):
    @action
    @from_client
    def order(self) -> None:
        self.broadcast(Order(True), to=Soldier)


class Soldier(Process):
    distracted: bool = durable(False)
    obeyed: bool = durable(False)

    @receive
    def on_order(self, m: Order, sender: Ref[Process]) -> None:
        if m.is_real:
            self.obeyed = True
        else:
            self.distracted = not self.distracted


class Traitor(Process):
    pass


class Army(Protocol):
    generals: Cluster[General] = cluster(1)
    soldiers: Cluster[Soldier] = cluster(1)
    traitors: Cluster[Traitor] = cluster(1)
    network = MessageSet()
    faults = (Byzantine(of=Traitor),)

    @eventually
    def obeys(self) -> bool:
        return all(each.obeyed for each in self.soldiers)
