"""Check the message classes that are signed or heard."""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import MessageSet, ModelError
from ....models.language.faults import forging_faults
from ....models.language.records import is_signed
from ... import ir
from ...ir.callgraph import walk_reachable
from ...ir.features import HEARD, heard_class
from ..errors import make_error


def check_messages(program: ir.Program) -> Iterator[ModelError]:
    """Report the uses of messages for which a search would miss some behaviour, or invent one."""
    uses: list[tuple[ir.RecordT, ir.Node]] = [(h.message, h) for process in program.processes for h in process.handlers]
    for node in ir.walk(*program.functions.values()):
        if isinstance(node, HEARD):
            uses.append((heard_class(node), node))
        elif isinstance(node, ir.Send | ir.Broadcast):
            uses += [(record, node) for record in ir.variants(node.message.type)]
    first = dict(reversed(uses))
    for record, node in first.items():
        for name, type_ in zip(record.names, record.items, strict=True):
            if inner := next(_signed_parts(type_), None):
                yield make_error("nested-signature", node.place, message=str(record), field=name, signed=str(inner))
    for record, node in uses:
        if not isinstance(node, ir.HeardWhere):
            continue
        subclasses = (earlier for earlier in first if earlier != record and issubclass(earlier.cls, record.cls))
        if other := next(subclasses, None):
            yield make_error("heard-subclass", node.place, message=str(record), subclass=str(other))
    if forging_faults(program.faults):
        yield from _check_forwarding(program)


def _signed_parts(type_: ir.Type) -> Iterator[ir.RecordT]:
    if isinstance(type_, ir.RecordT) and is_signed(type_.cls):
        yield type_
    yield from (signed for part in ir.parts(type_) for signed in _signed_parts(part))


def _check_forwarding(program: ir.Program) -> Iterator[ModelError]:
    """Report signed messages that a faulty process could forward to a handler that would not get them otherwise."""
    for sender in program.processes:
        for node in walk_reachable(program, *(program.functions[name] for name in sender.steps)):
            if isinstance(node, ir.Send | ir.Broadcast) and is_signed(ir.variants(node.message.type)[0].cls):
                for receiver in program.processes:
                    handles = any(handler.message == node.message.type for handler in receiver.handlers)
                    if handles and not (isinstance(program.network, MessageSet) and _covers(node, sender, receiver)):
                        details = {"message": str(node.message.type), "receiver": receiver.name}
                        yield make_error("forwarded-signature", node.place, **details)


def _covers(send: ir.Send | ir.Broadcast, sender: ir.ProcessClass, receiver: ir.ProcessClass) -> bool:
    """Return whether a send reaches every process of a class, directly or through `add_forwarding`."""
    match send:
        case ir.Broadcast(to=ir.Members(type=ir.SetT(item=ir.RefT(cls=cls)))):
            return issubclass(receiver.type.classes[0], cls)
    return isinstance(send, ir.Broadcast) and sender is receiver
