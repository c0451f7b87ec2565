"""Dijkstra's token-based termination detection in a ring.

After Dijkstra, Feijen and van Gasteren, "Derivation of a termination detection algorithm for distributed
computations" (EWD 840, 1983), as specified in `EWD840.tla` by Merz (tlaplus/Examples, ewd840).
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from ..language import (
    Map,
    Protocol,
    Range,
    action,
    every,
    initial,
    invariant,
    require,
    search_bound,
    shared,
    vacuous_unless,
)

Node = Annotated[int, Range(0, "nodes - 1")]
"""A node number. The token moves downwards and wraps from node 0 to the highest."""


class Color(Enum):
    """The colour of a node or token. Black means that a node behind the token may have been reactivated."""

    WHITE, BLACK = range(2)


class Cause(Enum):
    """The disjunct that enables passing the token. TLC generates one successor for each true disjunct."""

    PASSIVE_NODE, BLACK_NODE, BLACK_TOKEN = range(3)


def detected(p: EWD840) -> bool:
    """Return whether node 0 has detected termination (`terminationDetected`)."""
    return p.detects()


class EWD840(Protocol):
    """Module EWD840."""

    nodes: int = search_bound(3)

    active: Map[Node, bool] = shared(every(False))
    color: Map[Node, Color] = shared(every(Color.WHITE))
    token: Node = shared(0)
    token_color: Color = shared(Color.BLACK)

    @initial
    def start(self, active: Map[Node, bool], color: Map[Node, Color], token: Node) -> None:
        """Init: choose any state with a black token."""
        self.active = active
        self.color = color
        self.token = token

    @action
    def initiate_probe(self, cause: Cause) -> None:
        """InitiateProbe: start a new round from node 0 after an inconclusive one."""
        require(self.token == 0)
        require(cause is not Cause.PASSIVE_NODE and self.holds(cause))
        self.token = self.nodes - 1
        self.token_color = Color.WHITE
        self.color |= {0: Color.WHITE}

    @action
    def pass_token(self, i: Node, cause: Cause) -> None:
        """PassToken(i): pass the token on, blackening it if the node is black."""
        require(i != 0 and self.token == i)
        require(self.holds(cause))
        self.token = i - 1
        if self.color[i] is Color.BLACK:
            self.token_color = Color.BLACK
        self.color |= {i: Color.WHITE}

    def holds(self, cause: Cause) -> bool:
        """Return whether `cause` allows the token holder to pass the token."""
        if cause is Cause.PASSIVE_NODE:
            return not self.active[self.token]
        if cause is Cause.BLACK_NODE:
            return self.color[self.token] is Color.BLACK
        return self.token_color is Color.BLACK

    @action
    def send_message(self, i: Node, j: Node) -> None:
        """SendMsg(i): activate another node. Sending to a higher node blackens the sender."""
        require(self.active[i])
        require(j != i)
        self.active |= {j: True}
        if j > i:
            self.color |= {i: Color.BLACK}

    @action
    def deactivate(self, i: Node) -> None:
        """Deactivate(i): become passive."""
        require(self.active[i])
        self.active |= {i: False}

    def detects(self) -> bool:
        """Return whether node 0 has detected termination (`terminationDetected`)."""
        return (
            self.token == 0 and self.token_color is Color.WHITE and self.color[0] is Color.WHITE and not self.active[0]
        )

    @invariant
    @vacuous_unless(detected)
    def detects_only_termination(self) -> bool:
        """Termination is detected only when all nodes are passive (TerminationDetection)."""
        return not self.detects() or not any(self.active.values())

    @invariant
    def dijkstras_invariant(self) -> bool:
        """All nodes behind the token are passive, or a black node is ahead of it, or the token is black (Inv)."""
        return (
            all(not self.active[i] for i in range(self.token + 1, self.nodes))
            or any(self.color[j] is Color.BLACK for j in range(self.token + 1))
            or self.token_color is Color.BLACK
        )
