"""Adapters and properties that would pass, or call a bug fixed, without checking anything."""

from copy import copy
from typing import Annotated

import pytest

from quorate.checker import Verdict, check, check_for, replay, with_node
from quorate.models.language import (
    Bag,
    Cluster,
    External,
    MessageSet,
    ModelError,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    require,
)
from quorate.models.raft.external import ExternalRaft
from quorate.traces import Replay

from .nodes import ALWAYS_YES, RAFT, RAFT_BUGS, VERSION_1, Election, Voter, election, function
from .test_verdicts import BOOTSTRAPS

ANY_LOG = RAFT_BUGS["votes-for-any-log"]
MUTE = '"sent": server.outbox', '"sent": []'
NO_CRASH = "server.restart()", "pass"
NO_COMMIT = "if 2 * holders > self.size", "if False"
LOYAL = " and is_up_to_date:", " and not self.log and not message['last'][1]:"
CRASH = "            pass"
QUEUES_FOR_EVER = [
    ('self.become("leader")', 'self.become("leader"); self.request("")'),
    ('server.request(each["value"])', "server.votes = [0]"),
]


def raft(*edits):
    return with_node(ExternalRaft, function(RAFT, *edits))


@pytest.mark.parametrize(
    ("edits", "words"),
    [
        ([NO_CRASH], 'the input "crash" never changed a node'),
        ([('server.request(each["value"])', "pass")], 'the input "request" never'),
        ([("server.timeout()", "pass")], 'the input "timeout" never'),
        ([("server.heartbeat()", "pass")], 'the input "heartbeat" never'),
        ([('server.receive(each["from"], each["body"])', "pass")], 'the input "receive" never'),
        (QUEUES_FOR_EVER, "no leader committed a second entry"),
        ([MUTE], "no message was delivered"),
        ([LOYAL], "no leader was elected after a commit"),
        ([*BOOTSTRAPS, NO_COMMIT], "no leader committed an entry"),
    ],
)
def test_a_node_that_omits_something_is_inconclusive(edits, words):
    result = check_for(raft(*edits)(nodes=2), threads=1)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert words in result.reason


@pytest.mark.parametrize("options", [{"without": ["crash"]}, {"properties": ["log_terms"]}])
@pytest.mark.parametrize("edit", [MUTE, NO_COMMIT])
def test_a_selection_does_not_excuse_a_lack_of_progress(edit, options):
    assert check(raft(edit)(nodes=2), threads=1, **options).verdict is Verdict.INCONCLUSIVE


class Strict(Voter):
    idle_inputs = ()


class Unused(Voter):
    optional_inputs = External.optional_inputs

    @action
    def resign(self) -> None:
        require(self.resigned)
        self.call("resign")


def test_at_exact_bounds_only_a_required_effect_decides():
    model = Election.with_process(Strict)
    assert "idle_inputs" in check_for(election(model=model), threads=1).reason
    exact = check(election(model=model, crashes=1), threads=1)
    assert exact.verdict is Verdict.HOLDS
    assert '"crash" never' in exact.warnings[0]
    assert check(raft(NO_CRASH)(nodes=2, crashes=1), threads=1).verdict is Verdict.INCONCLUSIVE


def test_an_input_that_is_never_given_is_inconclusive():
    protocol = election(('{"won"', '{"resigned": False, "won"'), model=Election.with_process(Unused))
    result = check_for(protocol, threads=1)
    assert (result.verdict, result.reason.partition(";")[0]) == (Verdict.INCONCLUSIVE, "voters.resign was never taken")


def test_distinct_values_show_a_misplaced_entry_and_equal_ones_give_a_warning():
    newest = "entries=entries", 'entries=[{**each, "value": self.log[-1]["value"]} for each in entries]'
    found = check(raft(newest)(nodes=2, entries=2), go_on=True, threads=1)
    assert found.properties["log_matching"] is Verdict.VIOLATED
    for edits in (VERSION_1, [('each["value"]', '"x"')]):
        result = check(raft(newest, *edits)(nodes=2, entries=2), threads=1)
        assert result.verdict is Verdict.HOLDS
        assert result.warnings[0].startswith('every request has the value "x"')


class Sized(Voter):
    size: Annotated[int, Range(0, "tries")] = durable(0)


class Small(Election.with_process(Sized)):
    @invariant
    def small(self) -> bool:
        return all(voter.size < 3 for voter in self.voters)

    @invariant
    def bounded(self) -> bool:
        return all(voter.size <= self.tries for voter in self.voters)


def sized(size, name):
    edit = '{"won"', f'{{"size": {size} * (history[-1]["input"] == "crash"), "won"'
    return check(election(edit, model=Small, crashes=1), properties=["one_winner", name], threads=1)


@pytest.mark.parametrize("size", [3, 2**64 - 1])
def test_properties_see_a_step_that_a_field_prunes(size):
    violation = sized(size, "small").violation
    assert (violation.name, violation.length) == ("small", 1)
    assert violation.trace.system.protocol.tries >= size


def test_a_property_of_the_bound_itself_holds_but_a_wrapped_field_is_inconclusive():
    assert sized(3, "bounded").verdict is Verdict.HOLDS
    result = sized(2**32 - 1, "bounded")
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "the field size to 4294967295" in result.reason


@pytest.mark.parametrize(("capacity", "verdict"), [("tries", Verdict.VIOLATED), (1, Verdict.INCONCLUSIVE)])
def test_properties_see_a_step_that_the_network_prunes(capacity, verdict):
    boasts = CRASH, '            won, sent = True, [{"to": me, "body": {"type": "Boast"}}] * 9'
    result = check(election(boasts, model=Election.with_network(Bag(capacity=capacity)), crashes=1), threads=1)
    assert result.verdict is verdict
    assert "one_winner" in result.reason


class Ticking(Voter):
    @action
    def tick(self) -> None:
        self.call("tick")


class TickingLate(Voter):
    @action
    def tick(self) -> None:
        require(self.tries > 2)  # beyond the exhaustive searches
        self.call("tick")


@pytest.mark.parametrize("process", [Ticking, TickingLate])
@pytest.mark.parametrize("ticks", [3, 7, 30])
def test_a_counter_that_the_key_omits_is_an_error(ticks, process):
    counts = "    for each in history", "    ticks = 0\n    for each in history"
    expires = f'"crash":\n{CRASH}', f'"tick":\n            ticks += 1; vote = None if ticks == {ticks} else vote'
    with pytest.raises(ModelError) as raised:
        check_for(election(counts, expires, model=Election.with_process(process)), threads=1)
    assert raised.value.code == "incomplete-key"


def swallowing(voter):
    try:
        return voter.won
    except BaseException:
        return False


@pytest.mark.parametrize(
    "has_won",
    [
        lambda voter: type(voter) is Voter and voter.won,
        lambda voter: vars(voter).get("won", False),
        lambda voter: {**voter.__dict__}.get("won", False),
        lambda voter: any(value is True for value in vars(voter).values()),
        lambda voter: getattr(voter, "won", False),
        lambda voter: copy(voter).won,
        swallowing,
    ],
)
def test_a_property_sees_the_fields_however_it_reads_them(has_won):
    class Reflective(Election):
        @invariant
        def one_winner(self) -> bool:
            return type(self) is not type(protocol) or sum(map(has_won, self.voters)) <= 1

    protocol = election(ALWAYS_YES, model=Reflective)
    assert check(protocol, threads=1).violation.name == "one_winner"


@pytest.fixture(scope="module")
def lost_entry():
    return check(raft(ANY_LOG)(terms=2), properties=["leader_completeness"], threads=1).violation.trace.export("json")


LATER_SEND = "value})\n        self.heartbeat()", "value})"


@pytest.mark.parametrize(
    ("edits", "words"),
    [
        ([ANY_LOG, ("for each in inputs:", "for each in []:")], '"timeout" never'),
        ([ANY_LOG, MUTE], "no message was delivered"),
        ([ANY_LOG, NO_COMMIT], "no leader committed"),
        ([LOYAL], "no leader was elected after a commit"),
        ([ANY_LOG, LATER_SEND], "leader_completeness still fails"),
        ([LATER_SEND], "is now sent later"),
    ],
)
def test_a_trace_is_not_fixed_by_a_node_that_does_less(lost_entry, edits, words):
    replayed = replay(lost_entry, raft(*edits))
    assert replayed.outcome is Replay.STALE
    assert words in replayed.reason


def test_a_trace_outlives_a_change_of_version(lost_entry):
    assert replay(lost_entry, raft(*VERSION_1, ANY_LOG)).outcome is Replay.REPRODUCED
    assert replay(lost_entry, raft(*VERSION_1)).outcome is Replay.FIXED


def test_an_ignored_crash_fixes_nothing_even_without_a_key():
    forgets = RAFT_BUGS["forgets-vote"]
    trace = check(raft(forgets)(crashes=1), threads=1).violation.trace.export("json")
    assert replay(trace, raft(forgets, NO_CRASH, ('"hidden"', '"other"'))).outcome is Replay.STALE


class Unwitnessed(Protocol):
    """`Election` without its witness, which an override would keep."""

    voters: Cluster[Voter] = cluster(2)
    tries: int = 1
    network = MessageSet()

    @invariant
    def one_winner(self) -> bool:
        return sum(voter.won for voter in self.voters) <= 1


def test_a_field_that_never_changes_is_noticed_without_a_witness():
    never_wins = election(ALWAYS_YES, ('"won": won', '"won": False'), model=Unwitnessed)
    trace = check(election(ALWAYS_YES, model=Unwitnessed), threads=1).violation.trace.export("json")
    assert "the field won never changes" in replay(trace, type(never_wins)).reason
    assert "the field won never changed" in check_for(never_wins, threads=1).warnings[0]
