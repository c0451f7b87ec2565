"""Models in which a bound cuts off a loop, or disables a fair step."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Fairness,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    StrongFairness,
    WeakFairness,
    action,
    cluster,
    constraint,
    derived,
    durable,
    eventually,
    ghost,
    history,
    leads_to,
    message,
    receive,
    require,
    shared,
)

Count = Annotated[int, Range(0, "most")]


class Junction(Protocol):
    """A lorry can enter only between cars, so weak fairness lets it wait forever."""

    most: int = 2
    has_car: bool = shared(False)
    has_entered: bool = shared(False)
    fairness: Fairness = (WeakFairness("enter"), WeakFairness("leave"))

    @action
    def arrive(self) -> None:
        require(not self.has_car)
        self.has_car = True
        self.count()

    def count(self) -> None:
        pass

    @action
    def leave(self) -> None:
        self.has_car = False

    @action
    def enter(self) -> None:
        require(not self.has_car)
        self.has_entered = True

    @eventually
    def lorry_enters(self) -> bool:
        return self.has_entered


class GhostCounter(Junction):
    cars: Count = ghost(0)

    @history
    def watch(self, before: Junction) -> None:
        if self.has_car and not before.has_car:
            self.cars += 1


class RealCounter(Junction):
    cars: Count = shared(0)

    def count(self) -> None:
        self.cars += 1


class CounterInGoal(RealCounter):
    def lorry_enters(self) -> bool:
        return self.has_entered and self.cars >= 0


class Logbook(Junction):
    cars: Annotated[tuple[bool, ...], AtMost("most")] = shared(())

    def count(self) -> None:
        self.cars += (self.has_entered,)


class Constrained(Junction):
    cars: Annotated[int, Range(0, 50)] = shared(0)

    def count(self) -> None:
        self.cars += 1

    @constraint
    def has_few_cars(self) -> bool:
        return self.cars < 3


@message
class Job:
    number: Count


@message
class Done:
    pass


class Printer(Process):
    @receive
    def on_job(self, m: Job, sender: Ref[Desk]) -> None:
        self.send(sender, Done())


class Desk(Process):
    sent: Count = durable(0)
    is_waiting: bool = durable(False)

    @action
    def submit(self) -> None:
        require(not self.is_waiting)
        self.is_waiting = True
        self.sent += 1
        self.broadcast(Job(self.sent), to=Printer)

    @receive
    def on_done(self, m: Done) -> None:
        self.is_waiting = False


class Office(Protocol):
    """The printer may always prefer the other desk. The counters also travel in messages."""

    desks: Cluster[Desk] = cluster(2)
    printer: Cluster[Printer] = cluster(1)
    most: int = 2
    room: int = 2
    network: Network = Bag(capacity="room")
    fairness: Fairness = (WeakFairness("printer"), WeakFairness("desks.on_done"))

    def waits(self, desk: Ref[Desk]) -> bool:
        return self.desks[desk].is_waiting

    @leads_to(whenever=waits)
    def is_answered(self, desk: Ref[Desk]) -> bool:
        return not self.desks[desk].is_waiting


class FairOffice(Office):
    fairness: Fairness = (WeakFairness("printer.on_job", per="sender"), WeakFairness("desks.on_done"))


class FairJunction(GhostCounter):
    fairness: Fairness = (StrongFairness("enter"), WeakFairness("leave"))


class Follower(Protocol):
    """The bounded counter measures progress, so a lower value does not stand in for it."""

    most: int = 3
    written: Count = shared(0)
    copied: Count = shared(0)
    fairness: Fairness = (WeakFairness("copy"),)

    @action
    def write(self) -> None:
        self.written += 1

    @action
    def copy(self) -> None:
        require(self.copied < self.written)
        self.copied += 1

    def is_written(self, version: Count) -> bool:
        return self.written >= version

    @leads_to(whenever=is_written)
    def is_copied(self, version: Count) -> bool:
        return self.copied >= version


class Auction(Protocol):
    """A bidder who is outbid once bids higher, and wins."""

    most: int = 2
    price: Count = shared(0)
    leads: bool = shared(False)
    was_outbid: bool = shared(False)
    has_won: bool = shared(False)
    fairness: Fairness = (WeakFairness("bid"), WeakFairness("win"))

    @action
    def bid(self, price: Count) -> None:
        require(not self.leads and price > self.price)
        self.price = price
        self.leads = True

    @action
    def lose_lead(self) -> None:
        require(self.leads and not self.was_outbid)
        self.leads = False
        self.was_outbid = True

    @action
    def win(self) -> None:
        require(self.leads)
        self.has_won = True

    @eventually
    def wins(self) -> bool:
        return self.has_won


class GuardedAuction(Auction):
    most: int = 1

    def bid(self) -> None:
        require(not self.leads and self.price < self.most)
        self.price += 1
        self.leads = True


class DerivedAuction(Auction):
    rounds: int = 1
    most: int = derived("2 * rounds")


class AuctionPerPrice(Auction):
    fairness: Fairness = (WeakFairness("bid", per="price"), WeakFairness("win"))


class ResigningAuction(Auction):
    """The bound acts in an earlier step, so no step is disabled in the last state."""

    has_resigned: bool = shared(False)

    def lose_lead(self) -> None:
        super().lose_lead()
        self.has_resigned = self.price == self.most

    def bid(self, price: Count) -> None:
        require(not self.has_resigned)
        super().bid(price)


class EndlessAuction(Auction):
    """Violated at any bounds."""

    def lose_lead(self) -> None:
        self.leads = False


class AuctionWithWalkout(Auction):
    """The shortest lasso stalls at the bound, but a longer one does not."""

    has_left: bool = shared(False)

    @action
    def walk_out(self) -> None:
        require(self.leads and self.was_outbid)
        self.has_left = True

    def win(self) -> None:
        require(not self.has_left)
        super().win()
