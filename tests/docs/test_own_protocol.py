"""The Kafka tutorial shows the bundled model and its mutants, and its commands print what it says."""

import inspect
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.models import kafka
from quorate.models.mutants import MUTANTS

from ..manual import ROOT, assert_console_examples, blocks
from ..tools import require_package

PAGE = "docs/own-protocol.md"


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    *model, watermark, once = blocks(PAGE, "python")
    sources = {"kafka.py": "\n".join(model), "watermark.py": watermark, "once.py": once}
    monkeypatch.chdir(tmp_path)
    for name, source in sources.items():
        Path(name).write_text(source)
    yield sources
    for name in sources:  # each test stands for a new process
        sys.modules.pop(Path(name).stem, None)


def nonblank_lines(source):
    return [line for line in source.splitlines() if line]


def test_model_is_the_bundled_one(files):
    bundled = inspect.getsource(kafka).replace("from .language import", "from quorate.models.language import")
    assert nonblank_lines(files["kafka.py"]) == nonblank_lines(bundled)


@pytest.mark.parametrize(
    ("file", "mutant"), [("watermark.py", "kafka-truncates-to-watermark"), ("once.py", "kafka-truncates-once")]
)
def test_change_is_a_bundled_mutant(files, file, mutant):
    shown, bundled = files[file], inspect.getsource(MUTANTS[mutant].changed)
    assert shown[shown.index("\nclass ") :] == bundled[bundled.index("\nclass ") :]


@pytest.mark.slow
def test_commands_print_the_documented_output():
    assert_console_examples(PAGE)


@pytest.mark.slow
def test_code_passes_strict_mypy(files, tmp_path_factory):
    require_package("mypy")
    packages = tmp_path_factory.mktemp("packages")
    (packages / "quorate").symlink_to(ROOT)  # mypy finds a package by the name of its folder
    command = [sys.executable, "-m", "mypy", "--strict", *files]
    done = subprocess.run(command, capture_output=True, text=True, check=False, env={"MYPYPATH": str(packages)})
    assert done.returncode == 0, done.stdout + done.stderr
