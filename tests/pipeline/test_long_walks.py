"""A broken rule is followed to its harm, and a pass has to reach the code that a candidate change adds."""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.core import Limits, ModelFailed, Stop, StopReason
from quorate.checker.core.focus import Focus, WalkStyle
from quorate.checker.core.runs import Outcome
from quorate.checker.frontend import compile_model
from quorate.checker.reporting import brief, text
from quorate.checker.strategies.changes import Change
from quorate.models.language import (
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    design_rule,
    durable,
    invariant,
    require,
    shared,
    vacuous_unless,
)
from quorate.models.language.diagnostics import Code, select_warnings
from quorate.models.raft import AppendReply, Raft, Role, Server

from ..strategies.plans import at_most_walks, intercept, keep_only, perform_only
from ..support.walks import walk
from ..tiers import thin


@pytest.fixture
def with_long_walks(monkeypatch):
    """Explore only the given bounds, so that whatever lies higher is left to the long walks."""
    keep_only(monkeypatch, lambda run: run.purpose == "wider bounds" and run.seed == 0, walks_far=True)
    at_most_walks(monkeypatch, 4096)


class Ticker(Process):
    ticks: Annotated[int, Range(0, "most")] = durable(0)
    rings: bool = durable(False)

    @action
    def tick(self) -> None:
        self.ticks += 1


class Clock(Protocol):
    tickers: Cluster[Ticker] = cluster(1)
    most: int = 1

    @invariant
    def is_quiet(self) -> bool:
        return not any(each.rings for each in self.tickers)


class RingsLate(Ticker):
    @action
    def ring(self) -> None:
        require(self.ticks >= 9)
        self.rings = True


class RestsLate(Ticker):
    @action
    def rest(self) -> None:
        require(self.ticks >= 9)
        self.ticks = 0


class NeverRests(Ticker):
    @action
    def rest(self) -> None:
        require(self.rings)
        self.ticks = 0


class Branches(Ticker):
    def tick(self) -> None:
        if self.rings:
            self.ticks = 0
        if self.ticks == 9:
            self.ticks = 1
        if self.ticks < 0:
            require(False)
        super().tick()


def idle_steps(result):
    return [each.subject for each in select_warnings(result.warnings, Code.UNTAKEN_STEP)]


def change_of(protocol):
    return Change(compile_model(protocol), protocol)


def test_a_change_is_what_the_unchanged_protocol_lacks():
    assert change_of(Clock.with_process(RingsLate)()).added_steps == ["tickers.ring"]
    overriding = change_of(Clock.with_process(Branches)())
    arms = {(each.condition, each.holds) for each in overriding.branches}
    assert (overriding.added_steps, len(arms), ("self.ticks < 0", True) in arms) == ([], 5, False)
    assert change_of(Clock()).focus() == Focus()


def test_walks_favour_changed_steps_and_those_that_enable_a_missing_one():
    change = change_of(Clock.with_process(RingsLate)())
    assert change.focus().titles == {"tickers.ring"}
    assert change.focus(["tickers.ring"]).titles == {"tickers.ring", "tickers.tick"}


@pytest.mark.parametrize(
    ("changed", "verdict"), [(RingsLate, "violated"), (RestsLate, "holds"), (NeverRests, "inconclusive")]
)
def test_a_pass_takes_each_added_action(with_long_walks, changed, verdict):
    result = check_for(Clock.with_process(changed)())
    assert result.verdict == verdict
    assert ("tickers.rest" in result.reason) == (changed is NeverRests)
    assert changed is NeverRests or not idle_steps(result)


def test_a_budget_that_cuts_the_walks_short_does_not_excuse_an_untaken_action(with_long_walks, monkeypatch):
    late = Stop("the time budget ran out", StopReason.TIME)
    intercept(monkeypatch, lambda run, do: do() if getattr(run, "is_initial", False) else Outcome(run, stop=late))
    result = check_for(Clock.with_process(NeverRests)(), 5.0)
    assert (result.verdict, "required searches" in result.reason) == ("inconclusive", True)
    assert result.actions["tickers.rest"] == 0


class Stalled(Protocol):
    count: Annotated[int, Range(0, 9)] = shared(0)

    @action
    def add(self) -> None:
        self.count = (self.count + 1) % 10

    @invariant
    def is_safe(self) -> bool:
        return self.count >= 0

    def is_done(self) -> bool:
        return self.count > 9

    @invariant
    @design_rule
    @vacuous_unless(is_done, required=True)
    def ends_well(self) -> bool:
        return True


class StalledAndFailing(Stalled):
    @invariant
    @design_rule
    @vacuous_unless(Stalled.is_done, required=True)
    def ends_well(self) -> bool:
        return (True, True)[self.count]


@pytest.mark.parametrize(("model", "states"), [(Stalled, 3), (StalledAndFailing, 100)])
def test_a_waived_rule_whose_witness_stays_undecided_gives_a_warning(model, states, monkeypatch):
    monkeypatch.setattr("quorate.checker.pipeline.reviews.progress.MAX_STATES", states)
    result = check(model(), waive=["ends_well"], engine="reference", exactly=True)
    [warning] = [each for each in result.warnings if "progress" in each]
    assert (result.verdict, "ends_well" in warning) == ("holds", True)


def test_fixed_bounds_only_warn_about_an_added_action():
    result = check(Clock.with_process(RestsLate)(most=2), engine="reference", exactly=True)
    assert (result.verdict, idle_steps(result)) == ("holds", ["tickers.rest"])


def test_only_an_unreachable_branch_gets_a_warning_with_its_line(with_long_walks):
    result = check_for(Clock.with_process(Branches)())
    [warning] = [each for each in result.warnings if "branch" in each]
    assert result.verdict == "holds"
    assert warning.endswith(f"test_long_walks.py:{Branches.tick.__code__.co_firstlineno + 1}")


class Drifts(Protocol):
    most: int = 2
    count: Annotated[int, Range(0, "most")] = shared(0)

    @action
    def add(self) -> None:
        self.count += 1

    @design_rule
    @invariant
    def stays_low(self) -> bool:
        return self.count < 2

    @invariant
    def is_safe(self) -> bool:
        return self.count >= 0


class Harms(Drifts):
    """The harm lies far above the bounds that the required searches reach."""

    def is_safe(self) -> bool:
        return self.count < 11


class Raises(Drifts):
    @action
    def look_up(self) -> None:
        require((True, True)[self.count])


class RaisesAndHarms(Raises):
    def is_safe(self) -> bool:
        return self.count < 5


def reports(result):
    return brief.report(result, str), text.report(result)


def test_the_harm_is_reported_before_the_rule_and_no_waiver_is_suggested(with_long_walks):
    result = check_for(Harms())
    assert [each.name for each in result.violations] == ["is_safe", "stays_low"]
    assert (result.parameters["most"], result.violation.length) == (11, 11)
    assert not any("--waive" in each for each in reports(result))


def test_a_waived_rule_still_leads_to_its_harm(with_long_walks):
    assert [each.name for each in check_for(Harms(), waive=["stays_low"]).violations] == ["is_safe"]


def test_a_waiver_is_suggested_only_after_the_required_runs(with_long_walks):
    result = check_for(Drifts())
    assert all("--waive stays_low" in each and "most=" in each for each in reports(result))
    short = replace(result.guarantees, coverage=replace(result.guarantees.coverage, minimum_met=False))
    assert not any("--waive" in each for each in reports(replace(result, guarantees=short)))


def test_fixed_bounds_suggest_no_waiver():
    assert not any("--waive" in each for each in reports(check(Drifts(), engine="reference", exactly=True)))


@pytest.mark.parametrize(("model", "names"), [(Raises, ["stays_low"]), (RaisesAndHarms, ["is_safe", "stays_low"])])
def test_an_error_after_a_broken_rule_hides_no_violation(with_long_walks, model, names):
    result = check_for(model())
    assert [each.name for each in result.violations] == names
    assert any("IndexError" in each for each in result.warnings)
    assert not any("--waive" in each for each in reports(result))


def test_an_error_names_the_unchecked_rule_that_broke_before_it():
    with pytest.raises(ModelFailed, match=r"IndexError.*stays_low was violated at step 2"):
        check(Raises(), waive=["stays_low"], engine="reference", exactly=True)


class FailingRule(Harms):
    def stays_low(self) -> bool:
        return (True, True)[self.count]


def test_a_guide_is_noted_and_never_reported():
    guided = Focus(guides=("stays_low",))
    result = walk(Drifts(), ["is_safe"], guided)
    assert (result.violations, result.reached, list(result.properties)) == ((), {"stays_low"}, ["is_safe"])
    assert walk(Harms(most=11), ["is_safe"], guided).violation.name == "is_safe"
    assert walk(FailingRule(most=11), ["is_safe"], guided).violation.name == "is_safe"


class KeepsMatchIndex(Server):
    """Keeps the match indices of an earlier leadership, which loses an entry only with five servers."""

    def follow(self) -> None:
        self.role = Role.FOLLOWER
        self.votes = frozenset()
        self.next_index = Map({server: 1 for server in self.members(Server)})


@thin("finders")
@pytest.mark.parametrize("runs", ["finders", "all"])
def test_a_bug_that_needs_five_servers_is_found_with_every_rule_waived(runs, monkeypatch):
    if runs == "finders":
        purposes = ("new values", "harm of a broken rule")
        perform_only(monkeypatch, lambda run: run.parameters["servers"] == 5 and run.purpose in purposes)
        monkeypatch.setattr("quorate.checker.pipeline.checks.safety_check.shrink_result", lambda result, *_: result)
    protocol = Raft.with_process(KeepsMatchIndex)()
    result = check_for(
        protocol, waive=check(protocol, limits=Limits(states=1), exactly=True).design_rules, recovery=False
    )
    assert (result.verdict, result.parameters["servers"]) == ("violated", 5)


class HeedsLateReplies(Server):
    """Counts the acknowledgements of an earlier term, whose entries another leader may have replaced."""

    def heeds(self, term: int) -> bool:
        return self.role is Role.LEADER

    def acknowledge(self, m: AppendReply, sender: Ref[Server]) -> None:
        if m.match <= self.last_index():
            super().acknowledge(m, sender)


@pytest.mark.slow
def test_phased_walks_deliver_a_reply_after_two_changes_of_leader():
    protocol = Raft.with_process(HeedsLateReplies)(servers=5, terms=15, entries=3, requests=15, messages=25)
    result = walk(protocol, ["match_sound"], Focus(style=WalkStyle.PHASED), walks=3 * 32_768, steps=250)
    assert result.violation.name == "match_sound"
