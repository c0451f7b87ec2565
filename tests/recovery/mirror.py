"""A writer that copies a counter to its mirrors, and variants that recover or get stuck."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Fifo,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    design_rule,
    durable,
    from_client,
    ghost,
    invariant,
    is_down,
    message,
    operator_action,
    parameter,
    receive,
    recovery_goal,
    require,
    retransmission,
    shared,
    timer,
    volatile,
)

__all__ = ["ChangesState", "Counting", "OneAtATime", "PausesAtTwo"]

Version = Annotated[int, Range(0, "versions")]


@message
class Update:
    version: Version


class Mirror(Process):
    version: Version = volatile(0)

    @receive
    def on_update(self, m: Update) -> None:
        self.version = max(self.version, m.version)


class Writer(Process):
    version: Version = durable(0)

    @action
    @from_client
    def write(self) -> None:
        self.version += 1
        self.broadcast(Update(self.version), to=Mirror)


class Resending(Writer):
    @retransmission
    def resend(self) -> None:
        self.broadcast(Update(self.version), to=Mirror)


class Mirroring(Protocol):
    writers: Cluster[Resending] = cluster(1)
    mirrors: Cluster[Mirror] = cluster(2)
    versions: int = 1
    crashes: int = 0
    network: Network = Bag(copies=1)
    faults: Faults = (Crash(times="crashes"),)

    @invariant
    def never_ahead(self) -> bool:
        return all(mirror.version <= writer.version for mirror in self.mirrors for writer in self.writers)

    def has_writer(self) -> bool:
        return not any(is_down(writer) for writer in self.writers)

    def is_current(self, mirror: Mirror) -> bool:
        return is_down(mirror) or all(mirror.version == writer.version > 0 for writer in self.writers)

    @recovery_goal(when=has_writer, down=1, probe=True)
    def catches_up(self) -> bool:
        """Every live mirror gets the latest version."""
        return all(self.is_current(mirror) for mirror in self.mirrors)


class Pausing(Resending):
    """Only an operator can end a pause."""

    paused: bool = durable(False)

    @action
    @operator_action
    def toggle(self) -> None:
        self.paused = not self.paused

    def write(self) -> None:
        require(not self.paused)
        super().write()


class Resuming(Pausing):
    @action
    @timer
    def resume(self) -> None:
        self.paused = False


class PausesAtTwo(Pausing):
    """Gets stuck only beyond the declared bounds."""

    def toggle(self) -> None:
        require(self.version >= 2)
        super().toggle()


class OneAtATime(Resending):
    """Stops accepting requests after each one, for a while."""

    busy: bool = volatile(False)

    def write(self) -> None:
        require(not self.busy)
        self.busy = True
        super().write()

    @action
    def finish(self) -> None:
        self.busy = False


class Counting(Resending):
    """Counts for ever, and never gets to write."""

    ticks: Version = durable(0)

    @action
    def tick(self) -> None:
        self.ticks += 1

    def write(self) -> None:
        require(self.ticks == 0)
        super().write()


class Guarded(Resending):
    """Has its bound in a guard, where no step is pruned."""

    versions: int = parameter("versions")

    def write(self) -> None:
        require(self.version < self.versions)
        super().write()


class ChangesState(Resending):
    def resend(self) -> None:
        self.version = 1


class NeverResumes(Mirroring):
    writers: Cluster[Resuming] = cluster(1)

    @recovery_goal(probe=True, resets_timer=lambda p, process, senders: True)
    def catches_up(self) -> bool:
        return super().catches_up()


class NeedsHeadroom(Mirroring):
    writers: Cluster[Guarded] = cluster(1)

    @recovery_goal(probe=True, headroom=("versions",))
    def catches_up(self) -> bool:
        return super().catches_up()


class NeedsEveryMirror(Mirroring):
    def is_current(self, mirror: Mirror) -> bool:
        return not is_down(mirror) and super().is_current(mirror)


class Once(Writer):
    def write(self) -> None:
        require(self.version == 0)
        super().write()


class Lossy(Mirroring):
    writers: Cluster[Once] = cluster(1)

    @recovery_goal()
    def catches_up(self) -> bool:
        return super().catches_up()


class Ordered(Lossy):
    network: Network = Fifo()


class Reliable(Lossy):
    @recovery_goal(reliable=True)
    def catches_up(self) -> bool:
        return super().catches_up()


class StaysDown(Reliable):
    faults: Faults = (Crash(of=Writer, stays_down=True),)


class BreaksARule(Lossy):
    @design_rule
    @invariant
    def is_unwritten(self) -> bool:
        return all(writer.version == 0 for writer in self.writers)


class NeverApplies(Mirroring):
    def has_writer(self) -> bool:
        return False


class Raises(Mirroring):
    def catches_up(self) -> bool:
        return 1 // (self.versions - self.versions) > 0


class ReturnsNone(Mirroring):
    def has_writer(self) -> bool:
        super().has_writer()


class ReadsGhost(Mirroring):
    seen: frozenset[Ref[Mirror]] = ghost(frozenset())

    def catches_up(self) -> bool:
        return len(self.seen) > 0


class UnknownHeadroom(Mirroring):
    @recovery_goal(headroom=("version",))
    def catches_up(self) -> bool:
        return True


class Locks(Protocol):
    """Two threads take two locks in opposite orders. The goal is the only property."""

    first: Annotated[int, Range(0, 2)] = shared(0)
    second: Annotated[int, Range(0, 2)] = shared(0)

    @action
    def take(self, thread: Annotated[int, Range(1, 2)], is_first: bool) -> None:
        require((self.first if is_first else self.second) == 0)
        if is_first:
            self.first = thread
        else:
            self.second = thread

    @action
    def release(self) -> None:
        require(self.first == self.second)
        self.first = 0
        self.second = 0

    @recovery_goal()
    def are_free(self) -> bool:
        return self.first == self.second == 0
