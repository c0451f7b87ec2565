"""`bmc` takes the steps beyond a possible limit of the design, as `check` does."""

from pathlib import Path

import pytest

from quorate.checker import Verdict, bmc, check
from quorate.checker.core import Stop, StopReason
from quorate.checker.engines.symbolic.search import BmcSearch

from ..support.limits import AS_BOUND, CAR_PARK, CORRECT, LEAVES, UNGUARDED, edit, names_of, open_names_of

COACH = "self.parked += 1", "self.parked += 40"
ASSERTS = "self.shown = self.parked", "assert self.parked <= self.spaces"


@pytest.mark.parametrize(("edits", "length"), [((), 4), ((LEAVES,), 4), ((COACH,), 2), ((ASSERTS,), 4)])
def test_violation_beyond_an_enforced_limit_counts(build, edits, length):
    model = build(CAR_PARK, *edits)
    result = bmc(model(), 5)
    assert (result.verdict, result.violation.length) == (Verdict.VIOLATED, length)
    assert result.violation.name == check(model(), exactly=True, threads=1).violation.name
    assert names_of(result) == ["unusual-bounds:spaces"]


@pytest.mark.parametrize(("edits", "depth"), [((CORRECT,), 5), ((AS_BOUND,), 5), ((), 3)])
def test_no_failure_within_the_depth_gives_no_warning(build, edits, depth):
    result = bmc(build(CAR_PARK, *edits)(), depth)
    assert (result.verdict, result.stop_reason, names_of(result)) == (Verdict.INCONCLUSIVE, StopReason.DEPTH, [])


def test_step_that_no_room_admits_is_named(build):
    result = bmc(build(CAR_PARK, ("self.parked += 1", "self.parked += 1000"))(), 2)
    assert (names_of(result), result.open_runs) == (["undeclared-limit:spaces"], [])


def test_failure_beyond_an_observed_bound_is_an_open_run(build, quorate):
    assert open_names_of(bmc(build(CAR_PARK, UNGUARDED)(), 5)) == ["undeclared-limit:spaces"]
    Path("park.py").write_text(edit(CAR_PARK, UNGUARDED))
    assert quorate("bmc park.py --depth 5 --allow-inconclusive").exit_code == 3
    assert quorate("bmc park.py --depth 3 --allow-inconclusive").exit_code == 0


def test_trace_beyond_a_limit_replays(quorate):
    Path("park.py").write_text(edit(CAR_PARK))
    assert quorate("bmc park.py --depth 5 --trace bug.json").exit_code == 1
    assert quorate("replay bug.json --model park.py").exit_code == 1


@pytest.mark.parametrize(("finished", "warnings"), [(0, ["undeclared-limit:spaces"]), (1, []), (2, [])])
def test_time_limit_is_the_reason_in_every_search(build, monkeypatch, finished, warnings):
    runs = iter([BmcSearch.run] * finished)

    def time_out(*_):
        return Stop("the time is over", StopReason.TIME)

    monkeypatch.setattr(BmcSearch, "run", lambda *arguments: next(runs, time_out)(*arguments))
    result = bmc(build(CAR_PARK)(), 5)
    assert (result.verdict, result.stop_reason, names_of(result)) == (Verdict.INCONCLUSIVE, StopReason.TIME, warnings)
