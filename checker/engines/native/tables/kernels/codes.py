"""Kernels that convert lists of envelope codes, in place, between the model's form and that of the tables.

The tables keep each code in one word. If the model's codes are wider, that word has the head, and the address of the
interned payload in place of the fields. Equal messages then still have equal codes.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel
from ..cells import ADDRESS_BITS, CODE_WORDS, PAYLOAD, PAYLOAD_TAG
from .interning import intern


@kernel
def shorten_codes(a: Words, w: Words, codes: Words, count: Word) -> Word:
    """Convert the model's codes to one word each."""
    words = a[CODE_WORDS]
    for i in range(count if words > 1 else 0):
        code = at(codes, i * words)
        codes[i] = code[0] << ADDRESS_BITS | intern(a, w, PAYLOAD_TAG, at(code, 1), words - 1, 0)
    return 0


@kernel
def widen_codes(a: Words, codes: Words, count: Word) -> Word:
    """Convert codes of one word to the model's, from the last to the first. There must be room for them."""
    words = a[CODE_WORDS]
    for done in range(count if words > 1 else 0):
        i = count - 1 - done
        code = codes[i]
        codes[i * words] = code >> ADDRESS_BITS
        copy(at(codes, i * words + 1), at(a, (code & (1 << ADDRESS_BITS) - 1) + PAYLOAD), words - 1)
    return 0
