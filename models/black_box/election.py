"""One leader for each term, checked on your own nodes without reading their messages: add --node "COMMAND"."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, ClassVar

from ...invariants.elections import single_leader_per_epoch_ever
from ..language import (
    Cluster,
    Crash,
    External,
    Faults,
    Invariants,
    MessageSet,
    Network,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    history,
    require,
)
from ..language.external import Milestone

Term = Annotated[int, Range(0, "terms")]

_MILESTONES = (
    Milestone(
        lambda election: bool(election.led),
        "no node became leader; check that its timers start an election, and the field leader",
        {"terms": 1},
    ),
    Milestone(
        lambda election: len({term for term, _ in election.led}) > 1,
        "no second term had a leader; check the field term, and that the nodes replace a silent leader",
        {"terms": 2},
    ),
)


class Peer(External):
    """A real node. One with a clock runs its own timers, and any other gets `timeout` and `heartbeat`."""

    idle_inputs: ClassVar[tuple[str, ...]] = ("heartbeat",)
    required_effects: ClassVar[Mapping[str, str]] = {
        "timeout": "start an election",
        "crash": "discard the node and create it again from its disk",
    }
    _timer_inputs: ClassVar[tuple[str, ...]] = ("timeout", "heartbeat")

    term: Term = durable(0)
    leader: bool = durable(False)

    @action
    def timeout(self) -> None:
        """Let the timer of a node that does not lead expire."""
        require(not self.leader)
        self.call("timeout")

    @action
    def heartbeat(self) -> None:
        """Let the timer of a leader expire."""
        require(self.leader)
        self.call("heartbeat")

    def leads(self) -> bool:
        """Return whether the node considers itself the leader."""
        return self.leader

    def epoch(self) -> int:
        """Return the current term."""
        return self.term


class Election(Protocol):
    """Real nodes that elect leaders, on a network that delays, reorders, repeats and loses messages.

    Attributes:
        terms: The highest term.
        crashes: The maximum total number of crashes.
    """

    nodes: Cluster[Peer] = cluster(3)
    terms: int = 1
    crashes: int = 0

    network: Network = MessageSet()
    faults: Faults = (Crash(times="crashes"),)
    invariants: Invariants = (single_leader_per_epoch_ever,)

    _milestones: ClassVar[tuple[Milestone, ...]] = _MILESTONES
    _is_black_box: ClassVar[bool] = True

    led: frozenset[tuple[Term, Ref[Peer]]] = ghost(frozenset())

    @history
    def remember(self, before: Election) -> None:
        """Record the leaders."""
        self.led |= {(node.term, node.id) for node in self.nodes if node.leader}

    def leaders_ever(self) -> frozenset[tuple[int, Ref[Peer]]]:
        """Return every (term, leader) pair so far."""
        return self.led
