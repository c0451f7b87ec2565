"""Small protocols with each kind of violation and failure."""

from __future__ import annotations

from typing import Annotated

from quorate.checker.workflows.explorer.service import list_enabled_steps
from quorate.checker.workflows.explorer.walks import StepIndices, WalkNavigator
from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Faults,
    Fifo,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    constraint,
    durable,
    invariant,
    message,
    receive,
    require,
    restart,
    shared,
    step_invariant,
)

Count = Annotated[int, Range(0, "most")]


@message
class Hit:
    """Request to increment the count."""


class Player(Process):
    """Process that counts received hits."""

    count: Count = durable(0)

    @action
    def serve(self, to: Ref[Player]) -> None:
        require(to != self.id and self.count < 2)
        self.send(to, Hit())

    @action
    def rest(self) -> None:
        """Reset the count; the assertion fails if it is zero."""
        require(self.count != 1)
        assert self.count > 0, "nothing was done"
        self.count = 0

    @receive
    def on_hit(self, m: Hit) -> None:
        self.count += 1


class Game(Protocol):
    """Two players."""

    players: Cluster[Player] = cluster(2)
    most: int = 3
    balls: int = 1
    crashes: int = 0

    marks: Annotated[tuple[Count, ...], AtMost(2)] = shared((0, 1))

    network: Network = Fifo(capacity="balls")
    faults: Faults = (Crash(times="crashes", stays_down=True),)

    @invariant
    def low(self) -> bool:
        """Every count is below two."""
        return all(player.count < 2 for player in self.players)

    @invariant
    def known(self) -> bool:
        """Raise IndexError once a count reaches two."""
        return all(self.marks[player.count] >= 0 for player in self.players)

    @step_invariant
    def rising(self, after: Game) -> bool:
        """Counts never decrease."""
        return all(player.count <= after.players[player.id].count for player in self.players)

    @constraint
    def short(self) -> bool:
        return all(player.count < 2 for player in self.players)


class Sleeper(Process):
    """Process with a guarded restart."""

    ready: bool = durable(False)

    @action
    def prepare(self) -> None:
        require(not self.ready)
        self.ready = True

    @restart
    def wake(self) -> None:
        require(self.ready)


class Nap(Protocol):
    """Two sleepers, one of whom may crash."""

    sleepers: Cluster[Sleeper] = cluster(2)
    faults: Faults = (Crash(),)


class Loud(Process):
    """Process that broadcasts twice in one step."""

    @action
    def shout(self) -> None:
        self.broadcast(Hit())
        self.broadcast(Hit())

    @receive
    def on_hit(self, m: Hit) -> None:
        """Ignore the message."""


class Crowd(Protocol):
    """Protocol in which a single step exceeds the default network capacity."""

    people: Cluster[Loud] = cluster(3)
    room: int = 1

    network: Network = Bag(capacity="room")

    @invariant
    def calm(self) -> bool:
        return len(self.people) < 4


def build_walk(walks: WalkNavigator, *prefixes: str) -> StepIndices:
    """Return the walk whose step labels start with `prefixes`."""
    numbers: StepIndices = (0,)
    for prefix in prefixes:
        steps = list_enabled_steps(walks, walks.run(numbers).moments[-1].state)
        numbers = (*numbers, next(step["number"] for step in steps if step["said"].startswith(prefix)))
    return numbers


TWICE = ("players[0] serve", "players[1] receives", "players[0] serve", "players[1] receives")
"""Steps that bring one player's count to two."""
