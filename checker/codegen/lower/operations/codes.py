"""Generated code that builds, reads and compares the codes of envelopes. `layout.envelopes` has their format."""

from __future__ import annotations

from collections.abc import Sequence

from ...layout.reps import Scalar
from ..kernel.cells import Cell, add, bit_and, bit_or, eq, load, logical_and, multiply, shift_right, udiv, urem
from ..kernel.context import Context
from ..kernel.frame import InlineFrame
from ..kernel.values import Flat
from .coerce import materialise
from .words import pack_member, unpack_member

Code = Sequence[Cell]
"""The words of a code. The first has the sender, the receiver and the class."""


def name_code(context: Context, name: str) -> list[str]:
    """Return a variable's name for each word of a code."""
    return [name, *(f"{name}{word}" for word in range(1, context.layout.envelopes.words))]


def load_code(context: Context, first: Cell, position: Cell = 0, pointer: str = "m") -> list[Cell]:
    """Build the loads of the code at a position among those that begin at an address, in memory or a table."""
    words = context.layout.envelopes.words
    return [load(pointer, add(multiply(position, words), add(first, word))) for word in range(words)]


def read_code(f: InlineFrame, first: Cell, position: Cell = 0, pointer: str = "m") -> Code:
    """Emit those loads."""
    return [f.writer.let(word) for word in load_code(f.context, first, position, pointer)]


def is_same_code(one: Code, other: Code) -> Cell:
    """Build an equality test."""
    return logical_and(*map(eq, one, other, strict=False))


def decode_kind(context: Context, code: Code) -> Cell:
    """Extract the message class number from a code."""
    envelopes = context.layout.envelopes
    return urem(shift_right(code[0], envelopes.payload_bits), envelopes.kinds)


def decode_endpoints(f: InlineFrame, code: Code) -> tuple[Flat, Flat]:
    """Extract the sender and receiver from a code."""
    envelopes = f.context.layout.envelopes
    ends = f.writer.let(udiv(shift_right(code[0], envelopes.payload_bits), envelopes.kinds))
    rep = Scalar(0, envelopes.processes - 1, "identity", f.context.system.refs)
    source, target = udiv(ends, envelopes.processes), urem(ends, envelopes.processes)
    return Flat(rep, (f.writer.let(source),)), Flat(rep, (f.writer.let(target),))


def payload_words(context: Context, code: Code) -> Code:
    """Extract the words with the message fields."""
    envelopes = context.layout.envelopes
    return code[1:] if envelopes.is_wide else [bit_and(code[0], (1 << envelopes.payload_bits) - 1)]


def decode_message(f: InlineFrame, code: Code, kind: int) -> Flat:
    """Extract the message fields from a code."""
    envelopes = f.context.layout.envelopes
    payload = envelopes.messages[kind]
    words = list(code[1:] if envelopes.is_wide else code)
    words += [0] * (payload.code.words - len(words))  # No code has a class that nobody sends.
    return Flat(payload.rep, tuple(f.writer.let(cell) for cell in unpack_member(payload.code, words)))


def encode_envelope(f: InlineFrame, sender: Cell, to: Cell, kind: int, message: Flat) -> list[Cell]:
    """Build the code of an envelope. The message must be within its domain."""
    envelopes = f.context.layout.envelopes
    payload = envelopes.messages[kind]
    head = add(multiply(add(multiply(sender, envelopes.processes), to), envelopes.kinds), kind)
    words = pack_member(payload.code, materialise(f, message, payload.rep).cells)
    if envelopes.is_wide:
        return [head, *words, *[0] * envelopes.words][: envelopes.words]
    return [bit_or(multiply(head, 1 << envelopes.payload_bits), words[0])]
