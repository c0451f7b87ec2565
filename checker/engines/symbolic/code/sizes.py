"""The sizes of unbounded collections, which can only be compared with a small constant or with a majority.

`sum(p(x) for x in items)` is the size of the set of members, keys, processes or indices that pass. In a history method,
the size or sum of an unbounded collection is any number with the right sign.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from itertools import product

import z3

from .....models.language import ModelError, Place
from ..context import EncodingContext
from ..formulas import counting
from ..formulas import values as v
from ..formulas.algebra import equal, int_less, occurs_in, set_items
from ..formulas.logic import Formula, all_of, any_of, forall, implies, neg
from ..formulas.values import Value
from .frame import SymbolicFrame, unsupported_error


def count_items(context: EncodingContext, generate: Callable[[], Iterable[v.GuardedItem]]) -> v.SymCardinality:
    """Return the number of some items, as the size of the set of their keys. Each call must use fresh variables."""
    keys = [element.key for element in generate()]
    is_exact = all(key is not None for key in keys)

    def elements() -> Iterator[v.GuardedItem]:
        for element in generate():
            yield v.GuardedItem(element.guard, element.key if is_exact else True, element.variables)

    sorts = {key.sort().name() if isinstance(key, z3.ExprRef) else "" for key in keys}
    is_of_one_cluster = len(sorts) == 1 and sorts <= context.any_clusters
    counted = v.SymPredicateSet(lambda key: occurs_in(elements(), key), elements)
    return v.SymCardinality(counted, sorts.pop() if is_of_one_cluster else "", is_exact)


def require_countable(f: SymbolicFrame, value: Value, place: Place) -> Value:
    """Return a value for storage or arithmetic. A history method gets any natural number as an unbounded size.

    Raises: `ModelError` if it is the size of an unbounded set anywhere else, or a list of unknown order.
    """
    if isinstance(value, v.SymBag):
        raise v.unknown_order_error()
    if isinstance(value, v.SymCardinality) and f.effects.in_history:
        size = f.skolem("size")
        f.define(neg(int_less(size, v.constant(0))))
        return size
    if isinstance(value, v.SymCardinality | v.SymCount):
        raise _uncountable_error(place)
    return value


def _uncountable_error(place: Place) -> ModelError:
    return unsupported_error(
        place,
        "cannot compute with a count of unboundedly many items",
        because="the items are encoded as a predicate, which has no cardinality",
        instead="compare it with a constant of at most 3, use a @quorum method, or keep the count in a field",
    )


def size_at_most(one: Value, other: Value, place: Place) -> Formula:
    """Encode `one <= other`, where one side is the size of an unbounded set."""
    if isinstance(one, v.SymCount) or isinstance(other, v.SymCount):
        return neg(counting.count_less(other, one, place))
    size, limit = (one, other) if isinstance(one, v.SymCardinality) else (other, one)
    known = limit.constant if isinstance(limit, v.Cases) else None
    if known is None or known > 3:
        raise _uncountable_error(place)
    most = known if size is one else known - 1
    if most > 0 and not size.is_exact:
        raise unsupported_error(
            place,
            "cannot count the items of several unbounded collections together",
            instead="use any, all or a set comprehension",
        )
    return _has_at_most(size.of, most) if size is one else neg(_has_at_most(size.of, most))


def _has_at_most(set_: v.Set, most: int) -> Formula:
    """Encode that any `most + 1` members include two equal ones."""
    if most < 0:
        return False
    parts = []
    for elements in product(*[list(set_items(set_)) for _ in range(most + 1)]):
        # Each factor of the product is enumerated separately, so it has its own bound variables.
        pairs = [(a, b) for i, a in enumerate(elements) for b in elements[:i]]
        same = any_of(equal(a.item, b.item) for a, b in pairs)
        variables = [variable for r in elements for variable in r.variables]
        parts.append(forall(variables, implies(all_of(r.guard for r in elements), same)))
    return all_of(parts)
