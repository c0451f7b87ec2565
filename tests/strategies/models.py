"""Models whose bugs appear only above their default bounds."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    LostDisk,
    Network,
    Process,
    Protocol,
    Range,
    Size,
    Sizes,
    action,
    cluster,
    derived,
    durable,
    fits,
    invariant,
    message,
    receive,
    require,
    search_bound,
    shared,
    volatile,
)


class Climb(Protocol):
    """A counter that violates `low` only if `height` is at least 6."""

    height: int = 2
    up: Annotated[int, Range(0, "height")] = shared(0)

    @action
    def climb(self) -> None:
        self.up += 1

    @invariant
    def low(self) -> bool:
        return self.up < 6


class Ladders(Climb):
    """`Climb` with a second, irrelevant bound."""

    width: int = 1
    aside: Annotated[int, Range(0, "width")] = shared(0)

    @action
    def wander(self) -> None:
        self.aside += 1

    sizes: Sizes = (Size("small", {"height": 4}), Size("odd", {"height": 3, "width": 2}))


class Voter(Process):
    """A voter that forgets its vote in a crash."""

    voted: bool = volatile(False)
    times: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def vote(self) -> None:
        require(not self.voted and self.times < 2)
        self.voted = True
        self.times += 1


class Forgetful(Protocol):
    """A double vote that needs a crash."""

    crashes: int = 0
    voters: Cluster[Voter] = cluster(2)
    faults: Faults = (Crash("crashes"),)

    @invariant
    def vote_once(self) -> bool:
        return all(voter.times < 2 for voter in self.voters)


class Replaceable(Forgetful):
    """A protocol with a fault that it does not claim to tolerate."""

    losses: int = 0
    faults: Faults = (Crash("crashes"), LostDisk("losses"))


class Quorums(Forgetful):
    """A protocol with a quorum size derived from its cluster size."""

    quorum: int = derived("voters // 2 + 1")

    @fits
    def quorums_meet(self) -> bool:
        """Quorums intersect, and there are at most three voters."""
        return 2 * self.quorum > len(self.voters) and len(self.voters) <= 3

    @invariant
    def vote_once(self) -> bool:
        return sum(voter.times == 2 for voter in self.voters) < self.quorum


class Tuned(Quorums):
    """A protocol constant that no parameter constraint relates to the cluster size."""

    weight: int = 2

    @invariant
    def light(self) -> bool:
        return self.weight < 9


class Shaky(Climb):
    """A model whose initial state violates `low` if `height` is at least 4."""

    @invariant
    def low(self) -> bool:
        return self.height < 4


class Masked(Climb):
    """A literal range that overflows before `low` is violated."""

    shadow: Annotated[int, Range(0, 2)] = shared(0)

    @action
    def climb(self) -> None:
        self.up += 1
        self.shadow += 1


class Strict(Masked):
    """A safe model with a literal range that overflows only above the default bounds."""

    @invariant
    def low(self) -> bool:
        return self.up <= self.height


class Endless(Ladders):
    """A safe model whose bounds can always be raised."""

    height: int = search_bound(2)

    @invariant
    def low(self) -> bool:  # pragma: no cover
        return self.up <= self.height


class Dividing(Climb):
    """A model that divides by zero above its default bounds."""

    @action
    def climb(self) -> None:
        self.up += 1 + 0 // (4 - self.up)


@message
class Call:
    """A broadcast message."""


class Caller(Process):
    """A process that broadcasts once."""

    called: bool = durable(False)

    @action
    def call(self) -> None:
        require(not self.called)
        self.called = True
        self.broadcast(Call())

    @receive
    def on_call(self, m: Call) -> None:
        """Ignore the message."""


class Calling(Protocol):
    """A network whose capacity is too small for a broadcast among three callers."""

    callers: Cluster[Caller] = cluster(2)
    network = Bag(capacity=1)

    @invariant
    def calls_are_heard(self) -> bool:
        return all(caller.called or not caller.called for caller in self.callers)


class Counting(Calling):
    """A model whose invariant reads the in-flight messages, which rules out an unbounded network."""

    @invariant
    def calls_are_known(self) -> bool:
        """A tautology that is not syntactically monotonic in the messages."""
        return not self.under_way(Call) or bool(self.under_way(Call))


class Listener(Caller):
    """A process that counts the messages it receives."""

    heard: Annotated[int, Range(0, 2)] = durable(0)

    @receive
    def on_call(self, m: Call) -> None:
        require(self.heard < 2)
        self.heard += 1


class Listening(Protocol):
    """A model whose violations need a message or a duplicate. The default capacity is zero."""

    room: int = 0
    again: int = 0
    listeners: Cluster[Listener] = cluster(2)
    network: Network = Bag(capacity="room", duplicates="again")

    @invariant
    def heard_once(self) -> bool:
        return all(listener.heard < 2 for listener in self.listeners)

    @invariant
    def silent(self) -> bool:
        return all(listener.heard == 0 for listener in self.listeners)


class Once(Listening):
    """A network that never duplicates messages, regardless of parameters."""

    network: Network = Bag(capacity="room")


class Hearing(Protocol):
    """A safe model in which only the message bounds can be raised."""

    room: int = 0
    again: int = 0
    most: int = 2
    listeners: Cluster[Listener] = cluster(2)
    network: Network = Bag(capacity="room", duplicates="again")

    @invariant
    def heard_few(self) -> bool:
        # Comparing the constant with their number fixes that number.
        return len(self.listeners) >= self.most and all(listener.heard <= self.most for listener in self.listeners)


class Shelved(Listening):
    """A model that also uses its network capacity as the range of a field."""

    shelf: Annotated[int, Range(0, "room")] = shared(0)

    @action
    def put(self) -> None:
        self.shelf += 1
