"""A full roster enrols nobody."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import AtMost, Protocol, Symbol, action, invariant, require, shared


class Member(Symbol, size="candidates"):
    pass


class Group(Protocol):
    candidates: int = 2
    roster: Annotated[tuple[Member, ...], AtMost(2)] = shared(())

    @action
    def enrol(self, member: Member) -> None:
        require(member not in self.roster and len(self.roster) < 2)
        self.roster = (*self.roster, member)

    @action
    def retire_oldest(self) -> None:
        self.roster = self.roster[1:]

    @invariant
    def enrolled_once(self) -> bool:
        return all(self.roster.count(member) == 1 for member in self.roster)
