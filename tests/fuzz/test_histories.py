"""A saved trace follows honest rewrites of its model, and still reproduces its bug when that comes back."""

import sys
from collections import Counter
from contextlib import chdir

import pytest

from ..tiers import thin
from .histories.running import Outcome, run_history


@pytest.fixture(autouse=True)
def local_run(monkeypatch):
    monkeypatch.setattr(sys, "dont_write_bytecode", True)  # a model changes several times in a second
    for name in ("CI", "PRE_COMMIT"):
        monkeypatch.delenv(name, raising=False)


# Each has a rewrite of the very step that holds the fix.
@thin("40", "43")
@pytest.mark.parametrize("seed", [9, 40, 43, 86])
def test_a_trace_follows_a_history(seed, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    updates = list(run_history(seed))
    assert [update for update in updates if update.outcome in (Outcome.REFUSED, Outcome.WRONG)] == []
    assert len(updates) == 4


@pytest.mark.slow
def test_nearly_all_updates_follow_and_none_wrongly(tmp_path):
    counts = Counter()
    for seed in range(100):
        (tmp_path / str(seed)).mkdir()
        with chdir(tmp_path / str(seed)):
            for update in run_history(seed):
                assert update.outcome is not Outcome.WRONG, (seed, update)
                counts[update.outcome] += 1
    assert counts[Outcome.REFUSED] <= 0.05 * counts.total()


@pytest.mark.slow
def test_an_update_that_would_stop_too_soon_is_refused(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    *_, last = run_history(4046)
    assert (last.outcome, "but took 8 before" in last.output) == (Outcome.REFUSED, True)
