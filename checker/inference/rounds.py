"""Templates about the quorums of earlier rounds: what was decided, what may be proposed, and what a read can return."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping

from .. import ir
from .claims import VOTER, Match, Operand, Pattern, Phrase, quorums, was_sent
from .grammar import is_comparable
from .subjects import Key, Subject, Subjects
from .templates import Template
from .terms import Term, term


def decisions(own: Subjects, process: Subject) -> Iterator[tuple[str, Phrase]]:
    """Name the proposal that won a quorum, in a round that the process has since forgotten."""
    grammar = own.grammar
    for proposal in own.sends:
        keys = own.message(proposal).keys
        fields = {key.term: name for key, name in zip(keys, proposal.names, strict=True)}
        for key, voters, pattern in _rounds(own, proposal):
            bound = {field: f"proposal.message.{name}" for field, name in fields.items()}
            vote = was_sent(grammar, _substituted(pattern, bound))
            for matches in own.matches(proposal, process.keys):
                if matches and process.fits(matches) and all(match.field != fields[key.term] for match in matches):
                    for won in quorums(grammar, voters, process.process, vote):
                        yield f"holds chosen {proposal}", was_sent(grammar, Pattern(proposal, matches), "proposal", won)


def safe_proposals(own: Subjects, proposal: ir.RecordT) -> Iterator[Template]:
    """Say that a proposal repeats the value of each earlier round that has won a quorum, or still can."""
    grammar, sent = own.grammar, own.message(proposal)
    for key, voters, pattern in _rounds(own, proposal):
        loop = grammar.loop(term("range({0})", ir.SeqT(key.term.type), key.term), "")
        earlier, voter = loop.variable, Subjects(grammar, voters)
        values = (earlier if other == key else other.term for other in sent.keys)
        repeats = was_sent(
            grammar, Pattern(proposal, tuple(map(Match, proposal.names, values, strict=False)))
        ).as_atom()
        for field in voter.fields(Term(VOTER, voters.process), sent.slots):
            if voter.is_ordered(key.site, key.term.type, field):
                is_open = (field.term, " <= ", earlier)
                vote = Phrase(is_open, is_open).either(was_sent(grammar, _substituted(pattern, {key.term: earlier})))
                for possible in reversed(list(quorums(grammar, voters, sent.process, vote))):
                    yield own.template((*sent.loops, loop), [repeats], [possible.as_atom()], f"{proposal} is safe")


def _rounds(own: Subjects, proposal: ir.RecordT) -> Iterator[tuple[Key, ir.ClusterOf, Pattern]]:
    """Yield the round of a class that also has a value, with the votes for that round in the same slot."""
    sent = own.message(proposal)
    if len(sent.keys) < 2:
        return
    numbers = [other for other in sent.keys if isinstance(other.term.type, ir.Int)]
    for key in [other for other in numbers if other.term not in sent.slots] or numbers:
        slots = [other for other in sent.keys if other.term in sent.slots and other != key]
        for voters, pattern in own.votes([key, *slots]):
            values = [match.value for match in pattern.matches]
            is_for_round = values.count(key.term) == 1 and all(isinstance(value, Term) for value in values)
            if is_for_round and Subjects(own.grammar, voters).answers(proposal, pattern.message):
                yield key, voters, pattern


def _substituted(vote: Pattern, values: Mapping[Term, Operand]) -> Pattern:
    matches = []
    for match in vote.matches:
        assert isinstance(match.value, Term)
        matches.append(match._replace(value=values.get(match.value, match.value)))
    return vote._replace(matches=tuple(matches))


def maxima(own: Subjects) -> Iterator[Template]:
    """Say that the maximum over a quorum will reach a field: no quorum has a lower value, or has replied with one."""
    process = own.process()
    for subject in (process, *(member for member in own.members(process) if member.is_slot)):
        for voters, pattern in own.votes(subject.keys):
            if not subject.fits(pattern.matches):
                continue
            reply, matched = pattern.message, {match.field for match in pattern.matches}
            for name, type_ in zip(reply.names, reply.items, strict=True):
                site = (reply.cls, name)
                if name not in matched and isinstance(type_, ir.Int) and own.flows.orders(site, site):
                    yield from _floors(own, subject, Subjects(own.grammar, voters), pattern, name)


def _floors(own: Subjects, subject: Subject, voters: Subjects, reply: Pattern, name: str) -> Iterator[Template]:
    """Yield the templates for one field of a reply, in which a voter reports a field of its own."""
    type_ = reply.message.items[reply.message.names.index(name)]
    fields = voters.fields(Term(VOTER, voters.cls.type), subject.slots)
    reported = [key for key in fields if voters.flows.links(key.site, (reply.message.cls, name))]
    for (floor, _), (field, _) in itertools.product(subject.keys, reported):
        if not (is_comparable(floor.type, type_) and is_comparable(field.type, type_)):
            continue
        is_behind = Phrase((field, " < ", floor), (field, " < ", floor))
        lower = reply._replace(matches=(*reply.matches, Match(name, floor, "<")), to=subject.actor)
        for vote in (is_behind, is_behind.either(was_sent(own.grammar, lower))):
            for stale in reversed(list(quorums(own.grammar, voters.cluster, subject.process, vote))):
                title = f"no stale {reply.message} quorum"
                yield own.template(subject.loops, [stale.as_atom().negated()], subject.guards, title)
