"""Models whose counterexamples to induction rest on one part of the state each."""

HEADER = """\
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

"""

COPIES = f"""{HEADER}
Serial = Annotated[int, Range(0, "orders")]


@message
class Order:
    serial: Serial


class Kitchen(Process):
    cooked: Serial = durable(0)

    @receive
    def on_order(self, m: Order) -> None:
        self.cooked += 1


class Waiter(Process):
    taken: Serial = durable(0)

    @action
    def take(self, kitchen: Ref[Kitchen]) -> None:
        require(self.taken == 0)
        self.taken += 1
        self.send(kitchen, Order(self.taken))


class Diner(Protocol):
    kitchens: Cluster[Kitchen] = cluster(1)
    waiters: Cluster[Waiter] = cluster(1)
    orders: int = 2
    network = Bag()

    @invariant
    def nothing_unordered(self) -> bool:
        return all(k.cooked <= w.taken <= 1 for k in self.kitchens for w in self.waiters)

    @lemma
    def an_order_is_open(self) -> bool:
        return all(
            k.cooked < w.taken == m.message.serial
            for k in self.kitchens
            for w in self.waiters
            for m in self.under_way(Order)
        )
"""

ORDER = f"""{HEADER}
@message
class Open:
    pass


@message
class Write:
    pass


class Disk(Process):
    is_open: bool = durable(False)
    is_broken: bool = durable(False)

    @receive
    def on_open(self, m: Open) -> None:
        self.is_open = True

    @receive
    def on_write(self, m: Write) -> None:
        self.is_broken = not self.is_open


class Writer(Process):
    @action
    def begin(self, disk: Ref[Disk]) -> None:
        self.send(disk, Open())
        self.send(disk, Write())


class Files(Protocol):
    disks: Cluster[Disk] = cluster(1)
    writers: Cluster[Writer] = cluster(1)
    network = Fifo(capacity=2)

    @invariant
    def intact(self) -> bool:
        return not any(disk.is_broken for disk in self.disks)

    @lemma
    def opened_first(self) -> bool:
        return all(disk.is_open for disk in self.disks) or not self.under_way(Write) or bool(self.under_way(Open))
"""

BUDGET = f"""{HEADER}
class Replica(Process):
    pass


class Pair(Protocol):
    replicas: Cluster[Replica] = cluster(2)
    faults = (Crash(times=1, stays_down=True), Partition(times=1))

    @invariant
    def one_is_up(self) -> bool:
        return any(not is_down(replica) for replica in self.replicas)
"""

BROADCASTS = f"""{HEADER}
@message
class AnnouncementOfReadiness:
    generation_of_the_sender: Annotated[int, Range(0, 1)]


class Member(Process):
    is_running: bool = durable(False)

    @action
    def run(self) -> None:
        self.is_running = True

    @action
    def announce(self, generation: Annotated[int, Range(0, 1)]) -> None:
        require(self.is_running)
        self.broadcast(AnnouncementOfReadiness(generation))

    @receive
    def on_announcement(self, m: AnnouncementOfReadiness) -> None:
        pass


class Barrier(Protocol):
    members: Cluster[Member] = cluster(4)
    is_over: bool = shared(False)
    network = MessageSet()

    @action
    def finish(self) -> None:
        self.is_over = True

    @invariant
    def someone_runs(self) -> bool:
        kinds = {{(m.sender, m.message) for m in self.sent(AnnouncementOfReadiness)}}
        return not self.is_over or len(kinds) < 8 or any(member.is_running for member in self.members)
"""

BYZANTINE = f"""{HEADER}
@message
class Vouch:
    pass


class Witness(Process):
    has_seen: bool = durable(False)
    believes: bool = durable(False)

    @action
    def see(self) -> None:
        self.has_seen = True
        self.broadcast(Vouch())

    @action
    def believe(self) -> None:
        require(len(heard(self, Vouch())) >= 2)
        self.believes = True


class Court(Protocol):
    witnesses: Cluster[Witness] = cluster(3)
    network = MessageSet()
    faults = (Byzantine(at_most=1),)

    @invariant
    def belief_is_founded(self) -> bool:
        return any(w.has_seen for w in self.witnesses) or not any(w.believes for w in self.witnesses)
"""

RESTART = f"""{HEADER}
class Store(Process):
    saved: bool = durable(False)
    loaded: bool = volatile(False)
    unrelated: bool = durable(False)

    @action
    def toggle(self) -> None:
        self.unrelated = not self.unrelated

    @restart
    def recover(self) -> None:
        self.loaded = self.saved


class Storage(Protocol):
    stores: Cluster[Store] = cluster(1)
    faults = (Crash(times=1),)

    @invariant
    def nothing_is_loaded(self) -> bool:
        return not any(store.loaded for store in self.stores)
"""

HISTORY = f"""{HEADER}
class Alarm(Protocol):
    is_armed: bool = shared(False)
    is_open: bool = shared(False)
    has_rung: bool = ghost(False)

    @action
    def enter(self) -> None:
        self.is_open = True

    @history
    def listen(self, before: Alarm) -> None:
        if self.is_open and self.is_armed:
            self.has_rung = True

    @invariant
    def is_quiet(self) -> bool:
        return not self.has_rung
"""

TIMERS = f"""{HEADER}
class Oven(Process):
    baking: Timer | None = volatile(None)
    fan: Timer | None = volatile(None)

    @action
    def start(self) -> None:
        self.baking = Timer(3)
        self.fan = Timer(5)


class Bakery(Protocol):
    ovens: Cluster[Oven] = cluster(1)
    faults = (Clocks(drift=1),)

    @invariant
    def is_cooled(self) -> bool:
        return all(oven.fan is not None for oven in self.ovens if oven.baking is not None)
"""

PARTITION = f"""{HEADER}
class Site(Process):
    pass


class Link(Protocol):
    sites: Cluster[Site] = cluster(2)
    is_frozen: bool = shared(False)
    faults = (Partition(times=1),)

    @step_invariant
    def only_thawed(self, after: Link) -> bool:
        return not self.is_frozen
"""
