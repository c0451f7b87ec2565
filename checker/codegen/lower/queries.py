"""Lowering of `heard` for a process in isolation, which the table search answers through `table_steps`."""

from __future__ import annotations

from functools import partial

from ... import ir
from ...core.reduction.local_moves import fullest_inboxes
from ...ir.features import heard_class
from ..interfaces import table_steps
from .kernel.cells import Cell, bit_and, eq, select
from .kernel.context import Context
from .kernel.frame import InlineFrame
from .kernel.probes import Probes
from .kernel.values import Flat
from .methods.hearing import Query, condition, exact_message, forged
from .operations.codes import decode_kind, decode_message, read_code
from .operations.compare import equal


def reserve_notes(context: Context) -> int:
    """Make room for the notes, and have `heard` use them. Return their address. No step may have been lowered yet."""
    notes = context.sync_points - table_steps.POINTS
    hearing_cells = table_steps.CANDIDATES + 1 + table_steps.MAX_COLUMNS * context.layout.envelopes.words
    context.probes = Probes(notes + (hearing_cells if context.system.shape.hears else table_steps.NOTE_CELLS))
    context.hearing = partial(_answer, notes)
    context.faulty_cell = sum(1 << number for number in context.layout.envelopes.forgers)
    return notes


def _answer(notes: int, f: InlineFrame, e: Query) -> Cell:
    """Build the mask of the senders that answer the next query, and describe the query if it is the wanted one."""
    writer, asked, wanted = f.writer, f"m[{notes + table_steps.ASKED}]", f"m[{notes + table_steps.WANTED}]"
    valid, message = exact_message(f, e) if isinstance(e, ir.Heard) else (1, None)
    senders = writer.variable(select(valid, _everyone(f.context, heard_class(e).cls), 0))
    writer.emit(f"{asked} += 1")
    with writer.nest(f"if {asked} < {wanted}:"):
        writer.set(senders, bit_and(senders, f"m[{notes + table_steps.ANSWERS - 1} + {asked}]"))
    with writer.nest(f"if {asked} == {wanted}:"):
        forgers = forged(f, e) if message is None else select(valid, f.context.liars(), 0)
        writer.emit(f"m[{notes + table_steps.FORGERS}] = {forgers}")
        kind, column = f.context.message_number(heard_class(e).cls), writer.fresh("i")
        with writer.nest(f"for {column} in range({select(valid, f'm[{notes + table_steps.CANDIDATES}]', 0)}):"):
            code = read_code(f, notes + table_steps.CANDIDATES + 1, column)
            with writer.nest(f"if {eq(decode_kind(f.context, code), kind)}:"):
                candidate = decode_message(f, code, kind)
                matches = _matches(f, e, message, candidate)
                with writer.nest(f"if {matches}:"):
                    writer.emit(f"m[{notes + table_steps.MATCHED} + ({column} >> 6)] |= 1 << ({column} & 63)")
    return senders


def _matches(f: InlineFrame, e: Query, message: Flat | None, candidate: Flat) -> Cell:
    if isinstance(e, ir.HeardWhere):
        return condition(f, e, candidate)
    assert message is not None
    return equal(f, message, candidate)


def _everyone(context: Context, cls: type) -> Cell:
    """Build the mask of the processes from which the stepping one can hear a message of a class."""
    inboxes = fullest_inboxes(context.system, table_steps.routes_of(context.layout))
    return context.lookup(
        [sum(1 << context.system.number(ref) for ref in inbox.possible(cls)) for inbox in inboxes], "me"
    )
