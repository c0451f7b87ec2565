"""Encoding of properties, and analysis of the fields that they depend on."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from .... import ir
from ....ir.callgraph import fields_read, fields_written, messages_read, walk_reachable
from ..formulas.logic import Formula, conj, neg
from ..system.symbolic_state import SymbolicState
from .frame import Effects
from .statements import run


@dataclass
class EncodedProperty:
    """A property's formula, with the axioms for its Skolem terms."""

    holds: Formula
    facts: list[Formula] = field(default_factory=list)


def encode_property(property_: ir.Property, *states: SymbolicState) -> EncodedProperty:
    """Encode an invariant on one state, or a step invariant on two. A property that raises does not hold."""
    program = states[0].context.program
    function, effects = program.functions[property_.function], Effects(memo={})
    if function.owner is None:
        value = run(states[0], property_.function, None, states, effects)
    else:
        value = run(states[0], property_.function, states[0], states[1:], effects)
    return EncodedProperty(conj(value, neg(effects.failed)), effects.defined)


@dataclass(frozen=True)
class Footprint:
    """The read set of a property: field names, message classes, and whether it reads faults or queue positions."""

    fields: frozenset[str]
    messages: frozenset[type]
    faults: bool
    positions: bool
    sent: frozenset[type]

    @staticmethod
    def of(program: ir.Program, property_: ir.Property) -> Footprint:
        """Compute the read set of a property."""
        function = program.functions[property_.function]
        sent, under_way = (messages_read(program, function, kind) for kind in (ir.Sent, ir.UnderWay))
        faults = any(isinstance(node, ir.IsDown) for node in walk_reachable(program, function))
        positions = any(isinstance(node, ir.UnderWayAfter) for node in walk_reachable(program, function))
        return Footprint(fields_read(program, function), under_way, faults, positions, sent)

    def is_same(self, one: SymbolicState, other: SymbolicState) -> bool:
        """Return whether nothing in the read set was assigned between two states."""
        if self.faults and one.faults is not other.faults:
            return False
        if self.positions and one.network is not other.network:
            return False
        if self.messages and not one.network.has_same_messages(other.network, self.messages):
            return False
        if self.sent and not (one.sent or one.network).has_same_messages(other.sent or other.network, self.sent):
            return False
        pairs = [(one.shared, other.shared), *((one.processes[r], other.processes[r]) for r in one.processes)]
        return all(a.get(name) is b.get(name) for a, b in pairs for name in self.fields)


def needed_histories(program: ir.Program, properties: Iterable[ir.Property]) -> tuple[str, ...]:
    """Return the history methods in the properties' cone of influence.

    Fields read by protocol actions count too, because an action may copy one ghost field into another. So do those
    read by the conditions of faults.
    """
    functions = program.functions
    conditions = (condition.function for condition in program.fault_conditions)
    readers = (*(declared.function for declared in properties), *program.actions, *conditions)
    wanted = fields_read(program, *(functions[name] for name in readers))
    needed: set[str] = set()
    for _ in program.histories:
        for name in program.histories:
            if name not in needed and fields_written(program, functions[name]) & wanted:
                needed.add(name)
                wanted |= fields_read(program, functions[name])
    return tuple(name for name in program.histories if name in needed)
