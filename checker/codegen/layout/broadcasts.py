"""The message classes that a process only ever broadcasts, whose copies can share one bit."""

from __future__ import annotations

from collections import defaultdict

from ... import ir
from ...ir.callgraph import walk_reachable


def broadcast_classes(program: ir.Program, process: ir.ProcessClass) -> set[type]:
    """Return the message classes that a process sends only by `broadcast`, and always to the same processes."""
    audiences: dict[type, set[object]] = defaultdict(set)
    for node in walk_reachable(program, *(program.functions[name] for name in process.steps)):
        if isinstance(node, ir.Send | ir.Broadcast):
            for record in ir.variants(node.message.type):
                audiences[record.cls].add(_audience(node))
    return {cls for cls, found in audiences.items() if len(found) == 1 and None not in found}


def _audience(send: ir.Send | ir.Broadcast) -> object:
    """Return a key for the receivers, or None if they may depend on the state."""
    match send:
        case ir.Broadcast(to=ir.Peers(owner=ir.Self())):
            return ir.Peers
        case ir.Broadcast(to=ir.Members(type=members)):
            return members
    return None
