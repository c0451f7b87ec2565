"""Copy the functions of the base into the program of the candidate change, with the candidate's names and classes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from enum import Enum
from typing import Any, NamedTuple

from .....models.language import Map, Process, Protocol, Ref, Symbol
from .....models.language.arithmetic import names_in
from .....models.language.enums import enum_members
from .....models.language.records import is_record_like, record_fields
from .... import ir
from ....definitions.compiled import CodeEncoder, member_name, owners_of
from ....definitions.parts import Renames, rename, split_name
from ....ir.callgraph import reachable_functions, walk_reachable
from ....ir.frozen import Frozen
from ....ir.type_bounds import bounds_of, names_in_bounds, walk_types

SUFFIX = "@base"
"""The end of the name of a copied function."""

_EFFECTS = ir.ToField, ir.Require, ir.Assert


class Undecided(Exception):
    """The solver cannot be asked, or has no answer. The message gives the reason."""


class Constants(NamedTuple):
    """The constants that a change has altered or removed: their old `values`, and those that were `derived`."""

    values: Mapping[str, object]
    derived: frozenset[str] = frozenset()


class Transplant:
    """The copies of the base's functions, in which a constant keeps the value that it had.

    A union that has gained classes stands for the wider one, and `added_variants` has those classes.
    """

    def __init__(self, old: ir.Program, new: ir.Program, renames: Renames, constants: Constants) -> None:
        self.old, self.new, self._renames, self._constants = old, new, renames, constants.values
        self._known_parameters = {declared.name for declared in new.parameters}
        self._known_parameters |= {cluster.name for cluster in new.clusters}
        self._known_parameters -= set(map(self._parameter, constants.derived))
        self._copies: dict[str, ir.Function] = {}
        self._owner: ir.Type | None = None
        self._records = {type_.cls: type_ for type_ in _list_types(new) if isinstance(type_, ir.RecordT)}
        self._new_classes = _list_classes(new)
        self._classes = self._match_classes()
        self._unions: dict[frozenset[type], ir.UnionT] = {}
        self.added_variants: set[type] = set()
        for before, now in self._list_declared_types():
            self._pair(before, now)

    @property
    def program(self) -> ir.Program:
        """The candidate's program with the functions that have been copied so far."""
        notices = [notice.replaced(name=self._parameter(notice.name)) for notice in self.old.notices]
        return self.new.replaced(
            functions={**self.new.functions, **self._copies}, notices=(*self.new.notices, *notices)
        )

    def copy(self, name: str) -> ir.Function:
        """Copy a function and its callees. Raises: `Undecided` if it does not fit the candidate's state."""
        copies = {}
        for function in reachable_functions(self.old, name):
            if function.name + SUFFIX not in self._copies:
                self._owner = function.owner
                copies[function.name + SUFFIX] = self._node(function).replaced(name=function.name + SUFFIX)
        self._copies |= copies
        return self._copies[name + SUFFIX]

    def require_same_values(self, type_: ir.Type) -> None:
        """Raise `Undecided` if a class in a type of the base has other values. A copy would list the candidate's."""
        for part in walk_types([type_]):
            if isinstance(part, ir.EnumT | ir.RecordT | ir.UnionT) and not self._has_same_values(part):
                raise Undecided(f"it ranges over {ir.describe(part)}, which has other values")

    def _has_same_values(self, type_: ir.Type) -> bool:
        bounds = [bound for part in walk_types([type_]) for bound in bounds_of(part)]
        if not self._constants.keys().isdisjoint(names_in_bounds(bounds)):
            return False
        return self._spell(type_, self.old) == self._spell(self.convert(type_), self.new)

    def _spell(self, type_: ir.Type, program: ir.Program) -> list[str]:
        """Return the form of the values of a type, with the candidate's names."""
        encoder = CodeEncoder(program, None)
        words = encoder.finish(encoder.domain(type_)).split()
        return [self._renames.get(word, word) for word in words] if program is self.old else words

    def _match_classes(self) -> dict[type, type]:
        """Return the candidate's class for each one of the base that it has too."""
        by_name: dict[str, list[type]] = {}
        for cls in self._new_classes:
            by_name.setdefault(cls.__name__, []).append(cls)
        classes: dict[type, type] = {}
        for cls in _list_classes(self.old):
            namesakes = by_name.get(rename(self._renames, "class", cls.__name__), [])
            if cls not in namesakes and len(namesakes) == 1:
                classes[cls] = namesakes[0]
        clusters = {cluster.name: cluster.process.classes[0] for cluster in self.new.clusters}
        for cluster in self.old.clusters:
            if own := clusters.get(self._parameter(cluster.name)):
                classes[cluster.process.classes[0]] = own
        classes[self.old.cls] = self.new.cls
        return classes

    def _list_declared_types(self) -> Iterator[tuple[ir.Type, ir.Type]]:
        """Yield the types of each field that both versions have."""
        declared = {(cluster, field.name): field for cluster, field in list_owned_fields(self.new)}
        for cluster, field in list_owned_fields(self.old):
            key = self._parameter(cluster), rename(self._renames, "field", cluster, field.name)
            if key in declared:
                yield field.type, declared[key].type

    def _pair(self, old: ir.Type, new: ir.Type) -> None:
        """Learn the unions and string types that have changed with a declaration."""
        if isinstance(old, ir.UnionT) and isinstance(new, ir.UnionT):
            own = frozenset(self._class(record.cls) for record in old.items)
            added = {record.cls for record in new.items} - own
            if added and len(own) + len(added) == len(new.items):
                self._unions.setdefault(own, new)
                self.added_variants |= added
        elif isinstance(old, ir.EnumT) and isinstance(new, ir.EnumT):
            self._classes.setdefault(old.cls, new.cls)
        elif isinstance(old, ir.RecordT) and isinstance(new, ir.RecordT):
            for name, item in zip(old.names, old.items, strict=True):
                if (own_item := new.item(self._item(old, name))) is not None:
                    self._pair(item, own_item)
        elif type(old) is type(new):
            for before, now in zip(ir.parts(old), ir.parts(new), strict=False):
                self._pair(before, now)

    def _parameter(self, name: str) -> str:
        return rename(self._renames, "parameter", name)

    def _item(self, record: ir.RecordT, name: str) -> str:
        return rename(self._renames, "item", record.cls.__name__, name)

    def _class(self, cls: type) -> Any:
        if cls not in self._classes and issubclass(cls, Process | Protocol) and cls not in self._new_classes:
            raise Undecided(f"the class {cls.__name__} is gone")
        return self._classes.get(cls, cls)

    def _bound(self, bound: ir.Bound) -> ir.Bound:
        if not isinstance(bound, str):
            return bound
        names = {name: self._parameter(name) for name in names_in(bound)}
        for name, own in names.items():
            if name in self._constants:
                names[name] = f"({self._constants[name]})"
            elif own not in self._known_parameters:
                raise Undecided(f"the bound {name} is gone")
        return re.sub(r"\w+", lambda word: names.get(word[0], word[0]), bound)

    def convert(self, type_: ir.Type) -> ir.Type:
        """Return the candidate's counterpart of a type."""
        match type_:
            case ir.Int(lo=lo, hi=hi):
                return ir.Int(self._bound(lo), self._bound(hi))
            case ir.SeqT(item=item, most=most):
                return ir.SeqT(self.convert(item), self._bound(most))
            case ir.RecordT() if self._class(type_.cls) in self._records:
                return self._records[self._class(type_.cls)]
            case ir.RecordT():  # only the base's own code uses it
                return type_.replaced(items=tuple(map(self.convert, type_.items)))
            case ir.UnionT(items=items):
                records = [record for item in items for record in ir.variants(self.convert(item))]
                return self._unions.get(frozenset(record.cls for record in records)) or ir.union_of(records)
            case ir.ProtocolT(cls=cls, members=members):
                return ir.ProtocolT(self._class(cls), tuple(map(self._parameter, members)))
        return type_.replaced(**{name: self._operand(operand) for name, operand in vars(type_).items()})

    def value(self, value: Any) -> Any:
        """Return the candidate's counterpart of a constant."""
        if isinstance(value, Enum):
            name = rename(self._renames, "member", *split_name(member_name(value))[1])
            members = [member for member in enum_members(self._class(type(value))) if member.name == name]
            if not members:
                raise Undecided(f"the value {value.name} is gone")
            if isinstance(value, int) and members[0].value != value.value:  # code may use it as a number
                raise Undecided(f"{value.name} has another number")
            return members[0]
        if isinstance(value, Symbol):
            return self._class(type(value)).nth(value.index)
        if isinstance(value, Ref):
            return Ref(self._parameter(value.cluster), value.index)
        if type(value) in (tuple, frozenset):
            return type(value)(map(self.value, value))
        if isinstance(value, Map):
            return Map({self.value(key): self.value(item) for key, item in value.items()})
        if is_record_like(type(value)):
            cls = type(value)
            names = {name: rename(self._renames, "item", cls.__name__, name) for name in record_fields(cls)}
            if self._class(cls) is cls:
                return cls(**{name: self.value(getattr(value, name)) for name in names})
            if set(names.values()) != set(record_fields(self._class(cls))):
                raise Undecided(f"{cls.__name__} has other fields")
            return self._class(cls)(**{own: self.value(getattr(value, name)) for name, own in names.items()})
        if value is None or type(value) in (bool, int):
            return value
        raise Undecided(f"it has a constant of the class {type(value).__name__}")

    def _operand(self, operand: Any) -> Any:
        if isinstance(operand, tuple):
            return tuple(map(self._operand, operand))
        if isinstance(operand, ir.Type):
            return self.convert(operand)
        if isinstance(operand, ir.Send | ir.Broadcast) and not self._has_effects(operand):
            return _omit_send(operand)  # no query looks at what a step sends, and its message may have changed
        if isinstance(operand, Frozen):
            return self._node(operand)
        return self._class(operand) if isinstance(operand, type) else operand

    def _has_effects(self, node: ir.Node) -> bool:
        return any(isinstance(inner, _EFFECTS) for inner in walk_reachable(self.old, node))

    def _node(self, node: Any) -> Any:
        if isinstance(node, ir.Literal):
            return ir.Literal(node.place, self.convert(node.type), self.value(node.value))
        if isinstance(node, ir.Parameter) and node.name in self._constants:
            return ir.Literal(node.place, self.convert(node.type), self.value(self._constants[node.name]))
        operands = {name: operand for name, operand in vars(node).items() if name != "place"}
        copy = node.replaced(**{name: self._operand(operand) for name, operand in operands.items()})
        match node:
            case ir.Parameter() if self._parameter(node.name) not in self._known_parameters:
                raise Undecided(f"the parameter {node.name} is gone, or has another rule")
            case ir.Parameter():
                return copy.replaced(name=self._parameter(node.name))
            case ir.Domain() | ir.Members() if self._has_other_processes(node.type):
                raise Undecided(f"it ranges over {ir.describe(node.type)}, which has other clusters")
            case ir.Domain(type=ir.SeqT(item=ir.EnumT(cls=cls) as item)) if not self._has_same_values(item):
                return ir.Literal(node.place, copy.type, self.value(tuple(enum_members(cls))))
            case ir.Domain():
                self.require_same_values(node.type)
            case ir.Processes():
                clusters = tuple(map(self._parameter, node.clusters))
                if not self._known_parameters.issuperset(clusters):
                    raise Undecided(f"the cluster {' or '.join(node.clusters)} is gone")
                return copy.replaced(clusters=clusters)
            case ir.Call():
                return copy.replaced(functions=tuple(name + SUFFIX for name in node.functions))
            case ir.ReadField():
                return copy.replaced(name=self._field(node.owner.type, node.name, copy.type))
            case ir.ToField():
                owner = node.process.type if node.process else self._owner
                return copy.replaced(name=self._field(owner, node.name, copy.type))
            case ir.RecordItem() if not isinstance(node.value.type, ir.SentT):
                return copy.replaced(name=self._record_item(node.value.type, node.name))
            case ir.Replace():
                return copy.replaced(names=tuple(self._record_item(node.value.type, name) for name in node.names))
            case ir.MakeRecord(type=ir.RecordT() as record):
                items = {
                    self._record_item(record, name): item for name, item in zip(record.names, copy.items, strict=True)
                }
                if items.keys() != set(copy.type.names):
                    raise Undecided(f"{record} has other fields")
                return copy.replaced(items=tuple(items[name] for name in copy.type.names))
        return copy

    def _has_other_processes(self, type_: ir.Type) -> bool:
        def list_clusters(program: ir.Program, cls: type) -> list[str]:
            return [cluster.name for cluster in program.clusters if issubclass(cluster.process.classes[0], cls)]

        for part in walk_types([type_]):
            if isinstance(part, ir.RefT):
                before = set(map(self._parameter, list_clusters(self.old, part.cls)))
                if before != set(list_clusters(self.new, self._class(part.cls))):
                    return True
        return False

    def _field(self, owner: ir.Type | None, name: str, type_: ir.Type) -> str:
        """Return the new name of a field, which must have kept its representation."""
        declared = {(cluster, field.name): field for cluster, field in list_owned_fields(self.new)}
        keys = {(self._parameter(own), rename(self._renames, "field", own, name)) for own in owners_of(self.old, owner)}
        names = {own for _, own in keys}
        if len(names) != 1 or not keys <= declared.keys():
            raise Undecided(f"the field {name} is gone")
        if any(_erase(declared[key].type) != _erase(type_) for key in keys):
            raise Undecided(f"the field {name} has another type")
        return names.pop()

    def _record_item(self, type_: ir.Type, name: str) -> str:
        """Return the new name of a field of a record or union, which must have kept its representation."""
        names = set()
        for record in ir.variants(type_):
            before = record.item(name)
            if before is None:
                continue
            (own,) = ir.variants(self.convert(record))
            own_name = self._item(record, name) if own.cls is not record.cls else name
            now = own.item(own_name)
            if now is None or _erase(now) != _erase(self.convert(before)):
                raise Undecided(f"the field {record}.{name} is gone, or has another type")
            names.add(own_name)
        if len(names) != 1:
            raise Undecided(f"the field {name} has several new names")
        return names.pop()


def _omit_send(send: ir.Send | ir.Broadcast) -> ir.If:
    """Return dead code that shows, as the send did, that the tests around it and its locals belong to the protocol."""
    place = send.place
    used = tuple(node.replaced(type=ir.NoneT()) for node in ir.walk(send) if isinstance(node, ir.Local))
    effect = ir.Disconnect(place, ir.MakeTuple(place, ir.NoneT(), used))
    return ir.If(place, ir.Literal(place, ir.Bool(), False), (effect,), ())


def list_owned_fields(program: ir.Program) -> Iterator[tuple[str, ir.Field]]:
    """Yield each field with its cluster, which is empty for one of the protocol."""
    for field in program.shared:
        yield "", field
    for process in program.processes:
        for cluster in owners_of(program, process.type):
            for field in process.fields:
                yield cluster, field


def _erase(type_: ir.Type) -> object:
    """Return what decides the representation of a type's values."""
    if isinstance(type_, ir.RecordT | ir.EnumT | ir.SymbolT):
        return type_.cls
    return type(type_), getattr(type_, "boxed", None), [_erase(part) for part in ir.parts(type_)]


def _list_types(program: ir.Program) -> list[ir.Type]:
    nodes = ir.walk(*program.functions.values(), *program.processes, *program.shared)
    types = list(dict.fromkeys(type_ for node in nodes if isinstance(type_ := getattr(node, "type", None), ir.Type)))
    seen = set(types)
    for type_ in types:  # grows while it is read
        new = [part for part in ir.parts(type_) if part not in seen]
        types += new
        seen.update(new)
    return types


def _list_classes(program: ir.Program) -> list[type]:
    """Return the classes that a program's types name, with the bases of its processes and its own."""
    classes: list[type] = [type_.cls for type_ in _list_types(program) if hasattr(type_, "cls")]
    for cls in (program.cls, *(process.type.classes[0] for process in program.processes)):
        classes += cls.__mro__
    return list(dict.fromkeys(classes))
