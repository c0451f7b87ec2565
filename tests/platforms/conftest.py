"""A scratch directory with a small model, and the command line run in it."""

import shutil
from pathlib import Path

import pytest
from click.testing import CliRunner

from quorate.checker.cli import main
from quorate.checker.loading.importing import ModuleScope


@pytest.fixture
def model(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return Path(shutil.copy(Path(__file__).with_name("relay.py"), "relay.py"))


@pytest.fixture
def quorate(model):
    runner = CliRunner()

    def run(*arguments):
        with ModuleScope().activate():
            return runner.invoke(main, [str(each) for each in arguments], prog_name="quorate")

    return run
