"""Raft's guarantees and rules, checked on your own implementation: add --node "COMMAND".

The description has no algorithm. It lists the fields that a node reports, the inputs that it gets, and the properties.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, NamedTuple

from ...invariants.elections import (
    elected_by_quorum,
    epoch_monotonic,
    single_leader_per_epoch,
    single_leader_per_epoch_ever,
    vote_once,
)
from ...invariants.logs import (
    commit_monotonic,
    committed_log_append_only,
    leader_append_only,
    leader_completeness,
    log_matching,
    log_terms,
    quorum_log,
    state_machine_safety,
)
from ...invariants.replication import committed_by_own_entry
from ..language import (
    AtMost,
    Cluster,
    Crash,
    External,
    Faults,
    Invariants,
    MessageSet,
    Network,
    Opaque,
    Protocol,
    Range,
    Ref,
    StepInvariants,
    action,
    cluster,
    design_rule,
    durable,
    explanation,
    ghost,
    history,
    record,
    require,
    step_invariant,
)
from ..language.external import Distinct, Milestone

Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(0, "entries")]


_MAX_REPEATS = 3
"""The count at which repeated requests share a value, so that a node which refuses them has finitely many states."""


class Entry(NamedTuple):
    """A log entry. `value` is any JSON that tells different entries apart."""

    term: Term
    value: Opaque


@record
class Committed:
    """The first entry committed at an index, and the term in which that happened."""

    index: Index
    entry: Entry
    term: Term


Log = Annotated[tuple[Entry, ...], AtMost("entries")]


def _commits(raft: ExternalRaft) -> list[Committed]:
    """Return the commits of the entries of elected leaders. A node may start with others."""
    return [commit for commit in raft.committed for term, _ in raft.led if commit.entry.term == term]


_MILESTONES = (
    Milestone(
        lambda raft: bool(raft.led),
        "no node became leader; check that timeout starts an election, and the field leader",
        {"terms": 1},
    ),
    Milestone(
        lambda raft: bool(_commits(raft)),
        "no leader committed an entry; run each input to completion, and check the fields log and commit",
        {"terms": 1, "entries": 1},
    ),
    Milestone(
        lambda raft: len(_commits(raft)) > len({commit.entry.term for commit in _commits(raft)}),
        "no leader committed a second entry; check that a request reaches the log",
        {"terms": 1, "entries": 2},
    ),
    Milestone(
        lambda raft: any(later > commit.term for commit in _commits(raft) for later, _ in raft.led),
        "no leader was elected after a commit, so nothing tests leader_completeness; if followers ignore elections "
        "while they trust a leader, let timeout expire that lease, or turn it off",
        {"terms": 2, "entries": 1},
    ),
)


class Node(External):
    """A real Raft server.

    Attributes:
        log: The entries from index 1, including those that a snapshot has replaced.
        compacted: The index of its snapshot, or 0.
        voters: The voters of the configuration that it uses, or nothing if membership is fixed.
        highest_request: The highest term and log length at which it has had a request, even one that a crash undid.
        repeated_requests: The requests that did not come after that one.
    """

    optional_inputs: ClassVar[Mapping[str, tuple[str, ...]]] = {
        "compact": ("compacted",),
        "add": ("voters",),
        "remove": ("voters",),
    }
    required_effects: ClassVar[Mapping[str, str]] = {
        "timeout": "start an election",
        "heartbeat": "send heartbeats",
        "request": "propose an entry",
        "compact": "take a snapshot",
        "add": "propose the addition",
        "remove": "propose the removal",
        "crash": "discard the node and create it again from its disk",
    }
    _bookkeeping: ClassVar[tuple[str, ...]] = ("highest_request", "repeated_requests")
    _timer_inputs: ClassVar[tuple[str, ...]] = ("timeout", "heartbeat")

    term: Term = durable(0)
    voted_for: Ref[Node] | None = durable(None)
    leader: bool = durable(False)
    log: Log = durable(())
    commit: Index = durable(0)
    compacted: Index = durable(0)
    voters: frozenset[Ref[Node]] = durable(frozenset())
    compactions: Annotated[int, Range(0, "compactions")] = ghost(0)
    changes: Annotated[int, Range(0, "changes")] = ghost(0)
    highest_request: tuple[Term, Index] | None = ghost(None)
    repeated_requests: Annotated[int, Range(0, _MAX_REPEATS)] = ghost(0)

    @action
    def timeout(self) -> None:
        """Let the election timer expire."""
        require(not self.leader)
        self.call("timeout")

    @action
    def heartbeat(self) -> None:
        """Let the heartbeat timer expire."""
        require(self.leader)
        self.call("heartbeat")

    @action
    def request(self) -> None:
        """Propose a client's entry. Its value names its term and index, and any repetition of that position."""
        require(self.leader)
        position, value = (self.term, len(self.log)), f"v{self.term}.{len(self.log) + 1}"
        if self.highest_request is None or position > self.highest_request:
            self.highest_request = position
        else:
            self.repeated_requests = min(self.repeated_requests + 1, _MAX_REPEATS)
            value += f".{self.repeated_requests}"
        self.call("request", value=Distinct(value))

    @action
    def compact(self) -> None:
        """Replace the committed entries by a snapshot."""
        require(self.commit > self.compacted)
        self.compactions += 1
        self.call("compact")

    @action
    def add(self, member: Ref[Node]) -> None:
        """Propose that a node becomes a voter."""
        require(self.leader and member not in self.voters)
        self.changes += 1
        self.call("add", member=member)

    @action
    def remove(self, member: Ref[Node]) -> None:
        """Propose that a voter leaves."""
        require(self.leader and member in self.voters and len(self.voters) > 1)
        self.changes += 1
        self.call("remove", member=member)

    def leads(self) -> bool:
        """Return whether the node considers itself the leader."""
        return self.leader

    def epoch(self) -> int:
        """Return the current term."""
        return self.term

    def vote(self) -> Ref[Node] | None:
        """Return the vote in the current term."""
        return self.voted_for

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether these nodes may have been a quorum for the node's last decision.

        The step that commits a membership change also switches to it, so the fields do not show which voters decided.
        After a removal only the guarantees apply, and the last addition takes a majority of one node fewer.
        """
        nodes = len(self.peers) + 1
        if not self.voters:
            return 2 * len(members) > nodes
        return len(self.voters) < nodes or 2 * len(members) >= nodes

    def last_entry(self) -> tuple[int, int]:
        """Return the term and index of the last entry, by which elections compare logs."""
        return self.log[-1].term if self.log else 0, len(self.log)


class ExternalRaft(Protocol):
    """Real Raft nodes on a network that delays, reorders, repeats and loses messages.

    Attributes:
        terms: The highest term.
        entries: The maximum log length.
        crashes: The maximum total number of crashes.
        compactions: The maximum number of snapshots that each node takes.
        changes: The maximum number of membership changes proposed to each node.
    """

    nodes: Cluster[Node] = cluster(3)
    terms: int = 1
    entries: int = 1
    crashes: int = 0
    compactions: int = 0
    changes: int = 0

    network: Network = MessageSet()
    faults: Faults = (Crash(times="crashes"),)
    invariants: Invariants = (
        single_leader_per_epoch,
        single_leader_per_epoch_ever,
        log_matching,
        leader_completeness,
        state_machine_safety,
        log_terms,
        quorum_log,
    )
    step_invariants: StepInvariants = (
        leader_append_only,
        committed_log_append_only,
        commit_monotonic,
        epoch_monotonic,
        vote_once,
        elected_by_quorum,
        committed_by_own_entry,
    )

    _milestones: ClassVar[tuple[Milestone, ...]] = _MILESTONES

    led: frozenset[tuple[Term, Ref[Node]]] = ghost(frozenset())
    committed: frozenset[Committed] = ghost(frozenset())

    @history
    def remember(self, before: ExternalRaft) -> None:
        """Record leaders and commits."""
        for node in self.nodes:
            if node.leader:
                self.led |= {(node.term, node.id)}
            for index in range(len(self.committed), min(node.commit, len(node.log))):
                self.committed |= {Committed(index + 1, node.log[index], node.term)}

    @step_invariant
    @design_rule
    @explanation(
        "{voter} voted for {candidate}, whose last entry has term and index {candidate.last_entry()}, although its own "
        "has {voter.last_entry()}"
    )
    def election_restriction(self, after: ExternalRaft) -> bool:
        """No node votes for a candidate whose log is less up to date than its own.

        Ongaro and Ousterhout 2014, section 5.4.1. Once a term has a leader, the logs of its other candidates may have
        changed since their requests, so later votes are exempt.
        """
        return all(
            candidate.last_entry() >= voter.last_entry()
            for old, voter in zip(self.nodes, after.nodes, strict=True)
            if (voter.term, voter.voted_for) != (old.term, old.voted_for)
            if all(term != voter.term for term, _ in self.led)
            for candidate in after.nodes
            if voter.voted_for == candidate.id and voter.term == candidate.term
        )

    @step_invariant
    @design_rule
    @explanation("{new} dropped entry {index + 1}, although {leader}, the leader of its term, has it too")
    def truncates_only_conflicts(self, after: ExternalRaft) -> bool:
        """A node keeps the entries that it shares with the leader of its term.

        Ongaro and Ousterhout 2014, figures 2 and 13: an append removes only conflicting entries, and a snapshot keeps
        those that follow a matching one. The leader may already count the others towards a commit.
        """
        return all(
            new.log[: index + 1] == old.log[: index + 1]
            for old, new in zip(self.nodes, after.nodes, strict=True)
            if new.log[: len(old.log)] != old.log
            for leader in after.nodes
            if leader.leader and leader.term == new.term
            for index in range(len(old.log))
            if leader.log[: index + 1] == old.log[: index + 1]
        )

    def leaders_ever(self) -> frozenset[tuple[int, Ref[Node]]]:
        """Return every (term, leader) pair so far."""
        return self.led

    def commitments(self) -> frozenset[Committed]:
        """Return the first entry committed at each index, with the term of the commit."""
        return self.committed

    def committed_logs(self) -> tuple[Log, ...]:
        """Return the committed prefix of each log."""
        return tuple(node.log[: node.commit] for node in self.nodes)

    def leader_logs(self) -> tuple[tuple[Ref[Node], int, Log], ...]:
        """Return (leader, term, log) for each current leader."""
        return tuple((node.id, node.term, node.log) for node in self.nodes if node.leader)
