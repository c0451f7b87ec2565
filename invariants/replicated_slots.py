"""Safety properties of protocols that run one consensus instance per log slot, such as Multi-Paxos."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Has, Map, Member, between_crashes, design_rule, explanation, is_faulty, vacuous_unless
from ..models.language.optional_methods import if_defined
from .elections import Numbered
from .members import TERM_METHODS


class ChoosesBySlot(typing.Protocol):
    """A protocol that chooses a command for each slot."""

    def chosen(self) -> frozenset[tuple[int, Any]]:
        """Return the chosen (slot, command) pairs, whether or not any process has learned them."""
        ...


class ExecutesChosen(ChoosesBySlot, typing.Protocol):
    """A protocol that also exposes the executed commands."""

    def applied_logs(self) -> tuple[tuple[Any, ...], ...]:
        """Return the commands that each process has executed, in order."""
        ...


class RemembersVotes(typing.Protocol):
    """A protocol that records all votes in a history variable."""

    def votes_ever(self) -> frozenset[Any]:
        """Return a record for each vote ever cast, with its `replica`, `slot`, `ballot` and `command`."""
        ...


class Recovers(RemembersVotes, typing.Protocol):
    """A protocol in which a ballot must discover any command chosen in an earlier ballot."""

    def commands(self) -> frozenset[Any]:
        """Return all possible commands."""
        ...

    def may_choose(self, slot: Any, ballot: Any, command: Any) -> bool:
        """Return whether the command is, or can still be, chosen for the slot in this ballot."""
        ...


class VotesBySlot(Numbered, typing.Protocol):
    """A process that votes in numbered ballots, for each slot of the log.

    One that keeps its votes elsewhere defines `logged_entries`. One that keeps only their ballots defines
    `logged_terms`, with the ballot or None for each slot.
    """

    @property
    def votes(self) -> Map[int, Any]:
        """The latest vote for each slot, or None."""
        ...


class Executes(Member, typing.Protocol):
    """A process that learns decisions and executes the decided commands."""

    def decisions(self) -> Map[int, Any]:
        """Return the learned command for each slot, or None."""
        ...

    def applied(self) -> tuple[Any, ...]:
        """Return the executed commands, in order."""
        ...


class KeepsVotes(VotesBySlot, Executes, typing.Protocol):
    """A process that must retain its vote for a slot until it has executed that slot."""


class Acknowledges(RemembersVotes, typing.Protocol):
    """A protocol whose acceptors acknowledge their votes to a leader."""

    def acknowledgements(self) -> frozenset[tuple[Any, int, int]]:
        """Return the in-flight acknowledgements as (voter, slot, ballot)."""
        ...


def _something_chosen(p: ChoosesBySlot) -> bool:
    return len(p.chosen()) > 0


@vacuous_unless(_something_chosen, required=True)
@explanation("both {command} and {another} are chosen for slot {slot}")
def slot_agreement(p: ChoosesBySlot) -> bool:
    """No two commands are chosen for a slot.

    Lamport, "Paxos Made Simple", 2001, section 2.1 ("only a single value is chosen") for each instance of section 3.
    """
    return all(
        command == another
        for slot, command in p.chosen()
        for another_slot, another in p.chosen()
        if slot == another_slot
    )


def _something_executed(p: ExecutesChosen) -> bool:
    return any(len(log) > 0 for log in p.applied_logs())


@vacuous_unless(_something_executed, required=True)
@explanation("a process executed {command} in slot {slot}, for which it is not chosen")
def executed_is_chosen(p: ExecutesChosen) -> bool:
    """The i-th command that a process executes is the one chosen for slot i.

    Lamport, "Paxos Made Simple", 2001, section 3: "the value chosen by the ith instance is the ith state machine
    command in the sequence".
    """
    return all((slot, command) in p.chosen() for log in p.applied_logs() for slot, command in enumerate(log, 1))


def _command_executed(p: Has[Executes]) -> bool:
    return any(len(process.applied()) > 0 for process in p.members)


@vacuous_unless(_command_executed)
@explanation("{process} executed {command} in slot {slot}, but has learned {process.decisions()[slot]} for that slot")
def executed_in_slot_order(p: Has[Executes]) -> bool:
    """A process executes learned commands in slot order, without gaps.

    Lamport, "Paxos Made Simple", 2001, section 3: a command cannot be executed before those of all lower slots are
    known.
    """
    return all(
        process.decisions()[slot] == command
        for process in p.members
        for slot, command in enumerate(process.applied(), 1)
    )


def _two_executed(p: Has[Executes]) -> bool:
    return any(
        len(one.applied()) > 0 and len(other.applied()) > 0
        for one in p.members
        for other in p.members
        if one.id != other.id
    )


@vacuous_unless(_two_executed)
@explanation("as command {zip_index + 1}, {one} executed {mine} where {other} executed {theirs}")
def executed_logs_agree(p: Has[Executes]) -> bool:
    """For any two processes, one sequence of executed commands is a prefix of the other.

    van Renesse and Altinbuken, "Paxos Made Moderately Complex", 2015: replicas execute the same commands
    in the same order.
    """
    return all(
        mine == theirs
        for one in p.members
        for other in p.members
        for mine, theirs in zip(one.applied(), other.applied(), strict=False)
    )


@between_crashes
@vacuous_unless(_command_executed)
@explanation("{new} had executed {old.applied()}, and now has executed {new.applied()}")
def executed_append_only(before: Has[Executes], after: Has[Executes]) -> bool:
    """A process's sequence of executed commands only grows, except in a crash.

    A state machine cannot undo a command (van Renesse and Altinbuken 2015).
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(new.applied()[: len(old.applied())] == old.applied() for old, new in pairs)


def _decision_learned(p: Has[Executes]) -> bool:
    return any(command is not None for process in p.members for command in process.decisions().values())


@between_crashes
@vacuous_unless(_decision_learned, required=True)
@explanation("{new} changed the decision for slot {slot} from {command} to {new.decisions()[slot]}")
def decided_slot_stable(before: Has[Executes], after: Has[Executes]) -> bool:
    """A process never changes or forgets a learned decision, except in a crash.

    A decision is final (Lynch, "Distributed Algorithms", 1996, section 6.1), in each slot.
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(
        new.decisions()[slot] == command
        for old, new in pairs
        for slot, command in old.decisions().items()
        if command is not None
    )


def _vote_exists(p: RemembersVotes) -> bool:
    return len(p.votes_ever()) > 0


@design_rule
@vacuous_unless(_vote_exists)
@explanation("slot {vote.slot} has votes for both {vote.command} and {another.command} in ballot {vote.ballot}")
def one_command_per_slot_and_ballot(p: RemembersVotes) -> bool:
    """All votes for a slot in a ballot are for the same command.

    `OneValuePerBallot` of Lamport's `Voting.tla`, for each instance.
    """
    return all(
        vote.command == another.command
        for vote in p.votes_ever()
        for another in p.votes_ever()
        if vote.slot == another.slot and vote.ballot == another.ballot
    )


def _some_later_vote(p: Recovers) -> bool:
    return any(vote.ballot > 0 for vote in p.votes_ever())


@design_rule
@vacuous_unless(_some_later_vote)
@explanation(
    "{vote.command} has a vote for slot {vote.slot} in ballot {vote.ballot}, although {other} is or can be chosen "
    "in ballot {ballot}"
)
def slot_votes_safe(p: Recovers) -> bool:
    """If a command has a vote, no other command is or can be chosen for its slot in a lower ballot.

    `VotesSafe` of Lamport's `Voting.tla`, for each instance.
    """
    return all(
        not p.may_choose(vote.slot, ballot, other)
        for vote in p.votes_ever()
        for ballot in range(vote.ballot)
        for other in p.commands()
        if other != vote.command
    )


def _votes_field(process: Any) -> Any:
    return process.votes


@if_defined("logged_entries", otherwise=_votes_field)
def votes_of(process: Any) -> Any:
    """Return the votes that a process has with their commands, whether or not they are on disk."""
    return process.logged_entries()


def _ballot_of_vote(process: Any, slot: Any) -> Any:
    vote = votes_of(process)[slot]
    return None if vote is None else vote.ballot


@if_defined(*TERM_METHODS, otherwise=_ballot_of_vote)
def _ballot_of(process: Any, slot: Any) -> Any:
    """Return the ballot of a process's latest vote for a slot, whether or not it keeps the command."""
    return process.logged_terms()[slot]


def _every_process_has_a_vote(p: Has[VotesBySlot]) -> bool:
    """A process that never shows a vote may keep its votes where the properties do not look."""
    return all(
        any(_ballot_of(process, slot) is not None for slot in votes_of(process)) or is_faulty(process)
        for process in p.members
    )


@design_rule
@vacuous_unless(_every_process_has_a_vote)
@explanation("{process} voted in ballot {_ballot_of(process, slot)}, above its promised ballot {process.epoch()}")
def slot_votes_keep_promises(p: Has[VotesBySlot]) -> bool:
    """No process has voted in a ballot higher than its promised ballot.

    Lamport, "The Part-Time Parliament", 1998, section 2.3 (`prevVote` is never later than `nextBal`).
    """
    return all(
        _is_at_least_as_recent(process.epoch(), _ballot_of(process, slot))
        for process in p.members
        for slot in votes_of(process)
    )


@design_rule
@vacuous_unless(_every_process_has_a_vote)
@explanation("{new} replaced its vote in ballot {_ballot_of(old, slot)} for slot {slot} with {votes_of(new)[slot]}")
def slot_votes_kept(before: Has[KeepsVotes], after: Has[KeepsVotes]) -> bool:
    """A process retains its latest vote for a slot, even across a crash, until it has executed that slot.

    Lamport, "Paxos Made Simple", 2001, section 2.5: an acceptor's stable storage has what it "must remember", the
    highest-numbered proposal that it ever accepted (section 2.2).
    """
    return all(
        _is_at_least_as_recent(_ballot_of(new, slot), _ballot_of(old, slot))
        for old, new in zip(before.members, after.members, strict=True)
        for slot in votes_of(old)
        if slot > len(new.applied())
    )


def _is_at_least_as_recent(latest: Any, ballot: Any) -> bool:
    """Return whether `latest` is at least as high as `ballot`. None stands for no vote."""
    return ballot is None or (latest is not None and latest >= ballot)


def _acknowledgement_in_flight(p: Acknowledges) -> bool:
    return len(p.acknowledgements()) > 0


@design_rule
@vacuous_unless(_acknowledgement_in_flight)
@explanation("{voter} acknowledged a vote for slot {slot} in ballot {ballot} that it never stored")
def acknowledged_votes_cast(p: Acknowledges) -> bool:
    """Every acknowledged vote was durably cast.

    Lamport, "Paxos Made Simple", 2001, section 2.5: an acceptor records its response on stable storage before it
    sends it.
    """
    return all(
        any(vote.replica == voter and vote.slot == slot and vote.ballot == ballot for vote in p.votes_ever())
        for voter, slot, ballot in p.acknowledgements()
    )
