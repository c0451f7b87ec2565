"""The coordinator stops counting its reminders, but goes on sending them."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    message,
    parameter,
    receive,
    recovery_goal,
    timer,
)


@message
class Commit:
    pass


class Participant(Process):
    has_committed: bool = durable(False)

    @receive
    def commit(self, m: Commit) -> None:
        self.has_committed = True


class Coordinator(Process):
    reminders: int = parameter("reminders")
    reminded: Annotated[int, Range(0, "reminders")] = durable(0)

    @action
    @timer
    def remind(self) -> None:
        self.reminded = min(self.reminded + 1, self.reminders)
        self.broadcast(Commit(), to=Participant)


class Decision(Protocol):
    coordinators: Cluster[Coordinator] = cluster(1)
    participants: Cluster[Participant] = cluster(2)
    reminders: int = 2
    network = Bag(copies=1)

    @recovery_goal()
    def all_commit(self) -> bool:
        return all(participant.has_committed for participant in self.participants)
