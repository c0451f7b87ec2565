"""Boolean connectives and quantifiers with constant folding. Constants are Python bools; the rest are Z3 terms."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import permutations
from typing import Any

import z3

from . import terms
from .terms import Address, make_relation, operands_at, operator_at, substitute, term_at

type Formula = bool | z3.BoolRef
"""A truth value that may depend on the state."""

MAX_REMEMBERED = 20_000
"""The number of results that each table below keeps. Most repetitions are close together.

An entry holds the terms whose addresses are in its key. Otherwise Z3 could give such an address to another term.
"""

_CONTEXT = z3.main_ctx()

_connectives: dict[tuple[int, ...], tuple[object, z3.BoolRef]] = {}
"""Recent conjunctions and disjunctions by absorbing element and operands, each after those operands."""

_negations: dict[Address, tuple[z3.BoolRef, Formula]] = {}
"""Recently negated formulas, each with its negation."""


def _id(formula: z3.ExprRef) -> Address:
    address: Address = formula.ast.value
    return address


def _remember(table: dict[Any, Any], key: object, value: object) -> None:
    if len(table) >= MAX_REMEMBERED:
        table.clear()
    table[key] = value


def conj(*formulas: Formula) -> Formula:
    """Return the conjunction of the arguments."""
    return _fold(formulas, False)


def all_of(formulas: Iterable[Formula]) -> Formula:
    """Return the conjunction of an iterable."""
    return _fold(formulas, False)


def disj(*formulas: Formula) -> Formula:
    """Return the disjunction of the arguments."""
    return _fold(formulas, True)


def any_of(formulas: Iterable[Formula]) -> Formula:
    """Return the disjunction of an iterable."""
    return _fold(formulas, True)


def _fold(formulas: Iterable[Formula], absorbing: bool) -> Formula:
    """Fold the connective whose absorbing element is `absorbing`."""
    neutral = not absorbing
    kept: dict[Address, Any] = {}
    formula: Any
    for formula in formulas:
        if formula is absorbing:
            return absorbing
        if formula is not neutral:
            kept[formula.ast.value] = formula
    if not kept:
        return neutral
    if len(kept) == 1:
        return kept.popitem()[1]
    key = (absorbing, *kept)
    known = _connectives.get(key)
    if known is None:
        known = kept, terms.make_connective(terms.OR if absorbing else terms.AND, kept)
        _remember(_connectives, key, known)
    return known[1]


def _array(parts: Sequence[z3.ExprRef]) -> Any:
    return (z3.Ast * len(parts))(*[part.ast for part in parts])


def neg(formula: Formula) -> Formula:
    """Return the negation."""
    if formula is True or formula is False:
        return not formula
    address = formula.ast.value
    known = _negations.get(address)
    if known is None:
        known = formula, _negate(address)
        _remember(_negations, address, known)
    return known[1]


def _negate(formula: Address) -> Formula:
    operator = operator_at(formula)
    if operator == z3.Z3_OP_NOT:
        return term_at(operands_at(formula)[0])
    if operator == z3.Z3_OP_OR:
        return all_of([_negate_part(part) for part in flatten(formula, z3.Z3_OP_OR)])
    return terms.make_negation(formula)


def _negate_part(formula: Address) -> Formula:
    known = _negations.get(formula)
    return _negate(formula) if known is None else known[1]


def implies(one: Formula, other: Formula) -> Formula:
    """Encode that `one` implies `other`."""
    return disj(neg(one), other)


def iff(one: Formula, other: Formula) -> Formula:
    """Encode that two formulas are equivalent."""
    if isinstance(one, bool):
        return other if one else neg(other)
    if isinstance(other, bool):
        return one if other else neg(one)
    if _id(one) == _id(other):
        return True
    return make_relation(terms.EQUAL, one, other)


def ite(test: Formula, then: Formula, other: Formula) -> Formula:
    """Return `then if test else other` for formulas."""
    if isinstance(test, bool):
        return then if test else other
    if isinstance(then, bool):
        return disj(test, other) if then else conj(neg(test), other)
    if isinstance(other, bool):
        return implies(test, then) if other else conj(test, then)
    if _id(then) == _id(other):
        return then
    return terms.make_conditional(test, then, other)


def at_most(formulas: Sequence[z3.BoolRef], most: int) -> z3.BoolRef:
    """Encode that at most `most` of the formulas are true."""
    return z3.BoolRef(z3.Z3_mk_atmost(_CONTEXT.ref(), len(formulas), _array(formulas), most), _CONTEXT)


def same_term(one: z3.ExprRef, other: z3.ExprRef) -> Formula:
    """Encode the equality of two terms of the same sort."""
    return _id(one) == _id(other) or make_relation(terms.EQUAL, one, other)


def forall(variables: Sequence[z3.ExprRef], body: Formula) -> Formula:
    """Quantify `body` universally."""
    return neg(exists(variables, neg(body))) if variables else body


def exists(variables: Sequence[z3.ExprRef], body: Formula) -> Formula:
    """Quantify `body` existentially, eliminating variables that an equation determines (the one-point rule).

    This removes most quantifiers in models, such as "a message with these fields was sent", so the solver has nothing
    to instantiate.
    """
    left, solved = list(variables), body
    while left and not isinstance(solved, bool) and (definition := _find_definition(left, solved)) is not None:
        variable, term = definition
        left = [other for other in left if _id(other) != _id(variable)]
        replaced = substitute(solved, [variable], [term])
        solved = all_of([term_at(part) for part in flatten(_id(replaced), z3.Z3_OP_AND) if not _is_reflexive(part)])
    if isinstance(solved, bool):
        return solved
    return _bind(left, solved) if left else solved


def _bind(variables: Sequence[z3.ExprRef], body: z3.BoolRef) -> z3.BoolRef:
    """Quantify existentially, naming the variables by position.

    Formulas that differ only in bound names are then one term, so Z3 sees which parts of a goal are hypotheses.
    """
    context, count = _CONTEXT.ref(), len(variables)
    named = z3.BoolRef(z3.Z3_mk_exists_const(context, 1, count, _array(variables), 0, None, body.ast), _CONTEXT)
    inside = z3.BoolRef(z3.Z3_get_quantifier_body(context, named.ast), _CONTEXT)
    sorts = (z3.Sort * count)(*[z3.Z3_get_sort(context, variable.ast) for variable in variables])
    names = (z3.Symbol * count)(*[z3.Z3_mk_string_symbol(context, f"bound{i}") for i in range(count)])
    return z3.BoolRef(z3.Z3_mk_exists(context, 1, 0, None, count, sorts, names, inside.ast), _CONTEXT)


def is_true_in(model: z3.ModelRef, formula: Formula) -> bool:
    """Evaluate a formula in a solver model. Unassigned variables are false."""
    if isinstance(formula, bool):
        return formula
    context, result = _CONTEXT.ref(), (z3.Ast * 1)()
    if not z3.Z3_model_eval(context, model.model, formula.ast, True, result):
        raise z3.Z3Exception("cannot evaluate a formula in the model")
    return bool(z3.Z3_get_bool_value(context, result[0]) == z3.Z3_L_TRUE)


def _find_definition(variables: Sequence[z3.ExprRef], body: z3.BoolRef) -> tuple[z3.ExprRef, z3.ExprRef] | None:
    """Find a conjunct `variable == term` and return its two sides."""
    bound = {_id(quantified): quantified for quantified in variables}
    for part in flatten(_id(body), z3.Z3_OP_AND):
        if operator_at(part) == z3.Z3_OP_EQ:
            for one, other in permutations(operands_at(part)):
                for variable, term in _isolate(bound, one, other):
                    if not _occurs(variable, term):
                        return variable, term
    return None


def _isolate(
    variables: Mapping[Address, z3.ExprRef], one: Address, other: Address
) -> Iterator[tuple[z3.ExprRef, z3.ExprRef]]:
    """Yield `one == other` solved for each of the variables that is `one`, or one of its two addends."""
    if one in variables:
        yield variables[one], term_at(other)
    if operator_at(one) == z3.Z3_OP_ADD and len(addends := operands_at(one)) == 2:
        for addend, rest in permutations(addends):
            if addend in variables:
                yield variables[addend], term_at(other) - term_at(rest)


def conjuncts(formula: z3.BoolRef) -> Iterator[z3.BoolRef]:
    """Flatten nested conjunctions."""
    for part in flatten(_id(formula), z3.Z3_OP_AND):
        yield term_at(part)


def flatten(formula: Address, operator: int) -> Iterator[Address]:
    """Yield the operands of a nested connective, which can be deeper than Python's recursion limit."""
    pending, seen = [formula], set[Address]()
    while pending:
        part = pending.pop()
        if part in seen:
            continue
        seen.add(part)
        if operator_at(part) == operator:
            pending += reversed(operands_at(part))
        else:
            yield part


def _occurs(variable: z3.ExprRef, term: z3.ExprRef) -> bool:
    other = terms.make_fresh(terms.sort_of_term(variable), "other")
    return _id(substitute(term, [variable], [other])) != _id(term)


def _is_reflexive(formula: Address) -> bool:
    """Return whether a formula has the form `t == t`."""
    return operator_at(formula) == z3.Z3_OP_EQ and len(set(operands_at(formula))) == 1


def as_term(formula: Formula) -> z3.BoolRef:
    """Convert a formula to a Z3 term."""
    return z3.BoolVal(formula) if isinstance(formula, bool) else formula
