"""The ghost fields and helpers of the argument, and the words in which its lemmas speak of a model.

For each round they record its leader, that leader's log and the length that it started with, how much each replica has
*held*, and how much a write quorum has (*chosen*). The write quorum is a quorum if rounds are won by votes. Otherwise
it is all replicas, or those that the grant names.
"""

from __future__ import annotations

import json
import textwrap
from collections.abc import Iterator
from typing import Annotated, NamedTuple

from ....models import language
from ... import ir
from ..grammar import Grammar
from ..source import alias_of, annotation, unused_name
from .roles import Party, Roles


class Variable(NamedTuple):
    """The source of a process's roles. `leads` and `pending` have a meaning only for a leader."""

    name: str
    loop: str
    id: str
    log: str
    round: str
    synced: str
    leads: str
    pending: str


class Ghosts:
    """The members that the argument adds to a model. An attribute holds the source that reads one.

    `p` ranges over the leaders, and `q` over the replicas. `members_field` names the leader's field with the replicas
    that it must hear from, if that differs from round to round.
    """

    def __init__(self, grammar: Grammar, roles: Roles, members_field: str) -> None:
        self.roles, self.members_field = roles, members_field
        self._names, self._model_class = grammar.names, grammar.program.cls

        def member(wanted: str) -> str:
            return f"self.{unused_name(wanted, grammar.program.cls, ())}"

        self.author = member("round_author")
        self.written = member("round_log")
        self.base = member("round_base")
        self.members = member("round_members")
        self.held = member("round_held")
        self.chosen = member("round_chosen")
        self._record_written = member("record_round_log")
        self._record_held = member("record_round_held")
        self.is_write_quorum = member("is_write_quorum")
        self.is_choosable = member("is_choosable")
        self.quorum_has_held = member("quorum_has_held")
        self.agree = member("logs_agree")
        self.match = member("logs_match")
        self.follows = member("follows_round")
        self.covers = member("covers_held")
        self.last_stamp = member("last_stamp")

        self.round_type = ir.Int(0, roles.replicas.round_type.hi)
        self.count_type = ir.Int(0, roles.replicas.log_type.most)
        self.log_type = roles.replicas.log_type
        self.p = self.variable("p", roles.leaders)
        self.q = self.variable("q", roles.replicas)

    def variable(self, name: str, party: Party) -> Variable:
        """Return the roles of a variable that ranges over a party."""
        log, round_ = f"tuple({name}.{party.log})", f"{name}.{party.round}"  # a field may be a list
        if self.roles.stamp is not None:
            synced = f"{self.last_stamp}({log})"
        else:
            synced = f"{name}.{party.synced or party.round}"
        loop = f"for {name} in self.{party.cluster.name}"
        leads, pending = self.roles.leads.format(name), self.roles.pending.format(name)
        return Variable(name, loop, f"{name}.id", log, round_, synced, leads, pending)

    def is_led(self, round_: str) -> str:
        """Return the condition that a round has had a leader. That of the initial state is not recorded."""
        has_author = f"{self.author}[{round_}] is not None"
        if not self.roles.starts_led:
            return has_author
        return f"({round_} == {self.roles.first_round} or {has_author})"

    def is_author(self, process: str, round_: str) -> str:
        """Return the condition that an identity is that of a round's leader, as far as that is recorded."""
        is_recorded = f"{self.author}[{round_}] == {process}"
        if not self.roles.starts_led:
            return is_recorded
        return f"({round_} == {self.roles.first_round} or {is_recorded})"

    def source(self) -> str:
        """Return the members as the body of a class."""
        members = (*self._fields(), *self._histories(), *self._quorum_helpers(), *self._log_helpers())
        return "\n\n".join(textwrap.dedent(text).strip("\n").rstrip() for text in members)

    # The annotations

    def _word(self, name: str) -> str:
        return self._names.name(getattr(language, name), name)

    def _identity(self, party: Party) -> str:
        return annotation(ir.RefT(party.cls), self._names)

    @property
    def _round(self) -> str:
        return annotation(self.round_type, self._names)

    @property
    def _count(self) -> str:
        return annotation(self.count_type, self._names)

    @property
    def _log(self) -> str:
        item, limit = (
            annotation(self.log_type.item, self._names),
            f"{self._word('AtMost')}({json.dumps(self.log_type.most)})",
        )
        text = f"{self._names.name(Annotated, 'Annotated')}[tuple[{item}, ...], {limit}]"
        return alias_of(eval(text, self._names.values), self._names) or text

    # The members

    def _fields(self) -> Iterator[str]:
        map_, ghost, every = self._word("Map"), self._word("ghost"), self._word("every")
        leader, replica = self._identity(self.roles.leaders), self._identity(self.roles.replicas)
        by_round = [
            (self.author, f"{leader} | None", "None"),
            (self.written, self._log, "()"),
            (self.base, self._count, "0"),
            (self.chosen, self._count, "0"),
        ]
        if self.members_field:
            by_round.append((self.members, f"frozenset[{replica}]", "frozenset()"))
        lines = []
        for field, value, default in by_round:
            lines.append(f"{_name(field)}: {map_}[{self._round}, {value}] = {ghost}({every}({default}))")
        held = f"{map_}[{replica}, {map_}[{self._round}, {self._count}]]"
        lines.append(f"{_name(self.held)}: {held} = {ghost}({every}({every}(0)))")
        yield "\n".join(lines)

    def _histories(self) -> Iterator[str]:
        p, q, roles = self.p, self.q, self.roles
        leaders, replicas = roles.leaders.cluster.name, roles.replicas.cluster.name
        history, only, model = self._word("history"), self._word("only"), self._names.name(self._model_class)
        old = self.variable("old", roles.leaders)
        inherited = f"len({p.log})"
        if roles.writes_on_winning:
            inherited += f" - (1 if len({p.log}) > 0 and {p.synced} == {p.round} else 0)"
        record_members = ""
        if self.members_field:
            record_members = f"{self.members} |= {{{p.round}: frozenset(p.{self.members_field})}}"
        yield f'''
            @{history}
            def {_name(self._record_written)}(self, before: {model}) -> None:
                """Record the leader of each round, its log, and the length that it started with."""
                changed = {only}(
                    (
                        p.id
                        for old, p in zip(before.{leaders}, self.{leaders}, strict=True)
                        if ({p.leads}) != ({old.leads})
                        or {p.round} != {old.round}
                        or len({p.log}) != len({old.log})
                    ),
                    default=None,
                )
                if changed is not None:
                    old, p = before.{leaders}[changed], self.{leaders}[changed]
                    if {p.leads}:
                        {self.written} |= {{{p.round}: {p.log}}}
                        if not ({old.leads}) or {p.round} != {old.round}:
                            {self.author} |= {{{p.round}: p.id}}
                            {self.base} |= {{{p.round}: {inherited}}}
                            {record_members}
        '''
        old = self.variable("old", roles.replicas)
        yield f'''
            @{history}
            def {_name(self._record_held)}(self, before: {model}) -> None:
                """Record how much of a round's log each replica has held, and how much a write quorum has."""
                changed = {only}(
                    (
                        q.id
                        for old, q in zip(before.{replicas}, self.{replicas}, strict=True)
                        if {q.synced} != {old.synced} or len({q.log}) != len({old.log})
                    ),
                    default=None,
                )
                if changed is not None:
                    q = self.{replicas}[changed]
                    t = {q.round}
                    if {q.synced} == t:
                        {self.held} |= {{q.id: {self.held}[q.id] | {{t: len({q.log})}}}}
                        most = max(
                            {self.held}[other.id][t] if {self.quorum_has_held}(t, {self.held}[other.id][t]) else 0
                            for other in self.{replicas}
                        )
                        {self.chosen} |= {{t: max({self.chosen}[t], most)}}
        '''

    def _quorum_helpers(self) -> Iterator[str]:
        p, q = self.p, self.q
        if self.members_field:
            is_quorum = f"all(q.id in members {q.loop} if q.id in {self.members}[t])"
        elif self.roles.is_voted:
            is_quorum = f"any(p.is_quorum(members) {p.loop})"
        else:
            is_quorum = f"all(q.id in members {q.loop})"
        members = f"frozenset[{self._identity(self.roles.replicas)}]"
        yield f'''
            def {_name(self.is_write_quorum)}(self, t: {self._round}, members: {members}) -> bool:
                """Return whether these replicas suffice to commit in round t."""
                return {is_quorum}
        '''
        yield f'''
            def {_name(self.is_choosable)}(self, t: {self._round}, i: int) -> bool:
                """Return whether a write quorum has held position i in round t, or still can."""
                members = frozenset(q.id {q.loop} if {q.round} <= t or {self.held}[q.id][t] > i)
                return {self.is_write_quorum}(t, members)
        '''
        yield f'''
            def {_name(self.quorum_has_held)}(self, t: {self._round}, n: {self._count}) -> bool:
                """Return whether a write quorum has held n items in round t."""
                members = frozenset(q.id {q.loop} if {self.held}[q.id][t] >= n)
                return {self.is_write_quorum}(t, members)
        '''

    def _log_helpers(self) -> Iterator[str]:
        log, round_, stamp = self._log, self._round, self.roles.stamp
        follows = f"def {_name(self.follows)}(self, log: {log}, t: {round_}) -> bool:"
        voter = self._identity(self.roles.replicas)
        covers = f"def {_name(self.covers)}(self, last: {round_}, length: int, voter: {voter}, below: int) -> bool:"
        yield f'''
            def {_name(self.agree)}(self, one: {log}, other: {log}, n: int) -> bool:
                """Return whether two logs have the same first n items."""
                return n <= len(one) and n <= len(other) and all(one[i] == other[i] for i in range(n))
        '''
        if stamp is None:
            yield f'''
                {follows}
                    """Return whether a log is a prefix of that of round t, with all that its leader started with."""
                    return (
                        (t <= {self.roles.first_round} or {self.author}[t] is not None)
                        and {self.base}[t] <= len(log)
                        and {self.agree}(log, {self.written}[t], len(log))
                    )
            '''
            yield f'''
                {covers}
                    """Return whether a log of this round and length ranks no lower than any that a voter has held."""
                    return all(
                        t < last or (t == last and n <= length)
                        for t, n in {self.held}[voter].items()
                        if n > 0 and t < below
                    )
            '''
            return
        yield f'''
            def {_name(self.last_stamp)}(self, log: {log}) -> {round_}:
                """Return the round of the last item, or 0."""
                return log[len(log) - 1]{stamp} if len(log) > 0 else 0
        '''
        yield f'''
            {follows}
                """Return whether a log is a prefix of that of round t."""
                return len(log) == 0 or {self.agree}(log, {self.written}[t], len(log))
        '''
        # A replica may acknowledge an item of an earlier round and later lose it, so only choosable ones count.
        yield f'''
            {covers}
                """Return whether a log of this round and length ranks no lower than a voter's choosable items."""
                return all(
                    t < last or (t == last and i < length)
                    for t, log in {self.written}.items()
                    if t < below
                    for i, item in enumerate(log)
                    if item{stamp} == t and i < {self.held}[voter][t] and {self.is_choosable}(t, i)
                )
        '''
        yield f'''
            def {_name(self.match)}(self, one: {log}, other: {log}) -> bool:
                """Return whether two logs are equal up to each position where their items are of one round."""
                return all(
                    one[j] == other[j]
                    for i in range(len(one))
                    if i < len(other) and one[i]{stamp} == other[i]{stamp}
                    for j in range(i + 1)
                )
        '''


def _name(member: str) -> str:
    return member.removeprefix("self.")
