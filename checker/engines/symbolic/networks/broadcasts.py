"""Find the routes that always hold the same messages, so that they can share one symbolic set."""

from __future__ import annotations

from .....models.language import MessageSet
from .... import ir
from ....ir.callgraph import walk_reachable
from ....ir.features import heard_classes
from ....ir.routes import Route
from ..context import EncodingContext


def first_copies(context: EncodingContext) -> dict[Route, Route]:
    """Map each route to the first one that is known to have the same contents in every reachable state.

    A `MessageSet` never removes a message. If a process only ever broadcasts a class that `heard` or `sent` asks about,
    and always to the same receivers, they all have the same messages from it, unless a crash can cut a step short.
    """
    program = context.program
    asked: set[ir.Type] = set()
    if isinstance(program.network, MessageSet) and not context.any_clusters and not context.cut_steps:
        queries = (node for node in ir.walk(*program.functions.values()) if isinstance(node, ir.Sent))
        asked = {*heard_classes(program), *(part for node in queries for part in ir.parts(*ir.parts(node.type)))}
    records = [type_ for type_ in asked if isinstance(type_, ir.RecordT)]
    uniform = {
        (process.type, record)
        for process in program.processes
        for record in records
        if _is_uniform(program, process, record)
    }
    first: dict[object, Route] = {}

    def kind(route: Route) -> object:
        is_uniform = (context.class_of(route.source).type, route.message) in uniform
        return (route.source, route.message) if is_uniform else route

    return {route: first.setdefault(kind(route), route) for route in context.routes}


def _is_uniform(program: ir.Program, process: ir.ProcessClass, message: ir.RecordT) -> bool:
    """Return whether every statement with which a process sends a class addresses the same fixed set."""
    nodes = walk_reachable(program, *(program.functions[name] for name in process.steps))
    sends = (node for node in nodes if isinstance(node, ir.Send | ir.Broadcast))
    audiences = {_audience(send) for send in sends if message.cls in (r.cls for r in ir.variants(send.message.type))}
    return len(audiences) == 1 and None not in audiences


def _audience(send: ir.Send | ir.Broadcast) -> object:
    """Return a key for a set of receivers that `find_routes` knows exactly, and None for any other."""
    match send:
        case ir.Broadcast(to=ir.Peers()):
            return ir.Peers
        case ir.Broadcast(to=ir.Members(type=ir.SetT(item=ir.RefT(cls=cls)))):
            return cls
    return None
