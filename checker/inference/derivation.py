"""Templates that follow the steps: what a sender knew, what it sends once, and what caused a field or a message.

Each has one claim and a few possible guards, so it holds by coincidence far less often than a clause of the grammar.
Zhang et al. (OSDI 2025) call lemmas of this kind provenance invariants.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence

from .. import ir
from .claims import Operand, Pattern, Phrase, was_sent
from .grammar import comparisons, is_comparable
from .rounds import decisions, safe_proposals
from .subjects import Key, Subject, Subjects, payload
from .templates import Template
from .terms import Term, atom, differ


def derive_templates(clusters: Sequence[Subjects]) -> list[Template]:
    """Return the templates for all clusters: those without existential claims, and then the others."""
    derivations = list(map(_Derivation, clusters))
    simple = [template for derivation in derivations for template in derivation.relations()]
    return simple + [template for derivation in derivations for template in derivation.causes()]


class _Derivation:
    """The templates for the processes of one cluster."""

    def __init__(self, subjects: Subjects) -> None:
        self._own = subjects
        self._grammar = subjects.grammar

    # Relations between fields

    def relations(self) -> Iterator[Template]:
        """Yield the templates that only compare fields."""
        own, process = self._own, self._own.process()
        yield own.template(process.loops, (), self._grammar.atoms(process.loops, follow=False))
        for message in own.sends:
            yield self._sender_state(own.message(message))
        for one, other in itertools.combinations_with_replacement(own.sends, 2):
            yield from self._same_sender(own.message(one), own.message(other, "2"))
        for member in own.members(process):
            if member.is_slot:
                count = len(member.loops[-1].terms)
                atoms = [*member.guards, *own.comparisons(member.keys[:count], member.keys[count:])]
                yield own.template(member.loops, (), atoms)
        for message in own.flows.tallied:
            yield from self._counted(own.message(message), own.process("2"))

    def _sender_state(self, sent: Subject) -> Template:
        """Relate a message to what was true when it was sent, and stays true."""
        own = self._own
        atoms = [*sent.guards, *(comparison for peer in sent.peers for comparison in comparisons(sent.actor, peer))]
        for one, other in itertools.combinations(sent.keys, 2):
            atoms += own.comparisons([one], [other])
        if sent.process:
            fields = own.fields(sent.process, sent.slots)
            atoms += own.comparisons([*sent.keys, Key(sent.peers[0], None)], fields)
            atoms += [*own.tests(fields), *own.tests_at(fields, sent.slots)]
        return own.template(sent.loops, (), atoms)

    def _same_sender(self, one: Subject, other: Subject) -> Iterator[Template]:
        """Say what a process sends only once, or never both: at all, and in each slot."""
        own, loops = self._own, (*one.loops, *other.loops)
        ones = [*one.keys, *own.values_at(one.keys, other.slots)]
        others = [*other.keys, *own.values_at(other.keys, one.slots)]
        atoms = [*own.comparisons(ones, others), *own.tests(ones), *own.tests(others)]
        title = f"{one.name} limits {other.name}"
        if one.name == other.name:
            atoms += comparisons(one.peers[0], other.peers[0])
            title = f"{one.name} is sent once"
        senders = differ(one.actor, other.actor)
        yield own.template(loops, [senders], atoms, title)
        for slots in _other_slots(one, other):
            yield own.template(loops, [senders, slots], atoms, title)

    def _counted(self, sent: Subject, process: Subject) -> Iterator[Template]:
        """Say what a process knows in a slot about the messages of a voter that it has counted."""
        if not sent.slots:
            return
        own = self._own
        fields = [*process.keys, *own.values_at(process.keys, sent.slots)]
        for voters, _ in process.keys:
            if isinstance(voters.type, ir.SetT) and is_comparable(voters.type.item, sent.actor.type):
                is_uncounted = atom("{0} not in {1}", "{0} in {1}", sent.actor, voters)
                atoms = [*own.comparisons(sent.keys, fields), *own.tests(fields)]
                title = f"counted {sent.name} is known"
                yield own.template((*sent.loops, *process.loops), [is_uncounted], atoms, title)

    def _pending(self, message: ir.RecordT) -> Iterator[Template]:
        """Say what holds while a message is newer than its receiver, which would still act on it."""
        own = self._own
        one, other, process = own.message(message), own.message(message, "2"), own.process("2")
        fields = [*process.keys, *own.values_at(process.keys, one.slots)]
        for first, second in zip(self._staleness(one), self._staleness(other), strict=True):
            atoms = [*process.guards, *own.tests_at(process.keys, one.slots), *own.comparisons(one.keys, fields)]
            yield own.template((*one.loops, *process.loops), [first], atoms, f"pending {message}")
            atoms = [*own.comparisons(one.keys, other.keys), *comparisons(one.peers[0], other.peers[0])]
            loops = (*one.loops, *other.loops)
            yield own.template(loops, [first, second], atoms, f"one pending {message}")
            for slots in _other_slots(one, other):
                yield own.template(loops, [slots, first, second], atoms, f"one pending {message}")

    def _staleness(self, sent: Subject) -> Iterator[Term]:
        fields = self._own.fields(self._own.look_up(sent.peers[0]), sent.slots)
        for key, field in itertools.product(sent.keys, fields):
            if self._own.is_ordered(key.site, key.term.type, field):
                yield atom("{0} <= {1}", "{0} > {1}", key.term, field.term)

    # Causes

    def causes(self) -> Iterator[Template]:
        """Yield the templates which say that other messages were sent."""
        own, process = self._own, self._own.process()
        members, messages = list(own.members(process)), list(map(own.message, own.sends))
        contents = [member for message in messages for member in own.members(message) if member.is_slot]
        for subject in (*members, process, *messages, *contents):
            is_state = subject is process or (subject in members and subject.is_slot)
            claims = list(decisions(own, subject)) if is_state else []
            if is_state or subject in messages:
                won = own.quorums(subject.keys, subject.actor, subject.process)
                claims += [
                    (f"has {votes.message} quorum", claim) for votes, claim in won if subject.fits(votes.matches)
                ]
            claims += self._origins(subject, is_state)
            for title, claim in claims:
                yield own.template(subject.loops, [claim.as_atom()], subject.guards, f"{subject.name} {title}")
        for message in own.sends:
            yield from safe_proposals(own, message)
        for message in own.receives:
            # Only a message that its receivers pass on can be a token.
            if message in own.sends and not own.flows.tallied and own.clusters_at(message, 1) == [own.cluster]:
                yield from self._pending(message)

    def _origins(self, subject: Subject, is_state: bool) -> Iterator[tuple[str, Phrase]]:
        """Name the message from which a value came, or with which it was announced."""
        own = self._own
        is_tally = len(subject.loops) > 1 and not subject.is_slot
        bounds = [key for key in subject.keys if is_tally and key.term not in subject.slots]
        for message in dict.fromkeys((*own.receives, *own.sends)):
            if str(message) == subject.name:
                continue
            ends: list[tuple[Operand | None, Operand | None]] = []
            if message in own.receives:
                ends += [(peer, subject.actor) for peer in self._peers_at(message, 0, subject)]
            if message in own.sends and not is_tally:
                ends += [(subject.actor, peer) for peer in (*self._peers_at(message, 1, subject), None)]
            if message in own.receives and is_state and not own.flows.tallied:  # a grant takes the place of votes
                ends.append((None, subject.actor))
            if subject.is_slot or (message in own.receives and not (is_tally and subject.peers)):
                ends.append((None, None))
            for matches, (sender, to) in itertools.product(own.matches(message, subject.keys, bounds), ends):
                # That some such message exists at all says little.
                if (matches or not message.names) and subject.fits(matches):
                    yield f"backed by {message}", was_sent(self._grammar, Pattern(message, matches, sender, to))

    def _peers_at(self, message: ir.RecordT, end: int, subject: Subject) -> list[Term]:
        types = [ir.RefT(cluster.process.classes[0]) for cluster in self._own.clusters_at(message, end)]
        return [
            peer for peer in subject.peers if any(is_comparable(payload(peer.type), ref_type) for ref_type in types)
        ]


def _other_slots(one: Subject, other: Subject) -> Iterator[Term]:
    """Yield the atoms which say that two messages are about different slots."""
    for first, second in itertools.product(one.slots, other.slots):
        if is_comparable(first.type, second.type):
            yield differ(first, second)
