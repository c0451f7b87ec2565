"""End-to-end tests of the plugin. There are few, because each starts a new interpreter."""

from __future__ import annotations

import doctest
import re
from pathlib import Path

import pytest

from ..manual import FILES, blocks, commands
from .conftest import Pytest

PAGE = "docs/python.md"
PLUGIN = "quorate.testing.plugin"

LAZY_IMPORT_CONFTEST = """\
import sys

assert not [name for name in sys.modules if name.startswith(("quorate.checker", "quorate.models", "quorate.traces"))]
"""
"""A `conftest.py` that fails if loading the plugin imported the checker."""

FEW_EXAMPLES_CONFTEST = """\
from hypothesis import settings

settings.register_profile("few", max_examples=5, derandomize=True)
settings.load_profile("few")
"""
"""A `conftest.py` that keeps Hypothesis fast."""

BUDGET_CONFTEST = """\
from pathlib import Path

from quorate.checker.pipeline.checks import automatic

search = automatic.search_with_automatic_bounds

def record(scheduler, compiled, query, budget, *others, **options):
    Path("budget.txt").write_text(f"{budget.seconds:g}")
    return search(scheduler, compiled, query, budget, *others, **options)

automatic.search_with_automatic_bounds = record
"""
"""A `conftest.py` that records the budget with which the search runs."""


@pytest.mark.slow
def test_documented_examples_match_real_output(run_pytest: Pytest, tmp_path: Path) -> None:
    model = FILES["file_lock.py"]
    ((command, shown),) = commands(PAGE)
    for name in ("file_lock.py", "test_lock.py", "test_service.py"):
        (tmp_path / name).write_text(FILES[name])
    (tmp_path / "conftest.py").write_text(LAZY_IMPORT_CONFTEST)
    found = run_pytest("-p", PLUGIN, *command[1:])
    assert found.returncode == 1, found.stderr
    assert doctest.OutputChecker().check_output(shown, found.stdout, doctest.ELLIPSIS), found.stdout

    expired = "require(self.holder is not None)\n        self.holder = None\n"
    (tmp_path / "file_lock.py").write_text(model.replace(expired, f"{expired}        self.writing = frozenset()\n"))
    (configuration,) = blocks(PAGE, "toml")
    (tmp_path / "pyproject.toml").write_text(configuration)
    (tmp_path / "conftest.py").write_text(FEW_EXAMPLES_CONFTEST)
    (tmp_path / "another").mkdir()
    (tmp_path / "another" / "quorate.toml").write_text("invalid, but never collected")
    found = run_pytest("-n", "1", "-v")
    assert "3 passed" in found.stdout, found.stdout
    assert "pyproject.toml::lock" in found.stdout


def test_failed_checks_report_trace_command_and_location(run_pytest: Pytest, tmp_path: Path) -> None:
    entries = [f'[[check]]\nname = "{name}"\nmodel = "{name}"\ntime = "1h"\n' for name in ("die-hard", "gone.py")]
    (tmp_path / "quorate.toml").write_text("".join(entries))
    (tmp_path / "conftest.py").write_text(BUDGET_CONFTEST)
    found = run_pytest("-p", PLUGIN, "quorate.toml", "--quorate-budget", "1m")
    assert found.returncode == 1
    assert re.search(r"(?s)not_solved[^\n]* 6 steps\n.*\n   0  initial", found.stdout)
    assert " quorate check die-hard --exactly --property not_solved\n" in found.stdout
    assert (tmp_path / "budget.txt").read_text() == "60"
    assert " traces/die-hard/die-hard-not_solved-" in found.stdout
    assert re.search(r"quorate\.toml:7:1: error\[unknown-model\]: .*gone\.py", found.stdout)


def test_a_strict_proof_fails_on_a_warning_unless_it_is_accepted(run_pytest: Pytest, tmp_path: Path) -> None:
    (tmp_path / "fencing.py").write_text(FILES["fencing.py"] + "\n    def audit(self) -> None:\n        pass\n")
    proof = '[[check]]\nmodel = "fencing.py"\nprove = true\nstrict = true\nthreads = 1\n'
    (tmp_path / "quorate.toml").write_text(f'{proof}name = "red"\n{proof}name = "green"\naccept = "unused-definition"')
    found = run_pytest("-p", PLUGIN, "quorate.toml")
    assert "1 failed, 1 passed" in found.stdout, found.stdout
    assert "FAILED quorate.toml::red" in found.stdout
    assert "[unused-definition:Fencing.audit]" in found.stdout
