"""Galera's primary component, in which a quorum is counted against a view that was never installed.

https://github.com/mariadb-corporation/galera/issues/563
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    explanation,
    ghost,
    invariant,
    message,
    present,
    receive,
    record,
    require,
    volatile,
)

ViewId = Annotated[int, Range(0, "views")]


@record
class Component:
    id: ViewId
    members: frozenset[Ref[Node]]


@message
class NewView:
    view: Component
    representative: Ref[Node]


@message
class State:
    view: ViewId
    primary: Component | None
    attempts: Annotated[list[Component], AtMost("views")]


@message
class Install:
    view: ViewId


@message
class Accepted:
    view: ViewId


@message
class Installed:
    view: ViewId


class Membership(Process):
    """The layer below, which reports who can reach whom after each partition or merge."""

    view: ViewId = durable(0)

    @action
    def regroup(self, members: frozenset[Ref[Node]], representative: Ref[Node]) -> None:
        require(representative in members)
        self.view += 1
        for node in members:
            self.send(node, NewView(Component(self.view, members), representative))


class Node(Process):
    view: Component | None = durable(None)
    primary: Component | None = durable(None)  # None stands for the first one, which has every node
    attempts: Annotated[list[Component], AtMost("views")] = durable([])  # may have been installed elsewhere
    states: dict[Ref[Node], State] = volatile({})
    accepted: set[Ref[Node]] = volatile(set())
    formed: dict[ViewId, frozenset[Ref[Node]]] = ghost({})

    def is_in(self, view: int) -> bool:
        return self.view is not None and self.view.id == view

    @receive
    def on_new_view(self, m: NewView) -> None:
        if self.view is None or m.view.id > self.view.id:
            self.view = m.view
            self.states = {}
            self.accepted = set()
            self.send(m.representative, State(m.view.id, self.primary, self.attempts.copy()))

    @receive
    def on_state(self, m: State, sender: Ref[Node]) -> None:
        view = present(self.view)
        require(m.view <= view.id)
        if m.view < view.id:
            return
        self.states[sender] = m
        if self.states.keys() == view.members:
            if all(2 * len(view.members & c.members) > len(c.members) for c in self.predecessors()):
                for node in view.members:
                    self.send(node, Install(view.id))
            self.states = {}

    def candidates(self) -> set[Component]:
        """The last primary component that a member knows, and the attempts since."""
        known = {s.primary or Component(0, self.members(Node)) for s in self.states.values()}
        last = max(c.id for c in known)
        return {c for c in known if c.id == last} | {c for s in self.states.values() for c in s.attempts if c.id > last}

    def predecessors(self) -> set[Component]:
        latest = max(c.id for c in self.candidates())
        return {c for c in self.candidates() if c.id == latest}

    @receive
    def on_install(self, m: Install, sender: Ref[Node]) -> None:
        if self.is_in(m.view) and present(self.view) not in self.attempts and self.primary != self.view:
            self.attempts.append(present(self.view))
            self.send(sender, Accepted(m.view))

    @receive
    def on_accepted(self, m: Accepted, sender: Ref[Node]) -> None:
        if self.is_in(m.view):
            view = present(self.view)
            self.accepted.add(sender)
            if self.accepted == view.members:
                self.formed[view.id] = view.members
                self.accepted = set()
                for node in view.members:
                    self.send(node, Installed(view.id))

    @receive
    def on_installed(self, m: Installed) -> None:
        if self.is_in(m.view):
            self.primary = self.view
            self.attempts = []


class Galera(Protocol):
    membership: Cluster[Membership] = cluster(1)
    nodes: Cluster[Node] = cluster(3)
    views: int = 2
    network = Bag(copies=1)

    @invariant
    @explanation("the primary components of views {a} and {b} have no node in common")
    def no_split_brain(self) -> bool:
        """Each primary component shares a node with the one before it."""
        formed = {view: members for node in self.nodes for view, members in node.formed.items()}
        return all(
            bool(formed[a] & formed[b]) for a in formed for b in formed if a < b and not any(a < c < b for c in formed)
        )
