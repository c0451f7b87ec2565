"""Find the clusters and symbol classes whose members a value may contain.

The class in `Ref[Voter]` is checked when a value is stored or sent. Nothing checks it for the sender of a message, a
local variable, or the parameter or result of a helper, so those are traced back to where they come from.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import Process
from ... import ir
from ...ir.callgraph import reachable_functions, walk_reachable
from ...ir.features import HEARD
from ...ir.quorums import countable
from ...ir.value_flow import Value, flow_of
from ...semantics.traversal import BreadthFirst
from ..iteration_order.loops import pattern_names

_PROJECTIONS = (ir.RecordItem, ir.TupleItem, ir.SeqItem, ir.MapItem, ir.MapValues, ir.MapPairs, ir.Recast)

Flow = tuple[ir.Function, ir.Expr, ir.Type]
"""An expression in a function, and the type under which its value is passed on."""


def symmetric_names(program: ir.Program, type_: ir.Type) -> frozenset[str]:
    """Return the clusters and symbol classes whose members occur in values of a type."""
    match type_:
        case ir.RefT(cls=cls):
            return frozenset(c.name for c in program.clusters if issubclass(c.process.classes[0], cls))
        case ir.ProcessT(classes=processes):
            return frozenset(c.name for c in program.clusters if c.process.classes[0] in processes)
        case ir.SymbolT(cls=symbol):
            return frozenset((symbol.__name__,))
    return frozenset(name for part in ir.parts(type_) for name in symmetric_names(program, part))


def possible_names(program: ir.Program, function: ir.Function, value: ir.Expr) -> frozenset[str]:
    """Return the clusters and symbol classes whose members may occur in a value, even if annotations are wrong."""
    names = symmetric_names(program, value.type) | unexpected_senders(program, function, value)
    for _, source, wanted in _trace(program, function, value):
        narrower = _ref_classes(wanted) if source.type != wanted else ()
        for cls in _ref_classes(source.type):
            if any(other is not cls and issubclass(other, cls) for other in narrower):
                names |= symmetric_names(program, ir.RefT(cls))
    return names


def may_have_wrong_cluster(
    program: ir.Program, function: ir.Function, operation: ir.Node, heard: frozenset[str] | None = None
) -> bool:
    """Return whether a lookup or a test for a majority may fail because of the cluster that an identity belongs to.

    In a guard, the caller gives the clusters of the identities that come from `heard`, which the type does not tell.
    """
    if len(program.clusters) < 2:
        return False

    def list_names(value: ir.Expr) -> frozenset[str]:
        if heard is None:
            return _names_within_step(program, function, value)
        others = (_names_within_step(program, *origin) for origin in _list_origins(program, function, value))
        return heard.union(unexpected_senders(program, function, value), *others)

    match operation:
        case ir.ProcessAt(processes=processes, ref=ref):
            return not list_names(ref) <= _list_clusters(program, processes)
        case ir.MapItem(value=ir.Expr(type=ir.MapT(key=keys)), key=key):
            return not list_names(key) <= symmetric_names(program, keys)
        case ir.Majority(owner=owner, members=members):
            counted = list_names(members)
            if not counted <= countable(program):
                counted |= symmetric_names(program, owner.type)
            return len(counted) > 1
    return False


def _list_origins(program: ir.Program, function: ir.Function, value: ir.Expr) -> Iterator[tuple[ir.Function, ir.Expr]]:
    """Yield the expressions in which the identities of a value arise, such as fields and senders, but not `heard`."""
    for owner, source, _ in _trace(program, function, value):
        is_derived = any(_ref_classes(earlier.type) for _, earlier, _ in _sources(program, owner, source))
        if not is_derived and not isinstance(source, HEARD):
            yield owner, source


def _names_within_step(program: ir.Program, function: ir.Function, value: ir.Expr) -> frozenset[str]:
    """Return `possible_names`, and those in the fields that a value reads, whose types hold only between steps."""
    flow = flow_of(program)

    def list_stored(found: Value) -> Iterator[Value]:
        for owner, source, _ in _trace(program, program.functions[found.function], found.expr):
            if isinstance(source, ir.ReadField):
                yield from flow.operands(Value(owner.name, source))

    names = possible_names(program, function, value)
    for stored in BreadthFirst(list_stored(Value(function.name, value)), list_stored):
        declared = symmetric_names(program, stored.expr.type)
        names |= possible_names(program, program.functions[stored.function], stored.expr) - declared
    return names


def _list_clusters(program: ir.Program, processes: ir.Expr) -> frozenset[str]:
    """Return the clusters that a collection of processes is certain to have whole."""
    if isinstance(processes, ir.Processes):
        return frozenset(processes.clusters)
    clusters = symmetric_names(program, processes.type)
    return clusters if len(clusters) == 1 else frozenset()


def unexpected_senders(program: ir.Program, function: ir.Function, value: ir.Expr) -> frozenset[str]:
    """Return the clusters that may reach a value as the sender of a message whose handler names another class."""
    unexpected: set[str] = set()
    for owner, source, _ in _trace(program, function, value):
        if isinstance(source, ir.Local) and [source.name] == [parameter.name for parameter in owner.parameters[1:]]:
            for process in program.processes:
                for handler in process.handlers:
                    if handler.function == owner.name:
                        unexpected |= _senders(program, handler, process) - symmetric_names(program, source.type)
    return frozenset(unexpected)


def addressing_clusters(program: ir.Program, handler: ir.Handler, receiver: ir.ProcessClass) -> frozenset[str]:
    """Return the clusters with a step that may address a handler's message to a process of its class.

    Unlike `_senders`, this traces the receiver of each send. That needs `_senders`, so the two cannot be one function.
    """
    senders, receivers = frozenset[str](), symmetric_names(program, receiver.type)
    for process in program.processes:
        for function in reachable_functions(program, *process.steps):
            for node in ir.walk(*function.body):
                if not (isinstance(node, ir.Send | ir.Broadcast) and handler.message in ir.variants(node.message.type)):
                    continue
                if isinstance(node.to, ir.Peers):
                    reaches = process.type == receiver.type
                else:
                    reaches = not receivers.isdisjoint(possible_names(program, function, node.to))
                if reaches:
                    senders |= symmetric_names(program, process.type)
    return senders


def _senders(program: ir.Program, handler: ir.Handler, receiver: ir.ProcessClass) -> set[str]:
    senders: set[str] = set()
    for process in program.processes:
        steps = (program.functions[name] for name in process.steps)
        for node in walk_reachable(program, *steps):
            if isinstance(node, ir.Send | ir.Broadcast) and handler.message in ir.variants(node.message.type):
                reaches = process is receiver or not isinstance(node.to, ir.Peers)
                if reaches:
                    senders |= symmetric_names(program, process.type)
    return senders


def _trace(program: ir.Program, function: ir.Function, value: ir.Expr) -> Iterator[Flow]:
    """Yield the expressions whose identities may become part of a value, starting with the value."""
    pending, visited = [(function, value, value.type)], set[tuple[str, int]]()
    while pending:
        owner, source, _ = flow = pending.pop()
        if _ref_classes(source.type):
            yield flow
            if (owner.name, id(source)) not in visited:
                visited.add((owner.name, id(source)))
                pending += _sources(program, owner, source)


def _sources(program: ir.Program, function: ir.Function, value: ir.Expr) -> Iterator[Flow]:
    match value:
        case ir.Local():
            yield from _bindings(program, function, value)
        case ir.Call(functions=names):
            for callee in map(program.functions.__getitem__, names):
                results = (node.value for node in ir.walk(*callee.body) if isinstance(node, ir.Return))
                yield from ((callee, result, value.type) for result in results if result is not None)
        case ir.MakeRecord(items=items) | ir.MakeTuple(items=items):
            yield from ((function, item, type_) for item, type_ in zip(items, ir.parts(value.type), strict=True))
        case _:
            for operand in ir.children(value):
                if isinstance(operand, ir.Expr):
                    yield function, operand, operand.type if isinstance(value, _PROJECTIONS) else value.type


def _bindings(program: ir.Program, function: ir.Function, variable: ir.Local) -> Iterator[Flow]:
    for node in ir.walk(*function.body):
        match node:
            case ir.Assign(targets=targets, values=values):
                for target, value in zip(targets, values, strict=True):
                    if isinstance(target, ir.ToLocal) and target.name == variable.name:
                        yield function, value, variable.type
            case ir.For() | ir.Generator() if variable.name in pattern_names(node.target):
                yield function, node.iterable, node.iterable.type
                if isinstance(node, ir.Generator) and isinstance(node.iterable, ir.Domain):  # `sorted` lists a set so
                    tests = (
                        node_inside for node_inside in ir.walk(*node.conditions) if isinstance(node_inside, ir.Contains)
                    )
                    yield from ((function, test.collection, test.collection.type) for test in tests)
    for position, parameter in enumerate(function.parameters):
        if parameter.name != variable.name:
            continue
        for caller in program.functions.values():
            calls = (node for node in ir.walk(*caller.body) if isinstance(node, ir.Call))
            yield from ((caller, c.arguments[position], variable.type) for c in calls if function.name in c.functions)


def _ref_classes(type_: ir.Type) -> set[type[Process]]:
    if isinstance(type_, ir.RefT):
        return {type_.cls}
    return {cls for part in ir.parts(type_) for cls in _ref_classes(part)}
