"""Arithmetic on the sizes of sets of processes in a cluster of any size.

The solver has no cardinalities, so a comparison is supported only if it means "is a majority" or the opposite, however
it is written. That equivalence is itself proved, for all sizes.
"""

from __future__ import annotations

from functools import cache

import z3

from .....models.language import ModelError, Place
from .... import ir
from ..code.frame import unsupported_error
from ..context import EncodingContext
from . import values as v
from .algebra import set_items
from .logic import Formula, neg
from .quorums import as_majority
from .values import Value

SIZE, TOTAL = z3.Ints("size_of_set size_of_cluster")


def is_count(value: Value) -> bool:
    """Return whether the value depends on the size of a cluster of any size, or of a set of its processes."""
    return isinstance(value, v.SymCount) or (isinstance(value, v.SymCardinality) and bool(value.cluster))


def count_processes(context: EncodingContext, e: ir.Expr, some: v.Set) -> v.SymCount | v.SymCardinality | None:
    """Return the size of a set of processes, or None if none of them is in a cluster of any size."""
    clusters = {"" if isinstance(item.item, v.Cases) else item.item.sort().name() for item in set_items(some)}
    if clusters == {""}:
        return None
    if len(clusters) > 1:
        raise v.mixed_clusters_error()
    cluster = clusters.pop() if clusters else context.any_cluster_of(ir.parts(e.type)[0])
    if isinstance(e, ir.Members | ir.Peers):
        return v.SymCount(TOTAL - int(isinstance(e, ir.Peers)), cluster, None)
    return v.SymCardinality(some, cluster)


def operands(left: Value, right: Value, place: Place) -> tuple[z3.ArithRef, z3.ArithRef, v.SymCount]:
    """Return two operands as terms over `SIZE` and `TOTAL`, and a count that says what those stand for."""
    one, other = (_as_count(operand, place) for operand in (left, right))
    clusters = {count.cluster for count in (one, other)} - {""}
    if len(clusters) > 1 or (one.of is not None and other.of is not None and one.of is not other.of):
        raise _not_a_majority(place)
    return one.term, other.term, v.SymCount(TOTAL, clusters.pop(), other.of if one.of is None else one.of)


def _as_count(value: Value, place: Place) -> v.SymCount:
    match value:
        case v.SymCount():
            return value
        case v.SymCardinality(of, cluster) if cluster:
            return v.SymCount(SIZE, cluster, of)
        case v.Cases() if value.constant is not None:
            return v.SymCount(z3.IntVal(value.constant), "", None)
    raise _not_a_majority(place)


def count_less(left: Value, right: Value, place: Place) -> Formula:
    """Encode `left < right`. Raises: `ModelError` unless that is a test for or against a majority."""
    one, other, count = operands(left, right, place)
    meaning = _majority_test(one < other)
    if count.of is None or meaning is None:
        raise _not_a_majority(place)
    majority = as_majority(count.cluster, count.of)
    return majority if meaning else neg(majority)


@cache
def _majority_test(test: z3.BoolRef) -> bool | None:
    """Return True if the test holds exactly for majorities, False if exactly for other sets, and otherwise None."""
    for meaning in (True, False):
        solver = z3.SimpleSolver()
        solver.set(rlimit=1_000_000)
        if solver.check(SIZE >= 0, SIZE <= TOTAL, TOTAL > 0, (test == (2 * SIZE > TOTAL)) != meaning) == z3.unsat:
            return meaning
    return None


def _not_a_majority(place: Place) -> ModelError:
    return unsupported_error(
        place,
        "cannot count the processes of a cluster of any size, except to test for a majority",
        because="the proof knows which sets are majorities, but not their sizes",
        instead="use is_quorum, or prove the property for a fixed size",
    )
