"""A log that only grows, of which each node knows a prefix: the specification of Raft and Zab."""

from __future__ import annotations

from typing import Annotated

from ..language import AtMost, Map, Protocol, Range, Symbol, action, every, invariant, require, search_bound, shared


class Node(Symbol, size="nodes"):
    """A server."""


class Command(Symbol, size="commands"):
    """An item of the log."""


Commands = Annotated[tuple[Command, ...], AtMost("entries")]


class CommittedLog(Protocol):
    """The guarantee on which the users of a replicated log rely."""

    nodes: int = 3
    commands: int = 2
    entries: int = search_bound(2)

    log: Commands = shared(())
    known: Map[Node, Commands] = shared(every(()))

    @action
    def append(self, command: Command) -> None:
        """Commit a command."""
        self.log += (command,)

    @action
    def learn(self, node: Node, length: Annotated[int, Range(0, "entries")]) -> None:
        """Let a node know more of the log."""
        require(len(self.known[node]) < length <= len(self.log))
        self.known |= {node: self.log[:length]}

    @action
    def restart(self, node: Node) -> None:
        """Let a node forget how much is committed."""
        self.known |= {node: ()}

    @invariant
    def knows_a_prefix(self) -> bool:
        """Each node knows a prefix of the log."""
        return all(known == self.log[: len(known)] for known in self.known.values())
