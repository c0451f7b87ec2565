"""Models for the diagnosis of state explosion. A comment marks each line that a diagnosis should name."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Fifo,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    message,
    rank,
    receive,
    require,
    shared,
    step_invariant,
)

Reading = Annotated[int, Range(0, "highest")]


@message
class Ping:
    pass


@message  # Report
class Report:
    reading: Reading


class Sensor(Process):
    pinged: bool = durable(False)
    last: Reading = durable(0)  # last
    odd: Annotated[int, Range(0, 1)] = ghost(0)

    @action
    def ping(self, to: Ref[Sensor]) -> None:
        require(not self.pinged)
        self.pinged = True
        self.send(to, Ping())

    @action
    def report(self, reading: Reading) -> None:
        self.send(self.id, Report(reading))

    @receive
    def on_ping(self, m: Ping) -> None:
        pass

    @receive
    def on_report(self, m: Report) -> None:
        self.last = m.reading
        self.odd = m.reading % 2


class Sensors(Protocol):
    sensors: Cluster[Sensor] = cluster(3)
    highest: int = 7
    messages: int = 2
    network: Network = Bag(copies=1, capacity="messages")

    @invariant
    def in_range(self) -> bool:
        return all(sensor.last >= 0 for sensor in self.sensors)


class RankedSensor(Sensor):
    def ping(self, to: Ref[Sensor]) -> None:
        require(rank(to) > 0)  # Ranked
        super().ping(to)


class Ranked(Sensors):
    sensors: Cluster[RankedSensor] = cluster(3)


class Ordered(Sensors):
    network: Network = Fifo(capacity="messages", loses=True)  # Ordered

    @step_invariant
    def sees_each_step(self, after: Ordered) -> bool:
        return len(after.sensors) == len(self.sensors)


class InheritsOrder(Ordered):
    highest: int = 5


class NeedsMessage(Sensors):
    def is_pinging(self) -> bool:
        return len(self.under_way(Ping)) > 0  # NeedsMessage

    @invariant
    def pinging_or_sane(self) -> bool:
        return self.is_pinging() or self.highest > 0


class CountsSteps(Sensors):
    flipped: bool = ghost(False)

    @history
    def flip(self, before: CountsSteps) -> None:  # CountsSteps
        self.flipped = not self.flipped


class Restless(Protocol):
    sensors: Cluster[Sensor] = cluster(3)
    highest: int = 7
    network: Network = Bag(copies=1, capacity=2)

    @step_invariant
    def never_negative(self, after: Restless) -> bool:
        return len(after.under_way(Ping)) >= 0  # Restless


class Wide(Protocol):
    seen: frozenset[Reading] = shared(frozenset())
    total: Annotated[int, Range(0, 2**70)] = shared(0)  # Wide
    highest: int = 7

    @action
    def see(self, a: Reading) -> None:
        self.seen |= {a}

    @invariant
    def small(self) -> bool:
        return len(self.seen) < 100


class FailsLater(Protocol):
    """The search stops at a small depth, and a walk gets to the division by zero."""

    x: Annotated[int, Range(0, 30)] = shared(0)
    y: Annotated[int, Range(0, 9)] = shared(0)

    @action
    def grow(self, y: Annotated[int, Range(0, 9)]) -> None:
        self.x += min(1, 30 // (6 - self.x))
        self.y = y

    @invariant
    def small(self) -> bool:
        return self.x < 100
