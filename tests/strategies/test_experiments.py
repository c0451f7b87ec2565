"""A failure at changed bounds is dismissed only after an experiment has removed it."""

import math
from textwrap import indent

import pytest

from quorate.checker import ModelFailed, check_for
from quorate.checker.core.run_kinds import SearchNetwork
from quorate.checker.core.runs import Search
from quorate.checker.reduction import resends
from quorate.checker.semantics import Kind
from quorate.checker.semantics.recovery import search
from quorate.checker.strategies.bounds import failures, remainders
from quorate.checker.strategies.perform import perform
from quorate.checker.strategies.recovery import schedule

from ..codegen.lower.harness import load
from ..fuzz.verdicts.work import counted_work
from ..tiers import thin
from .plans import query_of

HEAD = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
"""

JURY = """
class Juror(Process):
    verdict: bool | None = durable(None)

    @action
    def decide(self, is_guilty: bool) -> None:
        require(self.verdict is None)
        self.verdict = is_guilty

class Model(Protocol):
    jurors: Cluster[Juror] = cluster(3)
    is_closed: bool = shared(False)
    hangs: Annotated[int, Range(0, 0)] = shared(0)

    @action
    def close(self) -> None:
        require(all(juror.verdict is not None for juror in self.jurors))
        verdicts = [juror.verdict for juror in self.jurors]
        is_tie = 2 * sum(verdict is True for verdict in verdicts) == len(verdicts)
        self.is_closed = True
{close}

    @invariant
    def is_sound(self) -> bool:
        return {claim}
"""


def judge(folder, close, claim="True", jurors=4):
    model = load(folder, HEAD + JURY.format(close=indent(close, 8 * " "), claim=claim)).Model
    with counted_work(), pytest.MonkeyPatch.context() as patch:
        patch.setattr(remainders, "WALKS_PER_SEARCH", 4)
        return perform(query_of(model()), Search({"jurors": jurors}, ""), math.inf)


PAST_THE_END = "if is_tie:\n    require(verdicts[len(verdicts)] is None)"


@pytest.mark.parametrize("jurors", [2, 4])
@pytest.mark.parametrize(
    "close",
    [
        PAST_THE_END,
        "require(not is_tie or verdicts[len(verdicts)] is None)",
        "self.is_closed = verdicts[len(verdicts)] is None if is_tie else verdicts[0] is None",
        "if is_tie:\n    require(1 // (len(verdicts) - len(self.jurors)) == 0)",
        "if is_tie:\n    if len(verdicts) > 0:\n        raise ValueError('hung')",
    ],
)
def test_an_error_counts_if_the_size_only_opened_its_branch(close, jurors, tmp_path):
    with pytest.raises(ModelFailed, match=f"jurors={jurors}"):
        judge(tmp_path, close, jurors=jurors)


def test_so_does_an_assertion(tmp_path):
    assert judge(tmp_path, "if is_tie:\n    assert len(verdicts) == 0").result.violation.name == "assertion"


def test_so_does_an_error_in_a_property(tmp_path):
    claim = "2 * sum(j.verdict is True for j in self.jurors) != len(self.jurors) or (True,)[len(self.jurors)]"
    with pytest.raises(ModelFailed):
        judge(tmp_path, "pass", claim)


@pytest.mark.parametrize("close", ["require((1, 1, 1, 1)[len(verdicts)] == 1)", "assert len(verdicts) == 3"])
def test_the_size_is_to_blame_if_the_operation_succeeds_at_the_declared_one(close, tmp_path):
    warning = judge(tmp_path, close).invalid
    assert ("@fits" in warning, "The trace" in warning) == (True, False)


def test_an_undecided_experiment_shows_the_trace(tmp_path, monkeypatch):
    monkeypatch.setattr(failures, "STEPS_AT_DECLARED_BOUNDS", 1)
    outcome = judge(tmp_path, PAST_THE_END)
    assert outcome.result is None
    assert "IndexError" in outcome.invalid.run.finding
    assert outcome.invalid.run.trace.moments[5].step.name == "close"


def test_an_overflow_counts_if_the_value_would_violate_a_property(tmp_path):
    close = "if is_tie:\n    self.hangs = 1"
    assert "becomes 1" in judge(tmp_path, close).invalid
    with pytest.raises(ModelFailed) as raised:
        judge(tmp_path, close, claim="self.hangs == 0")
    assert "is_sound is then violated" in raised.value.because


ECHO = """
@message
class Ask:
    pass

@message
class Tick:
    pass

class Clock(Process):
    is_due: bool = durable(False)
    beats: Annotated[int, Range(0, 3)] = durable(0)
{clock}

class Counter(Process):
    ticks: Annotated[int, Range(0, 3)] = durable(0)
    has_asked: bool = durable(False)

    @action
    def ask(self) -> None:
        require({may_ask})
        self.has_asked = True
        self.broadcast(Ask(), to=Clock)

    @receive
    def on_tick(self, m: Tick) -> None:
        self.ticks = min(3, self.ticks + 1)

class Model(Protocol):
    clocks: Cluster[Clock] = cluster(1)
    counters: Cluster[Counter] = cluster(1)
    network = {network}

    @invariant
    def is_low(self) -> bool:
        return all(counter.ticks < 3 for counter in self.counters)
"""

TICK = "    self.broadcast(Tick(), to=Counter)\n"
IGNORES = "@receive\ndef on_ask(self, m: Ask) -> None:\n    pass\n"
REPLIES = "@receive\ndef on_ask(self, m: Ask) -> None:\n" + TICK
CLOCKS = {
    "action": IGNORES + "@action\ndef tick(self) -> None:\n" + TICK,
    "reply": REPLIES,
    "counted": IGNORES + "@action\ndef tick(self) -> None:\n    self.beats = min(3, self.beats + 1)\n" + TICK,
    "after a timeout": IGNORES
    + "@action\ndef expire(self) -> None:\n    self.is_due = True\n"
    + "@action\ndef tick(self) -> None:\n    require(self.is_due)\n    self.is_due = False\n"
    + TICK,
}


def search_echo(folder, clock, network, may_ask="self.ticks < 4"):
    model = load(folder, HEAD + ECHO.format(clock=indent(clock, "    "), network=network, may_ask=may_ask)).Model
    with counted_work():
        return perform(
            query_of(model()), Search({"clocks": 1, "counters": 1}, "", network=SearchNetwork.UNBOUNDED), math.inf
        )


@pytest.mark.parametrize("network", ["Bag()", "Bag(copies=1, capacity=1)"])
@pytest.mark.parametrize("clock", CLOCKS)
def test_a_resend_takes_the_place_of_a_duplicate(clock, network, tmp_path):
    trace = search_echo(tmp_path, CLOCKS[clock], network).result.violation.trace
    assert Kind.DUPLICATE not in [moment.step.kind for moment in trace.moments]


def test_the_search_for_resends_counts_as_work(tmp_path, monkeypatch):
    charged = []
    monkeypatch.setattr(resends, "charge", charged.append)
    search_echo(tmp_path, CLOCKS["action"], "Bag()")
    assert sum(charged) > 0


def test_a_message_that_is_sent_once_still_needs_a_duplicate(tmp_path):
    outcome = search_echo(tmp_path, REPLIES, "Bag()", may_ask="not self.has_asked")
    assert (outcome.result, outcome.unconfirmed.violated) == (None, "is_low")


PAIR = """
class Peer(Process):
    term: Annotated[int, Range(0, "terms")] = durable(0)
    tries: Annotated[int, Range(0, 2)] = durable(0)
    leads: bool = durable(False)

    @action
    def advance(self) -> None:
        self.term += 1
        self.leads = False
{advance}

    @action
    def lead(self) -> None:
        require(not self.leads and {may_lead})
        self.leads = True
{lead}

class Model(Protocol):
    peers: Cluster[Peer] = cluster({peers})
    terms: int = 1

    @recovery_goal()
    def has_leader(self) -> bool:
{goal}
"""

ANY_LEADS = "return any(peer.leads for peer in self.peers)"


def check_goal(folder, goal=ANY_LEADS, advance="pass", lead="pass", may_lead="self.term >= 0", peers=2):
    goal, advance, lead = (indent(code, 8 * " ") for code in (goal, advance, lead))
    source = PAIR.format(goal=goal, advance=advance, lead=lead, may_lead=may_lead, peers=peers)
    with counted_work(), pytest.MonkeyPatch.context() as patch:
        patch.setattr(schedule, "WALKS", schedule.WALKS[:1])
        patch.setattr(schedule, "RAISES", (1,))
        return check_for(load(folder, HEAD + source).Model(), properties=["has_leader"], threads=1)


@thin(sample=2)
@pytest.mark.parametrize(
    "parts",
    [
        {"goal": "left, right = self.peers\nreturn left.leads or right.leads"},
        {"goal": "return any(peer.leads and (1, 1)[rank(peer.id)] == 1 for peer in self.peers)"},
        {"goal": "left, right = (vars(peer) for peer in self.peers)\nreturn left['leads'] or right['leads']"},
        {"lead": "require(only(self.peers) != self.id)"},
    ],
    ids=["unpacked", "by rank", "not compiled", "in a step"],
)
def test_a_goal_that_fails_at_another_size_is_an_open_run(parts, tmp_path):
    result = check_goal(tmp_path, **parts)
    (warning,) = [warning for warning in result.warnings if warning.startswith("skipped these bounds")]
    assert (result.verdict, result.recovery[0].parameters["peers"], "peers=3" in warning) == ("inconclusive", 2, True)
    assert warning.run.trace.system.protocol.parameters["peers"] == 3


def test_an_error_in_a_goal_counts_if_it_reads_the_run(tmp_path):
    with pytest.raises(ModelFailed, match="peers=3"):
        check_goal(tmp_path, "return (False, True, True)[sum(peer.leads for peer in self.peers)]")


COUNTS_TRIES = {"advance": "self.tries += 1", "peers": 1}


def test_a_state_is_stuck_if_a_wider_range_does_not_help(tmp_path):
    result = check_goal(tmp_path, may_lead="self.term < 2", **COUNTS_TRIES)
    assert (result.violation.name, result.parameters["terms"]) == ("has_leader", 2)


def test_bounds_are_skipped_if_it_does(tmp_path):
    result = check_goal(tmp_path, may_lead="self.term != 2", **COUNTS_TRIES)
    assert (result.verdict, result.recovery[0].parameters["terms"]) == ("inconclusive", 1)
    assert "would exceed a literal range" in result.reason


def test_and_with_the_trace_if_that_is_undecided(tmp_path, monkeypatch):
    def give_up(self, start, effort):
        if self.system.system.moves.slack:
            raise search.Undecided
        return can_recover(self, start, effort)

    can_recover = search.RecoverySearch.can_recover
    monkeypatch.setattr(search.RecoverySearch, "can_recover", give_up)
    result = check_goal(tmp_path, may_lead="self.term < 2", **COUNTS_TRIES)
    assert (result.verdict, result.recovery[0].parameters["terms"]) == ("inconclusive", 1)
    assert [moment.step.name for moment in result.unconfirmed.moments[1:]] == ["advance", "advance"]
