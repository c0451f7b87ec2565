"""The symbolic transition relation: actions, real and forged deliveries, their interruptions, losses and faults.

The faulty processes are one Boolean each, which the initial formula chooses and no step changes. Each handler has one
more move for each receiver, with an arbitrary message from any faulty process that its annotation allows.

An interrupted step runs the function that `ir/cuts.py` derives from the whole step. It has one move for each fault and
sync point, or one with a symbolic sync point if a loop contains one. Each send since the previous sync point gets a
fresh guard, so that it may be missing.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Any, NamedTuple

from .....models.language import Bag, Crash, Ref
from .... import ir
from ....ir.cuts import CutStep
from ....ir.routes import Route
from ....semantics.steps import DUPLICATE, INTERRUPTED
from .. import networks
from ..code.domain_checks import check_domain
from ..code.frame import Effects
from ..code.statements import run
from ..context import EncodingContext
from ..formulas import groups
from ..formulas import values as v
from ..formulas.algebra import contains, equal
from ..formulas.fresh import VariableFactory
from ..formulas.logic import Formula, any_of, conj, neg
from ..formulas.skeletons import key_set
from ..formulas.values import Value
from . import faults
from .fault_moves import CrashMoves, crashes_of, fault_moves
from .states import default
from .symbolic_state import SymbolicState
from .transitions import Move, StepEncoder, Transition


class _Entry(NamedTuple):
    """The start of an action or handler: the state after the delivery, the arguments, and the enabling condition."""

    state: SymbolicState
    arguments: list[Value]
    possible: Formula


_Enter = Callable[[SymbolicState, VariableFactory, str], _Entry | None]
"""Encodes the start of a step from a state, or returns None if it is never enabled."""


@dataclass(frozen=True)
class TransitionRelation:
    """The moves of a program. `histories` names the history methods to encode."""

    context: EncodingContext
    histories: tuple[str, ...]

    @cached_property
    def _steps(self) -> StepEncoder:
        return StepEncoder(self.context, self.histories)

    def all(self, representative: bool = False) -> Iterator[Move]:
        """Yield every move. With `representative`, yield only one of each set of symmetric moves."""
        actors = [ref for ref in self.context.refs if not representative or self._is_representative(ref, ())]
        for name in self.context.program.actions:
            yield Move(_short_name(name), partial(self._protocol_action, name))
        for ref in actors:
            yield from self._process(ref, representative)
        for route in networks.lossy_routes(self.context):
            yield Move("lose", partial(self._loss, route), (route,))
        yield from fault_moves(self._steps, actors)

    def initial(self, blank: SymbolicState) -> Iterator[Transition]:
        """Yield the transitions that choose an initial state. They run no history methods."""
        unseen, source = TransitionRelation(self.context, ()), VariableFactory(self.context)
        placed = replace(blank, faults=faults.choose_faulty(self.context, source, blank.faults))
        transitions = [unseen._initial_method(name, placed) for name in self.context.program.initial]
        for first in transitions or [unseen._steps.complete(placed, placed, Effects(), VariableFactory(self.context))]:
            yield replace(first, facts=[*source.known, *first.facts, *self.parameter_facts])

    @cached_property
    def parameter_facts(self) -> list[Formula]:
        """The assumptions on the symbolic parameters: defaults are within their bounds, and maps keep a key."""
        context, program = self.context, self.context.program
        if not context.symbolic:
            return []
        fields = (*program.shared, *(field for ref in context.refs for field in context.class_of(ref).fields))
        facts = [neg(check_domain(context, field.type, default(context, field)).cut) for field in fields]
        for key_range in context.key_ranges:
            assert key_range.lo is not None
            assert key_range.hi is not None
            if context.evaluate_bound(key_range.lo) <= context.evaluate_bound(key_range.hi):
                fixed = context.bound(key_range.lo)
                first = context.symbolic_bound(key_range.lo) if fixed is None else v.constant(fixed)
                facts.append(contains(key_set(context, key_range), first))
        return facts

    def _is_representative(self, ref: Ref[Any], taken: tuple[Ref[Any], ...]) -> bool:
        """Return whether `ref` is the first process of its symmetry class, apart from those in `taken`."""
        if ref.cluster in self.context.program.asymmetric:
            return True
        return all(Ref(ref.cluster, i) in taken for i in range(ref.index))

    def _initial_method(self, name: str, blank: SymbolicState) -> Transition:
        source, (state, initialised) = VariableFactory(self.context), blank.copy_for_initial()
        effects = Effects(initialised=initialised)
        run(state, name, state, self._steps.arguments(name, source, "initial "), effects)
        for cluster, group in state.groups.items():
            if group is not blank.groups[cluster]:
                self._steps.check_group(Ref(cluster, 0), blank.groups[cluster], group, effects)
        # Lazy values set the dictionaries back for a moment, so the state that leaves this step gets its own.
        return self._steps.complete(blank, state.copy_for_initial()[0], effects, source)

    def _protocol_action(self, name: str, before: SymbolicState, prefix: str) -> Transition:
        source, state, effects = VariableFactory(self.context), before.copy_for_write(None), Effects()
        run(state, name, state, self._steps.arguments(name, source, prefix), effects)
        return self._steps.complete(before, state, effects, source)

    def _process(self, ref: Ref[Any], representative: bool) -> Iterator[Move]:
        process = self.context.class_of(ref)
        for name in process.actions:
            yield from self._variants(ref, name, partial(self._action, ref, name), (ref,))
        for handler in process.handlers:
            for route in self.context.routes:
                if (route.target, route.message) != (ref, handler.message):
                    continue
                if not representative or route.source == ref or self._is_representative(route.source, (ref,)):
                    yield from self._deliveries(route, handler)
            if forgers := self._forgers(ref, handler):
                enter = partial(self._forgery, ref, handler, forgers)
                yield from self._variants(ref, handler.function, enter, (ref, handler.message))

    def _variants(
        self, ref: Ref[Any], name: str, enter: _Enter, about: tuple[object, ...], suffix: str = ""
    ) -> Iterator[Move]:
        """Yield the move of an action or handler, and one for each fault and sync point that can interrupt it."""
        title, process = f"{ref.cluster}.{_short_name(name)}{suffix}", self.context.class_of(ref).type
        yield Move(title, partial(self._whole, ref, name, enter), about)
        for cut in self.context.cut_steps:
            if (cut.process, cut.step) != (process, name):
                continue
            for crash in crashes_of(self._steps, ref):
                if crash.fault.title == Crash.title and crash.fault.stays_down != cut.restarts:
                    # A constant point leaves the fields that it rolls back visibly unchanged, which saves queries.
                    points = [None] if cut.points is None else range(1, cut.points + 1)
                    for point in points:
                        take = partial(self._interrupted, crash, cut, point, enter)
                        yield Move(f"{title}{INTERRUPTED}", take, (*about, crash.number, point), is_crash=True)

    def _whole(self, ref: Ref[Any], name: str, enter: _Enter, before: SymbolicState, prefix: str) -> Transition | None:
        source = VariableFactory(self.context)
        if (entry := enter(before, source, prefix)) is None:
            return None
        effects = Effects(enabled=entry.possible)
        state = self._steps.run_method(entry.state, ref, name, entry.arguments, effects)
        return self._steps.complete_sending(before, state, ref, effects, source)

    def _interrupted(
        self, crash: CrashMoves, cut: CutStep, point: int | None, enter: _Enter, before: SymbolicState, prefix: str
    ) -> Transition | None:
        """Encode a step that a crash interrupts at a sync point, or at any if `point` is None."""
        source = VariableFactory(self.context)
        if (entry := enter(before, source, prefix)) is None:
            return None
        points = self._points(crash.ref, cut, entry) if point is None else [point]
        if not points:
            return None
        effects = Effects(enabled=entry.possible)
        chosen = self._steps.arguments(crash.restart, source, prefix) if crash.restart else []
        arguments = [*entry.arguments, source.one_of(points, f"{prefix}sync point"), *chosen]
        state = self._steps.run_method(crash.spend(entry.state, effects), crash.ref, cut.function, arguments, effects)
        return crash.complete(before, state, effects, source)

    def _points(self, ref: Ref[Any], cut: CutStep, entry: _Entry) -> range:
        """Return the numbers that a sync point in a loop may have. The loop is unrolled, so they are finitely many."""
        own = entry.state.copy_for_write(ref)
        count: v.Cases = run(own, cut.count, self._steps.process(own, ref), entry.arguments, Effects())
        return range(1, max(count.of) + 1)

    def _action(self, ref: Ref[Any], name: str, before: SymbolicState, source: VariableFactory, prefix: str) -> _Entry:
        return _Entry(before, self._steps.arguments(name, source, prefix), faults.takes_steps(before.faults, ref))

    def _deliveries(self, route: Route, handler: ir.Handler) -> Iterator[Move]:
        target, name, network = route.target, handler.function, self.context.program.network
        yield from self._variants(target, name, partial(self._delivery, route, handler, False), (route,))
        if (
            isinstance(network, Bag)
            and self.context.bound(network.duplicates) != 0
            and not (handler.keeps or networks.covers_duplicates(self.context))
        ):
            yield from self._variants(target, name, partial(self._delivery, route, handler, True), (route,), DUPLICATE)

    def _delivery(
        self, route: Route, handler: ir.Handler, kept: bool, before: SymbolicState, source: VariableFactory, prefix: str
    ) -> _Entry | None:
        network = before.network
        delivered = (network.duplicate if kept else network.deliver)(route, source, f"{prefix}{route}")
        if delivered is None:
            return None
        payload, present, after = delivered
        sender, receiver, message = groups.unpack(self.context, route, payload)
        is_addressed = equal(receiver, groups.identity(self.context, route.target))
        return _Entry(
            before if handler.keeps else replace(before, network=after),
            [message, sender] if handler.takes_sender else [message],
            conj(present, faults.can_deliver(before.faults, *route.ends), is_addressed),
        )

    def _forgers(self, target: Ref[Any], handler: ir.Handler) -> Sequence[Ref[Any]]:
        """Return the other processes that may be Byzantine and forge the handler's message."""
        return [ref for ref in faults.suspects(self.context) if ref != target and ref.cluster in handler.forgers]

    def _forgery(
        self,
        target: Ref[Any],
        handler: ir.Handler,
        forgers: Sequence[Ref[Any]],
        before: SymbolicState,
        source: VariableFactory,
        prefix: str,
    ) -> _Entry | None:
        """Encode the delivery of any well-typed message from any faulty process. The network does not change."""
        if not self.context.is_inhabited(handler.message):
            return None
        sender, message = source.one_of(forgers, f"{prefix}forger"), source.value(handler.message, f"{prefix}forged")
        possible = any_of(
            conj(guard, faults.is_faulty(before.faults, ref), faults.can_deliver(before.faults, ref, target))
            for ref, guard in sender.of.items()
        )
        return _Entry(before, [message, sender] if handler.takes_sender else [message], possible)

    def _loss(self, route: Route, before: SymbolicState, prefix: str) -> Transition | None:
        source = VariableFactory(self.context)
        lost = before.network.lose(route, source, f"{prefix}{route}")
        if lost is None:
            return None
        present, network = lost
        return self._steps.complete(before, replace(before, network=network), Effects(enabled=present), source)


def _short_name(function: str) -> str:
    return function.rpartition(".")[2]
