"""A repository that gates its merges on quorate, from `init` through a bug, its fix and later pull requests."""

import subprocess
import sys
from pathlib import Path

import pytest

from quorate.checker.cli import main

from ..support.command_line import mentions
from ..tiers import thin

MODEL = """\
from __future__ import annotations
from typing import Annotated, Literal
from quorate.models.language import *

Round = Annotated[int, Range(0, "rounds")]

@message
class Claim:
    round: Round
    urgency: Literal["low", "high"]

@message
class Yield:
    round: Round

class Arbiter(Process):
    promised: Round = durable(0)

    @receive
    def on_claim(self, m: Claim, sender: Ref[Rival]) -> None:
        if m.round >= self.promised:
            self.promised = m.round
            self.send(sender, Yield(m.round))

class Rival(Process):
    needed: int = parameter("needed")
    round: Round = durable(0)
    votes: set[Ref[Arbiter]] = volatile(set())
    owns: bool = volatile(False)

    @action
    def claim(self, round: Round) -> None:
        require(self.round == 0 and round > 0)
        self.round = round
        self.broadcast(Claim(round, "high"), to=Arbiter)

    @receive
    def on_yield(self, m: Yield, sender: Ref[Arbiter]) -> None:
        self.votes.add(sender)
        if len(self.votes) >= self.needed:
            self.owns = True

class Contest(Protocol):
    arbiters: Cluster[Arbiter] = cluster(1)
    rivals: Cluster[Rival] = cluster(2)
    rounds: int = 1
    needed: int = 1
    network = Bag(copies=1)

    @invariant
    def one_owner(self) -> bool:
        return all(a.id == b.id or a.round != b.round for a in self.rivals for b in self.rivals if a.owns and b.owns)

    @invariant
    def has_claimed(self) -> bool:
        return all(rival.round > 0 for rival in self.rivals if rival.owns)
"""

CHECK = """\
[[check]]
name = "contest"
model = "contest.py"
exactly = true
engine = "reference"
"""

FIX = "m.round >= self.promised", "m.round > self.promised"
UNFIX = FIX[::-1]
WEAKEN = "a.id == b.id or", "a.id == b.id or a.round > 0 or"

NEW_ROUND = [
    ("class Arbiter(Process):\n", "@message\nclass Open:\n    pass\n\nclass Arbiter(Process):\n"),
    (
        "    @receive\n    def on_claim",
        "    @action\n    def open(self) -> None:\n        HELLO\n\n    @receive\n    def on_claim",
    ),
    ("HELLO", "self.broadcast(Open(), to=Rival)"),
    (
        "    @action\n    def claim",
        "    @receive\n    def on_open(self, m: Open) -> None:\n        KNOW\n\n    @action\n    def claim",
    ),
    ("KNOW", "self.knows = True"),
    ("    owns: bool", "    knows: bool = volatile(False)\n    owns: bool"),
    ("require(self.round == 0", "require(self.knows and self.round == 0"),
]


def edit(*changes, file="contest.py"):
    text = Path(file).read_text()
    for old, new in changes:
        assert old in text
        text = text.replace(old, new)
    Path(file).write_text(text)


def expect(result, status, *parts):
    assert (result.exit_code, mentions(" ".join(result.output.split()), *parts)) == (status, True), result.output


@pytest.fixture
def saved(quorate):
    """Save the trace of the bug, under a check that is not strict."""
    Path("contest.py").write_text(MODEL)
    Path("quorate.toml").write_text(CHECK)
    expect(quorate("ci"), 1, "one_owner is violated after 6 steps")
    return lambda *options: quorate("traces", "update", "traces/contest", "--model", "contest.py", *options)


@pytest.mark.slow
def test_each_pull_request_gets_the_right_exit_status(quorate):
    expect(quorate("init"), 0)
    assert "strict = true" in Path("quorate.toml").read_text()
    Path("contest.py").write_text(MODEL)
    Path("quorate.toml").write_text(f"{CHECK}strict = true\n")
    expect(quorate("ci"), 1, "one_owner is violated")

    edit(WEAKEN)
    expect(quorate("ci"), 2, "stale", "one_owner holds only because it has changed")
    edit(WEAKEN[::-1], FIX)
    expect(quorate("ci"), 0, "fixed: step 6", "1 trace replayed")

    edit(("Yield", "Concede"), ("def claim", "def bid"), ("one_owner", "is_exclusive"))
    expect(quorate("ci"), 2, "stale")
    update = quorate("traces", "update", "traces/contest", "--model", "contest.py")
    expect(update, 0, "Yield is now Concede", "claim is now bid", "one_owner is now is_exclusive")
    expect(quorate("ci"), 0, "fixed: step 6")

    edit(("votes", "backers"), ("    owns: bool", "    is_idle: bool = volatile(False)\n    owns: bool"))
    expect(quorate("ci"), 0, "fixed: step 6")

    Path("base.py").write_text(Path("contest.py").read_text())
    compare = "compare", "base.py", "contest.py", "--exactly"
    expect(quorate(*compare, "--fail-on-weakening"), 0)
    edit(WEAKEN)
    expect(quorate("ci", "--only-kept"), 3, "is_exclusive no longer forbids the recorded violation")
    expect(quorate(*compare), 0)
    expect(quorate(*compare, "--fail-on-weakening"), 1, "WEAKENED", "changed property is_exclusive")

    edit(WEAKEN[::-1], ("self.owns = True", "pass"))
    expect(quorate("ci"), 2, "is_exclusive is vacuous", "the check is strict")

    edit(("            pass", "            self.owns = True"), UNFIX)
    expect(quorate("ci", "--only-kept"), 1, "reproduced")


SMALL = "-p", "servers=2", "-p", "terms=1", "-p", "entries=1"
BRIEF = {
    "check": (*SMALL, "--exactly", "--engine", "reference", "--max-depth", 2, "--allow-inconclusive"),
    "simulate": (*SMALL, "--walks", 2, "--steps", 5, "--engine", "reference"),
    "compare": (*SMALL, "--exactly"),
    "mutate": ("-p", "servers=1", "-p", "terms=1", "-p", "entries=1", "--exactly", "--property", "log_terms"),
    "prove": (*SMALL, "--invariant", "leader_votes_for_itself", "--jobs", 1, "--time-limit", "1h"),
    "bmc": (*SMALL, "--depth", 1),
    "layout": SMALL,
    "ir": (),
    "graph": (*SMALL, "--by", "role", "--without", "servers.timeout", "--output", "states.graphml"),
    "cost": SMALL,
}


@pytest.mark.slow
def test_every_command_takes_the_files_of_init(quorate, spawn):
    expect(quorate("init"), 0)
    with_model = {name for name in main.list_commands(None) if "MODEL" in quorate(name, "--help").output.split("\n")[0]}
    assert with_model - {*BRIEF} == {"init", "explore", "watch"}
    for name, options in BRIEF.items():
        result = quorate(name, "raft", "--with", "protocol/cautious.py", *options)
        status = 3 if name in ("simulate", "bmc") else 0  # those two search only a part
        assert result.exit_code == status, f"{name}: {result.output}"
    server = spawn("explore", "raft", "--with", "protocol/cautious.py")
    assert "http://" in server.stdout.readline()
    server.kill()
    server.communicate()
    watch = spawn("watch", "raft", "--with", "protocol/cautious.py", *BRIEF["check"], "-q")
    assert "INCONCLUSIVE" in watch.stdout.readline()
    watch.kill()
    watch.communicate()


def test_only_a_strict_check_fails_on_a_warning(quorate, folder):
    Path("contest.py").write_text(MODEL)
    Path("quorate.toml").write_text(CHECK)
    edit(FIX, ("self.owns = True", "pass"))
    expect(quorate("ci"), 0, "is vacuous")
    expect(quorate("ci", "--strict", "--report", "junit=junit.xml"), 2, "the check is strict")
    assert mentions(Path("junit.xml").read_text(), 'errors="1"', "<error", "one_owner is vacuous")
    Path("quorate.toml").write_text(f"{CHECK}strict = true\n")
    command = [
        sys.executable,
        "-m",
        "pytest",
        "-q",
        "-p",
        "no:cacheprovider",
        "-p",
        "quorate.testing.plugin",
        "quorate.toml",
    ]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert (done.returncode, "warning: one_owner is vacuous" in done.stdout) == (1, True), done.stdout


@pytest.mark.slow
def test_a_replay_takes_constants_from_its_check(quorate, saved):
    edit(("cluster(1)", "cluster(2)"), ("needed: int = 1", "needed: int = 2"))
    used = (
        "with needed=2, where the trace has needed=1",
        "with arbiters=1 from the trace, where the check has arbiters=2",
    )
    expect(quorate("ci", "--only-kept"), 0, "fixed", *used)
    expect(quorate("ci", "--only-kept", "--strict"), 2, "with its own cluster sizes")
    expect(quorate("replay", "traces/contest", "--model", "contest.py"), 1, "needed=1 from the trace", "needed=2")
    Path("quorate.toml").write_text(f"{CHECK}parameters = {{ needed = 1 }}\n")
    expect(quorate("ci", "--only-kept"), 1, "reproduced")


def test_checks_that_share_a_folder_replay_with_their_own_constants(quorate, saved):
    other = CHECK.replace('"contest"', '"careful"') + 'traces = "traces/contest"\nparameters = { needed = 2 }\n'
    Path("quorate.toml").write_text(CHECK + other)
    expect(quorate("ci", "--only-kept"), 1, "reproduced")


SHIFTS = {
    "rounds count in twos": [("self.round = round", "self.round = 2 * round"), ("Claim(round,", "Claim(2 * round,")],
    "rounds start later": [("round > 0)", "round > 0)\n        round += 1")],
    "a new round of messages": NEW_ROUND,
}


@thin(sample=1)
@pytest.mark.parametrize("changes", SHIFTS.values(), ids=SHIFTS)
def test_a_shifted_bug_is_not_fixed(quorate, saved, changes):
    edit(*changes)
    expect(quorate("ci", "--only-kept"), 1, "reproduced")
    edit(FIX)
    expect(quorate("ci", "--only-kept"), 0, "fixed")


def test_a_fixed_trace_that_stops_earlier_gets_a_warning_until_that_is_accepted(quorate, saved):
    edit(FIX)
    expect(quorate("ci", "--only-kept", "--strict"), 0, "fixed: step 6")
    edit(("Yield", "Concede"))
    expect(saved(), 0)
    edit(*NEW_ROUND)
    for _ in range(2):
        expect(quorate("ci", "--only-kept", "--strict"), 2, "takes 0 of its 6 steps, but took 5 before", ".stops")
    Path("traces/contest/.stops").write_text("<<<<<<< HEAD\n")
    expect(quorate("ci", "--only-kept"), 0, ".stops cannot be read")
    Path("traces/contest/.stops").unlink()
    expect(quorate("ci", "--only-kept", "--strict"), 0, "fixed: step 1")


def test_a_fix_by_a_guard_is_named(quorate, saved):
    edit(("if m.round >= self.promised:", "require(m.round > self.promised)\n        if True:"))
    expect(quorate("ci", "--only-kept"), 0, "fixed", "require(m.round > self.promised)")


RENAMES = {
    "an action": [("def claim", "def bid")],
    "an argument": [("round: Round) -> None:", "number: Round) -> None:\n        round = number")],
    "both messages and their handlers": [("Claim", "Want"), ("Yield", "Give"), ("on_claim", "a"), ("on_yield", "b")],
    "a cluster": [("rivals", "peers")],
    "a parameter": [("rounds", "top")],
    "a literal": [('"high"', '"urgent"')],
    "the property and a field": [("one_owner", "is_safe"), ("owns", "won")],
    "an action and its message": [("def claim", "def bid"), ("Claim", "Offer")],
}


@thin(sample=1)
@pytest.mark.parametrize("changes", RENAMES.values(), ids=RENAMES)
def test_a_fixed_trace_follows_a_rename_and_still_guards_its_bug(quorate, saved, changes):
    edit(FIX, *changes)
    expect(saved(), 0, "updated", "is now")
    expect(quorate("ci", "--only-kept", "--strict"), 0, "fixed: step 6")
    edit(UNFIX)
    replayed = quorate("replay", "traces/contest", "--model", "contest.py")
    expect(replayed, 1, "reproduced")
    assert "other steps" not in replayed.output


REMOVALS = {
    "the property": [("    @invariant\n    def one_owner", "    def one_owner")],
    "the action": [
        (
            "    @action\n    def claim",
            "    @action\n    def rest(self, n: Round) -> None:\n        pass\n\n    def claim",
        ),
    ],
}


@pytest.mark.parametrize("changes", REMOVALS.values(), ids=REMOVALS)
def test_a_removal_is_not_taken_for_a_rename(saved, changes):
    (trace,) = Path("traces/contest").glob("*.json")
    before = trace.read_text()
    edit(FIX, *changes)
    expect(saved(), 2, "migration failed", "--rename OLD=NEW")
    assert trace.read_text() == before


def test_a_rename_can_be_given(saved):
    edit(FIX, ("one_owner", "is_safe"), ("a.owns and b.owns", "a.owns and b.owns and a.is_up"))
    edit(("    owns: bool", "    is_up: bool = volatile(True)\n    owns: bool"))
    expect(saved(), 2, "migration failed")
    expect(saved("--rename", "one_owner"), 2, "OLD=NEW")
    expect(saved("--rename", "one_owner=is_safe"), 0, "one_owner is now is_safe")


SHARED_RULE = [
    ("len(self.votes) >= self.needed", "self.is_enough(len(self.votes))"),
    ("class Contest", "    def is_enough(self, count: int) -> bool:\n        return count >= 0\n\nclass Contest"),
    ("all(rival.round > 0 for rival in self.rivals if rival.owns)", "not any(r.is_enough(0) for r in self.rivals)"),
]


@thin(sample=1)
@pytest.mark.parametrize(
    ("change", "status", "outcome"),
    [
        (("count >= 0", "count >= 1"), 0, "fixed"),
        (("is_enough(0)", "is_enough(-1)"), 2, "stale"),
        (("is_enough(0) for r in self.rivals)", "is_enough(0) for r in self.rivals) or self.rounds > 0"), 2, "stale"),
    ],
)
def test_a_fix_of_a_rule_that_the_property_shares_needs_no_other_states(quorate, change, status, outcome):
    Path("contest.py").write_text(MODEL)
    Path("quorate.toml").write_text(f"{CHECK}strict = true\n")
    edit(FIX, *SHARED_RULE)
    expect(quorate("ci"), 1, "has_claimed is violated after 0 steps")
    edit(change)
    expect(quorate("ci", "--only-kept"), status, outcome)


def test_a_fix_by_a_constant_alone_passes_a_strict_check(quorate):
    Path("contest.py").write_text(MODEL)
    Path("quorate.toml").write_text(f"{CHECK}strict = true\n")
    edit(FIX, ("cluster(1)", "cluster(2)"))
    expect(quorate("ci"), 1, "one_owner is violated")
    edit(("needed: int = 1", "needed: int = 2"))
    expect(quorate("ci"), 0, "fixed", "with needed=2")
