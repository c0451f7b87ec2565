"""A cache of the alternatives of a move that the process's own fields allow.

A move of a walk may stand for thousands of arguments or forged messages. A guard reads only those, its own process and
`heard`, and hearing more never disables it. So what is disabled even if everyone is heard stays so until the process
changes. The remaining candidates are tried in the order of the whole loop, so the cache changes no walk.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...layout.reps import Rep, Scalar
from ..kernel.context import Context
from ..kernel.values import Flat, ProcessPointer
from ..methods.hearing import everyone
from ..methods.kernels import lower_function, new_kernel, render_kernel
from ..status import DISABLED, DISABLED_LATE, DONE
from .actions import StepKernel, _arguments

MIN_ALTERNATIVES, MAX_ALTERNATIVES = 24, 2**16
STRIDE_AT = 18
"""Bit offset of the stride in a move's random number. The lower bits choose the first alternative."""

_ROWS, _ROW = 8192, 16
"""A row has a hash of the move and the process, a count, and four candidates in each further cell."""
_CAPACITY = 4 * (_ROW - 2)
_TURNS = MAX_ALTERNATIVES // 64


def reserve_candidates(context: Context) -> int:
    """Make room for a mask of turns and for the rows, and return their address. No step may have been lowered yet."""
    return context.reserve(_TURNS + _ROWS * _ROW)


def lower_candidate(
    context: Context, name: str, function: str, cluster: str, reps: Sequence[Rep], *, takes_sender: bool = False
) -> StepKernel:
    """Generate `name(m, record, me, sender, arguments...)`: a step that hears everyone. Pass its status to `undo`."""
    kernel = new_kernel(context, True, cluster)
    arguments, names = _arguments(reps)
    refs = context.system.refs
    if takes_sender:
        arguments.append(Flat(Scalar(0, len(refs) - 1, "identity", refs), ("sender",)))
    context.hearing = everyone
    lower_function(kernel, function, Flat(ProcessPointer((cluster,)), ("record", "me")), arguments)
    context.hearing = None
    kernel.writer.stop_unless(0, DONE)
    lines = render_kernel(kernel, name, ("record", "me", "sender", *names))
    return StepKernel(name, lines, kernel.writer.body, frozenset(), sends=False)


def candidate_kernels(context: Context, turns: int) -> str:
    """Generate the kernels of the cache. A collision of hashes would only keep a walk from some steps."""
    return f"""\
def undo(m: Words, status: Word) -> Word:
    if status == {DISABLED}:
        return 0
    copy(at(m, {context.after}), m, {context.layout.cells})
    m[{context.outbox}] = 0
    return status != {DISABLED_LATE}


def find_row(m: Words, move: Word, record: Word, size: Word) -> Word:
    key = move + 1
    for i in range(size + 1):
        key = mul(key ^ lshr(key, 29), -7046029254386353131) ^ (m[record + i] if i < size else 0)
    row = {turns + _TURNS} + (lshr(key, 40) & {_ROWS - 1}) * {_ROW}
    if m[row] == key:
        return row
    m[row] = key
    for i in range(1, {_ROW}):
        m[row + i] = 0
    return ~row


def add_candidate(m: Words, row: Word, index: Word) -> Word:
    count = m[row + 1]
    m[row + 1] = count + 1
    if count < {_CAPACITY}:
        m[row + 2 + (count >> 2)] |= index << 16 * (count & 3)
    return count >= {_CAPACITY}


def order_turns(m: Words, row: Word, luck: Word, size: Word) -> Word:
    is_all = luck == 0 or m[row + 1] > {_CAPACITY}
    if m[row + 1] == 0 and not is_all:
        return 0
    for i in range(size + 63 >> 6):
        m[{turns} + i] = (-1 if size >= 64 else (1 << size) - 1) if is_all else 0
    stride = luck >> {STRIDE_AT} | 1
    inverse = stride
    for i in range(3):
        inverse = mul(inverse, 2 - (mul(stride, inverse) & 65535)) & 65535
    for i in range(0 if is_all else m[row + 1]):
        turn = mul((lshr(m[row + 2 + (i >> 2)], 16 * (i & 3)) & 65535) - luck, inverse) & size - 1
        m[{turns} + (turn >> 6)] |= 1 << (turn & 63)
    return size + 63 >> 6

"""
