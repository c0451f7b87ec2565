"""Track which collections determine the order of a sequence."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ... import ir


@dataclass(frozen=True)
class Ordering:
    """The sources of a sequence's order, other than the state.

    `sources` are the collections whose iteration order affects it. If the sequence has exactly one item per member of
    some clusters or symbol classes, in member order, `members` names them; otherwise it is None. It `is_per_member` if
    it has at most one item for each, as after a filter.
    """

    sources: tuple[ir.Expr, ...] = ()
    members: frozenset[str] | None = None
    is_per_member: bool = False

    @property
    def is_arbitrary(self) -> bool:
        """True if the order comes only from sets and maps."""
        return bool(self.sources) and all(map(is_unordered, self.sources))

    @property
    def is_member_order(self) -> bool:
        """True if the order comes only from clusters and symbol classes, which iterate deterministically."""
        return bool(self.sources) and not any(map(is_unordered, self.sources))


def is_unordered(expr: ir.Expr) -> bool:
    """Return whether a collection has no defined iteration order."""
    return isinstance(expr.type, ir.SetT | ir.MapT | ir.BagT)


def merge_orderings(listings: Iterable[Ordering]) -> Ordering:
    """Combine the orderings of concatenated or alternative sequences."""
    every = list(listings)
    sources = {source.place: source for ordering in every for source in ordering.sources}
    members = {ordering.members for ordering in every}
    is_per_member = all(ordering.is_per_member for ordering in every)
    return Ordering(tuple(sources.values()), members.pop() if len(members) == 1 else None, is_per_member)


@dataclass
class OrderingInference:
    """Inference of orderings within one function.

    `names_in` returns the clusters and symbol classes in a type, and `returned` the ordering of a function's result.
    `single` holds the locals whose order is settled: they have at most one item, or have been sorted.
    """

    names_in: Callable[[ir.Type], frozenset[str]]
    returned: Callable[[str], Ordering]
    locals: Mapping[str, Ordering] = field(default_factory=dict)
    single: frozenset[str] = frozenset()

    def infer(self, body: Sequence[ir.Stmt]) -> None:
        """Infer the ordering of each local from all its assignments, iterating to a fixed point."""
        given: dict[str, list[ir.Expr]] = {}
        for stmt in walk_statements(body):
            if not isinstance(stmt, ir.Assign):
                continue
            for target, value in zip(stmt.targets, stmt.values, strict=True):
                if isinstance(target, ir.ToLocal) and isinstance(target.type, ir.SeqT):
                    given.setdefault(target.name, []).append(value)
        known: Mapping[str, Ordering] | None = None
        while known != self.locals:
            known = self.locals
            self.locals = {name: merge_orderings(map(self.ordering, values)) for name, values in given.items()}

    def ordering(self, expr: ir.Expr) -> Ordering:
        """Return the ordering of a collection. A set or map is its own source."""
        if isinstance(expr, ir.Local) and expr.name in self.single:
            return Ordering()
        if is_unordered(expr):
            return Ordering((expr,))
        if not isinstance(expr.type, ir.SeqT):
            return Ordering()
        match expr:
            case ir.Domain() | ir.Processes():
                names = self.names(expr)
                one_each = not ir.parts(expr.type.item)  # several records or subsets name the same member
                if not names:
                    return Ordering()
                return Ordering((expr,), names if one_each else None, one_each)
            case ir.Local(name=name):
                return self.locals.get(name, Ordering())
            case ir.Call(functions=functions):
                return merge_orderings(map(self.returned, functions))
            case ir.Widen(value=value) | ir.SeqOf(generators=[ir.Generator(iterable=value, conditions=[])]):
                return self.ordering(value)
            case ir.Concat(left=left, right=right):
                return Ordering(
                    merge_orderings(side for side in map(self.ordering, (left, right)) if side.is_arbitrary).sources
                )
            case ir.Zip(items=items):
                return merge_orderings(map(self.ordering, items))
            case ir.SeqOf(generators=[ir.Generator(iterable=value)]) | ir.ToSeq(value=value) | ir.Reversed(value=value):
                return replace(self.ordering(value), members=None)
        return Ordering(merge_orderings(map(self.ordering, _parts(expr))).sources)

    def names(self, collection: ir.Expr) -> frozenset[str]:
        """Return the clusters and symbol classes whose members occur in a collection."""
        if isinstance(collection, ir.Processes):
            return frozenset(collection.clusters)
        item = ir.item_of(collection.type)
        return frozenset() if item is None else self.names_in(item)


def _parts(expr: ir.Expr) -> Sequence[ir.Expr]:
    """Return the collections whose order carries over to the expression."""
    match expr:
        case ir.SeqOf(generators=generators):
            return [generator.iterable for generator in generators]
        case ir.Enumerate(value=value) | ir.Slice(value=value):
            return [value]
    return []


def walk_statements(body: Sequence[ir.Stmt]) -> Iterator[ir.Stmt]:
    """Yield the statements of a block, including nested ones."""
    for stmt in body:
        yield stmt
        match stmt:
            case ir.If(then=then, other=other):
                yield from walk_statements((*then, *other))
            case ir.For(body=inner):
                yield from walk_statements(inner)


def find_singletons(stmt: ir.Stmt) -> Iterator[str]:
    """Yield the local that a statement such as `assert len(found) <= 1` limits to one item."""
    if isinstance(stmt, ir.Assert | ir.Require):
        match stmt.condition:
            case ir.Order(
                op=ir.OrderOp.LESS_EQUAL, left=ir.Length(value=ir.Local(name=name)), right=ir.Literal(value=1)
            ):
                yield name
