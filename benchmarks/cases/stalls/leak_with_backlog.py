"""As leaked_credit, with a backlog of the same type as the credits. Its range prunes a step."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    initial,
    message,
    receive,
    recovery_goal,
    require,
)

Count = Annotated[int, Range(0, "window")]


@message
class Data:
    pass


@message
class Ack:
    pass


class Sender(Process):
    backlog: Count = durable(0)
    credits: Count = durable(0)

    @action
    def submit(self) -> None:
        self.backlog += 1

    @action
    def transmit(self) -> None:
        require(self.backlog > 0 and self.credits > 0)
        self.backlog -= 1
        self.credits -= 1
        self.broadcast(Data(), to=Receiver)

    @receive
    def on_ack(self, m: Ack) -> None:
        self.credits += 1


class Receiver(Process):
    @receive
    def on_data(self, m: Data, sender: Ref[Sender]) -> None:
        self.send(sender, Ack())


class Link(Protocol):
    senders: Cluster[Sender] = cluster(1)
    receivers: Cluster[Receiver] = cluster(1)
    window: int = 2
    network: Network = Bag(loses=True)

    @initial
    def start(self) -> None:
        for sender in self.senders:
            sender.credits = self.window

    @recovery_goal()
    def drains(self) -> bool:
        return all(sender.backlog == 0 for sender in self.senders)
