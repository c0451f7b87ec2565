"""Lowering of sync points, and of the crash that interrupts a step at one."""

from __future__ import annotations

from .... import ir
from ...interfaces.table_steps import POINT_MASK, SENDS_AT
from ..kernel.cells import call, compare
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
    """Drop the unsent messages, or disable the step if they are not a possible choice."""
    is_possible = f.writer.variable(call("drop_unsent", "m", f.kernel.synced, f"point >> {SENDS_AT}"))
    f.writer.stop_unless(is_possible, f.kernel.disabled())
