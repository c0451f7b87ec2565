"""Egalitarian Paxos (Moraru, Andersen and Kaminsky, "There Is More Consensus in Egalitarian Parliaments", 2013).

This is the basic protocol of figures 2 and 3, with Sutra's correction: a replica reports the ballot of its last vote,
not the last ballot that it joined. Each instance has one command, and all commands interfere.
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from .language import (
    Cluster,
    Map,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    constraint,
    durable,
    every,
    explanation,
    fits,
    from_client,
    heard,
    invariant,
    is_down,
    message,
    rank,
    receive,
    record,
    recovery_goal,
    require,
    search_bound,
    timer,
    vacuous_unless,
    volatile,
)

Ballot = Annotated[int, Range(0, "recoveries")]
"""A ballot of one instance. Ballot 0 belongs to the command leader, and a later one to whoever wins a majority."""

Instance = Annotated[int, Range(0, "commands - 1")]
"""An instance. The replicas own the instances in turn."""

Deps = frozenset[Instance]
"""The dependencies of a command. None in their place stands for a no-op."""


class Status(Enum):
    """The progress of an instance at one replica."""

    PRE_ACCEPTED, ACCEPTED = range(2)


@record
class Vote:
    """The dependencies that a replica has pre-accepted or accepted in a ballot."""

    ballot: Ballot
    status: Status
    deps: Deps | None


@message
class PreAccept:
    """Phase 1: a leader asks for the commands that interfere with its own."""

    instance: Instance
    ballot: Ballot
    deps: Deps


@message
class PreAcceptOk:
    """The leader's dependencies, with those that the sender has added."""

    instance: Instance
    ballot: Ballot
    deps: Deps


@message
class Accept:
    """The Paxos-Accept phase: a leader asks for votes."""

    instance: Instance
    ballot: Ballot
    deps: Deps | None


@message
class AcceptOk:
    """A replica has accepted."""

    instance: Instance
    ballot: Ballot


@message
class Commit:
    """The final dependencies of an instance."""

    instance: Instance
    deps: Deps | None


@message
class Prepare:
    """Explicit Prepare: a replica takes over an instance."""

    instance: Instance
    ballot: Ballot


@message
class PrepareOk:
    """A replica will ignore lower ballots, and reports its last vote."""

    instance: Instance
    ballot: Ballot
    vote: Vote | None


class Replica(Process):
    """A replica, which leads its own instances and can recover any other."""

    ballot: Map[Instance, Ballot] = durable(every(0))
    votes: dict[Instance, Vote] = durable({})
    committed: dict[Instance, Deps | None] = durable({})
    reports: Map[Instance, dict[Ref[Replica], Vote | None]] = volatile(every({}))

    def seen(self) -> Deps:
        """Return the instances that this replica has recorded."""
        return frozenset(self.votes) | frozenset(self.committed)

    def interfering(self, i: Instance) -> Deps:
        """Return the recorded instances whose commands interfere with that of `i`."""
        return self.seen() - {i}

    def is_command_leader(self, replica: Ref[Replica], i: Instance) -> bool:
        """Return whether a replica owns the instance."""
        return rank(replica) == i % len(self.members(Replica))

    def is_fast_quorum(self, members: frozenset[Ref[Replica]]) -> bool:
        """Return whether at most one replica is missing."""
        return len(members) >= len(self.peers)

    def may_vote(self, i: Instance, ballot: Ballot) -> bool:
        """Return whether the instance is open, and no higher ballot was promised."""
        return i not in self.committed and ballot >= self.ballot[i]

    def has_voted(self, i: Instance, status: Status) -> bool:
        """Return whether the last vote is of this kind and in the current ballot."""
        return i in self.votes and self.votes[i].status is status and self.votes[i].ballot == self.ballot[i]

    def join(self, i: Instance, ballot: Ballot) -> None:
        """Enter a ballot, and give up any recovery of the instance."""
        self.ballot[i], self.reports[i] = ballot, {}

    def vote(self, i: Instance, ballot: Ballot, status: Status, deps: Deps | None) -> None:
        """Record a vote."""
        self.join(i, ballot)
        self.votes[i] = Vote(ballot, status, deps)

    @action
    @from_client
    def propose(self, i: Instance, left_out: Ref[Replica]) -> None:
        """Lead a command, and send it to one fast quorum only."""
        require(self.is_command_leader(self.id, i) and left_out != self.id)
        require(i not in self.seen() and self.ballot[i] == 0)
        self.pre_accept(i, self.peers - {left_out})

    def pre_accept(self, i: Instance, others: frozenset[Ref[Replica]]) -> None:
        """Start phase 1 in the current ballot."""
        deps = self.interfering(i)
        self.vote(i, self.ballot[i], Status.PRE_ACCEPTED, deps)
        for other in others:
            self.send(other, PreAccept(i, self.ballot[i], deps))

    @receive
    def on_pre_accept(self, m: PreAccept, sender: Ref[Replica]) -> None:
        """Add the interfering commands to the dependencies, once in a ballot."""
        i = m.instance
        require(self.may_vote(i, m.ballot) and (i not in self.votes or self.votes[i].ballot < m.ballot))
        deps = m.deps | self.interfering(i)
        self.vote(i, m.ballot, Status.PRE_ACCEPTED, deps)
        self.send(sender, PreAcceptOk(i, m.ballot, deps))

    @action
    def fast_path(self, i: Instance, deps: Deps) -> None:
        """In ballot 0, commit the dependencies on which the rest of the fast quorum agrees."""
        require(self.ballot[i] == 0 and self.has_voted(i, Status.PRE_ACCEPTED))
        require(self.is_fast_quorum(heard(self, PreAcceptOk(i, 0, deps)) | {self.id}))
        self.commit(i, deps)

    @action
    def slow_path(self, i: Instance, deps: Deps) -> None:
        """Ask the replicas to accept the union of the dependencies that a majority has replied."""
        require(self.ballot[i] > 0 or len(self.peers) > 2)  # of three replicas, one replies, so the fast path is open
        require(self.has_voted(i, Status.PRE_ACCEPTED) and self.is_union(i, deps))
        self.accept(i, deps)

    def is_union(self, i: Instance, deps: Deps) -> bool:
        """Return whether a majority has replied with subsets of `deps`, and each of them is in such a reply."""
        return self.is_quorum(self.repliers(i, frozenset(), deps) | {self.id}) and all(
            len(self.repliers(i, frozenset({j}), deps)) > 0 for j in deps
        )

    def repliers(self, i: Instance, least: Deps, most: Deps) -> frozenset[Ref[Replica]]:
        """Return the replicas that have answered phase 1 of the current ballot with dependencies in a range."""
        b = self.ballot[i]
        return heard(self, PreAcceptOk, where=lambda m: m.instance == i and m.ballot == b and least <= m.deps <= most)

    def accept(self, i: Instance, deps: Deps | None) -> None:
        """Start the Paxos-Accept phase in the current ballot."""
        self.vote(i, self.ballot[i], Status.ACCEPTED, deps)
        self.broadcast(Accept(i, self.ballot[i], deps))

    @receive
    def on_accept(self, m: Accept, sender: Ref[Replica]) -> None:
        """Accept the dependencies, unless a higher ballot was promised."""
        require(self.may_vote(m.instance, m.ballot))
        self.vote(m.instance, m.ballot, Status.ACCEPTED, m.deps)
        self.send(sender, AcceptOk(m.instance, m.ballot))

    @action
    def upon_accepted(self, i: Instance) -> None:
        """Commit what a majority has accepted."""
        require(self.has_voted(i, Status.ACCEPTED))
        require(self.is_quorum(heard(self, AcceptOk(i, self.ballot[i])) | {self.id}))
        self.commit(i, self.votes[i].deps)

    def commit(self, i: Instance, deps: Deps | None) -> None:
        """Commit an instance, and tell the others."""
        self.learn(i, deps)
        self.broadcast(Commit(i, deps))

    @receive
    def on_commit(self, m: Commit) -> None:
        """Learn the final dependencies."""
        require(m.instance not in self.committed)
        self.learn(m.instance, m.deps)

    def learn(self, i: Instance, deps: Deps | None) -> None:
        """Close an instance."""
        self.committed[i], self.reports[i] = deps, {}
        self.votes.pop(i, None)

    def awaited(self) -> Deps:
        """Return the open instances that this replica has voted or promised in, or that a committed one depends on."""
        needed = frozenset(j for deps in self.committed.values() if deps is not None for j in deps)
        joined = frozenset(j for j, ballot in self.ballot.items() if j in self.votes or ballot > 0)
        return (needed | joined) - frozenset(self.committed)

    @action
    @timer
    def recover(self, i: Instance) -> None:
        """Take over an instance in the next ballot."""
        require(i in self.awaited())
        own = self.report(i)
        self.join(i, self.ballot[i] + 1)
        self.reports[i] = {self.id: own}
        self.broadcast(Prepare(i, self.ballot[i]))

    def report(self, i: Instance) -> Vote | None:
        """Return the last vote, with the ballot in which it was cast."""
        return self.votes.get(i)

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Replica]) -> None:
        """Promise a higher ballot and report the last vote, or answer with the commit."""
        i = m.instance
        if i in self.committed:
            self.send(sender, Commit(i, self.committed[i]))
        else:
            require(m.ballot > self.ballot[i])
            self.send(sender, PrepareOk(i, m.ballot, self.report(i)))
            self.join(i, m.ballot)

    @receive
    def on_prepare_ok(self, m: PrepareOk, sender: Ref[Replica]) -> None:
        """Collect reports. With those of a majority, continue from the one that takes precedence."""
        i = m.instance
        require(m.ballot == self.ballot[i] and self.id in self.reports[i])
        self.reports[i][sender] = m.vote
        if self.is_quorum(frozenset(self.reports[i])):
            first = max(self.reports[i], key=lambda r: (self.precedence(i, self.reports[i][r]), rank(r)))
            self.resume(i, self.reports[i][first])

    def resume(self, i: Instance, vote: Vote | None) -> None:
        """Keep the reported dependencies if they may be committed, and otherwise repeat phase 1."""
        if vote is None:
            self.accept(i, None)
        elif self.may_be_committed(i, vote):
            self.accept(i, vote.deps)
        else:
            self.pre_accept(i, self.peers)

    def precedence(self, i: Instance, vote: Vote | None) -> tuple[int, bool, bool]:
        """Order the reports: by ballot, then accepted ones, then those that the fast path may have committed."""
        if vote is None:
            return -1, False, False
        return vote.ballot, vote.status is Status.ACCEPTED, self.may_be_committed(i, vote)

    def may_be_committed(self, i: Instance, vote: Vote) -> bool:
        """Return whether a vote is accepted, or half of the replicas report it for ballot 0, without its leader."""
        alike = sum(other == vote for r, other in self.reports[i].items() if not self.is_command_leader(r, i))
        return vote.status is Status.ACCEPTED or (vote.ballot == 0 and alike >= len(self.members(Replica)) // 2)


class EPaxos(Protocol):
    """EPaxos with up to `commands` commands. The highest ballots of the instances add up to at most `recoveries`."""

    replicas: Cluster[Replica] = cluster(3)
    commands: int = search_bound(2)
    recoveries: int = search_bound(2)

    network: Network = MessageSet()

    @fits
    def has_odd_size(self) -> bool:
        """There are 2f + 1 replicas, and f is at least 1."""
        return len(self.replicas) >= 3 and len(self.replicas) % 2 == 1

    @constraint
    def few_recoveries(self) -> bool:
        """Limit the recoveries."""
        return sum(max(r.ballot[i] for r in self.replicas) for i in self.domain(Instance)) <= self.recoveries

    def commits(self) -> frozenset[tuple[Instance, Deps | None]]:
        """Return the instances and dependencies that any replica has committed."""
        return frozenset(commit for r in self.replicas for commit in r.committed.items())

    def has_commit(self) -> bool:
        """Return whether a replica has committed an instance."""
        return len(self.commits()) > 0

    def has_two_commands(self) -> bool:
        """Return whether two commands are committed."""
        return len({i for i, deps in self.commits() if deps is not None}) > 1

    @invariant
    @vacuous_unless(has_commit, required=True)
    @explanation("instance {i} is committed with the dependencies {deps} and with {others}")
    def agreement(self) -> bool:
        """All replicas commit an instance with the same dependencies, or all commit a no-op."""
        return all(deps == others for i, deps in self.commits() for j, others in self.commits() if i == j)

    @invariant
    @vacuous_unless(has_two_commands)
    @explanation("the commands of instances {i} and {j} are committed, and neither depends on the other")
    def visibility(self) -> bool:
        """Of two committed commands, at least one depends on the other, so all replicas execute them in one order."""
        return all(
            i in others or j in deps
            for i, deps in self.commits()
            for j, others in self.commits()
            if i != j and deps is not None and others is not None
        )

    def has_live_majority(self) -> bool:
        """Return whether most replicas are up."""
        return 2 * sum(is_down(r) for r in self.replicas) < len(self.replicas)

    @recovery_goal(when=has_live_majority, down=1, idle=True, headroom=("recoveries",))
    def commits_what_it_awaits(self) -> bool:
        """Once faults stop, every replica that is up commits the instances that it has joined or depends on."""
        return all(is_down(r) or not r.awaited() for r in self.replicas)
