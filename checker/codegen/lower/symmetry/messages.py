"""Apply permutations to envelopes in slot arrays, bit sets and queues."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from functools import partial, reduce

from ....core.symmetry.permutations import StatePermutation
from ...layout.envelopes import EnvelopeBlock
from ...layout.network import BagLayout, BitStore, FifoLayout, SetLayout, SlotStore
from ...layout.pack import WORD_BITS
from ...layout.reps import CELL_BITS
from ..errors import NotNative
from ..kernel.cells import Cell, add, call, load, multiply, shift_right, udiv, urem
from ..kernel.writer import Writer
from ..operations.bits import index_of
from ..operations.codes import decode_kind, load_code
from ..operations.messages import code_table
from ..operations.words import is_less, unpack_member
from .permutation import OrbitPermutation, PermutedIndex, Summand, add_indices
from .slots import MemberImage
from .values import CellAddress, each_bit, group_by_shift, permute_array, permute_set, set_bit

U, V = CellAddress("u", 0), CellAddress("v", 0)

MAX_TABULATED = 4
"""Largest orbit with a table of envelope images for every permutation. Larger ones compose transpositions."""

MAX_RANK = 2**25
"""Limit on the number of permutations of all orbits together, whose rank is stored with a transition."""


def envelope_kernel(perm: OrbitPermutation, name: str) -> Iterator[str]:
    """Generate `name(c, p)`, which applies the permutation `p` to the first word `c` of an envelope code.

    For wide codes, also generate `name_payload(u, v, p)`, which writes the images of the other words of `u` to `v`.
    """
    envelopes = perm.context.layout.envelopes
    w = Writer()
    w.emit(f"h = c >> {envelopes.payload_bits}")
    w.emit(f"kind = {urem('h', envelopes.kinds)}")
    if envelopes.is_wide:
        yield from _payload_kernel(perm, f"{name}_payload")
    else:
        _permute_payload(w, perm, ["c"])
    if perm.cluster:
        w.emit(f"ends = {udiv('h', envelopes.kinds)}")
        source, target = udiv("ends", envelopes.processes), urem("ends", envelopes.processes)
        head = add(
            multiply(_permute_endpoint(w, perm, source), envelopes.processes), _permute_endpoint(w, perm, target)
        )
        w.emit(f"h = {add(multiply(head, envelopes.kinds), 'kind')}")
    w.emit(f"return (h << {envelopes.payload_bits}) | (c & {(1 << envelopes.payload_bits) - 1})")
    yield from w.text(f"def {name}(c: Word, p: Words) -> Word:")


def _payload_kernel(perm: OrbitPermutation, name: str) -> Iterable[str]:
    w = Writer()
    code = [w.variable(word) for word in load_code(perm.context, 0, pointer="u")]
    w.emit(f"kind = {decode_kind(perm.context, code)}")
    _permute_payload(w, perm, code[1:])
    for number, word in enumerate(code[1:], 1):
        w.emit(f"v[{number}] = {word}")
    return w.text(f"def {name}(u: Words, v: Words, p: Words) -> Word:")


def permute_code(w: Writer, perm: OrbitPermutation, kernel: str, old: CellAddress, new: CellAddress) -> None:
    """Emit the image of the code at one address into another, which may be the same."""
    w.emit(f"{new[0]} = {kernel}({old[0]}, p)")
    if perm.context.layout.envelopes.is_wide:
        w.emit(f"{kernel}_payload({old}, {new}, p)")


def _permute_endpoint(w: Writer, perm: OrbitPermutation, number: Cell) -> Cell:
    """Build the image of a process number. Processes outside the orbit are unchanged."""
    if not perm.cluster:
        return number
    return perm.renamed(w.let(number), 0, perm.context.layout.envelopes.processes - 1)


def _permute_payload(w: Writer, perm: OrbitPermutation, words: Sequence[str]) -> None:
    """Emit the image of the fields in some variables, for a message of the class in the variable `kind`."""
    for kind, payload in enumerate(perm.context.layout.envelopes.messages):
        if perm.names(payload.rep) and payload.code.words <= len(words):  # Nobody sends a wider class.
            with w.nest(f"if kind == {kind}:"):
                own = words[: payload.code.words]
                MemberImage(w, perm, payload.code, own, partial(permute_array, perm)).of(payload.rep, 0, ())


def permute_network(w: Writer, perm: OrbitPermutation, code: str) -> None:
    """Permute the in-flight messages. `code` names the kernel that permutes an envelope code."""
    match perm.context.layout.network:
        case SetLayout(posted=store) | BagLayout(posted=store):
            permute_store(w, perm, store, code)
        case FifoLayout() as queues:
            _permute_queues(w, perm, queues, code)


def permute_store(w: Writer, perm: OrbitPermutation, store: BitStore | SlotStore, code: str) -> None:
    """Permute the envelopes in a bit set or slot array."""
    if isinstance(store, SlotStore):
        _permute_slots(w, perm, store, code)
    else:
        _permute_bits(w, perm, store, code)


def _permute_slots(w: Writer, perm: OrbitPermutation, store: SlotStore, code: str) -> None:
    """Permute each code and restore the order by insertion sort."""
    number, at = w.fresh("i"), w.fresh("j")

    def slot(position: Cell) -> list[Cell]:
        return load_code(perm.context, store.first, position, "v")

    with w.nest(f"for {number} in range({U[store.count]}):"):
        first = add(multiply(number, store.envelopes.words), store.first)
        permute_code(w, perm, code, U.moved(first), V.moved(first))
        new = [w.variable(word) for word in slot(number)]
        w.emit(f"{at} = {number}")
        with w.nest(f"while {at} > 0 and {is_less(new, slot(add(at, -1)))}:"):
            for cell, word in zip(slot(at), slot(add(at, -1)), strict=True):
                w.emit(f"{cell} = {word}")
            w.emit(f"{at} -= 1")
        for cell, name in zip(slot(at), new, strict=True):
            w.emit(f"{cell} = {name}")


def _permute_bits(w: Writer, perm: OrbitPermutation, store: BitStore, code: str) -> None:
    old, new = U.moved(store.base), V.moved(store.base)
    if perm.context.layout.envelopes.listed is not None:
        _permute_listed(w, perm, store)
        return
    positions = _permuted_indices(perm)
    if positions is None:
        _permute_each_bit(w, perm, store, code)
    else:
        permute_set(w, perm, group_by_shift(positions), old, new)


def _permute_listed(w: Writer, perm: OrbitPermutation, store: BitStore) -> None:
    w.emit(f"{message_set_kernel_name(perm)}(at(u, {store.base}), at(v, {store.base}), {permutation_rank(perm)})")


def message_set_kernel_name(perm: OrbitPermutation) -> str:
    """Return the name of the kernel that permutes a set of listed envelopes."""
    return f"canon_messages{perm.number}"


def permutation_rank(perm: OrbitPermutation) -> str:
    """Return an expression for the rank of the permutation `p`. The identity has rank 0."""
    return f"canon_rank(p, {perm.count})"


RANK_KERNEL = '''
def canon_rank(p: Words, count: Word) -> Word:
    """Digit i, in base i + 1, is how far member i moves down when the members above it have been placed."""
    rank = 0
    for step in range(count):
        i = count - 1 - step
        j = p[i]
        while j > i:
            j = p[j]
        rank = rank * (i + 1) + i - j
    return rank
'''


def _swaps(count: int, rank: int) -> Iterator[tuple[int, int]]:
    """Yield the transpositions that, applied in turn, make up the permutation with this rank."""
    for i in range(count):
        rank, digit = divmod(rank, i + 1)
        yield i, i - digit


def message_set_kernel(perm: OrbitPermutation) -> Iterator[str]:
    """Generate a kernel `(u, v, r)`, which applies the permutation of rank `r` to a set of listed envelopes.

    Its table maps bit addresses, `cell * 64 + bit`.
    """
    cells, count = perm.context.layout.network.cells, perm.count
    size = cells * WORD_BITS
    swapped = {(i, j): _swapped_addresses(perm, i, j) for i in range(count) for j in range(i + 1)}
    w = Writer()
    if count <= MAX_TABULATED:
        rows = [_compose([swapped[pair] for pair in _swaps(count, rank)]) for rank in range(math.factorial(count))]
        w.emit(f"o1 = r * {size}")
    else:
        rows = list(swapped.values())
        for i in range(1, count):
            w.emit(f"o{i} = ({i * (i + 1) // 2 + i} - urem(r, {i + 1})) * {size}")
            w.emit(f"r = udiv(r, {i + 1})")
    table = perm.context.table([address for row in rows for address in row])
    with w.nest(f"for i in range({cells}):"):
        w.emit("v[i] = 0")
    with w.nest(f"for i in range({cells}):"):
        w.emit("w = u[i]")
        with w.nest("while w != 0:"):
            w.emit(f"k = i * {WORD_BITS} + ctz(w)")
            w.emit("w &= w - 1")
            for i in range(1, 2 if count <= MAX_TABULATED else count):
                w.emit(f"k = {table}[o{i} + k]")
            w.emit("v[k >> 6] |= 1 << (k & 63)")
    yield from w.text(f"def {message_set_kernel_name(perm)}(u: Words, v: Words, r: Word) -> Word:")


def _compose(maps: Sequence[Sequence[int]]) -> Sequence[int]:
    return reduce(lambda first, then: [then[address] for address in first], maps)


def _swapped_addresses(perm: OrbitPermutation, one: int, other: int) -> list[int]:
    """Return the image of each bit address under a transposition."""
    envelopes, members = perm.context.layout.envelopes, perm.orbit.members
    result = list(range(perm.context.layout.network.cells * WORD_BITS))
    if one != other:
        image = StatePermutation(perm.context.system, {members[one]: members[other], members[other]: members[one]})
        for position, envelope in enumerate(envelopes.listed or ()):
            result[_bit_address(position)] = _bit_address(envelopes.place(image.envelope(envelope)))
    return result


def _bit_address(position: int) -> int:
    return position // CELL_BITS * WORD_BITS + position % CELL_BITS


def _permuted_indices(perm: OrbitPermutation) -> list[PermutedIndex] | None:
    """Return each envelope's permuted index as a sum of per-member terms, or None if that is impossible.

    It is impossible if both endpoints are in the orbit, or if one element of a set refers to several members.
    """
    result: list[PermutedIndex] = []
    for block in perm.context.layout.envelopes.stored:
        head = _permuted_offset(perm, block)
        if head is None:
            return None
        rep = perm.context.layout.envelopes.messages[block.kind].rep
        try:
            result += [add_indices([head, perm.index(rep, index)]) for index in range(block.size)]
        except NotNative:
            return None
    return result


def _permuted_offset(perm: OrbitPermutation, block: EnvelopeBlock) -> PermutedIndex | None:
    """Return the permuted offset of an envelope block."""
    envelopes = perm.context.layout.envelopes
    members = [perm.is_member(block.source), perm.is_member(block.target) and not block.is_broadcast]
    if not any(members):
        return block.offset, ()
    if all(members):
        return None
    if block.is_broadcast:
        others = [other for other in envelopes.stored if other.kind == block.kind and perm.is_member(other.source)]
    else:
        orbit = range(perm.first, perm.first + perm.count)
        routes = [(n, block.target) if members[0] else (block.source, n) for n in orbit]
        others = [image_block for ends in routes if (image_block := envelopes.block(*ends, block.kind))]
    offsets = [other.offset for other in others]
    member = (block.source if members[0] else block.target) - perm.first
    return offsets[0], (Summand(member, tuple(offset - offsets[0] for offset in offsets)),)


def _permute_each_bit(w: Writer, perm: OrbitPermutation, store: BitStore, code: str) -> None:
    for cell in range(store.cells):
        w.emit(f"{V[store.base + cell]} = 0")
    with each_bit(w, U.moved(store.base), store.cells) as position:
        new = w.let(call(code, load(code_table(perm.context), position), "p"))
        set_bit(w, V.moved(store.base), w.let(_code_to_index(w, perm, str(new))), store.cells)


def _code_to_index(w: Writer, perm: OrbitPermutation, code: str) -> str:
    """Emit the conversion of an envelope code to its index."""
    envelopes = perm.context.layout.envelopes
    offsets = [0] * (envelopes.processes * envelopes.processes * envelopes.kinds)
    for block in envelopes.blocks:
        offsets[envelopes.head(block.source, block.target, block.kind)] = block.offset
    head = w.let(shift_right(code, envelopes.payload_bits))
    position = w.fresh("e")
    w.emit(f"{position} = {perm.context.lookup(offsets, head)}")
    for kind, payload in enumerate(envelopes.messages):
        cells = unpack_member(payload.code, [code] * payload.code.words)
        with w.nest(f"if {urem(head, envelopes.kinds)} == {kind}:"):
            w.emit(f"{position} += {index_of(payload.rep, cells)[1]}")
    return position


def _permute_queues(w: Writer, perm: OrbitPermutation, queues: FifoLayout, code: str) -> None:
    """Move each queue to its permuted endpoints and permute its messages."""
    count = perm.context.layout.envelopes.processes
    channels = {(c.source, c.target): c.base for c in queues.channels}
    bases = [channels.get((source, target), 0) for source in range(count) for target in range(count)]
    lookup = perm.context.lookup
    queue, number = w.fresh("i"), w.fresh("i")
    w.emit(f"zero_fill(v, {queues.base}, {queues.cells})")
    with w.nest(f"for {queue} in range({len(channels)}):"):
        old = w.let(lookup(list(channels.values()), queue))
        with w.nest(f"if {U[old]}:"):
            source = _permute_endpoint(w, perm, lookup([sender for sender, _ in channels], queue))
            target = _permute_endpoint(w, perm, lookup([receiver for _, receiver in channels], queue))
            new = w.let(lookup(bases, w.let(add(multiply(source, count), target))))
            w.emit(f"{V[new]} = {U[old]}")
            with w.nest(f"for {number} in range({U[old]}):"):
                slot = add(multiply(number, queues.envelopes.words), 1)
                permute_code(w, perm, code, U.moved(add(old, slot)), V.moved(add(new, slot)))
