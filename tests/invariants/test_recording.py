"""The base classes that record a client history."""

from __future__ import annotations

import json
import pickle

import pytest

from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import System
from quorate.invariants import ClientHistory, RecordedClient, linearizable, linearizable_register
from quorate.models.language import Cluster, ModelError, Protocol, action, cluster

from ..support.recorded_clients import Anything, Caller, Key, Value
from ..tiers import thin


def history_after(*calls):
    system = System(Anything())
    ((_, outcome),) = system.initial()
    for call in calls:
        steps = system.successors(outcome.state)
        outcome = next(tried for step, tried in steps if (step.process.index, step.name, *step.arguments) == call)
    past = system.new_view().load(outcome.state).past_operations()
    return [(old.client.index, old.writes, old.value, old.begun, old.ended) for old in past]


def test_one_step_may_respond_and_invoke_in_either_order():
    calls = (0, "write", 1), (0, "answer_and_read"), (1, "read_at_once", "x", 1), (0, "answer", 2)
    assert history_after(*calls) == [(0, True, 1, 0, 1), (0, False, 2, 2, 5), (1, False, 1, 4, 5)]


def test_an_abandoned_operation_stays_pending():
    assert history_after((0, "write", 1), (0, "write", 2), (0, "answer", None)) == [
        (0, True, 1, 0, None),
        (0, True, 2, 2, 3),
    ]


def test_machine_code_agrees_with_python_on_every_history():
    model = Anything(operations=2)
    reference, native = (
        check(model, engine=name, go_on=True, symmetry=True, exactly=True) for name in ("reference", "native")
    )
    assert (native.distinct_states, native.symmetry) == (reference.distinct_states, ("callers",))
    lengths = {violation.name: violation.trace.length for violation in native.violations}
    assert lengths == {violation.name: violation.trace.length for violation in reference.violations}
    assert lengths == {"linearizable": 1, "monotonic_reads": 1, "read_your_writes": 3}


def test_a_violation_can_be_pickled_and_exported():
    trace = check(Anything(), properties=["read_your_writes"], exactly=True).violation.trace
    state = trace.moments[-1].state
    assert pickle.loads(pickle.dumps(state.shared)) == state.shared
    events = json.loads(trace.export("history-json"))
    assert [(event["type"], event["value"]) for event in events][:2] == [("invoke", [0, 1]), ("ok", [0, 1])]


def test_two_invocations_in_one_step_fail_an_assertion():
    class Hasty(Caller):
        def write(self, value: Value) -> None:
            self.invoke("write", value, "x")
            self.invoke("write", value, "y")

    result = check(Anything.with_process(Hasty)(callers=1, operations=2), engine="reference", go_on=True, exactly=True)
    assert "assertion" in {violation.kind for violation in result.violations}


class Forgetful(RecordedClient[Value]):
    @action
    def write(self) -> None:
        self.invoke("write", 1)

    @action
    def read(self) -> None:
        self.invoke("read")
        self.respond(None)


class NeverAcknowledged(ClientHistory[Forgetful]):
    clients: Cluster[Forgetful] = cluster(1)
    invariants = (linearizable,)


def test_a_history_without_an_acknowledged_write_is_no_pass():
    assert check(NeverAcknowledged(), exactly=True).verdict == "inconclusive"


@pytest.mark.parametrize("prop", [linearizable, linearizable_register])
def test_the_error_for_a_missing_history_says_what_to_record(prop):
    class Unrecorded(Protocol):
        operations: int = 2
        invariants = (prop,)

    with pytest.raises(ModelError, match="past_operations") as caught:
        compile_model(Unrecorded)
    assert ("`begun`" in caught.value.instead, caught.value.place.file) == (True, __file__)


@thin(sample=2)
@pytest.mark.parametrize(
    "declare",
    [
        lambda: RecordedClient[int],
        lambda: RecordedClient[Value, Key, Key],
        lambda: ClientHistory[Value],
        lambda: type("Client", (RecordedClient,), {}),
        lambda: type("Store", (ClientHistory,), {}),
    ],
)
def test_a_wrong_declaration_is_an_error_at_its_line(declare):
    with pytest.raises(ModelError) as caught:
        declare()
    assert (caught.value.code, caught.value.place.file) == ("client-history", __file__)
