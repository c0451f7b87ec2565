"""What a check of external nodes may and may not claim."""

import itertools
import json

import networkx
import pytest

from quorate.checker import Function, Limits, ModelFailed, StopReason, Verdict, check, check_for, simulate, with_node
from quorate.checker.engines.external.activity import Activity
from quorate.checker.engines.external.node_table import NodeTable
from quorate.checker.semantics import System
from quorate.checker.strategies.external import check as amounts
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    LostDisk,
    ModelError,
    Partition,
    Process,
    action,
    cluster,
    durable,
    invariant,
    is_down,
)
from quorate.models.language.external import Packet
from quorate.models.raft import Raft
from quorate.models.raft.external import ExternalRaft
from quorate.models.raft.external_fifo import ExternalFifoRaft

from ..support.external_nodes import BOOTSTRAPS
from ..tiers import thin
from .nodes import ALWAYS_YES, ELECTION, FORGETS, RAFT, RAFT_BUGS, RETURN, Election, Voter, election, function


def full_check(protocol, **options):
    return check_for(protocol, threads=1, **options)


def error_of(protocol, **options):
    with pytest.raises(ModelError) as raised:
        full_check(protocol, **options)
    return raised.value


def test_a_pass_has_a_finished_search_walks_at_larger_bounds_and_assumptions():
    result = full_check(election())
    assert (result.verdict, result.exhaustive, result.engine) == (Verdict.HOLDS, True, "external")
    assert result.parameters == result.coverage.seen == {"voters": 2, "tries": 1, "crashes": 0}
    assert [each.changed for each in result.coverage.also_explored] == [{"crashes": 1}, {"tries": 2}]
    assert result.coverage.widest == {"voters": 2, "tries": 15, "crashes": 14}
    assert result.coverage.walked >= amounts.WALK_STEPS
    assert len(result.assumptions) == 5
    assert "resign" in result.assumptions[-1]
    assert result.warnings == ()


def test_workers_take_the_same_seeded_walks():
    alone, together = (check_for(election(), threads=threads) for threads in (1, 2))
    assert alone
    assert together
    assert (alone.coverage, alone.distinct_states) == (together.coverage, together.distinct_states)


def test_a_counterexample_is_an_ordinary_trace():
    violation = full_check(election(ALWAYS_YES)).violation
    assert (violation.name, violation.length) == ("one_winner", 6)
    assert networkx.is_directed_acyclic_graph(violation.trace.causality())
    assert len(violation.trace.to_networkx()) == 7
    assert {each["type"] for step in violation.trace.steps for each in step["sent"]} == {"Ask", "Answer"}


def test_walks_find_a_bug_beyond_the_searches_unless_the_bound_is_given(monkeypatch):
    monkeypatch.setattr(amounts, "WALK_STEPS", 3000)
    result = full_check(election(FORGETS))
    assert (result.verdict, result.parameters["crashes"]) == (Verdict.VIOLATED, 2)
    assert full_check(election(FORGETS, crashes=1))


def test_exact_bounds_are_kept_and_the_pass_says_so():
    result = check(election(FORGETS), threads=1, exactly=True)
    assert (result.verdict, result.coverage, len(result.warnings)) == (Verdict.HOLDS, None, 1)
    assert check(election(FORGETS, crashes=2), threads=1, exactly=True).verdict is Verdict.VIOLATED


@pytest.mark.parametrize("drop", ["True", "won"])
def test_without_a_key_in_every_reply_nothing_holds_but_bugs_are_found(drop):
    no_key = (RETURN, f'    {drop} and answer.pop("hidden")\n{RETURN}')
    result = full_check(election(no_key))
    assert (result.verdict, result.exhaustive) == (Verdict.INCONCLUSIVE, False)
    assert set(result.properties.values()) == {Verdict.INCONCLUSIVE}
    assert full_check(election(no_key, ALWAYS_YES)).verdict is Verdict.VIOLATED


def test_a_key_that_grows_without_end_is_inconclusive(monkeypatch):
    monkeypatch.setattr(amounts, "FIRST_STATES", 100)
    result = full_check(election(('"hidden": vote', '"hidden": [vote, len(history)]')))
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.STATES)


def test_unfinished_walks_are_no_pass(monkeypatch):
    monkeypatch.setattr(amounts, "WALK_STEPS", 10**12)

    calls = itertools.count()

    def interrupt_after_the_search(statistics):
        if next(calls) > 40:
            raise KeyboardInterrupt

    monkeypatch.setattr("quorate.checker.strategies.external.jobs.REPORT_SECONDS", 0)
    result = full_check(election(), progress=interrupt_after_the_search)
    assert (result.verdict, result.interrupted) == (Verdict.INCONCLUSIVE, True)


@pytest.mark.parametrize("edit", [("history[1:]", "[]"), ('won or each["body"]["yes"]', "False")])
def test_a_node_that_makes_no_progress_does_not_pass(edit):
    assert full_check(election(edit)).verdict is Verdict.INCONCLUSIVE


@pytest.mark.parametrize("limits", [Limits(states=2), Limits(depth=2)])
def test_a_limit_is_inconclusive(limits):
    assert check(election(), limits=limits, threads=1, exactly=True).verdict is Verdict.INCONCLUSIVE


def test_an_incomplete_key_shows_two_histories_with_different_replies():
    incomplete = ('"hidden": vote', '"hidden": 0')
    error = error_of(election(incomplete))
    assert error.code == "incomplete-key"
    one, other = map(json.loads, error.because.splitlines()[1:])
    assert one[-1] == other[-1]
    reply = function(ELECTION, incomplete)
    assert reply(one[:-1])["fields"] == reply(other[:-1])["fields"]
    assert reply(one) != reply(other)


def test_a_key_that_hides_a_bug_is_no_pass():
    # A crash changes nothing that the key shows, so the tables take it for a step without effect.
    unnoticed = [
        ("            pass", "            crashed = True"),
        ("    for each in history", "    crashed = False\n    for each in history"),
        ('vote == each["from"]}', 'crashed or vote == each["from"]}'),
    ]
    assert error_of(election(*unnoticed)).code == "incomplete-key"


def test_a_nondeterministic_node_is_an_error():
    counting = ("import json, sys", "import itertools; calls = itertools.count()")
    drops = (RETURN, f'    answer["sent"] = sent if next(calls) % 7 else []\n{RETURN}')
    assert error_of(election(counting, drops)).code == "nondeterministic-node"


def test_an_exception_is_a_violation_with_its_traceback():
    violation = full_check(election(("            pass", "            1 / 0"))).violation
    assert (violation.kind, violation.length, violation.takes) == ("assertion", 1, {"crashes": 1})
    assert "ZeroDivisionError" in json.loads(violation.trace.export("json"))["why"][0]["expression"]


def test_all_violations_are_reported_on_request():
    result = full_check(election(ALWAYS_YES, ("            pass", "            1 / 0")), go_on=True)
    assert {each.name for each in result.violations} == {"one_winner", "assertion"}


def test_a_node_gets_an_optional_input_only_if_it_opts_in():
    resigns = ('elif kind == "crash":\n            pass', 'elif kind == "resign":\n            vote = None')
    opts_in = (RETURN, f'    answer["inputs"] = ["resign"]; answer["fields"]["resigned"] = False\n{RETURN}')
    assert full_check(election(resigns))
    assert full_check(election(resigns, opts_in)).verdict is Verdict.VIOLATED


def test_steps_can_be_left_out_and_states_searched_for():
    assert full_check(election(FORGETS), without=["crash"])
    assert full_check(election(), never="any(voter.won for voter in self.voters)").violation.length == 3
    assert error_of(election(), without=["typo"]).code == "unknown-step"
    assert error_of(election(), properties=["typo"]).code == "unknown-property"


def test_simulation_is_never_a_pass():
    result = simulate(election(), walks=20, threads=1)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.WALKS)
    assert result.generated_states > 20
    assert simulate(election(FORGETS), walks=200, wider=True, threads=1).verdict is Verdict.VIOLATED


COUNTS_ANSWERS = [
    ("    for each in history", "    answers = 0\n    for each in history"),
    (
        'won = won or each["body"]["yes"]',
        'answers = min(answers + 1, 2); won = won or each["body"]["yes"] or answers > 1',
    ),
    ('"hidden": vote', '"hidden": [vote, answers]'),
]


@pytest.mark.parametrize(
    ("network", "verdict"),
    [(Fifo(loses=True), Verdict.HOLDS), (Bag(), Verdict.HOLDS), (Bag(duplicates=2), Verdict.VIOLATED)],
)
def test_only_the_declared_network_repeats_messages(network, verdict):
    assert (
        check(election(*COUNTS_ANSWERS, model=Election.with_network(network)), threads=1, exactly=True).verdict
        is verdict
    )


def resuming_election(slots):
    plain = function(ELECTION)

    def resuming(request):
        first, *inputs = request
        history = [*(slots[first["slot"]] if first["input"] == "resume" else [first]), *inputs]
        slots[first.get("slot", 0)] = history
        return {**plain(history), "resume": True}

    return with_node(Election, resuming)(crashes=1)


def test_jobs_that_take_turns_at_one_function_do_not_resume_each_others_nodes():
    slots = {}
    protocol = resuming_election(slots)
    first, second = (NodeTable(System(protocol).nodes, 2, Activity()) for _ in range(2))
    timeout = '{"input":"timeout"}'
    for node, table in enumerate((first, second)):  # both store a node in the same slot
        table.fetch([(table.starts[node].state, timeout)])
    first.fetch([(first.answers[first.starts[0].state][timeout].state, timeout)])
    assert slots[1][0]["node"] == 0


def test_resumed_slots_give_the_same_search():
    result = check(resuming_election({}), threads=2, exactly=True)
    assert result
    assert result.distinct_states == check(election(crashes=1), threads=1, exactly=True).distinct_states


class WithImplementation(Voter):
    implementation = Function(function(ELECTION, ALWAYS_YES))


class CallsTwice(Voter):
    @action
    def stand(self) -> None:
        self.call("stand")
        self.call("stand")


class AssignsField(Voter):
    @action
    def stand(self) -> None:
        self.won = True


class ReadsMessages(Election):
    @invariant
    def quiet(self) -> bool:
        return len(self.under_way(Packet)) < 100


class Partitioned(Election):
    faults = (Partition(),)


class Divides(Election):
    @invariant
    def divides(self) -> bool:
        return 1 / (1 - sum(voter.won for voter in self.voters)) > 0


class LosesDisks(Election):
    faults = (LostDisk(times="crashes"),)


class StaysDown(Election):
    faults = (Crash(times="crashes", stays_down=True),)

    @invariant
    def one_is_up(self) -> bool:
        return not all(map(is_down, self.voters))


def test_a_lost_disk_empties_the_history_and_a_node_can_stay_down():
    assert check(election(model=LosesDisks, crashes=2), threads=1, exactly=True).violation.name == "one_winner"
    assert check(election(FORGETS, model=StaysDown, crashes=1), threads=1, exactly=True)
    result = check(election(FORGETS, model=StaysDown, crashes=2), go_on=True, threads=1, exactly=True)
    assert [each.name for each in result.violations] == ["one_is_up"]


class Unreported(Voter):
    lost: bool = durable(False)


class Modelled(Process):
    pass


class Mixed(Election):
    servers: Cluster[Modelled] = cluster(1)


def test_the_description_can_name_the_implementation():
    assert full_check(Election.with_process(WithImplementation)()).verdict is Verdict.VIOLATED


@pytest.mark.parametrize(
    ("model", "code"),
    [
        (Election.with_process(CallsTwice), "after-call"),
        (Election.with_process(AssignsField), "external-step"),
        (Election.with_process(Unreported), "bad-reply"),
        (ReadsMessages, "external-unsupported"),
        (Partitioned, "external-unsupported"),
        (Mixed, "external-unsupported"),
    ],
)
def test_a_description_that_cannot_be_checked_is_an_error(model, code):
    assert error_of(election(model=model)).code == code


def test_a_property_that_raises_is_an_error_with_a_trace():
    error = error_of(election(model=Divides))
    assert isinstance(error, ModelFailed)
    assert error.trace.length == 3


def test_a_node_is_needed_and_needs_an_external_process():
    assert error_of(Election()).code == "no-node"
    with pytest.raises(ModelError) as raised:
        with_node(Raft, "./node")
    assert raised.value.code == "not-external"


def test_bounds_leave_room_for_what_a_node_starts_with():
    model = with_node(ExternalRaft, function(RAFT, *BOOTSTRAPS))
    result = full_check(model(nodes=2))
    assert (result.verdict, result.parameters["terms"], result.parameters["entries"]) == (Verdict.HOLDS, 2, 3)
    assert error_of(model(entries=1)).code == "no-initial-state"


@thin(sample=1)
@pytest.mark.parametrize("model", [ExternalRaft, ExternalFifoRaft])
def test_the_tutorial_server_holds(model):
    result = full_check(with_node(model, function(RAFT))())
    assert (result.verdict, result.warnings) == (Verdict.HOLDS, ())
    assert set(result.properties.values()) == {Verdict.HOLDS}


@thin(sample=1)
@pytest.mark.parametrize("bug", RAFT_BUGS)
def test_walks_find_each_bug_in_the_tutorial_server(bug):
    result = simulate(with_node(ExternalRaft, function(RAFT, RAFT_BUGS[bug]))(), walks=20_000, wider=True, threads=1)
    assert result.verdict is Verdict.VIOLATED
