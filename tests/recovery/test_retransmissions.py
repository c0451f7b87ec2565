"""A retransmission is a step of every check and proof."""

import pytest

from quorate.checker import Verdict, bmc, check, check_for, prove, simulate
from quorate.checker.frontend import compile_model
from quorate.checker.loading import bundled
from quorate.checker.loading.model import load
from quorate.checker.pipeline.planning.plan import plan_searches
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.semantics import System
from quorate.checker.semantics.retransmissions import declared_retransmissions
from quorate.checker.strategies.bounds import retransmission_bound as flooding
from quorate.checker.strategies.traces.replay import replay
from quorate.models.language import Bag, Fifo, ModelError, Ref
from quorate.models.paxos.multi_paxos import Commit, MultiPaxos, Replica
from quorate.traces import Replay

from . import tills
from .tills import Shop

WRONG = {
    tills.Inflates: "charges_the_price",
    tills.Misdirects: "charges_the_price",
    tills.Switches: "charges_the_price",
    tills.OnTimer: "charges_the_price",
    tills.Asserts: "assertion",
    tills.CountingBank: "charges_once",
}
FLOODED = pytest.mark.parametrize("network", [Bag(), Fifo()], ids=["bag", "fifo"])


def explore(protocol, **options):
    return check(protocol, **{"exactly": True, "engine": "reference", **options})


@pytest.mark.parametrize("process", WRONG, ids=lambda process: process.__name__)
def test_a_violation_is_an_ordinary_trace(process):
    model = Shop.with_process(process)
    violation = explore(model()).violation
    assert violation.name == WRONG[process]
    assert replay(violation.trace, model).outcome is Replay.REPRODUCED


def test_a_correct_retransmission_holds():
    result = explore(Shop())
    assert (result.verdict, result.actions["tills.repeat"] > 0) == (Verdict.HOLDS, True)


def test_fairness_of_a_process_covers_its_retransmissions():
    assert explore(tills.LossyShop()).properties["is_charged"] is Verdict.HOLDS


@pytest.mark.parametrize(
    "run",
    [
        lambda protocol: explore(protocol, engine="native"),
        lambda protocol: explore(protocol, any_messages=True),
        lambda protocol: simulate(protocol, engine="reference"),
        lambda protocol: bmc(protocol, 4),
    ],
    ids=["native", "unbounded", "simulate", "bmc"],
)
def test_every_search_takes_it(run):
    assert run(Shop.with_process(tills.Misdirects)()).verdict is Verdict.VIOLATED


def test_a_proof_covers_it():
    assert prove(tills.ProvableShop(), ["charges_the_price"], unbounded=["most"])
    assert not prove(tills.ProvableShop.with_process(tills.InflatesLate)(), ["charges_the_price"], unbounded=["most"])


@pytest.mark.parametrize("process", [tills.InflatesLate, tills.UncompiledWrong], ids=lambda process: process.__name__)
def test_automatic_bounds_find_one_that_is_wrong_above_the_declared_bounds(process):
    model = Shop.with_process(process)
    assert explore(model()).verdict is Verdict.HOLDS
    assert check_for(model()).parameters["most"] == 3


@FLOODED
def test_a_network_without_bounds_gets_one_and_a_warning(network):
    result = explore(Shop.with_network(network)(banks=1, most=1))
    assert (result.verdict, sum("in flight" in warning for warning in result.warnings)) == (Verdict.HOLDS, 1)
    lossy = tills.LossyShop.with_network(type(network)(loses=True))
    assert explore(lossy(banks=1, most=1), properties=["is_charged"]).verdict is Verdict.HOLDS


@FLOODED
def test_a_true_repeat_reaches_a_handler_that_is_not_idempotent(network):
    model = Shop.with_process(tills.CountingBank).with_network(network)
    violation = explore(model(banks=1, most=1, repeats=4)).violation
    assert replay(violation.trace, model).outcome is Replay.REPRODUCED


@pytest.mark.slow
@pytest.mark.parametrize("any_messages", [False, True])
def test_automatic_bounds_finish_on_a_network_without_bounds(any_messages):
    result = check_for(Shop.with_network(Fifo())(banks=1, most=1), any_messages=any_messages)
    has_limit = any("in flight" in warning for warning in result.warnings)
    assert (result.verdict, has_limit) == (Verdict.HOLDS, not any_messages)


class BurstingTill(tills.Till):
    def sell(self, price: tills.Amount, bank: Ref[tills.Bank]) -> None:
        super().sell(price, bank)
        self.send(bank, tills.Charge(price))
        self.send(bank, tills.Charge(price))


def test_the_added_bound_hides_no_behaviour_without_a_retransmission(monkeypatch):
    monkeypatch.setattr(flooding, "SAMPLE_STATES", 1)
    model = Shop.with_process(tills.CountingBank).with_process(BurstingTill).with_network(Fifo())
    assert explore(model(repeats=2)).violation.name == "charges_once"


def test_the_reference_engine_runs_one_that_cannot_be_compiled():
    result = explore(Shop.with_process(tills.Uncompiled)(), engine="auto", symmetry=True, any_messages=True)
    assert (result.verdict, result.engine, result.any_messages) == (Verdict.HOLDS, "reference", False)
    assert any("tills.py" in warning for warning in result.warnings)
    assert explore(Shop.with_process(tills.UncompiledWrong)(most=3), engine="auto").verdict is Verdict.VIOLATED


@pytest.mark.parametrize("run", [lambda p: explore(p, engine="native"), lambda p: bmc(p, 2), prove])
def test_other_engines_refuse_one_that_cannot_be_compiled(run):
    with pytest.raises(ModelError) as raised:
        run(Shop.with_process(tills.Uncompiled)())
    assert (raised.value.code, raised.value.place.file) == ("uncompiled-retransmission", tills.__file__)


class SameReplica(Replica):
    pass


class SamePaxos(MultiPaxos):
    pass


def takes_resend(protocol):
    return "replicas.resend_commit" in System(protocol).step_names()


def test_a_bundled_protocol_and_its_changes_take_them():
    assert takes_resend(plan_searches(MultiPaxos(), CheckRequest(exactly=True)).protocol)
    for model in (SamePaxos, MultiPaxos.with_process(SameReplica), MultiPaxos.with_network(Fifo(capacity=1))):
        assert takes_resend(model())


def test_a_trace_with_a_bundled_retransmission_can_be_continued():
    never = f"any(rank(m.sender) > 0 for m in self.under_way({Commit.__name__}))"
    protocol = MultiPaxos(replicas=2, leaders=1, ballots=1)
    trace = explore(protocol, never=never).violation.trace
    assert trace.moments[-1].step.name == "resend_commit"
    assert explore(protocol, begin=trace).verdict is Verdict.HOLDS


@pytest.mark.slow
def test_the_bundled_protocols_hold_with_their_retransmissions():
    models = [load(each.name).model for each in bundled.everything()]
    resending = [model for model in models if declared_retransmissions(model)]
    assert MultiPaxos in resending
    for model in resending:
        protocol = model(crashes=1)
        assert compile_model(protocol).uncompiled is None
        assert check(protocol, any_messages=True, exactly=True).verdict is Verdict.HOLDS
