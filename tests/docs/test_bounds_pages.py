"""The commands in the pages on limits and automatic bounds print what those pages show."""

import sys

import pytest

from ..manual import assert_console_examples, save


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    yield
    sys.modules.pop("wraparound", None)


def test_default_check_misses_the_documented_bug():
    save("wraparound.py")
    assert_console_examples("docs/limits.md")


@pytest.mark.slow
def test_default_check_does_the_documented_runs():
    assert_console_examples("docs/automatic-bounds.md")
