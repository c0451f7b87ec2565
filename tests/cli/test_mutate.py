"""`quorate mutate` and `mutate`: the edits, their fates, and the report."""

import ast
import json
import re
from pathlib import Path

import pytest

from quorate.checker import Fate, mutate
from quorate.checker.frontend import compile_model
from quorate.checker.loading.model import load
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import BoundsMode, CheckRequest
from quorate.checker.workflows.mutation.analysis import Analysis
from quorate.checker.workflows.mutation.edits import list_edits
from quorate.checker.workflows.mutation.mistakes import MistakeFinder
from quorate.checker.workflows.mutation.trial import Trial, judge, try_edit

from ..manual import blocks
from ..strategies.plans import keep_only
from ..tiers import thin

MODEL = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

@message
class Ask:
    pass

@message
class Grant:
    pass

class Voter(Process):
    has_voted: bool = durable(False)
    noted: bool = ghost(False)

    @receive
    def on_ask(self, m: Ask, sender: Ref[Candidate]) -> None:
        if self.has_voted:
            return
        self.has_voted = True
        self.noted = True
        self.send(sender, Grant())

class Candidate(Process):
    has_asked: bool = volatile(False)
    votes: set[Ref[Voter]] = volatile(set())
    leads: bool = volatile(False)
    is_proud: bool = volatile(False)

    @action
    def ask(self) -> None:
        require(not self.has_asked)  # mutate: harmless
        self.has_asked = True  # mutate: harmless
        self.broadcast(Ask(), to=Voter)

    @receive
    def on_grant(self, m: Grant, sender: Ref[Voter]) -> None:
        self.votes.add(sender)
        if self.is_quorum(self.votes):
            self.leads = True
        if self.leads and len(self.votes) >= 0:
            self.is_proud = True

class Vote(Protocol):
    voters: Cluster[Voter] = cluster(2)
    candidates: Cluster[Candidate] = cluster(2)
    network = MessageSet()

    @invariant
    def one_leader(self) -> bool:
        return sum(1 for each in self.candidates if each.leads) <= 1

    @invariant
    def is_small(self) -> bool:
        return all(len(each.votes) <= 2 for each in self.candidates)
"""

CRASHING = MODEL.replace("    network =", "    faults = (Crash(times=2, of=Voter),)\n    network =")

CHANGE = """\
from vote import *

class Strict(Candidate):
    @receive
    def on_grant(self, m: Grant, sender: Ref[Voter]) -> None:
        self.votes.add(sender)  # mutate: harmless
        self.leads = self.votes == self.members(Voter)  # the only line
"""


ADDED_STEP = """\
from vote import *

class Rested(Candidate):
    is_tired: bool = volatile(False)

    @action
    def work(self) -> None:
        self.is_tired = True

    @action
    def rest(self) -> None:
        require(self.is_tired)  # mutate: harmless
        self.is_tired = False  # mutate: harmless
"""

LAMP = """\
from quorate.models.language import *

class Lamp(Protocol):
    is_on: bool = shared(False)

    @action
    def switch(self) -> None:
        self.is_on = True

    @action
    def toggle(self, is_on: bool) -> None:
        self.is_on = self.is_on and is_on  # mutate: harmless

    @recovery_goal()
    def shines(self) -> bool:
        return self.is_on
"""


FLICKER = """
    is_dim: bool = shared(False)

    @action
    def flicker(self) -> None:
        self.is_dim = not self.is_dim  # mutate: harmless
"""

INVARIANT = """
    top: int = 1

    @invariant
    def is_bool(self) -> bool:
        return self.is_on or self.top > 0
"""

WITHOUT_GOAL = LAMP.partition("    @recovery_goal")[0]


def exercised(option=""):
    witness = "\n    def is_lit(self) -> bool:\n        return self.is_on\n"
    return witness + INVARIANT.replace("    def", f"    @vacuous_unless(is_lit{option})\n    def")


def analyse(source, folder):
    (folder / "vote.py").write_text(source)
    return Analysis(load(str(folder / "vote.py")).model(), CheckRequest(engine="reference", exactly=True)).run(None)


def test_each_edit_gets_its_fate(tmp_path):
    result = analyse(MODEL, tmp_path)
    assert {each.edit.description: each.fate for each in result.edits} == {
        "`has_voted` is lost in a crash": Fate.NEEDS_FAULT,
        "`self.has_voted` is always false": Fate.CAUGHT,
        "`self.has_voted = True` is omitted": Fate.CAUGHT,
        "`not self.has_asked` is always true": Fate.HARMLESS,
        "`self.has_asked = True` is omitted": Fate.HARMLESS,
        "`self.votes.add(sender)` is omitted": Fate.STOPS_PROGRESS,
        "`self.is_quorum(self.votes)` is always true": Fate.CAUGHT,
        "`self.is_quorum(self.votes)` accepts one process too few": Fate.CAUGHT,
        "`self.leads = True` is omitted": Fate.STOPS_PROGRESS,
        "`self.leads` is always true": Fate.ADDS_BEHAVIOUR,
        "`len(self.votes) >= 0` is always true": Fate.CHANGES_NOTHING,
        "`len(self.votes) >= 0` accepts one process too few": Fate.CHANGES_NOTHING,
        "`len(self.votes) >= 0` becomes `len(self.votes) > 0`": Fate.CHANGES_NOTHING,
        "`self.is_proud = True` is omitted": Fate.ADDS_BEHAVIOUR,
    }
    first = result.survivors[0]
    assert (first.edit.place.source().split()[1], len(first.run)) == ("self.leads", 3)
    assert (bool(result), result.idle_properties) == (False, ["is_small"])
    assert (tmp_path / "vote.py").read_text() == MODEL


def test_a_lost_field_is_checked_if_its_process_can_crash(tmp_path):
    excused = "".join(
        line if "durable" in line else f"{line[:-1]}  # mutate: harmless\n" for line in CRASHING.splitlines(True)
    )
    result = analyse(excused, tmp_path)
    assert [(each.edit.kind.value, each.caught_by) for each in result.with_fate(Fate.CAUGHT)] == [
        ("durable", ("one_leader",))
    ]
    assert result


@pytest.mark.parametrize(
    ("body", "values"),
    [
        ("if a: return", ["false"]),
        ("if a: self.accept(); return", ["true", "false"]),
        ("if a: self.reject()\nelse: self.accept()", ["true", "false"]),
        ("if a: self.accept()", ["true"]),
        ("x = 1 if a else 2", ["true", "false"]),
        ("x = [each for each in items if a]", ["true"]),
        ("match m:\n case Ack() if a: pass", ["true"]),
        ("is_granted = b or (a and a)", ["true", "true"]),
        ("if a and a: self.accept()", ["true", "true"]),
        ("self.history = 1 if a else 2", []),
        ("if a: raise ValueError", []),
        ("assert a < b", []),
    ],
)
def test_a_condition_is_ignored_in_each_direction_that_lets_code_run(body, values):
    mistakes = MistakeFinder(["history"], (), ()).find(ast.parse(body))
    assert [each.description for each in mistakes] == [f"`a` is always {value}" for value in values]


@thin(sample=4)
@pytest.mark.parametrize(
    "is_enough",
    [
        "len(self.votes) >= 2",
        "not len(self.votes) < 2",
        "not 2 > len(self.votes)",
        "self.votes == self.members(Voter)",
        "not self.votes != self.members(Voter)",
        "not self.votes < self.members(Voter)",
        "sum(1 for each in self.votes) >= 2",
        "2 * self.count() > len(self.members(Voter))",
        "self.count() > len(self.members(Voter)) // 2",
        "self.count() >= 2 * 1",
    ],
)
def test_each_way_to_write_a_quorum_gets_one_that_is_too_small(tmp_path, is_enough):
    source = MODEL.replace("self.is_quorum(self.votes)", is_enough).replace(
        "\nclass Vote(", "\n    def count(self) -> int:\n        return len(self.votes)\n\nclass Vote("
    )
    (tmp_path / "vote.py").write_text(source)
    protocol = load(str(tmp_path / "vote.py")).model()
    edits = list_edits(compile_model(protocol))
    (edit,) = (each for each in edits if each.kind.value == "quorum" and ">= 0" not in each.description)
    request = CheckRequest(engine="reference", bounds=BoundsMode.FIXED)
    assert run_check(protocol, request)
    assert try_edit(protocol, edit, request, None).violated == ("one_leader",)


def test_a_wait_for_all_peers_gets_a_quorum_edit():
    (mistake,) = MistakeFinder((), (), ()).find(ast.parse("self.acks == self.peers"))
    (weaker,) = mistake.replacements
    assert ast.unparse(weaker) == "len(self.peers - frozenset(self.acks)) <= 1"


def test_the_manual_shows_edits_of_its_example(tmp_path):
    (tmp_path / "election.py").write_text(blocks("docs/quick-reference.md", "python")[0])
    edits = list_edits(compile_model(load(str(tmp_path / "election.py")).model))
    (output,) = blocks("docs/mutate.md", "text")
    shown = re.findall(r"election.py:(\d+) +(.*)", output)
    assert len(shown) == 2
    assert set(shown) <= {(str(each.place.line), each.description) for each in edits}
    assert f"{len(edits)} edits:" in output


def test_a_bundled_protocol_has_every_kind_of_edit():
    edits = list_edits(compile_model(load("raft.fsync").model))
    assert {each.kind.value for each in edits} == {"quorum", "condition", "comparison", "sync", "durable", "assignment"}
    assert not any(each.lacks_fault for each in edits)


@pytest.mark.slow
def test_only_a_candidate_change_is_edited(quorate):
    Path("vote.py").write_text(MODEL)
    Path("strict.py").write_text(CHANGE)
    done = quorate(
        "mutate", "vote.py", "--with", "strict.py", "-p", "voters=2", "--format", "json", "--fail-on-survivor"
    )
    found = json.loads(done.stdout)
    assert [(each["file"], each["line"], each["kind"], each["fate"]) for each in found["edits"]] == [
        ("strict.py", 7, "assignment", "stops_progress"),
        ("strict.py", 7, "quorum", "caught"),
        ("strict.py", 6, "assignment", "harmless"),
    ]
    assert (done.exit_code, found["check"]["verdict"]) == (1, "holds")


@pytest.mark.slow
def test_a_model_with_only_a_recovery_goal_skips_the_short_search(tmp_path):
    (tmp_path / "lamp.py").write_text(LAMP)
    result = mutate(load(str(tmp_path / "lamp.py")).model())
    assert [each.caught_by for each in result.with_fate(Fate.CAUGHT)] == [("shines",)]
    assert result
    assert str(result) == f"{result.model}: {result.summary}"


@pytest.mark.slow
@pytest.mark.parametrize("restriction", [("-p", "top=1", "--exactly"), ("--property", "is_bool")])
def test_a_goal_that_the_options_leave_out_is_named_and_can_be_checked(quorate, restriction):
    Path("lamp.py").write_text(LAMP + FLICKER + INVARIANT)
    without = quorate("mutate", "lamp.py", *restriction)
    assert "less progress that nothing notices: add --recovery to check shines" in without.stdout
    assert "@recovery_goal" not in without.stdout
    checked = quorate("mutate", "lamp.py", *restriction, "--recovery", "--format", "json")
    assert [each["caught_by"] for each in json.loads(checked.stdout)["edits"]] == [["shines"], [], [], [], []]


TEMPORAL = f"""{WITHOUT_GOAL}{FLICKER}
    def is_lit(self) -> bool:
        return self.is_on

    @leads_to(whenever=is_lit)
    def shines(self) -> bool:
        return self.is_on
"""

DEAD_ENDS = {
    "no transition leaves the initial states": WITHOUT_GOAL + INVARIANT,
    "every property is vacuous": WITHOUT_GOAL + FLICKER + exercised(),
    "the protocol makes no progress": (
        WITHOUT_GOAL + FLICKER + exercised(", required=True") + INVARIANT.replace("is_bool", "other")
    ),
    "meets the precondition of shines": LAMP.replace("goal()", "goal(when=lambda self: self.is_on)") + FLICKER,
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("reason", "source"), [*DEAD_ENDS.items(), ("every property is vacuous", TEMPORAL)], ids=[*DEAD_ENDS, "temporal"]
)
def test_a_check_that_fails_because_nothing_happens_catches_the_edit(tmp_path, reason, source):
    (tmp_path / "lamp.py").write_text(source)
    result = mutate(load(str(tmp_path / "lamp.py")).model())
    (caught,) = result.with_fate(Fate.CAUGHT)
    assert reason in caught.reason
    assert result


@pytest.mark.slow
def test_an_edit_that_disables_a_step_of_the_change_is_caught(quorate, monkeypatch):
    keep_only(monkeypatch, lambda run: False, walks_far=True)
    Path("vote.py").write_text(MODEL)
    Path("rested.py").write_text(ADDED_STEP)
    done = quorate("mutate", "vote.py", "--with", "rested.py", "--property", "one_leader", "--format", "json")
    (omitted,) = (each for each in json.loads(done.stdout)["edits"] if each["fate"] != "harmless")
    assert omitted["fate"] == "caught"
    assert "the change adds candidates.rest, but no search took it" in omitted["reason"]


def test_a_check_that_falls_short_leaves_the_edit_undecided(tmp_path):
    (tmp_path / "vote.py").write_text(MODEL)
    request = CheckRequest(engine="reference", bounds=BoundsMode.FIXED, state_limit=2)
    trial = Trial.of(run_check(load(str(tmp_path / "vote.py")).model(), request))
    edit = list_edits(compile_model(load(str(tmp_path / "vote.py")).model))[0]
    assert judge(edit, trial, trial).fate is Fate.UNDECIDED


def test_recovery_needs_a_goal(quorate):
    Path("vote.py").write_text(MODEL)
    done = quorate("mutate", "vote.py", "--recovery")
    assert done.exit_code == 2
    assert "has no recovery goal" in done.stderr


def test_a_broken_model_is_not_edited(quorate):
    Path("vote.py").write_text(MODEL.replace("self.has_voted = True", "pass"))
    done = quorate("mutate", "vote.py")
    assert done.exit_code == 1
    assert "the model must hold before its edits can be checked" in done.stdout


def test_an_interrupt_keeps_what_is_known(tmp_path):
    (tmp_path / "vote.py").write_text(MODEL)

    def interrupt(line):
        if not line().startswith("0 caught"):
            raise KeyboardInterrupt

    result = Analysis(load(str(tmp_path / "vote.py")).model(), CheckRequest(engine="reference", exactly=True)).run(
        None, interrupt
    )
    assert result.interrupted
    assert result.with_fate(Fate.CAUGHT)
    assert result.with_fate(Fate.UNCHECKED)
    assert not result.with_fate(Fate.UNDECIDED)
