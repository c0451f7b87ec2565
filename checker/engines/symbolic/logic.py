"""Boolean connectives and quantifiers with constant folding. Constants are Python bools; the rest are Z3 terms."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import permutations
from typing import Any, TypeAlias, TypeVar

import z3

Formula: TypeAlias = bool | z3.BoolRef
"""A truth value that may depend on the state."""

T = TypeVar("T", bound=z3.ExprRef)

_CONTEXT = z3.main_ctx()


def _id(formula: z3.ExprRef) -> int:
    """Return the address of a term. Z3 shares equal terms, so it identifies the term while that is alive."""
    address: int = formula.ast.value
    return address


def operator_of(formula: z3.ExprRef) -> int | None:
    """Return the `Z3_OP_*` code of a formula, or None for a quantifier. `z3.is_and` and the like are much slower."""
    context, ast = _CONTEXT.ref(), formula.ast
    if z3.Z3_get_ast_kind(context, ast) != z3.Z3_APP_AST:
        return None
    return int(z3.Z3_get_decl_kind(context, z3.Z3_get_app_decl(context, ast)))


def _operands(formula: z3.BoolRef) -> list[z3.BoolRef]:
    """Return the operands of a Boolean connective."""
    context, ast = _CONTEXT.ref(), formula.ast
    count = z3.Z3_get_app_num_args(context, ast)
    return [z3.BoolRef(z3.Z3_get_app_arg(context, ast, i), _CONTEXT) for i in range(count)]


def apply_relation(make: Any, one: z3.ExprRef, other: z3.ExprRef) -> z3.BoolRef:
    """Apply a binary `Z3_mk_*` relation to terms of the same sort, without the costly coercions of the operators."""
    return z3.BoolRef(make(_CONTEXT.ref(), one.ast, other.ast), _CONTEXT)


def conj(*formulas: Formula) -> Formula:
    """Return the conjunction of the arguments."""
    return all_of(formulas)


def all_of(formulas: Iterable[Formula]) -> Formula:
    """Return the conjunction of an iterable."""
    return _fold(formulas, False, z3.Z3_mk_and)


def disj(*formulas: Formula) -> Formula:
    """Return the disjunction of the arguments."""
    return any_of(formulas)


def any_of(formulas: Iterable[Formula]) -> Formula:
    """Return the disjunction of an iterable."""
    return _fold(formulas, True, z3.Z3_mk_or)


def _fold(formulas: Iterable[Formula], absorbing: bool, make: Any) -> Formula:
    """Fold a connective whose absorbing element is `absorbing`."""
    kept: dict[int, z3.BoolRef] = {}
    for formula in formulas:
        if formula is absorbing:
            return absorbing
        if not isinstance(formula, bool):
            kept[_id(formula)] = formula
    if len(kept) <= 1:
        return next(iter(kept.values()), not absorbing)
    return _make_nary(make, list(kept.values()))


def _make_nary(make: Any, parts: Sequence[z3.BoolRef]) -> z3.BoolRef:
    # Z3's C API takes a tenth of the time of `z3.And`.
    return z3.BoolRef(make(_CONTEXT.ref(), len(parts), _array(parts)), _CONTEXT)


def _array(terms: Sequence[z3.ExprRef]) -> Any:
    return (z3.Ast * len(terms))(*[term.ast for term in terms])


def neg(formula: Formula) -> Formula:
    """Return the negation."""
    if isinstance(formula, bool):
        return not formula
    operator = operator_of(formula)
    if operator == z3.Z3_OP_NOT:
        return _operands(formula)[0]
    if operator == z3.Z3_OP_OR:
        return all_of(neg(part) for part in _flatten(formula, z3.Z3_OP_OR))
    return z3.BoolRef(z3.Z3_mk_not(_CONTEXT.ref(), formula.as_ast()), _CONTEXT)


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
    return apply_relation(z3.Z3_mk_eq, one, other)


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
    return z3.BoolRef(z3.Z3_mk_ite(_CONTEXT.ref(), test.as_ast(), then.as_ast(), other.as_ast()), _CONTEXT)


def at_most(formulas: Sequence[z3.BoolRef], most: int) -> z3.BoolRef:
    """Encode that at most `most` of the formulas are true."""
    return _make_nary(lambda *arguments: z3.Z3_mk_atmost(*arguments, most), formulas)


def same_term(one: z3.ExprRef, other: z3.ExprRef) -> Formula:
    """Encode the equality of two terms of the same sort."""
    return _id(one) == _id(other) or apply_relation(z3.Z3_mk_eq, one, other)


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
        left = [each for each in left if not each.eq(variable)]
        solved = all_of(_fold_reflexive(each) for each in conjuncts(substitute(solved, [variable], [term])))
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
    sorts = (z3.Sort * count)(*[z3.Z3_get_sort(context, each.ast) for each in variables])
    names = (z3.Symbol * count)(*[z3.Z3_mk_string_symbol(context, f"bound{i}") for i in range(count)])
    return z3.BoolRef(z3.Z3_mk_exists(context, 1, 0, None, count, sorts, names, inside.ast), _CONTEXT)


def substitute(term: T, old: Sequence[z3.ExprRef], new: Sequence[z3.ExprRef]) -> T:
    """Replace terms simultaneously."""
    assert len(old) == len(new)
    result: T = type(term)(z3.Z3_substitute(_CONTEXT.ref(), term.ast, len(old), _array(old), _array(new)), _CONTEXT)
    return result


def apply_function(function: z3.FuncDeclRef, arguments: Sequence[z3.ExprRef], result: type[T]) -> T:
    """Apply a function to terms of the right sorts, without the costly coercions of calling it."""
    term: T = result(z3.Z3_mk_app(_CONTEXT.ref(), function.ast, len(arguments), _array(arguments)), _CONTEXT)
    return term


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
    for part in conjuncts(body):
        if operator_of(part) == z3.Z3_OP_EQ:
            for one, other in permutations((part.arg(0), part.arg(1))):
                for variable, term in _isolate(one, other):
                    if _id(variable) in map(_id, variables) and not _occurs(variable, term):
                        return variable, term
    return None


def _isolate(one: z3.ExprRef, other: z3.ExprRef) -> Iterator[tuple[z3.ExprRef, z3.ExprRef]]:
    """Yield `one == other` solved for `one`, and for each of its two addends."""
    yield one, other
    if operator_of(one) == z3.Z3_OP_ADD and one.num_args() == 2:
        yield from ((addend, other - rest) for addend, rest in permutations(one.children()))


def conjuncts(formula: z3.BoolRef) -> Iterator[z3.BoolRef]:
    """Flatten nested conjunctions."""
    return _flatten(formula, z3.Z3_OP_AND)


def _flatten(formula: z3.BoolRef, operator: int) -> Iterator[z3.BoolRef]:
    """Yield the operands of a nested connective, which can be deeper than Python's recursion limit."""
    pending, seen = [formula], set[int]()
    while pending:
        if _id(part := pending.pop()) in seen:
            continue
        seen.add(_id(part))
        if operator_of(part) == operator:
            pending += reversed(_operands(part))
        else:
            yield part


def _occurs(variable: z3.ExprRef, term: z3.ExprRef) -> bool:
    return _id(substitute(term, [variable], [z3.FreshConst(variable.sort())])) != _id(term)


def _fold_reflexive(formula: z3.BoolRef) -> Formula:
    """Simplify `t == t` to True."""
    if operator_of(formula) == z3.Z3_OP_EQ and formula.arg(0).eq(formula.arg(1)):
        return True
    return formula


def as_term(formula: Formula) -> z3.BoolRef:
    """Convert a formula to a Z3 term."""
    return z3.BoolVal(formula) if isinstance(formula, bool) else formula
