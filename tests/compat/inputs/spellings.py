"""Correct programs in many spellings. No lookup here can fail, although the source alone does not show it."""

from __future__ import annotations

from itertools import permutations
from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    heard,
    invariant,
    message,
    present,
    require,
)

__all__ = [
    "PROGRAMS",
    "AllOverSet",
    "AnyOverKeys",
    "Asserting",
    "Breaking",
    "Circle",
    "Disjoint",
    "Dividing",
    "EitherWay",
    "Filtered",
    "FromTheEnd",
    "Guarding",
    "GuardingInHelper",
    "InInvariant",
    "LastMark",
    "Library",
    "Nested",
    "NeverBound",
    "OverPairs",
    "OverValues",
    "Permuted",
    "PreviousMark",
    "Reader",
    "Returning",
    "Scribe",
    "TwoDicts",
    "Weighted",
    "Writing",
]

Page = Annotated[int, Range(0, 1)]


class Scribe(Process):
    pages: Annotated[tuple[bool, ...], AtMost(2)] = durable(())
    written: frozenset[Page] = durable(frozenset())
    drafts: dict[Page, bool] = durable({})
    copies: dict[Page, bool] = durable({})
    signed: frozenset[tuple[Ref[Scribe], Page]] = durable(frozenset())
    is_bound: bool = durable(False)

    @action
    def write(self, is_clean: bool) -> None:
        require(len(self.pages) < 2)
        page = len(self.pages)
        self.pages += (is_clean,)
        self.written |= {page}
        self.drafts |= {page: is_clean}
        self.copies |= {page: is_clean}
        self.signed |= {(self.id, page)}

    @action
    def bind(self) -> None:
        require(self.is_ready())
        self.is_bound = True

    def is_ready(self) -> bool:
        return all(self.pages[page] for page in sorted(self.written))

    def require_clean(self, page: int) -> None:
        require(self.pages[page])


class Library(Protocol):
    scribes: Cluster[Scribe] = cluster(2)

    @invariant
    def pages_exist(self) -> bool:
        return all(page < len(each.pages) for each in self.scribes for page in each.written)


class AllOverSet(Scribe):
    def is_ready(self) -> bool:
        return all(self.pages[page] for page in self.written)


class AnyOverKeys(Scribe):
    def is_ready(self) -> bool:
        return any(self.copies[page] for page in self.drafts)


class TwoDicts(Scribe):
    def is_ready(self) -> bool:
        return all(self.copies[page] == draft for page, draft in self.drafts.items())


class OverValues(Scribe):
    def is_ready(self) -> bool:
        return any(self.pages[int(draft) * (len(self.pages) - 1)] for draft in self.drafts.values())


class OverPairs(Scribe):
    def is_ready(self) -> bool:
        return all(self.pages[page] for _, page in self.signed)


class Nested(Scribe):
    def is_ready(self) -> bool:
        return all(self.pages[one] == self.copies[other] for one in self.written for other in self.drafts)


class Permuted(Scribe):
    def is_ready(self) -> bool:
        return all(self.pages[one] or self.pages[other] for one, other in permutations(self.written, 2))


class Filtered(Scribe):
    def is_ready(self) -> bool:
        return any(page > 0 for page in self.written if self.pages[page])


class Disjoint(Scribe):
    def is_ready(self) -> bool:
        return frozenset({False}).isdisjoint(self.pages[page] for page in self.written)


class Dividing(Scribe):
    def is_ready(self) -> bool:
        return any(2 // (len(self.pages) - page) == 1 for page in self.written)


class Returning(Scribe):
    def is_ready(self) -> bool:
        for page in self.written:  # noqa: SIM110
            if not self.pages[page]:
                return False
        return True


class Breaking(Scribe):
    def is_ready(self) -> bool:
        is_found = False
        for page in self.written:
            if self.copies[page]:
                is_found = True
                break
        return is_found


class Guarding(Scribe):
    def bind(self) -> None:
        for page in self.written:
            require(self.pages[page])
        self.is_bound = True


class GuardingInHelper(Scribe):
    def bind(self) -> None:
        for page in self.written:
            self.require_clean(page)
        self.is_bound = True


class Asserting(Scribe):
    def bind(self) -> None:
        for page, draft in self.drafts.items():
            assert page in self.written
            require(present(self.copies.get(page)) and draft)
        self.is_bound = True


class Writing(Scribe):
    def bind(self) -> None:
        for page in self.written:
            require(self.pages[page])
            self.copies |= {page: False}
        self.is_bound = True


class InInvariant(Library):
    @invariant
    def clean_pages_are_written(self) -> bool:
        return all(True not in each.pages or any(each.pages[page] for page in each.written) for each in self.scribes)


class NeverBound(Library):
    scribes: Cluster[AllOverSet] = cluster(1)

    @invariant
    def only_empty_books(self) -> bool:
        """A wrong claim, for a saved trace."""
        return not any(each.is_bound and len(each.pages) > 1 for each in self.scribes)


@message
class Nod:
    page: Page


class Reader(Process):
    marks: Annotated[tuple[bool, ...], AtMost(1)] = durable((True,))
    back: Annotated[int, Range(-1, 0)] = durable(-1)
    has_read: bool = durable(False)

    @action
    def nod(self, page: Page) -> None:
        self.broadcast(Nod(page), to=Reader)

    @action
    def read(self) -> None:
        require(self.may_read())
        self.has_read = True

    def may_read(self) -> bool:
        return len(heard(self, Nod(0))) >= 2


class Circle(Protocol):
    readers: Cluster[Reader] = cluster(2)
    network = MessageSet()

    @invariant
    def marks_stay(self) -> bool:
        return all(len(each.marks) == 1 for each in self.readers)


class PreviousMark(Reader):
    def may_read(self) -> bool:
        return any(
            len(heard(self, Nod(page))) >= 2 and (page == 0 or (page <= len(self.marks) and self.marks[page - 1]))
            for page in range(2)
        )


class LastMark(Reader):
    def may_read(self) -> bool:
        return any(
            len(heard(self, Nod(page))) >= 2 and page <= len(self.marks) and self.marks[page - 1] for page in range(2)
        )


class FromTheEnd(Reader):
    def may_read(self) -> bool:
        return len(heard(self, Nod)) >= 2 and self.back < len(self.marks) and self.marks[self.back]


class EitherWay(Reader):
    def may_read(self) -> bool:
        return len(heard(self, Nod(0))) >= 2 or (self.back < len(self.marks) and not self.marks[self.back])


class Weighted(Reader):
    def may_read(self) -> bool:
        weights = {each: 1 for each in self.members(Reader)}
        return any(sum(weights[each] for each in heard(self, Nod(page))) >= 2 for page in range(2))


PROGRAMS = {
    "Library": Library,
    "InInvariant": InInvariant,
    **{each.__name__: Library.with_process(each) for each in Scribe.__subclasses__()},
    **{each.__name__: Circle.with_process(each) for each in Reader.__subclasses__()},
}
