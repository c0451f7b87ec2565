"""Rewrite conditional updates as single assignments, in which the order analysis can recognise an accumulation.

The results are only analysed, never run. A *cell* is a variable, a field or an entry of a map in one of those. A cell
that may be None or missing is read as `cell if present else start`, which is also the translation of `dict.get`.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import pairwise
from typing import NamedTuple

from ....models.language import Map
from ... import ir
from ...ir.callgraph import walk_reachable
from .. import build

HasEffects = Callable[[ir.Expr], bool]

_BLOCKS = ("body", "then", "other")
_FIRST_OPERAND = "the first operand"
"""The start of an accumulation that has no neutral value."""

COMMUTATIVE = (
    *(ir.SetOp.UNION, ir.SetOp.INTERSECTION, ir.SetOp.SYMMETRIC),
    *(ir.ArithmeticOp.ADD, ir.ArithmeticOp.MULTIPLY),
)

_NAMED_BY_TYPE = (ir.Sent, ir.UnderWay, ir.Members, ir.Domain, ir.MakeRecord, ir.Nth)
"""The expressions that differ in nothing but their types, as `self.sent(Ask)` and `self.sent(Vote)` do."""


class _Update(NamedTuple):
    """An assignment, seen as one that gives a cell a value. `rebuild` returns it with another value."""

    cell: ir.Expr
    value: ir.Expr
    rebuild: Callable[[ir.Expr], ir.Assign]


def rewrite_updates(body: Sequence[ir.Stmt], has_effects: HasEffects) -> tuple[ir.Stmt, ...]:
    """Rewrite `if x > best: best = x` as `best = max(best, x)`, and merge the start of a cell into its update."""
    rewritten: list[ir.Stmt] = []
    for stmt in reversed(body):
        stmt = _rewrite(stmt, has_effects)
        start = _match_start(stmt, has_effects)
        if start is None:
            rewritten.insert(0, stmt)
            continue
        while rewritten and _only_reads(rewritten[0], start.cell):
            del rewritten[0]
        read = _with_start(start.cell, start.value)
        if rewritten and isinstance(rewritten[0], ir.Assign) and _changes(rewritten[0], start.cell):
            rewritten[0] = rewritten[0].replaced(values=(_substitute(rewritten[0].values[0], start.cell, read),))
        else:
            rewritten.insert(0, start.rebuild(read))
    return tuple(rewritten)


def drop_mirrors(program: ir.Program, loop: ir.For) -> ir.For:
    """Remove the assignments to a variable that only follows a collection, as a linked one does (see `links`).

    It is assigned the same cell after each change of the collection, so its final value is that of the cell.
    """
    blocks = (getattr(node, name, ()) for node in ir.walk(loop) if isinstance(node, ir.Stmt) for name in _BLOCKS)
    mirrors: dict[tuple[str, str, object], list[ir.Assign]] = {}
    for change, mirror in (pair for block in blocks for pair in pairwise(block)):
        match change, mirror:
            case ir.Assign(targets=[owner]), ir.Assign(targets=[ir.ToLocal(name=name)], values=[cell]) if (
                name != owner.name and _is_cell_of(cell, owner)
            ):
                mirrors.setdefault((name, owner.name, shape(cell)), []).append(mirror)
    nodes = list(walk_reachable(program, loop)) if mirrors else []
    written = [node.name for node in nodes if isinstance(node, ir.ToLocal | ir.ToField | ir.Pattern)]
    read = {node.name for node in nodes if isinstance(node, ir.Local)}
    removed: list[ir.Stmt] = []
    for (name, owner_name, _), assignments in mirrors.items():
        inputs = [
            node
            for node in walk_reachable(program, *assignments[0].values)
            if isinstance(node, ir.Local | ir.ReadField)
        ]
        is_fixed = [node.name for node in inputs if node.name in written] == [owner_name]
        if is_fixed and name not in read and written.count(name) == written.count(owner_name) == len(assignments):
            removed += assignments
    return loop.replaced(body=_without(loop.body, removed)) if removed else loop


def _is_cell_of(cell: ir.Expr, owner: ir.Target) -> bool:
    while isinstance(cell := strip(cell), ir.MapItem):
        cell = cell.value
    if isinstance(owner, ir.ToLocal):
        return isinstance(cell, ir.Local) and cell.name == owner.name
    return isinstance(cell, ir.ReadField) and isinstance(cell.owner, ir.Self) and cell.name == owner.name


def _without(body: Sequence[ir.Stmt], removed: Sequence[ir.Stmt]) -> tuple[ir.Stmt, ...]:
    return tuple(
        stmt.replaced(**{name: _without(getattr(stmt, name), removed) for name in _BLOCKS if hasattr(stmt, name)})
        for stmt in body
        if not any(stmt is other for other in removed)
    )


def _rewrite(stmt: ir.Stmt, has_effects: HasEffects) -> ir.Stmt:
    match stmt:
        case ir.For(body=body):
            return stmt.replaced(body=rewrite_updates(body, has_effects))
        case ir.If():
            then, other = rewrite_updates(stmt.then, has_effects), rewrite_updates(stmt.other, has_effects)
            stmt = stmt.replaced(then=then, other=other)
            return _merge_branches(stmt, has_effects) or stmt
        case ir.Assign() if (update := _as_update(stmt)) and isinstance(choice := update.value, ir.Conditional):
            then, other = (
                () if is_same(strip(branch), update.cell) else (update.rebuild(branch),)
                for branch in (choice.then, choice.other)
            )
            return _merge_branches(ir.If(stmt.place, choice.test, then, other), has_effects) or stmt
    return stmt


def _merge_branches(stmt: ir.If, has_effects: HasEffects) -> ir.Stmt | None:
    updates = [_as_update(statement) for statement in (*stmt.then, *stmt.other)]
    if len(stmt.then) != 1 or len(stmt.other) > 1 or any(not update or has_effects(update.value) for update in updates):
        return None
    first, *rest = filter(None, updates)
    if rest:
        is_absent = _tests_absence(stmt.test, first.cell)
        start, later = (first, *rest) if is_absent else (*rest, first)
        is_split = (is_absent or _tests_presence(stmt.test, first.cell)) and is_same(start.cell, later.cell)
        return _merge_first(start, later) if is_split else None
    is_conjunction = isinstance(stmt.test, ir.Logic) and stmt.test.op is ir.LogicOp.AND
    *others, last = stmt.test.items if isinstance(stmt.test, ir.Logic) and is_conjunction else (stmt.test,)
    best = _match_extreme(last, first)
    if best is None or not others:
        return None if best is None else first.rebuild(best)
    return stmt.replaced(test=stmt.test.replaced(items=tuple(others)), then=(first.rebuild(best),))


def _merge_first(start: _Update, later: _Update) -> ir.Stmt | None:
    """Merge `cell = x`, for a missing cell, with `cell = cell + x` or another commutative update."""
    value = later.value
    is_binary = isinstance(value, ir.Arithmetic | ir.SetOperation) and value.op in COMMUTATIVE
    operands = ir.children(value) if is_binary else extreme_arguments(value)
    cells = [strip(operand) for operand in operands if isinstance(operand, ir.Expr)]
    if any(
        is_same(tuple(cells), pair) for pair in ((start.cell, strip(start.value)), (strip(start.value), start.cell))
    ):
        return later.rebuild(_substitute(value, start.cell, _with_start(start.cell, None)))
    return None


def _match_extreme(test: ir.Expr, update: _Update) -> ir.Expr | None:
    """Return `max` or `min` of a cell and its new value, if the test compares them."""
    new, old = update.value, update.cell
    match test:
        case ir.Logic(op=ir.LogicOp.OR, items=[missing, comparison]) if _tests_absence(missing, update.cell):
            test, old = comparison, _with_start(old, None)
    # Sets have no total order. None could start the accumulation, but fails in a later comparison.
    if not isinstance(test, ir.Order) or isinstance(new.type, ir.SetT | ir.OptionalT):
        return None
    rises = test.op in (ir.OrderOp.LESS, ir.OrderOp.LESS_EQUAL)
    less, more = map(_compared_value, (test.left, test.right) if rises else (test.right, test.left))
    for extreme, held, other in ((ir.Extreme.GREATEST, less, more), (ir.Extreme.LEAST, more, less)):
        if is_same(split_start(held)[0], update.cell) and is_same(other, _compared_value(new)):
            both = ir.MakeSeq(new.place, ir.SeqT(new.type), (held if old is update.cell else old, new))
            clause, (item,) = build.each_item(new.place, both, "item$")
            return ir.ExtremeOf(new.place, new.type, extreme, item, (clause,), None)
    return None


def _compared_value(key: ir.Expr) -> ir.Expr:
    """Return the record or enum member whose `order_key` an operand is. Equal keys mean equal values."""
    match key := strip(key):
        case ir.MapItem(value=ir.Literal(type=ir.MapT(key=enum), value=Map() as table), key=member):
            is_value = ir.is_int_enum(enum) and all(enum_member == number for enum_member, number in table.items())
            return strip(member) if is_value else key
        case ir.MakeTuple(items=[first, *_] as items) if isinstance(part := _compared_value(first), ir.RecordItem):
            record = part.value.type
            names = record.names if isinstance(record, ir.RecordT) else ()
            fields = tuple(part.replaced(name=name) for name in names)
            return strip(part.value) if is_same(tuple(map(_compared_value, items)), fields) else key
        case ir.MakeRecord(items=items):
            return ir.MakeTuple(key.place, key.type, items)
    return key


def _match_start(stmt: ir.Stmt, has_effects: HasEffects) -> _Update | None:
    """Return the assignment in `if key not in d: d[key] = start`, which is also the translation of `setdefault`."""
    match stmt:
        case ir.If(test=test, then=[only], other=[]) if update := _as_update(only):
            if _tests_absence(test, update.cell) and not has_effects(update.value):
                return update
            return None
    return None


def _only_reads(stmt: ir.Stmt, cell: ir.Expr) -> bool:
    return isinstance(stmt, ir.Assign) and build.is_check(stmt) and is_same(strip(stmt.values[0]), cell)


def _changes(stmt: ir.Assign, cell: ir.Expr) -> bool:
    """Return whether a statement assigns a cell or a part of it."""
    update = _as_update(stmt)
    changed = update and update.cell
    while isinstance(changed, ir.MapItem) and not is_same(changed, cell):
        changed = changed.value
    return is_same(changed, cell)


def _as_update(stmt: ir.Stmt) -> _Update | None:
    if not isinstance(stmt, ir.Assign) or len(stmt.targets) != 1:
        return None
    root = read_target(stmt.targets[0]).replaced(place=stmt.place)
    return _innermost(_Update(root, stmt.values[0], lambda new: stmt.replaced(values=(new,))))


def read_target(target: ir.Target) -> ir.Expr:
    """Return the expression for the value that an assignment replaces."""
    if isinstance(target, ir.ToLocal):
        return ir.Local(target.place, target.type, target.name)
    return ir.ReadField(target.place, target.type, target.process or ir.Self(target.place, ir.Never()), target.name)


def _innermost(update: _Update) -> _Update:
    match value := update.value:
        case ir.Widen(value=inner):
            return _innermost(update._replace(value=inner))
        case ir.MapUpdate(value=old, entries=ir.MakeMap(keys=[key], values=[item]) as entries) if is_same(
            strip(old), update.cell
        ):

            def rebuild(new: ir.Expr) -> ir.Assign:
                return update.rebuild(value.replaced(entries=entries.replaced(values=(new,))))

            cell = ir.MapItem(item.place, ir.parts(old.type)[1], update.cell, key)
            return _innermost(_Update(cell, item, rebuild))
    return update


def _with_start(cell: ir.Expr, start: ir.Expr | None) -> ir.Expr:
    start = start or ir.Literal(cell.place, cell.type, _FIRST_OPERAND)
    return ir.Conditional(cell.place, cell.type, build.is_present(cell), cell, start)


def split_start(value: ir.Expr) -> tuple[ir.Expr, ir.Expr | None]:
    """Return the two parts of `cell if present else start`, or any other value and None."""
    value = strip(value)
    if isinstance(value, ir.Conditional) and _tests_presence(value.test, strip(value.then)):
        return strip(value.then), value.other
    return value, None


def _tests_presence(test: ir.Expr, cell: ir.Expr) -> bool:
    """Return whether a test is `cell is not None`, or `key in d` for the cell `d[key]`."""
    match test:
        case ir.Not(value=inner):
            return _tests_absence(inner, cell)
        case ir.Logic(op=ir.LogicOp.AND, items=[ir.Contains(item=key, collection=whole), stored]):
            return is_same(ir.MapItem(cell.place, cell.type, whole, key), cell) and _tests_presence(stored, cell)
    return False


def _tests_absence(test: ir.Expr, cell: ir.Expr) -> bool:
    match test:
        case ir.Not(value=inner):
            return _tests_presence(inner, cell)
        case ir.Equal(left=value, right=ir.Literal(value=None)):
            held, start = split_start(value)
            return is_same(held, cell) and (start is None or is_same(start, test.right))
    return False


def _substitute(node: ir.Expr, cell: ir.Expr, new: ir.Expr) -> ir.Expr:
    """Replace each read of a cell."""

    def replace(part: object) -> object:
        if isinstance(part, ir.Node):
            fields = {name: replace(value) for name, value in vars(part).items() if name not in ("place", "type")}
            return new if is_same(part, cell) else part.replaced(**fields)
        return tuple(map(replace, part)) if type(part) is tuple else part

    replaced = replace(node)
    assert isinstance(replaced, ir.Expr)
    return replaced


def extreme_arguments(value: ir.Expr) -> tuple[ir.Expr, ...]:
    """Return `a` and `b` of `max(a, b)` or `min(a, b)`, or nothing for other expressions."""
    match value:
        case ir.ExtremeOf(body=ir.Local() as item, generators=[ir.Generator(_, variable, ir.MakeSeq() as both, [])]):
            has_ties = value.key is not None and not is_same(_compared_value(value.key), item)
            return both.items if item.name == variable.name and not has_ties else ()
    return ()


def strip(value: ir.Expr) -> ir.Expr:
    """Remove the conversions to and from an optional or wider type."""
    while isinstance(value, ir.Widen | ir.Unwrap):
        value = value.value
    return value


def is_same(one: object, other: object) -> bool:
    """Compare two expressions, ignoring source locations, types and conversions."""
    return shape(one) == shape(other)


def shape(value: object) -> object:
    """Return a hashable form of an expression without its source locations, types and conversions."""
    if isinstance(value, ir.Node):
        if isinstance(value, ir.Expr):
            value = strip(value)
        ignored = ("place",) if isinstance(value, _NAMED_BY_TYPE) else ("place", "type")
        return type(value), *(shape(part) for name, part in vars(value).items() if name not in ignored)
    return tuple(map(shape, value)) if type(value) is tuple else value
