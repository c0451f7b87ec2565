"""A fault that has a budget and never occurs gets a warning, like a step that is never taken."""

from typing import Annotated

import pytest

from quorate.checker import check
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.pipeline.reviews import idle_faults
from quorate.models.language import (
    Bag,
    Byzantine,
    Cluster,
    Crash,
    LostDisk,
    MessageSet,
    Partition,
    Process,
    Protocol,
    Range,
    RestoredDisk,
    WeakFairness,
    action,
    cluster,
    durable,
    eventually,
    heard,
    invariant,
    message,
    receive,
    require,
    restart,
    sync,
)
from quorate.models.language.diagnostics import Code, select_warnings

from .plans import keep_only


@message
class Ping:
    is_urgent: bool


class Pinger(Process):
    has_sent: bool = durable(False)

    @action
    def ping(self) -> None:
        require(not self.has_sent)
        self.has_sent = True
        self.broadcast(Ping(False), to=Listener)


class Listener(Process):
    pings: Annotated[int, Range(0, 2)] = durable(0)

    @receive
    def on_ping(self, m: Ping) -> None:
        self.pings = min(2, self.pings + 1)


class Pings(Protocol):
    pingers: Cluster[Pinger] = cluster(1)
    listeners: Cluster[Listener] = cluster(1)
    budget: int = 1
    network = MessageSet()

    def never(self, process: Process) -> bool:
        return False

    def is_repeated(self, listener: Listener) -> bool:
        return listener.pings > 1

    @invariant
    def is_counted(self) -> bool:
        return all(each.pings <= 2 for each in self.listeners)


class Harmless(Pings):
    """No fault changes a field."""

    faults = (Crash("budget"), LostDisk("budget", of=Pinger), RestoredDisk("budget"), Partition("budget"))


class Forbidden(Pings):
    faults = (Crash("budget", when="never"), LostDisk("budget", when="never"), RestoredDisk("budget", when="never"))


class Twins(Pings):
    faults = (
        Crash(of=Pinger),
        Crash(of=Listener, when="never"),
        RestoredDisk(of=Pinger, when="never"),
        RestoredDisk(of=Listener),
    )


class OnlyAfterDuplicate(Pings):
    network = Bag(capacity=2)
    faults = (Crash("budget", of=Listener, when="is_repeated"),)


class Saver(Pinger):
    is_saving: bool = durable(False)

    @action
    def save(self) -> None:
        self.is_saving = True
        sync(self)
        sync(self)
        self.is_saving = False

    @restart
    def resume(self) -> None:
        require(self.is_saving)


class OnlyInterrupted(Pings):
    pingers: Cluster[Saver] = cluster(1)
    faults = (Crash(of=Saver),)


class Liars(Pings):
    faults = (Byzantine(of=Pinger),)


class Ignored(Pings):
    """A listener is sent messages, and sends none that a pinger could take."""

    faults = (Byzantine(of=Listener),)


class Counter(Listener):
    is_alarmed: bool = durable(False)

    @receive
    def on_ping(self, m: Ping) -> None:
        require(False)

    @action
    def count(self) -> None:
        require(len(heard(self, Ping(True))) > 0)
        self.is_alarmed = True


class Overheard(Liars):
    listeners: Cluster[Counter] = cluster(1)


@pytest.fixture(autouse=True)
def _few_attempts(monkeypatch):
    monkeypatch.setattr(idle_faults, "MAX_ATTEMPTS", 500)


def idle(result):
    assert result
    subjects = (each.subject for each in select_warnings(result.warnings, Code.UNTAKEN_STEP))
    return {each for each in subjects if "." not in each}


CASES = [
    (Harmless(), set()),
    (OnlyInterrupted(), set()),
    (Forbidden(), {"crash", "lost_disk", "restored_disk"}),
    (Forbidden(budget=0), set()),
    (Twins(), {"faults[1] (Crash)", "faults[2] (RestoredDisk)"}),
    (OnlyAfterDuplicate(), {"crash"}),
    (Liars(), set()),
    (Overheard(), set()),
    (Ignored(), {"faults[0] (Byzantine)"}),
]


@pytest.mark.parametrize("any_messages", [False, True])
@pytest.mark.parametrize(("protocol", "expected"), CASES, ids=lambda each: type(each).__name__)
def test_only_a_fault_that_could_not_occur_is_reported(protocol, expected, any_messages):
    assert idle(check(protocol, engine="reference", any_messages=any_messages, exactly=True)) == expected


@pytest.mark.parametrize("any_messages", [False, True])
@pytest.mark.parametrize(("protocol", "expected"), CASES[:3], ids=lambda each: type(each).__name__)
def test_the_native_engine_agrees(protocol, expected, any_messages):
    assert idle(check(protocol, engine="native", any_messages=any_messages, exactly=True)) == expected


@pytest.mark.parametrize(
    ("without", "expected"), [(["crash", "backup"], {"lost_disk"}), (["restored_disk"], {"crash", "lost_disk"})]
)
def test_a_fault_that_is_left_out_is_not_reported(without, expected):
    result = check(Forbidden(), engine="reference", without=without, exactly=True)
    assert idle(result) == expected
    assert {line.partition(":")[0] for line in result.faults} == expected


class Eventual(Twins):
    fairness = (WeakFairness("pingers.ping"),)

    @eventually
    def is_sent(self) -> bool:
        return all(each.has_sent for each in self.pingers)


def test_a_temporal_check_alone_reports_them_too():
    result = check(Eventual(), properties=["is_sent"], engine="reference", exactly=True)
    assert idle(result) == {"faults[1] (Crash)", "faults[2] (RestoredDisk)"}


class Later(Pings):
    budget: int = 0
    faults = (Crash("budget", when="never"),)


class Anyone(Later):
    faults = (Crash("budget"),)


@pytest.mark.parametrize(
    ("protocol", "expected"), [(Later(), {"crash"}), (Anyone(), set())], ids=lambda each: type(each).__name__
)
def test_automatic_bounds_report_a_fault_that_only_other_runs_allow(protocol, expected, monkeypatch):
    keep_only(monkeypatch, lambda run: run.purpose == "bounds together")
    assert idle(run_check(protocol, CheckRequest())) == expected
