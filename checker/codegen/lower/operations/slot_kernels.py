"""The kernels that search and change a sparse collection. `p` points to its count, and its slots follow.

Each is generated once for each shape of a slot, and takes a member word by word.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...layout.member_codes import MemberCode
from ..kernel.context import Context
from .words import is_less


def find_kernel(context: Context, code: MemberCode) -> str:
    """Return the name of `find(p, key...)`: the position of a key, or the complement of the one where it belongs."""

    def generate(name: str) -> Iterator[str]:
        keys = _names(len(code.key_masks))
        stored = [_key_word(code, word) for word in range(len(keys))]
        yield f"def {name}(p: Words, {_declare(keys)}) -> Word:"
        yield "    low = 0"
        yield "    left = p[0]"
        yield "    if left == 0:"
        yield "        return -1"
        # Without a branch in the loop, and so without mispredictions.
        yield "    while left > 1:"
        yield "        half = left >> 1"
        yield f"        i = (low + half) * {code.words}"
        yield f"        low += half * (1 - {is_less(stored, keys)})"
        yield "        left -= half"
        yield f"    i = low * {code.words}"
        yield f"    if {' & '.join(f'({word} == {key})' for word, key in zip(stored, keys, strict=True))}:"
        yield "        return low"
        yield f"    return ~(low + 1 - {is_less(stored, keys)})"

    return context.helper("find", (code.widths, code.key_masks), generate)


def put_kernel(context: Context, code: MemberCode) -> str:
    """Return the name of `put(p, slots, words...)`, which adds or replaces a member. It returns 0 if `p` is full."""

    def generate(name: str) -> Iterator[str]:
        words, width = _names(code.words), code.words
        keys = [f"{word} & {mask}" for word, mask in zip(words, code.key_masks, strict=False)]
        yield f"def {name}(p: Words, slots: Word, {_declare(words)}) -> Word:"
        yield f"    position = {find_kernel(context, code)}(p, {', '.join(keys)})"
        yield "    if position < 0:"
        yield "        if p[0] == slots:"
        yield "            return 0"
        yield "        position = ~position"
        yield f"        i = p[0] * {width}"
        yield f"        while i > position * {width}:"
        yield f"            p[i + {width}] = p[i]"
        yield "            i -= 1"
        yield "        p[0] += 1"
        yield from (f"    p[position * {width} + {at}] = {word}" for at, word in enumerate(words, 1))
        yield "    return 1"

    return context.helper("put", (code.widths, code.key_masks), generate)


def drop_kernel(context: Context, code: MemberCode) -> str:
    """Return the name of `drop(p, key...)`, which removes a member and returns whether there was one."""

    def generate(name: str) -> Iterator[str]:
        keys, width = _names(len(code.key_masks)), code.words
        yield f"def {name}(p: Words, {_declare(keys)}) -> Word:"
        yield f"    position = {find_kernel(context, code)}(p, {', '.join(keys)})"
        yield "    if position < 0:"
        yield "        return 0"
        yield "    p[0] -= 1"
        yield f"    end = 1 + p[0] * {width}"
        yield f"    for i in range(1 + position * {width}, end):"
        yield f"        p[i] = p[i + {width}]"
        yield from (f"    p[end + {word}] = 0" for word in range(width))
        yield "    return 1"

    return context.helper("drop", (code.widths, code.key_masks), generate)


def insert_kernel(context: Context, code: MemberCode) -> str:
    """Return the name of `insert(p, words...)`, for a new member that has room. It is fast near the last slot."""

    def generate(name: str) -> Iterator[str]:
        words, width = _names(code.words), code.words
        earlier = [f"p[i - {width - 1 - word}]" for word in range(width)]
        yield f"def {name}(p: Words, {_declare(words)}) -> Word:"
        yield f"    i = p[0] * {width}"
        yield f"    while i > 0 and {is_less(earlier, words)}:"
        yield from (f"        p[i + {at}] = {word}" for at, word in enumerate(earlier, 1))
        yield f"        i -= {width}"
        yield from (f"    p[i + {at}] = {word}" for at, word in enumerate(words, 1))
        yield "    p[0] += 1"
        yield "    return 0"

    return context.helper("insert", code.words, generate)


def same_cells_kernel(context: Context) -> str:
    """Return the name of `same_cells(p, q, count)`."""

    def generate(name: str) -> Iterator[str]:
        yield f"def {name}(p: Words, q: Words, count: Word) -> Word:"
        yield "    for i in range(count):"
        yield "        if p[i] != q[i]:"
        yield "            return 0"
        yield "    return 1"

    return context.helper("same_cells", (), generate)


def _names(count: int) -> list[str]:
    return [f"w{number}" for number in range(count)]


def _declare(names: Sequence[str]) -> str:
    return ", ".join(f"{name}: Word" for name in names)


def _key_word(code: MemberCode, word: int) -> str:
    """Return the bits of a key in a word of the slot that follows cell `i`."""
    mask = code.key_masks[word]
    return f"p[i + {1 + word}]" if mask == (1 << code.widths[word]) - 1 else f"(p[i + {1 + word}] & {mask})"
