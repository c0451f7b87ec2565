"""Keep the symmetry of a cluster or symbol class although its order decides whether a step fails.

    require(all(server.log[-1] <= term for server in self.servers))    # may stop before an empty log

A search without symmetry has a state for each order of the servers, so it fails if any server would as the first.
An iteration that evaluates every item fails in just those cases, and treats all members alike.

That needs each item to be the first in some order. Two nested iterations over one cluster start with the same member,
so evaluating every pair could fail where the model never does. Such code is left as it is, and turns symmetry off.
A doubt must end there too: it only costs states.

Nor can each item be the first in a domain of records or sets, in the members of several clusters, or in `permutations`
and `combinations` of members. Two nested clauses of `any` or `all` do keep symmetry if the inner one starts with `if
a.id != b.id`, or if each operation that may fail reads one variable and is always evaluated, as in `a.log[-1] <=
b.log[-1]`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from typing import NamedTuple

from ... import ir
from ...ir.callgraph import walk_reachable
from ..iteration_order.analysis import OrderAnalysis, analyse_function
from ..iteration_order.probing import list_iterations
from ..iteration_order.skipping import Skip, fails_for_one_variable, find_skips
from ..iteration_order.updates import is_same, strip
from .identities import symmetric_names
from .symmetry import find_key_types


class _Iteration(NamedTuple):
    """An iteration that may skip a failure, and whose order is that of the members of `names`."""

    skip: Skip
    names: frozenset[str]
    is_unordered: bool
    can_start_anywhere: bool


def keep_symmetry(
    program: ir.Program, probed: Sequence[ir.Expr], can_probe: Callable[[ir.Expr], bool]
) -> tuple[list[ir.Expr], list[ir.Asymmetry]]:
    """Return which iterables must evaluate every item besides those `probed`, and a notice for each lost class."""
    iterations = list(_find_iterations(program, set(map(id, probed))))
    nested = set(_find_nested(program, [iteration for iteration in iterations if not iteration.is_unordered]))
    lost: dict[str, ir.Asymmetry] = {}
    for skip, names, _, can_start_anywhere in iterations:
        if can_start_anywhere and id(skip.iterable) not in nested and can_probe(skip.iterable):
            continue
        why = f"their order may decide whether line {skip.failure.place.line} fails"
        for name in sorted(names - program.asymmetric):
            lost.setdefault(name, ir.Asymmetry(skip.iterable.place, name, why, hides_failure=True))
    asymmetric = program.asymmetric | lost.keys()
    return [skip.iterable for skip, names, *_ in iterations if not names <= asymmetric], list(lost.values())


def _find_iterations(program: ir.Program, probed: Collection[int]) -> Iterator[_Iteration]:
    analyses: dict[str, OrderAnalysis] = {}
    for skip in find_skips(program):
        inference = analyse_function(program, skip.function, analyses).inference
        ordering = inference.ordering(skip.iterable)
        names = set[str]()
        for source in ordering.sources:
            names |= inference.names(source)
            if isinstance(source.type, ir.BagT):  # values come in the order of their keys
                names |= {name for key in find_key_types(program, source) for name in symmetric_names(program, key)}
        if names and id(skip.iterable) not in probed:
            is_of_one_class = ordering.is_per_member and len(names) == 1
            yield _Iteration(skip, frozenset(names), ordering.is_arbitrary, ordering.is_arbitrary or is_of_one_class)


def _find_nested(program: ir.Program, iterations: Sequence[_Iteration]) -> Iterator[int]:
    """Yield the `id` of each iterable with another over the same members inside, if some pair of items cannot lead."""
    by_id = {id(iteration.skip.iterable): iteration for iteration in iterations}
    for outer, inside in list_iterations(program, by_id):
        skip, names, *_ = by_id[id(outer)]
        inner = {
            id(node)
            for node in walk_reachable(program, *inside)
            if id(node) in by_id and not names.isdisjoint(by_id[id(node)].names)
        }
        if not inner:
            continue
        pair = _find_pair(program.functions[skip.function], outer)
        if pair is None or inner != {id(pair.inner.iterable)}:
            yield id(outer)
            continue
        if not (_passes_over_equal_items(pair) or _fails_for_equal_items(program, skip.function, pair)):
            yield id(outer)


class _Pair(NamedTuple):
    """Two adjacent clauses, and the quantifier that ends with the inner one."""

    outer: ir.Generator
    inner: ir.Generator
    quantified: ir.Quantified


def _find_pair(function: ir.Function, iterable: ir.Expr) -> _Pair | None:
    for node in ir.walk(*function.body):
        match node:
            case ir.Quantified(generators=[*_, outer, inner]) if outer.iterable is iterable:
                return _Pair(outer, inner, node)
            case ir.Quantified(generators=[*_, outer], body=ir.Quantified(generators=[inner]) as body):
                if outer.iterable is iterable:
                    return _Pair(outer, inner, body)
    return None


def _passes_over_equal_items(pair: _Pair) -> bool:
    """Return whether the inner clause goes on past the outer one's member, so that any other can be next."""
    if not all(isinstance(strip(clause.iterable), ir.Processes | ir.Domain) for clause in (pair.outer, pair.inner)):
        return False
    if pair.inner.conditions:
        return _value_for_equal_items(pair.inner.conditions[0], pair) is False
    return _value_for_equal_items(pair.quantified.body, pair) is (pair.quantified.quantifier is ir.Quantifier.ALL)


def _value_for_equal_items(test: ir.Expr, pair: _Pair) -> bool | None:
    """Return the value of a test that starts by comparing both variables, if they are equal and that decides it."""
    match test:
        case ir.Not(value=inner):
            value = _value_for_equal_items(inner, pair)
            return None if value is None else not value
        case ir.Logic(op=op, items=[first, *_]):
            is_or = op is ir.LogicOp.OR
            return is_or if _value_for_equal_items(first, pair) is is_or else None
        case ir.Equal(left=left, right=right):
            variables = {pair.outer.target.name, pair.inner.target.name}
            if len(variables) == 2 and {_name_member(left), _name_member(right)} == variables:
                return True
    return None


def _name_member(value: ir.Expr) -> str | None:
    match strip(value):
        case ir.Local(name=name) | ir.Identity(owner=ir.Local(name=name)):
            return name
    return None


def _fails_for_equal_items(program: ir.Program, function: str, pair: _Pair) -> bool:
    """Return whether a pair can only fail if one of its members fails together with itself, as `a[-1] < b[-1]` does."""
    outer, inner, quantified = pair
    if outer.conditions or inner.conditions or not (outer.target.name and inner.target.name):
        return False
    if not (isinstance(strip(outer.iterable), ir.Processes | ir.Domain) and is_same(outer.iterable, inner.iterable)):
        return False
    if outer.iterable.type != inner.iterable.type:
        return False
    return fails_for_one_variable(program, function, quantified.body, outer.target.name, inner.target.name)
