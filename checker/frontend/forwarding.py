"""Add the action in which a process receives a signed broadcast that a Byzantine process forwards."""

from __future__ import annotations

from collections.abc import Sequence
from types import FunctionType
from typing import cast

from ...models.language import Byzantine, MessageSet
from ...models.language.forwarding import FORWARDED, forwarding_guards
from ...models.language.records import is_signed
from .. import ir
from ..ir.callgraph import walk_reachable
from .statements.functions import FunctionCompiler


def add_forwarding(program: ir.Program, compiler: FunctionCompiler) -> ir.Program:
    """Return the program with that action in each class that handles a signed message which it sends to its peers."""
    if not (isinstance(program.network, MessageSet) and any(isinstance(fault, Byzantine) for fault in program.faults)):
        return program
    processes = []
    for process in program.processes:
        nodes = walk_reachable(program, *(program.functions[name] for name in process.steps))
        sent = {n.message.type for n in nodes if isinstance(n, ir.Broadcast) and not isinstance(n.to, ir.Members)}
        handlers = [
            handler for handler in process.handlers if handler.message in sent and is_signed(handler.message.cls)
        ]
        added = (_action(process, handlers, compiler).name,) if handlers else ()
        processes.append(process.replaced(actions=(*process.actions, *added)))
    return program.replaced(processes=tuple(processes))


def _action(process: ir.ProcessClass, handlers: Sequence[ir.Handler], compiler: FunctionCompiler) -> ir.Function:
    place, own = handlers[0].place, ir.Self(handlers[0].place, process.type)
    signed = ir.union_of(signed_handler.message for signed_handler in handlers)
    m, author = ir.Local(place, signed, "m"), ir.Local(place, ir.RefT(process.type.classes[0]), "author")
    body: tuple[ir.Stmt, ...] = ()
    for handler in handlers:
        message = ir.Recast(place, handler.message, m) if handlers[1:] else m
        types = own.type, message.type, author.type
        calls = []
        for method in forwarding_guards(process.type.classes[0]):
            guard = compiler.function(cast(FunctionType, method), None, types, place)
            calls.append(ir.Call(place, guard.returns, (guard.name,), None, (own, message, author)))
        function = compiler.functions[handler.function]
        given = (message, author) if handler.takes_sender else (message,)
        calls.append(ir.Call(place, function.returns, (function.name,), own, given))
        steps = tuple(ir.Perform(place, call) for call in calls)
        is_own = ir.IsInstance(place, ir.Bool(), m, (handler.message.cls,))
        body = (ir.If(place, is_own, steps, body),) if body else steps
    parameters = tuple(ir.Variable(place, local.name, local.type) for local in (m, author))
    name = f"{process.name}.{FORWARDED}"
    return compiler.add_generated(ir.Function(place, name, process.type, parameters, ir.NoneT(), body))
