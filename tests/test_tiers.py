"""The two tiers: what `thin` keeps, and what `.ci/folders` leaves out, counts and resumes."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from .tiers import select_cases

ROOT = Path(__file__).parents[1]

SWEEP = """
import pytest
from .tiers import thin

@thin("raft-*")
@pytest.mark.parametrize("engine", ["native", "z3"])
@pytest.mark.parametrize("model", ["raft", "raft.disk", "zab"])
def test_sweep(model, engine): ...

@pytest.mark.slow
def test_long(): ...

def test_short(): ...
"""

FAKE_PYTEST = """#!/bin/sh
echo "$4" >>calls
echo "      1 s      2  $4/"
if [ "$3" = "not slow" ]; then echo "2 passed, 13 deselected in 1s"; else echo "15 passed in 9s"; fi
[ ! -e "$4/fails" ]
"""


def test_a_sample_ignores_the_order_and_a_new_case_displaces_at_most_one():
    ids = [f"case{number}" for number in range(40)]
    kept = select_cases(ids, ("case7",), 5)
    assert (len(kept), "case7" in kept) == (6, True)
    assert select_cases(ids[::-1], ("case7",), 5) == kept
    assert max(len(kept - select_cases([f"new{number}", *ids], ("case7",), 5)) for number in range(40)) == 1


@pytest.mark.parametrize(("patterns", "problem"), [(("raft", "renamed"), "'renamed'"), ((), "no case is kept")])
def test_a_sweep_cannot_lose_its_cases_unnoticed(patterns, problem):
    with pytest.raises(ValueError, match=problem):
        select_cases(["raft", "zab"], patterns, 0)


def test_the_marker_selects_the_cases_of_a_thinned_sweep(tmp_path):
    (tmp_path / "tests").mkdir()
    shutil.copy(ROOT / "tests/tiers.py", tmp_path / "tests")
    files = {"__init__.py": "", "conftest.py": "from .tiers import pytest_pycollect_makeitem", "test_it.py": SWEEP}
    for name, text in files.items():
        (tmp_path / "tests" / name).write_text(text)

    def collect(*arguments):
        command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "--disable-warnings", *arguments]
        return re.findall("::test_(.*)", subprocess.check_output(command, cwd=tmp_path, text=True))

    assert collect("-m", "not slow") == ["sweep[raft-native]", "sweep[raft-z3]", "short"]
    assert collect("tests/test_it.py::test_sweep[zab-z3]") == ["sweep[zab-z3]"]


@pytest.fixture
def run_folders(tmp_path):
    """Run the script with a stand-in for pytest. Return its process, and the folders that it has run."""
    if sys.platform != "linux":
        pytest.skip("the scripts of CI need the GNU tools")
    shutil.copytree(ROOT / ".ci", tmp_path / ".ci")
    for folder in ("new", "cheap"):
        (tmp_path / "tests" / folder).mkdir(parents=True)
        (tmp_path / "tests" / folder / "test_it.py").touch()
    (tmp_path / "tests/quick.txt").write_text("tests/cheap\n")
    (tmp_path / "pytest").write_text(FAKE_PYTEST)
    (tmp_path / "pytest").chmod(0o755)

    def run(*arguments):
        (tmp_path / "calls").write_text("")
        done = subprocess.run([".ci/folders", "./pytest", *arguments], cwd=tmp_path, capture_output=True, text=True)
        return done, (tmp_path / "calls").read_text().split()

    return run


def test_a_landing_counts_the_cases_that_it_leaves_out(run_folders):
    done, folders = run_folders()
    assert (done.returncode, "tests/new" in folders, "tests/cheap" in folders) == (0, True, False)
    assert f"\n{13 * len(folders)} slow cases were left out" in done.stdout
    assert sorted(run_folders()[1]) == sorted(folders)


@pytest.mark.slow
def test_a_whole_run_repeats_only_the_folders_that_have_not_passed(run_folders, tmp_path):
    (tmp_path / "tests/new/fails").touch()
    done, folders = run_folders("--all", "passed")
    assert (done.returncode, len(folders) > 1, "deselected" in done.stdout) == (1, True, False)
    done, folders = run_folders("--all", "passed")
    assert (done.returncode, folders) == (1, ["tests/new"])
    (tmp_path / "tests/new/fails").unlink()
    done, folders = run_folders("--all", "passed")
    assert (done.returncode, folders) == (0, ["tests/new"])
