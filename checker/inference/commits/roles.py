"""Find the fields that hold a replica's log and round, and the conditions under which it leads.

- The *log* is a list that grows within a round.
- The *round* is the greatest number of a process that never falls.
- A *leader* meets a condition that at most one process meets in a round, and under which it only extends its log.
- A *candidate* meets the condition from which a process comes to lead in the same round. Without such a condition,
  rounds are granted.
- The *round of the log* is another number that equals the round in leaders, or else the round in the last item, or else
  the round.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from random import Random
from typing import Any, NamedTuple

from ....models.language import Protocol, rank
from ... import ir
from ...ir.callgraph import fields_read, messages_read
from ...ir.timers import declared
from ..grammar import Grammar, is_comparable, types_in
from ..samples import Sampler, enlarged
from ..terms import Term

ROLE_STEPS = 700
"""The number of sampled steps from which roles are read."""

MESSAGE_ROOM = 15
"""The extra network capacity for sampling, so that a walk can finish several elections."""

NEVER = "False"
"""The condition that no process meets."""


@dataclass(frozen=True)
class Party:
    """A cluster whose processes have a log and a round."""

    cluster: ir.ClusterOf
    fields: Mapping[str, ir.Type]
    log: str
    log_type: ir.SeqT
    round: str
    round_type: ir.Int
    synced: str = ""
    """The field with the round whose leader wrote the log, if there is one."""

    @property
    def cls(self) -> type:
        """The class of the processes."""
        return self.cluster.process.classes[0]


@dataclass(frozen=True)
class Roles:
    """The parts that a model's fields play. In a condition, `{0}` stands for the process."""

    leaders: Party
    replicas: Party
    leads: str
    pending: str
    """The condition that a process may still come to lead its present round. It is `NEVER` if rounds are granted."""
    owner: str
    """The condition that the identity `{0}` is the only one that may lead round `{1}`, if the model has such a rule."""
    stamp: str | None
    """The selector of the round in an item, such as `.term`, if logs are ranked by their last item."""
    first_round: int
    starts_led: bool
    """Whether a process leads in an initial state."""
    writes_on_winning: bool
    """Whether a new leader appends a stamped item in the step in which it wins, such as Raft's no-op."""

    @property
    def is_voted(self) -> bool:
        """Whether a leader needs votes."""
        return self.pending != NEVER

    @property
    def is_symmetric(self) -> bool:
        """Whether the leaders are replicas too."""
        return self.leaders.cluster == self.replicas.cluster

    def describe(self) -> str:
        """Return the roles in the model's words."""
        replica, leader = self.replicas.cls.__name__, self.leaders.cls.__name__
        phrases = [f"log {replica}.{self.replicas.log}", f"round {replica}.{self.replicas.round}"]
        if self.replicas.synced:
            phrases.append(f"round of the log {replica}.{self.replicas.synced}")
        elif self.stamp is not None:
            phrases.append(f"round of the log {replica}.{self.replicas.log}[-1]{self.stamp}")
        phrases.append(f"leader if {self.leads.format(leader)}")
        if self.is_voted:
            phrases.append(f"candidate if {self.pending.format(leader)}")
        return "; ".join(phrases)


def reads_commits(program: ir.Program, goals: Sequence[str]) -> bool:
    """Return whether the goals read a position or an item of a list from outside that list, as commit safety does."""
    functions = [program.functions[goal.function] for goal in program.properties if goal.name in goals]
    read = fields_read(program, *functions)
    own_fields = [field for process in program.processes for field in process.fields]
    handled = {handler.message.cls: handler.message for process in program.processes for handler in process.handlers}
    sources = [(field.name, field.type) for field in (*program.shared, *own_fields) if field.name in read]
    for function in functions:
        classes = messages_read(program, function, ir.Sent, ir.UnderWay)
        sources += [("", message) for cls, message in handled.items() if cls in classes]
    for log in own_fields:
        if not isinstance(log.type, ir.SeqT):
            continue
        wanted = [ir.Int(0, log.type.most), log.type.item]
        wanted += [part for part in types_in(log.type.item) if isinstance(part, ir.SymbolT)]
        parts = (part for name, type_ in sources if name != log.name for part in types_in(type_))
        if any(is_comparable(part, type_) for part, type_ in itertools.product(parts, wanted)):
            return True
    return False


def find_roles(protocol: Protocol, grammar: Grammar, seed: int) -> Iterator[Roles]:
    """Yield the roles that samples allow, the most likely first."""
    program = grammar.program
    logs = [field.name for cls in program.processes for field in cls.fields if isinstance(field.type, ir.SeqT)]
    sampler = Sampler(enlarged(protocol, grammar.context, 2, MESSAGE_ROOM), Random(seed), logs)
    sampler.states(ROLE_STEPS)
    clusters = [_ClusterSamples(grammar, cluster, sampler) for cluster in program.clusters]
    for leaders in clusters:
        for party in leaders.parties():
            for condition in leaders.leading_conditions(party):
                if roles := _complete_roles(leaders, party, condition, clusters):
                    yield roles


class _Condition(NamedTuple):
    """A condition on a process, as source and as a function."""

    form: str
    test: Callable[[Any], bool]


@dataclass(frozen=True)
class _ClusterSamples:
    """The sampled states and steps of one cluster's processes."""

    grammar: Grammar
    cluster: ir.ClusterOf
    sampler: Sampler

    @cached_property
    def fields(self) -> dict[str, ir.Type]:
        process = next(cls for cls in self.grammar.program.processes if cls.type == self.cluster.process)
        return {field.name: field.type for field in declared(process.fields)}

    @cached_property
    def _members(self) -> dict[Any, list[Any]]:
        states = (*self.sampler.initial, *self.sampler.parents)
        return {state: list(getattr(self.sampler.view(state).protocol, self.cluster.name)) for state in states}

    @cached_property
    def initial(self) -> list[Any]:
        return [process for state in self.sampler.initial for process in self._members[state]]

    @cached_property
    def processes(self) -> list[Any]:
        return [process for members in self._members.values() for process in members]

    @cached_property
    def steps(self) -> list[tuple[Any, Any]]:
        """A process before and after each step that changed it."""
        steps = []
        for state, parent in self.sampler.parents.items():
            pairs = zip(self._members[parent], self._members[state], strict=True)
            steps += [(before, after) for before, after in pairs if before is not after]
        return steps

    def rising_numbers(self, log_type: ir.SeqT) -> list[tuple[str, ir.Int]]:
        """Return the fields that never fall and are no positions in a log, the greatest first."""
        rising = []
        for name, type_ in self.fields.items():
            if not isinstance(type_, ir.Int) or is_comparable(type_, ir.Int(0, log_type.most)):
                continue
            if all(getattr(before, name) <= getattr(after, name) for before, after in self.steps):
                rising.append((name, type_))
        return sorted(rising, key=lambda field: -sum(getattr(process, field[0]) for process in self.processes))

    def parties(self) -> Iterator[Party]:
        """Yield each list that grows within a round, with the greatest rising number as that round."""
        for log, log_type in self.fields.items():
            if isinstance(log_type, ir.SeqT) and (rising := self.rising_numbers(log_type)):
                party = Party(self.cluster, self.fields, log, log_type, *rising[0])
                if self.appends(party):
                    yield party

    def appends(self, party: Party) -> list[tuple[Any, Any]]:
        """Return the steps that lengthen a log without a change of round."""
        steps = [(before, after) for before, after in self.steps if _is_same_round(party, before, after)]
        return [step for step in steps if len(getattr(step[0], party.log)) < len(getattr(step[1], party.log))]

    def leading_conditions(self, party: Party) -> list[_Condition]:
        """Return the conditions under which one process per round extends its log, the strictest first."""
        by_members: dict[tuple[bool, ...], _Condition] = {}
        for condition in self._flag_conditions(party):
            if self._is_leading(party, condition.test):
                by_members.setdefault(tuple(map(condition.test, self.processes)), condition)
        return [by_members[members] for members in sorted(by_members, key=sum)]

    def _is_leading(self, party: Party, leads: Callable[[Any], bool]) -> bool:
        for members in self._members.values():
            rounds = [getattr(process, party.round) for process in members if leads(process)]
            if len(rounds) > len(set(rounds)):
                return False
        for before, after in self.steps:
            if leads(before) and leads(after) and _is_same_round(party, before, after):
                earlier, later = getattr(before, party.log), getattr(after, party.log)
                if later[: len(earlier)] != earlier:
                    return False
        return any(leads(before) and leads(after) for before, after in self.appends(party))

    def pending_condition(self, party: Party, leads: _Condition) -> str:
        """Return the strictest condition from which processes come to lead within a round."""
        winners = []
        for before, after in self.steps:
            if not leads.test(before) and leads.test(after) and _is_same_round(party, before, after):
                winners.append(before)
        candidates = []
        for condition in self._flag_conditions(party):
            if not winners or not all(map(condition.test, winners)):
                continue
            members = list(filter(condition.test, self.processes))
            count = sum(not leads.test(process) for process in members)
            form = condition.form if count == len(members) else f"{condition.form} and not ({leads.form})"
            # A status says more than a set that happens to be empty in the same samples.
            candidates.append((count, "{0}.id in" in condition.form, len(form), form))
        return min(candidates)[-1] if candidates else NEVER

    def owner_rule(self, party: Party) -> str:
        """Return the rule that names the only process that writes in each round, or "" if there is none."""
        if not any(isinstance(node, ir.Rank) for node in ir.walk(*self.grammar.program.functions.values())):
            return ""
        writers = list(self._first_writers(party))
        size, rank_name = len(next(iter(self._members.values()))), self.grammar.names.name(rank)
        for shifted in ("{1}", *(f"({{1}} + {shift})" for shift in range(1, size))):
            rule = f"{shifted} % {size} == {rank_name}({{0}})"
            if writers and all(map(self._condition(_owns_its_round(rule, party)).test, writers)):
                return rule
        return ""

    def _first_writers(self, party: Party) -> Iterator[Any]:
        """Yield the processes that a step has given a longer log than any other has had in their round."""

        def position(process: Any) -> tuple[int, int]:
            return getattr(process, party.round), len(getattr(process, party.log))

        for state, parent in self.sampler.parents.items():
            for before, after in zip(self._members[parent], self._members[state], strict=True):
                round_, length = position(after)
                if position(before) == (round_, length - 1):
                    earlier = (position(old) for past in self.sampler.path_to(parent) for old in self._members[past])
                    if not any(old_round == round_ and old_length >= length for old_round, old_length in earlier):
                        yield after

    def _flag_conditions(self, party: Party) -> Iterator[_Condition]:
        """Yield each test of one field, alone and together with the rule for the owner of a round."""
        forms = [form for name, type_ in self.fields.items() for form in self._tests(f"{{0}}.{name}", type_)]
        yield from map(self._condition, forms)
        if rule := self.owner_rule(party):
            yield from (self._condition(f"{form} and {_owns_its_round(rule, party)}") for form in forms)

    def _tests(self, field: str, type_: ir.Type) -> Iterator[str]:
        identity = ir.RefT(self.cluster.process.classes[0])
        if isinstance(type_, ir.Bool):
            yield from (field, f"not {field}")
        elif isinstance(type_, ir.EnumT):
            forms = [test.form.replace("{0}", field) for test in self.grammar.tests(Term("", type_))]
            yield from forms
            yield from (f"({one} or {other})" for one, other in itertools.combinations(forms, 2))
        elif type_ in (identity, ir.OptionalT(identity)):
            yield f"{field} == {{0}}.id"
        elif type_ == ir.SetT(identity) or (isinstance(type_, ir.DictT) and type_.key == identity):
            yield f"{{0}}.id in {field}"

    def _condition(self, form: str) -> _Condition:
        return _Condition(form, eval(f"lambda p: {form.format('p')}", self.grammar.names.values))


def _owns_its_round(rule: str, party: Party) -> str:
    return rule.format("{0}.id", f"{{0}}.{party.round}")


def _is_same_round(party: Party, before: Any, after: Any) -> bool:
    return bool(getattr(before, party.round) == getattr(after, party.round))


def _complete_roles(
    samples: _ClusterSamples, leaders: Party, leads: _Condition, clusters: Sequence[_ClusterSamples]
) -> Roles | None:
    """Return all roles, given the leaders. Return None if they have nobody to replicate to."""
    routes = samples.grammar.context.routes
    targets = {route.ends[1].cluster for route in routes if route.ends[0].cluster == leaders.cluster.name}
    if leaders.cluster.name in targets:
        writers = list(filter(leads.test, samples.processes))
        leaders = replicas = _with_synced(samples, leaders, writers)
    else:
        others = [(other, party) for other in clusters if other.cluster.name in targets for party in other.parties()]
        others = [(other, party) for other, party in others if party.log_type.item == leaders.log_type.item]
        if not others:
            return None
        other, party = others[0]
        replicas = _with_synced(other, party, [after for _, after in other.appends(party)])
    stamp = None if replicas.synced else _find_stamp(samples, leaders, leads)
    winners = [after for before, after in samples.steps if leads.test(after) and not leads.test(before)]
    return Roles(
        leaders,
        replicas,
        leads.form,
        samples.pending_condition(leaders, leads),
        samples.owner_rule(leaders),
        stamp,
        min(getattr(process, leaders.round) for process in samples.initial),
        any(map(leads.test, samples.initial)),
        stamp is not None and any(map(_ends_in_its_round(leaders, stamp), winners)),
    )


def _with_synced(samples: _ClusterSamples, party: Party, up_to_date: Sequence[Any]) -> Party:
    """Add the other rising number that equals the round in all processes whose log is `up_to_date`."""
    for name, type_ in samples.rising_numbers(party.log_type):
        if name == party.round or not is_comparable(type_, party.round_type):
            continue
        if all(getattr(process, name) == getattr(process, party.round) for process in up_to_date):
            return replace(party, synced=name)
    return party


def _find_stamp(samples: _ClusterSamples, leaders: Party, leads: _Condition) -> str | None:
    """Return the selector of the part of a new item that is its writer's round."""
    writers = [after for before, after in samples.appends(leaders) if leads.test(before) and leads.test(after)]
    for selector, type_ in item_parts(leaders.log_type.item):
        if is_comparable(type_, leaders.round_type) and all(map(_ends_in_its_round(leaders, selector), writers)):
            return selector
    return None


def _ends_in_its_round(party: Party, stamp: str) -> Callable[[Any], bool]:
    """Return the test whether the last item of a process's log is from its present round."""
    test: Callable[[Any], bool] = eval(f"lambda p: bool(p.{party.log}) and p.{party.log}[-1]{stamp} == p.{party.round}")
    return test


def item_parts(type_: ir.Type) -> list[tuple[str, ir.Type]]:
    """Return the selector and type of each part of a record or tuple. Any other value is its own only part."""
    if isinstance(type_, ir.RecordT):
        return [(f".{name}", part) for name, part in zip(type_.names, type_.items, strict=True)]
    if isinstance(type_, ir.TupleT):
        return [(f"[{number}]", part) for number, part in enumerate(type_.items)]
    return [("", type_)]
