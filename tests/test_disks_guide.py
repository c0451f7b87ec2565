"""The examples of the guide to sync points and disk faults."""

import sys
from pathlib import Path

import pytest

from .test_docs import assert_matches, blocks, commands, run

PAGE = "docs/disks.md"
EXAMPLES = {"eager": 1, "torn": 0, "replace": 1}
"""The exit status for each file, in the order of the page."""


@pytest.mark.parametrize("name", EXAMPLES)
def test_example_prints_the_documented_output(name, tmp_path, monkeypatch):
    source, session = (dict(zip(EXAMPLES, blocks(PAGE, kind), strict=True))[name] for kind in ("python", "console"))
    monkeypatch.chdir(tmp_path)
    Path(f"{name}.py").write_text(source)
    [((_, *arguments), expected)] = commands(session)
    status, output = run(*arguments)
    sys.modules.pop(name, None)
    assert_matches(expected, output)
    assert status == EXAMPLES[name]
