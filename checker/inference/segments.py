"""Segments of a log: the list of a process, and the items that a message carries from some position of it."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from .. import ir
from .subjects import Subject
from .terms import Guard, Loop, Term, atom, differ, term


class Position(NamedTuple):
    """A position in a log, counted from 0: the sum of some terms and an `offset`, less another term."""

    added: tuple[Term, ...] = ()
    offset: int = 0
    subtracted: Term | None = None

    def moved(self, by: int) -> Position:
        """Return a later or earlier position."""
        return self._replace(offset=self.offset + by)

    def relative_to(self, start: Position) -> Position:
        """Return the distance from the start of a segment, which has at most one term."""
        return Position(self.added, self.offset - start.offset, next(iter(start.added), None))

    @property
    def may_be_negative(self) -> bool:
        """Whether the types of the terms allow a value below 0."""
        least = self.offset
        for addend in self.added:
            if not (isinstance(addend.type, ir.Int) and isinstance(addend.type.lo, int)):
                return True
            least += addend.type.lo
        return least < 0 or self.subtracted is not None

    @property
    def value(self) -> Term:
        """The position as a term. At least one term is added."""
        parts = list(self.added)
        form = " + ".join(f"{{{number}}}" for number in range(len(parts)))
        if self.subtracted is not None:
            form += f" - {{{len(parts)}}}"
            parts.append(self.subtracted)
        if self.offset:
            form += f" + {self.offset}" if self.offset > 0 else f" - {-self.offset}"
        return parts[0] if form == "{0}" else term(form, ir.Int(), *parts)

    def differs_from(self, other: Position) -> Term:
        """Return the atom for inequality, with at most one offset."""
        return differ(self.moved(-other.offset).value, other.moved(-other.offset).value)


class Place(NamedTuple):
    """Any item of a segment: the quantifiers, its position in the log, and the item."""

    loops: tuple[Loop, ...]
    position: Position
    item: Term


class Segment(NamedTuple):
    """Consecutive items of a log from `start` on. `items` is a list of them or, unless it `is_list`, the only one."""

    subject: Subject
    items: Term
    is_list: bool = True
    start: Position = Position()

    def place(self) -> Place:
        """Return any item."""
        if not self.is_list:
            return Place(self.subject.loops, self.start, self.items)
        return self._place(self.subject.loops, "position", term("range(len({0}))", ir.Never(), self.items))

    def place_up_to(self, last: Place) -> Place:
        """Return any item up to one of this segment."""
        if not self.is_list:
            return last
        return self._place(last.loops, "earlier", term("range({0} + 1)", ir.Never(), last.loops[-1].variable))

    def _place(self, outer: tuple[Loop, ...], name: str, source: Term) -> Place:
        index = Term(name, ir.Int(0))
        loop = Loop(f"for {name} in {source.text}", source, index, (index,))
        item = term("{0}[{1}]", ir.parts(self.items.type)[0], self.items, index)
        return Place((*outer, loop), self.start._replace(added=(*self.start.added, index)), item)

    def item_at(self, position: Position) -> Term:
        """Return the item at a position of the log. For a list, it is undefined if the list lacks that position."""
        if not self.is_list:
            return self.items
        relative = position.relative_to(self.start)
        index = relative.value
        item = term("{0}[{1}]", ir.parts(self.items.type)[0], self.items, index)
        guards = [Guard(f"{index.text} < len({self.items.text})", f"{index.text} >= len({self.items.text})")]
        if relative.may_be_negative:  # Python would count from the end
            guards.insert(0, Guard(f"{index.text} >= 0", f"{index.text} < 0"))
        return replace(item, guards=(*item.guards, *guards), requires="0 <= {1} < len({0})")

    def lacks(self, position: Position) -> list[Term]:
        """Return the atom which says that a single item is at another position. A list needs none."""
        return [] if self.is_list else [position.differs_from(self.start)]

    def reaches(self, position: Position) -> Term:
        """Return the atom which says that the list of a process has a position."""
        return atom("{0} < len({1})", "{0} >= len({1})", position.value, self.items)
