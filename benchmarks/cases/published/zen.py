"""Elasticsearch's cluster coordination: an elected master publishes versions of one value and of the voting set.

Restates `ZenWithTerms/tla/ZenWithTerms.tla` from github.com/elastic/elasticsearch-formal-models at commit ca306635, by
Yannick Welsch and David Turner. The defaults are the bounds of its Toolbox model, which are far too large to finish.

This model is held out: use it to measure the search, and not to tune it.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Map,
    Protocol,
    Range,
    Symbol,
    action,
    constraint,
    every,
    initial,
    invariant,
    present,
    record,
    require,
    shared,
)


class Node(Symbol, size="nodes"):
    pass


class Value(Symbol, size="values"):
    pass


Term = Annotated[int, Range(0, "terms")]
Version = Annotated[int, Range(0, "versions")]
FirstVersion = Annotated[int, Range(0, "first_versions")]
Nodes = frozenset[Node]


@record
class Stamp:
    term: Term
    version: Version


@record
class Join:
    source: Node
    dest: Node
    term: Term
    accepted: Stamp


@record
class Publish:
    source: Node
    dest: Node
    stamp: Stamp
    value: Value
    voters: Nodes
    committed_voters: Nodes


@record
class Published:
    source: Node
    dest: Node
    stamp: Stamp


@record
class Commit:
    source: Node
    dest: Node
    stamp: Stamp


@record
class Descent:
    older: Stamp
    newer: Stamp


class Zen(Protocol):
    nodes: int = 3
    values: int = 2
    terms: int = 2
    versions: int = 3
    first_versions: int = 2
    messages: int = 15

    msgs: frozenset[Join | Publish | Published | Commit] = shared(frozenset())
    lineage: frozenset[Descent] = shared(frozenset())
    first_voters: Nodes = shared(frozenset())
    first_value: Value | None = shared(None)
    first_version: Map[Node, FirstVersion] = shared(every(0))

    term: Map[Node, Term] = shared(every(0))
    accepted: Map[Node, Stamp] = shared(every(Stamp(0, 0)))
    value: Map[Node, Value | None] = shared(every(None))
    voters: Map[Node, Nodes] = shared(every(frozenset()))
    committed_voters: Map[Node, Nodes] = shared(every(frozenset()))

    has_joined: Map[Node, bool] = shared(every(False))
    joins: Map[Node, Nodes] = shared(every(frozenset()))
    is_master: Map[Node, bool] = shared(every(False))
    published: Map[Node, Version] = shared(every(0))
    published_voters: Map[Node, Nodes] = shared(every(frozenset()))
    acks: Map[Node, Nodes] = shared(every(frozenset()))

    @initial
    def begin(self, voters: Nodes, first: Value, held: Value, versions: Map[Node, FirstVersion]) -> None:
        require(len(voters) > 0)
        self.first_voters = voters
        self.first_value = first
        self.first_version = versions
        self.accepted = Map({n: Stamp(0, versions[n]) for n in self.domain(Node)})
        self.value = Map({n: held for n in self.domain(Node)})

    @constraint
    def publishes_little(self) -> bool:
        return all(self.published[n] <= (2 if self.term[n] <= 1 else 3) for n in self.domain(Node))

    @constraint
    def has_few_messages(self) -> bool:
        return len(self.msgs) <= self.messages

    def is_majority(self, some: Nodes, among: Nodes) -> bool:
        return 2 * len(some & among) > len(among)

    def has_enough_joins(self, n: Node) -> bool:
        joins = self.joins[n]
        return self.is_majority(joins, self.committed_voters[n]) and self.is_majority(joins, self.voters[n])

    def forget_election(self, n: Node) -> None:
        self.joins |= {n: frozenset()}
        self.is_master |= {n: False}
        self.published |= {n: 0}
        self.published_voters |= {n: self.voters[n]}
        self.acks |= {n: frozenset()}

    @action
    def bootstrap(self, n: Node) -> None:
        require(not self.voters[n])
        assert self.accepted[n].term == 0
        assert self.published[n] == 0
        assert not self.is_master[n]
        assert not (self.committed_voters[n] | self.published_voters[n] | self.joins[n] | self.acks[n])
        self.value |= {n: present(self.first_value)}
        self.voters |= {n: self.first_voters}
        self.committed_voters |= {n: self.first_voters}

    @action
    def restart(self, n: Node) -> None:
        self.forget_election(n)
        self.has_joined |= {n: False}

    @action
    def join(self, n: Node, candidate: Node, term: Term) -> None:
        require(term > self.term[n])
        self.forget_election(n)
        self.term |= {n: term}
        self.has_joined |= {n: True}
        self.msgs |= {Join(n, candidate, term, self.accepted[n])}

    @action
    def on_join(self, m: Join) -> None:
        require(m in self.msgs)
        n = m.dest
        own = self.accepted[n]
        require(m.term == self.term[n] and self.has_joined[n] and len(self.voters[n]) > 0)
        require((m.accepted.term, m.accepted.version) <= (own.term, own.version))
        self.joins |= {n: self.joins[n] | {m.source}}
        has_won = self.has_enough_joins(n)
        if has_won and not self.is_master[n]:
            self.published |= {n: own.version}
        self.is_master |= {n: has_won}

    @action
    def publish(self, n: Node, version: Version, value: Value, voters: Nodes) -> None:
        base = self.accepted[n]
        require(self.is_master[n] and self.published[n] == base.version and version > base.version)
        require(voters == self.voters[n] or self.committed_voters[n] == self.voters[n])
        require(self.is_majority(self.joins[n], voters))
        stamp = Stamp(self.term[n], version)
        ancestors = frozenset(descent.older for descent in self.lineage if descent.newer == base) | {base}
        self.lineage |= frozenset(Descent(ancestor, stamp) for ancestor in ancestors)
        self.published |= {n: version}
        self.published_voters |= {n: voters}
        self.acks |= {n: frozenset()}
        committed = self.committed_voters[n]
        self.msgs |= frozenset(Publish(n, dest, stamp, value, voters, committed) for dest in self.domain(Node))

    @action
    def on_publish(self, m: Publish) -> None:
        require(m in self.msgs)
        n = m.dest
        require(m.stamp.term == self.term[n])
        require(m.stamp.term != self.accepted[n].term or m.stamp.version > self.accepted[n].version)
        self.accepted |= {n: m.stamp}
        self.value |= {n: m.value}
        self.voters |= {n: m.voters}
        self.committed_voters |= {n: m.committed_voters}
        self.msgs |= {Published(n, m.source, m.stamp)}

    @action
    def on_published(self, m: Published) -> None:
        require(m in self.msgs)
        n = m.dest
        require(self.is_master[n] and m.stamp == Stamp(self.term[n], self.published[n]))
        acks = self.acks[n] | {m.source}
        self.acks |= {n: acks}
        if self.is_majority(acks, self.committed_voters[n]) and self.is_majority(acks, self.published_voters[n]):
            self.msgs |= frozenset(Commit(n, dest, m.stamp) for dest in self.domain(Node))

    @action
    def on_commit(self, m: Commit) -> None:
        require(m in self.msgs)
        n = m.dest
        require(m.stamp.term == self.term[n] and m.stamp == self.accepted[n])
        require(not self.is_master[n] or self.published[n] == m.stamp.version)
        self.committed_voters |= {n: self.voters[n]}

    # Properties

    def publications(self) -> frozenset[Publish]:
        return frozenset(m for m in self.msgs if isinstance(m, Publish))

    def commits(self) -> frozenset[Stamp]:
        return frozenset(m.stamp for m in self.msgs if isinstance(m, Commit))

    def committed_publications(self) -> frozenset[Publish]:
        return frozenset(m for m in self.publications() if m.stamp in self.commits())

    def is_consistent(self, n: Node) -> bool:
        if self.accepted[n].term > self.term[n] or self.is_master[n] != self.has_enough_joins(n):
            return False
        if self.is_master[n]:
            return self.has_joined[n] and self.published[n] >= self.accepted[n].version
        return self.published[n] == 0 and not self.acks[n]

    @invariant
    def nodes_are_consistent(self) -> bool:
        return all(self.is_consistent(n) for n in self.domain(Node))

    @invariant
    def one_master_per_term(self) -> bool:
        sent = self.publications()
        return all(a.source == b.source for a in sent for b in sent if a.stamp.term == b.stamp.term)

    @invariant
    def one_value_per_stamp(self) -> bool:
        sent = self.publications()
        return all(a.value == b.value for a in sent for b in sent if a.stamp == b.stamp)

    @invariant
    def later_terms_pass_commits(self) -> bool:
        return all(
            m.stamp.version > commit.version
            for commit in self.commits()
            for m in self.publications()
            if m.stamp.term > commit.term
        )

    @invariant
    def lineage_rises(self) -> bool:
        return all(d.older.term <= d.newer.term and d.older.version < d.newer.version for d in self.lineage)

    @invariant
    def lineage_is_transitive(self) -> bool:
        return all(
            Descent(a.older, b.newer) in self.lineage for a in self.lineage for b in self.lineage if a.newer == b.older
        )

    @invariant
    def publications_descend_from_commits(self) -> bool:
        return all(
            Descent(old.stamp, new.stamp) in self.lineage
            for old in self.committed_publications()
            for new in self.publications()
            if new.stamp.term >= old.stamp.term and new.stamp.version > old.stamp.version
        )

    @invariant
    def commits_form_a_chain(self) -> bool:
        committed = self.committed_publications()
        return all(
            Descent(a.stamp, b.stamp) in self.lineage or Descent(b.stamp, a.stamp) in self.lineage
            for a in committed
            for b in committed
            if a.stamp != b.stamp
        )

    def is_root(self, version: int) -> bool:
        not_ahead = frozenset(n for n in self.domain(Node) if self.first_version[n] <= version)
        return self.is_majority(not_ahead, self.first_voters) and all(
            Descent(Stamp(0, version), m.stamp) in self.lineage for m in self.committed_publications()
        )

    @invariant
    def commits_descend_from_a_first_version(self) -> bool:
        return any(self.is_root(version) for version in self.first_version.values())

    def acknowledgers(self, stamp: Stamp) -> Nodes:
        return frozenset(m.source for m in self.msgs if isinstance(m, Published) and m.stamp == stamp)

    @invariant
    def commits_have_a_majority_of_old_voters(self) -> bool:
        return all(
            self.is_majority(self.acknowledgers(m.stamp), m.committed_voters) for m in self.committed_publications()
        )
