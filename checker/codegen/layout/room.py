"""Spare room for values that leave their domain during a step, before the step is pruned.

Code starts without any, so that states are as small as possible. When it overflows, it names what it needs, and is
generated again with that need at a higher level.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping

from .reps import ArrayRep, OptionalRep, ProductRep, Rep, Scalar

LENGTHS = "lengths"
"""The need for longer sequences in fields, messages and locals."""
BUFFERS = "buffers"
"""The need for longer results of comprehensions."""
MESSAGES = "messages"
"""The need for more message slots, which are no part of a `Room`."""
ESTIMATES = "estimates"
"""The need for a wider range of the ints in a temporary set."""


class Room:
    """The level of each need. Besides the constants above, each type of set members and of map keys is a need."""

    def __init__(self, levels: Mapping[str, int]) -> None:
        self._levels = levels
        self.is_used = bool(levels)
        self._needs: dict[tuple[str, Rep], set[str]] = defaultdict(set)

    def extra(self, need: str) -> int:
        """Return the number of additional values or items: 0, 1, 3, 7 and so on."""
        return (1 << self._levels.get(need, 0)) - 1

    def enlarge(self, role: str, rep: Rep) -> Rep:
        """Return the representation to use for the "members" of a set or the "keys" of a map."""
        need = f"{role} {_outline(rep)}"
        result = _enlarge(rep, self.extra(need))
        if _enlarge(rep, 1) != rep:
            for part in (result, *_sequences(result)):
                self._needs[role, part].add(need)
        return result

    def needs(self, role: str, rep: Rep) -> tuple[str, ...]:
        """Return the needs that would enlarge a result of `enlarge`, or a sequence in it."""
        return tuple(sorted(self._needs.get((role, rep), ())))


def _outline(rep: Rep) -> str:
    """Describe a representation without its upper ends, so that a need has the same name at all bounds."""
    if isinstance(rep, Scalar):
        return f"int from {rep.lo}" if rep.kind == "int" else rep.kind
    return f"{type(rep).__name__}({', '.join(map(_outline, rep.parts))})"


def _enlarge(rep: Rep, extra: int) -> Rep:
    match rep:
        case Scalar(lo=int(lo), hi=int(hi), kind="int") if type(rep) is Scalar:
            return Scalar(lo - extra // 2, hi + extra)  # Few steps overshoot downwards.
        case OptionalRep(item=item):
            return OptionalRep(_enlarge(item, extra))
        case ProductRep(items=items):
            return rep.of(_enlarge(item, extra) for item in items)
        case ArrayRep(item=item, most=most):
            return ArrayRep(_enlarge(item, extra), most + extra)
    return rep


def _sequences(rep: Rep) -> Iterator[Rep]:
    for part in rep.parts:
        if isinstance(part, ArrayRep):
            yield part
        yield from _sequences(part)
