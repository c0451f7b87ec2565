"""Loops over collections without an order: what in them makes the order matter."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence, Set
from functools import partial
from typing import NamedTuple

from ...models.language import Fifo
from .. import ir
from ..ir.reach import reached
from .accumulate import (
    Key,
    Rounds,
    Write,
    accumulates,
    is_own,
    key_of,
    own_slot,
    reads,
    rounds_of,
    values_in,
    with_extremes,
)


def pattern_names(pattern: ir.Pattern) -> Iterator[str]:
    """The locals that a pattern gives names to."""
    if pattern.name:
        yield pattern.name
    for item in pattern.items:
        yield from pattern_names(item)


def other_selves(function: ir.Function) -> frozenset[str]:
    """The locals of a function that may be `self` under another name, if it uses `self` as a value at all."""
    nodes = list(ir.walk(*function.body))
    if not any(isinstance(value, ir.Self) for node in nodes for value in values_in(node)):
        return frozenset()
    kinds = ir.ProcessT | ir.ProtocolT
    return frozenset(node.name for node in nodes if isinstance(node, ir.Local) and isinstance(node.type, kinds))


def assigned_once(function: ir.Function) -> frozenset[str]:
    """The parameters that are never assigned, and the locals with one assignment and no other use as a target."""
    nodes = list(ir.walk(*function.body))
    targets = [t.name for n in nodes if isinstance(n, ir.Assign) for t in n.targets if isinstance(t, ir.ToLocal)]
    bound = {name for n in nodes if isinstance(n, ir.For | ir.Generator) for name in pattern_names(n.target)}
    names = Counter([*targets, *(p.name for p in function.parameters)])
    return frozenset(name for name, times in names.items() if times == 1) - bound


def unsafe(
    program: ir.Program, loop: ir.For, known: set[str], selves: frozenset[str]
) -> Iterator[tuple[ir.Place, str]]:
    """The places in a loop over a collection without an order that make its order matter, each with advice.

    `known` are the locals that there are before it, `selves` other names of `self`.
    """
    nodes = _nodes(program, loop.body)
    unique = frozenset(_unique(loop)) - _assigned(nodes)
    helpers = [(n.place, inside) for n in nodes if isinstance(n, ir.Call) for inside in _inside(program, n, unique)]
    writes = [w for w in _writes(nodes, unique) if isinstance(w.target, ir.ToField) or w.target.name in known]
    writes += [w for _, inside in helpers for w in _writes(*inside) if isinstance(w.target, ir.ToField)]
    rounds = rounds_of(writes, unique, selves, partial(_acts, program))
    places = [*_left_over([loop, *nodes], known), *_exposed(nodes, rounds)]
    places += _left_early([*nodes, *(node for _, inside in helpers for node in inside[0])], loop.body, rounds)
    places += (place for place, (found, own) in helpers if any(_exposed(found, rounds.inside(own))))
    yield from ((place, "collect into a set, or use all, any, sum, max, min") for place in places)
    if isinstance(program.network, Fifo):
        queued = [*_queued(nodes, unique), *(place for place, inside in helpers if any(_queued(*inside)))]
        yield from ((place, "put everything into one message, for a queue keeps the order") for place in queued)


Inside = tuple[list[ir.Node], frozenset[str]]
"""The nodes of a function, and the locals in it that differ from round to round."""


def _inside(program: ir.Program, call: ir.Call, unique: frozenset[str]) -> Iterator[Inside]:
    """The nodes of each function that a call leads to, and its parameters that differ from round to round."""
    for function in map(program.functions.__getitem__, call.functions):
        nodes, pairs = _nodes(program, function.body), zip(function.parameters, call.arguments, strict=False)
        own = frozenset(p.name for p, a in pairs if is_own(a, unique)) - _assigned(nodes)
        yield nodes, own
        yield from (inside for n in nodes if isinstance(n, ir.Call) for inside in _inside(program, n, own))


def _nodes(program: ir.Program, body: Sequence[ir.Stmt]) -> list[ir.Node]:
    return list(ir.walk(*with_extremes(body, partial(_acts, program))))


def _assigned(nodes: Iterable[ir.Node]) -> frozenset[str]:
    found: set[str] = set()
    for node in nodes:
        if isinstance(node, ir.Assign):
            found |= {target.name for target in node.targets if isinstance(target, ir.ToLocal)}
        if isinstance(node, ir.For | ir.Generator):
            found.update(pattern_names(node.target))
    return frozenset(found)


def _writes(nodes: Iterable[ir.Node], unique: frozenset[str]) -> Iterator[Write]:
    for node in nodes:
        if isinstance(node, ir.Assign):
            yield from (Write(target, value, unique) for target, value in _pairs(node))


def _pairs(node: ir.Assign) -> Iterator[tuple[ir.Target, ir.Expr]]:
    return zip(node.targets, node.values, strict=True)


def _unique(loop: ir.For | ir.Generator) -> Iterator[str]:
    """The locals that have another value in each round."""
    match loop.iterable:
        case ir.MapPairs():
            yield from (item.name for item in loop.target.items[:1])
        case ir.Zip(items=items) if all(isinstance(item, ir.Processes | ir.Domain) for item in items):
            yield from (item.name for item in loop.target.items)
        case ir.Processes() | ir.Domain():
            yield loop.target.name
        case _ if isinstance(loop.iterable.type, ir.SetT | ir.MapT):
            yield loop.target.name


def tells_apart(key: ir.Expr, generator: ir.Generator, again: Set[str]) -> bool:
    """Whether two rounds of a generator never give the same key; the names in `again` are given to something else."""
    return own_slot(key, frozenset(_unique(generator)) - again) is not None


def _exposed(nodes: Iterable[ir.Node], rounds: Rounds) -> Iterator[ir.Place]:
    """The places where a round sees what other rounds did, or overwrites it."""
    for node in nodes:
        match node:
            case ir.Assign():
                if not all(_assigns_safely(target, value, rounds) for target, value in _pairs(node)):
                    yield node.place
            case ir.Stmt():
                found = (child for child in ir.children(node) if isinstance(child, ir.Expr))
                yield from (child.place for child in found if reads(child, rounds))


def _assigns_safely(target: ir.Target, value: ir.Expr, rounds: Rounds) -> bool:
    key = key_of(target)
    if key in rounds.keys:
        return key in rounds.plain or (key not in rounds.mixed and accumulates(target, value, rounds))
    return not reads(value, rounds)


def _left_over(nodes: Iterable[ir.Node], known: set[str]) -> Iterator[ir.Place]:
    """The loops whose variable was there before: after them it is the item that came last."""
    for node in nodes:
        if isinstance(node, ir.For) and not known.isdisjoint(pattern_names(node.target)):
            yield node.target.place


def _queued(nodes: Iterable[ir.Node], unique: frozenset[str]) -> Iterator[ir.Place]:
    """The places where several rounds may put messages in one queue, which keeps their order."""
    for node in nodes:
        if isinstance(node, ir.Broadcast) or (isinstance(node, ir.Send) and not is_own(node.to, unique)):
            yield node.place


def _left_early(done: Iterable[ir.Node], body: Sequence[ir.Stmt], rounds: Rounds) -> Iterator[ir.Place]:
    """The places where a loop ends early, so that it matters which rounds came first; `done` is all that it does.

    It does not matter if every round that ends the loop leaves the same behind: all that any round does to what
    outlives it, and the same way out.
    """
    found = list(exits(body))
    busy = rounds.keys != rounds.plain or any(isinstance(node, _FELT) for node in done)
    ways = {outcome(end.node) for end in found}
    for end in found:
        if busy or len(ways) > 1 or None in ways or not rounds.keys <= end.assigned:
            yield end.node.place


def _acts(program: ir.Program, expr: ir.Expr) -> bool:
    """Whether it can be felt that an expression was not evaluated."""
    return any(isinstance(node, (*_FELT, ir.ToField)) for node in reached(program, expr))


_FELT = (ir.Send, ir.Broadcast, ir.Disconnect, ir.Require, ir.Assert)
"""What a round that is not reached does not do."""


# -- where a loop ends early ------------------------------------------------------------------------------------------


class Exit(NamedTuple):
    """A `break` of the loop or a `return`, with the targets that every way to it assigns."""

    node: ir.Return | ir.Break
    assigned: frozenset[Key]


def exits(body: Sequence[ir.Stmt], before: frozenset[Key] = frozenset(), nested: bool = False) -> Iterator[Exit]:
    """The exits in the body of a loop; in a `nested` one `break` ends only that."""
    done = before
    for stmt in body:
        match stmt:
            case ir.Return():
                yield Exit(stmt, done)
            case ir.Break() if not nested:
                yield Exit(stmt, done)
            case ir.If(then=then, other=other):
                yield from exits(then, done, nested)
                yield from exits(other, done, nested)
            case ir.For(body=inner):
                yield from exits(inner, done, True)
        done |= _surely_assigned([stmt])


def _surely_assigned(body: Sequence[ir.Stmt]) -> frozenset[Key]:
    """The targets that a block assigns in any case."""
    found: set[Key] = set()
    for stmt in body:
        match stmt:
            case ir.Assign(targets=targets):
                found.update(map(key_of, targets))
            case ir.If(then=then, other=other):
                found |= _surely_assigned(then) & _surely_assigned(other)
    return frozenset(found)


def outcome(node: ir.Return | ir.Break) -> object:
    """What an exit means for what follows the loop, None if that may differ from round to round."""
    match node:
        case ir.Break():
            return "break"
        case ir.Return(value=None):
            return "return"
        case ir.Return(value=ir.Literal(value=value)):
            return type(value), value
    return None
