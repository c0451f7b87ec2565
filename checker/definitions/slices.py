"""Separate the code of a step into the protocol and its monitor: the ghost writes and assertions that properties use.

if m.number > self.last:            # protocol, since it guards the next line
    self.last = m.number            # protocol
    if m.number in self.debited:    # monitor
        self.debited_twice = True   # monitor
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property
from typing import NamedTuple

from .. import ir
from ..ir.callgraph import walk_reachable
from ..semantics.client_history import INVOCATIONS
from .compiled import CodeEncoder, field_names, is_generated, local_name
from .events import Event, EventKind, Test, are_exclusive, as_test, list_events
from .parts import ANY_EFFECT, Part, Role, make_form, split_name


class Slice(NamedTuple):
    """The parts of a step that matter to a property, the code that decides it, and the protocol code around that."""

    parts: list[Part]
    own: list[ir.Node]
    context: list[ir.Node]


class StepCode:
    """The events of one step. `name` identifies it in parts."""

    def __init__(self, program: ir.Program, name: str, functions: Sequence[str]) -> None:
        self._program, self.name, self.functions = program, name, functions
        self.events = list_events(program, functions)
        self._positions = {id(event): number for number, event in enumerate(self.events)}
        self.effects = [event for event in self.events if _is_effect(event)]
        self._guards: tuple[Test, ...] = ()
        if not self.effects:  # its guards then decide nothing but the monitor
            guards = [(number, event) for number, event in enumerate(self.events) if event.kind is EventKind.GUARD]
            self._guards = tuple(as_test(event, number) for number, event in guards)

    @property
    def has_effects(self) -> bool:
        """Whether the step changes the protocol's state, or invokes an operation."""
        return bool(self.effects)

    @cached_property
    def _protocol(self) -> list[Event]:
        """The events that the behaviour depends on."""
        if not self.effects:
            return []
        guards = [event for event in self.events if event.kind is EventKind.GUARD]
        changes = [event for event in self.events if event.kind is EventKind.PROTOCOL]
        return self._with_locals([*changes, *guards], only_earlier=True)

    @cached_property
    def _protocol_tests(self) -> set[int]:
        return {id(test) for event in (*self._protocol, *self.effects) for test in event.tests}

    def protocol_nodes(self) -> list[ir.Node]:
        """Return the code that the behaviour depends on."""
        return [node for event in self._protocol for node in _nodes_of(event)]

    def list_deciding_nodes(self, fields: Collection[str]) -> list[ir.Node]:
        """Return the tests and the values of locals that decide the guards, the sends and the writes of some fields."""
        if not self.effects:
            return []
        effects = [event for event in self.effects if _is_about(event, fields)]
        guards = [event for event in self.events if event.kind is EventKind.GUARD]
        changes = [event for event in effects if event.kind is EventKind.PROTOCOL]
        events = self._with_locals([*changes, *guards], only_earlier=True)
        tests = [node for event in (*events, *effects) for test in event.tests for node in test.nodes]
        return [*tests, *(event.node for event in events if event.kind is EventKind.LOCAL)]

    def _with_locals(self, events: Iterable[Event], *, only_earlier: bool = False) -> list[Event]:
        """Return these events, and the assignments of the locals that they or their tests read.

        A later assignment matters only in a loop. A monitor has it all the same, so a doubt counts against an edit.
        """
        found = list(events)
        left = [event for event in self.events if event.kind is EventKind.LOCAL]
        for event in found:  # grows while it is read
            reads = [(self._locals_read(event.function, [event.node]), self.position(event))]
            reads += [
                (self._locals_read(test.function, test.nodes), test.position) for test in (*event.tests, *self._guards)
            ]
            for names, position in reads:
                used = [local for local in left if names.intersection(local.targets)]
                used = [local for local in used if not only_earlier or self.position(local) < position]
                found += used
                left = [local for local in left if not any(local is other for other in used)]
        return found

    def _locals_read(self, function: ir.Function, nodes: Sequence[ir.Node]) -> set[str]:
        names = {node.name for node in ir.walk(*nodes) if isinstance(node, ir.Local)}
        return {local_name(self._program, function, name) for name in names}

    def slice(self, chosen: Sequence[Event]) -> Slice:
        """Return the monitor that consists of these ghost writes and assertions."""
        found = Slice([], [], [])
        protocol = {id(event) for event in self._protocol}
        for event in self._with_locals(chosen):
            tests = (*event.tests, *self._guards)
            is_monitor = id(event) not in protocol
            role, subject = Role.WRITE if is_monitor else Role.CONTEXT, self._event_form(event, chosen)
            found.parts.extend(Part(role, self.name, subject, form) for form in ("", *map(self.describe_test, tests)))
            (found.own if is_monitor else found.context).append(event.node)
            for test in tests:
                (found.context if id(test) in self._protocol_tests else found.own).extend(test.nodes)
            if is_monitor:
                found.parts.extend(self._list_orders(event, subject))
        found.parts.extend(self._effect_parts)
        return found

    def find_stored_field(self, local: Event) -> Event | None:
        """Return the assignment that leaves the one value of a local in a field, as in `self.term = term`."""
        if not isinstance(local.node, ir.Assign):  # a parameter
            return None
        (target,), (value,) = local.node.targets, local.node.values
        if any(event.targets == local.targets and _value_of(event) is not value for event in self.events):
            return None
        later = [effect for effect in self.effects if self.position(effect) > self.position(local)]
        writes = [write for write in later if isinstance(write.node, ir.Assign) and not are_exclusive(local, write)]
        for store in writes:
            values = [_value_of(write) for write in writes if write.targets == store.targets]
            is_stored = all(isinstance(value, ir.Local) and value.name == target.name for value in values)
            assert isinstance(store.node, ir.Assign)
            is_same_type = ir.plain(store.node.targets[0].type) == ir.plain(target.type)
            if is_stored and is_same_type and store.function is local.function:
                return store
        return None

    def describe(self, event: Event) -> str:
        """Return the form of an event, apart from its tests and from the order of ghost writes."""
        return self._event_form(event, ())

    def _event_form(self, event: Event, chosen: Sequence[Event]) -> str:
        encoder = CodeEncoder(self._program, event.function, names_locals=True)
        targets = [encoder.refer(name) for name in event.targets if not is_generated(split_name(name)[1][-1])]
        process = getattr(event.node.targets[0], "process", None) if isinstance(event.node, ir.Assign) else None
        # The order of two writes matters if one uses the field of the other.
        used = fields_read_by(self._program, _nodes_of(event)).union(event.targets)
        earlier = [other for other in chosen if self.position(other) < self.position(event)]
        order = sum(1 for other in earlier if used.intersection(other.targets))
        return encoder.finish(targets, encoder.code((_value_of(event), process)), order)

    def position(self, event: Event) -> int:
        """Return the number of events before one."""
        return self._positions[id(event)]

    def describe_test(self, test: Test) -> str:
        """Return the form of a test."""
        encoder = CodeEncoder(self._program, test.function, names_locals=True)
        return encoder.finish(encoder.code(test.branches), test.is_negated)

    def _list_orders(self, event: Event, subject: str) -> Iterator[Part]:
        """Yield for each field that the monitor reads how many of the protocol's assignments come first."""
        reads = [([event.node], self.position(event))]
        reads += [(test.nodes, test.position) for test in event.tests if id(test) not in self._protocol_tests]
        for number, (nodes, position) in enumerate(reads):
            for field in sorted(fields_read_by(self._program, nodes)):
                writes = [self.position(effect) for effect in self.effects if field in effect.targets]
                if writes:
                    about = f"{subject} {make_form([number, len(writes)], field)}"
                    yield Part(Role.SETTING, self.name, about, str(sum(write < position for write in writes)))

    @cached_property
    def _effect_parts(self) -> list[Part]:
        parts = []
        counts = Counter((type(effect.node), effect.targets) for effect in self.effects)
        for effect in self.effects:
            kind = type(effect.node)
            subject = make_form([kind.__name__, counts[kind, effect.targets]], *effect.targets)
            parts.append(Part(Role.EFFECT, self.name, subject))
            for test in effect.tests:
                parts.append(Part(Role.EFFECT, self.name, subject, self.describe_test(test)))
                is_only_write = counts[kind, effect.targets] == 1
                if is_only_write and fields_read_by(self._program, test.nodes).intersection(effect.targets):
                    parts.append(Part(Role.EFFECT, self.name, ANY_EFFECT, self.describe_test(test)))
        return parts


def _is_effect(event: Event) -> bool:
    return event.kind is EventKind.PROTOCOL or any(split_name(name)[1][-1] == INVOCATIONS for name in event.targets)


def _is_about(effect: Event, fields: Collection[str]) -> bool:
    """Return whether an effect is anything but the protocol's assignment of another field."""
    is_assignment = effect.kind is EventKind.PROTOCOL and isinstance(effect.node, ir.Assign)
    return not is_assignment or any(split_name(name)[1][-1] in fields for name in effect.targets)


def _value_of(event: Event) -> ir.Node:
    return event.node.values[0] if isinstance(event.node, ir.Assign) else event.node


def _nodes_of(event: Event) -> list[ir.Node]:
    return [event.node, *(node for test in event.tests for node in test.nodes)]


def fields_read_by(program: ir.Program, nodes: Sequence[ir.Node]) -> set[str]:
    """Return the names of the fields that these nodes or their callees read."""
    reads = [node for node in walk_reachable(program, *nodes) if isinstance(node, ir.ReadField)]
    return {name for read in reads for name in field_names(program, read.owner.type, read.name)}
