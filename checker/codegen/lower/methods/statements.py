"""Lowering of statements."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from types import MappingProxyType
from typing import Any

from .... import ir
from ....ir.callgraph import fields_written, walk_reachable
from ....ir.walk import walk
from ...interfaces.packed_steps import MAX_SENT
from ..effects import disconnects, has_side_effects
from ..kernel.catching import catch_exits
from ..kernel.cells import Cell, add, compare, load, logical_not, multiply
from ..kernel.frame import InlineFrame
from ..kernel.values import LazySet, Value
from ..operations.coerce import materialise
from ..operations.loops import MAX_UNROLL, emit_loop
from ..operations.snapshot import snapshot
from ..status import DISABLED, DISABLED_LATE, FAILED
from .assignments import bind, lower_assign
from .calls import inline_call
from .syncs import lower_interrupt, lower_sync


def lower_block(f: InlineFrame, body: tuple[ir.Stmt, ...]) -> None:
    """Lower a sequence of statements."""
    for stmt in body:
        f.do(stmt)


def _require(f: InlineFrame, s: ir.Require) -> None:
    f.writer.stop_unless(f.test(s.condition), f.kernel.disabled())


def _assert(f: InlineFrame, s: ir.Assert) -> None:
    f.writer.stop_unless(f.test(s.condition), FAILED)


def _send(f: InlineFrame, s: ir.Send) -> None:
    to = materialise(f, f.value(s.to)).cell
    _append_to_outbox(f, to, _message(f, s.message), s.message.type)


def _disconnect(f: InlineFrame, s: ir.Disconnect) -> None:
    peer = materialise(f, f.value(s.peer)).cell
    assert f.owner is not None
    _, me = materialise(f, f.owner).cells
    if f.context.layout.envelopes.blocks and disconnects(f.context.program):
        f.writer.emit(f"disconnect(m, {me}, {peer})")
    f.kernel.touched = f.kernel.disconnects = True


def _message(f: InlineFrame, message: ir.Expr) -> Value:
    return snapshot(f, f.value(message))


def _broadcast(f: InlineFrame, s: ir.Broadcast) -> None:
    message = _message(f, s.message)
    emit_loop(f, f.value(s.to), lambda to: _append_to_outbox(f, materialise(f, to).cell, message, s.message.type))


def _append_to_outbox(f: InlineFrame, to: Cell, message: Value, type_: ir.Type) -> None:
    """Put a message in the outbox."""
    assert isinstance(type_, ir.RecordT)
    handled = type_.cls in [payload.cls for payload in f.context.layout.envelopes.messages]
    cells = materialise(f, message, f.context.message_rep(type_.cls)).cells if handled else ()
    kind = f.context.message_number(type_.cls) if handled else len(f.context.layout.envelopes.messages)
    count = f.writer.variable(load("m", f.context.outbox))
    f.fall_back_unless(compare(count, "<", MAX_SENT), f"a step sends more than {MAX_SENT} messages")
    at = f.writer.let(add(multiply(count, f.context.envelope_cells), f.context.outbox + 1))
    for number, cell in enumerate((to, kind, *cells)):
        f.writer.emit(f"m[{add(at, number)}] = {cell}")
    f.writer.emit(f"m[{f.context.outbox}] = {add(count, 1)}")
    f.kernel.touched = f.kernel.sends = True


def _perform(f: InlineFrame, s: ir.Perform) -> None:
    inline_call(f, s.call)


def _if(f: InlineFrame, s: ir.If) -> None:
    test = f.test(s.test)
    if isinstance(test, int):
        lower_block(f, s.then if test else s.other)
        return
    with f.writer.nest(f"if {test}:"):
        lower_block(f, s.then)
    if s.other:
        with f.writer.otherwise():
            lower_block(f, s.other)


def _for(f: InlineFrame, s: ir.For) -> None:
    leaves = any(isinstance(node, ir.Break | ir.Continue | ir.Return) for node in walk(*s.body))
    whole = _iterable(f, s)
    f.kernel.written |= fields_written(f.context.program, *s.body)
    f.kernel.touched |= has_side_effects(f.context.program, *s.body)
    if s.is_exhaustive:
        _run_every_item(f, s, whole)
    else:
        stop = f.writer.variable(0) if leaves else ""
        emit_loop(f, whole, partial(_run_item, f.enter_loop(stop), s), stop, 0 if leaves else MAX_UNROLL)
    if f.early_return and f.stop:
        with f.writer.nest(f"if {f.early_return.flag}:"):
            f.writer.set(f.stop, 1)
            f.writer.emit("break")


def _run_item(f: InlineFrame, s: ir.For, item: Value) -> None:
    bind(f, s.target, item)
    lower_block(f, s.body)


def _run_every_item(f: InlineFrame, s: ir.For, whole: Value) -> None:
    """Let a guard or an exit end only its own iteration, and take effect after the loop.

    The rule on iteration order makes that harmless: a loop with an exit only assigns constants, and the effects of a
    disabled step are discarded.
    """
    is_disabled = f.writer.variable(0)

    def body(item: Value) -> None:
        inside, is_blocked = f.enter_loop(f.writer.variable(0)), f.writer.variable(0)
        if f.early_return:
            inside.early_return = replace(f.early_return, flag=f.writer.variable(0))
        with f.writer.nest(f"for {f.writer.fresh('i')} in range(1):") as block:
            _run_item(inside, s, item)
        catch_exits(block, (DISABLED, DISABLED_LATE), is_blocked)
        f.writer.set(is_disabled, is_blocked, "|")
        if f.early_return and inside.early_return:
            f.writer.set(f.early_return.flag, inside.early_return.flag, "|")

    emit_loop(f, whole, body)
    if any(isinstance(node, ir.Require) for node in walk_reachable(f.context.program, *s.body)):
        f.writer.stop_unless(logical_not(is_disabled), f.kernel.disabled())


def _iterable(f: InlineFrame, s: ir.For) -> Value:
    """Snapshot a loop's iterable. Lazy message sets need no copy: sends are deferred to the end of the step."""
    whole = f.value(s.iterable)
    return whole if isinstance(whole, LazySet) and whole.fixed else snapshot(f, whole)


def _return(f: InlineFrame, s: ir.Return) -> None:
    """Lower a `return` inside a loop. `calls.lower_tail` handles all other returns."""
    early_return = f.early_return
    assert early_return is not None
    if s.value is not None and early_return.rep is not None:
        cells = [f.writer.let(cell) for cell in materialise(f, f.value(s.value), early_return.rep).cells]
        for name, cell in zip(early_return.names, cells, strict=True):
            f.writer.set(name, cell)
    f.writer.set(early_return.flag, 1)
    _break(f, s)


def _break(f: InlineFrame, s: ir.Stmt) -> None:
    f.writer.set(f.stop, 1)
    f.writer.emit("break")


STATEMENTS: MappingProxyType[type[ir.Stmt], Callable[[InlineFrame, Any], None]] = MappingProxyType(
    {
        ir.Assign: lower_assign,
        ir.Require: _require,
        ir.Assert: _assert,
        ir.Send: _send,
        ir.Broadcast: _broadcast,
        ir.Disconnect: _disconnect,
        ir.Sync: lower_sync,
        ir.Interrupt: lower_interrupt,
        ir.Perform: _perform,
        ir.If: _if,
        ir.For: _for,
        ir.Return: _return,
        ir.Break: _break,
        ir.Continue: lambda f, s: f.writer.emit("continue"),
    }
)
