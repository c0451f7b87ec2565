"""The connectives and quantifiers that are built with Z3's C API."""

import gc
from random import Random

import pytest
import z3

from quorate.checker.engines.symbolic.formulas import logic, terms
from quorate.checker.engines.symbolic.formulas.logic import (
    as_term,
    conj,
    conjuncts,
    disj,
    exists,
    forall,
    iff,
    ite,
    neg,
)


def test_negation_handles_a_deeply_nested_disjunction():
    atoms, formula = z3.BoolVector("atom", 2000), False
    for atom in atoms:
        formula = disj(formula, atom)
    assert all(part.eq(z3.Not(atom)) for part, atom in zip(conjuncts(neg(formula)), atoms, strict=True))


def test_bound_names_do_not_distinguish_formulas():
    x, y = z3.Ints("x y")
    assert exists([x], x > 0).eq(exists([y], y > 0))
    assert not exists([x], x > y).eq(exists([y], x > y))


def test_nested_quantifiers_keep_their_variables_apart():
    (x, y), number = z3.Bools("x y"), z3.Int("number")
    assert z3.Solver().check(forall([x], exists([number, y], z3.And(number > 0, z3.Xor(x, y))))) == z3.sat
    assert z3.Solver().check(exists([y], forall([x], z3.Xor(x, y)))) == z3.unsat


def random_formula(random, atoms, depth):
    """Return the same formula twice: from the encoder's connectives, and from those of Z3's Python layer."""
    if depth == 0:
        leaf = random.choice([True, False, *atoms])
        return leaf, as_term(leaf)
    choices = [(neg, z3.Not, 1), (conj, z3.And, 3), (disj, z3.Or, 3), (iff, z3.BoolRef.__eq__, 2), (ite, z3.If, 3)]
    ours, theirs, count = random.choice(choices)
    parts = [random_formula(random, atoms, random.randrange(depth)) for _ in range(count)]
    return ours(*[each for each, _ in parts]), theirs(*[each for _, each in parts])


@pytest.mark.parametrize("remembered", [1, 7, logic.MAX_REMEMBERED])
def test_connectives_keep_their_meaning_while_z3_reuses_addresses(remembered, monkeypatch):
    monkeypatch.setattr(logic, "MAX_REMEMBERED", remembered)
    random, solver = Random(remembered), z3.SimpleSolver()
    for _ in range(300):
        atoms = [terms.make_fresh(terms.BOOLEAN, "atom") for _ in range(4)]
        ours, theirs = random_formula(random, atoms, 5)
        assert solver.check(as_term(ours) != theirs) == z3.unsat, (ours, theirs)


def test_an_equation_eliminates_its_variable():
    x, y = z3.Ints("x y")
    assert exists([x], conj(y == x, x > 3)).eq(y > 3)
    assert exists([x], conj(x + 1 == y, x > 3)).children()[1].eq(y - 1 > 3)
    assert terms.operator_at(exists([x], x == x * y).ast.value) is None  # still a quantifier


def test_a_term_that_z3_refuses_is_an_error():
    number, member = z3.Int("number"), z3.Const("member", z3.DeclareSort("member sort"))
    with pytest.raises(z3.Z3Exception):
        terms.make_relation(terms.LESS, number, member)
    with pytest.raises(z3.Z3Exception):
        terms.make_application(z3.Function("f", terms.INTEGER, terms.INTEGER), [member])
    with pytest.raises(z3.Z3Exception):
        terms.add_assertion(z3.SimpleSolver(), number.ast.value)


def test_a_term_is_released_with_its_last_reference():
    def allocated():
        gc.collect()
        return z3.Z3_get_estimated_alloc_size()

    atoms = z3.BoolVector("atom", 1000)
    addresses, before = [each.ast.value for each in atoms], allocated()
    for shift in range(1000):
        terms.make_connective(terms.AND, addresses[shift:] + addresses[:shift])
    assert allocated() - before < 1000 * 8 * len(atoms) / 4
