"""Mutants of the lock with leases."""

from __future__ import annotations

from ..language import Clocks, Crash, Faults, action, parameter, require, volatile
from ..lease_lock import Client, LeaseLock, Server
from .mutant import mutant, source

KLEPPMANN = 'Kleppmann, "How to do distributed locking", 2016'


@source("SPSCommerce/redlock-py, pull request 3")
@mutant("lease-lock-adds-drift-allowance", LeaseLock, "mutual_exclusion", 11, crashes=0)
class AddsDriftAllowance(Client):
    """A client adds the allowance for drift to its lease, instead of subtracting it."""

    ttl: int = parameter("ttl")

    def lease_time(self) -> int:
        return self.ttl + (self.ttl - self.validity)


@source(KLEPPMANN)
@mutant("lease-lock-restarts-at-once", LeaseLock, "mutual_exclusion", 11, crashes=1)
class RestartsAtOnce(Server):
    """A restarted server grants the lock again while the key that it forgot is valid."""

    def recover(self) -> None:
        pass


@source(KLEPPMANN)
@mutant("lease-lock-clock-jumps", LeaseLock, "mutual_exclusion", 12, crashes=0)
class ClockJumps(LeaseLock):
    """The clock of one process jumps or stands still, so a key expires before its lease."""

    faults: Faults = (Crash(times="crashes", of=Server), Clocks(drift="drift", faulty=1))


@source(KLEPPMANN)
@mutant("lease-lock-pauses-after-check", LeaseLock, "mutual_exclusion", 14, crashes=0)
class PausesAfterCheck(Client):
    """A client checks its lease, pauses, and writes after it has expired."""

    is_writing: bool = volatile(False)

    @action
    def check(self) -> None:
        require(super().holds())
        self.is_writing = True

    @action
    def write(self) -> None:
        require(self.is_writing)
        self.is_writing = False

    def holds(self) -> bool:
        return self.is_writing
