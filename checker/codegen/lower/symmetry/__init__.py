"""Symmetry reduction: the `canon` kernel replaces a state with its canonical representative.

The result matches the reference engine (`checker.core.symmetry`) cell for cell. Each orbit's members are sorted by
signature. If the signatures are distinct or the orbit is exact, this gives a single image; otherwise every order of the
tied members is tried. The smallest image is the representative.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import combinations

from ....core.symmetry.canonical import Symmetry
from ..errors import NotNative
from ..kernel.context import Context
from ..kernel.writer import Writer
from .image import image_kernel
from .messages import (
    MAX_RANK,
    RANK_KERNEL,
    envelope_kernel,
    message_set_kernel,
    message_set_kernel_name,
    permutation_rank,
)
from .order import less_kernel
from .permutation import OrbitPermutation
from .signatures import build_signatures

MAX_RANK_SORT = 8
"""Largest orbit sorted by rank sort. Larger ones use insertion sort."""

MAX_UNROLLED_SIGNATURE = 16
"""Longest signature that one nested expression compares."""

_LESS_CELLS = """\
def {name}(a: Words, b: Words, count: Word) -> Word:
    for i in range(count):
        if a[i] != b[i]:
            return a[i] < b[i]
    return 0
"""

NEXT_PERMUTATION_KERNEL = '''
def canon_next(q: Words, tied: Words, count: Word) -> Word:
    """The next order of those that tie with the one before; 0 if there is none, and `q` is as at first."""
    last = count
    while last > 0:
        first = last - 1
        while tied[first]:
            first -= 1
        i = last - 2
        while i >= first and q[i] > q[i + 1]:
            i -= 1
        if i >= first:
            j = last - 1
            while q[j] < q[i]:
                j -= 1
            x = q[i]
            q[i] = q[j]
            q[j] = x
        left = i + 1 if i >= first else first
        right = last - 1
        while left < right:
            x = q[left]
            q[left] = q[right]
            q[right] = x
            left += 1
            right -= 1
        if i >= first:
            return 1
        last = first
    return 0
'''


def symmetry_kernels(context: Context, symmetry: Symmetry) -> list[str]:
    """Generate `canon(s, m)` and its helpers, or nothing if there are no orbits. May raise `NotNative`."""
    if not symmetry.orbits:
        return []
    perms = [OrbitPermutation(context, orbit, number) for number, orbit in enumerate(symmetry.orbits)]
    several = any(not orbit.exact for orbit in symmetry.orbits)
    lines = [*NEXT_PERMUTATION_KERNEL.splitlines(), *less_kernel(context, perms, "canon_less")] if several else []
    lines += _offer(context, several, len(perms))
    for number, perm in reversed(list(enumerate(perms))):
        if context.layout.envelopes.blocks:
            lines += envelope_kernel(perm, f"canon_code{number}")
        lines += image_kernel(perm, f"canon_image{number}", f"canon_code{number}")
        lines += _orbit(perm, number, perm is perms[-1])
    return [
        *lines,
        *_canon(context, perms),
        "",
        *(_permute_messages_kernel(context, perms) if _is_listed(context) else ()),
    ]


def _best_address(context: Context) -> int:
    return 3 * context.layout.cells


def _free_buffer(context: Context) -> str:
    """Return an expression for the image buffer that does not hold the best image.

    Scratch memory holds the state, two image buffers for the last orbit, then the address of the best image.
    """
    cells = context.layout.cells
    return f"({2 * cells} if m[{_best_address(context)}] == {cells} else {cells})"


def _is_listed(context: Context) -> bool:
    """Return whether `canon` must report its permutation so that the engine can apply it to messages.

    The address of the best image is then followed by each orbit's current permutation number, and by each orbit's best.
    """
    return context.layout.envelopes.listed is not None


def _canon(context: Context, perms: Sequence[OrbitPermutation]) -> Iterator[str]:
    best = _best_address(context)
    w = Writer()
    w.emit("unpack(s, m)")
    w.emit(f"m[{best}] = -1")
    w.emit("canon_orbit0(m, m, 0)")
    with w.nest(f"if m[{best}] != 0:"):
        w.emit(f"pack(at(m, m[{best}]), s)")
    if _is_listed(context):
        orders = 1
        w.emit("r = 0")
        for number, perm in enumerate(perms):
            w.emit(f"r += m[{best + 1 + len(perms) + number}] * {orders}")
            orders *= math.factorial(perm.count)
        w.emit("return r")
    yield from w.text("def canon(s: Words, m: Words) -> Word:")


def _permute_messages_kernel(context: Context, perms: Sequence[OrbitPermutation]) -> Iterator[str]:
    """Generate `rename_message_set(u, v, r)`, which applies the permutation `r` from `canon` to the message set `u`."""
    if math.prod(math.factorial(perm.count) for perm in perms) > MAX_RANK:
        largest = max(perms, key=lambda perm: perm.count)
        what = f"{largest.count} interchangeable members of {largest.orbit.name} are too many for an unbounded network"
        raise NotNative(what)
    yield from RANK_KERNEL.splitlines()
    w, source = Writer(), "u"
    for perm in perms:
        yield from message_set_kernel(perm)
        target = "v" if perm is perms[-1] else f"between{perm.number}"
        if target != "v":
            w.emit(f"{target} = cells({context.layout.network.cells})")
        w.emit(f"{message_set_kernel_name(perm)}({source}, {target}, urem(r, {math.factorial(perm.count)}))")
        w.emit(f"r = udiv(r, {math.factorial(perm.count)})")
        source = target
    yield from w.text("def rename_message_set(u: Words, v: Words, r: Word) -> Word:")
    yield ""


def _offer(context: Context, several: bool, orbits: int) -> Iterator[str]:
    """Generate `canon_offer(m, u, c)`, which keeps the image `u` if it is the smallest so far.

    `c` is its address in `m`, or negative if it must first be copied there.
    """
    best = _best_address(context)
    w = Writer()
    if several:
        with w.nest(f"if m[{best}] >= 0 and not canon_less(u, at(m, m[{best}])):"):
            w.emit("return 0")
    with w.nest("if c < 0:"):
        w.emit(f"c = {_free_buffer(context)}")
        w.emit(f"copy(at(m, c), u, {context.layout.cells})")
    w.emit(f"m[{best}] = c")
    if _is_listed(context):
        w.emit(f"copy(at(m, {best + 1 + orbits}), at(m, {best + 1}), {orbits})")
    yield from w.text("def canon_offer(m: Words, u: Words, c: Word) -> Word:")


def _orbit(perm: OrbitPermutation, number: int, is_last: bool) -> Iterator[str]:
    """Generate `canon_orbitN(m, u, c)`, which enumerates the candidate images of `u`, located at address `c`."""
    w = Writer()
    w.emit(f"p = cells({perm.count})")
    w.emit(f"q = cells({perm.count})")
    if not perm.orbit.exact:
        w.emit(f"tied = cells({perm.count})")
    if not is_last:
        w.emit(f"v = cells({perm.context.layout.cells})")
    _sort(w, perm)
    if perm.orbit.exact:
        _emit_image(w, perm, number, is_last)
    else:
        w.emit("more = 1")
        with w.nest("while more:"):
            _emit_image(w, perm, number, is_last)
            w.emit(f"more = canon_next(q, tied, {perm.count})")
    yield from w.text(f"def canon_orbit{number}(m: Words, u: Words, c: Word) -> Word:")


def _emit_image(w: Writer, perm: OrbitPermutation, number: int, is_last: bool) -> None:
    """Emit code that permutes the orbit into the order `q` and passes the image to the next stage."""
    then = "canon_offer" if is_last else f"canon_orbit{number + 1}"
    w.emit("moved = 0")
    with w.nest(f"for i in range({perm.count}):"):
        w.emit("p[q[i]] = i")
        w.emit("moved |= q[i] ^ i")
    if _is_listed(perm.context):
        w.emit(f"m[{_best_address(perm.context) + 1 + number}] = {permutation_rank(perm)}")
    with w.nest("if moved:"):
        w.emit(f"place = {_free_buffer(perm.context) if is_last else -1}")
        if is_last:
            w.emit("v = at(m, place)")
        w.emit(f"canon_image{number}(u, v, p, q)")
        w.emit(f"{then}(m, v, place)")
    with w.otherwise():
        w.emit(f"{then}(m, u, c)")


def _sort(w: Writer, perm: OrbitPermutation) -> None:
    """Emit code that sorts the members by signature and marks each that ties with its predecessor."""
    result = build_signatures(w, perm)
    width = len(result[0])
    if width:
        w.emit(f"k = cells({perm.count * width})")
    for member, numbers in enumerate(result):
        for n, text in enumerate(numbers):
            w.emit(f"k[{member * width + n}] = {text}")
    is_less = partial(_is_less, perm.context, width)
    if perm.count <= MAX_RANK_SORT:
        _rank_sort(w, perm.count, is_less)
    else:
        _insertion_sort(w, perm.count, is_less)
    if not perm.orbit.exact:
        _mark_ties(w, perm.count, width)


def _rank_sort(w: Writer, count: int, is_less: Callable[[str, str], str]) -> None:
    """Emit a rank sort, which needs more comparisons than insertion sort but has no branches to mispredict."""
    before: list[list[str]] = [[] for _ in range(count)]
    for one, other in combinations(range(count), 2):
        test = w.fresh("b")
        w.emit(f"{test} = {is_less(str(other), str(one)) or 0}")
        before[one].append(test)
        before[other].append(f"1 - {test}")
    for member, tests in enumerate(before):
        w.emit(f"q[{' + '.join(tests)}] = {member}")


def _insertion_sort(w: Writer, count: int, is_less: Callable[[str, str], str]) -> None:
    with w.nest(f"for x in range({count}):"):
        w.emit("y = x")
        if test := is_less("x", "q[y - 1]"):
            with w.nest(f"while y > 0 and {test}:"):
                w.emit("q[y] = q[y - 1]")
                w.emit("y -= 1")
        w.emit("q[y] = x")


def _is_less(context: Context, width: int, one: str, other: str) -> str:
    """Return an expression that compares two members' signatures, or "" if those are empty."""
    if width > MAX_UNROLLED_SIGNATURE:
        kernel = context.helper("less_cells", (), lambda name: _LESS_CELLS.format(name=name).splitlines())
        return f"{kernel}(at(k, {_at(one, width, 0)}), at(k, {_at(other, width, 0)}), {width})"
    test = ""
    for n in reversed(range(width)):
        mine, theirs = (f"k[{_at(member, width, n)}]" for member in (one, other))
        test = f"({mine} < {theirs} or ({mine} == {theirs} and {test}))" if test else f"({mine} < {theirs})"
    return test


def _at(member: str, width: int, number: int) -> str:
    if member.isdigit():
        return str(int(member) * width + number)
    start = f"{member} * {width}" if width > 1 else member
    return f"{start} + {number}" if number else start


def _mark_ties(w: Writer, count: int, width: int) -> None:
    w.emit("tied[0] = 0")
    with w.nest(f"for i in range(1, {count}):"):
        same = [f"k[{_at('q[i]', width, n)}] == k[{_at('q[i - 1]', width, n)}]" for n in range(width)]
        w.emit(f"tied[i] = {' and '.join(same) or '1'}")
