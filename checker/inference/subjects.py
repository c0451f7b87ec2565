"""The subjects of derived lemmas: processes, the members of their collections, and messages."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from .. import ir
from ..ir.callgraph import walk_reachable
from ..ir.timers import declared
from .claims import VOTER, Match, Pattern, Phrase, quorums, was_sent
from .flows import Flows, Site
from .grammar import Grammar, comparisons, is_comparable, look_ups
from .templates import Template
from .terms import Loop, Term, atom, same, term

MAX_GUARDS = 2

MAX_PATTERNS = 24
"""The most ways in which the fields of one message class are matched with those of a subject."""


class Key(NamedTuple):
    """A value that a claim may mention, and the site that holds it."""

    term: Term
    site: Site


class Subject(NamedTuple):
    """A process, a message that it has sent, or a member of a collection in either.

    `actor` is the identity of that process, and `process` its state if a lemma can look it up. `slots` are those keys
    that index a map or set, such as a shard or a slot of Multi-Paxos. A lemma is stated once for each.
    """

    name: str
    loops: tuple[Loop, ...]
    actor: Term
    process: Term | None
    keys: list[Key]
    peers: list[Term]
    guards: list[Term]
    slots: Sequence[Term] = ()

    @property
    def is_slot(self) -> bool:
        """Whether it is a member that holds data, unlike a voter in a tally."""
        return len(self.loops) > 1 and bool(self.slots) and not self.peers

    def fits(self, matches: Iterable[Match]) -> bool:
        """Return whether a message with these fields is about the subject: that of a slot must name the slot."""
        return not self.is_slot or any(match.value in self.slots for match in matches)


class Subjects:
    """The subjects of one cluster, and the terms and atoms about them."""

    def __init__(self, grammar: Grammar, cluster: ir.ClusterOf) -> None:
        self.grammar = grammar
        self.cluster = cluster
        self.cls = next(process for process in grammar.program.processes if process.type == cluster.process)
        self.flows = Flows(grammar.program, self.cls)
        routes = grammar.context.routes
        self.sends = list(dict.fromkeys(route.message for route in routes if route.source.cluster == cluster.name))
        self.receives = list(dict.fromkeys(route.message for route in routes if route.target.cluster == cluster.name))

    def template(
        self, loops: Sequence[Loop], claims: Iterable[Term], guards: Iterable[Term], title: str = ""
    ) -> Template:
        """Return the template whose clauses have all the claims as disjuncts, and a few of the guards."""
        fixed = list(dict.fromkeys(claims))
        atoms = list(dict.fromkeys([*fixed, *guards]))
        return Template(self.grammar.names, tuple(loops), lambda: atoms, 0, MAX_GUARDS, len(fixed), title)

    # Subjects

    def process(self, suffix: str = "") -> Subject:
        """Return any process of the cluster, with a variable that ends in `suffix`."""
        loop = self.grammar.loop(self.grammar.processes(self.cluster), suffix)
        keys = self.fields(loop.variable)
        actor = self.identity(loop.variable)
        return Subject(self.cls.name, (loop,), actor, loop.variable, keys, _identities(keys), self.tests(keys))

    def message(self, message: ir.RecordT, suffix: str = "") -> Subject:
        """Return any message of a class, with a variable that ends in `suffix`."""
        loop = self.grammar.loop(self.grammar.messages(message), suffix)
        sender, to, body, *_ = self.grammar.components(loop.variable)
        fields = zip(message.names, message.items, strict=True)
        keys = [Key(term(f"{{0}}.{name}", item, body), (message.cls, name)) for name, item in fields]
        process = self.look_up(sender) if self.clusters_at(message, 0) == [self.cluster] else None
        peers = [to, *_identities(keys)]
        return Subject(str(message), (loop,), sender, process, keys, peers, self.tests(keys), self._slots(keys))

    def members(self, owner: Subject) -> Iterator[Subject]:
        """Yield any member of each set or map of a subject. It has the values of the owner's other maps at its key."""
        for source, site in owner.keys:
            others = [key for key in owner.keys if key.site != site]
            name = f"{owner.name} {site[1]}" if isinstance(site, tuple) else str(site)
            if isinstance(source.type, ir.MapT):
                item = source.type.item if isinstance(source.type, ir.DictT) else source.type.value
                source = term("{0}.items()", ir.BagT(ir.TupleT((source.type.key, item))), source)
            elif not isinstance(source.type, ir.SetT):
                continue
            loop = self.grammar.loop(source, "", taken=owner.loops[0].variable.text)
            own = [Key(variable, site) for variable in loop.terms]
            peers, slots = _identities(self.parts(own)), self._slots(own)
            guards = [*owner.guards, *self.tests(own), *(a for peer in peers for a in comparisons(peer, owner.actor))]
            guards += self.tests_at(others, slots)
            keys = [*own, *owner.keys, *self.values_at(others, slots)]
            yield Subject(name, (*owner.loops, loop), owner.actor, owner.process, keys, peers, guards, slots)

    def _slots(self, keys: Iterable[Key]) -> list[Term]:
        parts = (key.term for key in self.parts(keys))
        return [part for part in parts if not part.guards and self.grammar.is_slot(part.type)]

    # Terms and atoms

    def identity(self, process: Term) -> Term:
        """Return the identity of a process."""
        return term("{0}.id", ir.RefT(self.cls.type.classes[0]), process)

    def look_up(self, identity: Term) -> Term:
        """Return the process with an identity."""
        return term("{0}[{1}]", self.cls.type, self.grammar.processes(self.cluster), identity)

    def fields(self, process: Term, slots: Sequence[Term] = ()) -> list[Key]:
        """Return the fields of a process, and the values of its maps in these slots."""
        fields = [
            Key(term(f"{{0}}.{field.name}", field.type, process), field.name) for field in declared(self.cls.fields)
        ]
        return [*fields, *self.values_at(fields, slots)]

    def values_at(self, keys: Iterable[Key], slots: Sequence[Term]) -> list[Key]:
        """Return the values that the maps among some keys have in these slots."""
        return [Key(value, key.site) for key in keys for value in look_ups(key.term, slots)]

    def tests_at(self, keys: Sequence[Key], slots: Sequence[Term]) -> list[Term]:
        """Return the atoms about these slots of the maps and sets among some keys."""
        tests = self.tests(self.values_at(keys, slots))
        for (members, _), slot in itertools.product(keys, slots):
            if isinstance(members.type, ir.SetT) and is_comparable(slot.type, members.type.item):
                tests.append(atom("{0} in {1}", "{0} not in {1}", slot, members))
        return tests

    def parts(self, keys: Iterable[Key]) -> list[Key]:
        """Return the keys and their components."""
        return [Key(part, key.site) for key in keys for part in self.grammar.components(key.term)]

    def tests(self, keys: Iterable[Key]) -> list[Term]:
        """Return the atoms about single keys."""
        return [test for key in self.parts(keys) for test in self.grammar.tests(key.term)]

    def comparisons(self, ones: Iterable[Key], others: Iterable[Key]) -> Iterator[Term]:
        """Yield the atoms that compare one key of each group."""
        for one, other in itertools.product(self.parts(ones), self.parts(others)):
            yield from comparisons(one.term, other.term)
            is_choice = isinstance(one.term.type, ir.Bool | ir.EnumT) and one.term.type == other.term.type
            if is_choice and self.flows.links(one.site, other.site):
                yield same(one.term, other.term)

    def is_ordered(self, site: Site, type_: ir.Type, key: Key) -> bool:
        """Return whether a step asks which is greater: the number at a site, or a key."""
        return isinstance(type_, ir.Int) and is_comparable(type_, key.term.type) and self.flows.orders(site, key.site)

    # Other messages

    def clusters_at(self, message: ir.RecordT, end: int) -> list[ir.ClusterOf]:
        """Return the clusters that send a class, or for end 1 those that receive it."""
        names = {route.ends[end].cluster for route in self.grammar.context.routes if route.message == message}
        return [cluster for cluster in self.grammar.program.clusters if cluster.name in names]

    def answers(self, request: ir.RecordT, reply: ir.RecordT) -> bool:
        """Return whether the handler of a class may send another."""
        program = self.grammar.program
        handlers = (program.functions[handler.function] for handler in self.cls.handlers if handler.message == request)
        sends = (node for node in walk_reachable(program, *handlers) if isinstance(node, ir.Send | ir.Broadcast))
        return any(send.message.type == reply for send in sends)

    def matches(self, message: ir.RecordT, keys: Sequence[Key], bounds: Sequence[Key] = ()) -> list[tuple[Match, ...]]:
        """Return the ways to match the fields of a class with keys, the most specific first.

        Those in `bounds` may also be a maximum or a minimum of that field.
        """
        choices = []
        parts = list(dict.fromkeys(self.parts(keys)))  # an optional stands for its payload, which has the same text
        limits = self.parts(bounds)
        for name, type_ in zip(message.names, message.items, strict=True):
            site, options = (message.cls, name), list[Match | None]()
            if not isinstance(type_, ir.MapT):
                for key in parts:  # maps are compared slot by slot
                    if is_comparable(payload(type_), payload(key.term.type)) and self.flows.links(site, key.site):
                        options.append(Match(name, key.term))
                        if key in limits and self.is_ordered(site, type_, key):
                            options += [Match(name, key.term, "<="), Match(name, key.term, ">=")]
            if not isinstance(type_, ir.Int):
                options += [Match(name, constant) for constant in self.grammar.constants(type_)]
            choices.append([*options, None])
        ways = (tuple(filter(None, way)) for way in itertools.islice(itertools.product(*choices), MAX_PATTERNS**2))
        ordered = sorted(ways, key=len, reverse=True)
        return ordered[-MAX_PATTERNS:]  # of too many, the general ones are the likelier to hold

    def votes(self, keys: Sequence[Key]) -> Iterator[tuple[ir.ClusterOf, Pattern]]:
        """Yield the messages that match some keys and whose senders a process counts, with the cluster of those."""
        for message in self.flows.tallied:
            for voters, matches in itertools.product(self.clusters_at(message, 0), self.matches(message, keys)):
                if matches or not message.names:
                    yield voters, Pattern(message, matches, f"{VOTER}.id")

    def quorums(self, keys: Sequence[Key], actor: Term, process: Term | None) -> Iterator[tuple[Pattern, Phrase]]:
        """Yield the claims that a quorum has sent a process votes that match some keys."""
        for voters, pattern in self.votes(keys):
            to = None if pattern.message in self.flows.heard else actor
            votes = [was_sent(self.grammar, pattern._replace(to=to))]
            if voters == self.cluster and to:
                votes.append(Phrase((f"{VOTER}.id == ", to), (f"{VOTER} is ", to)).either(votes[0]))
            for vote in votes:
                for claim in quorums(self.grammar, voters, process, vote):
                    yield pattern, claim


def payload(type_: ir.Type) -> ir.Type:
    """Return the type of an optional's value, or any other type unchanged."""
    return type_.item if isinstance(type_, ir.OptionalT) else type_


def _identities(keys: Iterable[Key]) -> list[Term]:
    return [key.term for key in keys if isinstance(payload(key.term.type), ir.RefT)]
