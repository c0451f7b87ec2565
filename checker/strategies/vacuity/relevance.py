"""Decide by sampling whether a property can fail without the witnesses that no run has shown.

The samples are arbitrary states, and need not be reachable. A wrong answer can only add or omit a warning about a
field that indeed never changes.

An error flag never changes either, but the property is exercised by that. It differs from a premise in that nothing
excuses it: `acknowledged` is fine once `stored` has changed, and `read_stale` is fine only while a replica is idle.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from enum import Enum, auto
from functools import cached_property
from random import Random
from typing import Any

from ... import ir
from ...ir.callgraph import fields_read, reachable_functions
from ...semantics import Envelope, PropertyEvaluator, PropertyFailed, State, Step, System
from ...semantics.network import NetworkFull
from ...semantics.random_values import LONGEST, draw_value
from .derivation import DerivedWitness, Slot, is_ghost
from .lines import Reads

SAMPLES = 400
"""The states that are tried for one property."""

FLAG_SAMPLES = 60
"""The states in which one change is tried."""

CHANGE_RATES = (0.15, 0.5, 1.0)
"""The chance that a sample replaces a field. Few changes keep most properties true, and many reach rare cases."""

Reached = Sequence[tuple[Step, State]]


class _Value(Enum):
    """The value of a property in a sample."""

    TRUE = auto()
    FALSE = auto()
    ERROR = auto()


class Relevance:
    """The `witnesses` of one property that were present in the samples in which it failed, and in which it held."""

    def __init__(
        self, program: ir.Program, system: System, declared: ir.Property, witnesses: Sequence[DerivedWitness]
    ) -> None:
        self._program = program
        self._system = system
        self._declared = declared
        self._evaluator = PropertyEvaluator(system, [declared.name])
        self._slots = {witness: witness.slots(system) for witness in witnesses}
        self._random = Random(0)
        self._failing: set[frozenset[DerivedWitness]] = set()
        self._tolerated: set[DerivedWitness] = set()
        self.may_be_forbidden: set[DerivedWitness] = set()
        """The unseen witnesses that alone can break the property, but are not known to be error flags."""

    def sample(self, reached: Reached, unseen: Collection[DerivedWitness]) -> None:
        """Evaluate the property in variations of reached states, until it fails without any unseen witness."""
        own = [candidate for candidate in self._slots if candidate in unseen]
        for number in range(SAMPLES):
            # Half of the samples avoid all unseen witnesses, and the others about half of them.
            avoided = [candidate for candidate in own if number % 2 == 0 or self._random.random() < 0.5]
            step, state = self._random.choice(reached)
            present, value = self._try(step, self._vary(state, avoided), avoided)
            if value is _Value.TRUE:
                self._tolerated |= present
            elif value is _Value.FALSE:
                self._failing.add(present)
                if present.isdisjoint(own):
                    return
        for witness in own:
            if witness in self._tolerated and self._is_error_flag(witness, reached):
                self._tolerated.remove(witness)

    def fails_in_a_sample(self, reached: Reached) -> bool:
        """Return whether the property is false, or raises an error, in some variation of the reached states."""
        messages = Reads.of(self._program, self._declared).messages
        for _ in range(SAMPLES):
            step, state = self._random.choice(reached)
            for cls in sorted(messages, key=lambda cls: cls.__name__):
                for _ in range(self._random.randint(0, LONGEST)):
                    state = self._send(state, cls, {})
            _, value = self._try(step, self._vary(state, ()), ())
            if value is not _Value.TRUE:
                return True
        return False

    def forbids_statement(self, statement: ir.Stmt, reached: Reached) -> bool:
        """Return whether an assignment or a send can only mark an error."""
        if isinstance(statement, ir.Send | ir.Broadcast):
            return self._forbids_message(statement.message, reached)
        assert isinstance(statement, ir.Assign)
        for target, value in zip(statement.targets, statement.values, strict=False):
            for witness in self._slots:
                if not isinstance(target, ir.ToField) or witness.field != target.name:
                    continue
                if isinstance(value, ir.Literal):
                    is_flag = self._is_error_flag(witness, reached, [value.value])
                else:
                    is_unseen = not any(self._shows(witness, state) for _, state in reached)
                    is_flag = is_unseen and self._is_error_flag(witness, reached)
                if is_flag:
                    return True
        return False

    def _forbids_message(self, message: ir.Expr, reached: Reached) -> bool:
        if not isinstance(message.type, ir.RecordT):
            return False
        cls = message.type.cls
        fixed = dict[str, object]()
        if Reads.of(self._program, self._declared).messages != {cls}:  # another message may excuse it
            return False
        if isinstance(message, ir.Literal):
            fixed = {name: getattr(message.value, name) for name in message.type.names}
        elif isinstance(message, ir.MakeRecord):
            fields = zip(message.type.names, message.items, strict=True)
            fixed = {name: value.value for name, value in fields if isinstance(value, ir.Literal)}
        for _ in range(FLAG_SAMPLES):
            step, state = self._random.choice(reached)
            state = self._vary(state, ())
            if self._holds(step, state, state) and self._holds(step, state, self._send(state, cls, fixed)):
                return False
        return True

    def _send(self, state: State, cls: type, fixed: Mapping[str, object]) -> State:
        """Return the state with one more message of a class, whose other fields and whose ends are random."""
        system = self._system
        targets = [ref for ref in system.refs if cls in system.shape.shapes[ref.cluster].accepts]
        with suppress(IndexError, NetworkFull):
            message: Any = draw_value(system.shape.resolver.record(cls), self._random)
            source = self._random.choice(system.refs)
            target = self._random.choice(targets)
            envelope = Envelope(source, target, replace(message, **fixed))
            state = state._replace(sent=state.sent | {envelope})
            state = state._replace(network=system.network_semantics.send(state.network, [envelope]))
        return state

    def _is_error_flag(self, witness: DerivedWitness, reached: Reached, values: Sequence[object] = ()) -> bool:
        """Return whether the property forbids a witness in one process, with one of the `values` if there are any.

        A flag breaks the property alone, as in `role != "broken"`. If it is forbidden only under a further condition,
        it must be a ghost field, or a field that no step tests and whose condition is on its own process. For any
        other, the warning says that it may be a false alarm.
        """
        tried = 0
        failed = 0
        is_local = False
        is_premise = False
        for _ in range(FLAG_SAMPLES):
            slot = self._random.choice(self._slots[witness])
            with suppress(IndexError):
                value = self._random.choice(values) if values else draw_value(slot.domain, self._random)
                if not slot.domain.contains(value) or not witness.is_shown_by(slot, value):
                    continue
                step, state = self._random.choice(reached)
                if self._is_excused(step, self._vary(state, ()), slot, value):
                    is_premise = True
                tried += 1
                if self._breaks(step, state, slot, value):
                    failed += 1
                    others = [other for other in self._all_slots if other.process != slot.process]
                    is_local = is_local or self._breaks(step, _reset(state, others), slot, value)
        if not failed:
            return False
        is_private = is_ghost(self._program, witness) or (is_local and not self._is_read(witness))
        if not is_premise and (failed == tried or is_private):
            return True
        self.may_be_forbidden.add(witness)
        return False

    def _is_excused(self, step: Step, state: State, slot: Slot, value: object) -> bool:
        """Return whether the property tolerates a change only because another field has left its default."""
        if not self._holds(step, state, slot.write(state, value)):
            return False
        return any(self._breaks(step, _reset(state, [other]), slot, value) for other in self._all_slots)

    def _breaks(self, step: Step, state: State, slot: Slot, value: object) -> bool:
        changed = slot.write(state, value)
        is_kept = self._holds(step, state, changed) and self._holds(step, changed, changed)
        return not is_kept and self._holds(step, state, state)

    def _holds(self, step: Step, before: State, after: State) -> bool:
        evaluator = self._evaluator
        try:
            if evaluator.properties[0].on_step:
                return not list(evaluator.of_step(before, step, after))
            return not list(evaluator.broken(after))
        except PropertyFailed:
            return False

    def _is_constant(self, witness: DerivedWitness) -> bool:
        """Return whether a field that nothing assigns is a constant of the protocol, and so no error flag."""
        return witness.case is None and not is_ghost(self._program, witness) and self._is_read(witness)

    def _is_read(self, witness: DerivedWitness) -> bool:
        """Return whether a test in some step reads the field, which makes it a part of the protocol."""
        program = self._program
        tests = list[ir.Expr]()
        for node in ir.walk(*reachable_functions(program, *program.steps)):
            if isinstance(node, ir.If | ir.Require):
                tests.append(node.test if isinstance(node, ir.If) else node.condition)
        return witness.field in fields_read(program, *tests)

    @cached_property
    def _all_slots(self) -> list[Slot]:
        return list({(slot.process, slot.position): slot for own in self._slots.values() for slot in own}.values())

    def needed(
        self, unseen: Collection[DerivedWitness], impossible: Collection[DerivedWitness]
    ) -> list[DerivedWitness]:
        """Return unseen witnesses of which the property needs one in order to fail, or none if it is not vacuous.

        No statement can bring about an `impossible` witness, so it is missing even if it is an error flag.
        """
        # A property may name a case only to forbid it, and then fails whenever that case is present.
        harmless = self._tolerated.union(witness for witness in impossible if not self._is_constant(witness))
        missing = [witness for witness in self._slots if witness in unseen and witness in harmless]
        if not self._failing or any(present.isdisjoint(missing) for present in self._failing):
            return []
        for witness in missing:
            if all(witness in present for present in self._failing):
                return [witness]
        for witness in reversed(list(missing)):
            rest = [other for other in missing if other != witness]
            if not any(present.isdisjoint(rest) for present in self._failing):
                missing = rest
        return missing

    def _try(
        self, step: Step, state: State, avoided: Sequence[DerivedWitness]
    ) -> tuple[frozenset[DerivedWitness], _Value]:
        """Return the witnesses that a sample shows, and the property's value."""
        states = [state]
        if self._evaluator.properties[0].on_step:
            states.append(self._vary(state, avoided))
            broken = self._evaluator.of_step(state, step, states[1])
        else:
            broken = self._evaluator.broken(state)
        present = frozenset(witness for witness in self._slots if any(self._shows(witness, one) for one in states))
        try:
            return present, _Value.FALSE if list(broken) else _Value.TRUE
        except PropertyFailed:
            return present, _Value.ERROR

    def _shows(self, witness: DerivedWitness, state: State) -> bool:
        return any(witness.is_shown_by(slot, slot.read(state)) for slot in self._slots[witness])

    def _vary(self, state: State, avoided: Sequence[DerivedWitness]) -> State:
        rate = self._random.choice(CHANGE_RATES)
        for slot in self._all_slots:
            if self._random.random() >= rate:
                continue
            try:
                value = draw_value(slot.domain, self._random)
            except IndexError:  # a part of the field has no values, as the symbols of a class of size 0
                continue
            if not any(slot in self._slots[witness] and witness.is_shown_by(slot, value) for witness in avoided):
                state = slot.write(state, value)
        return state


def _reset(state: State, slots: Sequence[Slot]) -> State:
    for slot in slots:
        state = slot.write(state, slot.initial)
    return state
