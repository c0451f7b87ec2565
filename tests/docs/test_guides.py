"""The commands in the guides print what the guides show, and the claims beside them are true."""

import re
import sys
from collections import Counter
from pathlib import Path

import pytest

from ..manual import FILES, ROOT, assert_console_examples, blocks, list_saved_files, quoted, read, rows, run, save
from ..tiers import thin

GUIDES = [
    "README.md",
    "docs/how-it-works.md",
    "docs/quick-reference.md",
    "docs/change.md",
    "docs/members.md",
    "docs/databases.md",
    "docs/refinement.md",
    "docs/faults.md",
    "docs/timers.md",
    "docs/liveness.md",
    "docs/counterexamples.md",
    "docs/mutate.md",
    "docs/ci.md",
    "docs/proofs.md",
    "docs/implementation.md#Drive a system with a script",
    "docs/follow.md",
    "docs/large-models.md#Resume a finished search",
    "docs/cost.md",
    "docs/from-tla.md",
    "docs/compiler.md",
    "docs/command-line.md",
]
"""The pages whose examples need only the saved files. The others have tests beside their features."""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    save(*FILES)
    Path("tests").symlink_to(ROOT / "tests")
    yield
    for file in tmp_path.glob("*.py"):
        sys.modules.pop(file.stem, None)


def test_no_two_files_have_one_name():
    counts = Counter(name for name, _ in list_saved_files())
    assert [name for name, count in counts.items() if count > 1] == []


@thin("README.md", "docs/members.md")
@pytest.mark.parametrize("page", GUIDES)
def test_commands_print_the_documented_output(page):
    assert_console_examples(page)


def test_the_front_page_shows_the_first_example_of_the_readme():
    assert blocks("docs/index.md", "python") == [FILES["vote.py"]]
    (shown,) = blocks("docs/index.md", "console")
    assert shown == blocks("README.md", "console")[0].replace(".venv/bin/", "")


def test_the_first_example_holds_with_a_durable_vote():
    Path("vote.py").write_text(FILES["vote.py"].replace("= volatile(", "= durable("))
    assert run("check", "vote.py", "--strict")[0] == 0


def test_phases_and_budgets_are_shown_only_on_request():
    command = ["check", "raft", "--with", "forgetful.py", "--property", "single_leader_per_epoch", "-p", "crashes=1"]
    brief = run(*command, "--symmetry")[1]
    verbose = run(*command, "--symmetry", "-v")[1]
    for detail in ("timeout()  [initialise]", "crash left"):
        assert detail not in brief
        assert detail in verbose
    assert "crashes\n" in brief


def test_tutorial_output_and_diagram_match():
    assert_console_examples("docs/start.md")
    assert Path("lost.svg").read_text() == (ROOT / "docs/start.svg").read_text()


def test_documented_fix_for_late_rejections_holds():
    (fix,) = re.findall(r"With `(max\(.+?)` it holds", read("docs/change.md"))
    Path("hint.py").write_text(FILES["hint.py"].replace("m.last_index + 1", fix))
    assert fix in Path("hint.py").read_text()
    bounds = "-p", "servers=2", "-p", "terms=3", "--exactly", "--any-messages"
    assert run("check", "raft", "--with", "hint.py", *bounds)[0] == 0


def test_documented_fix_for_the_hung_leader_holds():
    (fix,) = re.findall(r"add `(require\(.+?)` to `heartbeat`", read("docs/liveness.md"))
    Path("standby.py").write_text(FILES["standby.py"].replace("self.broadcast(", f"{fix}; self.broadcast("))
    assert run("check", "watched_standby.py", "--exactly", "--recovery", "--engine", "reference")[0] == 0


def test_an_outage_that_is_no_failure_hides_the_tie():
    Path("weights.py").write_text(FILES["weights.py"].replace("    @failure\n", ""))
    assert run("check", "weights.py", "--exactly", "--recovery", "--strict")[0] == 0


def test_the_compiler_guide_quotes_the_present_code():
    page = "docs/compiler.md"
    linked = [ROOT / "docs" / path for path in re.findall(r"\]\((\.\./\S+\.py)\)", read(page))]
    _, *excerpts = blocks(page, "python")
    assert len(excerpts) == 3
    for excerpt in excerpts:
        assert any(excerpt in file.read_text() for file in linked), excerpt
    examples = rows(f"{page}#6. Tests compare each stage with Python")
    assert len(examples) == 5
    for link, line, _ in examples:
        assert quoted(line)[0] in (ROOT / quoted(link)[0]).read_text()
    (commands,) = blocks(page, "sh")
    assert all((ROOT / path).exists() for path in re.findall(r"tests/\S+", commands))
