"""Where the order of a sequence comes from."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from .. import ir


@dataclass(frozen=True)
class Listing:
    """What a sequence takes its order from, where that is not the state.

    `sources` are the collections whose own order shows in it. `members` are the clusters and symbol classes of which it
    has one item for each member, in their order; None if it has not.
    """

    sources: tuple[ir.Expr, ...] = ()
    members: frozenset[str] | None = None

    @property
    def is_of_members(self) -> bool:
        """Whether all that shows is the order of clusters and symbol classes, which every run goes through alike."""
        return bool(self.sources) and not any(map(unordered, self.sources))


def unordered(expr: ir.Expr) -> bool:
    """Whether a collection has no order at all."""
    return isinstance(expr.type, ir.SetT | ir.MapT | ir.BagT)


def merged(listings: Iterable[Listing]) -> Listing:
    """What there is to say of several sequences, of one after the other or of any of them."""
    every = list(listings)
    sources = {source.place: source for listing in every for source in listing.sources}
    members = {listing.members for listing in every}
    return Listing(tuple(sources.values()), members.pop() if len(members) == 1 else None)


@dataclass
class Lister:
    """Finds the listings in a function.

    `names_in` gives the clusters and symbol classes whose members a type mentions, `returned` what a function lists;
    `single` are the locals with one item at most, which has no order to speak of.
    """

    names_in: Callable[[ir.Type], frozenset[str]]
    returned: Callable[[str], Listing]
    locals: Mapping[str, Listing] = field(default_factory=dict)
    single: frozenset[str] = frozenset()

    def learn(self, body: Sequence[ir.Stmt]) -> None:
        """Find what each local lists, whichever of the values it is given; a loop may come back to it."""
        given: dict[str, list[ir.Expr]] = {}
        for stmt in statements(body):
            for target, value in zip(stmt.targets, stmt.values, strict=True) if isinstance(stmt, ir.Assign) else ():
                if isinstance(target, ir.ToLocal) and isinstance(target.type, ir.SeqT):
                    given.setdefault(target.name, []).append(value)
        known: Mapping[str, Listing] | None = None
        while known != self.locals:
            known = self.locals
            self.locals = {name: merged(map(self.listing, values)) for name, values in given.items()}

    def listing(self, expr: ir.Expr) -> Listing:
        """What a collection takes its order from: a set or a map from itself."""
        if isinstance(expr, ir.Local) and expr.name in self.single:
            return Listing()
        if unordered(expr):
            return Listing((expr,))
        if not isinstance(expr.type, ir.SeqT):
            return Listing()
        match expr:
            case ir.Domain() | ir.Processes():
                names = self.names(expr)
                one_each = not ir.parts(expr.type.item)  # several records or subsets name the same member
                return Listing((expr,), names if one_each else None) if names else Listing()
            case ir.Local(name=name):
                return self.locals.get(name, Listing())
            case ir.Call(functions=functions):
                return merged(map(self.returned, functions))
            case ir.Widen(value=value) | ir.SeqOf(generators=[ir.Generator(iterable=value, conditions=[])]):
                return self.listing(value)
            case ir.Zip(items=items):
                return merged(map(self.listing, items))
        return replace(merged(map(self.listing, _parts(expr))), members=None)

    def names(self, collection: ir.Expr) -> frozenset[str]:
        """The clusters and symbol classes whose members a collection lists."""
        if isinstance(collection, ir.Processes):
            return frozenset(collection.clusters)
        item = ir.item_of(collection.type)
        return frozenset() if item is None else self.names_in(item)


def _parts(expr: ir.Expr) -> Sequence[ir.Expr]:
    """The collections that an expression goes through as they are."""
    match expr:
        case ir.SeqOf(generators=generators):
            return [generator.iterable for generator in generators]
        case ir.Enumerate(value=value) | ir.ToSeq(value=value) | ir.Reversed(value=value) | ir.Slice(value=value):
            return [value]
    return []


def statements(body: Sequence[ir.Stmt]) -> Iterator[ir.Stmt]:
    """The statements of a block and of all blocks in it."""
    for stmt in body:
        yield stmt
        match stmt:
            case ir.If(then=then, other=other):
                yield from statements((*then, *other))
            case ir.For(body=inner):
                yield from statements(inner)


def singles(stmt: ir.Stmt) -> Iterator[str]:
    """The locals with one item at most, if a statement says so: `assert len(found) <= 1`."""
    if isinstance(stmt, ir.Assert | ir.Require):
        match stmt.condition:
            case ir.Order(
                op=ir.OrderOp.LESS_EQUAL, left=ir.Length(value=ir.Local(name=name)), right=ir.Literal(value=1)
            ):
                yield name
