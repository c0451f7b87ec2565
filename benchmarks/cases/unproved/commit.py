"""Two-phase commit with a coordinator process."""

from __future__ import annotations

from typing import Literal

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    volatile,
)


@message
class Prepare:
    pass


@message
class Reply:
    yes: bool


@message
class Decide:
    commit: bool


class Participant(Process):
    state: Literal["new", "prepared", "committed", "aborted"] = durable("new")
    willing: bool = durable(True)

    @action
    def refuse(self) -> None:
        require(self.state == "new")
        self.willing = False

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Coordinator]) -> None:
        if self.state == "new":
            self.state = "prepared" if self.willing else "aborted"
            self.send(sender, Reply(self.willing))

    @receive
    def on_decide(self, m: Decide) -> None:
        self.state = "committed" if m.commit else "aborted"


class Coordinator(Process):
    decided: bool = durable(False)
    ready: set[Ref[Participant]] = volatile(set())

    @action
    def begin(self) -> None:
        require(not self.decided)
        self.broadcast(Prepare(), to=Participant)

    @receive
    def on_reply(self, m: Reply, sender: Ref[Participant]) -> None:
        if self.decided:
            return
        if m.yes:
            self.ready.add(sender)
        if not m.yes or self.ready == self.members(Participant):
            self.decided = True
            self.broadcast(Decide(m.yes), to=Participant)


class Commit(Protocol):
    coordinators: Cluster[Coordinator] = cluster(1)
    participants: Cluster[Participant] = cluster(3)
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def atomic(self) -> bool:
        return not any(
            a.state == "committed" and b.state == "aborted" for a in self.participants for b in self.participants
        )
