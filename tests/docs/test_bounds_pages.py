"""The commands in the page on limits print what it shows."""

import sys

import pytest

from ..manual import assert_console_examples, assert_matches, commands, run_example, save


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    yield
    sys.modules.pop("wraparound", None)


def test_default_check_misses_the_documented_bug():
    save("wraparound.py")
    examples = [(words, shown) for words, shown in commands("docs/limits.md") if "wraparound.py" in words]
    assert len(examples) == 2
    for words, shown in examples:
        assert_matches(shown, run_example(words))


@pytest.mark.slow
def test_default_check_does_the_documented_runs():
    assert_console_examples("docs/limits.md#The runs of a check")
