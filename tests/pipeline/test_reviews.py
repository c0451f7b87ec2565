"""Reviews add to a result and take nothing from it, and one function builds what users get."""

import pytest

from quorate.checker import Result, check
from quorate.checker.core import INTERRUPTED, Doubt
from quorate.checker.pipeline import reviews
from quorate.checker.pipeline.planning.phases import PhaseKind, list_phases
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.pipeline.reviews import Occasion
from quorate.models.classic.die_hard import DieHard
from quorate.models.language.diagnostics import Code, Diagnostic
from quorate.models.lease_lock import LeaseLock
from quorate.models.two_phase_commit import TwoPhaseCommit

WARNING = Diagnostic("remarked", Code.OTHER)


@pytest.fixture
def check_with(monkeypatch):
    """Check a protocol with one more review, which has these remarks."""

    def run(protocol, occasion, *remarks):
        monkeypatch.setitem(reviews.REVIEWS, lambda evidence: remarks, occasion)
        return check(protocol, engine="reference", exactly=True)

    return run


@pytest.mark.parametrize("occasion", [Occasion.MAIN_SEARCH, Occasion.PASS])
def test_a_doubt_withdraws_a_pass_and_keeps_the_warnings(check_with, occasion):
    result = check_with(TwoPhaseCommit(managers=2), occasion, Doubt("doubted"), WARNING)
    assert (type(result), result.verdict, result.reason) == (Result, "inconclusive", "doubted")
    assert result.warnings[-1] == WARNING
    assert "holds" not in result.properties.values()


@pytest.mark.parametrize("occasion", [Occasion.MAIN_SEARCH, Occasion.VIOLATION])
def test_a_doubt_does_not_hide_a_violation(check_with, occasion):
    result = check_with(DieHard(), occasion, Doubt("doubted"), WARNING)
    assert (result.verdict, result.warnings[-1]) == ("violated", WARNING)


def test_an_interrupted_review_marks_the_result(check_with):
    assert check_with(TwoPhaseCommit(managers=2), Occasion.PASS, INTERRUPTED).interrupted


def test_a_review_runs_only_on_its_occasions(check_with):
    others = ~(Occasion.MAIN_SEARCH | Occasion.PASS)
    assert check_with(TwoPhaseCommit(managers=2), others, Doubt("doubted")).verdict == "holds"


def test_only_a_model_with_timers_has_a_phase_with_exact_time():
    timed, untimed = (list_phases(protocol, CheckRequest()) for protocol in (LeaseLock(), TwoPhaseCommit()))
    assert timed[-1].kind is PhaseKind.EXACT_TIME
    assert PhaseKind.EXACT_TIME not in [phase.kind for phase in (*timed[:-1], *untimed)]
