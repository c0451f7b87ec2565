"""The encoding context: a program, its parameter values and the parameters that are unbounded."""

from __future__ import annotations

import ast
import itertools
import operator
from collections import ChainMap, Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any, cast

import z3

from ....models.language import MessageSet, ModelError, Place, Ref
from ....models.language.arithmetic import names_in
from ... import ir
from ...ir import types as t
from ...ir.cuts import CutStep, with_cut_steps
from ...ir.fits import parts
from ...ir.instance import Instance
from ...ir.routes import Route, accepted_messages, find_routes
from ...semantics.properties import properties
from ...semantics.shape import Shape
from .code.map_keys import key_ranges
from .formulas import order
from .formulas.ranges import RangeFacts
from .formulas.values import Set, mixed_clusters_error

MAX_DOMAIN_SIZE = 20_000
"""The largest domain to enumerate. Formulas for larger ones would not fit in memory."""

_ARITHMETIC: Mapping[type, Callable[[Any, Any], Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
}


@dataclass(frozen=True)
class EncodingContext(Instance):
    """A program instance in which the parameters in `free` are unbounded.

    With `failures`, steps also encode the details that only execution obligations need. With `sparse`, an arbitrary
    network may be limited to a few messages per route. That is enough to look for a counterexample, but proves nothing.
    With `omits`, a statement that needs one of the lifted bounds may be left out; see `code.omissions`.
    With `lists`, comprehensions, counts and searches over unbounded collections are encoded; see `code.lists`.
    """

    free: frozenset[str] = frozenset()
    failures: bool = False
    sparse: bool = False
    omits: bool = False
    lists: bool = True

    def __post_init__(self) -> None:
        super().__post_init__()
        if place := self.program.widened_ref:
            what = "cannot encode a Ref whose argument is not a process class"
            instead = "give those classes a common base that extends Process, and name that"
            raise ModelError("no-symbolic-meaning", what, place=place, instead=instead)

    @cached_property
    def ranges(self) -> RangeFacts:
        """The known bounds of the symbols created in this context."""
        return RangeFacts()

    def allows_lists(self, place: Place) -> bool:
        """Return `lists`, and note that the encoding of the code at `place` depends on it."""
        self.list_uses.add(place)
        return self.lists

    @cached_property
    def list_uses(self) -> set[Place]:
        """The places that `allows_lists` has been asked about."""
        return set()

    @cached_property
    def keeps_sent(self) -> bool:
        """Whether states record the messages sent so far beside the network."""
        nodes = ir.walk(*self.program.functions.values())
        if isinstance(self.program.network, MessageSet) or not any(isinstance(node, ir.Sent) for node in nodes):
            return False
        # A queue can hold messages that are too many for a set. Properties that do not call `sent` remain provable.
        bounded = (route.message for route in self.routes if not self.is_unbounded(route.message))
        return self.sparse or not any(self.has_more_values_than(message, MAX_DOMAIN_SIZE) for message in bounded)

    @cached_property
    def _with_cuts(self) -> tuple[ir.Program, tuple[CutStep, ...]]:
        return with_cut_steps(self.program)

    @property
    def cut_steps(self) -> tuple[CutStep, ...]:
        """The variants of the steps that a crash can interrupt."""
        return self._with_cuts[1]

    @cached_property
    def code(self) -> ir.Program:
        """The program with the functions of `cut_steps`. It sees the lemmas that inference adds later."""
        extended, cuts = self._with_cuts
        both = cast(list[dict[str, ir.Function]], [self.program.functions, extended.functions])
        return extended.replaced(functions=ChainMap(*both)) if cuts else self.program

    @cached_property
    def step_rules(self) -> frozenset[str]:
        """The step invariants that are design rules."""
        declared = properties(Shape(self.program.cls(**self.parameters)))
        return frozenset(rule.name for rule in declared if rule.is_rule and rule.on_step)

    @cached_property
    def any_clusters(self) -> frozenset[str]:
        """The clusters that may have any size."""
        return self.free & {cluster.name for cluster in self.program.clusters}

    def cluster(self, name: str) -> tuple[Ref[Any], ...]:
        """Return the identities of a cluster's processes. A cluster of any size has only one, for its actor."""
        return (Ref(name, 0),) if name in self.any_clusters else super().cluster(name)

    def any_cluster_of(self, type_: t.Type) -> str:
        """Return the cluster of any size that a `Ref` type includes, or an empty string."""
        members = self.members(type_.cls) if self.any_clusters and isinstance(type_, t.RefT) else ()
        return next((ref.cluster for ref in members if ref.cluster in self.any_clusters), "")

    def bound(self, bound: t.Bound) -> int | None:
        """Return the value of a bound, or None if it is absent or unbounded."""
        if bound is None or self.free.intersection(names_in(bound)):
            return None
        return self.evaluate_bound(bound)

    @cached_property
    def key_ranges(self) -> tuple[t.Int, ...]:
        """The unbounded ranges in the keys of maps. See `map_keys`."""
        if not self.free:
            return ()
        return tuple(filter(self.is_unbounded, dict.fromkeys(key_ranges(self.program))))

    @cached_property
    def symbolic(self) -> frozenset[str]:
        """The unbounded parameters that are unknown integers. The bounds of the others are simply dropped."""
        bounds = (bound for key_range in self.key_ranges for bound in (key_range.lo, key_range.hi) if bound is not None)
        return self.free.intersection(name for bound in bounds for name in names_in(bound))

    def symbolic_bound(self, bound: t.Bound) -> z3.ExprRef | None:
        """Return the term for a bound that depends on a symbolic parameter, and None for any other."""
        if not self.symbolic or not isinstance(bound, str) or self.symbolic.isdisjoint(names_in(bound)):
            return None
        return self._bound_term(ast.parse(bound.strip(), mode="eval").body)

    def _bound_term(self, node: ast.expr) -> z3.ExprRef:
        if not self.numbers.eq(order.SORT):
            if (known := self.bound(ast.unparse(node))) is not None:
                return z3.IntVal(known)
            if isinstance(node, ast.BinOp) and type(node.op) in _ARITHMETIC:
                return _ARITHMETIC[type(node.op)](self._bound_term(node.left), self._bound_term(node.right))
        text = ast.unparse(node)
        if text not in self.unknowns:
            self.unknowns[text] = z3.Const(self.unique_name(text), self.numbers)
        return self.unknowns[text]

    @cached_property
    def unknowns(self) -> dict[str, z3.ExprRef]:
        """The constant for each symbolic parameter used so far, and for each bound that is not computed from them."""
        return {}

    @cached_property
    def sizes(self) -> frozenset[str]:
        """The size parameters of the groups with abstracted quorums."""
        return self.any_clusters | {str(item.cls.size) for item in self._quorum_types()}

    def is_unbounded_symbol(self, type_: t.Type) -> bool:
        """Return whether this is a symbol or `Ref` type with any number of members."""
        if not isinstance(type_, t.SymbolT):
            return bool(self.any_cluster_of(type_))
        return self.bound(type_.cls.size) is None

    def is_unbounded(self, type_: t.Type) -> bool:
        """Return whether the type has an unbounded component."""
        match type_:
            case t.Int(lo=lo, hi=hi):
                return self.bound(lo) is None or self.bound(hi) is None
            case t.SymbolT() | t.RefT():
                return self.is_unbounded_symbol(type_)
            case t.SeqT(item=item, most=most):
                return self.bound(most) is None or self.is_unbounded(item)
            case t.SentT(message=message):
                return self.is_unbounded(message)
            case t.OptionalT(item=item) | t.SetT(item=item) | t.BagT(item=item):
                return self.is_unbounded(item)
            case t.MapT(key=key, value=value):
                return self.is_unbounded(key) or self.is_unbounded(value)
            case t.TupleT(items=items) | t.RecordT(items=items) | t.UnionT(items=items):
                return any(map(self.is_unbounded, items))
        return False

    @cached_property
    def numbers(self) -> z3.SortRef:
        """The sort of unbounded integers: a total order if quorums are abstracted, otherwise Int."""
        return order.SORT if self._quorum_types() else z3.IntSort()

    def _quorum_types(self) -> list[t.SymbolT]:
        """Return the unbounded symbol types that have a `@quorum` method."""
        sets = (f.parameters[0].type for f in self.program.functions.values() if f.quorum)
        items = (set_.item for set_ in sets if isinstance(set_, t.SetT))
        return [item for item in items if isinstance(item, t.SymbolT) and self.is_unbounded_symbol(item)]

    def sort(self, type_: t.SymbolT | t.RefT) -> z3.SortRef:
        """Return the uninterpreted sort of an unbounded symbol or `Ref` type.

        A cluster's sort has the name of the cluster. The name of every other sort has a space, so they cannot collide.
        """
        if isinstance(type_, t.RefT):
            if len(self.members(type_.cls)) > 1:
                raise mixed_clusters_error()
            return z3.DeclareSort(self.any_cluster_of(type_))
        if type_.cls not in self._symbol_sorts:
            self._symbol_sorts[type_.cls] = z3.DeclareSort(self.unique_name(f"symbol {type_.cls.__name__}"))
        return self._symbol_sorts[type_.cls]

    @cached_property
    def _symbol_sorts(self) -> dict[type, z3.SortRef]:
        return {}

    def unique_name(self, label: str) -> str:
        """Return a name that no other call returns, even if a dot and any text are appended to either of them."""
        self._labels[label] += 1
        return f"{label!r}{self._labels[label]}"

    @cached_property
    def _labels(self) -> Counter[str]:
        return Counter()

    @cached_property
    def routes(self) -> tuple[Route, ...]:
        """The routes on which the program can send messages."""
        # Two processes show every route within a cluster, and the actor stands for both.
        possible = find_routes(Instance(self.program, {**self.parameters, **dict.fromkeys(self.any_clusters, 2)}))
        stand_in: dict[Ref[Any], Ref[Any]] = {Ref(name, 1): Ref(name, 0) for name in self.any_clusters}
        routes = (
            Route(stand_in.get(r.source, r.source), stand_in.get(r.target, r.target), r.message) for r in possible
        )
        return tuple(dict.fromkeys(routes))

    def accepted(self, ref: Ref[Any]) -> Mapping[type, t.RecordT]:
        """Return the message classes that a process can be sent, with their types."""
        return self._accepted[self.class_of(ref).type]

    @cached_property
    def _accepted(self) -> dict[t.ProcessT, dict[type, t.RecordT]]:
        program = self.program
        return {
            of.type: {message.cls: message for message in accepted_messages(program, of)} for of in program.processes
        }

    def has_more_values_than(self, type_: t.Type, most: int) -> bool:
        """Return whether a bounded type has more than `most` values, without enumerating them all."""
        if (type_, most) not in self._sizes:
            self._sizes[type_, most] = len(list(itertools.islice(self.domain(type_).values(), most + 1))) > most
        return self._sizes[type_, most]

    @cached_property
    def _sizes(self) -> dict[tuple[t.Type, int], bool]:
        return {}

    def is_inhabited(self, type_: t.Type) -> bool:
        """Return whether the type has a value. Parameters can make a range empty."""
        match type_:
            case t.OptionalT() | t.SeqT() | t.SetT():
                return True
            case t.MapT(key=key, value=value):
                return self.is_inhabited(value) or not self.is_inhabited(key)
            case t.TupleT(items=items) | t.RecordT(items=items):
                return all(map(self.is_inhabited, items))
            case t.UnionT(items=records):
                return any(map(self.is_inhabited, records))
        return self.is_unbounded(type_) or bool(self.values(type_))

    def values(self, type_: t.Type) -> tuple[Any, ...]:
        """Return all values of a bounded type, in order. Raises: `ModelError` if there are too many."""
        if type_ not in self._values:
            assert not self.is_unbounded(type_)
            for part in parts(type_):
                self.values(part)  # reject an oversized component before enumerating combinations of it
            values = tuple(itertools.islice(self.domain(type_).values(), MAX_DOMAIN_SIZE + 1))
            if len(values) > MAX_DOMAIN_SIZE:
                raise too_many_values_error(type_)
            self._values[type_] = values
        return self._values[type_]

    @cached_property
    def key_sets(self) -> dict[t.Type, Set]:
        """The cache of `skeletons.key_set`."""
        return {}

    @cached_property
    def _values(self) -> dict[t.Type, tuple[Any, ...]]:
        return {}


def too_many_values_error(type_: t.Type) -> ModelError:
    """Return the error for a type that is too large to enumerate."""
    return ModelError(
        "too-many-values",
        f"the type {t.describe(type_)} has more than {MAX_DOMAIN_SIZE:,} values within these bounds",
        because="the symbolic engine enumerates every value of a bounded type",
        instead="lower the parameters, or remove their bounds with `prove --unbounded`",
    )
