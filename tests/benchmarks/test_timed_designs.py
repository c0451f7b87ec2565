"""The timed designs have their recorded verdicts. Bundled mutants cover the bugs that need automatic bounds."""

import importlib
import json
from pathlib import Path

import pytest
from click.testing import CliRunner

from quorate.checker import prove
from quorate.checker.cli import main
from quorate.models.lease_lock import LeaseLock

from ..tiers import thin

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(str(Path(__file__).parents[2]))
    timers = importlib.import_module("benchmarks.timers")

CASES = [each for each in (*timers.BUGS, *timers.DESIGNS) if " -p " in each and not each.startswith("raft")]


@thin(sample=1)
@pytest.mark.parametrize("case", CASES)
def test_steps_and_states_are_as_recorded(case, monkeypatch):
    monkeypatch.chdir(timers.MODELS)
    result = json.loads(CliRunner().invoke(main, ["check", *case.split(), "--format", "json"]).stdout)
    if case in timers.BUGS:
        assert result["violation"]["length"] == timers.BUGS[case]
    else:
        assert (result["verdict"], result["distinct_states"]) == ("holds", timers.DESIGNS[case])


@pytest.mark.slow
def test_lock_is_proved_only_within_its_drift():
    proof = prove(LeaseLock(), infer=False)
    assert proof
    assert set(proof.unbounded) == {"attempts", "crashes"}
    assert prove(LeaseLock(drift=2), infer=False).violation.trace.times
