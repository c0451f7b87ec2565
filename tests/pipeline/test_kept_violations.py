"""A stop or an error at any point after a violation is confirmed leaves a trace that replays.

Each test injects it at one poll after another. From that poll on it is repeated, as the watchdog would repeat it.
"""

from __future__ import annotations

import os
from functools import partial
from itertools import count
from typing import Annotated

import pytest

from quorate.checker import Limits, check, check_for, prove, replay, simulate
from quorate.checker.core import LimitExceeded, Stop, stages
from quorate.checker.core.counterexamples import reconstruction
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.reporting import brief, text
from quorate.checker.reporting.formats import CaseOutcome, ReportCase
from quorate.checker.reporting.result_json import as_json
from quorate.checker.strategies.traces.local_search import LocalSearch
from quorate.models.language import (
    Clocks,
    Cluster,
    Faults,
    ModelError,
    Process,
    Protocol,
    Range,
    Timer,
    action,
    always_eventually,
    cluster,
    design_rule,
    invariant,
    require,
    shared,
    step_invariant,
    volatile,
)
from quorate.traces import verify

from ..external.nodes import ALWAYS_YES, election
from ..recovery import mirror
from ..support.external_nodes import few_walks  # noqa: F401
from ..tiers import thin


class Dials(Protocol):
    top: int = 6
    left: Annotated[int, Range(0, "top")] = shared(0)
    right: Annotated[int, Range(0, "top")] = shared(0)

    @action
    def turn_left(self) -> None:
        self.left += 1

    @action
    def turn_right(self) -> None:
        self.right += 1

    @invariant
    def is_low(self) -> bool:
        return self.left < 4


class Jumps(Dials):
    def is_low(self) -> bool:
        return self.left <= self.right + 99

    @step_invariant
    def stays_near(self, after: Jumps) -> bool:
        return after.left - self.right < 3


class Asserts(Jumps):
    def turn_left(self) -> None:
        assert self.left < 2
        self.left += 1


class Jams(Dials):
    def turn_left(self) -> None:
        require(self.left < 1)
        self.left += 1

    def turn_right(self) -> None:
        require(self.right < 1)
        self.right += 1


class Ruled(Dials):
    @design_rule
    @invariant
    def is_still(self) -> bool:
        return self.right < 2


class Restless(Dials):
    @always_eventually
    def is_turned(self) -> bool:
        return self.right > 0


class Overfull(Protocol):
    spaces: int = 2
    parked: Annotated[int, Range(0, "spaces")] = shared(0)

    @action
    def enter(self) -> None:
        require(self.parked <= self.spaces)
        self.parked += 1

    @invariant
    def fits(self) -> bool:
        return self.parked <= self.spaces


class Holder(Process):
    lease: Timer | None = volatile(None)
    rounds: Annotated[int, Range(0, 2)] = volatile(0)

    @action
    def renew(self) -> None:
        require(self.rounds < 2 and self.lease is None)
        self.rounds += 1
        self.lease = Timer(10)


class Leases(Protocol):
    holders: Cluster[Holder] = cluster(2)
    faults: Faults = (Clocks(drift=1),)

    @invariant
    def renews_once(self) -> bool:
        return all(holder.rounds < 2 for holder in self.holders)


def walk(model):
    return simulate(model(), engine="reference")


CHECKS = {
    "invariant": partial(walk, Dials),
    "step invariant": partial(walk, Jumps),
    "assertion": partial(walk, Asserts),
    "timers": partial(walk, Leases),
    "deadlock": lambda: check(Jams(), deadlock=True, engine="reference", exactly=True),
    "stuck": lambda: check(mirror.Lossy(), recovery=True, engine="reference", exactly=True),
    "default": lambda: check_for(Dials(top=4)),
    "default stuck": lambda: check_for(mirror.Lossy(), recovery=True),
    "rule": lambda: check_for(Ruled(top=4)),
    "temporal": lambda: check(Restless(top=4), go_on=True, engine="reference", exactly=True),
    "beyond a limit": lambda: simulate(Overfull(), walks=5, engine="reference"),
    "real code": lambda: check_for(election(ALWAYS_YES), threads=1),
    "proof": lambda: prove(Dials(), infer=False),
}

CAUSES = {
    "limit": lambda: LimitExceeded(Stop.at_time(7)),
    "interrupt": KeyboardInterrupt,
    "error": lambda: ZeroDivisionError("ours"),
}


class Injection:
    """The polls of this process. It raises from the one with the number `at`, counted after the first confirmation."""

    def __init__(self, monkeypatch, make_cause):
        self.make_cause, self.process = make_cause, os.getpid()
        self.restart(0)
        for owner, name in ((Limits, "check_counts"), (stages.StageReporter, "__call__")):
            monkeypatch.setattr(owner, name, self._wrap(getattr(owner, name)))
        monkeypatch.setattr(reconstruction, "explained", self._wrap(reconstruction.explained))
        verified = reconstruction.verify

        def verify_and_note(trace):
            verified(trace)
            self.is_confirmed |= not trace.from_anywhere

        monkeypatch.setattr(reconstruction, "verify", verify_and_note)

    def restart(self, at):
        self.at, self.polls, self.is_confirmed, self.has_fired = at, 0, False, False

    def _wrap(self, poll):
        def poll_or_raise(*arguments):
            if isinstance(arguments[0], stages.StageReporter) and arguments[0].news:
                self.is_confirmed = True
            if self.is_confirmed and os.getpid() == self.process:
                self.polls += 1
                if self.polls > self.at:
                    self.has_fired = True
                    raise self.make_cause()
            return poll(*arguments)

        return poll_or_raise


def assert_replays(found):
    # A later search may have found another violation, whose trace the stop left no time to reconstruct.
    violations = getattr(found, "violations", [found.violation])
    trace = next(violation.found for violation in violations if violation.found)
    verify(trace)
    assert replay(trace.export("json"), type(trace.system.protocol)).outcome == "reproduced"


def inject_in_turn(monkeypatch, kind, cause, positions):
    injection = Injection(monkeypatch, CAUSES[cause])
    fired = 0
    for position in positions:
        injection.restart(position)
        found, has_fired = CHECKS[kind](), injection.has_fired
        injection.restart(10**9)
        assert not found
        assert_replays(found)
        if kind != "proof":
            assert found.verdict == "violated"
            assert all(found.violation.name in shown for shown in (brief.report(found, str), text.report(found)))
            assert found.violation.name in as_json(found)
        if not has_fired:
            break
        fired += 1
        if cause == "error":
            assert "internal-error" in [warning.code for warning in found.warnings]
    assert fired


@thin("invariant-*", "stuck-limit", "default-interrupt", "real code-limit", "rule-error", "proof-interrupt")
@pytest.mark.parametrize("cause", CAUSES)
@pytest.mark.parametrize("kind", CHECKS)
@pytest.mark.usefixtures("reporting_internal_errors", "given_bounds", "unchanging")
def test_a_confirmed_violation_outlasts_an_end_at_some_polls(monkeypatch, kind, cause):
    inject_in_turn(monkeypatch, kind, cause, (4**power - 1 for power in count()))


@pytest.mark.slow
@pytest.mark.parametrize("kind", CHECKS)
@pytest.mark.usefixtures("given_bounds", "unchanging")
def test_a_confirmed_violation_outlasts_a_limit_at_every_poll(monkeypatch, kind):
    monkeypatch.setattr(LocalSearch, "_wander", lambda _: None)  # it would add hundreds of polls at one line
    inject_in_turn(monkeypatch, kind, "limit", count())


SEED_WITH_DETOUR = 3


def fail_in_shrinking(monkeypatch, cause):
    def reduce_and_fail(search):
        search.best = search._delete_blocks(search.best, 1, is_loose=False)
        raise cause

    monkeypatch.setattr(LocalSearch, "run", reduce_and_fail)


@pytest.mark.usefixtures("reporting_internal_errors")
@pytest.mark.parametrize("cause", [KeyboardInterrupt(), ValueError("ours"), ModelError("bad-reply", "theirs")])
def test_the_result_has_the_best_trace_so_far(monkeypatch, cause):
    lengths = []
    fail_in_shrinking(monkeypatch, cause)
    result = simulate(
        Dials(), engine="reference", seed=SEED_WITH_DETOUR, progress=lambda statistics: lengths.append(statistics.news)
    )
    assert result.violation.length == 4
    assert "of 4 steps" not in next(filter(None, lengths))
    assert result.interrupted is isinstance(cause, KeyboardInterrupt)
    assert "while shrinking the trace" in result.reason


def test_an_exception_of_the_callers_callback_still_cancels_the_check():
    def cancel(statistics):
        if statistics.news:
            raise LookupError

    with pytest.raises(LookupError):
        simulate(Dials(), engine="reference", progress=cancel)


@pytest.mark.usefixtures("given_bounds", "reporting_internal_errors")
@pytest.mark.parametrize("cause", [KeyboardInterrupt(), ValueError("ours")])
def test_an_expected_violation_that_ends_early_is_no_pass(monkeypatch, cause):
    fail_in_shrinking(monkeypatch, cause)
    monkeypatch.setattr("quorate.checker.strategies.traces.shrinking._Shrinker._is_shortest", lambda _: False)
    result = run_check(Ruled(top=4), CheckRequest(expected="is_still"))
    assert ReportCase("", "", result, 0.0, "is_still").outcome is not CaseOutcome.PASSED


@pytest.mark.usefixtures("given_bounds")
def test_a_witness_is_not_kept_as_a_violation():
    class Safe(Dials):
        def is_low(self) -> bool:
            return self.left < 9 or self.right < 99

    news = []
    assert check(Safe(top=30), exactly=True, progress=lambda statistics: news.append(statistics.news))
    assert set(news) == {""}


class RuleFirst(Ruled):
    """Every run breaks the rule before the guarantee, so whichever ends first, the guarantee needs its own check."""

    def turn_left(self) -> None:
        require(self.right >= 2)
        self.left += 1


@pytest.mark.usefixtures("given_bounds")
def test_each_stage_is_named():
    named = []
    check_for(RuleFirst(top=4), progress=lambda statistics: named.append(statistics.stage))
    assert {"shrinking the trace", "explaining the trace", "doing the guarantee check"} <= set(named)
