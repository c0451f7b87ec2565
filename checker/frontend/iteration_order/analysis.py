"""Find results that depend on the iteration order of a collection.

    for vote in self.votes:
        self.best = max(self.best, vote.term)    # the same in every order
        self.last = vote.term                    # a dependence

The engines visit the items of a set in different orders, and each tries only its own. So a dependence on the order of
a set or map is an error. One on the order of a cluster or symbol class is defined, and only turns symmetry off.

A dependence that is not real refuses a model or costs states. A missed one hides every behaviour of the other orders.
So code counts as dependent unless it has a form that is known to commute; `accumulate` lists those for loops.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from ....models.language import ModelError
from ... import ir
from ..checks.identities import symmetric_names, unexpected_senders
from ..errors import make_error
from .loops import (
    assigned_locals,
    assigned_once,
    find_order_hazards,
    has_distinct_keys,
    pattern_names,
)
from .orderings import Ordering, OrderingInference, find_singletons, is_unordered, merge_orderings, walk_statements
from .ties import may_tie


@dataclass(frozen=True)
class OrderDependence:
    """A dependence on the order of a collection. It breaks the symmetry of the clusters and symbols in `names`."""

    place: ir.Place
    collection: ir.Expr
    unordered: bool
    names: frozenset[str]
    advice: str


def check_order_free(program: ir.Program) -> Iterator[ModelError]:
    """Report results that depend on the iteration order of a set or map."""
    for dependence in find_dependences(program):
        if dependence.unordered:
            text = source_text(dependence.collection)
            yield make_error("order-dependent", dependence.place, iterable=text, advice=dependence.advice)


def source_text(node: ir.Node) -> str:
    """Return the source text of a node."""
    return node.place.source()[node.place.column - 1 : (node.place.end or 0) - 1]


def find_dependences(program: ir.Program) -> Iterator[OrderDependence]:
    """Yield every dependence on the order of a set, map, cluster or symbol class."""
    analyses: dict[str, OrderAnalysis] = {}
    for name in program.functions:
        yield from analyse_function(program, name, analyses).found


def analyse_function(program: ir.Program, name: str, analyses: dict[str, OrderAnalysis]) -> OrderAnalysis:
    """Analyse a function, caching the result in `analyses`."""
    if name not in analyses:
        analyses[name] = OrderAnalysis(program, program.functions[name], analyses)
        analyses[name].function()
    return analyses[name]


@dataclass
class OrderAnalysis:
    """The order-dependence analysis of one function.

    Returning a sequence in cluster order is harmless by itself. `returned` records the ordering for callers.
    `iterated` has the collections that order each iterable, by its `id`.
    """

    program: ir.Program
    source: ir.Function
    analyses: dict[str, OrderAnalysis]
    found: list[OrderDependence] = field(default_factory=list)
    returned: Ordering = field(default_factory=Ordering)
    iterated: dict[int, tuple[ir.Expr, ...]] = field(default_factory=dict)

    def __post_init__(self) -> None:
        def listed(name: str) -> Ordering:
            return analyse_function(self.program, name, self.analyses).returned

        self.inference = OrderingInference(lambda type_: symmetric_names(self.program, type_), listed)

    def function(self) -> None:
        """Analyse the function body."""
        body = self.source.body
        self.inference.infer(body)
        given = (stmt.value for stmt in walk_statements(body) if isinstance(stmt, ir.Return))
        self.returned = merge_orderings(self.inference.ordering(value) for value in given if value is not None)
        self.block(body, {p.name for p in self.source.parameters})

    def report(self, place: ir.Place, collection: ir.Expr, advice: str) -> None:
        """Record a dependence."""
        names = self.inference.names(collection)
        self.found.append(OrderDependence(place, collection, is_unordered(collection), names, advice))

    def block(self, body: Sequence[ir.Stmt], known: set[str]) -> None:
        """Analyse a block in which the locals `known` are defined."""
        single = self.inference.single
        for stmt in body:
            self.statement(stmt, known)
            self.inference.single |= {name for name in find_singletons(stmt) if name in assigned_once(self.source)}
            self.inference.single |= set(self._settled(stmt))
        self.inference.single = single

    def statement(self, stmt: ir.Stmt, known: set[str]) -> None:
        """Analyse a statement and add the locals that it assigns to `known`."""
        match stmt:
            case ir.If(test=test, then=then, other=other):
                self.expr(test)
                self.block(then, known)
                self.block(other, known)
            case ir.For():
                self._loop(stmt, known)
            case ir.Assign(targets=targets, values=values):
                for target, value in zip(targets, values, strict=True):
                    self.expr(
                        value,
                        isinstance(target, ir.ToLocal)
                        and (self._can_defer(value) or self._is_local_list(target, value)),
                    )
                    if isinstance(target, ir.ToField) and target.process is not None:
                        self.expr(target.process)
                known.update(target.name for target in targets if isinstance(target, ir.ToLocal))
            case ir.Return(value=ir.Expr() as value):
                self.expr(value, self._can_defer(value))
            case _:
                for child in ir.children(stmt):
                    if isinstance(child, ir.Expr):
                        self.expr(child)

    def _can_defer(self, value: ir.Expr) -> bool:
        """Return whether the check of a stored or returned sequence can be deferred to its uses."""
        return self.inference.ordering(value).is_member_order

    def _is_local_list(self, target: ir.ToLocal, value: ir.Expr) -> bool:
        """Return whether a variable gets the items of a set or map. Its uses are checked instead."""
        return isinstance(target.type, ir.SeqT) and self.inference.ordering(value).is_arbitrary

    def _settled(self, stmt: ir.Stmt) -> Iterator[str]:
        """Yield the variable that a statement gives its final value, if that has a definite order."""
        match stmt:
            case ir.Assign(targets=[ir.ToLocal(name=name, type=ir.SeqT())], values=[value]) if (
                name in self.inference.locals
            ):
                *_, last = (
                    statement
                    for statement in walk_statements(self.source.body)
                    if name in assigned_locals(_targets(statement))
                )
                if (
                    last is stmt
                    and self.inference.locals[name].is_arbitrary
                    and not self.inference.ordering(value).sources
                ):
                    yield name

    def _loop(self, loop: ir.For, known: set[str]) -> None:
        already = len(self.found)
        self._iterable(loop.iterable)
        reported = [dependence.collection for dependence in self.found[already:]]
        sources = [source for source in self.inference.ordering(loop.iterable).sources if source not in reported]
        places = find_order_hazards(self.program, self.source, self._resolved(loop), known) if sources else ()
        for place, advice in places:
            for source in sources:
                self.report(place, source, advice)
        self.block(loop.body, known | set(pattern_names(loop.target)))

    def _iterable(self, iterable: ir.Expr) -> None:
        self.expr(iterable, True)
        self.iterated[id(iterable)] = self.inference.ordering(iterable).sources

    def _resolved(self, loop: ir.For) -> ir.For:
        """Replace a loop's variable iterable by its only value, which may show that the items differ."""
        if isinstance(loop.iterable, ir.Local) and loop.iterable.name in assigned_once(self.source):
            for stmt in walk_statements(self.source.body):
                if isinstance(stmt, ir.Assign) and [target.name for target in stmt.targets] == [loop.iterable.name]:
                    if not isinstance(stmt.targets[0], ir.ToLocal):
                        return loop
                    return loop.replaced(iterable=stmt.values[0])
        return loop

    def expr(self, expr: ir.Expr, order_free: bool = False) -> None:
        """Analyse an expression. `order_free` means that its consumer ignores the order of items."""
        if isinstance(expr.type, ir.SeqT) and not (order_free and self._is_harmless(expr)):
            for source in self.inference.ordering(expr).sources:
                self.report(expr.place, source, "use a set, or sort the items")
        if isinstance(expr, ir.MapOf):
            self._check_keys(expr)
        if isinstance(expr, ir.ExtremeOf) and expr.key is not None:
            self._check_ties(expr, expr.key)
        for child in ir.children(expr):
            if isinstance(child, ir.Generator):
                self._iterable(child.iterable)
                for test in child.conditions:
                    self.expr(test)
            elif isinstance(child, ir.Expr):
                is_passed_on = isinstance(expr, ir.Concat) and self.inference.ordering(child).is_arbitrary
                self.expr(child, is_passed_on or _ignores_order(expr, child))

    def _is_harmless(self, expr: ir.Expr) -> bool:
        """Return whether the items of a sequence, as a multiset, are independent of the order of its sources."""
        numbering = isinstance(expr, ir.Enumerate | ir.Slice | ir.Zip)
        return not numbering or self.inference.ordering(expr).members is not None

    def _check_keys(self, node: ir.MapOf) -> None:
        """Report possible duplicate keys, for which the last value wins."""
        for number, generator in enumerate(node.generators):
            rebound = {name for later in node.generators[number + 1 :] for name in pattern_names(later.target)}
            if _varies(node.value) and not has_distinct_keys(self.program, node.key, generator, rebound):
                for source in self.inference.ordering(generator.iterable).sources:
                    self.report(node.place, source, "give each item a distinct key")

    def _check_ties(self, node: ir.ExtremeOf, key: ir.Expr) -> None:
        """Report possible ties in `max` or `min`, for which the first item wins."""
        (generator,) = node.generators
        others = unexpected_senders(self.program, self.source, generator.iterable)
        if may_tie(key, generator.target, lambda type_: self.inference.names_in(type_) | others):
            best = f"best = {node.extreme.value}(KEY for x in ...)"
            advice = f"use a key without ties, or write {best}, then only(x for x in ... if KEY == best)"
            for source in self.inference.ordering(generator.iterable).sources:
                self.report(node.place, source, advice)


def _ignores_order(expr: ir.Expr, part: ir.Expr) -> bool:
    """Return whether an expression ignores an operand's order, or passes it on to a result that is checked too."""
    match expr:
        case ir.Sorted(value=value) | ir.Length(value=value) | ir.ToSet(value=value) | ir.Count(value=value):
            return part is value
        case ir.Contains(collection=value) | ir.ProcessAt(processes=value):
            return part is value
        case ir.ToSeq() | ir.Reversed() | ir.Widen() | ir.Enumerate() | ir.Zip() | ir.Slice():
            return isinstance(expr.type, ir.SeqT)
    return False


def _targets(stmt: ir.Stmt) -> list[ir.Node]:
    """Return a statement without its nested blocks, if it binds variables."""
    if isinstance(stmt, ir.For):
        return [stmt.replaced(body=())]
    return [stmt] if isinstance(stmt, ir.Assign) else []


def _varies(value: ir.Expr) -> bool:
    return any(isinstance(node, ir.Local) for node in ir.walk(value))
