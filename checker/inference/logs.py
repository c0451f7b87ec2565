"""Templates about the items of logs: copies, what a position and a stamp determine, and the author of a stamp.

A *stamp* is a number in an item that a process also keeps, such as a term. The templates are whole clauses, because
clauses that are assembled from terms about items hold by coincidence too often.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterable, Iterator, Sequence

from .. import ir
from ..ir.callgraph import fields_read
from .claims import AUTHOR, Match, Operand, Pattern, Phrase, was_sent
from .grammar import comparisons, is_comparable, types_in
from .segments import Position, Segment
from .subjects import Key, Subjects, payload
from .tables import Table
from .templates import Template
from .terms import Loop, Term, atom, differ, same

OFFSETS = (0, -1, 1)
"""The distances from an index in a message to its first item: it counts from 0 or from 1, or names the item before."""


def relevant_lists(program: ir.Program, goals: Collection[str]) -> list[ir.Field]:
    """Return the lists of processes that the goals read, or that have records or symbols of a type that they read."""
    functions = [program.functions[declared.function] for declared in program.properties if declared.name in goals]
    read = fields_read(program, *functions)
    fields = [field for process in program.processes for field in process.fields]
    known = [part for field in (*fields, *program.shared) if field.name in read for part in types_in(field.type)]
    lists = []
    for field in fields:
        if isinstance(field.type, ir.SeqT):
            contents = [part for part in types_in(field.type) if isinstance(part, ir.SymbolT | ir.RecordT)]
            if field.name in read or any(content in known for content in contents):
                lists.append(field)
    return lists


class LogTemplates:
    """The templates for the lists with one type of item. Samples show how messages are aligned with them."""

    def __init__(self, clusters: Sequence[Subjects], item: ir.Type, samples: Sequence[Table]) -> None:
        self._clusters, self._item, self._samples = clusters, item, samples
        self._grammar = clusters[0].grammar
        self._template = clusters[0].template
        self._messages = list(self._carried(""))
        self._segments = [*self._messages, *(log for _, log in self._logs(""))]

    def whole(self) -> Iterator[Template]:
        """Yield the templates without guards."""
        pairs = list(itertools.product(self._segments, self._logs("2")))
        twins = list(self._carried("2"))
        for segment, (_, log) in pairs:
            yield from self._copies(segment, log, ())
        for segment, (own, log) in pairs:
            others = [log, *twins] if segment in self._messages else [log]
            for stamp, other in itertools.product(self._stamps(own, segment), others):
                yield from self._matches(segment, other, stamp)
        for segment, (own, log) in pairs:
            for stamp in self._stamps(own, segment):
                yield from self._authors(own, segment, log, stamp)

    def guarded(self) -> Iterator[Template]:
        """Yield the templates which say that a process has a copy of an item under some conditions."""
        for segment, (own, log) in itertools.product(self._segments, self._logs("2")):
            place, one, holder = segment.place(), segment.subject, log.subject
            guards = [*holder.guards, *one.guards, *comparisons(one.actor, holder.actor)]
            guards += own.comparisons([*one.keys, Key(place.item, None)], holder.keys)
            for count, _ in (*one.keys, *holder.keys):
                if self._counts_items(count):
                    guards.append(atom("{0} < {1}", "{0} >= {1}", place.position.value, count))
            yield from self._copies(segment, log, guards)

    # Segments

    def _logs(self, suffix: str) -> Iterator[tuple[Subjects, Segment]]:
        for own in self._clusters:
            process = own.process(suffix)
            for field, _ in process.keys:
                if self._is_log(field):
                    yield own, Segment(process, field)

    def _is_log(self, value: Term) -> bool:
        return isinstance(value.type, ir.SeqT) and is_comparable(value.type.item, self._item)

    def _counts_items(self, value: Term) -> bool:
        lists = (log.items.type for _, log in self._logs(""))
        return any(isinstance(type_, ir.SeqT) and is_comparable(value.type, ir.Int(0, type_.most)) for type_ in lists)

    def _carried(self, suffix: str) -> Iterator[Segment]:
        """Yield the items in each class of messages, at the start where they agree best with the logs."""
        senders = {message: own for own in self._clusters for message in own.sends}
        for message, own in senders.items():
            sent = own.message(message, suffix)
            fields = [key.term.unwrapped() for key in sent.keys]
            indices = [field for field in fields if self._counts_items(field)]
            starts = [Position((index,), offset) for offset in OFFSETS for index in indices]
            for items in filter(self._is_log, fields):
                yield from self._best([Segment(sent, items, True, start) for start in (Position(), *starts)])
            single = [field for field in fields if is_comparable(field.type, self._item)]
            for item in single or self._grammar.constructions(fields, self._item):
                yield from self._best(
                    [Segment(sent, item, False, start) for start in starts if item not in start.added]
                )

    def _best(self, choices: Sequence[Segment]) -> Iterator[Segment]:
        def agreement(segment: Segment) -> int:
            place, total = segment.place(), 0
            for _, log in self._logs("3"):
                total += self._balance(segment, log, same(place.item, log.item_at(place.position)))
            return total

        best = max(choices, key=agreement, default=None)
        if best is not None and agreement(best) > 0:
            yield best

    def _balance(self, one: Segment, other: Segment, test: Term) -> int:
        return sum(table.balance(_loops(one, other), test) for table in self._samples)

    # Stamps

    def _stamps(self, own: Subjects, segment: Segment) -> Iterator[int]:
        """Yield the number of each component of an item that is a stamp."""
        for number, part in enumerate(self._grammar.components(segment.place().item)):
            if isinstance(part.type, ir.Int) and any(is_comparable(part.type, field.type) for field in own.cls.fields):
                yield number

    def _stamp(self, item: Term, number: int) -> Term:
        return list(self._grammar.components(item))[number]

    def _previous(self, segment: Segment, stamp: int) -> Term | None:
        """Return the field of a message that agrees best with the stamp of the item before its own."""
        if not segment.start.added:
            return None

        def agreement(field: Term) -> int:
            total = 0
            for _, log in self._logs("3"):
                before = log.item_at(segment.start.moved(-1))
                total += self._balance(segment, log, same(field, self._stamp(before, stamp)))
            return total

        type_ = self._stamp(segment.place().item, stamp).type
        fields = [
            carried for carried, _ in segment.subject.keys if carried not in (segment.items, *segment.items.parts)
        ]
        return max((carried for carried in fields if is_comparable(carried.type, type_)), key=agreement, default=None)

    # Clauses

    def _copies(self, segment: Segment, log: Segment, guards: Sequence[Term]) -> Iterator[Template]:
        """Say that a process has the position of an item, and the same item there."""
        place, title = segment.place(), f"{segment.subject.name} item is in {log.subject.name}"
        for claim in (log.reaches(place.position), same(place.item, log.item_at(place.position))):
            yield self._template(_loops(segment, log), [claim], guards, title)

    def _matches(self, one: Segment, other: Segment, stamp: int) -> Iterator[Template]:
        """Say that two segments with the same stamp at a position agree up to there, and on the stamp before them."""
        place, title = one.place(), f"{one.subject.name} matches {other.subject.name}"
        stamps = self._stamp(place.item, stamp), self._stamp(other.item_at(place.position), stamp)
        apart = [*other.lacks(place.position), differ(*stamps)]
        earlier = one.place_up_to(place)
        claims = [*apart, *other.lacks(earlier.position), same(earlier.item, other.item_at(earlier.position))]
        yield self._template((*earlier.loops, *other.subject.loops), claims, (), title)
        previous = self._previous(one, stamp)
        if previous is None:
            return
        loops, title = _loops(one, other), f"{title} before"
        if other.is_list:
            before = other.item_at(one.start.moved(-1))
            yield self._template(loops, [*apart, same(previous, self._stamp(before, stamp))], (), title)
        if (theirs := self._previous(other, stamp)) is not None:
            is_first = atom("{0} <= 0", "{0} > 0", one.start.value)  # then the field may hold anything
            claims = [one.start.differs_from(other.start), *apart, is_first, same(previous, theirs)]
            yield self._template(loops, claims, (), title)

    def _authors(self, own: Subjects, segment: Segment, log: Segment, stamp: int) -> Iterator[Template]:
        """Say that one process writes the items of a stamp, at ever later positions."""
        place, name = segment.place(), segment.subject.name
        written = self._stamp(place.item, stamp)
        author = Term(AUTHOR, own.cls.type)
        for (current, site), (its, _) in zip(log.subject.keys, own.fields(author), strict=True):
            if not is_comparable(current.type, written.type):
                continue
            for state in _states(own, log.subject.loops[0].variable):
                claims = [differ(current, written), state.negated(), log.reaches(place.position)]
                yield self._template(_loops(segment, log), claims, (), f"author is past {name} item")
            wins = self._wins(own, author, Key(written, site))
            for won, pending in itertools.product(wins, (*_states(own, author), None)):
                claim = self._some_author(own, won, its, written, pending)
                yield self._template(place.loops, [claim.as_atom()], (), f"{name} item has an author")

    def _wins(self, own: Subjects, author: Term, stamp: Key) -> list[Phrase]:
        """Return the claims that a quorum has voted for a process in a round or, without votes, that it was granted."""
        identity = own.identity(author)
        won = [claim for votes, claim in own.quorums([stamp], identity, author) if _mentions(votes.matches, stamp)]
        if won:
            return won
        carriers = {segment.subject.name for segment in self._messages}
        for message in own.receives:
            if str(message) in carriers:
                continue
            fields = zip(message.names, message.items, strict=True)
            named = [Match(name, identity) for name, type_ in fields if is_comparable(type_, identity.type)]
            for matches in own.matches(message, [stamp]):
                if _mentions(matches, stamp):
                    won += [was_sent(self._grammar, Pattern(message, (*matches, match))) for match in named]
                    won.append(was_sent(self._grammar, Pattern(message, matches, to=identity)))
        return won

    def _some_author(self, own: Subjects, won: Phrase, current: Term, stamp: Term, pending: Term | None) -> Phrase:
        """Say that a process has won a round and cannot win it again, since it is later or no longer `pending`."""
        is_over: tuple[Operand, ...] = (current, " >= ", stamp)
        if pending is not None:
            has_ended = pending.denial.replace("{", "{{").replace("}", "}}")
            is_over += (" and (", current, " > ", stamp, f" or {has_ended})")
        processes = self._grammar.processes(own.cluster)
        code = ("any(", *is_over, " and ", *won.code, f" for {AUTHOR} in ", processes, ")")
        return Phrase(code, (f"some {own.cls.name} {AUTHOR} has ", *is_over, ", and ", *won.words))


def _loops(one: Segment, other: Segment) -> tuple[Loop, ...]:
    """Return the quantifiers over the items of one segment, and over the other segment."""
    return (*one.place().loops, *other.subject.loops)


def _mentions(matches: Iterable[Match], key: Key) -> bool:
    return any(match.value == key.term for match in matches)


def _states(own: Subjects, process: Term) -> list[Term]:
    """Return the atoms that may say whether a process leads, or is about to: its role or, without one, its votes."""
    roles, others, identity = list[Term](), list[Term](), own.identity(process)
    for field, _ in own.fields(process):
        if isinstance(field.type, ir.EnumT):
            roles += own.grammar.tests(field)
        elif isinstance(field.type, ir.Bool):
            (test,) = own.grammar.tests(field)
            roles += [test, test.negated()]
        elif is_comparable(payload(field.type), identity.type):
            others.append(same(field, identity))
        elif field.type == ir.SetT(identity.type) and process.type in own.grammar.counting:
            test = atom("{0}.is_quorum({1})", "", process, field)
            others += [test, test.negated()]
    return roles or others
