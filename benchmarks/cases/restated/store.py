"""A writer copies a record to every node, and commits it once a majority has it. Steps take nodes as parameters."""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from quorate.models.language import Map, Protocol, Range, Symbol, action, every, invariant, record, require, shared


class Node(Symbol, size="nodes"):
    pass


class Kind(Enum):
    COPY, SAVED = range(2)


@record
class Message:
    kind: Kind
    source: Node
    dest: Node


class Store(Protocol):
    nodes: int = 3
    crashes: int = 1

    msgs: frozenset[Message] = shared(frozenset())
    on_disk: frozenset[Node] = shared(frozenset())
    holders: Map[Node, frozenset[Node]] = shared(every(frozenset()))
    crashed: Annotated[int, Range(0, "crashes")] = shared(0)
    is_committed: bool = shared(False)

    def save_own_copy(self, i: Node) -> None:
        self.on_disk |= {i}

    @action
    def write(self, i: Node) -> None:
        require(not self.holders[i])
        self.save_own_copy(i)
        self.holders[i] = frozenset({i})
        self.msgs |= frozenset(Message(Kind.COPY, i, j) for j in self.domain(Node) if j != i)

    @action
    def on_copy(self, i: Node, j: Node) -> None:
        require(Message(Kind.COPY, j, i) in self.msgs)
        self.on_disk |= {i}
        self.msgs = (self.msgs - {Message(Kind.COPY, j, i)}) | {Message(Kind.SAVED, i, j)}

    @action
    def on_saved(self, i: Node, j: Node) -> None:
        require(Message(Kind.SAVED, j, i) in self.msgs)
        self.msgs -= {Message(Kind.SAVED, j, i)}
        self.holders[i] |= {j}

    @action
    def commit(self, i: Node) -> None:
        require(2 * len(self.holders[i]) > self.nodes)
        self.is_committed = True

    @action
    def restart(self, i: Node) -> None:
        self.crashed += 1
        self.holders[i] = frozenset()

    @invariant
    def commits_survive(self) -> bool:
        has_copy = any(i in self.on_disk or len(self.holders[i]) > 0 for i in self.domain(Node))
        return has_copy or not self.is_committed


class CountsUnsavedCopy(Store):
    """A writer counts its own copy, which is not on disk. Only a cluster of one node commits on that alone."""

    def save_own_copy(self, i: Node) -> None:
        pass
