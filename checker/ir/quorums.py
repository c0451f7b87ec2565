"""Find the groups that vote in a model, which automatic bounds resize."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from ...models.language import Process
from ...models.language.arithmetic import names_in
from ...models.language.parameters import Derived, source_parameters
from ...models.language.quorums import countable_clusters
from .callgraph import reachable_functions
from .expressions import (
    Arithmetic,
    ArithmeticOp,
    Call,
    Domain,
    Expr,
    Length,
    Literal,
    Local,
    Majority,
    MapPairs,
    MapValues,
    Members,
    Order,
    Parameter,
    Peers,
    RecordItem,
    SeqOf,
    SetOp,
    SetOperation,
    Sum,
    Widen,
)
from .features import HEARD, heard_class
from .fits import parts
from .frozen import Node
from .program import Program
from .routes import sending_clusters
from .type_bounds import names_in_bounds
from .types import Int, ProcessT, RecordT, RefT, SentT, SeqT, SetT, SymbolT, Type
from .value_flow import Value, flow_of
from .walk import walk


def countable(program: Program) -> frozenset[str]:
    """Return the clusters of which any process may test a majority."""
    return countable_clusters({cluster.name: cluster.process.classes[0] for cluster in program.clusters})


def majority_groups(program: Program) -> set[str]:
    """Return the clusters and parameters of which a step may compute a majority.

    Besides `self.servers // 2`, that may be `len(among) // 2` in a helper, for any collection of symbols or numbers.
    """
    members = counted_types(_majority_operands(program))
    sizes = names_in_bounds(member.cls.size if isinstance(member, SymbolT) else member.hi for member in members)
    return halved_groups(program) | source_parameters(program.cls, sizes)


def halved_groups(program: Program) -> set[str]:
    """Return the clusters of which a step computes a majority, and the parameters that it halves by name."""
    nodes = list(_majority_operands(program))
    halved = {node.name for node in nodes if isinstance(node, Parameter)}
    steps = walk(*reachable_functions(program, *program.steps))
    read = source_parameters(program.cls, (node.name for node in steps if isinstance(node, Parameter)))
    for parameter in program.parameters:
        rule = parameter.default.rule if isinstance(parameter.default, Derived) else ""
        if parameter.name in read and re.search(r"// *2\b", rule):
            halved.update(names_in(rule))
    return {*source_parameters(program.cls, halved), *_clusters_in(program, nodes)}


def processes_in(program: Program, type_: Type) -> set[str]:
    """Return the clusters whose members a value of this type can name."""
    if isinstance(type_, RefT):
        return {cluster.name for cluster in program.clusters if issubclass(cluster.process.classes[0], type_.cls)}
    if isinstance(type_, ProcessT):
        return {cluster.name for cluster in program.clusters if cluster.process.classes[0] in type_.classes}
    if isinstance(type_, SentT):
        return {cluster.name for cluster in program.clusters}
    return {name for part in parts(type_) for name in processes_in(program, part)}


def sizes_in(program: Program, type_: Type) -> set[str]:
    """Return the clusters and parameters on which the number of values of a type depends."""
    if isinstance(type_, Int):
        return {*names_in(type_.lo or 0), *names_in(type_.hi or 0)}
    if isinstance(type_, SymbolT):
        return set(names_in(type_.cls.size))
    return processes_in(program, type_).union(*(sizes_in(program, part) for part in parts(type_)))


def counted_types(nodes: Iterable[Node]) -> set[Int | SymbolT]:
    """Return the ranges and symbols whose members the nodes count with `len` or `sum`."""
    counted: list[Type] = []
    for node in nodes:
        match node:
            case Sum(generators=generators) | Length(value=SeqOf(generators=generators)):
                counted += (member for generator in generators for member in _members(generator.iterable, node))
            case Length(value=value):
                counted += _members(value, node)
    return {member for member in counted if isinstance(member, Int | SymbolT)}


def _members(collection: Expr, count: Node) -> list[Type]:
    """Return the type that tells the items of a collection apart: for records, the one field that `count` ignores."""
    if isinstance(collection, MapValues | MapPairs):
        collection = collection.value
    if isinstance(collection.type, SeqT) and not isinstance(collection, Domain):
        return []
    item = next(iter(parts(collection.type)), None)
    if not isinstance(item, RecordT):
        return [item] if item else []
    read = {node.name for node in walk(count) if isinstance(node, RecordItem)}
    ignored = [type_ for name, type_ in zip(item.names, item.items, strict=True) if name not in read]
    return ignored if len(ignored) == 1 else []


def _clusters_in(program: Program, nodes: Iterable[Node]) -> set[str]:
    """Return the clusters whose members the nodes list or count."""
    classes: list[type] = []
    for node in nodes:
        match node:
            case Majority(owner=Expr(type=ProcessT() as owners), members=members):
                classes += _voters(program, owners, members)
            case Peers(owner=owner) if isinstance(owner.type, ProcessT):
                classes += owner.type.classes
            case Members(type=SetT(item=RefT(cls=cls))):
                classes.append(cls)
            case Length(value=Expr(type=SetT(item=RefT(cls=cls)))) if cls is not Process:
                classes.append(cls)  # a configuration held in the state
    return {
        cluster.name
        for cluster in program.clusters
        if any(issubclass(own, tuple(classes)) for own in cluster.process.classes)
    }


def _voters(program: Program, owners: ProcessT, members: Expr) -> Iterable[type]:
    """Return the classes that `is_quorum` counts: the caller's, unless a type or the senders of a message differ."""
    while isinstance(members, Widen):
        members = members.value
    classes = {cluster.name: cluster.process.classes[0] for cluster in program.clusters}
    own = {name for name, cls in classes.items() if cls in owners.classes}
    names = set[str]()
    if isinstance(members, HEARD):
        names.update(*(sending_clusters(program, heard_class(members).cls, name) for name in own))
    elif isinstance(members.type, SetT) and isinstance(members.type.item, RefT):
        names.update(name for name, cls in classes.items() if issubclass(cls, members.type.item.cls))
    return [classes[name] for name in names] if names and own.isdisjoint(names) else owners.classes


def _majority_operands(program: Program) -> Iterator[Node]:
    """Yield each use of the built-in quorum rule, and the parts of `n` in each `n // 2` and `2 * votes > n`."""
    flow = flow_of(program)

    def parts_of(function: str, number: Expr) -> Iterator[Node]:
        for part in walk(number):
            yield part
            if isinstance(part, Local | Call):
                yield from walk(*(origin.expr for origin in flow.origins([Value(function, part)])))

    for function in reachable_functions(program, *program.steps):
        for node in walk(function):
            if isinstance(node, Majority):
                yield node
            elif isinstance(node, Arithmetic) and _applies_two(node, ArithmeticOp.DIVIDE):
                yield from parts_of(function.name, node)
            elif isinstance(node, Order):
                for votes, total in ((node.left, node.right), (node.right, node.left)):
                    if _applies_two(votes, ArithmeticOp.MULTIPLY) or _is_complement(total, votes):
                        yield from parts_of(function.name, total)


def _is_complement(rest: Expr, votes: Expr) -> bool:
    """Return whether a number counts those who have not voted, as `n - len(votes)` and `len(members - votes)` do."""
    match rest, votes:
        case Arithmetic(op=ArithmeticOp.SUBTRACT, right=subtracted), Length():
            return _outline(subtracted) == _outline(votes)
        case Length(value=SetOperation(op=SetOp.DIFFERENCE, right=subtracted)), Length(value=voters):
            return _outline(subtracted) == _outline(voters)
    return False


def _outline(expr: Expr) -> list[tuple[type, object]]:
    """Return the kinds and names of an expression's nodes, which are equal wherever it is written."""
    return [(type(node), getattr(node, "name", None)) for node in walk(expr)]


def _applies_two(node: Node, op: ArithmeticOp) -> bool:
    return (
        isinstance(node, Arithmetic)
        and node.op is op
        and any(isinstance(side, Literal) and side.value == 2 for side in (node.left, node.right))
    )
