"""The search on interned states gives the results of the reference engine."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import Limits, SelfCheckFailed, Verdict
from quorate.checker import check as check_by
from quorate.checker.codegen.lower.kernel.frame import InlineFrame
from quorate.checker.codegen.lower.steps import isolated
from quorate.checker.core import Ceiling, Options
from quorate.checker.core.trend import remaining_states
from quorate.checker.engines.native.base.selfcheck import SelfCheck
from quorate.checker.engines.native.interned import linking
from quorate.checker.engines.native.interned.tuning import Tuning, Widths
from quorate.checker.frontend import compile_model
from quorate.checker.strategies.exhaustive import explore
from quorate.checker.strategies.problem import build_problem
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Fifo,
    LostDisk,
    Network,
    Partition,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    is_down,
    message,
    receive,
    require,
    step_invariant,
    vacuous_unless,
    volatile,
)

from ...crosscheck.planted import SITES, Deep, mistranslate
from ...tiers import thin
from ...zoo.agreement import check, comparable_fields
from ..packed.forcing import spread
from .forcing import FORCED, tuned


@message
class Ask:
    pass


@message
class Tell:
    about: Ref[Peer]


class Peer(Process):
    asked: bool = durable(False)
    heard: Ref[Peer] | None = volatile(None)
    answers: Annotated[int, Range(0, "patience")] = durable(0)

    @action
    def ask(self) -> None:
        require(not self.asked)
        self.asked = True
        self.broadcast(Ask())

    @receive
    def on_ask(self, m: Ask, sender: Ref[Peer]) -> None:
        self.answers += 1
        self.send(sender, Tell(self.id))

    @receive
    def on_tell(self, m: Tell) -> None:
        self.heard = m.about


def _answer_is_under_way(p: Gossip) -> bool:
    return len(p.under_way(Tell)) > 0


class Gossip(Protocol):
    peers: Cluster[Peer] = cluster(2)
    askers: int = 2
    patience: int = 1
    network: Network = Bag(capacity=3)
    asking: Annotated[int, Range(0, "askers")] = ghost(0)

    @history
    def count(self, before: Gossip) -> None:
        self.asking = sum(1 for peer in self.peers if peer.asked)

    @invariant
    @vacuous_unless(_answer_is_under_way)
    def answers_name_their_sender(self) -> bool:
        return all(each.message.about == each.sender for each in self.under_way(Tell))

    @step_invariant
    def askers_stay(self, after: Gossip) -> bool:
        return after.asking >= self.asking


class Hanging(Peer):
    @receive
    def on_tell(self, m: Tell) -> None:
        self.heard = m.about
        self.disconnect(m.about)


class HangingUp(Gossip):
    peers: Cluster[Hanging] = cluster(2)
    network: Network = Fifo()


class Duplicating(Gossip):
    network: Network = Bag(copies=2, capacity=3, duplicates=1, loses=True)


class SingleCopies(Gossip):
    network: Network = Bag(copies=1)
    faults: Faults = (Crash(times=1), LostDisk(times=1, promised=True))


class LossyFifo(Gossip):
    network: Network = Fifo(capacity=1, loses=True)
    faults: Faults = (Partition(times=1), Crash(times=1, stays_down=True))


class LongFifo(Gossip):
    network: Network = Fifo(loses=True)
    faults: Faults = (Crash(times=1),)


VARIANTS = {
    "bag": Gossip,
    "duplicating": Duplicating,
    "single-copies": SingleCopies,
    "lossy-fifo": LossyFifo,
    "long-fifo": LongFifo,
    "disconnecting": HangingUp,
}


def agree(protocol, settings=FORCED, **options):
    """Compare the engines, and return the result and the kinds of search that ran."""
    with tuned(settings) as searches:
        return check(protocol, **options), searches


@pytest.mark.parametrize("name", VARIANTS)
def test_networks_and_faults(name):
    _, searches = agree(VARIANTS[name](), go_on=True)
    assert set(searches) == {"interned"}


@thin(sample=3)
@pytest.mark.parametrize("name", VARIANTS)
def test_symmetry(name):
    _, searches = agree(VARIANTS[name](peers=3, askers=1), symmetry=True, threads=[1, 3])
    assert searches[0] == "interned"


class Unanswered(Gossip):
    @invariant
    def nobody_is_answered_while_asked(self) -> bool:
        return len(self.under_way(Tell)) == 0 or len(self.under_way(Ask)) == 0


class Counted(Gossip):
    @invariant
    def answers_are_for_the_first_asker(self) -> bool:
        return len(self.under_way(Tell)) == 0 or self.asking < 2


class Deaf(Gossip):
    @step_invariant
    def nobody_hears(self, after: Deaf) -> bool:
        return all(peer.heard is None for peer in after.peers)


class Lonely(Gossip):
    faults: Faults = (Crash(times=1, stays_down=True),)

    @invariant
    def answers_come_from_the_living(self) -> bool:
        return all(not is_down(self.peers[each.sender]) for each in self.under_way(Tell))


class Overtaken(Gossip):
    network: Network = Fifo()

    @invariant
    def no_answer_waits(self) -> bool:
        return len(self.under_way(Tell, skip=1)) == 0


LARGE_CACHES = FORCED._replace(widths=Widths())


@pytest.mark.parametrize("broken", [Unanswered, Counted, Deaf, Lonely, Overtaken], ids=lambda each: each.__name__)
def test_a_cached_verdict_hides_no_violation(broken):
    result, searches = agree(broken(), LARGE_CACHES)
    assert (result.verdict, searches) == (Verdict.VIOLATED, ["interned"])


@pytest.mark.parametrize(("keeps_order", "passes"), [(True, 1), (False, 2)])
def test_a_search_on_several_threads_has_the_same_trace(keeps_order, passes):
    with spread(keeps_order=keeps_order):
        result, searches = agree(Lonely(), threads=(3,))
    assert (result.verdict, searches) == (Verdict.VIOLATED, ["interned"] * passes)


@pytest.mark.parametrize("keeps_order", [True, False])
@pytest.mark.parametrize("model", [Deaf, Lonely])
def test_a_packed_trace_under_symmetry_is_the_same_on_any_threads(model, keeps_order):
    def steps(**options):
        return [
            moment.step for moment in check_by(model(), symmetry=True, exactly=True, **options).violation.trace.moments
        ]

    with spread(keeps_order=keeps_order):
        assert steps(threads=1) == steps(threads=3) == steps(engine="reference")


def test_the_second_pass_under_symmetry_is_on_packed_states():
    result, searches = agree(Deaf(), symmetry=True)
    assert (result.verdict, searches) == (Verdict.VIOLATED, ["interned", "packed"])


@pytest.mark.parametrize("limits", [Limits(depth=3), Limits(states=7)], ids=["depth", "states"])
def test_limits_and_deadlocks(limits):
    result, searches = agree(Gossip(), limits=limits, deadlock=True)
    assert (result.verdict, searches) == (Verdict.INCONCLUSIVE, ["interned"])


class Narrow(Gossip):
    messages: int = 3
    duplicates: int = 1
    crashes: int = 1
    network: Network = Bag(capacity="messages", duplicates="duplicates")
    faults: Faults = (Crash(times="crashes"),)


def test_code_for_higher_bounds_keeps_to_those_of_the_search():
    protocols = [Narrow(), Narrow(messages=1, duplicates=0, crashes=0), Narrow(askers=1, messages=2)]
    program = compile_model(Narrow)
    options = Options(threads=1, ceiling=Ceiling(program, [each.parameters for each in protocols]))
    for protocol in protocols:
        with tuned() as searches:
            found = explore("native", build_problem(program, protocol, None), options)
        wanted = explore("reference", build_problem(program, protocol, None), options)
        assert (comparable_fields(found), searches) == (comparable_fields(wanted), ["interned"])


class Watchful(Gossip):
    @step_invariant
    def answers_appear_one_by_one(self, after: Watchful) -> bool:
        return len(after.under_way(Tell)) < 2


def test_a_step_invariant_on_messages_keeps_states_packed():
    result, searches = agree(Watchful())
    assert (result.verdict, set(searches)) == (Verdict.VIOLATED, {"packed"})


class Counter(Process):
    count: Annotated[int, Range(0, 300)] = durable(0)
    sent: Annotated[int, Range(0, 6)] = durable(0)

    @action
    def tick(self) -> None:
        require(self.sent == 6 and self.count < 300)
        self.count += 1

    @action
    def ask(self) -> None:
        require(self.sent < 6)
        self.sent += 1
        self.send(self.id, Ask())

    @receive
    def on_ask(self, m: Ask) -> None:
        pass


class Counting(Protocol):
    counters: Cluster[Counter] = cluster(1)
    network: Network = Fifo()

    @invariant
    def counts_last(self) -> bool:
        return all(each.count == 0 or each.sent == 6 for each in self.counters)


@pytest.mark.parametrize("widths", [Widths(lane_bits=8), Widths(messages=4)], ids=["ids", "messages"])
def test_the_search_starts_again_if_something_does_not_fit(widths):
    result, searches = agree(Counting(), FORCED._replace(widths=widths), threads=[3])
    assert (result.exhaustive, searches) == (True, ["interned", "interned"])


EAGER = FORCED._replace(always=False, min_states=0, load_work=0, compile_work=0)


def test_a_search_changes_to_cached_kernels_and_back_if_they_do_not_pay():
    agree(Counting())
    assert agree(Counting(), EAGER)[1] == ["packed", "interned"]
    assert agree(Counting(), EAGER._replace(trial_states=50))[1] == ["packed", "interned", "packed"]


def test_a_small_search_stays_packed():
    with tuned(Tuning()) as searches:
        assert check_by(Gossip(), engine="native", exactly=True).exhaustive
    assert searches == ["packed"]


def test_the_estimate_of_remaining_states_follows_the_levels():
    bell = [max(1, round(50_000 * 2 ** -(((n - 25) / 6) ** 2))) for n in range(50)]
    for seen in (15, 25, 35):
        assert 0.5 < remaining_states(bell[:seen]) / sum(bell[seen - 1 :]) < 2
    assert remaining_states([1]) == 1


# Planted faults


@pytest.mark.parametrize("site", SITES)
def test_a_deep_mistranslation_is_caught_through_the_tables(site, monkeypatch):
    mistranslate(monkeypatch, InlineFrame, site)
    monkeypatch.setattr(SelfCheck, "compare", lambda self, states: None)  # no sampling by depth
    with tuned() as searches, pytest.raises(SelfCheckFailed):
        check_by(Deep(), engine="native", exactly=True)
    assert searches == ["interned"]


KERNEL_FAULTS = {
    "a disconnection is ignored": (HangingUp, "if IS_FIFO and effect[CLOSED]:", "if 0:"),
    "a queue is reordered": (HangingUp, "    i = count_from(net, start)", "    i = count_from(net, start + 2048)"),
    "a crash is free": (LongFifo, "after[EVENT_BUDGET[event]] -= 1", "pass"),
    "a partition blocks nothing": (LossyFifo, "for i in range(SIDE_COUNT):", "for i in range(0):"),
    "a message is not permuted": (Gossip, "        permute_image(t, m, r)\n        found", "        found"),
}


@pytest.mark.parametrize("fault", KERNEL_FAULTS)
def test_a_fault_in_the_kernels_is_caught(fault, monkeypatch):
    broken, right, wrong = KERNEL_FAULTS[fault]
    text, constants = linking._kernels()
    assert right in text
    monkeypatch.setattr(linking, "_kernels", lambda: (text.replace(right, wrong), constants))
    with tuned(), pytest.raises(SelfCheckFailed):
        check_by(broken(), engine="native", exactly=True, symmetry="permuted" in fault)


def test_a_view_that_omits_a_field_is_caught(monkeypatch):
    monkeypatch.setattr(isolated, "_views", lambda context, nodes: ((),) * len(context.system.refs))
    with tuned(), pytest.raises(SelfCheckFailed):
        check_by(Gossip(), engine="native", exactly=True, cached=False)


# Other models
