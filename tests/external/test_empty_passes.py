"""Adapters and properties that would pass, or call a bug fixed, without checking anything."""

from typing import Annotated

import pytest

from quorate.checker import Verdict, check, check_for, replay, with_node
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    External,
    MessageSet,
    ModelError,
    Protocol,
    Range,
    action,
    cluster,
    constraint,
    durable,
    fits,
    invariant,
    require,
    search_bound,
)
from quorate.models.raft.external import ExternalRaft
from quorate.traces import Replay

from ..support.external_nodes import BOOTSTRAPS
from ..support.field_reads import SPELLINGS
from ..tiers import thin
from .nodes import ALWAYS_YES, RAFT, RAFT_BUGS, VERSION_1, Election, Voter, election, function

ANY_LOG = RAFT_BUGS["votes-for-any-log"]
MUTE = '"sent": server.outbox', '"sent": []'
NO_CRASH = "server.restart()", "pass"
NO_COMMIT = "if 2 * holders > self.size", "if False"
LOYAL = " and is_up_to_date:", " and not self.log and not message['last'][1]:"
CRASH = "            pass"
QUEUES_FOR_EVER = [
    ('self.become("leader")', 'self.become("leader"); self.request("")'),
    ('server.request(event["value"])', "server.heartbeat()"),
]
ONLY_NOTES = 'server.request(event["value"])', "server.noted = True"
WHOLE_OBJECT = "[server.role, server.votes, server.next_index, server.match_index]", "vars(server)"


def raft(*edits):
    return with_node(ExternalRaft, function(RAFT, *edits))


@thin(sample=4)
@pytest.mark.parametrize(
    ("edits", "words"),
    [
        ([NO_CRASH], 'the input "crash" never changed a node'),
        ([('server.request(event["value"])', "pass")], 'the input "request" never'),
        ([("server.timeout()", "pass")], 'the input "timeout" never'),
        ([("server.heartbeat()", "pass")], 'the input "heartbeat" never'),
        ([('server.receive(event["from"], event["body"])', "pass")], 'the input "receive" never'),
        (QUEUES_FOR_EVER, "no leader committed a second entry"),
        ([ONLY_NOTES, WHOLE_OBJECT], 'the input "request" never'),
        ([NO_CRASH, WHOLE_OBJECT], 'the input "crash" never'),
        ([MUTE], "no message was delivered"),
        ([LOYAL], "no leader was elected after a commit"),
        ([*BOOTSTRAPS, NO_COMMIT], "no leader committed an entry"),
    ],
)
def test_a_node_that_omits_something_is_inconclusive(edits, words):
    result = check_for(raft(*edits)(nodes=2), threads=1)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert words in result.reason


@thin(sample=2)
@pytest.mark.parametrize("options", [{"without": ["crash"]}, {"properties": ["log_terms"]}])
@pytest.mark.parametrize("edit", [MUTE, NO_COMMIT])
def test_a_selection_does_not_excuse_a_lack_of_progress(edit, options):
    assert check(raft(edit)(nodes=2), threads=1, exactly=True, **options).verdict is Verdict.INCONCLUSIVE


class Strict(Voter):
    idle_inputs = ()


class Unused(Voter):
    optional_inputs = External.optional_inputs

    @action
    def resign(self) -> None:
        require(self.resigned)
        self.call("resign")


class Demanding(Strict):
    required_effects = {"crash": "forget something"}  # noqa: RUF012


def test_an_idle_input_is_a_warning_unless_its_effect_is_required():
    model = Election.with_process(Strict)
    for result in (
        check_for(election(model=model), threads=1),
        check(election(model=model, crashes=1), threads=1, exactly=True),
    ):
        assert result.verdict is Verdict.HOLDS
        assert '"crash" never' in result.warnings[0]
    assert "forget something" in check_for(election(model=Election.with_process(Demanding)), threads=1).reason
    assert check(raft(NO_CRASH)(nodes=2, crashes=1), threads=1, exactly=True).verdict is Verdict.INCONCLUSIVE


class Needed(Unused):
    required_effects = {"resign": "give up"}  # noqa: RUF012


@pytest.mark.parametrize(("process", "verdict"), [(Unused, Verdict.HOLDS), (Needed, Verdict.INCONCLUSIVE)])
def test_an_input_that_is_never_given_is_reported(process, verdict):
    protocol = election(('{"won"', '{"resigned": False, "won"'), model=Election.with_process(process))
    result = check_for(protocol, threads=1)
    assert result.verdict is verdict
    assert any(each.startswith("voters.resign was never taken") for each in (result.reason, *result.warnings))


class Mixed(Protocol):
    """Two classes, of which only one has state to lose."""

    voters: Cluster[Voter] = cluster(1)
    others: Cluster[Demanding] = cluster(1)
    tries: int = search_bound(1)
    network = MessageSet()
    faults = (Crash(times=1),)

    @invariant
    def anything(self) -> bool:
        return all(each.tries <= self.tries for each in self.voters)


@pytest.mark.parametrize(("forgets", "verdict"), [(0, Verdict.INCONCLUSIVE), (1, Verdict.HOLDS)])
def test_each_class_needs_its_own_effects(forgets, verdict):
    """The crash changes only `hidden`, and a later vote shows it."""
    result = check(
        election((CRASH, f"            vote = None if me == {forgets} else vote"), model=Mixed), threads=1, exactly=True
    )
    assert result.verdict is verdict
    assert ('"crash" of Demanding never' in result.reason) == (verdict is Verdict.INCONCLUSIVE)


@pytest.mark.parametrize(("capacity", "is_pruned"), [(2, True), (3, False)])
def test_an_effect_counts_only_in_a_step_that_the_search_takes(capacity, is_pruned):
    floods = CRASH, '            sent = [{"to": me, "body": {"type": "Hello"}}] * 3'
    model = Election.with_process(Strict).with_network(Bag(capacity=capacity))
    warnings = check(election(floods, model=model, crashes=1), threads=1, exactly=True).warnings
    assert any("every crash with an effect is pruned" in each for each in warnings) == is_pruned


def test_a_request_after_a_crash_has_a_new_value():
    stays_leader = (
        'self.become("follower")\n\n    def become',
        'self.become(getattr(self, "role", "follower"))\n\n    def become',
    )
    early = (
        "value})\n        self.heartbeat()",
        "value})\n        self.heartbeat(); [each.update(unsynced=True) for each in self.outbox]",
    )
    wary = "index <= self.match_index[sender]:", "index <= self.match_index[sender] or index > len(self.log):"
    result = check(
        raft(stays_leader, early, wary)(nodes=2, crashes=1), properties=["log_matching"], threads=1, exactly=True
    )
    assert result.violation.name == "log_matching"


def test_distinct_values_show_a_misplaced_entry_and_equal_ones_give_a_warning():
    newest = "entries=entries", 'entries=[{**each, "value": self.log[-1]["value"]} for each in entries]'
    found = check(raft(newest)(nodes=2, entries=2), go_on=True, threads=1, exactly=True)
    assert found.properties["log_matching"] is Verdict.VIOLATED
    for edits in (VERSION_1, [('event["value"]', '"x"')]):
        result = check(raft(newest, *edits)(nodes=2, entries=2), threads=1, exactly=True)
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


class SmallForTheSearch(Small):
    tries: int = search_bound(1)


def sized(size, name, model=Small):
    edit = '{"won"', f'{{"size": {size} * (history[-1]["input"] == "crash"), "won"'
    return check(election(edit, model=model, crashes=1), properties=["one_winner", name], threads=1, exactly=True)


@pytest.mark.parametrize("size", [3, 2**64 - 1])
def test_properties_see_a_step_that_a_field_prunes(size):
    violation = sized(size, "small").violation
    assert (violation.name, violation.length) == ("small", 1)
    assert violation.trace.system.protocol.tries >= size


class Tied(Small):
    room: int = 1
    network = Bag(capacity="room")

    @fits
    def suits(self) -> bool:
        return self.tries <= self.room


def test_a_tied_bound_rises_too_for_the_trace_of_a_pruned_step():
    edit = '{"won"', '{"size": 3 * (history[-1]["input"] == "crash"), "won"'
    result = check(election(edit, model=Tied, crashes=1), properties=["one_winner", "small"], exactly=True, threads=1)
    assert result.violation.trace.system.protocol.room >= 3


def test_a_property_of_a_search_bound_holds_but_a_wrapped_field_is_inconclusive():
    assert sized(3, "bounded", SmallForTheSearch).verdict is Verdict.HOLDS
    assert [run.name for run in sized(3, "bounded").open_runs] == ["bounded"]
    result = sized(2**32 - 1, "bounded")
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "the field size to 4294967295" in result.reason


@pytest.mark.parametrize(("capacity", "verdict"), [("tries", Verdict.VIOLATED), (1, Verdict.INCONCLUSIVE)])
def test_properties_see_a_step_that_the_network_prunes(capacity, verdict):
    boasts = CRASH, '            won, sent = True, [{"to": me, "body": {"type": "Boast"}}] * 9'
    result = check(
        election(boasts, model=Election.with_network(Bag(capacity=capacity)), crashes=1), threads=1, exactly=True
    )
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


READS_OF_WON = {
    "type": lambda voter, _: type(voter) is Voter and voter.won,
    "any-value": lambda voter, _: any(value is True for value in vars(voter).values()),
    **SPELLINGS,
}


@pytest.mark.parametrize("spelling", READS_OF_WON)
def test_a_property_sees_the_fields_however_it_reads_them(spelling):
    def has_won(voter):
        return READS_OF_WON[spelling](voter, "won")

    class Reflective(Election):
        @invariant
        def one_winner(self) -> bool:
            return type(self) is not type(protocol) or sum(map(has_won, self.voters)) <= 1

    protocol = election(ALWAYS_YES, model=Reflective)
    assert check(protocol, threads=1, exactly=True).violation.name == "one_winner"


class PlainDefault(Voter):
    won = False


def test_a_plain_value_in_the_class_does_not_hide_a_field():
    protocol = election(ALWAYS_YES, model=Unwitnessed.with_process(PlainDefault))
    assert check(protocol, threads=1, exactly=True).violation.name == "one_winner"


def test_a_property_that_the_memo_misjudges_is_an_error():
    class Peeking(Unwitnessed):
        @invariant
        def one_winner(self) -> bool:
            return sum(dict.get(vars(voter), "won", False) for voter in self.voters) <= 1

    with pytest.raises(ModelError, match="impure-property"):
        check(election(ALWAYS_YES, model=Peeking), threads=1, exactly=True)


def test_a_property_that_raises_only_without_the_memo_is_an_error():
    class Peeking(Unwitnessed):
        @invariant
        def one_winner(self) -> bool:
            return all(1 // dict.get(vars(voter), "won", True) for voter in self.voters)

    with pytest.raises(ModelError, match="impure-property"):
        check(election(ALWAYS_YES, model=Peeking), threads=1, exactly=True)


@pytest.fixture(scope="module")
def lost_entry():
    return check(
        raft(ANY_LOG)(terms=2), properties=["leader_completeness"], threads=1, exactly=True
    ).violation.trace.export("json")


LATER_SEND = "value})\n        self.heartbeat()", "value})"


@thin("edits[01]-*")
@pytest.mark.parametrize(
    ("edits", "words"),
    [
        ([ANY_LOG, ("for event in inputs:", "for event in []:")], '"timeout" never'),
        ([ANY_LOG, MUTE], "no message was delivered"),
        ([ANY_LOG, NO_COMMIT], "no leader committed"),
        ([LOYAL], "no leader was elected after a commit"),
    ],
)
def test_a_trace_is_not_fixed_by_a_node_that_does_less(lost_entry, edits, words):
    replayed = replay(lost_entry, raft(*edits))
    assert replayed.outcome is Replay.STALE
    assert words in replayed.reason


TWO_TIMEOUTS = [
    ("self.commit = 0\n", "self.commit, self.waited = 0, False\n"),
    ("server.timeout()", "server.waited = not server.waited; server.waited or server.timeout()"),
    ("[server.role,", "[server.waited, server.role,"),
]


@thin(sample=1)
@pytest.mark.parametrize("edits", [[LATER_SEND], TWO_TIMEOUTS], ids=["later send", "two timeouts"])
def test_a_change_that_only_shifts_the_steps_is_no_fix(lost_entry, edits):
    replayed = replay(lost_entry, raft(ANY_LOG, *edits))
    assert (replayed.outcome, replayed.has_detours) == (Replay.REPRODUCED, True)
    assert replay(lost_entry, raft(*edits)).outcome is Replay.FIXED


@pytest.mark.slow
def test_a_trace_outlives_a_change_of_version(lost_entry):
    assert replay(lost_entry, raft(*VERSION_1, ANY_LOG)).outcome is Replay.REPRODUCED
    assert replay(lost_entry, raft(*VERSION_1)).outcome is Replay.FIXED


def test_an_ignored_crash_fixes_nothing_even_without_a_key():
    forgets = RAFT_BUGS["forgets-vote"]
    trace = check(raft(forgets)(crashes=1), threads=1, exactly=True).violation.trace.export("json")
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
    trace = check(election(ALWAYS_YES, model=Unwitnessed), threads=1, exactly=True).violation.trace.export("json")
    assert "the field won never changes" in replay(trace, type(never_wins)).reason
    assert "the field won never changed" in check_for(never_wins, threads=1).warnings[0]


class Watched(Voter):
    cheated: bool = durable(False)


def test_a_field_that_only_the_bug_sets_is_a_warning():
    model = Election.with_process(Watched)
    reports = '{"won"', '{"cheated": False, "won"'
    cheats = '{"won"', '{"cheated": any(each.get("from", vote) != vote for each in history), "won"'
    trace = check(election(ALWAYS_YES, cheats, model=model), threads=1, exactly=True).violation.trace.export("json")
    replayed = replay(trace, type(election(reports, model=model)))
    assert (replayed.outcome, replayed.warnings) == (Replay.FIXED, ("the field cheated never changes",))


def test_nodes_that_start_outside_a_constraint_show_no_fix():
    class Decided(Election):
        @constraint
        def has_winner(self) -> bool:
            return any(voter.won for voter in self.voters)

    trace = check(election(ALWAYS_YES), threads=1, exactly=True).violation.trace
    replayed = replay(trace, type(election(model=Decided)))
    assert replayed.outcome is Replay.STALE
    assert "the nodes start in a state" in replayed.reason
