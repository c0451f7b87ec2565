"""The tables and buffers that describe a recovery system to the kernels."""

from __future__ import annotations

from collections.abc import Iterator

from .....models.language import MessageSet, Place
from .....models.language.records import is_signed
from ....codegen.interfaces import recovery_steps as note
from ....codegen.interfaces.packed_steps import LOCAL_CUT, MAX_SENT
from ....codegen.lower.errors import NotNative
from ....semantics.recovery.system import RecoverySystem
from . import cells
from .encoding import Encoding
from .kernels.moves import MAX_LOG
from .moves import Moves, find_method
from .workspace import CompiledSteps, Workspace

MAX_MOVES = 2**15
"""The actions of one owner, with all their arguments."""

MAX_RECORD_CELLS = 2**12


def describe_system(
    system: RecoverySystem, compiled: CompiledSteps, workspace: Workspace, encoding: Encoding, moves: Moves
) -> None:
    """Fill the control cells of a new workspace. Raises: the model error `NotNative`; `NotEncodable`."""
    c, code, goal = workspace.c, compiled.code, system.goal
    payloads = compiled.layout.envelopes.messages
    widest = max(code.stride, *(layout.cells for layout in encoding.layouts))
    most_moves = max(map(len, moves.listed))
    if widest > MAX_RECORD_CELLS or most_moves > MAX_MOVES:
        raise NotNative("a process has too many fields or arguments at the raised bounds", Place("", 0))
    assert cells.PRUNED + LOCAL_CUT + len(code.bounds) < cells.FIRST_ENTRY
    settings = {
        cells.PROCESSES: len(system.system.refs),
        cells.KINDS: len(payloads),
        cells.QUEUE: cells.LOCALS + len(encoding.layouts),
        cells.AFTER: code.after,
        cells.NOTES: code.notes,
        cells.STRIDE: code.stride,
        cells.HEARS: system.system.shape.hears,
        cells.IS_ORDERED: system.is_ordered,
        cells.KEEPS_MESSAGES: system.keeps_messages,
        cells.NEEDS_PROBE: goal.probe,
        cells.HAS_PRECONDITION: goal.when is not None,
        cells.HAS_TIMER_RULE: goal.resets_timer is not None,
        cells.HAS_SILENT_BOUNDS: system.silenced.has_silent_bounds,
        cells.SPARES_GHOSTS: system.system.moves.spares_ghosts,
        cells.FORWARDS: goal.forwarded is not None,
        cells.COPIES: system.copies or 0,
    }
    sizes = {
        cells.CHECKED: len(code.methods),
        cells.KEY: widest + 4,
        cells.EFFECT_KEY: cells.MESSAGES + MAX_SENT,
        cells.CANDIDATE_KEY: 1 + 2 * most_moves,
        cells.READS: 1 + sum(map(len, encoding.declarations)),
        cells.START: cells.START_RECORDS + len(encoding.layouts) + cells.MAX_POINT,
        cells.FRAMES: cells.FRAME_CELLS * (cells.DIVE_POINTS + 1),
        cells.LOG: MAX_LOG,
    }
    points = cells.HEARD_SET, cells.FIRST_POINT, cells.HERE, cells.NEXT, cells.IMAGE_POINT, cells.BEST_POINT
    for cell, size in (sizes | dict.fromkeys(points, cells.MAX_POINT)).items():
        settings[cell] = workspace.allocate(size)
    classes = [cell for payload in payloads for cell in (payload.rep.cells, is_signed(payload.cls))]
    settings[cells.CLASSES] = workspace.store(classes)
    settings[cells.HANDLERS] = workspace.store(list(_list_handlers(system, compiled)))
    settings[cells.OWNERS] = workspace.store(list(_list_owners(system, compiled, workspace, encoding, moves)))
    settings[cells.GROUP] = encoding.list_of([])
    for cell, value in settings.items():
        c[cell] = int(value)
    workspace.scratch.cells[code.notes + note.CONTENTS] = workspace.known.address


def _list_handlers(system: RecoverySystem, compiled: CompiledSteps) -> Iterator[int]:
    shape, keeps_all = system.system.shape, isinstance(type(system.system.protocol).network, MessageSet)
    for ref in system.system.refs:
        for kind, payload in enumerate(compiled.layout.envelopes.messages):
            handler = shape.shapes[ref.cluster].handlers.get(payload.cls)
            if handler is None:
                yield cells.ONLY_HEARD
            elif not system.system.takes(f"{ref.cluster}.{handler.name}"):
                yield cells.LEFT_OUT
            else:
                yield 2 * find_method(compiled, ref.cluster, kind) + (keeps_all or handler.keeps)


def _list_owners(
    system: RecoverySystem, compiled: CompiledSteps, workspace: Workspace, encoding: Encoding, moves: Moves
) -> Iterator[int]:
    shape, layout = system.system.shape, compiled.layout
    bases = [*layout.process_base, layout.shared]
    blanks = [*(shape.shapes[ref.cluster].initial for ref in system.system.refs), shape.initial]
    for owner, own in enumerate(moves.listed):
        rows: list[int] = []
        for position, (action, method, given) in enumerate(own):
            roles = cells.TIMER * action.is_timer | cells.PROBE * action.is_probe
            roles |= cells.RETRANSMISSION * action.is_retransmission
            rows += method, roles, workspace.store(given), position
        ghosts = workspace.store(encoding.list_ghost_cells(owner))
        yield from (bases[owner], workspace.store(rows), len(own), encoding.lift(owner, blanks[owner]), ghosts)
        kept = encoding.list_kept_cells(owner)
        yield workspace.store(kept) if any(kept) else 0
