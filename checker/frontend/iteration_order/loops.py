"""Find the statements that make a loop depend on its iteration order.

A loop is independent of its order if each iteration, including its helpers, does only the following:

- It reads, tests and updates its own entries or members: `self.rows |= {a: self.rows[a] | {b: 0}}`, `require(Ping(a)
  not in self.inbox[b])`. A key or member is its own if it holds the whole loop item, always in the same position. It
  may be a tuple or record, come from a variable or a helper, and be at any depth of a collection.
- It accumulates into a variable with one operator and does not read it otherwise: a sum, a union, `and`, `or`, `max`,
  `if x > best: best = x`, `if best is None or x > best: best = x`, or the assignment of one constant.
- It accumulates in that way into entries of a dict, which all start from one constant: `groups.setdefault(v,
  set()).add(k)`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence, Set
from functools import partial
from typing import NamedTuple

from ....models.language import Fifo
from ... import ir
from ...ir.callgraph import walk_reachable
from .accumulate import (
    Key,
    LoopState,
    LoopWrite,
    accumulates,
    build_loop_state,
    changes_own_entries,
    reads_loop_state,
    target_key,
    value_children,
)
from .keys import KeyAnalysis
from .processes import ProcessAccesses
from .updates import drop_mirrors, rewrite_updates


def pattern_names(pattern: ir.Pattern) -> Iterator[str]:
    """Yield the local variables that a pattern binds."""
    if pattern.name:
        yield pattern.name
    for item in pattern.items:
        yield from pattern_names(item)


def find_self_aliases(function: ir.Function) -> frozenset[str]:
    """Return the locals that may alias `self`."""
    nodes = list(ir.walk(*function.body))
    if not any(isinstance(value, ir.Self) for node in nodes for value in value_children(node)):
        return frozenset()
    kinds = ir.ProcessT | ir.ProtocolT
    return frozenset(node.name for node in nodes if isinstance(node, ir.Local) and isinstance(node.type, kinds))


def assigned_once(function: ir.Function) -> frozenset[str]:
    """Return the parameters that are never reassigned and the locals that are bound by a single assignment."""
    nodes = list(ir.walk(*function.body))
    targets = [t.name for n in nodes if isinstance(n, ir.Assign) for t in n.targets if isinstance(t, ir.ToLocal)]
    bound = {name for n in nodes if isinstance(n, ir.For | ir.Generator) for name in pattern_names(n.target)}
    names = Counter([*targets, *(p.name for p in function.parameters)])
    return frozenset(name for name, times in names.items() if times == 1) - bound


def find_order_hazards(
    program: ir.Program, function: ir.Function, loop: ir.For, known: set[str]
) -> Iterator[tuple[ir.Place, str]]:
    """Yield the location of each order-dependent operation in a loop, with a suggested fix.

    `known` holds the locals that the function defines before the loop.
    """
    loop = drop_mirrors(program, loop)
    nodes = _nodes(program, loop.body)
    distinct = _find_distinct_targets(program, loop)
    own_names = frozenset(target.name for target in distinct) - assigned_locals(nodes)
    processes = ProcessAccesses(program, function, loop, own_names)
    item = KeyAnalysis.of_item(program.functions, distinct)
    unique = item.without({*known, *pattern_names(loop.target)} - item.locals.keys()).inside(loop.body)
    calls = [node for node in nodes if isinstance(node, ir.Call)]
    helpers = [(call.place, inside) for call in calls for inside in _callee_bodies(program, call, unique, processes)]
    writes = [w for w in _writes(nodes, unique) if isinstance(w.target, ir.ToField) or w.target.name in known]
    writes += [w for _, inside in helpers for w in _writes(*inside) if isinstance(w.target, ir.ToField)]
    writes = [write for write in writes if not processes.is_private(write.target)]
    selves = find_self_aliases(function)
    carried = build_loop_state(writes, unique, selves, partial(_has_effects, program))
    places = [*_find_leaked_targets([loop, *nodes], known), *_find_conflicts(nodes, carried)]
    places += _find_unsafe_exits([*nodes, *(node for _, inside in helpers for node in inside[0])], loop.body, carried)
    places += (
        place for place, (expressions, own) in helpers if any(_find_conflicts(expressions, carried.for_callee(own)))
    )
    yield from ((place, "collect into a set, or use all, any, sum, max, min") for place in places)
    yield from ((place, "let each iteration use only its own process") for place in processes.conflicts())
    if processes.are_assigned:
        yield from ((end.node.place, "choose the process by an argument") for end in find_exits(loop.body))
    points = (node for node in walk_reachable(program, *loop.body) if isinstance(node, ir.Sync))
    yield from ((point.place, "sync after the loop, since a crash shows which items came first") for point in points)
    if isinstance(program.network, Fifo):
        queued = [
            *_find_ordered_sends(nodes, unique),
            *(place for place, inside in helpers if any(_find_ordered_sends(*inside))),
        ]
        yield from ((place, "send a single message, because a FIFO queue preserves order") for place in queued)


CalleeBody = tuple[list[ir.Node], KeyAnalysis]
"""The nodes of a function, and what its locals hold of the loop's item."""


def _callee_bodies(
    program: ir.Program, call: ir.Call, unique: KeyAnalysis, processes: ProcessAccesses
) -> Iterator[CalleeBody]:
    """Yield the body of each function that a call may reach, except the methods that `processes` accounts for."""
    for function in map(program.functions.__getitem__, call.functions):
        if processes.are_assigned and isinstance(function.owner, ir.ProcessT):
            continue
        nodes = _nodes(program, function.body)
        own = unique.in_callee(call, function)
        yield nodes, own
        for node in nodes:
            if isinstance(node, ir.Call):
                yield from _callee_bodies(program, node, own, processes)


def _nodes(program: ir.Program, body: Sequence[ir.Stmt]) -> list[ir.Node]:
    return list(ir.walk(*rewrite_updates(body, partial(_has_effects, program))))


def assigned_locals(nodes: Iterable[ir.Node]) -> frozenset[str]:
    """Return the local variables that these nodes assign or bind."""
    assigned: set[str] = set()
    for node in nodes:
        if isinstance(node, ir.Assign):
            assigned |= {target.name for target in node.targets if isinstance(target, ir.ToLocal)}
        if isinstance(node, ir.For | ir.Generator):
            assigned.update(pattern_names(node.target))
    return frozenset(assigned)


def _writes(nodes: Iterable[ir.Node], unique: KeyAnalysis) -> Iterator[LoopWrite]:
    for node in nodes:
        if isinstance(node, ir.Assign):
            yield from (LoopWrite(target, value, unique) for target, value in _pairs(node))


def _pairs(node: ir.Assign) -> Iterator[tuple[ir.Target, ir.Expr]]:
    return zip(node.targets, node.values, strict=True)


def _find_distinct_targets(program: ir.Program, loop: ir.For | ir.Generator) -> list[ir.Pattern]:
    """Return the parts of a loop's target that each have a different value in every iteration."""
    match loop.iterable:
        case ir.SeqOf(body=body, generators=[only]) if not _lists_pairs(loop) and has_distinct_keys(
            program, body, only, frozenset()
        ):
            return [loop.target]
        case ir.Widen(value=source) | ir.ToSeq(value=source):
            return _find_distinct_targets(program, loop.replaced(iterable=source))
        case ir.Zip(items=items) if all(isinstance(item, ir.Processes | ir.Domain) for item in items):
            return list(loop.target.items)
        case ir.Processes() | ir.Domain() | ir.Expr(type=ir.SetT() | ir.MapT()):
            return [loop.target]
    return list(loop.target.items[:1]) if _lists_pairs(loop) else []


def _lists_pairs(loop: ir.For | ir.Generator) -> bool:
    """Return whether a loop is over the `items()` of a map or dict."""
    match loop.iterable:
        case ir.MapPairs() | ir.SeqOf(body=ir.MakeTuple(items=[ir.Local(name="key$"), _])):
            return True
    return False


def current_key(loop: ir.For | ir.Generator) -> str:
    """Return the variable with the current member of a set or key of a map, or an empty string."""
    if _lists_pairs(loop):
        return loop.target.items[0].name if loop.target.items else ""
    return loop.target.name if isinstance(loop.iterable.type, ir.SetT | ir.MapT) else ""


def has_distinct_keys(program: ir.Program, key: ir.Expr, generator: ir.Generator, rebound: Set[str]) -> bool:
    """Return whether each iteration produces a different key. Names in `rebound` are shadowed by later clauses."""
    item = KeyAnalysis.of_item(program.functions, _find_distinct_targets(program, generator))
    return item.without(rebound).locate_item(key) is not None


def _find_conflicts(nodes: Iterable[ir.Node], carried: LoopState) -> Iterator[ir.Place]:
    """Yield the locations where an iteration reads or overwrites the result of another."""
    for node in nodes:
        match node:
            case ir.Assign():
                if not all(_assigns_safely(target, value, carried) for target, value in _pairs(node)):
                    yield node.place
            case ir.Stmt():
                operands = (child for child in ir.children(node) if isinstance(child, ir.Expr))
                yield from (child.place for child in operands if reads_loop_state(child, carried))


def _assigns_safely(target: ir.Target, value: ir.Expr, carried: LoopState) -> bool:
    key = target_key(target)
    if changes_own_entries(target, value, carried):
        return True
    if key in carried.keys:
        return key in carried.plain or (key not in carried.mixed and accumulates(target, value, carried))
    return not reads_loop_state(value, carried)


def _find_leaked_targets(nodes: Iterable[ir.Node], known: set[str]) -> Iterator[ir.Place]:
    """Yield loop targets that overwrite an existing variable, which then holds the last item."""
    for node in nodes:
        if isinstance(node, ir.For) and not known.isdisjoint(pattern_names(node.target)):
            yield node.target.place


def _find_ordered_sends(nodes: Iterable[ir.Node], unique: KeyAnalysis) -> Iterator[ir.Place]:
    """Yield the sends that several iterations may direct to the same FIFO queue."""
    for node in nodes:
        if isinstance(node, ir.Broadcast) or (isinstance(node, ir.Send) and not unique.is_item(node.to)):
            yield node.place


def _find_unsafe_exits(done: Iterable[ir.Node], body: Sequence[ir.Stmt], carried: LoopState) -> Iterator[ir.Place]:
    """Yield the early exits that make the order observable. `done` holds the nodes of the body and its callees.

    Exits are safe if all have the same outcome and each follows every assignment to loop-carried state.
    """
    exits = list(find_exits(body))
    has_effects = carried.keys != carried.plain or any(isinstance(node, _OBSERVABLE) for node in done)
    outcomes = {summarise_exit(end.node) for end in exits}
    for end in exits:
        if has_effects or len(outcomes) > 1 or None in outcomes or not carried.keys <= end.assigned:
            yield end.node.place


def _has_effects(program: ir.Program, expr: ir.Expr) -> bool:
    return any(isinstance(node, (*_OBSERVABLE, ir.ToField)) for node in walk_reachable(program, expr))


_OBSERVABLE = (ir.Send, ir.Broadcast, ir.Disconnect, ir.Require, ir.Assert, ir.Sync)
"""Statements whose omission is observable."""


class LoopExit(NamedTuple):
    """A `break` or `return`, with the targets that are assigned on every path to it."""

    node: ir.Return | ir.Break
    assigned: frozenset[Key]


def find_exits(
    body: Sequence[ir.Stmt], before: frozenset[Key] = frozenset(), nested: bool = False
) -> Iterator[LoopExit]:
    """Yield the exits of a loop body. A `break` in a `nested` loop does not count."""
    done = before
    for stmt in body:
        match stmt:
            case ir.Return():
                yield LoopExit(stmt, done)
            case ir.Break() if not nested:
                yield LoopExit(stmt, done)
            case ir.If(then=then, other=other):
                yield from find_exits(then, done, nested)
                yield from find_exits(other, done, nested)
            case ir.For(body=inner):
                yield from find_exits(inner, done, True)
        done |= _definitely_assigned([stmt])


def _definitely_assigned(body: Sequence[ir.Stmt]) -> frozenset[Key]:
    assigned: set[Key] = set()
    for stmt in body:
        match stmt:
            case ir.Assign(targets=targets):
                assigned.update(map(target_key, targets))
            case ir.If(then=then, other=other):
                assigned |= _definitely_assigned(then) & _definitely_assigned(other)
    return frozenset(assigned)


def summarise_exit(node: ir.Return | ir.Break) -> object:
    """Return a comparable summary of an exit, or None if it may differ between iterations."""
    match node:
        case ir.Break():
            return "break"
        case ir.Return(value=None):
            return "return"
        case ir.Return(value=ir.Literal(value=value)):
            return type(value), value
    return None
