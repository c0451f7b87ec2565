"""Lowering of sync points, and of the crash that interrupts a step at one."""

from __future__ import annotations

from ......models.language import Fifo
from ..... import ir
from ...step_notes import POINT_MASK, SENDS_AT
from ..kernel.cells import add, compare, eq, multiply
from ..kernel.frame import InlineFrame

MAX_UNSENT = 6
"""Number of messages between two sync points above which the reference engine takes over."""


def lower_sync(f: InlineFrame, s: ir.Sync | None = None) -> None:
    """Note the messages that have left. In a whole step, also count the point and the messages since the last one."""
    writer, synced = f.writer, f.kernel.synced
    if not synced:
        return
    sent, points = f"m[{f.context.outbox}]", f"m[{f.context.sync_points}]"
    if not f.kernel.is_cut:
        recent = writer.variable(f"{sent} - {synced}")
        f.fall_back_unless(compare(recent, "<=", MAX_UNSENT), f"over {MAX_UNSENT} messages lie between two sync points")
        with writer.nest(f"if {recent} > {points} >> {SENDS_AT}:"):
            writer.emit(f"{points} = {points} & {POINT_MASK} | {recent} << {SENDS_AT}")
        writer.emit(f"{points} += 1")
    writer.set(synced, sent)


def lower_interrupt(f: InlineFrame, s: ir.Interrupt) -> None:
    """Readdress the unsent messages to nobody. Disable the step if they are not a possible choice."""
    writer, context = f.writer, f.context
    unsent, to, number = writer.variable(f"point >> {SENDS_AT}"), writer.fresh("to"), writer.fresh("i")
    with writer.nest(f"for {to} in range({len(context.system.refs)}):"):
        has_gap = writer.variable(0)
        with writer.nest(f"for {number} in range({f.kernel.synced}, m[{context.outbox}]):"):
            receiver = f"m[{add(multiply(number, context.envelope_cells), context.outbox + 1)}]"
            with writer.nest(f"if {receiver} == {to}:"):
                if isinstance(context.program.network, Fifo):
                    writer.stop_unless(f"({unsent} & 1) >= {has_gap}", f.kernel.disabled())
                with writer.nest(f"if {unsent} & 1:"):
                    writer.emit(f"{receiver} = -1")
                    writer.set(has_gap, 1)
                writer.set(unsent, 1, ">>")
    writer.stop_unless(eq(unsent, 0), f.kernel.disabled())
