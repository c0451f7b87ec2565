"""A scheduler tests its quota when it starts a replica, but not when it restores one from a backup."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, require, shared


class Scheduler(Protocol):
    quota: int = 2
    running: Annotated[int, Range(0, "quota")] = shared(0)
    has_backup: bool = shared(False)

    @action
    def start(self) -> None:
        require(self.running < self.quota)
        self.running += 1

    @action
    def back_up(self) -> None:
        require(self.running > 0)
        self.has_backup = True

    @action
    def restore(self) -> None:
        require(self.has_backup)
        self.running += 1

    @invariant
    def within_quota(self) -> bool:
        return self.running <= self.quota
