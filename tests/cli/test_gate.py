"""`quorate ci --compare`: the configuration, saved traces and accepted weakenings."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ..compare.sources import FORGETS, PRINTER
from ..support.commands import git
from ..tiers import thin
from .repository import CHECK, GATE, accept, begin, commit, configure, edit, expect, save_and_fix

QUICK = *GATE, "--only-kept"
LAST = "recovery = true\n"
WEAKEN = "ticket > 0 and ticket", "ticket > 1 and ticket"


@pytest.fixture
def office(folder):
    begin(PRINTER)


@pytest.mark.slow
def test_one_command_checks_and_compares(quorate, office):
    expect(quorate(*GATE), 0, "PASSED office against main no weakening", "PASSED office the whole state space")
    edit(*WEAKEN)
    expect(quorate("ci", "--only-kept"), 0)
    expect(quorate(*GATE), 1, "WEAKENED office against main changed property prints_once", "office the whole")


@thin(sample=6)
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("strict = true\n", "", "removed the key strict = true"),
        ("strict = true", "strict = false", "changed the key strict from true to false"),
        (LAST, "", "removed the key recovery"),
        (LAST, f"{LAST}parameters = {{ jobs = 1 }}\n", "lowered jobs from 2 to 1"),
        (LAST, f'{LAST}properties = ["prints_once"]\n', "added the key properties"),
        (LAST, f'{LAST}without = "crash"\n', "added the key without"),
        (LAST, f'{LAST}expect = "violated: prints_once"\n', 'added the key expect = "violated: prints_once"'),
        (LAST, f"{LAST}max-depth = 3\n", "added the key max-depth = 3"),
        (LAST, f"{LAST}seed = 3\n", "added the key seed"),
        (LAST, f'{LAST}accept = "early-stop"\n', 'added the key accept = ["early-stop"]'),
        ('name = "office"\nmodel = "model.py"', 'name = "other"\nmodel = "die-hard"', "removed the check"),
        ('name = "office"\n', 'name = "other"\nwaive-rules = true\n', "added the key waive-rules"),
        ('name = "office"', 'name = "other"', None),
        (LAST, f"{LAST}parameters = {{ crashes = 2, printers = 2 }}\n", None),
        (LAST, f"{LAST}deadlock = true\nthreads = 1\nseed = 0\n", None),
        ('exactly = true\nengine = "reference"\n', "", None),
    ],
)
def test_a_weaker_configuration_fails(quorate, office, old, new, expected):
    configure(old, new)
    expect(quorate(*QUICK), *((1, "WEAKENED", expected) if expected else (0, "no weakening")))


def test_a_pinned_parameter_is_a_weakening_even_if_it_is_higher(quorate, office):
    configure('exactly = true\nengine = "reference"\n', "")
    commit()
    configure(LAST, f"{LAST}parameters = {{ jobs = 3 }}\n")
    expect(quorate(*QUICK), 1, "no longer raises jobs")


def test_a_proof_must_not_pin_a_parameter(quorate, office):
    Path("quorate.toml").write_text('[[check]]\nname = "proof"\nmodel = "model.py"\nprove = true\n')
    commit()
    configure("prove = true\n", "prove = true\nparameters = { jobs = 2 }\n")
    expect(quorate(*QUICK), 1, "its proof now has only one value of jobs")


def test_a_goal_has_the_code_of_a_module_that_it_imports_itself(quorate, office):
    Path("judging.py").write_text("def is_done(desk):\n    return desk.is_idle()\n")
    edit("SPARE = 0", "SPARE = 0\nimport judging as loaded")
    edit("return all(desk.is_idle()", "import judging\n        return all(judging.is_done(desk)")
    commit()
    edit("desk.is_idle()", "True", file="judging.py")
    expect(quorate(*QUICK), 1, "changed recovery goal finishes")


def test_a_default_proof_must_not_cover_less(quorate, office):
    edit("class Office", '@default_proof("prints_once", "keeps_results", unbounded=["jobs"])\nclass Office')
    Path("quorate.toml").write_text('[[check]]\nname = "proof"\nmodel = "model.py"\nprove = true\n')
    commit()
    edit(', "keeps_results", unbounded=["jobs"]', "")
    expect(quorate(*QUICK), 1, "changed the key prove", "changed the key unbounded")


@pytest.mark.slow
@pytest.mark.parametrize("command", [QUICK, ("compare", "main:model.py", "--exactly", "--fail-on-weakening")])
def test_a_shared_rule_counts_even_if_it_fixes_a_bug_of_the_base(quorate, office, command):
    edit("require(self.done_up_to < self.sent_up_to)", "require(not self.is_idle())", "SPARE = 0", "SPARE = -1")
    commit()
    edit("SPARE = -1", "SPARE = 0")
    expect(quorate(*command), 1, "WEAKENED", "changed recovery goal finishes (through is_idle)")


def test_a_check_must_not_turn_to_a_copy_of_its_model(quorate, office):
    shutil.copy("model.py", "frozen.py")
    configure("model.py", "frozen.py")
    expect(quorate(*QUICK), 1, "no longer checks model.py")
    Path("model.py").unlink()
    expect(quorate(*QUICK), 0)


def test_a_check_must_not_drop_its_candidate_change(quorate, office):
    Path("change.py").write_text("from model import Printer\nclass Changed(Printer):\n    pass\n")
    configure(LAST, f'{LAST}with = "change.py"\n')
    expect(quorate(*QUICK), 0)
    commit()
    configure('with = "change.py"\n', "")
    expect(quorate(*QUICK), 1, "no longer checks change.py")


def test_the_configuration_may_follow_a_rename_and_move(quorate, office):
    configure(LAST, 'properties = ["prints_once"]\nwithout = "desks.resubmit"\nparameters = { jobs = 1 }\n')
    commit()
    renames = "prints_once", "is_safe", "resubmit", "again", "jobs", "pages"
    edit(*renames)
    configure(*renames, "[[check]]", "[[tool.quorate.check]]")
    Path("quorate.toml").rename("pyproject.toml")
    expect(quorate(*QUICK), 0, "no weakening")


def test_a_configuration_in_a_new_folder_is_compared_with_the_old_one(quorate, office, monkeypatch):
    Path("specs").mkdir()
    git(Path(), "mv", "model.py", "quorate.toml", "specs")
    monkeypatch.chdir("specs")
    expect(quorate(*QUICK), 0, "no weakening")
    edit(*WEAKEN)
    expect(quorate(*QUICK), 1, "changed property prints_once")


def test_the_base_imports_its_own_version_of_an_installed_package(quorate, office, monkeypatch):
    Path("src/shop").mkdir(parents=True)
    Path("src/shop/__init__.py").write_text("")
    Path("model.py").rename("src/shop/office.py")
    configure("model.py", "shop.office:Office")
    monkeypatch.syspath_prepend("src")
    commit()
    edit(*WEAKEN, file="src/shop/office.py")
    try:
        expect(quorate(*QUICK), 1, "changed property prints_once")
    finally:
        for name in ("shop", "shop.office"):
            sys.modules.pop(name, None)


def test_an_acceptance_covers_one_weakening_of_one_change(quorate, office):
    edit(*WEAKEN)
    accept(quorate(*QUICK))
    expect(quorate(*QUICK), 0, "accepted: changed property prints_once")
    edit("ticket > 1 and", "ticket > 2 and")
    expect(quorate(*QUICK), 1, "WEAKENED")
    edit("ticket > 2 and", "ticket > 0 and")
    commit()
    edit(*WEAKEN)
    expect(result := quorate(*QUICK), 1, "WEAKENED")
    accept(result)
    expect(quorate(*QUICK), 0, "accepted")


def test_only_the_changes_since_the_merge_base_count(quorate, office):
    git(Path(), "branch", "topic")
    configure(LAST, f"{LAST}deadlock = true\n")
    commit()
    git(Path(), "checkout", "topic")
    expect(quorate(*QUICK), 0)


def test_a_trace_may_move_but_not_go_or_stop_sooner(quorate, folder):
    trace = save_and_fix(quorate, PRINTER, FORGETS)
    trace = trace.rename(trace.with_name("reprint.json"))
    expect(quorate(*QUICK), 0)
    commit()
    edit("require(self.done_up_to < self.sent_up_to)", "require(self.done_up_to + 1 < self.sent_up_to)")
    Path("traces/office/.stops").unlink()
    expect(quorate(*QUICK), 1, "the trace reprint.json takes", "instead of")
    trace.unlink()
    expect(quorate(*QUICK), 1, "deleted the trace reprint.json")


@pytest.mark.slow
def test_a_migrated_trace_is_not_deleted(quorate, folder):
    trace = save_and_fix(quorate, PRINTER, FORGETS)
    edit("prints_once", "is_safe", "resubmit", "again", "Submit", "Job", "printers", "devices", "printed", "seen")
    expect(quorate("traces", "update", "traces/office", "--model", "model.py"), 0, "prints_once is now is_safe")
    assert not trace.exists()
    expect(quorate(*QUICK), 0, "fixed", "no weakening")


def test_a_base_that_cannot_be_loaded_needs_an_acceptance(quorate, office):
    edit("SPARE = 0", "SPARE = missing")
    commit()
    edit("SPARE = missing", "SPARE = 0")
    expect(result := quorate(*QUICK), 1, "cannot be compared", "NameError")
    accept(result)
    expect(quorate(*QUICK), 0)


def test_the_first_configuration_passes(quorate, folder):
    git(Path(), "init", "-b", "main")
    commit()
    Path("model.py").write_text(PRINTER)
    Path("quorate.toml").write_text(CHECK)
    expect(quorate(*QUICK), 0, "the base has no checks")


def test_bad_input_is_a_usage_error(quorate, office):
    expect(quorate("ci", "--compare", "origin/main"), 2, "fetch-depth: 0")
    configure(LAST, f"{LAST}[[weakening]]\nid = 3\n")
    expect(quorate(*QUICK), 2, "quorate.toml:8", "check, id and the list what")


def test_a_model_that_does_not_compile_is_an_error_and_no_weakening(quorate, office):
    edit("self.sent_up_to += 1", "self.sent_up_to += self.missing")
    expect(result := quorate(*QUICK), 2, "model.py", "missing")
    assert "[[weakening]]" not in result.output


def test_every_report_shows_a_weakening(quorate, office):
    edit(*WEAKEN)
    forms = "junit", "sarif", "gitlab", "html", "markdown", "jsonl"
    expect(quorate(*QUICK, *(f"--report={form}=report.{form}" for form in forms)), 1)
    assert [form for form in forms if "changed property prints_once" not in Path(f"report.{form}").read_text()] == []
    assert "[[weakening]]" in Path("report.markdown").read_text()
    comparison, search = map(json.loads, Path("report.jsonl").read_text().splitlines())
    assert search["outcome"] == "not checked"
    (entry,) = comparison["properties"]
    assert (entry["outcome"], entry["file"], entry["line"]) == ("violated", "quorate.toml", 2)


PEERS = """\
from typing import Annotated
from quorate.models.language import *

class Peer(External):
    decided: Annotated[int, Range(0, 1)] = durable(0)
    asked: bool = ghost(False)

    @action
    def propose(self) -> None:
        assert self.decided <= 1
        self.asked = True
        self.call("propose")

class Peers(Protocol):
    peers: Cluster[Peer] = cluster(2)
    faults = (Crash(),)

    @invariant
    def validity(self) -> bool:
        return any(peer.asked for peer in self.peers) or not any(peer.decided for peer in self.peers)
"""


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("not any", "not all", "changed property validity"),
        ("self.asked = True", "self.asked = False", "changed property validity (through propose)"),
        ("assert self.decided <= 1", "pass", "removed the assertions of propose"),
        ("(Crash(),)", "()", "only the base allows the fault crash"),
        ("cluster(2)", "cluster(1)", "lowered peers"),
        ("decided", "chosen", None),
    ],
)
def test_a_model_of_real_code_is_compared_without_running_that(quorate, folder, old, new, expected):
    begin(PEERS)
    Path("quorate.toml").write_text(f"[[check]]\nname = 'real'\nmodel = 'model.py'\nnode = ['{sys.executable}']\n")
    commit()
    edit(old, new)
    expect(quorate(*QUICK), *((1, expected) if expected else (0, "no weakening")))


def test_the_acceptance_of_a_retired_warning_still_loads(quorate, office):
    configure(LAST, f'{LAST}accept = "unknown-loss"\n')
    commit()
    edit("m.ticket > self.newest", "self.newest < m.ticket")
    expect(quorate(*GATE), 0, "no weakening")


RESPELL = "if ticket > 0 and ticket in self.printed", "if ticket in self.printed and 0 < ticket"


def test_a_counterexample_is_printed_and_a_doubt_is_called_a_change(quorate, office):
    edit(*WEAKEN)
    expect(quorate(*QUICK), 1, "in on_submit of printers[0], has_reprinted becomes False instead of True", "WEAKENED")
    edit(*WEAKEN[::-1], "bool = ghost(False)", "Ticket = ghost(0)", "has_reprinted = True", "has_reprinted = 1")
    expect(result := quorate(*QUICK), 1, "is not known", "CHANGED office against main")
    assert "weakened" not in result.output.lower()


def test_a_proved_change_keeps_its_trace_valid_also_after_the_merge(quorate, folder):
    save_and_fix(quorate, PRINTER, FORGETS)
    edit(*RESPELL)
    expect(quorate(*QUICK), 0, "is proved to say no less", "no weakening; changed property prints_once")
    commit()
    expect(quorate("ci", "--only-kept"), 0)
    edit("0 < ticket", "0 < ticket < 2")
    expect(quorate("ci", "--only-kept"), 3, "has changed since the trace was saved")


def test_the_tables_of_two_branches_add_up(quorate, office):
    changes = ("jobs: int = 2", "jobs: int = 1"), WEAKEN
    for change in changes:
        Path("model.py").write_text(PRINTER)
        edit(*change)
        accept(quorate(*QUICK))
    edit(*changes[0])
    expect(quorate(*QUICK), 0, "accepted: changed property prints_once", "lowered jobs")
    configure(LAST, f"{LAST}max-depth = 3\n")
    expect(result := quorate(*QUICK), 1, "added the key max-depth")
    assert "lowered jobs" not in result.output


def test_a_table_with_one_digest_for_all_still_counts(quorate, office):
    table = """
[[weakening]]
check = "office"
id = "bcd4bf3e44"
what = ["changed property prints_once (through what printers.on_submit records)", "lowered jobs from 2 to 1"]
"""
    edit(*RESPELL, "jobs: int = 2", "jobs: int = 1")
    configure(LAST, LAST + table)
    expect(quorate(*QUICK), 0, "accepted: lowered jobs")


def test_an_acceptance_without_a_comparison_covers_only_that_version(quorate, office):
    edit("SPARE = 0", "SPARE = missing")
    commit()
    edit("SPARE = missing", "SPARE = 0")
    accept(quorate(*QUICK))
    edit(*WEAKEN)
    expect(quorate(*QUICK), 1, "cannot be compared")


def test_a_comparison_that_does_not_happen_has_a_row(quorate, office):
    expect(quorate("ci", "--only-kept", "--compare", ""), 0, "not compared: --compare is empty")


def test_the_base_reads_an_ignored_module_and_the_row_says_so(quorate, office):
    Path(".gitignore").write_text("generated.py\n")
    Path("generated.py").write_text("SPARE = 0\n")
    Path("line\nbreak.txt").write_text("")
    edit("SPARE = 0", "from generated import SPARE")
    commit()
    expect(quorate(*QUICK), 0, "no weakening; both versions read generated.py, which Git ignores")


def test_the_base_has_its_own_version_of_a_submodule(quorate, office):
    Path("shared").mkdir()
    Path("shared/limits.py").write_text("JOBS = 2\n")
    for words in (("init", "-b", "main"), ("add", "-A"), ("commit", "-m", "Add the limits")):
        git(Path("shared"), *words)
    edit("SPARE = 0", "SPARE = 0\nfrom shared.limits import JOBS", "jobs: int = 2", "jobs: int = JOBS")
    commit()
    Path("shared/limits.py").write_text("JOBS = 1\n")
    git(Path("shared"), "commit", "-am", "Lower the limit")
    expect(quorate(*QUICK), 1, "lowered jobs from 2 to 1")


def test_the_base_reads_only_the_files_that_it_opens(quorate, office):
    Path("notes.txt").write_text("No check reads this.\n")
    commit()
    blob = subprocess.run(
        ["git", "rev-parse", "HEAD:notes.txt"], capture_output=True, text=True, check=True
    ).stdout.strip()
    Path(".git/objects", blob[:2], blob[2:]).unlink()
    edit(*WEAKEN)
    expect(quorate(*QUICK), 1, "changed property prints_once")


def test_a_second_project_is_not_compared_with_the_first(quorate, office, monkeypatch):
    Path("locks").mkdir()
    Path("locks/quorate.toml").write_text('[[check]]\nname = "locks"\nmodel = "peterson"\n')
    monkeypatch.chdir("locks")
    expect(quorate(*QUICK), 0, "not compared: the base has no checks")
