"""Decide whether the facts on the way to a partial operation show that it cannot fail.

    if index < len(self.log): ... self.log[index]    # safe, if the index is not negative either

It is safe to answer no.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ... import ir
from .facts import Facts
from .updates import extreme_arguments, is_same, strip


def is_safe(operation: ir.Expr, facts: Facts) -> bool:
    """Return whether an operation that is partial in general cannot fail here."""
    match operation:
        case ir.Unwrap(value=value):
            return any(_shows_presence(test, outcome, value) for test, outcome in facts)
        case ir.Arithmetic(right=divisor):
            return any(_shows_nonzero(test, outcome, divisor) for test, outcome in facts)
        case ir.MapItem(value=ir.Expr(type=ir.MapT(key=keys)) as whole, key=key):
            return _is_covered(key.type, keys) or is_tested(key, whole, facts)
        case ir.SeqItem(value=whole, index=index):
            return _is_index(index, ir.Length(index.place, ir.Int(), whole), facts)
        case ir.ExtremeOf(
            generators=[ir.Generator(iterable=ir.MakeSeq(items=[_, *_]) | ir.Processes(), conditions=[])]
        ):
            return True
    return isinstance(operation, ir.ProcessAt | ir.Majority)


def is_tested(key: ir.Expr, table: ir.Expr, facts: Facts) -> bool:
    """Return whether the facts show that a map has a key."""
    tested = ir.Contains(key.place, ir.Bool(), key, table)
    return any(outcome and is_same(test, tested) for test, outcome in facts)


def _shows_presence(test: ir.Expr, outcome: bool, value: ir.Expr) -> bool:
    match test:
        case ir.Equal(left=left, right=ir.Literal(value=None)):
            return not outcome and is_same(_without_casts(left), _without_casts(value))
        case ir.IsInstance(value=tested):
            return outcome and is_same(_without_casts(tested), _without_casts(value))
    return False


def _without_casts(node: ir.Node) -> ir.Node:
    """Remove the narrowing to some classes of a union, which differs between a test and the code after it."""
    if isinstance(node, ir.Recast):
        return _without_casts(node.value)
    return ir.map_children(node, _without_casts)


def _shows_nonzero(test: ir.Expr, outcome: bool, value: ir.Expr) -> bool:
    match test:
        case ir.Equal(left=left, right=ir.Literal(value=0)) if not outcome:
            return is_same(left, value)
    for low, high, gap in _inequalities(test, outcome):
        lower, below = _linear(low)
        if lower is None and below + gap > 0 and is_same(high, value):
            return True
    return False


def _is_covered(actual: ir.Type, keys: ir.Type) -> bool:
    """Return whether a total map has a key for each value of a type. Only integers can be out of range."""
    if isinstance(keys, ir.Int):
        return actual == keys and keys.hi is not None
    return all(map(_is_covered, ir.parts(actual), ir.parts(keys), strict=False))


def _is_index(index: ir.Expr, length: ir.Expr, facts: Facts) -> bool:
    """Return whether the facts show that an index is below a length, and that a constant is not below its negative."""
    term, offset = _linear(index)
    if is_same(term, length):
        term = None  # it counts from the end, like a negative constant
        if offset >= 0:
            return False
    if term is None and offset < 0:
        offset = -offset - 1
    for low, high, gap in (inequality for test, outcome in facts for inequality in _inequalities(test, outcome)):
        (lower, below), (upper, above) = _linear(low), _linear(high)
        if is_same(lower, term) and is_same(upper, length) and below + gap - above > offset:
            return True
    return False


def has_lower_limit(index: ir.Expr, length: ir.Expr, facts: Facts, is_natural: Callable[[ir.Expr], bool]) -> bool:
    """Return whether an index that `_is_index` accepts is also known not to lie before the first item."""
    term, offset = _linear(index)
    if term is None or is_same(term, length):
        return True

    def is_at_least(value: ir.Expr | None, least: int) -> bool:
        if value is None:
            return least <= 0
        if least > 1 or not is_natural(value):
            return False
        return least <= 0 or any(_shows_nonzero(test, outcome, value) for test, outcome in facts)

    for low, high, gap in (inequality for test, outcome in facts for inequality in _inequalities(test, outcome)):
        (lower, below), (upper, above) = _linear(low), _linear(high)
        slack = below + gap - above + offset
        if is_same(upper, term) and is_at_least(lower, -slack):
            return True
        match term:
            case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT, left=left, right=right) if slack >= 0:
                if is_same((left, right), (upper, lower)):
                    return True
    return is_at_least(term, -offset)


def _inequalities(test: ir.Expr, outcome: bool) -> Iterator[tuple[ir.Expr, ir.Expr, int]]:
    """Yield each `low + gap <= high` that the outcome of a test implies."""
    match test:
        case ir.Order(op=op, left=left, right=right) if isinstance(left.type, ir.Int):
            rises = op in (ir.OrderOp.LESS, ir.OrderOp.LESS_EQUAL)
            is_strict = op in (ir.OrderOp.LESS, ir.OrderOp.GREATER)
            low, high = (left, right) if rises == outcome else (right, left)
            yield from ((low, bound, int(is_strict == outcome)) for bound in _upper_bounds(high))
        case ir.Equal(left=left, right=right) if outcome:
            yield from ((left, right, 0), (right, left, 0))
        case ir.Equal(left=ir.Length() as length, right=ir.Literal(value=0) as zero):
            yield zero, length, 1
        case ir.Contains(item=item, collection=ir.Range(lo=lo, hi=hi, step=ir.Literal(value=1))) if outcome:
            yield lo, item, 0
            yield from ((item, bound, 1) for bound in _upper_bounds(hi))


def _upper_bounds(value: ir.Expr) -> Iterator[ir.Expr]:
    yield value
    if isinstance(value, ir.ExtremeOf) and value.extreme is ir.Extreme.LEAST:
        yield from extreme_arguments(value)


def _linear(value: ir.Expr) -> tuple[ir.Expr | None, int]:
    """Split an integer into a term, which is None for a constant, and an offset."""
    match value := strip(value):
        case ir.Literal(value=int(number)):
            return None, number
        case ir.Arithmetic(op=ir.ArithmeticOp.ADD | ir.ArithmeticOp.SUBTRACT, right=ir.Literal(value=int(number))):
            term, offset = _linear(value.left)
            return term, offset + (number if value.op is ir.ArithmeticOp.ADD else -number)
    return value, 0
