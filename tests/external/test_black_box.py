"""The black-box models on nodes without clocks, and their record of operations against a search of all orders."""

from itertools import permutations
from typing import Annotated

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import Verdict, check, check_for, with_node
from quorate.checker.semantics import Kind, PropertyEvaluator, Step, System
from quorate.invariants import ClientHistory, RecordedClient, linearizable
from quorate.models.black_box.election import Election
from quorate.models.black_box.register import Read, Register, Write
from quorate.models.language import (
    Cluster,
    External,
    MessageSet,
    ModelError,
    Range,
    action,
    cluster,
    durable,
    require,
)

from ..examples import examples
from ..tiers import thin
from .nodes import RAFT, RAFT_BUGS, VERSION_1, function


@thin(sample=1)
@pytest.mark.parametrize("edits", [(), VERSION_1], ids=["version 2", "version 1"])
def test_the_adapter_of_raft_serves_the_election_as_it_is(edits):
    result = check_for(with_node(Election, function(RAFT, *edits))(), threads=1)
    assert (result.verdict, result.warnings) == (Verdict.HOLDS, ())
    assert result.workload.elections > 0


@pytest.mark.parametrize("bug", ["votes-twice", "forgets-vote"])
def test_two_leaders_are_found(bug):
    result = check_for(with_node(Election, function(RAFT, RAFT_BUGS[bug]))(), threads=1)
    assert result.violation.name == "single_leader_per_epoch_ever"


def store(*, keeps=True, first=1):
    """Return a node that stores the value by itself, and numbers its answers from `first`."""

    def reply(history):
        value, answers = None, []
        for event in history[1:]:
            if event["input"] == "invoke":
                is_write = event["request"]["type"] == "Write"
                value = event["request"]["value"] if is_write else value
                number = event["operation"] + first - 1
                answers = [{"operation": number, "outcome": "answered", "value": None if is_write else value}]
            elif event["input"] == "crash":
                value, answers = value if keeps else None, []
        return {"version": 2, "sent": [], "fields": {"answers": answers}, "hidden": value}

    return reply


class Alone(Register.Node):
    idle_inputs = ("timeout", "heartbeat", "receive")


def test_one_node_with_a_key_holds_unless_it_forgets_or_has_a_peer():
    model = Register.with_process(Alone)
    assert check_for(with_node(model, store())(nodes=1), threads=1).verdict is Verdict.HOLDS
    assert check_for(with_node(model, store(keeps=False))(nodes=1), threads=1).violation.length == 3
    assert check_for(with_node(model, store())(nodes=2), threads=1).violation.length == 2


def test_a_node_without_answers_is_told_only_of_those():
    with pytest.raises(ModelError, match="report answers in"):
        check(with_node(Register, function(RAFT))(), threads=1, exactly=True)


def test_an_answer_to_no_operation_is_an_error():
    with pytest.raises(ModelError, match="answers operation 2, but has got only 1"):
        check(with_node(Register, store(first=2))(nodes=1), threads=1, exactly=True)


def is_linearizable(operations):
    """Try every order of the answered operations with every choice of the others that have not failed."""
    answered = [operation for operation in operations if operation["outcome"] == "answered"]
    possible = [operation for operation in operations if operation["outcome"] != "failed"]
    for size in range(len(answered), len(possible) + 1):
        for order in permutations(possible, size):
            value, is_valid = None, all(operation in order for operation in answered)
            for at, operation in enumerate(order):
                is_valid &= not any(later in answered and later["ended"] < operation["begun"] for later in order[at:])
                if operation["written"]:
                    value = operation["written"]
                elif operation in answered:
                    is_valid &= operation["value"] == value
            if is_valid:
                return True
    return False


@examples(60)
@given(st.randoms(use_true_random=False))
def test_any_report_of_answers_is_judged_like_its_history(random):
    reports = {0: [], 1: []}

    def reply(history):
        return {"version": 2, "sent": [], "fields": {"answers": reports[history[0]["node"]]}}

    system = System(with_node(Register, reply)(nodes=2, operations=5))
    state, operations = next(system.initial())[1].state, []
    for moment in range(10):
        number = random.randrange(2)
        step = Step(Kind.ACTION, "timeout", system.refs[number])
        if len(operations) < 5 and random.random() < 0.5:
            written = random.choice([None, None, 1, 2])
            step = step._replace(name="invoke", arguments=(Write(written) if written else Read(),))
            operations.append({"node": number, "written": written, "begun": moment, "outcome": None})
        if random.random() < 0.3:
            reports[number] = []
        for position, operation in enumerate([own for own in operations if own["node"] == number], 1):
            if operation["outcome"] is None and random.random() < 0.6:
                outcome = random.choice(["answered", "answered", "answered", "failed", "unknown"])
                value = random.choice([None, 1, 2]) if outcome == "answered" and not operation["written"] else None
                operation |= {"outcome": outcome, "value": value, "ended": moment}
                reports[number] = [*reports[number], {"operation": position, "outcome": outcome, "value": value}]
        state = system.take(state, step).state
        assert (not list(PropertyEvaluator(system).broken(state))) == is_linearizable(operations)


class Silent(External, RecordedClient[Annotated[int, Range(1, 2)]]):
    is_answered: bool = durable(False)

    @action
    def read(self) -> None:
        self.invoke("read")
        self.call("read")


class Responding(Silent):
    @action
    def finish(self) -> None:
        require(self.is_answered and self._recorded_is_pending)
        self.respond(None)


class Reads(ClientHistory[Silent]):
    nodes: Cluster[Silent] = cluster(1)
    network = MessageSet()
    invariants = (linearizable,)


def test_an_external_client_that_never_responds_is_an_error():
    def reply(history):
        return {"sent": [], "fields": {"is_answered": len(history) > 1}, "hidden": 0}

    with pytest.raises(ModelError, match="none of its steps calls respond"):
        check(with_node(Reads, reply)(), threads=1, exactly=True)
    assert (
        check(with_node(Reads.with_process(Responding), reply)(), threads=1, exactly=True).actions["nodes.finish"] > 0
    )
