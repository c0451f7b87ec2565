"""The symbolic transition relation: actions, message deliveries, losses and faults."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ....models.language import Bag, Crash, LostDisk, Place, Ref, proof_ghosts
from ....models.language.fields import StorageClass
from ... import ir
from ...ir.callgraph import walk_reachable
from ...ir.routes import Route
from . import faults, groups, networks
from . import values as v
from .algebra import contains, equal
from .context import EncodingContext
from .domain_checks import check_domain
from .frame import Effects
from .fresh import VariableFactory
from .logic import Formula, conj, disj, neg
from .skeletons import key_set
from .statements import run
from .states import default
from .symbolic_state import Fields, SymbolicState
from .values import Value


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


@dataclass(frozen=True)
class Move:
    """One disjunct of the transition relation. `take` encodes it from a state, given a prefix for fresh variables.

    `title` matches `Step.title`. Moves with the same title differ in `about`: their process, route or fault.
    """

    title: str
    take: Callable[[SymbolicState, str], Transition | None]
    about: tuple[Ref[Any] | Route | int, ...] = ()
    is_crash: bool = False


@dataclass(frozen=True)
class TransitionRelation:
    """The moves of a program. `histories` names the history methods to encode."""

    context: EncodingContext
    histories: tuple[str, ...]

    @cached_property
    def _proof_ghosts(self) -> frozenset[str]:
        return proof_ghosts(self.context.program.cls)

    def all(self, representative: bool = False) -> Iterator[Move]:
        """Yield every move. With `representative`, yield only one of each set of symmetric moves."""
        program = self.context.program
        for name in program.actions:
            yield Move(self._short_name(name), self._protocol_action(name))
        for ref in self._actors(representative):
            yield from self._process(ref, representative)
        yield from self._losses()
        for i, fault in enumerate(program.faults):
            yield from self._faults(i, fault, representative)

    def initial(self, blank: SymbolicState) -> Iterator[Transition]:
        """Yield the transitions that choose an initial state. They run no history methods."""
        unseen = TransitionRelation(self.context, ())
        transitions = [unseen._protocol_action(name)(blank, "initial ") for name in self.context.program.initial]
        for first in transitions or [unseen._complete(blank, blank, Effects(), VariableFactory(self.context))]:
            yield replace(first, facts=[*first.facts, *self.parameter_facts])

    @cached_property
    def parameter_facts(self) -> list[Formula]:
        """The assumptions on the symbolic parameters: defaults are within their bounds, and maps keep a key."""
        context, program = self.context, self.context.program
        if not context.symbolic:
            return []
        fields = (*program.shared, *(each for ref in context.refs for each in context.class_of(ref).fields))
        facts = [neg(check_domain(context, each.type, default(context, each)).cut) for each in fields]
        for each in context.key_ranges:
            assert each.lo is not None
            assert each.hi is not None
            if context.evaluate_bound(each.lo) <= context.evaluate_bound(each.hi):
                fixed = context.bound(each.lo)
                first = context.symbolic_bound(each.lo) if fixed is None else v.constant(fixed)
                facts.append(contains(key_set(context, each), first))
        return facts

    def _short_name(self, function: str) -> str:
        return function.rpartition(".")[2]

    def _actors(self, representative: bool) -> Sequence[Ref[Any]]:
        refs = self.context.refs
        return [ref for ref in refs if not representative or self._is_representative(ref, ())]

    def _is_representative(self, ref: Ref[Any], taken: tuple[Ref[Any], ...]) -> bool:
        """Return whether `ref` is the first process of its symmetry class, apart from those in `taken`."""
        if ref.cluster in self.context.program.asymmetric:
            return True
        return all(Ref(ref.cluster, i) in taken for i in range(ref.index))

    def _protocol_action(self, name: str) -> Callable[[SymbolicState, str], Transition]:
        def take(before: SymbolicState, prefix: str) -> Transition:
            source, state = VariableFactory(self.context), before.copy_for_write(None)
            effects = Effects()
            run(state, name, state, self._arguments(name, source, prefix), effects)
            return self._complete(before, state, effects, source)

        return take

    def _arguments(self, name: str, source: VariableFactory, prefix: str) -> list[Value]:
        parameters = self.context.program.functions[name].parameters
        return [source.value(p.type, f"{prefix}{name}.{p.name}") for p in parameters]

    def _process(self, ref: Ref[Any], representative: bool) -> Iterator[Move]:
        process = self.context.class_of(ref)
        for name in process.actions:
            yield Move(f"{ref.cluster}.{self._short_name(name)}", self._action(ref, name), (ref,))
        for handler in process.handlers:
            for route in self.context.routes:
                if (route.target, route.message) != (ref, handler.message):
                    continue
                if not representative or route.source == ref or self._is_representative(route.source, (ref,)):
                    yield from self._deliveries(route, handler)

    def _action(self, ref: Ref[Any], name: str) -> Callable[[SymbolicState, str], Transition | None]:
        def take(before: SymbolicState, prefix: str) -> Transition:
            source = VariableFactory(self.context)
            arguments = self._arguments(name, source, prefix)
            up = neg(faults.is_down(before.faults, ref))
            return self._run_method(before, before, ref, name, arguments, up, source)

        return take

    def _run_method(
        self,
        before: SymbolicState,
        state: SymbolicState,
        ref: Ref[Any],
        name: str,
        arguments: list[Value],
        possible: Formula,
        source: VariableFactory,
    ) -> Transition:
        """Run a process method in a state that already reflects the delivery or fault."""
        own, effects = state.copy_for_write(ref), Effects(enabled=possible)
        run(own, name, v.SymProcess(own, groups.identity(self.context, ref)), arguments, effects)
        return self._flush_sends(before, own, ref, effects, source)

    def _flush_sends(
        self, before: SymbolicState, state: SymbolicState, ref: Ref[Any], effects: Effects, source: VariableFactory
    ) -> Transition:
        # fields come first, as in the reference engine: a full network must not hide a field that leaves its range
        state = self._check_domains(before, state, effects)
        connected = state.network.disconnect(ref, effects.cut_off)
        network, cut, failed = connected.send(ref, effects.sends, effects.defined)
        effects.failed = disj(effects.failed, conj(effects.enabled, failed))
        effects.enabled = conj(effects.enabled, neg(cut))
        return self._build_transition(before, replace(state, network=network), effects, source)

    def _deliveries(self, route: Route, handler: ir.Handler) -> Iterator[Move]:
        title = f"{route.target.cluster}.{self._short_name(handler.function)}"
        yield Move(title, self._delivery(route, handler, kept=False), (route,))
        network = self.context.program.network
        if (
            isinstance(network, Bag)
            and self.context.bound(network.duplicates) != 0
            and not (handler.keeps or networks.covers_duplicates(self.context))
        ):
            yield Move(f"{title} (duplicate)", self._delivery(route, handler, kept=True), (route,))

    def _delivery(
        self, route: Route, handler: ir.Handler, kept: bool
    ) -> Callable[[SymbolicState, str], Transition | None]:
        def take(before: SymbolicState, prefix: str) -> Transition | None:
            source, network = VariableFactory(self.context), before.network
            delivered = (network.duplicate if kept else network.deliver)(route, source, f"{prefix}{route}")
            if delivered is None:
                return None
            blocked = disj(
                faults.is_down(before.faults, route.target),
                faults.is_partitioned(before.faults, route.source, route.target),
            )
            payload, present, after = delivered
            sender, receiver, message = groups.unpack(self.context, route, payload)
            arguments = [message, sender] if handler.takes_sender else [message]
            state = before if handler.keeps else replace(before, network=after)
            possible = conj(present, neg(blocked), equal(receiver, groups.identity(self.context, route.target)))
            return self._run_method(before, state, route.target, handler.function, arguments, possible, source)

        return take

    def _losses(self) -> Iterator[Move]:
        for route in networks.lossy_routes(self.context):
            yield Move("lose", self._loss(route), (route,))

    def _loss(self, route: Route) -> Callable[[SymbolicState, str], Transition | None]:
        def take(before: SymbolicState, prefix: str) -> Transition | None:
            source = VariableFactory(self.context)
            lost = before.network.lose(route, source, f"{prefix}{route}")
            if lost is None:
                return None
            present, network = lost
            return self._complete(before, replace(before, network=network), Effects(enabled=present), source)

        return take

    def _faults(self, number: int, fault: Any, representative: bool) -> Iterator[Move]:
        if self.context.bound(fault.times) == 0:
            return
        if not isinstance(fault, Crash):
            yield Move("partition", self._partition(number), (number,))
            yield Move("heal", self._heal(number), (number,))
            return
        for ref in self.context.members(fault.of):
            if not representative or self._is_representative(ref, ()):
                yield Move(fault.title, self._crash(number, fault, ref), (number, ref), is_crash=True)

    def _crash(self, number: int, fault: Crash, ref: Ref[Any]) -> Callable[[SymbolicState, str], Transition | None]:
        def take(before: SymbolicState, prefix: str) -> Transition:
            broken = _replace_fault(before, number, faults.apply_crash(before.faults[number], ref, fault.stays_down))
            left = self._fields_after_crash(broken, ref, isinstance(fault, LostDisk))
            state = replace(broken, processes={**broken.processes, ref: left})
            source, effects = (
                VariableFactory(self.context),
                Effects(enabled=faults.can_crash(before.faults, number, ref)),
            )
            restart = self.context.class_of(ref).restart
            if restart is None or fault.stays_down:
                return self._complete(before, state, effects, source)
            return self._restart(before, state, ref, restart, effects, source)

        return take

    def _restart(
        self,
        before: SymbolicState,
        state: SymbolicState,
        ref: Ref[Any],
        restart: str,
        effects: Effects,
        source: VariableFactory,
    ) -> Transition:
        own = state.copy_for_write(ref)
        run(own, restart, v.SymProcess(own, groups.identity(self.context, ref)), [], effects)
        return self._flush_sends(before, own, ref, effects, source)

    def _fields_after_crash(self, state: SymbolicState, ref: Ref[Any], loses_disk: bool) -> Fields:
        """Return the fields after a crash, which resets volatile fields, and durable ones too if the disk is lost."""
        declared = self.context.class_of(ref).fields
        taken = (StorageClass.VOLATILE, StorageClass.DURABLE) if loses_disk else (StorageClass.VOLATILE,)
        lost = {f.name: default(self.context, f) for f in declared if f.keeping in taken}
        return {**state.processes[ref], **lost}

    def _partition(self, number: int) -> Callable[[SymbolicState, str], Transition | None]:
        def take(before: SymbolicState, prefix: str) -> Transition:
            kept, source = before.faults[number], VariableFactory(self.context)
            side = source.one_of(list(faults.bipartitions(self.context.refs)), f"{prefix}partition")
            possible = conj(faults.has_budget(kept.left), kept.side.where(lambda side: not side))
            state = _replace_fault(before, number, faults.SymbolicPartitions(faults.spend_budget(kept.left), side))
            return self._complete(before, state, Effects(enabled=possible), source)

        return take

    def _heal(self, number: int) -> Callable[[SymbolicState, str], Transition | None]:
        def take(before: SymbolicState, prefix: str) -> Transition:
            kept = before.faults[number]
            state = _replace_fault(before, number, faults.SymbolicPartitions(kept.left, v.constant(frozenset())))
            possible = kept.side.where(bool)
            return self._complete(before, state, Effects(enabled=possible), VariableFactory(self.context))

        return take

    def _complete(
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
        if self.context.failures and effects.weakened and _can_raise(self.context.program, effects.weakened):
            effects.failed = True  # nothing is known about a guard that was left out
        return Transition(inside, enabled, effects.failed, facts, tuple(effects.weakened), effects.branches)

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
        return replace(after, shared=shared, processes=processes)

    def _fields(self, declared: tuple[ir.Field, ...], old: Fields, new: Fields, effects: Effects) -> Fields:
        if new is old:
            return new
        result = dict(new)
        for each in declared:
            if new[each.name] is not old[each.name]:
                checks = check_domain(self.context, each.type, new[each.name])
                result[each.name] = checks.value
                if each.name in self._proof_ghosts:  # pruning would hide a step of the model from the proof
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


def _replace_fault(state: SymbolicState, number: int, kept: Any) -> SymbolicState:
    return replace(state, faults=(*state.faults[:number], kept, *state.faults[number + 1 :]))
