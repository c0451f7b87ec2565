"""Templates that follow the steps: what a sender knew, what it sends once, and what caused a field or a message.

Each has one claim and a few possible guards, so it holds by coincidence far less often than a clause of the grammar.
Zhang et al. (OSDI 2025) call lemmas of this kind provenance invariants.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from .... import ir
from ....ir.callgraph import walk_reachable
from ....ir.timers import declared
from .claims import VOTER, Match, Operand, Pattern, Phrase, quorums, was_sent
from .flows import Flows, Site
from .grammar import Grammar, comparisons, is_comparable
from .templates import Template
from .terms import Loop, Term, atom, term

MAX_GUARDS = 2

MAX_PATTERNS = 24
"""The most ways in which the fields of one message class are matched with those of a subject."""


class Key(NamedTuple):
    """A value that a claim may mention, and the site that holds it."""

    term: Term
    site: Site


class Subject(NamedTuple):
    """A process, a member of one of its collections, or a message that it has sent.

    `actor` is the identity of that process, and `process` its state if a lemma can look it up.
    """

    name: str
    loops: tuple[Loop, ...]
    actor: Term
    process: Term | None
    keys: list[Key]
    peers: list[Term]
    guards: list[Term]


def derive_templates(grammar: Grammar) -> list[Template]:
    """Return the templates for all clusters: those without existential claims, and then the others."""
    derivations = [_Derivation(grammar, cluster) for cluster in grammar.program.clusters]
    simple = [template for each in derivations for template in each.relations()]
    return simple + [template for each in derivations for template in each.causes()]


class _Derivation:
    """The templates for the processes of one cluster."""

    def __init__(self, grammar: Grammar, cluster: ir.ClusterOf) -> None:
        self._grammar = grammar
        self._cluster = cluster
        self._class = next(each for each in grammar.program.processes if each.type == cluster.process)
        self._flows = Flows(grammar.program, self._class)
        routes = grammar.context.routes
        self._sends = list(dict.fromkeys(each.message for each in routes if each.source.cluster == cluster.name))
        self._receives = list(dict.fromkeys(each.message for each in routes if each.target.cluster == cluster.name))

    def _template(
        self, loops: Sequence[Loop], claims: Sequence[Term], guards: Iterable[Term], title: str = ""
    ) -> Template:
        atoms = list(dict.fromkeys([*claims, *guards]))
        return Template(self._grammar.names, tuple(loops), lambda: atoms, 0, MAX_GUARDS, len(claims), title)

    # Subjects

    def _fields(self, process: Term) -> list[Key]:
        return [Key(term(f"{{0}}.{each.name}", each.type, process), each.name) for each in declared(self._class.fields)]

    def _parts(self, keys: Iterable[Key]) -> list[Key]:
        return [Key(part, key.site) for key in keys for part in self._grammar.components(key.term)]

    def _tests(self, keys: Iterable[Key]) -> list[Term]:
        return [test for key in self._parts(keys) for test in self._grammar.tests(key.term)]

    def _comparisons(self, ones: Iterable[Key], others: Iterable[Key]) -> Iterator[Term]:
        for one, other in itertools.product(self._parts(ones), self._parts(others)):
            yield from comparisons(one.term, other.term)
            is_choice = isinstance(one.term.type, ir.Bool | ir.EnumT) and one.term.type == other.term.type
            if is_choice and self._flows.links(one.site, other.site):
                yield atom("{0} == {1}", "{0} != {1}", one.term, other.term)

    def _process(self, suffix: str = "") -> Subject:
        loop = self._grammar.loop(self._grammar.processes(self._cluster), suffix)
        actor = term("{0}.id", ir.RefT(self._class.type.classes[0]), loop.variable)
        keys = self._fields(loop.variable)
        return Subject(self._class.name, (loop,), actor, loop.variable, keys, _identities(keys), self._tests(keys))

    def _members(self, owner: Subject) -> Iterator[Subject]:
        for source, site in owner.keys:
            if isinstance(source.type, ir.MapT):
                item = source.type.item if isinstance(source.type, ir.DictT) else source.type.value
                source = term("{0}.items()", ir.BagT(ir.TupleT((source.type.key, item))), source)
            elif not isinstance(source.type, ir.SetT):
                continue
            loop = self._grammar.loop(source, "", taken=owner.loops[0].variable.text)
            own = [Key(each, site) for each in loop.terms]
            peers = _identities(self._parts(own))
            guards = [*owner.guards, *self._tests(own), *(a for peer in peers for a in comparisons(peer, owner.actor))]
            loops, keys = (*owner.loops, loop), [*own, *owner.keys]
            yield owner._replace(name=str(site), loops=loops, keys=keys, peers=peers, guards=guards)

    def _message(self, message: ir.RecordT, suffix: str = "") -> Subject:
        loop = self._grammar.loop(self._grammar.messages(message), suffix)
        sender, to, body, *_ = self._grammar.components(loop.variable)
        fields = zip(message.names, message.items, strict=True)
        keys = [Key(term(f"{{0}}.{name}", item, body), (message.cls, name)) for name, item in fields]
        process = self._look_up(sender) if self._clusters_at(message, 0) == [self._cluster] else None
        return Subject(str(message), (loop,), sender, process, keys, [to, *_identities(keys)], self._tests(keys))

    def _look_up(self, identity: Term) -> Term:
        return term("{0}[{1}]", self._class.type, self._grammar.processes(self._cluster), identity)

    def _clusters_at(self, message: ir.RecordT, end: int) -> list[ir.ClusterOf]:
        """Return the clusters that send a class, or for end 1 those that receive it."""
        names = {each.ends[end].cluster for each in self._grammar.context.routes if each.message == message}
        return [each for each in self._grammar.program.clusters if each.name in names]

    # Relations between fields

    def relations(self) -> Iterator[Template]:
        """Yield the templates that only compare fields."""
        grammar, process = self._grammar, self._process()
        yield self._template(process.loops, (), grammar.atoms(process.loops, follow=False))
        for message in self._sends:
            yield self._sender_state(self._message(message))
        for one, other in itertools.combinations_with_replacement(self._sends, 2):
            yield self._same_sender(self._message(one), self._message(other, "2"))

    def _sender_state(self, sent: Subject) -> Template:
        """Relate a message to what was true when it was sent, and stays true."""
        atoms = [*sent.guards, *(each for peer in sent.peers for each in comparisons(sent.actor, peer))]
        for one, other in itertools.combinations(sent.keys, 2):
            atoms += self._comparisons([one], [other])
        if sent.process:
            fields = self._fields(sent.process)
            atoms += [*self._comparisons([*sent.keys, Key(sent.peers[0], None)], fields), *self._tests(fields)]
        return self._template(sent.loops, (), atoms)

    def _same_sender(self, one: Subject, other: Subject) -> Template:
        """Say what a process sends only once, or never both."""
        differs = atom("{0} != {1}", "{0} == {1}", one.actor, other.actor)
        atoms = [*self._comparisons(one.keys, other.keys), *one.guards, *other.guards]
        title = f"{one.name} limits {other.name}"
        if one.name == other.name:
            atoms += comparisons(one.peers[0], other.peers[0])
            title = f"{one.name} is sent once"
        return self._template((*one.loops, *other.loops), [differs], atoms, title)

    def _pending(self, message: ir.RecordT) -> Iterator[Template]:
        """Say what holds while a message is newer than its receiver, which would still act on it."""
        one, other, process = self._message(message), self._message(message, "2"), self._process("2")
        for first, second in zip(self._staleness(one), self._staleness(other), strict=True):
            atoms = [*process.guards, *self._comparisons(one.keys, process.keys)]
            yield self._template((*one.loops, *process.loops), [first], atoms, f"pending {message}")
            atoms = [*self._comparisons(one.keys, other.keys), *comparisons(one.peers[0], other.peers[0])]
            yield self._template((*one.loops, *other.loops), [first, second], atoms, f"one pending {message}")

    def _staleness(self, sent: Subject) -> Iterator[Term]:
        for key, field in itertools.product(sent.keys, self._fields(self._look_up(sent.peers[0]))):
            if self._is_ordered(key.site, key.term.type, field):
                yield atom("{0} <= {1}", "{0} > {1}", key.term, field.term)

    def _is_ordered(self, site: Site, type_: ir.Type, key: Key) -> bool:
        return isinstance(type_, ir.Int) and is_comparable(type_, key.term.type) and self._flows.orders(site, key.site)

    # Causes

    def causes(self) -> Iterator[Template]:
        """Yield the templates which say that other messages were sent."""
        process = self._process()
        messages = list(map(self._message, self._sends))
        for subject in (*self._members(process), process, *messages):
            claims = list(self._origins(subject))
            if len(subject.loops) == 1:
                claims[:0] = self._justifications(subject)
            if subject is process:
                claims += self._decisions(subject)
            for title, claim in claims:
                yield self._template(subject.loops, [claim.as_atom()], subject.guards, f"{subject.name} {title}")
        for message in self._sends:
            yield from self._safe_proposals(message)
        for message in self._receives:
            # Only a message that its receivers pass on can be a token.
            if message in self._sends and not self._flows.tallied and self._clusters_at(message, 1) == [self._cluster]:
                yield from self._pending(message)

    def _matches(self, message: ir.RecordT, keys: Sequence[Key], bounds: bool = False) -> list[tuple[Match, ...]]:
        """Return the ways to match the fields of a class with keys, the most specific first.

        With `bounds`, a key may also be a maximum or a minimum of that field.
        """
        choices = []
        parts = [each for each in self._parts(keys) if not each.term.guards]
        for name, type_ in zip(message.names, message.items, strict=True):
            site, options = (message.cls, name), list[Match | None]()
            for key in parts:
                if is_comparable(_payload(type_), _payload(key.term.type)) and self._flows.links(site, key.site):
                    options.append(Match(name, key.term))
                    if bounds and self._is_ordered(site, type_, key):
                        options += [Match(name, key.term, "<="), Match(name, key.term, ">=")]
            if not isinstance(type_, ir.Int):
                options += [Match(name, each) for each in self._grammar.constants(type_)]
            choices.append([*options, None])
        ways = (tuple(filter(None, each)) for each in itertools.islice(itertools.product(*choices), MAX_PATTERNS**2))
        ordered = sorted(ways, key=len, reverse=True)
        return ordered[-MAX_PATTERNS:]  # of too many, the general ones are the likelier to hold

    def _origins(self, subject: Subject) -> Iterator[tuple[str, Phrase]]:
        """Name the message from which a value came, or with which it was announced."""
        is_member = len(subject.loops) > 1
        for message in dict.fromkeys((*self._receives, *self._sends)):
            if str(message) == subject.name:
                continue
            ends: list[tuple[Operand | None, Operand | None]] = []
            if message in self._receives:
                ends += [(peer, subject.actor) for peer in self._peers_at(message, 0, subject)]
            if message in self._sends and not is_member:
                ends += [(subject.actor, peer) for peer in (*self._peers_at(message, 1, subject), None)]
            if message in self._receives and not (is_member and subject.peers):
                ends.append((None, None))
            for matches, (sender, to) in itertools.product(self._matches(message, subject.keys, is_member), ends):
                # That some such message exists at all says little.
                if matches or not message.names:
                    yield f"backed by {message}", was_sent(self._grammar, Pattern(message, matches, sender, to))

    def _peers_at(self, message: ir.RecordT, end: int, subject: Subject) -> list[Term]:
        types = [ir.RefT(each.process.classes[0]) for each in self._clusters_at(message, end)]
        return [peer for peer in subject.peers if any(is_comparable(_payload(peer.type), each) for each in types)]

    def _votes(self, keys: Sequence[Key]) -> Iterator[tuple[ir.ClusterOf, Pattern]]:
        for message in self._flows.tallied:
            for voters, matches in itertools.product(self._clusters_at(message, 0), self._matches(message, keys)):
                if matches or not message.names:
                    yield voters, Pattern(message, matches, f"{VOTER}.id")

    def _justifications(self, subject: Subject) -> Iterator[tuple[str, Phrase]]:
        """Name the quorum that a process had counted before it changed a field or sent a message."""
        for voters, pattern in self._votes(subject.keys):
            to = None if pattern.message in self._flows.heard else subject.actor
            votes = [was_sent(self._grammar, pattern._replace(to=to))]
            if voters == self._cluster and to:
                votes.append(Phrase((f"{VOTER}.id == ", to), (f"{VOTER} is ", to)).either(votes[0]))
            for vote in votes:
                for claim in quorums(self._grammar, voters, subject.process, vote):
                    yield f"has {pattern.message} quorum", claim

    def _rounds(self, proposal: ir.RecordT) -> Iterator[tuple[Key, ir.ClusterOf, Pattern]]:
        """Yield the round of a class that also has a value, with the votes for that round."""
        keys = self._message(proposal).keys
        for key in keys:
            if isinstance(key.term.type, ir.Int) and len(keys) > 1:
                for voters, pattern in self._votes([key]):
                    is_for_round = [each.value for each in pattern.matches] == [key.term]
                    if is_for_round and _Derivation(self._grammar, voters).answers(proposal, pattern.message):
                        yield key, voters, pattern

    def answers(self, request: ir.RecordT, reply: ir.RecordT) -> bool:
        """Return whether the handler of a class may send another."""
        program = self._grammar.program
        handlers = (program.functions[each.function] for each in self._class.handlers if each.message == request)
        sends = (node for node in walk_reachable(program, *handlers) if isinstance(node, ir.Send | ir.Broadcast))
        return any(each.message.type == reply for each in sends)

    def _decisions(self, process: Subject) -> Iterator[tuple[str, Phrase]]:
        """Name the proposal that won a quorum, in a round that the process has since forgotten."""
        for proposal in self._sends:
            for key, voters, pattern in self._rounds(proposal):
                field = key.term.text.rpartition(".")[2]
                vote = was_sent(self._grammar, _in_round(pattern, f"proposal.message.{field}"))
                for matches in self._matches(proposal, process.keys):
                    if matches and all(each.field != field for each in matches):
                        for won in quorums(self._grammar, voters, process.process, vote):
                            chosen = was_sent(self._grammar, Pattern(proposal, matches), "proposal", won)
                            yield f"holds chosen {proposal}", chosen

    def _safe_proposals(self, proposal: ir.RecordT) -> Iterator[Template]:
        """Say that a proposal repeats the value of each earlier round that has won a quorum, or still can."""
        grammar, sent = self._grammar, self._message(proposal)
        for key, voters, pattern in self._rounds(proposal):
            loop = grammar.loop(term("range({0})", ir.SeqT(key.term.type), key.term), "")
            earlier, voter = loop.variable, _Derivation(grammar, voters)
            values = (earlier if each == key else each.term for each in sent.keys)
            repeats = was_sent(grammar, Pattern(proposal, tuple(map(Match, proposal.names, values)))).as_atom()
            for field in voter._process().keys:
                if voter._is_ordered(key.site, key.term.type, field):
                    is_open = (f"{VOTER}.{field.site} <= ", earlier)
                    vote = Phrase(is_open, is_open).either(was_sent(grammar, _in_round(pattern, earlier)))
                    for possible in reversed(list(quorums(grammar, voters, sent.process, vote))):
                        loops = (*sent.loops, loop)
                        yield self._template(loops, [repeats], [possible.as_atom()], f"{proposal} is safe")


def _in_round(vote: Pattern, value: Operand) -> Pattern:
    return vote._replace(matches=(vote.matches[0]._replace(value=value),))


def _payload(type_: ir.Type) -> ir.Type:
    return type_.item if isinstance(type_, ir.OptionalT) else type_


def _identities(keys: Iterable[Key]) -> list[Term]:
    return [each.term for each in keys if isinstance(_payload(each.term.type), ir.RefT)]
