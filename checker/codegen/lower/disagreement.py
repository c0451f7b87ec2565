"""The kernel that measures how far the processes of a cluster contradict each other. It decides no verdict.

A process that only lags behind another has a part of what the other has. Two processes disagree by the number of items
that each has and the other lacks, so the chains {1, 3} and {2, 4} disagree by two, and {1} and {1, 3} not at all.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ....models.language import Symbol
from ..layout.bitsets import BitSet
from ..layout.reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar
from .actors import ActorField

_FIELD = """\
    most = 0
    for i in range({size}):
        for j in range(i):
            n = {name}(at(m, {first} + i * {stride}), at(m, {first} + j * {stride}))
            most = n if n > most else most
    total += most"""


def disagreement_kernels(fields: Iterable[ActorField]) -> Iterator[str]:
    """Generate `disagreement`, and a kernel that compares two values for each field in which processes can disagree."""
    body: list[str] = []
    for rep, first, stride, size in _list_copies(fields):
        if size > 1 and (lines := list(_count_unshared(rep, 0))):
            name = f"disagree{len(body)}"
            yield from (f"def {name}(a: Words, b: Words) -> Word:", "    only_a = 0", "    only_b = 0")
            yield from (f"    {line}" for line in lines)
            yield from ("    return only_a if only_a < only_b else only_b", "", "")
            body.append(_FIELD.format(name=name, size=size, first=first, stride=stride))
    yield from ("def disagreement(s: Words, m: Words) -> Word:", "    unpack(s, m)", "    total = 0")
    yield from (*body, "    return total", "", "")


def _list_copies(fields: Iterable[ActorField]) -> Iterator[tuple[Rep, int, int, int]]:
    """Yield each value of which several actors have one, with the address of the first, their distance and number.

    A shared map from symbols that never act, such as learners, has such values too.
    """
    for field in fields:
        rep = field.rep
        if field.actors != (0,):
            if len(set(field.actors)) == len(field.actors):  # Entries for pairs of keys are not comparable.
                yield rep, field.first, field.stride, len(field.actors)
        elif isinstance(rep, MapRep) and isinstance(rep.key, Scalar) and _is_symbol(rep.key):
            yield rep.value, field.first, rep.value.cells, rep.count


def _is_symbol(key: Scalar) -> bool:
    return isinstance(key.of, type) and issubclass(key.of, Symbol)


def _count_unshared(rep: Rep, cell: int) -> Iterator[str]:
    """Generate code that counts the items which only `a` or only `b` has, in the value that begins at `cell`.

    A different number or flag is no such item, since it may only be older. Nor is anything kept for each process.
    """
    match rep:
        case BitSet(item=Scalar(kind="identity")) | MapRep(key=Scalar(kind="identity")):
            return
        case Scalar(kind="symbol"):
            yield from (f"only_a += a[{cell}] != b[{cell}]", f"only_b += a[{cell}] != b[{cell}]")
        case BitSet():
            yield f"for k in range({cell}, {cell + rep.cells}):"
            yield "    only_a += popcount(a[k] & ~b[k])"
            yield "    only_b += popcount(b[k] & ~a[k])"
        case ArrayRep(item=item) if item.cells:
            yield "is_apart = 0"
            yield f"for k in range(a[{cell}] if a[{cell}] < b[{cell}] else b[{cell}]):"
            yield f"    first = {cell + 1} + k * {item.cells}"
            yield f"    is_apart |= {_either(f'a[first + {part}] != b[first + {part}]' for part in range(item.cells))}"
            yield from ("    only_a += is_apart", "    only_b += is_apart")
        case MapRep(value=item) if item.cells:
            yield f"for k in range({rep.count}):"
            yield f"    first = {cell} + k * {item.cells}"
            yield f"    if {_either(f'a[first + {part}] != b[first + {part}]' for part in range(item.cells))}:"
            for side in "ab":
                yield f"        only_{side} += {_either(f'{side}[first + {part}] != 0' for part in range(item.cells))}"
        case OptionalRep(item=item):
            if lines := list(_count_unshared(item, cell + 1)):
                yield f"if a[{cell}] and b[{cell}]:"
                yield from (f"    {line}" for line in lines)
        case ProductRep(items=items):
            for number, item in enumerate(items):
                yield from _count_unshared(item, cell + rep.offset(number))


def _either(tests: Iterable[str]) -> str:
    return " | ".join(f"({test})" for test in tests)
