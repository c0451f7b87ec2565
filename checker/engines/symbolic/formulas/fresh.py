"""Fresh symbolic values of any type.

If a value has arguments (`at`), its variables are uninterpreted functions of them. Z3 identifies a variable by its
name, so each value gets a unique name from the context, and its parts extend that by their position.

A bounded scalar is a binary decision tree of Boolean variables, so it needs no exactly-one constraint.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Any

import z3

from ....ir import types as t
from ..code.domain_checks import check_domain
from ..context import EncodingContext
from ..deadline import Cost, check_deadline
from . import values as v
from .algebra import merge_values, occurs_in
from .lifting import lifter, make_bit_set
from .logic import Formula, any_of, as_term, conj, forall, implies, neg
from .skeletons import Hole, fill_holes, has_skeletons, holes, in_range, key_set, match_skeleton, skeletons, sort_of
from .terms import BOOLEAN, INTEGER, make_application, make_fresh, sort_of_term, substitute
from .unions import join_variants
from .values import Value

_IDENTIFIER = z3.DeclareSort("member identifier")

_FUNCTIONS: dict[tuple[Any, ...], z3.FuncDeclRef] = {}
"""The declared functions, by name and the addresses of their sorts."""


@dataclass
class VariableFactory:
    """Factory for fresh values. `known` collects their domain constraints, such as lower bounds."""

    context: EncodingContext
    known: list[Formula] = field(default_factory=list)
    notes: bool = True

    def value(self, type_: t.Type, label: str) -> Value:
        """Return a new arbitrary value of a type. The label only makes formulas readable."""
        made = self._value(type_, self.context.unique_name(label), ())
        self._respect_symbolic_bounds(type_, made, (), True)
        return made

    def flag(self, label: str, at: Sequence[z3.ExprRef]) -> Formula:
        """Return a new arbitrary predicate of some bound variables."""
        return _variable(self.context.unique_name(label), BOOLEAN, at)

    def members(self, item: t.Type, label: str) -> v.Set:
        """Return a new arbitrary set."""
        members: v.Set = self.value(t.SetT(item), label)
        return members

    def one_of(self, choices: Sequence[Any], label: str) -> v.Cases:
        """Return a new arbitrary choice among concrete values."""
        return self._cases(choices, self.context.unique_name(label), ())

    def function(
        self, type_: t.Type, label: str, at: Sequence[z3.ExprRef], place: z3.ExprRef, is_used: Formula = True
    ) -> Callable[[z3.ExprRef], Value]:
        """Return a new arbitrary function of `place`, whose values matter only where `is_used` holds."""
        made = self._function(type_, self.context.unique_name(label), at, place)
        if self.context.symbolic:
            self._respect_symbolic_bounds(type_, made(place), (*at, place), is_used)
        return made

    def _respect_symbolic_bounds(self, type_: t.Type, value: Value, at: Sequence[z3.ExprRef], is_used: Formula) -> None:
        # A symbolic range may be empty, so this must not constrain absent parts, such as the payload of a None.
        if self.context.symbolic:
            self._constrain(implies(is_used, neg(check_domain(self.context, type_, value).cut)), at)

    def _value(self, type_: t.Type, name: str, at: Sequence[z3.ExprRef]) -> Value:
        """Return an arbitrary value. The same name and arguments give the same value."""
        check_deadline(Cost.EXPRESSION)
        match type_:
            case t.Bool():
                return _variable(name, BOOLEAN, at)
            case t.Int() | t.SymbolT() | t.RefT() if self.context.is_unbounded(type_):
                return self._unbounded_scalar(type_, name, at)
            case t.OptionalT(item=item) if not self.context.is_inhabited(item):
                return v.SymOptional(False, None)
            case t.OptionalT(item=item):
                return v.SymOptional(_variable(name, BOOLEAN, at), self._value(item, f"{name}.item", at))
            case t.TupleT(items=items) | t.RecordT(items=items):
                return v.SymTuple(tuple(self._value(item, f"{name}.{i}", at) for i, item in enumerate(items)))
            case t.UnionT():
                return self._union(type_, name, at)
            case t.SeqT(item=item) if not self.context.is_inhabited(item):
                return v.SymSequence(v.constant(0), ())
            case t.SeqT():
                return self._sequence(type_, name, at)
            case t.SetT(item=item):
                return self._members(item, name, at)
            case t.MapT(key=key, value=value):
                return self._map(key, value, name, at)
        return self._cases(self.context.values(type_), name, at)

    def _union(self, union: t.UnionT, name: str, at: Sequence[z3.ExprRef]) -> Value:
        # If every variant is uninhabited, the first one contributes the constraint False.
        records = [record for record in union.items if self.context.is_inhabited(record)] or union.items[:1]
        which = self._cases(records, f"{name}.class", at).of.items()
        variants = {r.cls: v.SymOptional(has, self._value(r, f"{name}.{i}", at)) for i, (r, has) in enumerate(which)}
        return join_variants(variants, union)

    def _unbounded_scalar(self, type_: t.Type, name: str, at: Sequence[z3.ExprRef]) -> z3.ExprRef:
        made = _variable(name, sort_of(self.context, type_), at)
        if self.notes:
            self._constrain(in_range(self.context, type_, made), at)
            if isinstance(type_, t.Int) and (lowest := self.context.bound(type_.lo)) is not None:
                self.context.ranges.record(made, lowest)
        return made

    def _constrain(self, fact: Formula, at: Sequence[z3.ExprRef]) -> None:
        if self.notes and fact is not True:
            self.known.append(forall(at, fact))

    def _cases(self, choices: Sequence[Any], name: str, at: Sequence[z3.ExprRef]) -> v.Cases:
        """Encode a choice as a binary decision tree, which needs no exactly-one constraint."""
        if not choices:
            self._constrain(False, at)
        if len(choices) <= 1:
            return v.Cases(dict.fromkeys(choices, True))
        half = len(choices) // 2
        first = _variable(name, BOOLEAN, at)
        low, high = self._cases(choices[:half], f"{name}.low", at), self._cases(choices[half:], f"{name}.high", at)
        return v.cases((*v.guard_cases(low, first), *v.guard_cases(high, neg(first))))

    def _sequence(self, type_: t.SeqT, name: str, at: Sequence[z3.ExprRef]) -> v.SymSequence | v.SymArray:
        most = self.context.bound(type_.most)
        if most is None:
            length = _variable(f"{name}.length", INTEGER, at)
            if self.notes:
                self._constrain(length >= 0, at)
                self.context.ranges.record(length, 0)
            item = self._function(type_.item, f"{name}.item", at, make_fresh(INTEGER, "index"))
            return v.SymArray(length, v.once_per_index(lambda i: item(v.to_term(i, INTEGER))))
        length = self._cases(range(most + 1), f"{name}.length", at)
        return v.SymSequence(length, tuple(self._value(type_.item, f"{name}.{i}", at) for i in range(most)))

    def _members(self, item: t.Type, name: str, at: Sequence[z3.ExprRef]) -> v.Set:
        if not self.context.is_inhabited(item):  # the constraint on a member would be unsatisfiable
            return make_bit_set(self.context, item, ())
        if not self.context.is_unbounded(item):
            known = enumerate(self.context.values(item))
            pairs = ((concrete, _variable(f"{name}.{number}", BOOLEAN, at)) for number, concrete in known)
            return make_bit_set(self.context, item, pairs)
        if has_skeletons(self.context, item):
            return _relation(self.context, item, name, at)
        return self._identified(item, name, at)

    def _identified(self, item: t.Type, name: str, at: Sequence[z3.ExprRef]) -> v.SymPredicateSet:
        """Return a set whose members are functions of an identifier, which suits members that contain collections."""
        member = self._function(item, f"{name}.item", at, make_fresh(_IDENTIFIER, "member"))

        def elements() -> Iterator[v.GuardedItem]:
            which = make_fresh(_IDENTIFIER, "member")
            yield v.GuardedItem(_variable(name, BOOLEAN, (*at, which)), member(which), (which,))

        return v.SymPredicateSet(lambda x: occurs_in(elements(), x), elements)

    def _map(self, key: t.Type, value: t.Type, name: str, at: Sequence[z3.ExprRef]) -> v.SymTable | v.SymTotalMap:
        if not self.context.is_unbounded(key):
            known = enumerate(self.context.values(key))
            entries = {k: self._value(value, f"{name}.{number}", at) for number, k in known}
            return v.SymTable(entries, lifter(self.context, key))
        functions = []
        for number, skeleton in enumerate(skeletons(self.context, key)):
            places = [make_fresh(sort_of(self.context, hole.type), "key") for hole in holes(skeleton)]
            functions.append((skeleton, self._function(value, f"{name}.{number}", at, *places)))

        def candidates(wanted: Value) -> Iterator[tuple[Value, Formula]]:
            for skeleton, function in functions:
                check_deadline(Cost.EXPRESSION)  # one expression may try every shape of key against every other
                terms: list[Any] = []
                if (fits := match_skeleton(skeleton, wanted, terms, self.context)) is not False:
                    yield function(*terms), fits

        return v.SymTotalMap(lambda wanted: merge_values(candidates(wanted)), key_set(self.context, key))

    def _function(
        self, type_: t.Type, name: str, at: Sequence[z3.ExprRef], *places: z3.ExprRef
    ) -> Callable[..., Value]:
        """Return an arbitrary function of `places`. Its domain constraints are recorded once, quantified."""
        if self.notes:
            self._value(type_, name, (*at, *places))
        quiet = replace(self, notes=False)
        return lambda *where: quiet._value(type_, name, (*at, *where))


def _variable(name: str, sort: z3.SortRef, at: Sequence[z3.ExprRef]) -> Any:
    """Return an uninterpreted constant, or an uninterpreted function applied to `at`."""
    if not at:
        return z3.Const(name, sort)
    sorts = [*map(sort_of_term, at), sort]
    key = (name, *[argument_sort.ast.value for argument_sort in sorts])
    if key not in _FUNCTIONS:
        _FUNCTIONS[key] = z3.Function(name, *sorts)
    return make_application(_FUNCTIONS[key], at)


def _relation(context: EncodingContext, item: t.Type, name: str, at: Sequence[z3.ExprRef] = ()) -> v.SymPredicateSet:
    """Return an arbitrary set of an unbounded type, as one uninterpreted relation per skeleton."""
    shapes = [(f"{name}.{i}", s, tuple(holes(s))) for i, s in enumerate(skeletons(context, item))]

    @cache
    def template(symbol: str, holes: tuple[Hole, ...]) -> tuple[z3.BoolRef, list[z3.ExprRef]]:
        terms = [make_fresh(sort_of(context, hole.type), "hole") for hole in holes]
        ranges = [in_range(context, hole.type, term) for hole, term in zip(holes, terms, strict=True)]
        return as_term(conj(*ranges, _variable(symbol, BOOLEAN, (*at, *terms)))), terms

    def member(symbol: str, holes: tuple[Hole, ...], terms: list[Any]) -> Formula:
        return substitute(*template(symbol, holes), terms)

    def contains(value: Value) -> Formula:
        return any_of(_in_shape(value, *shape) for shape in shapes)

    def _in_shape(value: Value, symbol: str, skeleton: Any, holes: tuple[Hole, ...]) -> Formula:
        terms: list[Any] = []
        fits = match_skeleton(skeleton, value, terms, context)
        return False if fits is False else conj(fits, member(symbol, holes, terms))

    def elements() -> Iterator[v.GuardedItem]:
        for symbol, skeleton, argument_shape in shapes:
            terms = [make_fresh(sort_of(context, hole.type), "any") for hole in argument_shape]
            yield v.GuardedItem(member(symbol, argument_shape, terms), fill_holes(skeleton, iter(terms)), tuple(terms))

    return v.SymPredicateSet(contains, elements)
