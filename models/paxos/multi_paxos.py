"""Multi-Paxos: a replicated log, each slot of which is decided by Paxos under a stable leader.

Follows Lamport, "Paxos Made Simple", 2001, section 3, with names from van Renesse and Altinbuken, "Paxos Made
Moderately Complex", 2015. Every replica is an acceptor and a learner, and may lead. One ballot covers all slots.

A step starts a ballot, proposes a command or handles one message. A leader votes for its own proposals as it makes
them. It enters phase 2, or decides, in the step that completes the quorum.
"""

from __future__ import annotations

from dataclasses import replace
from enum import Enum
from typing import Any

from ...invariants import (
    epoch_monotonic,
    learned_is_chosen,
    single_leader_per_epoch,
    single_leader_per_epoch_ever,
)
from ...invariants.members import TERM_METHODS
from ...invariants.replicated_slots import (
    acknowledged_votes_cast,
    decided_slot_stable,
    executed_append_only,
    executed_in_slot_order,
    executed_is_chosen,
    executed_logs_agree,
    one_command_per_slot_and_ballot,
    slot_agreement,
    slot_votes_keep_promises,
    slot_votes_kept,
    slot_votes_safe,
    votes_of,
)
from ..language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Figures,
    Invariants,
    Map,
    Network,
    Protocol,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    durable,
    every,
    fits,
    from_client,
    ghost,
    has_lost_writes,
    history,
    in_phase,
    is_down,
    message,
    parameter,
    rank,
    receive,
    record,
    recovery_goal,
    require,
    search_bound,
    timer,
    volatile,
)
from ..language.optional_methods import if_defined
from ..language.protocol import ProcessesOf
from ._state_machine import Command, Commit, Log, NextSlot, Slot, StateMachine
from .paxos import Ballot, LastBallot, Value


@record
class Vote:
    """The last proposal accepted for a slot."""

    ballot: Ballot
    command: Command


@record
class Cast:
    """A history record of a vote, including the replica and slot."""

    replica: Ref[Replica]
    slot: Slot
    ballot: Ballot
    command: Command


@message
class Prepare:
    """Phase 1a for all slots from `first` on: a replica that wants to lead asks for promises."""

    ballot: Ballot
    first: NextSlot


@message
class Promise:
    """Phase 1b: the replica will accept nothing in lower ballots, and reports its last vote for each slot."""

    ballot: Ballot
    votes: Map[Slot, Vote | None]


@message
class Accept:
    """Phase 2a: a leader asks for votes for a command in a slot."""

    ballot: Ballot
    slot: Slot
    command: Command


@message
class Accepted:
    """Phase 2b: the replica has voted for what the leader of the ballot proposed for the slot."""

    ballot: Ballot
    slot: Slot


class Role(Enum):
    """A replica's role in its current ballot."""

    FOLLOWING, PREPARING, LEADING = range(3)


class Replica(StateMachine):
    """A replica of the state machine (section 3)."""

    leaders: int = parameter("leaders")
    # Persistent state, written before any message that depends on it is sent.
    ballot: LastBallot = durable(-1)
    votes: Map[Slot, Vote | None] = durable(every(None))
    # Volatile state.
    role: Role = volatile(Role.FOLLOWING)
    promises: frozenset[Ref[Replica]] = volatile(frozenset())
    newest: Map[Slot, Vote | None] = volatile(every(None))
    next_slot: NextSlot = volatile(1)
    voters: Map[Slot, frozenset[Ref[Replica]]] = volatile(every(frozenset()))

    @action
    @in_phase("initialise")
    @timer
    def prepare(self, ballot: Ballot) -> None:
        """Phase 1a: start a ballot for all unexecuted slots."""
        require(ballot > self.ballot and self.owns(ballot))
        self.follow(ballot)
        self.role = Role.PREPARING
        self.note_promise(self.id, self.votes_from(self.first_open()))
        self.broadcast(Prepare(ballot, self.first_open()))
        self.try_to_lead()

    def owns(self, ballot: Ballot) -> bool:
        """Return whether this replica owns the ballot. Ballots are assigned round-robin to the possible leaders."""
        return ballot % self.leaders == rank(self.id)

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Replica]) -> None:
        """Phase 1b: promise a ballot higher than any seen, and report the last vote for each slot."""
        require(self.may_promise(m.ballot))
        self.follow(m.ballot)
        self.promise(m, sender)

    def may_promise(self, ballot: Ballot) -> bool:
        """Return whether a ballot is higher than all that this replica has seen."""
        return ballot > self.ballot

    def promise(self, m: Prepare, sender: Ref[Replica]) -> None:
        """Send a promise with the votes for the requested slots."""
        self.send(sender, Promise(m.ballot, self.votes_from(m.first)))

    def votes_from(self, first: NextSlot) -> Map[Slot, Vote | None]:
        """Return the last vote for each slot from `first` on."""
        return Map({slot: vote if slot >= first else None for slot, vote in self.votes.items()})

    @receive
    def on_promise(self, m: Promise, sender: Ref[Replica]) -> None:
        """Collect promises for the current ballot, and become leader on reaching a quorum."""
        require(self.role is Role.PREPARING and m.ballot == self.ballot)
        self.note_promise(sender, m.votes)
        self.try_to_lead()

    def note_promise(self, sender: Ref[Replica], votes: Map[Slot, Vote | None]) -> None:
        """Count a promise, and keep for each slot the vote of the highest ballot."""
        self.promises |= {sender}
        self.newest = Map({slot: self.newer(self.newest[slot], vote) for slot, vote in votes.items()})

    def newer(self, known: Vote | None, reported: Vote | None) -> Vote | None:
        """Return the vote of the higher ballot."""
        if known is None or (reported is not None and reported.ballot > known.ballot):
            return reported
        return known

    def try_to_lead(self) -> None:
        """Become leader if a quorum has promised."""
        if self.is_quorum(self.promises):
            self.lead()

    def lead(self) -> None:
        """Become leader, re-propose the reported commands and fill gaps with no-ops."""
        first, newest = self.first_open(), self.newest
        self.role = Role.LEADING
        self.next_slot = max(
            (slot + 1 for slot, vote in newest.items() if vote is not None and slot >= first), default=first
        )
        self.forget_promises()
        for slot in range(first, self.next_slot):
            self.propose_again(slot, newest[slot])

    def propose_again(self, slot: Slot, newest: Vote | None) -> None:
        """Propose a safe command for a slot that an earlier leader may have used."""
        self.ask_votes(slot, self.safe_command(newest))

    def safe_command(self, newest: Vote | None) -> Command:
        """Return the command of the newest vote that was reported for a slot; a no-op if there is none."""
        return Command(None) if newest is None else newest.command

    @action
    @from_client
    @in_phase("vote")
    def propose(self, value: Value) -> None:
        """Phase 2a: propose a client's command for the next slot, without waiting for those before it."""
        require(self.role is Role.LEADING and self.next_slot <= len(self.votes))
        self.next_slot += 1
        self.ask_votes(self.next_slot - 1, Command(value))

    def ask_votes(self, slot: Slot, command: Command) -> None:
        """Propose a command for a slot, and vote for it."""
        self.votes |= {slot: Vote(self.ballot, command)}
        self.broadcast(Accept(self.ballot, slot, command))
        self.count_vote(slot, self.id)

    @receive
    @in_phase("vote")
    def on_accept(self, m: Accept, sender: Ref[Replica]) -> None:
        """Phase 2b: vote, unless a higher ballot was promised."""
        require(self.may_vote(m.ballot))
        if m.ballot != self.ballot:
            self.follow(m.ballot)
        self.votes |= {m.slot: Vote(m.ballot, m.command)}
        self.send(sender, Accepted(m.ballot, m.slot))

    def may_vote(self, ballot: Ballot) -> bool:
        """Return whether no higher ballot was promised."""
        return ballot >= self.ballot

    @receive
    @in_phase("decide")
    def on_accepted(self, m: Accepted, sender: Ref[Replica]) -> None:
        """Count a vote for a proposal of the current ballot that has no quorum yet."""
        require(self.role is Role.LEADING and m.ballot == self.ballot and len(self.voters[m.slot]) > 0)
        self.count_vote(m.slot, sender)

    def count_vote(self, slot: Slot, voter: Ref[Replica]) -> None:
        """Count a vote. On reaching a quorum, decide the slot and broadcast the decision."""
        self.voters |= {slot: self.voters[slot] | {voter}}
        vote = self.votes[slot]
        if vote is not None and self.is_quorum(self.voters[slot]):
            self.voters |= {slot: frozenset()}
            self.broadcast(Commit(slot, vote.command))
            self.decide(slot, vote.command)

    def follow(self, ballot: Ballot) -> None:
        """Enter a higher ballot as a follower and discard the leader state."""
        self.ballot = ballot
        self.role = Role.FOLLOWING
        self.forget_promises()
        self.next_slot = 1
        self.voters = Map({slot: frozenset() for slot in self.voters})

    def forget_promises(self) -> None:
        """Discard the phase 1 state."""
        self.promises = frozenset()
        self.newest = Map({slot: None for slot in self.newest})

    def leads(self) -> bool:
        """Return whether this replica considers itself the leader of its ballot."""
        return self.role is Role.LEADING

    def epoch(self) -> LastBallot:
        """Return the highest ballot that the process has joined."""
        return self.ballot

    def stored(self) -> Map[Slot, Vote | None]:
        """Return the votes that are on disk with their commands."""
        return self.votes


def _no_votes(replica: Replica, paxos: MultiPaxos) -> frozenset[Cast]:
    return frozenset()


@if_defined(*TERM_METHODS, otherwise=_no_votes)
def _votes_without_commands(replica: Any, paxos: MultiPaxos) -> frozenset[Cast]:
    """Return the votes of a replica that stores only ballots. Their leaders have the commands, if only in memory."""
    ballots = replica.stored_terms()
    stored = frozenset(replace(vote, replica=replica.id) for vote in paxos.cast if ballots[vote.slot] == vote.ballot)
    return stored | frozenset(
        Cast(replica.id, slot, vote.ballot, vote.command)
        for other in paxos.all_replicas
        for slot, vote in votes_of(other).items()
        if vote is not None and ballots[slot] == vote.ballot
    )


def _has_current_leader(paxos: MultiPaxos, replica: Replica, senders: frozenset[Ref[Replica]]) -> bool:
    """Return whether a replica that is up leads the highest ballot, so that no other would suspect it."""
    up = [server for server in paxos.all_replicas if not is_down(server)]
    return any(server.leads() and server.epoch() == max(other.epoch() for other in up) for server in up)


class MultiPaxos(Protocol):
    """Multi-Paxos: replicas that agree on a log of commands.

    `ballots`, `slots` and `values` are the numbers of ballots, log slots and distinct commands. The first `leaders`
    replicas own the ballots round-robin. `messages` bounds the distinct messages in flight, `duplicates` the
    redeliveries, and `crashes` the total number of crashes. A message whose handler is disabled stays in flight, which
    is equivalent to losing it.
    """

    replicas: Cluster[Replica] = cluster(3)
    all_replicas = ProcessesOf(Replica)  # with those of the clusters that a subclass adds
    leaders: int = 2
    ballots: int = search_bound(2)
    slots: int = search_bound(1)
    values: int = 1
    messages: int = search_bound(4)
    crashes: int = 0
    duplicates: int = 0

    network: Network = Bag(copies=1, duplicates="duplicates", capacity="messages")
    faults: Faults = (Crash(times="crashes"),)
    invariants: Invariants = (
        slot_agreement,
        learned_is_chosen,
        executed_is_chosen,
        executed_in_slot_order,
        executed_logs_agree,
        one_command_per_slot_and_ballot,
        slot_votes_safe,
        slot_votes_keep_promises,
        acknowledged_votes_cast,
        single_leader_per_epoch,
        single_leader_per_epoch_ever,
    )
    step_invariants: StepInvariants = (
        epoch_monotonic,
        slot_votes_kept,
        decided_slot_stable,
        executed_append_only,
    )
    sizes: Sizes = (
        Size(
            "small",
            {"slots": 2, "values": 2, "messages": 7, "crashes": 1},
            Figures(1_026_290, 2_763_171, 26),
            symmetric=Figures(513_278, 1_382_033, 26),
        ),
        Size(
            "medium",
            {"slots": 2, "values": 2, "messages": 9, "crashes": 1},
            Figures(5_536_398, 16_999_689, 30),
            symmetric=Figures(2_768_332, 8_500_292, 30),
        ),
        Size(
            "large",
            {"ballots": 3, "slots": 2, "values": 2, "messages": 10},
            symmetric=Figures(9_065_401, 23_135_053, 30),
        ),
    )

    cast: frozenset[Cast] = ghost(frozenset())
    led: frozenset[tuple[Ballot, Ref[Replica]]] = ghost(frozenset())

    @fits
    def leaders_are_replicas(self) -> bool:
        """The number of leaders is between 1 and the number of replicas, so that every ballot has an owner."""
        return 1 <= self.leaders <= len(self.replicas)

    @history
    def remember(self, before: MultiPaxos) -> None:
        """Record all votes and leaders in the history variables."""
        self.led |= frozenset((replica.ballot, replica.id) for replica in self.all_replicas if replica.leads())
        for replica in self.all_replicas:
            for slot, vote in replica.stored().items():
                if vote is not None:
                    self.cast |= {Cast(replica.id, slot, vote.ballot, vote.command)}
        self.cast |= frozenset(vote for replica in self.all_replicas for vote in _votes_without_commands(replica, self))

    def has_live_quorum(self) -> bool:
        """Return whether a quorum is up, including a replica that owns ballots."""
        up = frozenset(replica.id for replica in self.all_replicas if not is_down(replica))
        return all(replica.is_quorum(up) for replica in self.all_replicas) and any(
            rank(server) < self.leaders for server in up
        )

    @recovery_goal(when=has_live_quorum, down=2, probe=True, headroom=("ballots", "slots"))
    def executes_again(self) -> bool:
        """Once faults stop, a leader proposes a new command, and every replica that is up executes it."""
        leader = max(
            (replica for replica in self.all_replicas if replica.leads()),
            key=lambda replica: replica.epoch(),
            default=None,
        )
        return (
            leader is not None
            and leader.next_slot > 1
            and all(replica.first_open() >= leader.next_slot or is_down(replica) for replica in self.all_replicas)
        )

    @recovery_goal(when=has_live_quorum, idle=True, resets_timer=_has_current_leader, headroom=("ballots", "slots"))
    def catches_up_when_idle(self) -> bool:
        """Once faults stop, every replica that is up executes what the leader has, without a new command."""
        leader = max(
            (replica for replica in self.all_replicas if replica.leads()),
            key=lambda replica: replica.epoch(),
            default=None,
        )
        return leader is not None and all(
            replica.first_open() >= leader.first_open() or is_down(replica) for replica in self.all_replicas
        )

    def leaders_ever(self) -> frozenset[tuple[Ballot, Ref[Replica]]]:
        """Return every (ballot, leader) pair so far."""
        return self.led

    def votes_ever(self) -> frozenset[Cast]:
        """Return every vote that was ever cast."""
        return self.cast

    def acknowledgements(self) -> frozenset[tuple[Ref[Replica], Slot, Ballot]]:
        """Return the in-flight Accepted messages as (voter, slot, ballot)."""
        return frozenset((m.sender, m.message.slot, m.message.ballot) for m in self.under_way(Accepted))

    def chosen(self) -> frozenset[tuple[Slot, Command]]:
        """Return the commands for which a quorum voted in one ballot, with their slots."""
        return frozenset((vote.slot, vote.command) for vote in self.cast if self.is_chosen(vote))

    def is_chosen(self, vote: Cast) -> bool:
        """Return whether the replicas that cast this vote are a quorum."""
        return self.would_choose(frozenset(r.id for r in self.all_replicas if replace(vote, replica=r.id) in self.cast))

    def would_choose(self, voters: frozenset[Ref[Replica]]) -> bool:
        """Return whether the votes of these replicas choose a command."""
        return any(replica.is_quorum(voters) for replica in self.all_replicas)

    def may_choose(self, slot: Slot, ballot: Ballot, command: Command) -> bool:
        """Return whether the command is, or can still be, chosen for the slot in this ballot."""
        cast = frozenset(v for v in self.cast if v.slot == slot and v.ballot == ballot)
        for_it = frozenset(vote.replica for vote in cast if vote.command == command)
        open_to_it = frozenset(r.id for r in self.all_replicas if r.ballot <= ballot and not has_lost_writes(r))
        return self.would_choose(for_it | (open_to_it - frozenset(vote.replica for vote in cast)))

    def commands(self) -> frozenset[Command]:
        """Return every command that may be voted for."""
        return frozenset(Command(value) for value in self.domain(Value)) | {Command(None)}

    def learned(self) -> frozenset[tuple[Slot, Command]]:
        """Return the (slot, command) pairs that any replica has learned."""
        return frozenset((slot, c) for r in self.all_replicas for slot, c in r.decisions().items() if c is not None)

    def applied_logs(self) -> tuple[Log, ...]:
        """Return the commands that each replica has executed."""
        return tuple(replica.applied() for replica in self.all_replicas)
