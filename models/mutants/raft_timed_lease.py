"""Mutants of Raft's lease with a duration."""

from __future__ import annotations

from ..language import Clocks, Faults, Timer
from ..raft import Raft
from ..raft._successors import SuccessorServer
from ..raft.timed_lease import TimedLeaseRaft, TimedLeaseServer
from .mutant import mutant, source


@source("hashicorp/raft, issue 108")
@mutant("raft-lease-from-reply", TimedLeaseRaft, "lease_excludes_others", 12, servers=3, messages=3)
class LeaseFromReply(TimedLeaseServer):
    """The lease counts from the acknowledgement, which can arrive long after the follower's promise began."""

    def extend_lease(self) -> None:
        self.lease = Timer(self.lease_time)


@source("tikv/tikv, issue 15035")
@mutant("raft-restart-forgets-promise", TimedLeaseRaft, "lease_excludes_others", 12, servers=3, messages=3, crashes=1)
class RestartForgetsPromise(TimedLeaseServer):
    """A restarted follower votes at once, although a lease depends on it."""

    def recover(self) -> None:
        pass


@source("tikv/raft-rs, issue 234")
@mutant("raft-lease-resumes-after-transfer", TimedLeaseRaft, "lease_excludes_others", 16, servers=3, messages=2)
class ResumesAfterTransfer(SuccessorServer, TimedLeaseServer):
    """Reads resume once a transfer is aborted, although TimeoutNow can still arrive and bypass the promises."""

    def has_lease(self) -> bool:
        return super().has_lease() and self.successor is None


@source("tikv/tikv, issue 964")
@mutant("raft-clock-stands-still", TimedLeaseRaft, "lease_excludes_others", 13, servers=3, messages=3)
class ClockStandsStill(TimedLeaseRaft):
    """The clock of one server stands still or jumps, so the lease outlasts a promise."""

    faults: Faults = (*Raft.faults, Clocks(drift="drift", faulty=1))
