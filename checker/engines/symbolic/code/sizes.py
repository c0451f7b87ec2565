"""The sizes of unbounded collections, which can only be compared with a small constant or with a majority."""

from __future__ import annotations

from itertools import product

from .....models.language import ModelError, Place
from ..formulas import counting
from ..formulas import values as v
from ..formulas.algebra import equal, int_less, set_items
from ..formulas.logic import Formula, all_of, any_of, forall, implies, neg
from ..formulas.values import Value
from .frame import SymbolicFrame, unsupported_error


def require_countable(f: SymbolicFrame, value: Value, place: Place) -> Value:
    """Return a value for storage or arithmetic. A history method gets any natural number as an unbounded size.

    Raises: `ModelError` if it is the size of an unbounded set anywhere else.
    """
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
        "cannot compute the size of an unbounded set",
        because="the set is encoded as a predicate, which has no cardinality",
        instead="compare its length with a constant of at most 3, or use a @quorum method",
    )


def size_at_most(one: Value, other: Value, place: Place) -> Formula:
    """Encode `one <= other`, where one side is the size of an unbounded set."""
    if isinstance(one, v.SymCount) or isinstance(other, v.SymCount):
        return neg(counting.count_less(other, one, place))
    size, limit = (one, other) if isinstance(one, v.SymCardinality) else (other, one)
    known = limit.constant if isinstance(limit, v.Cases) else None
    if known is None or known > 3:
        raise _uncountable_error(place)
    return _has_at_most(size.of, known) if size is one else neg(_has_at_most(size.of, known - 1))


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
