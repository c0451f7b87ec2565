"""The lemmas that give each round at most one leader, which has won a vote or received a grant."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ... import ir
from ...ir.timers import declared
from .argument import Argument, Gap
from .carriers import Carrier, Part, is_like
from .messages import Message, is_answered_by, of_twin


class Tally(NamedTuple):
    """A field in which a candidate `p` collects votes, and the source of a voter's identity in it."""

    carrier: Carrier
    voter: str


class Election(NamedTuple):
    """The message that votes for a candidate, if there is one, and the candidate's tallies."""

    vote: Message | None = None
    tallies: tuple[Tally, ...] = ()
    adopts_logs: bool = False
    """Whether votes carry logs, of which the new leader takes one."""


def add_election(argument: Argument, messages: Sequence[Message]) -> Election:
    """Add the lemmas, and return what they found."""
    _add_first_round(argument)
    _add_owners(argument, messages)
    if not argument.roles.is_voted:
        _Grants(argument).add(messages)
        return Election()
    roles = argument.roles
    replies = (_Votes(argument, message) for message in messages if message.goes(roles.replicas, roles.leaders))
    won = [votes for votes in replies if argument.holds(votes.authors_have_won)]
    if not won:
        argument.gaps.append(Gap("each leader has had a vote from a quorum in its round"))
        return Election()
    # A broadcast that announces a view change also reaches each leader from a quorum, but it binds nobody.
    return next((votes for votes in won if argument.holds(votes.are_sent_once)), won[0]).add(messages)


def _for_authors(argument: Argument, claim: str) -> str:
    """Return a claim about each round `t` and its leader `p`, which has reached it and cannot win it again."""
    ghosts, p = argument.ghosts, argument.ghosts.p
    is_over = f"{p.round} >= t"
    if argument.roles.is_voted:
        is_over = f"({p.round} > t or ({p.round} == t and not ({p.pending})))"
    return f"all({is_over} and {claim} for t, author in {ghosts.author}.items() {p.loop} if author == p.id)"


def _add_first_round(argument: Argument) -> None:
    roles, ghosts, p = argument.roles, argument.ghosts, argument.ghosts.p
    if not roles.starts_led:
        return
    first, other = roles.first_round, ghosts.variable("other", roles.leaders)
    claims = [
        f"{ghosts.author}[{first}] is None",
        f"{ghosts.base}[{first}] == 0",
        f"all({p.round} > {first} or ({p.round} == {first} and not ({p.pending})) {p.loop})",
        f"all(p.id == other.id {p.loop} if {p.leads} and {p.round} == {first}"
        f" {other.loop} if {other.leads} and {other.round} == {first})",
    ]
    meaning = "the first round has no leader but its initial one"
    argument.require("first_round_is_not_contested", meaning, "election once", " and ".join(claims))


def _add_owners(argument: Argument, messages: Sequence[Message]) -> None:
    """Add what follows from a rule, such as `view % n`, that names the only possible leader of a round."""
    roles, ghosts = argument.roles, argument.ghosts
    if not roles.owner:
        return
    owns = roles.owner.format("p.id", "t")
    text = f"all({owns} for t, author in {ghosts.author}.items() {ghosts.p.loop} if author == p.id)"
    argument.require("authors_own_their_rounds", "only its owner leads a round", "election", text)
    for message in messages:
        ends = [
            ("m.to", message.receivers, "goes to", "election once"),
            ("m.sender", message.senders, "comes from", "election"),
        ]
        for end, clusters, verb, groups in ends:
            if message.round and clusters == {roles.leaders.cluster.name}:
                text = message.carrier.always(roles.owner.format(end, message.round))
                meaning = f"{message.title} {verb} the owner of its round"
                argument.offer(f"{message.title} {verb} owner", meaning, groups, text)


@dataclass(frozen=True)
class _Votes:
    """An election in which `vote` is the message that a quorum must send."""

    argument: Argument
    vote: Message

    def _supports(self, voter: str, round_: str) -> str:
        """Return the condition that a replica has voted for `p`. A candidate needs no message to vote for itself."""
        vote = self.vote
        has_sent = f"any(m.sender == {voter} and m.to == p.id and {vote.round} == {round_} {vote.carrier.loops})"
        return f"({voter} == p.id or {has_sent})" if self.argument.roles.is_symmetric else has_sent

    @property
    def authors_have_won(self) -> str:
        """The claim that a quorum has voted for each leader."""
        won = f"p.is_quorum(frozenset(q.id {self.argument.ghosts.q.loop} if {self._supports('q.id', 't')}))"
        if self.argument.roles.is_symmetric:
            won += " and " + self.vote.carrier.always(f"m.sender != p.id or m.to == p.id or {self.vote.round} != t")
        return _for_authors(self.argument, won)

    @property
    def are_sent_once(self) -> str:
        """The claim that a replica votes for one candidate in a round."""
        vote = self.vote
        is_same = f"m.sender != o.sender or {vote.round} != {of_twin(vote.round)} or m.to == o.to"
        return vote.twin.always(vote.carrier.always(is_same))

    def add(self, messages: Sequence[Message]) -> Election:
        """Add the lemmas."""
        argument, vote, ghosts = self.argument, self.vote, self.argument.ghosts
        meaning = f"each leader has had {vote.title} from a quorum"
        argument.require("authors_have_won", meaning, "election", self.authors_have_won)
        meaning = f"a replica sends {vote.title} to one candidate in a round"
        argument.require("votes_are_sent_once", meaning, "election", self.are_sent_once)
        self._add_requests(messages)
        self._add_bindings()
        tallies = tuple(self._add_tallies())
        if argument.roles.owner:
            self._add_owners_win_once()
        else:
            self._add_won_once(tallies)
        has_reached = f"{ghosts.is_write_quorum}(t, frozenset(q.id {ghosts.q.loop} if {ghosts.q.round} >= t))"
        text = f"all({has_reached} for t, author in {ghosts.author}.items() if author is not None)"
        meaning = "a quorum has reached each round that has had a leader"
        argument.derive("elections_close_rounds", meaning, "closed", text, "election")
        return Election(vote, tallies, bool(vote.carrier.like(ghosts.log_type)))

    def _add_requests(self, messages: Sequence[Message]) -> None:
        argument, vote, leaders = self.argument, self.vote, self.argument.roles.leaders

        def has_reached(end: str, round_: str) -> str:
            return f"{round_} <= self.{leaders.cluster.name}[{end}].{leaders.round}"

        for request in messages:
            if not request.goes(leaders, argument.roles.replicas) or request.record == vote.record:
                continue
            if is_answered_by(argument, request, vote):
                text = request.carrier.always(has_reached("m.sender", request.round))
                meaning = f"the sender of {request.title} has reached its round"
                argument.offer(f"{request.title} round was reached", meaning, "election", text)
        text = vote.carrier.always(has_reached("m.to", vote.round))
        meaning = f"the receiver of {vote.title} has reached its round"
        argument.offer("votes_were_requested", meaning, "election binds", text)

    def _add_bindings(self) -> None:
        """Add that a voter is bound by its vote, and the field in which it remembers for whom."""
        argument, vote, roles = self.argument, self.vote, self.argument.roles
        p, q = argument.ghosts.p, argument.ghosts.q
        voters = f"{vote.carrier.loops} {q.loop} if q.id == m.sender"
        is_bound = f"{vote.round} <= {q.round}"
        if roles.is_symmetric:
            is_bound += f" and ({vote.round} < {q.round} or m.to == q.id or not ({q.pending} or {q.leads}))"
        meaning = f"the sender of {vote.title} has reached its round, and does not contest it"
        argument.require("votes_bind", meaning, "election binds", f"all({is_bound} {voters})")
        for name, type_ in roles.replicas.fields.items():
            if type_ != ir.OptionalT(ir.RefT(roles.leaders.cls)):
                continue
            text = f"all(q.{name} == m.to {voters} and {vote.round} == {q.round})"
            if roles.is_symmetric:
                text += f" and all(p.{name} == p.id {p.loop} if {p.pending})"
                text += " and " + _for_authors(argument, f"(t < {p.round} or p.{name} == p.id)")
            argument.offer(f"{name} records votes", f"{name} is the vote of the present round", "election", text)

    def _add_tallies(self) -> Iterator[Tally]:
        argument, roles, p = self.argument, self.argument.roles, self.argument.ghosts.p
        for name, type_ in roles.leaders.fields.items():
            if not isinstance(type_, ir.SetT | ir.MapT):
                continue
            field = Part(f"p.{name}", type_, name)
            for carrier in argument.carriers.of_field("", field):
                if voters := carrier.like(ir.RefT(roles.replicas.cls)):
                    voter = voters[0]
                    text = f"all({self._supports(voter.text, p.round)} {p.loop} if {p.pending} {carrier.loops})"
                    meaning = f"a candidate's {name}{carrier.case} holds only replicas that have voted for it"
                    if argument.offer(f"{name} were sent", meaning, "election tally", text):
                        yield Tally(carrier, voter.text)

    def _add_owners_win_once(self) -> None:
        argument, p = self.argument, self.argument.ghosts.p
        is_over = f"{p.round} > t or ({p.round} == t and not ({p.pending}))"
        rounds = f"for t, author in {argument.ghosts.author}.items() if author is not None"
        text = f"all({is_over} {rounds} {p.loop} if {argument.roles.owner.format('p.id', 't')})"
        argument.derive("rounds_are_won_once", "the owner of a round comes to lead it once", "once", text, "election")

    def _add_won_once(self, tallies: Sequence[Tally]) -> None:
        argument, p, q = self.argument, self.argument.ghosts.p, self.argument.ghosts.q
        # The tallies add nothing to the votes, but with them the solver need not look for the messages.
        counts = [f"any({tally.voter} == q.id {tally.carrier.loops})" for tally in tallies]
        voters = f"frozenset(q.id {q.loop} if {' or '.join([*counts, self._supports('q.id', p.round)])})"
        has_author = f"{argument.ghosts.author}[{p.round}] is not None"
        text = f"all(not p.is_quorum({voters}) {p.loop} if {p.pending} and {has_author})"
        meaning = "no candidate has a quorum in a round that has had a leader"
        argument.derive("rounds_are_won_once", meaning, "once", text, "election")


@dataclass(frozen=True)
class _Grants:
    """An election in which a counter outside the leaders gives each round to one of them."""

    argument: Argument

    def add(self, messages: Sequence[Message]) -> None:
        """Add the lemmas."""
        argument, leaders = self.argument, self.argument.roles.leaders.cluster.name
        for grant in messages:
            may_grant = grant.round and leaders in grant.receivers and leaders not in grant.senders
            if may_grant and (grantee := self._find_grantee(grant)):
                self._add_grant(grant, grantee)
                return
        shared = declared(argument.grammar.program.shared)
        counters = [f"t <= self.{field.name}" for field in shared if is_like(field.type, argument.ghosts.round_type)]
        if argument.roles.owner:
            counters.append("True")
        if not counters:
            argument.gaps.append(Gap("each leader has won a vote, or was granted its round"))
            return
        variants = [_for_authors(argument, counter) for counter in counters]
        argument.require("authors_were_counted", "each leader took a new round", "election once", *variants)

    def _find_grantee(self, grant: Message) -> str:
        """Return the source of the process to which a message grants its round, or "" if it grants none.

        That is its receiver, unless it goes to several processes and names the leader in a field.
        """
        argument = self.argument
        fields = grant.carrier.like(ir.RefT(argument.roles.leaders.cls))
        grantees = []
        for grantee in ["m.to", *(field.text for field in fields)]:
            is_granted = f"any({grantee} == p.id and {grant.round} == t {grant.carrier.loops})"
            if argument.holds(_for_authors(argument, is_granted)):
                grantees.append(grantee)
        unique = [grantee for grantee in grantees if argument.holds(_is_granted_once(grant, grantee))]
        # A named leader that is not unique is the more telling gap.
        return next(iter(unique or grantees[::-1]), "")

    def _add_grant(self, grant: Message, grantee: str) -> None:
        argument, ghosts = self.argument, self.argument.ghosts
        is_granted = f"{grantee} == p.id and {grant.round} == t"
        members = grant.carrier.like(ir.SetT(ir.RefT(argument.roles.replicas.cls)))
        if ghosts.members_field and members:
            is_granted += f" and {members[0].text} == {ghosts.members}[t]"
        text = _for_authors(argument, f"any({is_granted} {grant.carrier.loops})")
        argument.require("authors_were_granted", f"each leader has had {grant.title}", "election once", text)
        text = _is_granted_once(grant, grantee)
        argument.require("grants_are_sent_once", f"{grant.title} names one leader for a round", "election once", text)
        variants = []
        for master in self._master_fields(grant):
            if is_like(master.type, ghosts.round_type):
                variants.append(grant.carrier.always(f"{grant.round} <= {master.text}"))
        meaning = f"the sender of {grant.title} has counted its round"
        argument.offer("grants_were_counted", meaning, "election", *variants)
        if ghosts.members_field and members:
            self._add_members(grant, grantee, members[0])

    def _master_fields(self, grant: Message) -> Iterator[Part]:
        program = self.argument.grammar.program
        for cluster in program.clusters:
            if grant.senders == {cluster.name}:
                process = next(cls for cls in program.processes if cls.type == cluster.process)
                for field in process.fields:
                    yield Part(f"self.{cluster.name}[m.sender].{field.name}", field.type, field.name)

    def _add_members(self, grant: Message, grantee: str, members: Part) -> None:
        """Add that each leader is among the replicas which all earlier leaders had to hear from."""
        argument, ghosts, p, q = self.argument, self.argument.ghosts, self.argument.ghosts.p, self.argument.ghosts.q
        is_member = f"{of_twin(grant.round)} < {grant.round} or {of_twin(grantee)} in {members.text}"
        text = grant.twin.always(grant.carrier.always(is_member))
        meaning = f"each leader is in {members.title} of every round up to its own"
        argument.require("leaders_were_members", meaning, "election closed", text)
        variants = []
        for master in self._master_fields(grant):
            if master.type == members.type:
                for test in ("in", "not in"):
                    eligible = f"{q.loop} if q.id {test} {master.text}"
                    variants.append(grant.carrier.always(f"all(q.id in {members.text} {eligible})"))
        meaning = f"whoever may still be granted a round is in every {members.title}"
        argument.offer("members_only_shrink", meaning, "election", *variants)
        text = f"all(frozenset(p.{ghosts.members_field}) == {ghosts.members}[{p.round}] {p.loop} if {p.leads})"
        argument.require("leaders_keep_their_members", f"a leader's {ghosts.members_field} is fixed", "leader", text)


def _is_granted_once(grant: Message, grantee: str) -> str:
    """Return the source of the claim that all grants of a round are for the same process."""
    claim = f"{grant.round} != {of_twin(grant.round)} or {grantee} == {of_twin(grantee)}"
    return grant.twin.always(grant.carrier.always(claim))
