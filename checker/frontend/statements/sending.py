"""Translate network operations and note the messages that have no handler."""

from __future__ import annotations

import ast
from collections.abc import Callable

from ....models.language import Fifo, Process
from ... import ir
from ..declarations.static import MISSING, resolve_static, unsupported_error
from ..declarations.symbols import is_builtin
from ..expressions.attributes import lower_member
from ..expressions.calls import bind_arguments
from ..scope import LocalScope, Signature


def lower_send(scope: LocalScope, node: ast.Call) -> ir.Stmt:
    """Translate `self.send(to, m)`.

    Raises:
        ModelError: `type-mismatch`.
    """
    signature = Signature("send", ("to", "m"), (ir.RefT(Process), None), {})
    to, message = bind_arguments(scope, node, signature)
    receivers = to.type.cls if isinstance(to.type, ir.RefT) else Process
    return _send_each_class(scope, node, message, receivers, lambda typed: ir.Send(scope.place(node), to, typed))


def lower_broadcast(scope: LocalScope, node: ast.Call) -> ir.Stmt:
    """Translate `self.broadcast(m)` or `self.broadcast(m, to=Acceptor)`.

    Raises:
        ModelError: `type-mismatch`.
    """
    given = {k.arg: k.value for k in node.keywords}
    to = node.args[1] if len(node.args) == 2 else given.pop("to", None)
    if len(node.args) not in (1, 2) or given:
        details = {"wanted": "(m, to=...)", "actual": f"({', '.join(map(ast.unparse, node.args))})"}
        raise scope.error("wrong-arguments", node, function="broadcast", **details)
    message = scope.expr(node.args[0])
    receivers = _peers(scope, node) if to is None else _members(scope, node, to)
    inside = ir.item_of(receivers.type)
    cls = inside.cls if isinstance(inside, ir.RefT) else Process
    return _send_each_class(scope, node, message, cls, lambda typed: ir.Broadcast(scope.place(node), receivers, typed))


def _send_each_class(
    scope: LocalScope, node: ast.Call, message: ir.Expr, receivers: type[Process], send: Callable[[ir.Expr], ir.Stmt]
) -> ir.Stmt:
    """Send a message. If its type is a union, test for each class, because the engines send one class at a time."""
    if not isinstance(message.type, ir.UnionT):
        _check_message(scope, node, message, receivers)
        return send(message)
    if scope.has_effects(message):
        raise unsupported_error(
            scope, node, "sending the result of a helper that has a side effect and several classes"
        )
    sends = []
    for record in message.type.items:
        _check_message(scope, node, own := ir.Recast(message.place, record, message), receivers)
        sends.append((ir.IsInstance(scope.place(node), ir.Bool(), message, (record.cls,)), send(own)))
    result = sends.pop()[1]
    for test, statement in reversed(sends):
        result = ir.If(scope.place(node), test, (statement,), (result,))
    return result


def lower_disconnect(scope: LocalScope, node: ast.Call) -> ir.Stmt:
    """Translate `self.disconnect(peer)`.

    Raises:
        ModelError: `type-mismatch` or `no-connections`.
    """
    (peer,) = bind_arguments(scope, node, Signature("disconnect", ("peer",), (ir.RefT(Process),), {}))
    protocol = scope.compiler.symbols.protocol
    if not isinstance(protocol.network, Fifo):
        details = {"network": type(protocol.network).__name__, "protocol": protocol.__name__}
        raise scope.error("no-connections", node, **details)
    return ir.Disconnect(scope.place(node), peer)


def _peers(scope: LocalScope, node: ast.Call) -> ir.Expr:
    owner = scope.unit.owner
    if owner is None or not isinstance(node.func, ast.Attribute):
        raise AssertionError("only a process broadcasts")
    peers = lower_member(scope, node.func, ir.Self(scope.place(node.func.value), owner), "peers")
    return scope.as_type(peers, ir.SetT(ir.RefT(Process)), "broadcast")


def _members(scope: LocalScope, node: ast.Call, to: ast.expr) -> ir.Expr:
    owners = ir.owner_classes(scope.unit.owner)
    if not is_builtin(owners, "members"):
        raise scope.error("handwritten-sending", node, owner=owners[0].__name__, method="members")
    cls = resolve_static(scope, to)
    if cls is MISSING or not isinstance(cls, type) or not issubclass(cls, Process):
        details = {"wanted": "a Process class for to=", "actual": ast.unparse(to)}
        raise scope.error("wrong-arguments", node, function="broadcast", **details)
    return ir.Members(scope.place(to), ir.SetT(ir.RefT(cls)))


def _check_message(scope: LocalScope, node: ast.Call, message: ir.Expr, receivers: type[Process]) -> None:
    if not isinstance(message.type, ir.RecordT) or not message.type.is_message:
        details = {"wanted": "a @message", "actual": ir.describe(message.type)}
        raise scope.error("type-mismatch", node, name=ast.unparse(node.func), **details)
    symbols = scope.compiler.symbols
    classes = [cls for cls in symbols.processes if issubclass(cls, receivers) or issubclass(receivers, cls)]
    if not any(message.type.cls in symbols.handled[cls] for cls in classes):
        details = {
            "message": message.type.cls.__name__,
            "receivers": " or ".join(c.__name__ for c in classes) or "any cluster",
        }
        pairs = {(cls, message.type.cls) for cls in classes}
        scope.compiler.notes.unhandled.append((pairs, scope.error("no-handler", node, **details)))
