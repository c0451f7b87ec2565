"""The comparison of two releases lists each kind of loss, and its edited files are the edits of `mutate`."""

import json
import sys
from collections import Counter
from functools import partial
from pathlib import Path

import pytest

from quorate.benchmarks import builds
from quorate.benchmarks.mutation import describe, shuffled_edits
from quorate.benchmarks.peers.process import run
from quorate.benchmarks.releases import __main__ as command
from quorate.benchmarks.releases import measure
from quorate.benchmarks.releases.models import LIMITS, STALLS, Kind, copy_files, list_models, make_edit
from quorate.benchmarks.releases.table import Regression, find_regression
from quorate.benchmarks.without_rules import load_arguments
from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.runtime.pool import run_forked
from quorate.checker.workflows.mutation.edits import list_edits
from quorate.checker.workflows.mutation.mistakes import EditKind
from quorate.models.language.recovery import recovery_goals

from ..budgets import AMPLE
from ..support.commands import git
from ..tiers import thin

FILES = {file.stem: str(file) for file in STALLS}


def answer(line, status, **result):
    """Return the source of a build that writes this result to its last argument."""
    save = f"import pathlib, sys; pathlib.Path(sys.argv[-1]).write_text({json.dumps(result)!r})"
    return f"{save}; print({line!r}); raise SystemExit({status})"


BUILDS = {
    "holds": answer("HOLDS  model", 0, diagnostics=[]),
    "warns": answer("HOLDS  model", 0, diagnostics=[{"name": "undeclared-limit:terms"}]),
    "violated": answer("VIOLATED  safe", 1),
    "unconfirmed": answer("INCONCLUSIVE  model", 3, unconfirmed={"steps": []}),
    "inconclusive": answer("INCONCLUSIVE  model", 3, unconfirmed=None),
    "crashes": "raise RuntimeError('broken build')",
}


@pytest.fixture
def compare(tmp_path, monkeypatch):
    """Compare the commits of a repository in which importing quorate gives one fixed answer."""
    (tmp_path / "tests/clone").mkdir(parents=True)
    git(tmp_path, "init")
    for tag, source in BUILDS.items():
        (tmp_path / "tests/clone/quorate.py").write_text(source)
        git(tmp_path, "add", ".")
        git(tmp_path, "commit", "-m", tag)
        git(tmp_path, "tag", tag)
    monkeypatch.syspath_prepend(builds.ROOT)  # some cases are named as modules, and the working folder changes
    monkeypatch.setattr(builds, "ROOT", tmp_path)
    monkeypatch.setattr(measure, "LIMIT_MARGIN_SECONDS", AMPLE)
    monkeypatch.chdir(tmp_path)
    return lambda words: command.main([*words.split(), "--out", "out"])


@pytest.mark.parametrize(
    ("words", "status", "listed"),
    [
        ("violated holds --only leaked_credit", 1, "only the older build reports: 1\n\n- `leaked_credit`"),
        ("violated crashes --only leaked_credit", 1, "RuntimeError: broken build"),
        ("violated holds --only leak_with_backlog_fixed-0.0", 1, "  - edit: leak_with_backlog.py:"),
        ("holds violated --only raft", 1, "no longer pass: 1\n\n- `raft`"),
        ("holds holds --only raft", 0, "| correct | 1 | 1 | 1 | 0 |"),
        ("holds warns --only raft", 1, "only the newer warns of undeclared-limit:terms"),
        ("warns holds --only raft", 0, "without an earlier warning: 1\n\n- `raft`"),
        ("warns warns --only raft", 0, "fails a strict check: 0"),
        ("unconfirmed inconclusive --only restored_replica", 1, "only the older build reports: 1"),
        ("holds unconfirmed --only raft", 1, "no longer pass: 1"),
        ("crashes holds --only leaked_credit", 3, "older build: 1\n\n- `leaked_credit`"),
        ("holds holds --only raft --minutes 0", 3, "| correct | 1 | 0 | 0 | 0 |"),
    ],
)
def test_the_report_lists_what_the_newer_commit_has_lost(compare, words, status, listed):
    assert compare(words) == status
    assert listed in Path("out.md").read_text()


def test_a_stored_row_counts_only_for_its_own_commits(compare):
    assert compare("holds holds --only raft") == 0
    assert compare("holds violated --only raft") == 1
    assert compare("holds holds --only raft") == 0
    assert len(json.loads(Path("out.json").read_text())) == 2


@pytest.mark.parametrize("words", ["missing", "holds --only missing", "holds --jobs 0"])
def test_bad_arguments_are_a_usage_error(compare, words):
    with pytest.raises(SystemExit, match="2"):
        compare(words)


@pytest.mark.parametrize(
    ("kind", "verdict", "cpu", "expected"),
    [
        ("bug", "violated", 19.9, None),
        ("bug", "violated", 20.0, Regression.SLOWER),
        ("edit", "model error", 1.0, None),
        ("edit", "inconclusive", 1.0, Regression.LOST),
        ("limit", "unconfirmed", 1.0, None),
        ("stall", "stopped", 1.0, Regression.LOST),
        ("correct", "holds", 50.0, None),
        ("correct", "inconclusive", 1.0, Regression.REJECTED),
    ],
)
def test_a_bug_must_be_reported_in_less_than_twice_the_time(kind, verdict, cpu, expected):
    row = {
        "kind": kind,
        "older": {"cpu": 10.0, "warnings": []},
        "newer": {"verdict": verdict, "cpu": cpu, "warnings": []},
    }
    assert find_regression(row) is expected


@thin(sample=1)
@pytest.mark.parametrize(
    ("edit", "verdict"),
    [((">= 0", "== 0"), "violated"), (("+= 2", "-= 2"), "model error"), (("self.high", "self.unknown"), "failed")],
)
def test_the_verdict_of_this_build_is_understood(tmp_path, edit, verdict):
    (tmp_path / "model.py").write_text(COUNTER.replace(*edit))
    arguments = [str(tmp_path / "model.py"), "--engine", "reference"]
    assert measure.run_check(builds.ROOT, arguments, AMPLE)["verdict"] == verdict


def test_the_warnings_of_this_build_are_understood(tmp_path):
    (tmp_path / "model.py").write_text(f"{COUNTER}\n    def audit(self) -> None:\n        pass\n")
    arguments = [str(tmp_path / "model.py"), "--exactly", "--engine", "reference"]
    assert "unused-definition:Counter.audit" in measure.run_check(builds.ROOT, arguments, AMPLE)["warnings"]


def test_an_endless_check_is_stopped(tmp_path):
    process = run([sys.executable, "-c", "import signal; signal.pause()"], tmp_path, limit=0.01)
    assert measure.read_verdict(process, 0.01)["verdict"] == "stopped"


def test_a_short_run_has_every_kind_and_the_seed_decides_the_sample():
    models = list_models(edits=2, seed=0)
    assert {model.kind for model in models[:6]} == set(Kind)
    assert len({model.name for model in models}) == len(models)
    twins = [model for model in models if model.name.endswith("_fixed")]
    assert Counter(model.kind for model in models)[Kind.EDIT] == 2 * len(twins)
    assert models == list_models(edits=2, seed=0) != list_models(edits=2, seed=1)


@pytest.mark.parametrize("name", FILES)
def test_each_stall_compiles_and_has_a_goal(name):
    model = load_arguments([FILES[name]])
    assert compile_model(model())
    assert recovery_goals(model)


@pytest.mark.parametrize("file", LIMITS, ids=lambda file: file.stem)
def test_each_bug_at_a_limit_compiles_and_has_a_twin(file):
    assert compile_model(load_arguments([str(file)])())
    assert file.with_stem(f"{file.stem.removesuffix('_fixed')}_fixed") in LIMITS


COUNTER = """
from typing import Annotated
from quorate.models.language import Cluster, Crash, Process, Protocol, Range
from quorate.models.language import action, cluster, durable, invariant, require

class Node(Process):
    low: Annotated[int, Range(0, "top")] = durable(0)
    high: Annotated[int, Range(0, "top")] = durable(0)

    @action
    def count(self) -> None:
        require(self.low < 2)
        self.low += 1
        self.high += 2

class Counter(Protocol):
    nodes: Cluster[Node] = cluster(1)
    top: int = 9
    faults = (Crash(),)

    @invariant
    def is_natural(self) -> bool:
        return all(node.low >= 0 for node in self.nodes)
"""


def count_states(file, description=None):
    """Search a model, after `mutate` has made the described edit in memory."""
    model = load_arguments([str(file)])
    for edit in list_edits(compile_model(model())):
        if describe(edit) == description:
            edit.ways[0]()
    yield check(model(), exactly=True, engine="reference").distinct_states


@pytest.mark.slow
def test_an_edited_file_has_the_states_of_the_edit_in_memory(tmp_path):
    original = tmp_path / "models/edited_counter.py"
    original.parent.mkdir()
    original.write_text(COUNTER)
    kinds = list(run_forked(lambda: [edit.kind for edit in shuffled_edits(load_arguments([str(original)]))]))
    assert set(kinds) == {EditKind.CONDITION, EditKind.COMPARISON, EditKind.ASSIGNMENT, EditKind.DURABLE}
    counts = set()
    for position in range(len(kinds)):
        [file] = copy_files([str(original)], tmp_path / str(position))
        description = make_edit(Path(file), position, 0)
        [states] = run_forked(partial(count_states, file))
        assert [states] == list(run_forked(partial(count_states, original, description))), description
        counts.add(states)
    assert len(counts) > 3
    assert make_edit(original, len(kinds), 0) is None
    assert original.read_text() == COUNTER
