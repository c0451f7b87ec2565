"""Find the loops and quantifiers that can stop before an item for which they would fail.

    any(self.log[index] == entry for index in self.acked)    # may stop before an index that is out of range

Whether such a failure happens depends on the order of the items. Reporting too many makes the search evaluate more, or
turns symmetry off; missing one can hide the failure. So an operation counts as one that may fail unless a test on the
way to it shows otherwise.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import partial
from typing import NamedTuple

from ....models.language.memo import once_per_check
from ... import ir
from ...ir.callgraph import fields_written, walk_reachable
from ...ir.monotonicity import evaluates_all, is_always_true
from ...ir.signs import ProgramSigns, Signs
from ..checks.identities import may_have_wrong_cluster
from ..expressions.evaluation import free_variables, may_fail
from .facts import Facts, drop_dependent, find_implied, find_membership
from .loops import assigned_locals, find_exits, pattern_names
from .partial_maps import may_lack_keys
from .ranges import is_in_range
from .safe_operations import has_lower_limit, is_safe, is_tested

Fatal = bool | None
"""The value of a condition that is certain to violate a property or an assertion, if there is one."""


class Skip(NamedTuple):
    """An iteration in a function that may stop before it reaches `failure`."""

    function: str
    iterable: ir.Expr
    failure: ir.Node


@once_per_check
def find_skips(program: ir.Program) -> list[Skip]:
    """Return the iterations of the steps and invariants that can skip a failure without a violation of their own."""
    analysis = _SkipAnalysis(program, ProgramSigns(program))
    conditions = [assumption.function for assumption in program.assumptions] + [
        condition.function for condition in program.fault_conditions
    ]
    for name in (*program.steps, *program.histories, *program.constraints, *conditions):
        analysis.function(name, None)
    for invariant in (*program.invariants, *program.step_invariants):
        analysis.function(invariant.function, False)
    return analysis.found


def find_failures(program: ir.Program, function: ir.Function, signs: Signs | None = None) -> list[ir.Node]:
    """Return the operations of a function that may fail, and one for each call that may.

    With `signs`, also return those that are too unlikely to fail for a warning, such as a negative index or
    a lookup in a local map. An identity of another cluster is left to the caller, which may know the senders.
    """
    return _SkipAnalysis(program, signs, trusts_clusters=True).failures(function)


def fails_for_one_variable(program: ir.Program, function: str, test: ir.Expr, one: str, other: str) -> bool:
    """Return whether each part of a test that may fail is always evaluated, and reads only one of two variables."""
    return _SkipAnalysis(program, ProgramSigns(program)).fails_for_one_variable(function, test, one, other)


class _SkipAnalysis:
    """A traversal whose methods return the operations that may fail."""

    def __init__(
        self, program: ir.Program, signs: Signs | ProgramSigns | None, *, trusts_clusters: bool = False
    ) -> None:
        self._trusts_clusters = trusts_clusters
        self._signs = signs
        self.found: list[Skip] = []
        self._program = program
        self._failures: dict[tuple[str, Fatal], list[ir.Node]] = {}
        self._current = ""

    def function(self, name: str, fatal: Fatal) -> list[ir.Node]:
        """Analyse a function whose result may be fatal."""
        if (name, fatal) not in self._failures:
            caller, self._current = self._current, name
            failures = self._block(self._program.functions[name].body, (), fatal)
            self._failures[name, fatal], self._current = failures[:1], caller
        return self._failures[name, fatal]

    def failures(self, function: ir.Function) -> list[ir.Node]:
        """Return all operations of a function that may fail."""
        self._current = function.name
        return self._block(function.body, (), None)

    def fails_for_one_variable(self, function: str, test: ir.Expr, one: str, other: str) -> bool:
        """See the function of this name."""
        self._current = function

        def count_without(*variables: str) -> Counter[int]:
            return Counter(map(id, self._settled([test], frozenset(variables), ())))

        settled = count_without(one) + count_without(other) - count_without(one, other)
        return Counter(map(id, self._expr(test, ()))) <= settled

    def _block(self, body: Sequence[ir.Stmt], facts: Facts, fatal: Fatal) -> list[ir.Node]:
        failures: list[ir.Node] = []
        for stmt in body:
            later = self._unchanged(facts, stmt) if stmt is not body[-1] or isinstance(stmt, ir.For) else ()
            match stmt:
                case ir.If(test=test, then=then, other=other):
                    decisive: bool | None = None
                    if _is_fatal(then, fatal):
                        decisive = True
                    elif _is_fatal(other, fatal):
                        decisive = False
                    failures += self._expr(test, facts, decisive)
                    for outcome, branch, rest in ((True, then, other), (False, other, then)):
                        known = self._unchanged((*facts, *find_implied(test, outcome)), test)
                        failures += self._block(branch, known, fatal)
                        if _leaves(rest):
                            later = self._unchanged(known, *branch)
                case ir.For():
                    failures += self._expr(stmt.iterable, facts) + self._loop(stmt, later, fatal)
                case ir.Require(condition=test) | ir.Assert(condition=test):
                    is_assertion = isinstance(stmt, ir.Assert)
                    if is_assertion:
                        failures += self._expr(test, facts, fatal=False)
                        failures.append(stmt)
                    else:
                        failures += self._expr(test, facts, fatal=None)
                    later = self._unchanged((*facts, *find_implied(test, True)), test)
                case _:
                    failures += self._operands(stmt, facts, fatal if isinstance(stmt, ir.Return) else None)
            facts = later
        return failures

    def _loop(self, loop: ir.For, facts: Facts, fatal: Fatal) -> list[ir.Node]:
        facts = (*facts, *self._unchanged(find_membership(loop), *loop.body))
        failures = self._block(loop.body, facts, fatal)
        if not failures:
            return failures
        # The statements before the first that uses the item do the same whichever item comes first.
        variables, body = assigned_locals([loop.replaced(body=())]), loop.body
        count = next((i for i, stmt in enumerate(body) if variables & free_variables(stmt)), len(body))
        start, rest = body[:count], body[count:]
        if self._has_guard(*rest) or any(not _is_fatal([end.node], fatal) for end in find_exits(rest)):
            varying = variables | assigned_locals(ir.walk(*rest))
            settled = self._block(start, facts, fatal)
            settled += self._settled(_leading_operands(rest), varying, self._unchanged(facts, *start))
            self._note(loop.iterable, failures, settled)
        return failures

    def _has_guard(self, *nodes: ir.Node) -> bool:
        return any(isinstance(node, ir.Require) for node in walk_reachable(self._program, *nodes))

    def _settled(self, operands: Sequence[ir.Expr], varying: frozenset[str], facts: Facts) -> list[ir.Node]:
        """Return the failures of these expressions that the first iteration has whatever its item is."""
        failures: list[ir.Node] = []
        noted = len(self.found)
        for operand in operands:
            if self._has_guard(operand):
                break
            failures += [failure for part in _constant_parts(operand, varying) for failure in self._expr(part, facts)]
        del self.found[noted:]  # they were noted with their context
        return failures

    def _note(self, iterable: ir.Expr, failures: Sequence[ir.Node], settled: Sequence[ir.Node] = ()) -> None:
        """Record the first of the failures that an iteration can skip. A helper's is listed once for each call."""
        skipped = Counter(map(id, failures)) - Counter(map(id, settled))
        self.found += [Skip(self._current, iterable, failure) for failure in failures if skipped[id(failure)]][:1]

    def _unchanged(self, facts: Facts, *nodes: ir.Node) -> Facts:
        """Return the facts that still hold after these nodes."""
        if not facts:
            return facts
        statements = [node for node in ir.walk(*nodes) if isinstance(node, ir.Stmt)]
        fields = fields_written(self._program, *nodes)
        return drop_dependent(facts, assigned_locals(statements) | fields, bool(fields))

    def _operands(self, node: ir.Node, facts: Facts, fatal: Fatal = None) -> list[ir.Node]:
        operands = (child for child in ir.children(node) if isinstance(child, ir.Expr))
        return [failure for operand in operands for failure in self._expr(operand, facts, fatal)]

    def _expr(self, expr: ir.Expr, facts: Facts, fatal: Fatal = None) -> list[ir.Node]:
        failures: list[ir.Node] = []
        match expr:
            case ir.Not(value=value):
                return self._expr(value, facts, None if fatal is None else not fatal)
            case ir.Logic(op=ir.LogicOp.AND, items=[ir.Quantified() as every, ir.Quantified() as wanted]) if (
                evaluates_all(every, wanted)
            ):
                return self._expr(every, facts)
            case ir.Logic(op=op, items=items):
                decisive = op is ir.LogicOp.OR
                for item in items:
                    failures += self._expr(item, facts, fatal if fatal == decisive or item is items[-1] else None)
                    facts = (*facts, *find_implied(item, not decisive))
                return failures
            case ir.Conditional(test=test, then=then, other=other):
                failures += self._expr(then, (*facts, *find_implied(test, True)), fatal)
                failures += self._expr(other, (*facts, *find_implied(test, False)), fatal)
                return self._expr(test, facts) + failures
            case ir.HeardWhere(target=target, condition=condition):
                return self._expr(condition, drop_dependent(facts, frozenset({target.name}), False))
            case ir.Call(functions=functions):
                failures += [failure for name in functions for failure in self.function(name, fatal)]
            case ir.MapItem(value=whole, key=key) if self._may_lack_keys(whole):
                if not is_tested(key, whole, facts):
                    failures.append(expr)
            case _ if (may_fail([expr]) and not is_safe(expr, facts)) or self._rarely_fails(expr, facts):
                failures.append(expr)
        if hasattr(expr, "generators"):
            return failures + self._comprehension(expr, expr.generators, facts, fatal)
        return failures + self._operands(expr, facts)

    def _may_lack_keys(self, table: ir.Expr) -> bool:
        return self._signs is not None and may_lack_keys(self._program, self._current, table)

    def _rarely_fails(self, expr: ir.Expr, facts: Facts) -> bool:
        if self._signs is None:
            return False
        function = self._program.functions[self._current]
        match expr:
            case ir.SeqItem(value=whole, index=index):
                length = ir.Length(index.place, ir.Int(), whole)
                return not has_lower_limit(index, length, facts, partial(self._signs.is_natural, function))
            case ir.MapItem(value=whole, key=key) if is_tested(key, whole, facts):
                return False
            case ir.MapItem(value=ir.Expr(type=ir.MapT() as table), key=key) if not isinstance(table, ir.DictT):
                if not is_in_range(self._program, function.name, key, self._signs.list_changed(function)):
                    return True
            case ir.Nth():
                return True
        return not self._trusts_clusters and may_have_wrong_cluster(self._program, function, expr)

    def _comprehension(
        self, expr: ir.Expr, clauses: Sequence[ir.Generator], facts: Facts, fatal: Fatal
    ) -> list[ir.Node]:
        failures: list[ir.Node] = []
        starts = []  # the number of failures outside each clause, and the facts at its start
        for clause in clauses:
            failures += self._expr(clause.iterable, facts)
            facts = (*drop_dependent(facts, assigned_locals([clause]), False), *find_membership(clause))
            starts.append((len(failures), facts))
            for test in clause.conditions:
                failures += self._expr(test, facts)
                facts = (*facts, *find_implied(test, True))
        if not isinstance(expr, ir.Quantified) or is_always_true(expr):
            return failures + self._operands(expr, facts)
        if fatal == (expr.quantifier is ir.Quantifier.ANY):
            return failures + self._operands(expr, facts, fatal)
        failures += self._operands(expr, facts)
        for number, (clause, (start, known)) in enumerate(zip(clauses, starts, strict=True)):
            if failures[start:]:
                first, *_ = *clause.conditions, *(later.iterable for later in clauses[number + 1 :]), expr.body
                settled = self._settled([first], frozenset(pattern_names(clause.target)), known)
                self._note(clause.iterable, failures[start:], settled)
        return failures


def _leading_operands(body: Sequence[ir.Stmt]) -> list[ir.Expr]:
    """Return the operands of a block's statements, up to the first that may decide what runs next."""
    operands: list[ir.Expr] = []
    for stmt in body:
        operands += (child for child in ir.children(stmt) if isinstance(child, ir.Expr))
        if not isinstance(stmt, ir.Assign):
            break
    return operands


def _constant_parts(expr: ir.Expr, varying: frozenset[str]) -> Iterator[ir.Expr]:
    """Yield the largest parts of an expression that are always evaluated and read none of these variables."""
    if varying.isdisjoint(free_variables(expr)):
        yield expr
        return
    operands: Sequence[ir.Node] = ir.children(expr)
    if isinstance(expr, ir.Logic | ir.Conditional | ir.HeardWhere):
        operands = operands[:1]
    elif clauses := getattr(expr, "generators", ()):
        operands = [clauses[0].iterable]
    yield from (
        part for operand in operands if isinstance(operand, ir.Expr) for part in _constant_parts(operand, varying)
    )


def _leaves(body: Sequence[ir.Stmt]) -> bool:
    return bool(body) and isinstance(body[-1], ir.Return | ir.Break | ir.Continue)


def _is_fatal(body: Sequence[ir.Stmt], fatal: Fatal) -> bool:
    """Return whether a block does nothing but cause a violation."""
    match body:
        case [ir.Return(value=ir.Literal(value=bool(value)))]:
            return value == fatal
        case [ir.Assert(condition=ir.Literal(value=False))]:
            return True
    return False
