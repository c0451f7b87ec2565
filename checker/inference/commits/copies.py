"""The lemmas that make every log, in a replica or a message, a part of the log of some round's leader."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ... import ir
from .argument import Argument
from .carriers import Carrier, Part, is_like
from .messages import Message
from .roles import item_parts

_REPORT = "copy reports"
"""The groups of a lemma about the log in a vote."""


class Content(NamedTuple):
    """A part of a carrier that is an item or an item's value. `form` says that it describes the item `{0}`."""

    part: Part
    form: str


class Copy(NamedTuple):
    """The counts of a message that are explained, and the source of the positions of its first and next items."""

    explained: tuple[Part, ...] = ()
    start: str = ""
    end: str = ""


def add_round_logs(argument: Argument) -> None:
    """Add the lemmas about the logs of rounds, leaders and replicas."""
    ghosts, roles, p, q = argument.ghosts, argument.roles, argument.ghosts.p, argument.ghosts.q
    is_authored = f"{ghosts.base}[t] <= len(log) and ({ghosts.is_led('t')} or len(log) == 0)"
    text = f"all({is_authored} for t, log in {ghosts.written}.items())"
    argument.require("round_logs_have_authors", "only a leader writes the log of a round", "authored", text)
    has_log = f"{ghosts.is_author('p.id', p.round)} and {p.log} == {ghosts.written}[{p.round}]"
    if roles.is_symmetric and roles.leaders.synced:
        has_log += f" and {p.synced} == {p.round}"
    meaning = "a round has one leader, which only extends its log"
    text = f"all({has_log} {p.loop} if {p.leads})"
    argument.require("leaders_hold_the_round_log", meaning, "leader", text)
    if roles.stamp is not None:
        _add_stamps(argument, roles.stamp)
    text = f"all({q.synced} <= {q.round} and {ghosts.follows}({q.log}, {q.synced}) {q.loop})"
    meaning = f"{roles.replicas.log} is a prefix of the log of the last leader that wrote it"
    argument.require("logs_follow", meaning, "follow", text)
    if roles.stamp is not None:
        text = f"all({ghosts.match}({q.log}, log) {q.loop} for log in {ghosts.written}.values())"
        meaning = "the log of a replica matches that of every round"
        argument.derive("logs_match_round_logs", meaning, "matching", text, "match follow")
    elif roles.replicas.synced:
        _add_statuses(argument)
    for name, type_ in roles.replicas.fields.items():
        if is_like(type_, ghosts.count_type):
            text = f"all(q.{name} == len({q.log}) {q.loop})"
            argument.offer(f"{name} is the length", f"{name} is the length of the log", "follow recorded", text)


def _add_statuses(argument: Argument) -> None:
    """Add what each status of a replica says about the round of its log."""
    roles, q = argument.roles, argument.ghosts.q
    cases = []
    if roles.is_symmetric and roles.is_voted:
        cases.append(Carrier("candidate", f"{q.loop} if {q.pending}", ()))
    for name, type_ in roles.replicas.fields.items():
        if isinstance(type_, ir.Bool | ir.EnumT):
            cases += argument.carriers.of_field(q.loop, Part(f"q.{name}", type_, name))
    for case in cases:
        if case.loops in (f"{q.loop} if {q.leads}", f"{q.loop} if {q.pending}") and case.parts:
            continue
        who = f"replica{case.case}" if case.parts else case.title
        for test, words in (("<", "an earlier"), ("==", "its present")):
            text = case.always(f"{q.synced} {test} {q.round}")
            if argument.offer(f"{who} has {words} log", f"the log of a {who} is from {words} round", "follow", text):
                break


def _add_stamps(argument: Argument, stamp: str) -> None:
    """Add log matching, for items that carry the round in which they were written."""
    ghosts = argument.ghosts
    items = f"for t, log in {ghosts.written}.items() for i, item in enumerate(log)"
    text = f"all(item{stamp} < t if i < {ghosts.base}[t] else item{stamp} == t {items})"
    meaning = "a leader inherits items of earlier rounds, and adds items of its own"
    argument.require("stamps_are_ordered", meaning, "order", text)
    text = f"all({ghosts.base}[item{stamp}] <= i < len({ghosts.written}[item{stamp}]) {items})"
    meaning = "the leader of an item's round wrote at its position"
    argument.require("stamps_were_written", meaning, "stamps", text)
    logs = f"{ghosts.written}.values()"
    text = f"all({ghosts.match}(one, other) for one in {logs} for other in {logs})"
    meaning = "two logs are equal up to each position where their items are of one round"
    argument.require("round_logs_match", meaning, "match", text)
    text = f"all({ghosts.agree}(log, {ghosts.written}[item{stamp}], i + 1) {items})"
    meaning = "a log agrees with that of an item's round up to that item"
    argument.derive("stamps_determine_prefixes", meaning, "prefixes", text, "order stamps match")


def find_contents(argument: Argument, carrier: Carrier) -> Iterator[Content]:
    """Yield the parts that are items, or that an item has beside its round."""
    item, round_type = argument.ghosts.log_type.item, argument.ghosts.round_type
    if item != round_type:
        yield from (Content(part, f"{{0}} == {part.text}") for part in carrier.like(item))
    for selector, type_ in item_parts(item):
        if selector and not is_like(type_, round_type):
            yield from (Content(part, f"{{0}}{selector} == {part.text}") for part in carrier.like(type_))


def reported_round(argument: Argument, log: Part, rounds: list[Part]) -> list[str]:
    """Return the possible sources of the round whose leader wrote a reported log."""
    if argument.roles.stamp is not None:
        return [f"{argument.ghosts.last_stamp}(tuple({log.text}))"]
    return [part.text for part in rounds]


@dataclass(frozen=True)
class MessageCopies:
    """The lemmas about the items and logs in one message."""

    argument: Argument
    message: Message

    @property
    def _written(self) -> str:
        return f"{self.argument.ghosts.written}[{self.message.round}]"

    @property
    def _counts(self) -> list[Part]:
        return self.message.carrier.like(self.argument.ghosts.count_type)

    def _offer(self, part: Part, name: str, meaning: str, *claims: str, groups: str = "copy", uses: str = "") -> bool:
        carrier = self.message.carrier
        variants = map(carrier.always, claims)
        meaning = f"{part.title}{carrier.case} {meaning}"
        return self.argument.offer(f"{part.title} {name}", meaning, groups, *variants, uses=uses)

    def _doubt(self, part: Part, meaning: str) -> None:
        self.argument.doubts.append(f"{part.title}{self.message.carrier.case} is not {meaning}")

    def add_report(self) -> Copy:
        """Add that each log in a vote is from an earlier round."""
        ghosts, message = self.argument.ghosts, self.message
        explained: list[Part] = []
        for log in message.carrier.like(ghosts.log_type):
            claims = []
            for last in reported_round(self.argument, log, list(message.other_rounds)):
                follows = f"{ghosts.follows}(tuple({log.text}), {last})"
                claims += [f"{last} < {message.round} and {follows}", f"{last} <= {message.round} and {follows}"]
            if not self._offer(log, "follows", "is a prefix of an earlier leader's log", *claims, groups=_REPORT):
                self._doubt(log, "a prefix of an earlier leader's log")
            explained += self._add_summaries(log)
        return Copy(tuple(explained))

    def _add_summaries(self, log: Part) -> list[Part]:
        """Add the fields that repeat the length or the last round of a log, and return the former."""
        if self.argument.roles.stamp is not None:
            for last in self.message.other_rounds:
                claim = f"{last.text} == {self.argument.ghosts.last_stamp}(tuple({log.text}))"
                self._offer(last, "is the last", f"is the round of the last item in {log.title}", claim, groups=_REPORT)
        lengths = []
        for count in self._counts:
            claim = f"{count.text} == len({log.text})"
            if self._offer(count, "is the length", f"is the length of {log.title}", claim, groups=_REPORT):
                lengths.append(count)
        return lengths

    def add_copy(self) -> Copy:
        """Add where the log or item in a message lies in the log of its round."""
        carrier = self.message.carrier
        logs, contents = carrier.like(self.argument.ghosts.log_type), list(find_contents(self.argument, carrier))
        if logs:
            copy = self._add_segment(logs[0]) or self._add_whole_log(logs[0])
        elif contents:
            copy = self._add_item(contents[0])
        else:
            return self._add_probe()
        if copy.start:
            self._add_predecessor(copy.start, copy.explained[0])
        return copy

    def _add_whole_log(self, log: Part) -> Copy:
        ghosts, round_ = self.argument.ghosts, self.message.round
        claims = [f"{ghosts.follows}(tuple({log.text}), {round_})"]
        if self.argument.roles.stamp is not None:
            claims.insert(0, f"{claims[0]} and {ghosts.base}[{round_}] < len({log.text})")
        if not self._offer(log, "follows", "is a prefix of its leader's log", *claims, groups="copy whole"):
            self._doubt(log, "a part of its leader's log")
            return Copy()
        return Copy(tuple(self._add_summaries(log)), end=f"len({log.text})")

    def _add_segment(self, log: Part) -> Copy | None:
        for count in self._counts:
            for start in (count.text, f"{count.text} - 1", f"{count.text} - len({log.text})"):
                if self.argument.holds(self.message.carrier.always(f"{start} == 0")):
                    continue  # a whole log
                end = f"{start} + len({log.text})"
                is_copy = f"all(item == {self._written}[{start} + i] for i, item in enumerate({log.text}))"
                claim = f"0 <= {start} and {end} <= len({self._written}) and {is_copy}"
                if self._offer(log, "were written", f"is the part of its leader's log at {count.title}", claim):
                    return Copy((count,), start, end)
        return None

    def _add_item(self, content: Content) -> Copy:
        stamp = self.argument.roles.stamp
        for count, shift in itertools.product(self._counts, ("", " - 1")):
            position = count.text + shift
            item = f"{self._written}[{position}]"
            claims = [f"0 <= {position} < len({self._written}) and {content.form.format(item)}"]
            if stamp and content.part.type != self.argument.ghosts.log_type.item:  # the receiver builds the item
                rounds = [self.message.round, *(part.text for part in self.message.other_rounds)]
                claims = [f"{claims[0]} and {item}{stamp} == {round_}" for round_ in rounds] + claims
            if self._offer(content.part, "was written", f"is in its leader's log at {count.title}", *claims):
                return Copy((count,), position, f"{position} + 1")
        if self._counts:
            self._doubt(content.part, "in its leader's log at a position that the message names")
        return Copy()

    def _add_probe(self) -> Copy:
        """Add the meaning of a position that comes without items, as in a heartbeat."""
        for count in self._counts:
            if self._add_predecessor(count.text, count):
                return Copy((count,), count.text, count.text)
        return Copy()

    def _add_predecessor(self, start: str, count: Part) -> bool:
        stamp = self.argument.roles.stamp
        if stamp is None:
            return False
        for previous in self.message.other_rounds:
            is_previous = f"{start} <= len({self._written}) and {self._written}[{start} - 1]{stamp} == {previous.text}"
            meaning = f"is the round of the leader's item before {count.title}"
            if self._offer(previous, "precedes", meaning, f"({start} <= 0 or ({is_previous}))", uses="copy"):
                return True
        return False
