"""The example of docs/timers.md, with each command."""

import json
import sys
from pathlib import Path

import networkx
import pytest
from click.testing import CliRunner

from ..manual import FILES, main, run
from ..tiers import thin

pytestmark = pytest.mark.usefixtures("unchanging")

CACHE, LATE = FILES["cache.py"], FILES["late.py"]
BUG = "cache.py", "--with", "late.py"
SMALL = "-p", "caches=1", "--exactly", "--engine", "reference"


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("cache.py").write_text(CACHE)
    Path("late.py").write_text(LATE)
    yield
    for name in ("cache", "late"):
        sys.modules.pop(name, None)


@pytest.fixture
def saved():
    assert run("check", *BUG, *SMALL, "--trace", "bug.json")[0] == 1
    return "bug.json"


@thin(sample=3)
@pytest.mark.parametrize(("lease", "drift", "status"), [(9, 11, 0), (9, 12, 1), (10, 0, 0), (11, 0, 1), (5, 100, 0)])
def test_lease_is_safe_exactly_up_to_the_drift(lease, drift, status):
    assert run("check", "cache.py", *SMALL, "-p", f"lease_time={lease}", "-p", f"drift={drift}")[0] == status


@pytest.mark.slow
def test_unit_does_not_affect_the_states():
    Path("nanoseconds.py").write_text(CACHE.replace("Timer(10)", f"Timer({10**10})").replace("= 9", f"= {9 * 10**9}"))
    files = "cache.py", "nanoseconds.py"
    one, other = (json.loads(run("check", each, "-p", "rounds=2", "--format", "json")[1]) for each in files)
    assert (other["verdict"], other["engine"], other["fallbacks"]) == ("holds", "native", [])
    assert one["distinct_states"] == other["distinct_states"]


@pytest.mark.slow
def test_exports_have_times_and_no_generated_fields(saved):
    for form in ("text", "svg", "mermaid", "dot", "itf", "script", "graphml"):
        assert run("export", saved, "--model", *BUG, "--format", form, "--output", form)[0] == 0
    for form in ("text", "svg", "mermaid", "dot"):
        assert "t=2.1" in Path(form).read_text()
    for form in ("text", "svg", "mermaid", "dot", "itf", "script", "graphml"):
        assert "_timing_" not in Path(form).read_text(), form
    assert [time for _, time in networkx.read_graphml("graphml").nodes(data="time")] == [0, 0, 1, 2.1, 11, 12]


@pytest.mark.slow
def test_replay_respects_durations(saved):
    assert run("replay", saved, "--model", *BUG)[0] == 1
    for fix in (["cache.py"], [*BUG, "-p", "lease_time=4"]):
        status, output = run("replay", saved, "--model", *fix)
        assert (status, "another timer must expire first" in output) == (0, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("prove cache.py --with late.py", 1),
        ("bmc cache.py --with late.py --depth 5", 1),
        ("simulate cache.py --with late.py", 1),
        ("shrink bug.json --model cache.py --with late.py", 1),
        ("check cache.py --with late.py --exactly --checkpoint saved", 1),
        ("check cache.py --with late.py --from bug.json:3 --exactly", 1),
        ("compare cache.py --with late.py -p caches=1", 1),
    ],
)
def test_other_commands_show_the_bug(command, status, saved):
    found, output = run(*command.split())
    assert found == status, output
    assert "copies_are_current" in output
    assert "_timing_" not in output


def test_logs_are_rejected_with_the_line_of_a_timer():
    Path("run.log").write_text("")
    result = CliRunner().invoke(main, ["follow", "run.log", "--model", "cache.py"])
    assert result.exit_code == 2
    assert "timed-model" in result.stderr
    assert "cache.py:23" in result.stderr


def test_ci_replays_a_trace_on_a_change_that_imports_another(saved):
    fetch = "def fetch(self) -> None:\n        super().fetch()"
    Path("later.py").write_text(f"from late import LateCache\n\n\nclass LaterCache(LateCache):\n    {fetch}\n")
    Path("traces/later").mkdir(parents=True)
    Path(saved).rename("traces/later/bug.json")
    Path("quorate.toml").write_text('[[check]]\nname = "later"\nmodel = "cache.py"\nwith = "later.py"\n')
    status, output = run("ci")
    assert (status, "reproduced" in output) == (1, True)
