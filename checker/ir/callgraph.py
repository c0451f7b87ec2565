"""Call graph queries: reachable functions, and the fields that they read and write."""

from __future__ import annotations

from collections.abc import Iterator

from ..semantics.traversal import BreadthFirst
from .expressions import Call, Expr, Heard, HeardWhere, ReadField, Sent, UnderWay
from .fits import parts
from .frozen import Node
from .program import Function, Program
from .statements import ToField
from .unions import variants
from .walk import walk

NETWORK_READS = Sent, UnderWay, Heard, HeardWhere


def entry_points(program: Program) -> Iterator[str]:
    """Yield the names of the functions that the checker calls."""
    yield from (*program.steps, *program.histories, *program.constraints, *program.rules)
    yield from (condition.function for condition in program.fault_conditions)
    for predicate in (*program.properties, *program.assumptions, *program.temporal):
        yield predicate.function
        if predicate.witness:
            yield predicate.witness


def reachable_functions(program: Program, *names: str) -> Iterator[Function]:
    """Yield these functions and their transitive callees once each, in breadth-first order."""
    for name in BreadthFirst(dict.fromkeys(names), lambda caller: direct_callees(*program.functions[caller].body)):
        yield program.functions[name]


def direct_callees(*nodes: Node) -> Iterator[str]:
    """Yield the names of the functions that these nodes call directly."""
    return (name for node in walk(*nodes) if isinstance(node, Call) for name in node.functions)


def walk_reachable(program: Program, *nodes: Node) -> Iterator[Node]:
    """Yield all nodes in these nodes and in their transitive callees, visiting each function once."""
    yield from walk(*nodes)
    for function in reachable_functions(program, *direct_callees(*nodes)):
        yield from walk(*function.body)


def fields_read(program: Program, *nodes: Node) -> frozenset[str]:
    """Return the fields that these nodes or their callees may read."""
    return frozenset(node.name for node in walk_reachable(program, *nodes) if isinstance(node, ReadField))


def fields_written(program: Program, *nodes: Node) -> frozenset[str]:
    """Return the fields that these nodes or their callees may assign."""
    return frozenset(node.name for node in walk_reachable(program, *nodes) if isinstance(node, ToField))


def messages_read(program: Program, function: Function, *queries: type[Expr]) -> frozenset[type]:
    """Return the classes of messages that a function or its callees read with `queries`, such as `Sent`."""
    reads = (node for node in walk_reachable(program, function) if isinstance(node, queries))
    messages = (message for node in reads for sent in parts(node.type) for message in parts(sent))
    return frozenset(record.cls for message in messages for record in variants(message))
