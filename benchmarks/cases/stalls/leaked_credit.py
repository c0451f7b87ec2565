"""A sender gets a credit back only with an acknowledgement, so each lost message leaks one."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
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


@message
class Data:
    pass


@message
class Ack:
    pass


class Sender(Process):
    credits: Annotated[int, Range(0, "window")] = durable(0)

    @action
    def transmit(self) -> None:
        require(self.credits > 0)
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
    network = Bag(loses=True)

    @initial
    def start(self) -> None:
        for sender in self.senders:
            sender.credits = self.window

    @recovery_goal()
    def can_send(self) -> bool:
        return all(sender.credits > 0 for sender in self.senders)
