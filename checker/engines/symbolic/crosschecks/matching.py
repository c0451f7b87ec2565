"""Formulas which say that a symbolic state, with or without bounds, stands for a state of the reference engine.

They read the representations directly, and avoid the encoder's equality and lifting, whose faults they are meant to
expose.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations, product
from typing import Any, assert_never

import z3

from .....models.language import Bag, Ref
from .... import ir
from ....ir import types as t
from ....ir.features import heard_classes
from ....ir.routes import Route
from ....semantics import Kind, State, Step, System
from ....semantics.state import Envelope
from ..code.scalars import plus
from ..context import EncodingContext
from ..formulas import groups, order, quorums
from ..formulas import values as v
from ..formulas.algebra import as_array, contains, set_items
from ..formulas.logic import Formula, all_of, any_of, conj, iff, implies, neg, same_term
from ..formulas.skeletons import enumerate_domain
from ..formulas.values import Value
from ..networks.counts import MultisetEncoding
from ..networks.positions import PositionEncoding, Span
from ..networks.queues import EMPTY, QueueEncoding
from ..networks.unordered import UnorderedEncoding
from ..solving.instances import title_in
from ..system.faults import FaultState, SymbolicByzantine, SymbolicCrashes, SymbolicPartitions
from ..system.symbolic_state import SymbolicState
from ..system.transitions import Move

MAX_VOTERS = 7
"""The largest group whose quorums are listed. The solver may choose those of a larger one."""


@dataclass(frozen=True)
class StateMatcher:
    """Relates the states of `system` to those of `context`, whose free parameters may have other values.

    Matchers of one context can share `known`, which caches the formulas for fields and routes.
    """

    context: EncodingContext
    system: System
    known: dict[tuple[int, Any], tuple[Value, Formula]]

    @cached_property
    def _quorums(self) -> list[tuple[z3.FuncDeclRef, Sequence[Any], Sequence[Collection[Any]]]]:
        """The membership relation, the members and the minimal quorums of each abstracted quorum system."""
        applications = list[tuple[z3.FuncDeclRef, Sequence[Any], Sequence[Collection[Any]]]]()
        for cluster in sorted(self.context.any_clusters):
            if len(refs := self._refs(cluster)) <= MAX_VOTERS:
                majorities = list(combinations(refs, len(refs) // 2 + 1))
                applications.append((quorums.membership(cluster, z3.DeclareSort(cluster)), refs, majorities))
        for method in quorums.quorum_methods(self.context):
            type_, protocol = quorums.member_type(method), self.system.new_view().protocol
            if len(members := self._symbols(type_)) <= MAX_VOTERS:
                subsets = (frozenset(some) for size in range(len(members) + 1) for some in combinations(members, size))
                accepted = [some for some in subsets if quorums.is_quorum(method, protocol, some)]
                minimal = [some for some in accepted if not any(other < some for other in accepted)]
                applications.append((quorums.membership(method.name, self.context.sort(type_)), members, minimal))
        return applications

    @cached_property
    def _members(self) -> dict[z3.SortRef, list[z3.ExprRef]]:
        """The constants for the members of each finite sort. A sort cannot be empty, so an empty group has no entry."""
        context = self.context
        concrete: dict[z3.SortRef, Sequence[Any]] = {
            **{z3.DeclareSort(cluster): self._refs(cluster) for cluster in sorted(context.any_clusters)},
            **{context.sort(type_): self._symbols(type_) for type_ in _symbol_types(context)},
            **{belongs.domain(1): range(len(sets)) for belongs, _, sets in self._quorums},
        }
        return {sort: [_member(sort, member) for member in members] for sort, members in concrete.items() if members}

    @cached_property
    def universe(self) -> list[Formula]:
        """The facts that fix the members of each group of any size, and its quorums, to those of the system."""
        facts = list[Formula]()
        for sort, constants in self._members.items():
            other = z3.FreshConst(sort, "other")
            facts += [z3.Distinct(*constants), z3.ForAll([other], z3.Or([other == constant for constant in constants]))]
        for belongs, members, sets in self._quorums:
            for (number, some), member in product(enumerate(sets), members):
                is_in = belongs(_member(belongs.domain(0), member), _member(belongs.domain(1), number))
                facts.append(iff(is_in, member in some))
        return facts

    def grounded(self, formula: Formula) -> Formula:
        """Expand the leading quantifiers over finite sorts. The solver would find their instances one at a time."""
        if isinstance(formula, bool) or not self._members:
            return formula
        if z3.is_not(formula):
            return neg(self.grounded(formula.arg(0)))
        if not z3.is_quantifier(formula):
            return formula
        ranges = [self._members.get(formula.var_sort(i), []) for i in reversed(range(formula.num_vars()))]
        if not all(ranges):
            return formula
        cases = (self.grounded(z3.substitute_vars(formula.body(), *some)) for some in product(*ranges))
        return all_of(cases) if formula.is_forall() else any_of(cases)

    def _refs(self, cluster: str) -> list[Ref[Any]]:
        return [ref for ref in self.system.refs if ref.cluster == cluster]

    def parameters(self) -> list[Formula]:
        """Return the values of the bounds that the formulas so far treat as unknown integers."""
        bound = self.system.shape.resolver.bound
        return [_scalar(term, bound(text)[0]) for text, term in self.context.unknowns.items()]

    def _symbols(self, type_: t.SymbolT) -> list[Any]:
        return list(self.system.shape.resolver.domain(type_.cls).values())

    def state(self, symbolic: SymbolicState, state: State, ignored: Collection[str] = ()) -> list[Formula]:
        """Return the conditions for a match, apart from the shared fields named in `ignored`."""
        context, shape = self.context, self.system.shape
        shared = dict(zip((field.name for field in shape.fields), state.shared, strict=True))
        compared = (field for field in context.program.shared if field.name not in ignored)
        matches = [self._cached(field.type, symbolic.shared[field.name], shared[field.name]) for field in compared]
        for ref, values in zip(self.system.refs, state.processes, strict=True):
            own = dict(zip((field.name for field in shape.shapes[ref.cluster].fields), values, strict=True))
            is_any = ref.cluster in context.any_clusters
            process = v.SymProcess(symbolic, _member(z3.DeclareSort(ref.cluster), ref) if is_any else v.constant(ref))
            fields = context.class_of(ref).fields
            matches += [self._cached(f.type, groups.read_field(process, f.name), own[f.name]) for f in fields]
        matches += self._network(symbolic.network, state)
        if symbolic.sent is not None:
            matches += self._routes(symbolic.sent, state.sent)
        return matches + [self._fault(*pair) for pair in zip(symbolic.faults, state.faults, strict=True)]

    def _cached(self, type_: t.Type, value: Value, concrete: Any) -> Formula:
        if (key := (id(value), (type_, concrete))) not in self.known:
            self.known[key] = value, self.value(type_, value, concrete)  # the value stays alive, and so keeps its id
        return self.known[key][1]

    def value(self, type_: t.Type, value: Value, concrete: Any) -> Formula:
        """Encode that a symbolic value is the concrete one."""
        if value is None:
            return False  # an absent slot
        match type_:
            case t.Bool():
                return iff(value, bool(concrete))
            case t.NoneT():
                return True
            case t.OptionalT(item=item):
                is_none = concrete is None
                if is_none:
                    return neg(value.present)
                return conj(value.present, self.value(item, value.item, concrete))
            case t.TupleT(items=items):
                return all_of(self.value(*parts) for parts in zip(items, value.items, concrete, strict=True))
            case t.RecordT(names=names, items=items):
                return self.value(t.TupleT(items), value, [getattr(concrete, name) for name in names])
            case t.UnionT(items=records):
                variants = [concrete if record.cls is type(concrete) else None for record in records]
                return self.value(t.TupleT(tuple(map(t.OptionalT, records))), value, variants)
            case t.SentT(message=message):
                return self.value(t.TupleT((t.Never(), t.Never(), message)), value, concrete)
            case t.SeqT(item=item):
                return self._sequence(item, value, concrete)
            case t.SetT(item=item):
                return self._set(item, value, concrete)
            case t.MapT():
                return self._map(type_, value, concrete)
        return _scalar(value, concrete)

    def _sequence(self, item: t.Type, value: Value, concrete: Sequence[Any]) -> Formula:
        if isinstance(value, v.SymSequence):
            length, items = value.length, value.items
        else:
            whole = as_array(value)
            length, items = whole.length, tuple(whole.at(v.constant(i)) for i in range(len(concrete)))
        same = (self.value(item, *pair) for pair in zip(items, concrete, strict=False))
        return len(items) >= len(concrete) and conj(_scalar(length, len(concrete)), *same)

    def _set(self, item: t.Type, value: v.Set, concrete: Collection[Any]) -> Formula:
        if isinstance(value, v.SymBitSet):
            same = (iff(guard, key in concrete) for key, guard in value.of.items())
            return all(member in value.of for member in concrete) and all_of(same)
        members = sorted(concrete, key=repr)  # the order of a set of strings differs between runs
        return _same_members([(r, [self.value(item, r.item, m) for m in members]) for r in set_items(value)], members)

    def _map(self, type_: t.MapT, value: Value, concrete: Any) -> Formula:
        """Match the keys within the system's bounds. A dict has no other key."""
        if isinstance(value, v.SymTable):
            return all_of(self._entry(type_, value.has(k), value.of.get(k), concrete[k]) for k in concrete)
        matches = []
        for key in enumerate_domain(self.context, type_.key):
            item, cases = value.at(key.item), [(self.value(type_.key, key.item, k), concrete[k]) for k in concrete]
            if isinstance(type_, t.DictT):
                cases.append((conj(key.guard, *(neg(is_key) for is_key, _ in cases)), None))
            same = (
                implies(test, self._entry(type_, contains(value.keys, key.item), item, concrete_item))
                for test, concrete_item in cases
            )
            matches += [_bind(z3.ForAll, key.variables, formula) for formula in same]
        return all_of(matches)

    def _entry(self, type_: t.MapT, has: Formula, item: Value, concrete: Any) -> Formula:
        if isinstance(type_, t.DictT) and concrete is None:  # a missing key, which has two representations
            return item is None or neg(conj(has, item.present))
        return conj(has, self.value(type_.value, item, concrete))

    def _network(self, network: Any, state: State) -> Iterator[Formula]:
        envelopes = list(self.system.network_semantics.contents(state.network))
        if isinstance(network, UnorderedEncoding):
            if network.left is not None and isinstance(self.context.program.network, Bag) and self.context.refs:
                yield _scalar(network.left, state.network[0])
            yield from self._routes(network, envelopes)
            return
        encoded = network.spans if isinstance(network, PositionEncoding) else network.held
        for ends in dict.fromkeys((*encoded, *(envelope[:2] for envelope in envelopes))):
            queue = [envelope.message for envelope in envelopes if envelope[:2] == ends]
            yield from (self._positions if isinstance(network, PositionEncoding) else self._queue)(network, ends, queue)

    def _routes(self, network: UnorderedEncoding, envelopes: Collection[Envelope]) -> Iterator[Formula]:
        yield all(any(self.carries(route, envelope) for route in network.held) for envelope in envelopes)
        for route in network.held:
            yield self._unordered(network, route, [envelope for envelope in envelopes if self.carries(route, envelope)])

    def slot(self, ref: Ref[Any]) -> Ref[Any]:
        """Return the process that stands for `ref` in moves and routes."""
        return Ref(ref.cluster, 0) if ref.cluster in self.context.any_clusters else ref

    def carries(self, route: Route, envelope: Envelope) -> bool:
        """Return whether an envelope travels on a route."""
        ends = self.slot(envelope.source), self.slot(envelope.target)
        return route.ends == ends and route.message.cls is type(envelope.message)

    def stands_for(self, move: Move, step: Step) -> bool:
        """Return whether a step is one of those that a move encodes."""
        if move.title != title_in(self.context, step.title):
            return False
        route = next((subject for subject in move.about if isinstance(subject, Route)), None)
        if route is None or step.envelope is None:
            return step.process is None or self.slot(step.process) in move.about
        if step.kind is Kind.LOSE:  # one route stands for a whole queue
            return route.ends == (self.slot(step.envelope.source), self.slot(step.envelope.target))
        return self.carries(route, step.envelope)

    def _unordered(self, network: UnorderedEncoding, route: Route, envelopes: list[Envelope]) -> Formula:
        if isinstance(network, MultisetEncoding):
            copies, counts = Counter(envelope.message for envelope in envelopes), network.held[route]
            return copies.keys() <= counts.keys() and all_of(_scalar(n, copies[m]) for m, n in counts.items())
        payloads = {groups.pack(self.context, route, *envelope) for envelope in envelopes}
        concrete = frozenset(payload.items if isinstance(payload, v.SymTuple) else payload for payload in payloads)
        return self._cached(t.SetT(groups.payload_type(self.context, route)), network.messages(route), concrete)

    def _positions(self, network: PositionEncoding, ends: Any, queue: list[Any]) -> Iterator[Formula]:
        head, tail = network.spans.get(ends, Span())
        yield same_term(v.to_term(tail), v.to_term(plus(head, len(queue))))
        routes = [route for route in network.held if route.ends == ends]
        yield all(any(route.message.cls is type(queued) for route in routes) for queued in queue)
        for route in routes:
            own = tuple((i, queued) for i, queued in enumerate(queue) if route.message.cls is type(queued))
            pairs = network.held[route]
            if (key := (id(pairs), (id(head), own))) not in self.known:
                self.known[key] = (pairs, head), self._queued(route, pairs, head, own)
            yield self.known[key][1]

    def _queued(self, route: Route, pairs: v.Set, head: Value, own: Sequence[tuple[int, Any]]) -> Formula:
        """Encode that a route holds exactly these messages, each at its distance from the head of the queue."""
        places, rows = [(v.to_term(plus(head, i)), queued) for i, queued in own], []
        for r in set_items(pairs):
            position, message = v.to_term(r.item.items[0]), r.item.items[1]
            rows.append((r, [conj(same_term(position, at), self.value(route.message, message, m)) for at, m in places]))
        return _same_members(rows, own)

    def _queue(self, network: QueueEncoding, ends: Any, queue: list[Any]) -> Iterator[Formula]:
        held, types = (
            network.held.get(ends, EMPTY),
            [handler.message for handler in self.context.class_of(ends[1]).handlers],
        )
        yield len(held.items) >= len(queue) and _scalar(held.length, len(queue))
        for item, message in zip(held.items, queue, strict=False):
            number = [record.cls for record in types].index(type(message))
            yield item is not None and _scalar(item.items[0], type(message))
            yield item is not None and self.value(types[number], item.items[1 + number], message)

    def _fault(self, symbolic: FaultState, kept: Any) -> Formula:
        left, broken = kept
        if isinstance(symbolic, SymbolicByzantine):
            return self._set(t.Never(), symbolic.faulty, broken)
        budget = symbolic.left is None or _scalar(symbolic.left, left)
        if isinstance(symbolic, SymbolicCrashes):
            return conj(budget, self._set(t.Never(), symbolic.down, broken))
        if isinstance(symbolic, SymbolicPartitions):
            side = next((side for side in broken if self.context.refs[0] in side), frozenset[Any]())
            return conj(budget, _scalar(symbolic.side, side))
        assert_never(symbolic)


def _same_members(rows: Sequence[tuple[v.GuardedItem, list[Formula]]], members: Sequence[Any]) -> Formula:
    """Encode that guarded items cover exactly the members. A row has the condition for its item to be each member."""
    present = (
        any_of(_bind(z3.Exists, r.variables, conj(r.guard, same[i])) for r, same in rows) for i in range(len(members))
    )
    return conj(*present, *(_bind(z3.ForAll, r.variables, implies(r.guard, any_of(same))) for r, same in rows))


def _bind(quantifier: Callable[..., Formula], variables: Sequence[z3.ExprRef], body: Formula) -> Formula:
    return quantifier(list(variables), body) if variables and not isinstance(body, bool) else body


def _scalar(value: Value, concrete: Any) -> Formula:
    if isinstance(value, v.Cases):
        return value.of.get(concrete, False)
    if order.is_ordered(value):
        return same_term(value, order.literal(concrete))
    return same_term(value, z3.IntVal(concrete) if z3.is_int(value) else _member(value.sort(), concrete))


def _member(sort: z3.SortRef, concrete: Any) -> z3.ExprRef:
    return z3.Const(f"the member {concrete!r}", sort)


def _symbol_types(context: EncodingContext) -> list[t.SymbolT]:
    """Return the symbol types of any size in fields, messages and parameters."""
    program = context.program
    fields = (*program.shared, *(field for process in program.processes for field in process.fields))
    parameters = (parameter for function in program.functions.values() for parameter in function.parameters)
    types = list(
        dict.fromkeys(
            [*(field.type for field in fields), *(parameter.type for parameter in parameters), *heard_classes(program)]
        )
    )
    for type_ in types:
        types += [part for part in dict.fromkeys(ir.parts(type_)) if part not in types]
    return [symbol for symbol in types if isinstance(symbol, t.SymbolT) and context.is_unbounded_symbol(symbol)]
