"""Prove that an edit of a step or a predicate only rearranges its code, without looking at the values of any type."""

from __future__ import annotations

from collections.abc import Sequence

import z3

from .... import ir
from ....engines.symbolic.solving.queries import QUICK_RLIMITS, Sat, solve_once
from ....ir.type_bounds import bounds_of, names_in_bounds, walk_types
from ..steps.edits import StepKind
from .queries import Relation
from .step_queries import StepQuestion
from .transplant import Undecided, list_owned_fields
from .uninterpreted import ALARM, ENABLED, NETWORK, Symbols, UninterpretedRun, sort_of

EXTENSIONAL_RLIMIT = 100_000
"""The resource limit for showing that loop bodies in other words are equal. Each further unit takes longer."""


def is_refactoring(program: ir.Program, step: StepQuestion) -> bool:
    """Return True only if the candidate does what the base does, at all bounds and sizes.

    As in `compare_behaviour`, an error of the base leaves no run to match, and a check reports one of the candidate.
    """
    if step.chosen or step.kind is StepKind.INITIAL:
        return False
    fields = [field for cluster, field in list_owned_fields(program) if cluster == step.cluster]
    symbols = Symbols()
    try:
        old, new = (_run(program, symbols, fields, step, code.functions) for code in (step.old, step.new))
    except Undecided:
        return False
    common = [field.name for field in fields if (step.cluster, field.name) in step.fields]
    if any(_may_prune(field.type) for field in fields if field.name in new.assigned and field.name not in common):
        return False
    is_same = z3.And(*(old.state[key] == new.state[key] for key in (*common, ENABLED, NETWORK)))
    must_match = z3.Or(old.state[ENABLED], z3.And(step.is_watched, new.state[ENABLED]))
    return _is_valid(z3.Implies(must_match, is_same), z3.Implies(old.state[ALARM], new.state[ALARM]))


def is_related(program: ir.Program, old: ir.Function, new: ir.Function, relation: Relation) -> bool:
    """Return True only if the results of two predicates have a relation, and the new one fails where the old does."""
    old_types, new_types = ([ir.plain(each.type) for each in function.parameters] for function in (old, new))
    if old_types != new_types or not old.returns == new.returns == ir.Bool():
        return False
    arguments = [z3.Const(f"argument {number}", sort_of(type_)) for number, type_ in enumerate(new_types)]
    symbols = Symbols()
    old_run, new_run = (UninterpretedRun(program, symbols, ()) for _ in range(2))
    try:
        before, now = old_run.evaluate(old, arguments), new_run.evaluate(new, arguments)
    except Undecided:
        return False
    claims = {Relation.STRONGER: z3.Implies(now, before), Relation.WEAKER: z3.Implies(before, now)}
    return _is_valid(claims.get(relation, before == now), z3.Implies(old_run.fails, new_run.fails))


def _is_valid(*claims: z3.BoolRef) -> bool:
    negation = [z3.Not(z3.And(*claims))]
    if solve_once(negation, QUICK_RLIMITS[-1], {"smt.array.extensional": False}).sat is Sat.UNSAT:
        return True
    return solve_once(negation, EXTENSIONAL_RLIMIT).sat is Sat.UNSAT


def _run(
    program: ir.Program,
    symbols: Symbols,
    fields: Sequence[ir.Field],
    step: StepQuestion,
    functions: Sequence[ir.Function],
) -> UninterpretedRun:
    run = UninterpretedRun(program, symbols, fields)
    arguments = [z3.Const(f"argument {number}", sort_of(each.type)) for number, each in enumerate(step.drawn)]
    for function in functions:
        run.run(program.functions[function.name], arguments)
    return run


def _may_prune(type_: ir.Type) -> bool:
    return any(names_in_bounds(bounds_of(part)) for part in walk_types([type_]))
