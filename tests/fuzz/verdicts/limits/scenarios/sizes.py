"""A protocol that is right at its declared size. Its slip shows only in a larger cluster.

`@fits` may admit that size or exclude it. In the latter case the slip is no bug.

The slip is a quorum, a literal range or a Byzantine threshold that is wrong with four or five nodes.
"""

from typing import NamedTuple

from ..versions import SLIP, either
from .scenario import OPEN, VIOLATED, Scenario

ELECTION = """

class Node(Process):
    choice: bool | None = durable(None)

    @action
    def vote(self, choice: bool) -> None:
        require(self.choice is None)
        {assertion}
        self.choice = choice


class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    winners: frozenset[bool] = shared(frozenset())

    @action
    def tally(self, choice: bool) -> None:
        size = len(self.nodes)
        {line}
        {claim}
        require(sum(node.choice == choice for node in self.nodes) >= quorum)
        self.winners |= {{choice}}

    @invariant
    def has_one_winner(self) -> bool:
        return len(self.winners) <= 1
"""

WAITING_ROOM = """
{line}


@message
class Knock:
    pass


class Node(Process):
    has_knocked: bool = durable(False)

    @action
    def knock(self) -> None:
        require(not self.has_knocked)
        {assertion}
        self.has_knocked = True
        self.broadcast(Knock(), to=Door)


class Door(Process):
    waiting: Waiting = durable(0)

    @receive
    def on_knock(self, m: Knock) -> None:
        size = len(self.members(Node))
        {claim}
        self.waiting += 1


class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    doors: Cluster[Door] = cluster(1)
    network = Bag()

    @invariant
    def has_no_strangers(self) -> bool:
        return all(door.waiting <= sum(node.has_knocked for node in self.nodes) for door in self.doors)
"""

ROTA = """

class Node(Process):
    is_ready: bool = durable(False)

    @action
    def prepare(self) -> None:
        require(not self.is_ready)
        {assertion}
        self.is_ready = True


class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    has_started: bool = shared(False)

    @action
    def start(self) -> None:
        size = len(self.nodes)
        {line}
        {claim}
        require(sum(node.is_ready for node in self.nodes) >= needed)
        self.has_started = True

    @invariant
    def has_a_ready_majority(self) -> bool:
        return not self.has_started or 2 * sum(node.is_ready for node in self.nodes) > len(self.nodes)
"""

WITNESSES = """

@message
class Echo:
    pass


class Node(Process):
    f: int = parameter("f")
    has_echoed: bool = durable(False)
    has_delivered: bool = durable(False)

    @action
    def echo(self) -> None:
        require(rank(self.id) == 1 and not self.has_echoed)
        {assertion}
        self.has_echoed = True
        self.broadcast(Echo(), to=Node)

    @action
    def deliver(self) -> None:
        require(rank(self.id) == 0 and not self.has_delivered)
        size = len(self.members(Node))
        {line}
        {claim}
        require(len(heard(self, Echo())) >= needed)
        self.has_delivered = True


class Model(Protocol):
    nodes: Cluster[Node] = cluster(4)
    f: int = derived("(nodes - 1) // 3")
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Node),)

    @invariant
    def is_justified(self) -> bool:
        return any(node.has_echoed for node in self.nodes) or not any(node.has_delivered for node in self.nodes)
"""

FITS = """
    @fits
    def is_supported(self) -> bool:
        return {}
"""


class Trap(NamedTuple):
    """A line and its slip, which fails at `size`. `claim` is an assertion that only the slip breaks.

    `sound` is a test of the size that excludes every failure of the slip, and `every_size` one that admits them.
    """

    template: str
    line: str
    slip: str
    size: int
    claim: str
    sound: str
    every_size: str = "{} >= 2"


MAJORITY = "quorum = size // 2 + 1"
NEEDED = "needed = size // 2 + 1"
OVERLAP = "2 * quorum > size"
TRAPS = {
    "rounded down": Trap(ELECTION, MAJORITY, "quorum = (size + 1) // 2", 4, OVERLAP, "{} % 2 == 1"),
    "literal quorum": Trap(ELECTION, MAJORITY, "quorum = min(size, 2)", 4, OVERLAP, "{} <= 3"),
    "literal range": Trap(
        WAITING_ROOM,
        'Waiting = Annotated[int, Range(0, "nodes")]',
        "Waiting = Annotated[int, Range(0, 3)]",
        4,
        "self.waiting < size",
        "{} <= 3",
    ),
    "a third": Trap(ROTA, NEEDED, "needed = size // 3 + 1", 4, "2 * needed > size", "{} <= 3"),
    "only at five": Trap(ROTA, NEEDED, "needed = size // 2 + 1 - size // 5", 5, "2 * needed > size", "{} <= 4"),
    "between resilient sizes": Trap(
        WITNESSES,
        "needed = self.f + 1",
        "needed = 2 * (2 * self.f + 1) - size",
        5,
        "needed > self.f",
        "{} % 3 == 1",
        every_size="{} > 3 * self.f",
    ),
}

UNEXPLAINED = "len(self.members(Node)) == {}"
"""An assertion that fails at every other size. Only the author knows whether those sizes are meant."""


def _predict_outcome(trap, assertion, fits):
    """Return the outcome that `docs/limits.md` gives the slip, or an empty string if it allows both."""
    if assertion == "size assertion" or trap.template is WAITING_ROOM:
        return OPEN
    if trap.template is WITNESSES and fits == "no fits":
        return OPEN
    return VIOLATED if assertion == "no assertion" else ""


def write(random):
    name = random.choice(list(TRAPS))
    assertion = random.choice(("no assertion", "no assertion", "own assertion", "own assertion", "size assertion"))
    fits = random.choice(("no fits", "no fits", "fits admits", "fits excludes"))
    trap = TRAPS[name]
    declared = 4 if trap.template is WITNESSES else 3
    if assertion == "size assertion":
        fits = "no fits"
    source = trap.template.format(
        line=either(SLIP, trap.line, trap.slip, depth=0 if trap.template is WAITING_ROOM else 2),
        claim=f"assert {trap.claim}" if assertion == "own assertion" else "",
        assertion=f"assert {UNEXPLAINED.format(declared)}" if assertion == "size assertion" else "",
    )
    if fits == "fits admits":
        source += FITS.format(trap.every_size.format("len(self.nodes)"))
    elif fits == "fits excludes":
        source += FITS.format(trap.sound.format("len(self.nodes)"))
    return Scenario(
        summary=f"size: {name}, {assertion}, {fits}",
        source=source,
        higher_bounds={"nodes": trap.size},
        slip_outcome=_predict_outcome(trap, assertion, fits),
        supported=f"len(self.nodes) == {declared}",
    )
