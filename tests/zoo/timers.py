"""Timers: restarts, copies, a duration from a message, sync points and a faulty clock."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Clocks,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    Timer,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    sync,
    volatile,
)

from .registry import expect_summary


@message
class Wait:
    duration: Annotated[int, Range(2, 3)]


class Asker(Process):
    has_asked: bool = durable(False)
    asked: Timer | None = durable(None)
    kept: Timer | None = volatile(None)

    @action
    def ask(self) -> None:
        require(not self.has_asked)
        self.has_asked, self.asked = True, Timer(2)
        sync(self)
        self.broadcast(Wait(3), to=Waiter)

    @action
    def keep(self) -> None:
        self.kept, self.asked = self.asked, None


class Waiter(Process):
    has_waited: bool = durable(False)
    wait: Timer | None = durable(None)

    @receive
    def on_wait(self, m: Wait) -> None:
        self.has_waited, self.wait = True, Timer(m.duration)


@expect_summary("34 states, 105 steps")
class Waiting(Protocol):
    askers: Cluster[Asker] = cluster(1)
    waiters: Cluster[Waiter] = cluster(1)
    network = MessageSet()
    faults = (Clocks(drift=50), Crash(of=Asker))

    @invariant
    def waits_longer(self) -> bool:
        return all(a.kept is None for a in self.askers for w in self.waiters if w.has_waited and w.wait is None)


@expect_summary("49 states, 171 steps, waits_longer after 5")
class WaitingBadly(Waiting):
    faults = (Clocks(drift=0, faulty=1),)
