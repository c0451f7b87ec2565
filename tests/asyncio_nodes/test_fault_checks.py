"""Whole checks with faults of sockets, files and jobs: their traces, their premises, and recovery."""

import json
import shlex
import sys
from pathlib import Path

import pytest

from quorate.benchmarks.cases import CASES_FOLDER
from quorate.checker import Verdict, check_for, with_node
from quorate.checker.engines.external import straight
from quorate.checker.strategies.external import check, probe
from quorate.models.black_box.register import Register

from ..tiers import thin
from .conftest import write_adapter

STORE = (CASES_FOLDER / "asyncio_programs" / "file_store.py").read_text()

CLAIMS = "    survives_power_loss = True\n    recovers_within = 10\n"


@pytest.fixture(autouse=True)
def short_checks(folder, monkeypatch):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 40_000)
    monkeypatch.setattr(check, "CLOCK_SERIES", 1)
    monkeypatch.setattr(probe, "WALK_STEPS", 300)


def store(name, claims=CLAIMS, source=STORE):
    assert CLAIMS in source
    Path("store.py").write_text(source.replace(CLAIMS, claims))
    return shlex.join([sys.executable, "store.py", name])


def run(node):
    return check_for(with_node(Register, node)(), threads=1)


def list_faults(trace):
    return [step["arguments"]["fault"] for step in trace["steps"] if step["action"] == "disturb"]


@thin("TrustsRefusal*")
@pytest.mark.parametrize(
    ("name", "faults", "violated"),
    [
        ("ReadsOnce", ["split_write"], "linearizable"),
        ("TrustsReset", ["reset"], "linearizable"),
        ("TrustsRefusal", ["refusal"], "linearizable"),
        ("RewritesInPlace", ["crash_in_write"], "linearizable"),
        ("SkipsSync", ["power_loss"], "linearizable"),
        ("FillsLate", ["late_result"], "linearizable"),
        ("KeepsMarker", [], "recovery"),
    ],
)
def test_a_planted_bug_is_found_shrunk_replayed_and_fixed(run_quorate, name, faults, violated):
    done = run_quorate("check", "black_box.register", "--node", store(name), "--threads", "1", "--trace", "bug.json")
    trace = json.loads(Path("bug.json").read_text())
    assert (done.exit_code, trace["violated"], list_faults(trace)) == (1, violated, faults)
    assert len(trace["steps"]) <= 20
    assert run_quorate("replay", "bug.json", "--node", store(name)).exit_code == 1
    assert run_quorate("export", "bug.json", "--format", "text").exit_code == 0
    fixed = run_quorate("replay", "bug.json", "--node", store("Store"))
    assert (fixed.exit_code, "bug.json: fixed" in fixed.stdout) == (0, True)
    weaker = f"    excluded_faults = {faults}\n" if faults else "    recovers_within = float('inf')\n"
    assert "bug.json: stale" in run_quorate("replay", "bug.json", "--node", store(name, weaker)).stdout


@thin("1000")
@pytest.mark.parametrize("steps", [1000, 20_000])
def test_the_correct_store_gives_no_alarm(monkeypatch, steps):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", steps)
    result = run(store("Store"))
    assert (result.verdict, result.violations, result.warnings) == (Verdict.INCONCLUSIVE, (), ())
    assert result.actions["disturb"] > 0


@pytest.mark.slow
def test_a_stop_within_a_write_needs_the_budget_of_a_crash(run_quorate, monkeypatch):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 6000)
    arguments = "--node", store("RewritesInPlace"), "-p", "crashes=0", "--threads", "1", "--format=json"
    result = json.loads(run_quorate("check", "black_box.register", *arguments).stdout)
    assert (result["violations"], result["workload"]["crashes"]) == ([], 0)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "code", "text"),
    [("SkipsSync", "unpromised-fault", "loss of power"), ("KeepsMarker", "unrecovered-node", "answer no Write")],
)
def test_without_a_claim_the_failure_is_an_open_run(monkeypatch, name, code, text):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 8000)
    result = run(store(name, ""))
    (warning,) = result.warnings
    assert (result.violations, warning.code, text in warning) == ((), code, True)
    assert result.open_runs == [warning.run]
    assert "crashes" in result.unconfirmed.export("text")


@pytest.mark.slow
def test_an_unclaimed_failure_hides_no_violation():
    source = STORE.replace("class FillsLate(Store)", "class FillsLate(SkipsSync, KeepsMarker)")
    result = run(store("FillsLate", "", source))
    assert result.violation.name == "linearizable"
    assert "power_loss" not in str(result.violation.found)


def test_the_assumptions_name_what_an_adapter_leaves_out(monkeypatch):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 500)
    claims = "    excluded_faults = ('split_write',)\n    survives_power_loss = False\n    recovers_within = 1e999\n"
    result = run(store("ReadsOnce", claims))
    assert not result.violations
    assert {"no split_write or power_loss", "no loss of written files", "recovery after faults"} <= {
        *result.assumptions
    }


RESTARTS = """
    class Program(Node):
        recovers_within = 5
        async def main(self):
            self.has_restarted, self.started = "used" in self.disk, time.monotonic()
            self.disk["used"] = True
        async def answer(self, method, value):
            self.disk["value"] = value or self.disk.get("value")
            return self.disk["value"]
        async def write(self, value):
            if IS_SILENT:
                raise Refused
            return await self.call(self.hosts[0], "put", value=value)
        async def read(self):
            return await self.write(None)
"""


@thin("one-node")
@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        pytest.param("self.has_restarted and self.number == 2", "nodes[2] answers no Read or Write", id="one-node"),
        pytest.param("self.has_restarted and time.monotonic() < self.started + 6", "within 5 s", id="slow"),
        pytest.param("self.has_restarted and time.monotonic() < self.started + 4.9", None, id="in-time"),
        pytest.param("self.number > 0", None, id="one-server"),
    ],
)
def test_each_node_that_serves_clients_must_answer_again(monkeypatch, condition, expected):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 2000)
    monkeypatch.setattr(straight, "RECOVERY_RATE", 1)
    result = run(write_adapter(RESTARTS.replace("IS_SILENT", condition)))
    assert [violation.name for violation in result.violations] == ["recovery"] * bool(expected)
    if expected:
        assert (result.violation.length, expected in str(result)) == (1, True)


FAILS = """
    async def fail():
        raise ValueError
    class Program(Node):
        async def main(self):
            self.task = asyncio.create_task(fail())
            await asyncio.sleep(SECONDS)
            await asyncio.gather(self.task, return_exceptions=True)
        async def write(self, value): pass
        async def read(self): raise Refused
"""


@pytest.mark.slow
@pytest.mark.parametrize(("seconds", "count"), [("20", 0), ("float('inf')", 1)])
def test_a_failed_task_is_a_warning_unless_some_run_awaits_it(monkeypatch, seconds, count):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 1000)
    result = run(write_adapter(FAILS.replace("SECONDS", seconds)))
    assert sum("ValueError is not handled" in warning for warning in result.warnings) == count
