"""Where a result depends on the order in which a collection is gone through."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from ...models.language import ModelError
from .. import ir
from .errors import mistake
from .listings import Lister, Listing, merged, singles, statements, unordered
from .loops import assigned_once, other_selves, pattern_names, tells_apart, unsafe
from .ties import may_tie


@dataclass(frozen=True)
class Dependence:
    """A place whose value depends on the order of a collection; `names` are those that the order tells apart."""

    place: ir.Place
    collection: ir.Expr
    unordered: bool
    names: frozenset[str]
    advice: str


def check_order_free(program: ir.Program) -> Iterator[ModelError]:
    """Every place where the result depends on the order of a set or a map."""
    for found in dependences(program):
        if found.unordered:
            text = spelled(found.collection)
            yield mistake("order-dependent", found.place, iterable=text, advice=found.advice)


def spelled(node: ir.Node) -> str:
    """A node as it stands in the source."""
    return node.place.source()[node.place.column - 1 : (node.place.end or 0) - 1]


def dependences(program: ir.Program) -> Iterator[Dependence]:
    """Every dependence on an order that a set does not have, or that the members of a cluster should not have."""
    analyses: dict[str, OrderAnalysis] = {}
    for name in program.functions:
        yield from analysed(program, name, analyses).found


def analysed(program: ir.Program, name: str, analyses: dict[str, OrderAnalysis]) -> OrderAnalysis:
    """What there is to see in a function, looked at once."""
    if name not in analyses:
        analyses[name] = OrderAnalysis(program, program.functions[name], analyses)
        analyses[name].function()
    return analyses[name]


@dataclass
class OrderAnalysis:
    """Goes through one function.

    That it gives a list of the members of a cluster is no harm until somebody makes their order matter: `returned` says
    so.
    """

    program: ir.Program
    source: ir.Function
    analyses: dict[str, OrderAnalysis]
    found: list[Dependence] = field(default_factory=list)
    returned: Listing = field(default_factory=Listing)

    def __post_init__(self) -> None:
        def listed(name: str) -> Listing:
            return analysed(self.program, name, self.analyses).returned

        self.lister = Lister(lambda type_: names_of(self.program, type_), listed)

    def function(self) -> None:
        """Look at all of it."""
        body = self.source.body
        self.lister.learn(body)
        given = (stmt.value for stmt in statements(body) if isinstance(stmt, ir.Return))
        self.returned = merged(self.lister.listing(value) for value in given if value is not None)
        self.block(body, {p.name for p in self.source.parameters})

    def report(self, place: ir.Place, collection: ir.Expr, advice: str) -> None:
        """Note a dependence."""
        names = self.lister.names(collection)
        self.found.append(Dependence(place, collection, unordered(collection), names, advice))

    # -- statements -------------------------------------------------------------------------------------------------

    def block(self, body: Sequence[ir.Stmt], known: set[str]) -> None:
        """Look at a block where these locals are known."""
        single = self.lister.single
        for stmt in body:
            self.statement(stmt, known)
            self.lister.single |= {name for name in singles(stmt) if name in assigned_once(self.source)}
        self.lister.single = single

    def statement(self, stmt: ir.Stmt, known: set[str]) -> None:
        """Look at one statement; it may add to the known locals."""
        match stmt:
            case ir.If(test=test, then=then, other=other):
                self.expr(test)
                self.block(then, known)
                self.block(other, known)
            case ir.For():
                self._loop(stmt, known)
            case ir.Assign(targets=targets, values=values):
                for target, value in zip(targets, values, strict=True):
                    self.expr(value, isinstance(target, ir.ToLocal) and self._may_stay(value))
                known.update(target.name for target in targets if isinstance(target, ir.ToLocal))
            case ir.Return(value=ir.Expr() as value):
                self.expr(value, self._may_stay(value))
            case _:
                for child in ir.children(stmt):
                    if isinstance(child, ir.Expr):
                        self.expr(child)

    def _may_stay(self, value: ir.Expr) -> bool:
        """Whether a list is no harm in a local or as a result: where it is used is looked at."""
        return self.lister.listing(value).is_of_members

    def _loop(self, loop: ir.For, known: set[str]) -> None:
        already = len(self.found)
        self.expr(loop.iterable, True)
        told = [each.collection for each in self.found[already:]]
        sources = [source for source in self.lister.listing(loop.iterable).sources if source not in told]
        places = unsafe(self.program, loop, known, other_selves(self.source)) if sources else ()
        for place, advice in places:
            for source in sources:
                self.report(place, source, advice)
        self.block(loop.body, known | set(pattern_names(loop.target)))

    # -- expressions ------------------------------------------------------------------------------------------------

    def expr(self, expr: ir.Expr, free: bool = False) -> None:
        """Look at an expression; `free` if whoever uses it does not care about its order."""
        if isinstance(expr.type, ir.SeqT) and not (free and self._is_harmless(expr)):
            for source in self.lister.listing(expr).sources:
                self.report(expr.place, source, "keep a set, or sort what has an order")
        if isinstance(expr, ir.MapOf):
            self._keys(expr)
        if isinstance(expr, ir.ExtremeOf) and expr.key is not None:
            self._ties(expr, expr.key)
        for child in ir.children(expr):
            if isinstance(child, ir.Generator):
                self.expr(child.iterable, True)
                for test in child.conditions:
                    self.expr(test)
            elif isinstance(child, ir.Expr):
                self.expr(child, _goes_through(expr, child))

    def _is_harmless(self, expr: ir.Expr) -> bool:
        """Whether an expression keeps its items apart from their order, for someone who does not care about it."""
        numbering = isinstance(expr, ir.Enumerate | ir.Slice | ir.Zip)
        return not numbering or self.lister.listing(expr).members is not None

    def _keys(self, made: ir.MapOf) -> None:
        """Of two items with one key the last one stays."""
        for number, generator in enumerate(made.generators):
            again = {name for later in made.generators[number + 1 :] for name in pattern_names(later.target)}
            if _varies(made.value) and not tells_apart(made.key, generator, again):
                for source in self.lister.listing(generator.iterable).sources:
                    self.report(made.place, source, "give each item a key of its own")

    def _ties(self, made: ir.ExtremeOf, key: ir.Expr) -> None:
        """Of two items with the best key the first one is taken."""
        (generator,) = made.generators
        if may_tie(key, generator.target, self.lister.names_in):
            best = f"best = {made.extreme.value}(KEY for x in ...)"
            advice = f"let the key tell all items apart, or write {best}, then only(x for x in ... if KEY == best)"
            for source in self.lister.listing(generator.iterable).sources:
                self.report(made.place, source, advice)


def _goes_through(expr: ir.Expr, part: ir.Expr) -> bool:
    """Whether an expression takes the items of a part of it in any order, or gives a sequence that is looked at too."""
    match expr:
        case ir.Sorted(value=value) | ir.Length(value=value) | ir.ToSet(value=value) | ir.Count(value=value):
            return part is value
        case ir.Contains(collection=value) | ir.ProcessAt(processes=value):
            return part is value
        case ir.ToSeq() | ir.Reversed() | ir.Widen() | ir.Enumerate() | ir.Zip() | ir.Slice():
            return isinstance(expr.type, ir.SeqT)
    return False


def _varies(value: ir.Expr) -> bool:
    return any(isinstance(node, ir.Local) for node in ir.walk(value))


def names_of(program: ir.Program, type_: ir.Type) -> frozenset[str]:
    """The clusters and symbol classes whose members occur in values of a type."""
    match type_:
        case ir.RefT(cls=cls):
            return frozenset(c.name for c in program.clusters if issubclass(c.process.classes[0], cls))
        case ir.ProcessT(classes=processes):
            return frozenset(c.name for c in program.clusters if c.process.classes[0] in processes)
        case ir.SymbolT(cls=symbol):
            return frozenset((symbol.__name__,))
    return frozenset(name for part in ir.parts(type_) for name in names_of(program, part))
