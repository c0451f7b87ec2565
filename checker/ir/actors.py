"""Find who acts in the steps of a protocol that keeps its servers in shared fields, as a translation from TLA+ does.

    term: Map[Server, Term] = shared(every(0))     # each server has a part of this field
    mail: frozenset[Vote] = shared(frozenset())    # a mailbox

    @action
    def on_vote(self, m: Vote) -> None:            # `m.dest` acts, and `m.source` is its peer
        require(m in self.mail and m.term == self.term[m.dest])

Random walks then treat these members as they treat processes. Nothing here changes which steps exist, so an error in
either direction only makes some runs rarer.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import NamedTuple

from ...models.language.fields import StorageClass
from ...models.language.memo import once_per_check
from . import expressions as e
from .callgraph import fields_written, reachable_functions
from .fits import parts
from .program import Field, Function, Program
from .quorums import majority_groups
from .statements import Assign, Require, ToField
from .type_bounds import names_in_bounds, operators_in, walk_types
from .types import BagT, DictT, Int, MapT, OptionalT, RecordT, SeqT, SetT, SymbolT, TupleT, Type, UnionT
from .unions import variants
from .value_flow import Value, ValueFlow, flow_of
from .walk import walk

Group = SymbolT | Int
"""The type of the members that can act: symbols, or the numbers of a range."""


class Party(NamedTuple):
    """A member that takes part in a step: an argument or, with an `item`, that field of an argument."""

    group: Group
    parameter: str
    item: str | None = None


class Contact(Enum):
    """The relation of an action to a second member, its peer."""

    NONE = auto()
    """It has no peer."""
    EVENT = auto()
    """It uses up a budget, as a fault or a client's request does. It follows from no other step."""
    SEND = auto()
    """It only uses the state of the actor, as `request_vote(i, j)` does."""
    MEETING = auto()
    """It uses the state of both, as in a specification without messages."""
    DELIVERY = auto()
    """It needs a message."""


class Participants(NamedTuple):
    """The `parties` of an action, from the one whose state it uses most. The first acts, and the second is its peer."""

    parties: tuple[Party, ...]
    contact: Contact


@dataclass(frozen=True)
class Actors:
    """The `groups` whose members act, and the shared fields that belong to them or that carry their messages.

    `owned` has the group of each field with a part for each member. `actions` lacks those in which nobody acts, such as
    the loss of a message.
    """

    groups: tuple[Group, ...]
    owned: Mapping[str, Group]
    mailboxes: frozenset[str]
    actions: Mapping[str, Participants]

    @property
    def sizes(self) -> list[str]:
        """The parameters that give the numbers of members."""
        return sorted({name for group in self.groups for name in size_names(group)})


_NO_ACTORS = Actors((), {}, frozenset(), {})


@once_per_check
def find_actors(program: Program) -> Actors:
    """Return the members that act in the protocol's own actions. A model that only has processes has none."""
    if not program.actions:
        return _NO_ACTORS
    written = fields_written(program, *(program.functions[action] for action in program.actions))
    fields = [field for field in program.shared if field.keeping is not StorageClass.GHOST and field.name in written]
    majorities = majority_groups(program)
    named = {action: list(_list_parties(program, action)) for action in program.actions}
    mentioned = dict.fromkeys(party.group for parties in named.values() for party in parties)
    voters = [group for group in mentioned if size_names(group) & majorities]
    counters = _find_counters(program)
    possible = [group for group in mentioned if group in voters or group not in counters]

    # A value that is only a key, as in `acked: Map[Value, bool]`, never acts: the server beside it is used more.
    flow = flow_of(program)
    keyed = _find_owned(fields, possible, voters).keys() - _find_mailboxes(fields, possible)
    uses = {action: _count_uses(program, flow, action, named[action], keyed) for action in program.actions}
    leading = {counts.most_common(1)[0][0].group for counts in uses.values() if counts}
    if program.clusters and not voters:  # Beside processes, such an action mostly stands for a client or a learner.
        return _NO_ACTORS
    groups = tuple(group for group in possible if group in voters or group in leading)

    mailboxes = _find_mailboxes(fields, groups)
    owned = {name: group for name, group in _find_owned(fields, groups, voters).items() if name not in mailboxes}
    actions = {}
    for action, counts in uses.items():
        parties = [party for party in named[action] if party.group in groups]
        if not any(counts[party] or party.item is None for party in parties):
            continue
        parties.sort(key=lambda party: (-counts[party], party.item is not None))
        if _spends_budget(program, action):
            contact = Contact.EVENT
        elif len(parties) == 1:
            contact = Contact.NONE
        elif _needs_message(program, flow, action, mailboxes, owned):
            contact = Contact.DELIVERY
        else:
            contact = Contact.MEETING if counts[parties[1]] else Contact.SEND
        actions[action] = Participants(tuple(parties), contact)
    return Actors(groups, owned, mailboxes, actions) if actions else _NO_ACTORS


def member_field_types(program: Program) -> Iterator[Type]:
    """Yield the types that the fields of a process would have: of each member's part of a field, or of its items."""
    owned = find_actors(program).owned
    for field in program.shared:
        if field.name in owned:
            part = parts(field.type)[-1]
            if isinstance(field.type, DictT):
                part = parts(part)[0]
            yield from part.items if isinstance(part, RecordT) else (part,)


def size_names(group: Group) -> set[str]:
    """Return the parameters on which the number of members depends."""
    return names_in_bounds([group.cls.size if isinstance(group, SymbolT) else group.hi])


def _list_parties(program: Program, action: str) -> Iterator[Party]:
    """Yield the symbols and numbers among the arguments of an action, and among the fields of those."""
    for parameter in program.functions[action].parameters:
        items: list[tuple[str | None, Type]] = [(None, parameter.type)]
        if isinstance(parameter.type, RecordT | UnionT):
            records = variants(parameter.type)
            items = [item for record in records for item in zip(record.names, record.items, strict=True)]
        for item, type_ in dict.fromkeys(items):
            if isinstance(type_, SymbolT) or (isinstance(type_, Int) and None not in (type_.lo, type_.hi)):
                yield Party(type_, parameter.name, item)


def _spends_budget(program: Program, action: str) -> bool:
    """Return whether an action always steps a number that belongs to no member, such as `self.timeouts += 1`."""
    for statement in program.functions[action].body:
        if isinstance(statement, Assign):
            for target, value in zip(statement.targets, statement.values, strict=True):
                is_stepped = operators_in(value) & {e.ArithmeticOp.ADD, e.ArithmeticOp.SUBTRACT}
                if isinstance(target, ToField) and isinstance(target.type, Int) and is_stepped:
                    return True
    return False


def _needs_message(
    program: Program, flow: ValueFlow, action: str, mailboxes: Collection[str], owned: Collection[str]
) -> bool:
    """Return whether a guard reads a mailbox, other than to send a message only once or only if there is room."""
    if not fields_written(program, program.functions[action]).intersection(owned):
        return False
    for function in reachable_functions(program, action):
        for guard in (node.condition for node in walk(function) if isinstance(node, Require)):
            if isinstance(guard, e.Not) and isinstance(guard.value, e.Contains):
                continue
            if any(isinstance(node, e.ReadField) and node.name in mailboxes for node in _expand(flow, function, guard)):
                return True
    return False


def _expand(flow: ValueFlow, function: Function, expr: e.Expr) -> Iterator[e.Expr]:
    return (part.expr for part in flow.expand(Value(function.name, expr)))


def _find_counters(program: Program) -> set[Type]:
    """Return the ranges that steps put in order, as they do rounds and positions. Their values are no members."""
    orders = (node for node in walk(*reachable_functions(program, *program.actions)) if isinstance(node, e.Order))
    compared = walk_types(side.type for order in orders for side in (order.left, order.right))
    return {type_ for type_ in compared if isinstance(type_, Int)}


def _find_owned(fields: Collection[Field], groups: Collection[Group], voters: Collection[Group]) -> dict[str, Group]:
    """Return the maps with members as keys, and the lists with an item for each numbered voter."""
    owned: dict[str, Group] = {}
    for field in fields:
        for group in groups:
            is_map = isinstance(field.type, MapT) and _first_key(field.type) == group
            is_list = isinstance(field.type, SeqT) and names_in_bounds([field.type.most]) == size_names(group)
            if is_map or (is_list and isinstance(group, Int) and group in voters):
                owned[field.name] = group
    return owned


def _first_key(type_: MapT) -> Type:
    return type_.key.items[0] if isinstance(type_.key, TupleT) and type_.key.items else type_.key


def _find_mailboxes(fields: Collection[Field], groups: Collection[Group]) -> frozenset[str]:
    return frozenset(field.name for field in fields if _is_mailbox(field.type, groups))


def _is_mailbox(type_: Type, groups: Collection[Group]) -> bool:
    """Return whether a field is one pool of messages, an inbox for each member, or a channel for each pair."""
    keys = 0
    while isinstance(type_, MapT) and (members := _count_members(type_.key, groups)):
        keys += members
        type_ = type_.value.item if isinstance(type_.value, OptionalT) else type_.value
    if not isinstance(type_, SetT | SeqT | BagT | DictT) and not (keys == 0 and isinstance(type_, MapT)):
        return False
    item = parts(type_)[0]
    records = variants(item)
    names_member = any(part in groups for record in records for part in record.items)
    if keys == 0:
        return names_member or isinstance(item, UnionT)
    if keys == 1:
        # A set of replies of one class is what a server has collected, and a log has no sender in its entries.
        return names_member and (isinstance(item, UnionT) or isinstance(type_, SeqT))
    return bool(records)


def _count_members(key: Type, groups: Collection[Group]) -> int:
    """Return the number of members in a key that consists of nothing else, or 0."""
    items = key.items if isinstance(key, TupleT) else (key,)
    return len(items) if all(item in groups for item in items) else 0


def _count_uses(
    program: Program, flow: ValueFlow, action: str, parties: Collection[Party], fields: Collection[str]
) -> Counter[Party]:
    """Count the places at which an action and its helpers read or write the part of a field that belongs to a party."""
    functions = list(reachable_functions(program, action))
    by_name = {(party.parameter, party.item): party for party in parties}

    def arguments_in(value: Value) -> Iterator[str]:
        for origin in flow.origins([value]):
            if isinstance(origin.expr, e.Recast):
                yield from arguments_in(Value(origin.function, origin.expr.value))
            elif origin.function == action and isinstance(origin.expr, e.Local):
                yield origin.expr.name

    uses = Counter[Party]()
    for function in functions:
        for key in (key for node in walk(function) for key in _list_keys(node, fields)):
            names: list[tuple[str, str | None]] = [(name, None) for name in arguments_in(Value(function.name, key))]
            for origin in flow.origins([Value(function.name, key)]):
                if isinstance(origin.expr, e.RecordItem):
                    records = arguments_in(Value(origin.function, origin.expr.value))
                    names += ((name, origin.expr.name) for name in records)
            uses.update(by_name[name] for name in dict.fromkeys(names) if name in by_name)
    return uses


def _list_keys(node: object, fields: Collection[str]) -> Iterator[e.Expr]:
    """Yield the members whose part of one of these fields a node reads or replaces."""
    keys: tuple[e.Expr, ...] = ()
    match node:
        case e.MapItem(value=e.ReadField(name=name), key=key) | e.SeqItem(value=e.ReadField(name=name), index=key):
            keys = (key,) if name in fields else ()
        case e.MapUpdate(value=e.ReadField(name=name), entries=e.MakeMap(keys=replaced)) if name in fields:
            keys = replaced
    for key in keys:
        yield key.items[0] if isinstance(key, e.MakeTuple) else key
