"""Symbolic steps, and what all of them share: sending, domain checks, history methods and assumptions."""

from __future__ import annotations

from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

import z3

from .....models.language import Place, Ref, proof_ghosts
from .... import ir
from ....ir.callgraph import walk_reachable
from ..code.domain_checks import check_domain
from ..code.frame import Effects, Omission
from ..code.statements import run
from ..context import EncodingContext
from ..formulas import groups
from ..formulas import values as v
from ..formulas.fresh import VariableFactory
from ..formulas.logic import Formula, conj, disj, exists, forall, neg
from ..formulas.values import Value
from .symbolic_state import Fields, SymbolicState


@dataclass(frozen=True)
class Transition:
    """A symbolic step: its successor state and enabling condition.

    `failed` is the condition for a model error or failed assertion. `facts` constrain its argument variables.
    """

    state: SymbolicState
    enabled: Formula
    failed: Formula
    facts: list[Formula] = field(default_factory=list)
    weakened: tuple[Place, ...] = ()
    branches: Sequence[tuple[object, Formula]] = ()
    omitted: Mapping[Place, Omission] = field(default_factory=dict)


Take = Callable[[SymbolicState, str], Transition | None]
"""Encodes a step from a state, given a prefix for fresh variables. None means that it is never enabled."""


@dataclass(frozen=True)
class Move:
    """One disjunct of the transition relation.

    `title` matches `Step.title`. Moves with the same title differ in `about`: their process, route, forged class,
    fault or sync point.
    """

    title: str
    take: Take
    about: tuple[object, ...] = ()
    is_crash: bool = False
    is_disk_fault: bool = False

    def is_exempt_from(self, context: EncodingContext, property_: ir.Property) -> bool:
        """Return whether a property is a step invariant that does not apply to this move."""
        if property_.between_crashes and self.is_crash:
            return True
        return self.is_disk_fault and property_.name in context.step_rules


@dataclass(frozen=True)
class StepEncoder:
    """The common parts of steps. `histories` names the history methods to encode."""

    context: EncodingContext
    histories: tuple[str, ...]

    @cached_property
    def _proof_ghosts(self) -> frozenset[str]:
        return proof_ghosts(self.context.program.cls)

    def arguments(self, name: str, source: VariableFactory, prefix: str) -> list[Value]:
        """Return arbitrary arguments for a function."""
        parameters = self.context.program.functions[name].parameters
        return [source.value(p.type, f"{prefix}{name}.{p.name}") for p in parameters]

    def process(self, state: SymbolicState, ref: Ref[Any]) -> v.SymProcess:
        """Return the process whose fields a state keeps under `ref`."""
        return v.SymProcess(state, groups.identity(self.context, ref))

    def run_method(
        self, state: SymbolicState, ref: Ref[Any], name: str, arguments: Sequence[Value], effects: Effects
    ) -> SymbolicState:
        """Run a process method in a state that already reflects the delivery or fault. Its sends stay in `effects`."""
        own = state.copy_for_write(ref)
        run(own, name, self.process(own, ref), arguments, effects)
        return own

    def complete_sending(
        self, before: SymbolicState, state: SymbolicState, ref: Ref[Any], effects: Effects, source: VariableFactory
    ) -> Transition:
        """Complete a step of a process: send its messages, and go on as `complete` does."""
        # fields come first, as in the reference engine: a full network must not hide a field that leaves its range
        state = self._check_domains(before, state, effects)
        connected = state.network.disconnect(ref, effects.cut_off)
        network, cut, failed = connected.send(ref, effects.sends, effects.defined)
        effects.failed = disj(effects.failed, conj(effects.enabled, failed))
        effects.enabled = conj(effects.enabled, neg(cut))
        if state.sent is not None:
            state = replace(state, sent=state.sent.send(ref, effects.sends, effects.defined)[0])
        return self._build_transition(before, replace(state, network=network), effects, source)

    def complete(
        self, before: SymbolicState, state: SymbolicState, effects: Effects, source: VariableFactory
    ) -> Transition:
        """Complete a step: check domains, run history methods and apply assumptions."""
        return self._build_transition(before, self._check_domains(before, state, effects), effects, source)

    def _build_transition(
        self, before: SymbolicState, inside: SymbolicState, effects: Effects, source: VariableFactory
    ) -> Transition:
        if self.histories:
            inside = self._run_histories(before, inside, effects)
        for assumption in self.context.program.assumptions:
            effects.enabled = conj(effects.enabled, run(inside, assumption.function, inside, (), effects))
        enabled = conj(effects.enabled, neg(effects.failed))
        facts = [*source.known, *effects.defined]
        # A proof that omits code says nothing about its failures, and reports that.
        covers_guards = self.context.failures and not self.context.omits
        if covers_guards and effects.weakened and _can_raise(self.context.code, effects.weakened):
            effects.failed = True  # nothing is known about a guard that was left out
        return Transition(
            inside, enabled, effects.failed, facts, tuple(effects.weakened), effects.branches, effects.omitted
        )

    def _run_histories(self, before: SymbolicState, state: SymbolicState, effects: Effects) -> SymbolicState:
        own, effects.in_history = state.copy_for_write(None), True
        for name in self.histories:
            run(own, name, own, [before], effects)
        effects.in_history = False
        return self._check_domains(state, own, effects)

    def _check_domains(self, before: SymbolicState, after: SymbolicState, effects: Effects) -> SymbolicState:
        shared = self._fields(self.context.program.shared, before.shared, after.shared, effects)
        processes = {
            ref: self._fields(self.context.class_of(ref).fields, before.processes[ref], fields, effects)
            for ref, fields in after.processes.items()
        }
        effects.unknown_fields.clear()
        return replace(after, shared=shared, processes=processes)

    def check_group(self, ref: Ref[Any], old: groups.GroupFields, new: groups.GroupFields, effects: Effects) -> None:
        """Check the domains of the fields of all processes in the cluster of `ref`, which may have any size."""
        process = z3.FreshConst(z3.DeclareSort(ref.cluster), "process")
        fields, own = self.context.class_of(ref).fields, Effects()
        before = {field.name: old.read(field.name, process) for field in fields}
        self._fields(fields, before, {field.name: new.read(field.name, process) for field in fields}, own)
        effects.failed = disj(effects.failed, conj(effects.enabled, exists((process,), own.failed)))
        effects.enabled = conj(effects.enabled, forall((process,), own.enabled))

    def _fields(self, declared: tuple[ir.Field, ...], old: Fields, new: Fields, effects: Effects) -> Fields:
        if new is old:
            return new
        result = dict(new)
        for written in declared:
            if new[written.name] is not old[written.name]:
                checks = check_domain(self.context, written.type, new[written.name])
                result[written.name] = checks.value
                if written.name in self._proof_ghosts:  # pruning would hide a step of the model from the proof
                    checks = checks._replace(cut=False, failed=disj(checks.cut, checks.failed))
                effects.failed = disj(effects.failed, conj(effects.enabled, checks.failed))
                effects.enabled = conj(effects.enabled, neg(checks.cut))
        return result


def _can_raise(program: ir.Program, guards: Container[Place]) -> bool:
    """Return whether the guards at these places use an operation that raises for some values."""
    nodes = (node for node in ir.walk(*program.functions.values()) if node.place in guards)
    for node in walk_reachable(program, *nodes):
        match node:
            case ir.Arithmetic(right=ir.Literal(value=divisor)) if divisor:
                pass
            case ir.Arithmetic(op=ir.ArithmeticOp.DIVIDE | ir.ArithmeticOp.REMAINDER) | ir.Assert() | ir.SeqItem():
                return True
            case ir.Unwrap() | ir.OnlyOf() | ir.ExtremeOf(default=None) | ir.Zip(strict=True):
                return True
            case ir.MapItem(value=value, key=key) if not (isinstance(key.type, ir.SymbolT) and _is_stored(value)):
                return True
            case ir.Recast() | ir.MapItem(key=ir.Nth()):
                return True
            case ir.Range(step=step) if not (isinstance(step, ir.Literal) and step.value):
                return True
            case ir.Majority() | ir.ProcessAt() if len(program.clusters) > 1:
                return True
    return False


def _is_stored(value: ir.Expr) -> bool:
    """Return whether a map is part of the state, and so has every key of its type."""
    if isinstance(value, ir.MapItem | ir.RecordItem | ir.TupleItem):
        return _is_stored(value.value)
    return isinstance(value, ir.ReadField)
