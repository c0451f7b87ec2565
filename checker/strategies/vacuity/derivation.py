"""Read the candidate witnesses of a property off its IR.

Each field that the property reads must leave its default. If it tests `role == "leader"`, each case of `role` is a
witness too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from enum import Enum
from typing import NamedTuple

from ....models.language import Map, Place
from ....models.language.fields import StorageClass
from ....models.language.records import is_record_like, record_fields
from ... import ir
from ...ir.callgraph import fields_written, reachable_functions, walk_reachable
from ...ir.emptiness import stays_empty
from ...ir.value_flow import Value, ValueFlow
from ...semantics import State, System
from ...semantics.domains import Domain, EnumDomain, MapDomain, present_entries
from ...semantics.shape import ProcessShape, Shape


class Slot(NamedTuple):
    """The place of one field in a state. `process` is None for a field of the protocol."""

    process: int | None
    position: int
    domain: Domain
    initial: object

    def read(self, state: State) -> object:
        """Return the field's value."""
        fields = state.shared if self.process is None else state.processes[self.process]
        return fields[self.position]

    def write(self, state: State, value: object) -> State:
        """Return the state with another value in the field."""
        fields = list(state.shared if self.process is None else state.processes[self.process])
        fields[self.position] = value
        if self.process is None:
            return state.with_shared(tuple(fields))
        processes = list(state.processes)
        processes[self.process] = tuple(fields)
        return state._replace(processes=tuple(processes))


@dataclass(frozen=True)
class DerivedWitness:
    """A field that differs from its default in some process of the `clusters`, or that contains a `case` of an enum.

    A field of the protocol has no clusters.
    """

    clusters: tuple[str, ...]
    field: str
    case: Enum | None = None

    def slots(self, system: System) -> list[Slot]:
        """Return the field's place in each process."""
        shape = system.shape
        owners: list[tuple[int | None, Shape | ProcessShape]] = [(None, shape)]
        if self.clusters:
            owners = [
                (n, shape.shapes[ref.cluster]) for n, ref in enumerate(shape.refs) if ref.cluster in self.clusters
            ]
        slots = []
        for process, owner in owners:
            for position, field in enumerate(owner.fields):
                if field.name == self.field:
                    slots.append(Slot(process, position, field.domain, owner.initial[position]))
        return slots

    def is_shown_by(self, slot: Slot, value: object) -> bool:
        """Return whether this value of the field satisfies the witness."""
        if self.case is None:
            return value != slot.initial
        return contains_case(value, self.case)


def derive_witnesses(program: ir.Program, system: System, declared: ir.Property) -> list[DerivedWitness]:
    """Return a witness for each field that a property reads and, if it names a case of that field, for each case."""
    nodes = list(walk_reachable(program, *program.functions[declared.function].body))
    constants = fields_written(program, *(program.functions[name] for name in program.initial))
    literals = [node.value for node in nodes if isinstance(node, ir.Literal)]
    # A table names its keys, as the one for `role.value` does.
    literals += [tuple(literal) for literal in literals if isinstance(literal, Map)]
    cases = []
    changes = []
    for changed in dict.fromkeys(_fields_read(program, nodes)):
        slots = changed.slots(system)
        if not slots:
            continue
        if changed.field not in constants:
            changes.append(changed)
        possible = cases_of(slots[0].domain)
        named = [case for case in possible if contains_case(tuple(literals), case)]
        if named:  # `role not in ("follower", "candidate")` is about a case that it does not name
            for case in dict.fromkeys([*named, *possible]):
                cases.append(DerivedWitness(changed.clusters, changed.field, case))
    return [*cases, *changes]


def _fields_read(program: ir.Program, nodes: list[ir.Node]) -> Iterator[DerivedWitness]:
    """Yield the fields that the model declares. The engines keep others for disks and timers."""
    for node in nodes:
        if not isinstance(node, ir.ReadField):
            continue
        if isinstance(node.owner.type, ir.ProcessT):
            classes = {cls for cls in node.owner.type.classes if hasattr(cls, node.name)}
            clusters = tuple(
                cluster.name for cluster in program.clusters if classes.intersection(cluster.process.classes)
            )
            if clusters:
                yield DerivedWitness(clusters, node.name)
        elif hasattr(program.cls, node.name):
            yield DerivedWitness((), node.name)


def declared_fields(program: ir.Program, witness: DerivedWitness) -> list[ir.Field]:
    """Return the declarations of a witness's field, one for each class of process."""
    fields = list(program.shared)
    if witness.clusters:
        types = [cluster.process for cluster in program.clusters if cluster.name in witness.clusters]
        fields = [field for process in program.processes if process.type in types for field in process.fields]
    return [field for field in fields if field.name == witness.field]


def is_ghost(program: ir.Program, witness: DerivedWitness) -> bool:
    """Return whether the field of a witness is a ghost field."""
    return all(field.keeping is StorageClass.GHOST for field in declared_fields(program, witness))


def cases_of(domain: Domain) -> list[Enum]:
    """Return the members of the enums and `Literal` types within a domain."""
    if isinstance(domain, EnumDomain):
        return list(domain.values())
    return list(dict.fromkeys(case for part in value_parts(domain) for case in cases_of(part)))


def value_parts(domain: Domain) -> tuple[Domain, ...]:
    """Return the component domains, without the keys of a map, which every value has."""
    return (domain.item,) if isinstance(domain, MapDomain) else domain.parts


def contains_case(value: object, case: Enum) -> bool:
    """Return whether a frozen value is the case, or has it at any depth."""
    if isinstance(value, Map):
        return any(contains_case(item, case) for item in present_entries(value).values())
    if isinstance(value, tuple | frozenset):
        return any(contains_case(item, case) for item in value)
    if is_record_like(type(value)):
        return any(contains_case(getattr(value, name), case) for name in record_fields(type(value)))
    return isinstance(value, str | Enum) and value == case


class Assignments:
    """The lines of a program that assign each field. `idle` has the titles of the steps that no run took."""

    def __init__(self, program: ir.Program, idle: Collection[str]) -> None:
        self._program = program
        self._flow = ValueFlow(program, ())
        unused = set[str]()
        used = set[str]()
        for cluster in program.clusters:
            for process in program.processes:
                if process.type != cluster.process:
                    continue
                for name in process.steps:
                    title = f"{cluster.name}.{name.rpartition('.')[2]}"
                    if title in idle:
                        unused.add(name)
                    else:
                        used.add(name)
        unused -= used
        others = program.functions.keys() - {function.name for function in reachable_functions(program, *unused)}
        self._running = {function.name for function in reachable_functions(program, *others, *used)}

    def setters(self, witness: DerivedWitness) -> list[Value]:
        """Return the assigned values that may satisfy a witness. Those that name its case come first."""
        named = []
        others = []
        for value in self._stored(witness):
            origins = [origin.expr for origin in self._flow.origins([value])]
            if witness.case is None:
                is_default = origins and all(self._is_default(witness, origin) for origin in origins)
                if not is_default and not self._only_removes(witness, value):
                    others.append(value)
            elif any(_names(node, witness.case) for node in ir.walk(*origins)):
                named.append(value)
            elif not all(isinstance(origin, ir.Literal) for origin in origins):
                others.append(value)
        return [*named, *others]

    def list_constant_ghosts(self, witness: DerivedWitness) -> list[DerivedWitness]:
        """Return the ghost fields that no line assigns, although each function that sets a ghost witness reads them."""
        if not is_ghost(self._program, witness):
            return []
        common: set[DerivedWitness] | None = None
        for value in self.setters(witness):
            nodes = list(walk_reachable(self._program, self._program.functions[value.function]))
            read = set(_fields_read(self._program, nodes))
            common = read if common is None else common & read
        constants = [other for other in common or () if is_ghost(self._program, other) and not self.setters(other)]
        return sorted(constants, key=lambda other: other.field)

    def may_have_run(self, witness: DerivedWitness) -> bool:
        """Return whether a step that was taken has such an assignment."""
        return any(value.function in self._running for value in self.setters(witness))

    def declaration(self, witness: DerivedWitness) -> Place:
        """Return the line that declares the field."""
        return declared_fields(self._program, witness)[0].place

    def _is_default(self, witness: DerivedWitness, value: ir.Expr) -> bool:
        defaults = [field.default for field in declared_fields(self._program, witness)]
        if not isinstance(value, ir.Literal):
            return False
        return all(isinstance(default, ir.Literal) and default.value == value.value for default in defaults)

    def _only_removes(self, witness: DerivedWitness, value: Value) -> bool:
        """Return whether a field starts as an empty collection, and a value is empty for as long as the field is."""
        defaults = [Value("", field.default) for field in declared_fields(self._program, witness)]
        return all(stays_empty(self._flow, own, witness.field) for own in (*defaults, value))

    def _classes(self, witness: DerivedWitness) -> set[type]:
        chosen = (cluster for cluster in self._program.clusters if cluster.name in witness.clusters)
        return {cls for cluster in chosen for cls in cluster.process.classes}

    def _stored(self, witness: DerivedWitness) -> Iterator[Value]:
        classes = self._classes(witness)
        for (owner, name), values in self._flow.stored.items():
            if isinstance(owner, ir.ProcessT):
                is_own = not classes.isdisjoint(owner.classes)
            else:
                is_own = isinstance(owner, ir.ProtocolT) and not witness.clusters
            if is_own and name == witness.field:
                yield from values


def _names(node: ir.Node, case: Enum) -> bool:
    return isinstance(node, ir.Literal) and contains_case(node.value, case)
