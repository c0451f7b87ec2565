"""`quorate traces update` follows steps by their effects, or leaves the file; the gate and `.stops` go along."""

import json
import os
import shlex
import signal
from pathlib import Path

import pytest

from quorate.checker.workflows.ci import stops
from quorate.models.language import ModelError
from quorate.traces import open_recording
from quorate.traces.replaying.updating.alignment import align

from ..compare.pairs import edited
from ..support.commands import git
from .repository import GATE, begin, commit, edit, expect

MODEL = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Version = Annotated[int, Range(0, "versions")]

@message
class Store:
    number: Version

@message
class Stored:
    number: Version

class Primary(Process):
    latest: Version = durable(0)
    confirmed: Version = ghost(0)

    @action
    def write(self) -> None:
        self.latest += 1
        self.broadcast(Store(self.latest), to=Backup)

    @receive
    def on_stored(self, m: Stored) -> None:
        self.confirmed = max(self.confirmed, m.number)

class Backup(Process):
    received: Version = durable(0)
    on_disk: Version = durable(0)

    @receive
    def on_store(self, m: Store) -> None:
        self.received = max(self.received, m.number)  # no answer yet

    @action
    def flush(self) -> None:
        require(self.received > self.on_disk)
        self.on_disk = self.received
        self.broadcast(Stored(self.on_disk), to=Primary)

class Mirror(Protocol):
    primaries: Cluster[Primary] = cluster(1)
    backups: Cluster[Backup] = cluster(1)
    versions: int = 2
    network = Bag(copies=1)

    @invariant
    def backed_up(self) -> bool:
        return all(p.confirmed <= b.on_disk for p in self.primaries for b in self.backups)
"""

BUG = "  # no answer yet", "\n        self.broadcast(Stored(m.number), to=Primary)"
UPDATE = "traces", "update", "traces/office", "--model", "model.py"
REPLAY = "replay", "traces/office", "--model", "model.py"
KEPT = "ci", "--only-kept"
STOPS = Path("traces/office/.stops")

WRITE = "    @action\n    def write(self) -> None:\n"
SEND = "        self.broadcast(Store(self.latest), to=Backup)\n"
CLIENT = (
    "class Primary(",
    "@message\nclass Put:\n    pass\n\nclass Client(Process):\n    @action\n    def put(self) -> None:\n"
    "        self.broadcast(Put(), to=Primary)\n\nclass Primary(",
    "    versions: int",
    "    clients: Cluster[Client] = cluster(1)\n    versions: int",
    WRITE,
    "    @receive\n    def on_put(self, m: Put) -> None:\n",
)


def add_action(name, *lines):
    body = "".join(f"        {line}\n" for line in lines)
    return "class Backup(", f"    @action\n    def {name}(self) -> None:\n{body}\nclass Backup("


RESEND = add_action("resend", "require(self.latest > 0)", SEND.strip())


def trace():
    (path,) = Path("traces/office").glob("*.json")
    return path


def list_steps():
    return [(step["action"], *step["arguments"].values()) for step in open_recording(trace()).steps[1:]]


def read_folder():
    return {path.name: path.read_bytes() for path in Path("traces/office").iterdir()}


def save(quorate, fixed=MODEL, buggy=None):
    """Commit a fixed model with the trace of its bug."""
    begin(buggy or edited(fixed, *BUG))
    expect(quorate("ci"), 1, "the trace is saved")
    Path("model.py").write_text(fixed)
    expect(quorate(*KEPT), 0, "fixed")
    commit()


def expect_guarded(quorate, bug=BUG):
    edit(*bug)
    result = quorate(*REPLAY)
    expect(result, 1, "reproduced")
    assert "other steps" not in result.output


def expect_saved_beside(quorate, before):
    """Check that the folder has its earlier files unchanged, and one more trace, whose own steps show a bug."""
    now = read_folder()
    (added,) = now.keys() - before.keys()
    del now[added]
    assert now == before
    result = quorate("replay", f"traces/office/{added}", "--model", "model.py")
    expect(result, 1, "reproduced")
    assert "other steps" not in result.output


def test_an_action_becomes_a_handler_beside_one_that_sends_the_same(quorate):
    save(quorate)
    edit(*RESEND, *CLIENT)
    expect(quorate(*UPDATE), 0, "write is now put, then on_put")
    assert list_steps() == [("put",), ("on_put",), ("on_store",), ("on_stored",)]
    assert STOPS.read_text().endswith("= 3\n")
    expect(quorate(*GATE, "--only-kept", "--accept-steps"), 0, "accepted: changed the step primaries.write")
    expect(quorate(*UPDATE), 0, "unchanged")
    expect_guarded(quorate)


def test_a_handler_may_keep_the_name_of_its_action(quorate):
    save(quorate)
    edit(*CLIENT, "on_put", "write")
    expect(quorate(*UPDATE), 0, "write is now put, then write")
    expect_guarded(quorate)


def test_the_bound_of_a_new_client_is_raised(quorate):
    save(quorate)
    edit(*CLIENT, "Client(Process):\n", 'Client(Process):\n    sent: Annotated[int, Range(0, "puts")] = durable(0)\n')
    edit("self.broadcast(Put()", "self.sent += 1\n        self.broadcast(Put()")
    edit("    versions: int", "    puts: int = 0\n    versions: int")
    expect(quorate(*UPDATE), 0)
    assert open_recording(trace()).header.parameters["puts"] == 1
    expect_guarded(quorate)


def test_a_new_argument_gets_the_value_with_the_recorded_effects(quorate):
    save(quorate)
    edit("write(self)", "write(self, is_sent: bool)", SEND, f"        if is_sent:\n    {SEND}")
    expect(quorate(*UPDATE), 0)
    assert list_steps()[0] == ("write", True)
    expect_guarded(quorate)


def test_a_step_that_the_fix_disables_is_recognised_without_its_guard(quorate):
    bug = "require(self.received > 0)", "pass"
    fixed = edited(MODEL, "self.received > self.on_disk", "self.received > 0", "Stored(self.on_disk)", "Stored(1)")
    save(quorate, fixed, edited(fixed, *bug))
    edit(
        "flush(self)", "settle(self, speed: Version)", "self.on_disk = ", "require(speed == 2)\n        self.on_disk = "
    )
    expect(quorate(*UPDATE), 0, "flush is now settle")
    assert list_steps()[0] == ("settle", 2)
    expect_guarded(quorate, bug)


def test_the_steps_after_the_stop_are_followed_and_the_states_renewed(quorate):
    save(quorate)
    edit("Stored", "Done", "on_stored", "on_done", "confirmed", "sure", "received", "got", "on_disk", "kept")
    edit(
        "    got: Version = durable(0)\n", "", "    kept: Version = durable(0)\n", "    kept: Version = durable(0)\nGOT"
    )
    edit("GOT", "    got: Version = durable(0)\n")
    expect(quorate(*UPDATE), 0, "received is now got", "on_disk is now kept", "Stored is now Done")
    last = open_recording(trace()).steps[-1]["state"]["processes"]
    assert last == {"primaries[0]": {"latest": 1, "sure": 1}, "backups[0]": {"kept": 0, "got": 1}}
    expect_guarded(quorate, (BUG[0], BUG[1].replace("Stored", "Done")))


@pytest.mark.parametrize(
    "successor",
    [
        RESEND,
        add_action("rewrite", "self.broadcast(Store(self.latest + 1), to=Backup)"),
        add_action("write_", "self.latest += 1"),
        add_action("idle", "pass"),
    ],
    ids=["disabled", "only sends", "only sets", "does nothing"],
)
def test_an_action_without_the_recorded_effects_is_no_new_name(quorate, successor):
    save(quorate)
    edit(WRITE, "    def unused(self) -> None:\n", *successor)
    before = read_folder()
    expect(quorate(*UPDATE), 2, "step 1, primaries[0] write(), cannot be followed", "the file is unchanged")
    assert read_folder() == before


def test_two_disabled_actions_with_the_recorded_effects_leave_a_doubt(quorate):
    save(quorate)
    body = "require(self.latest > 0)", "self.latest += 1", SEND.strip()
    edit(WRITE, "    def unused(self) -> None:\n", *add_action("first", *body), *add_action("second", *body))
    expect(quorate(*UPDATE), 2, "it could be first or second")


def test_a_given_rename_must_get_as_far_as_the_trace_did(quorate):
    save(quorate)
    edit(WRITE, "    def unused(self) -> None:\n", *RESEND)
    before = read_folder()
    expect(quorate(*UPDATE, "--rename", "write=resend"), 2, "migration failed")
    assert read_folder() == before


def test_the_trace_of_another_bug_does_not_replace_a_stale_one(quorate):
    save(quorate)
    edit(WRITE, "    def unused(self) -> None:\n", *add_action("guess", "self.confirmed = 1"))
    before = read_folder()
    expect(quorate(*UPDATE), 2, "other steps violate backed_up", "run: rm traces/office/")
    expect_saved_beside(quorate, before)


def test_a_step_that_the_fix_has_added_stays_out_of_the_trace(quorate):
    flush = MODEL[MODEL.index("    @action\n    def flush") : MODEL.index("class Mirror")]
    buggy = edited(MODEL, flush, "", *BUG)
    save(quorate, MODEL, buggy)
    edit("def write", "def submit")
    expect(quorate(*UPDATE), 0)
    assert list_steps() == [("submit",), ("on_store",), ("on_stored",)]
    expect_guarded(quorate, (flush, "", *BUG))


def test_a_round_that_an_update_has_added_may_fall_out_of_use(quorate):
    save(quorate)
    edit(*CLIENT[:4], "    latest:", "    is_asked: bool = durable(False)\n    latest:")
    edit(WRITE, f"{CLIENT[5]}        self.is_asked = True\n\n{WRITE}        require(self.is_asked)\n")
    expect(quorate(*UPDATE), 0, "write is now put, then on_put, then write")
    edit("self.broadcast(Put(), to=Primary)", "pass", "require(self.is_asked)", "pass", *BUG)
    result = quorate(*REPLAY)
    expect(result, 1, "reproduced")
    assert "short search" not in result.output


SKIPS_DISK = (
    "class Mirror(",
    "    @action\n    def hurry(self) -> None:\n        require(self.received > 0)\n"
    "        self.broadcast(Stored(self.received), to=Primary)\n\nclass Mirror(",
)


def test_a_deleted_variant_of_an_action_is_not_renamed_to_it_in_an_older_trace(quorate):
    begin(edited(MODEL, *SKIPS_DISK))
    expect(quorate("ci"), 1, "hurry")
    data = json.loads(trace().read_text())
    del data["definition"]
    trace().write_text(json.dumps(data))
    Path("model.py").write_text(MODEL)
    expect(quorate(*UPDATE), 2, "flush has similar effects")
    expect(quorate(*UPDATE, "--removed", "hurry"), 0)
    expect_guarded(quorate, SKIPS_DISK)


def test_a_faulty_action_is_found_if_it_returns_beside_its_successor(quorate):
    flush = MODEL[MODEL.index("    @action\n    def flush") : MODEL.index("class Mirror")]
    begin(edited(MODEL, flush, "", *SKIPS_DISK))
    expect(quorate("ci"), 1, "hurry")
    Path("model.py").write_text(MODEL)
    expect(quorate(*UPDATE), 0, "hurry is now flush")
    edit(*SKIPS_DISK)
    result = quorate(*REPLAY)
    expect(result, 1, "reproduced")
    assert "short search" not in result.output


def run_proposed(quorate, result):
    """Run the command with the renames that a failed update has asked about."""
    (line,) = (line for line in result.output.splitlines() if "run: quorate traces update" in line)
    return quorate(*shlex.split(line.partition("run: quorate ")[2]))


def test_the_name_of_a_step_that_the_fix_has_changed_is_asked_for(quorate):
    bug = SEND, f"{SEND}        self.confirmed = self.latest\n"
    fixed = edited(MODEL, "ghost(0)", "durable(0)")
    save(quorate, fixed, edited(fixed, *bug))
    edit(*RESEND, "def write", "def submit")
    edit("backed_up", "is_safe", "p.confirmed <= b.on_disk", "b.on_disk >= p.confirmed")
    before = read_folder()
    result = quorate(*UPDATE)
    expect(result, 2, "submit has only 2 of the 3", "if write is now submit", "--rename write=submit")
    assert read_folder() == before
    expect(run_proposed(quorate, result), 0, "write is now submit", "backed_up is now is_safe")
    expect_guarded(quorate, bug)


def test_the_name_of_a_message_that_only_the_bug_sends_is_asked_for(quorate):
    fixed = edited(MODEL, "        self.broadcast(Stored(self.on_disk), to=Primary)\n", "")
    fixed = edited(fixed, "self.confirmed = max(self.confirmed, m.number)", "pass  # trusts nobody")
    trusts = "pass  # trusts nobody", "self.confirmed = m.number"
    save(quorate, fixed, edited(fixed, *BUG, *trusts))
    edit("Stored", "Done", "on_stored", "on_done", "# trusts nobody", "# trusts nobody\n        self.latest = 0")
    edit(*add_action("idle", "pass"))
    result = quorate(*UPDATE)
    expect(result, 2, "--rename Stored=Done")
    edit("\n        self.latest = 0", "")
    expect(run_proposed(quorate, result), 0, "Stored is now Done")
    expect_guarded(quorate, (BUG[0], BUG[1].replace("Stored", "Done"), *trusts))


def test_the_name_of_a_property_that_allows_the_recorded_state_is_asked_for(quorate):
    save(quorate)
    edit("backed_up", "is_safe", "p.confirmed <= b.on_disk", "p.confirmed <= b.received")
    expect(quorate(*UPDATE), 2, "--rename backed_up=is_safe")


def test_the_repair_of_a_trace_that_is_stale_in_the_base_is_no_loss(quorate):
    save(quorate)
    edit("backed_up", "is_safe", *CLIENT)
    commit()
    expect(quorate(*UPDATE), 0)
    expect(quorate(*GATE, "--only-kept"), 0, "no weakening")


def test_another_run_under_the_name_and_header_of_a_trace_is_a_loss(quorate):
    save(quorate)
    path = trace()
    data = json.loads(path.read_text())
    original = open_recording(path)
    data["steps"], data["length"] = data["steps"][:2], 1
    path.write_text(json.dumps(data))
    expect(quorate(*GATE, "--only-kept"), 1, f"deleted the trace {path.name}")
    git(Path(), "checkout", "traces")
    assert align(original, open_recording(path)) == [0, 1, 2, 3]
    assert align(original, open_recording(path.read_text().replace('"number": 1}', '"number": 2}'))) is None
    assert align(original, open_recording(path.read_text().replace('"confirmed": 1', '"confirmed": 2'))) is None


EXPERIMENT = BUG[0], f"\n        self.on_disk = self.received{BUG[1]}"


@pytest.mark.parametrize("is_committed", [True, False])
def test_an_experiment_leaves_nothing_in_the_record(quorate, is_committed):
    save(quorate)
    if not is_committed:
        git(Path(), "rm", "-rq", "--cached", "traces")
        git(Path(), "commit", "-m", "Remove the traces")
    before = STOPS.read_text()
    edit(*EXPERIMENT)
    expect(quorate(*KEPT), 0, "all 3 steps are possible")
    edit(*EXPERIMENT[::-1])
    expect(quorate(*KEPT), 0, "fixed: step 3")
    assert STOPS.read_text() == before


def test_a_higher_number_counts_once_it_is_committed(quorate):
    save(quorate)
    edit(*EXPERIMENT)
    expect(quorate(*KEPT), 0)
    commit()
    edit(*EXPERIMENT[::-1])
    expect(quorate(*KEPT), 2, "but took 3 before")


def test_an_updated_trace_keeps_its_record_before_it_is_committed(quorate):
    save(quorate)
    edit("def write", "def submit")
    expect(quorate(*UPDATE), 0)
    edit(*EXPERIMENT)
    expect(quorate(*KEPT), 0)
    edit(*EXPERIMENT[::-1])
    expect(quorate(*KEPT), 0)
    edit("        self.latest += 1\n", "        require(self.latest > 0)\n")
    expect(quorate(*KEPT), 2, "but took 2 before")


SHIP = (
    SEND,
    "        self.is_due = True\n\n    @action\n    def ship(self) -> None:\n        require(self.is_due)\n"
    f"        self.is_due = False\n{SEND}",
    "    latest: Version",
    "    is_due: bool = durable(False)\n    latest: Version",
)


def test_to_join_two_steps_is_no_fix(quorate):
    save(quorate, edited(MODEL, *SHIP))
    before = read_folder()
    Path("model.py").write_text(MODEL)
    expect(quorate(*UPDATE), 2, "its bug was fixed before that step was removed")
    assert read_folder() == before
    expect(quorate(*UPDATE, "--removed", "ship"), 0, "fixed by the removal")
    expect(quorate(*GATE, "--only-kept"), 1, "of its steps instead of")


def test_a_removal_is_no_fix_while_other_steps_show_the_bug(quorate):
    begin(edited(MODEL, *SHIP, *BUG))
    expect(quorate("ci"), 1, "the trace is saved")
    before = read_folder()
    Path("model.py").write_text(edited(MODEL, *BUG))
    old = trace()
    expect(quorate(*UPDATE), 2, "the removal of its step has not fixed it", f"run: rm {old}")
    expect_saved_beside(quorate, before)
    old.unlink()
    Path("model.py").write_text(MODEL)
    expect(quorate(*KEPT), 0, "fixed")


def test_a_join_is_no_fix_even_if_the_replay_gets_past_the_removed_step(quorate):
    stamp = add_action("stamp", "require(self.latest > 0)", "self.is_stamped = True")
    field = "    latest: Version", "    is_stamped: bool = durable(False)\n    latest: Version"
    stamped = edited(
        MODEL, *stamp, *field, "        self.confirmed =", "        require(self.is_stamped)\n        self.confirmed ="
    )
    joined = edited(stamped, *stamp[::-1], SEND, f"{SEND}        self.is_stamped = True\n")
    save(quorate, stamped)
    before = read_folder()
    Path("model.py").write_text(joined)
    expect(quorate(*UPDATE), 2, "its bug was fixed before that step was removed", "undo the fix")
    git(Path(), "rm", "-rq", "--cached", "traces")
    git(Path(), "commit", "-m", "Remove the traces")  # the number of its line no longer counts, but the line does
    expect(quorate(*UPDATE), 2, "its bug was fixed before that step was removed")
    assert read_folder() == before
    edit(*BUG)
    expect(quorate(*UPDATE), 0, "updated: backed_up is violated", "other steps than the recorded ones")
    Path("model.py").write_text(joined)
    expect(quorate(*KEPT), 0, "fixed: step", "receives Stored")
    expect_guarded(quorate)


ONLY_SECOND = "m: Store) -> None:\n", "m: Store) -> None:\n        require(m.number == 2)\n"


@pytest.mark.parametrize("rename", [(), ("def write", "def submit")], ids=["current", "stale"])
def test_the_advice_for_a_trace_that_a_feature_stops_sooner_ends_the_failure(quorate, rename):
    save(quorate)
    edit(*ONLY_SECOND, *rename)
    fixed = Path("model.py").read_text()
    expect(quorate(*KEPT), 2, "quorate traces update")
    expect(quorate(*UPDATE), 2, "undo the fix and run this again")
    edit(*BUG)
    expect(quorate(*UPDATE), 0, "updated: backed_up is violated after 4 steps instead of 3")
    expect(quorate(*UPDATE), 0, "unchanged")
    Path("model.py").write_text(fixed)
    expect(quorate(*KEPT), 0, "fixed: step 4")
    assert stops.read_stops(trace()) == {"office": 3}
    expect_guarded(quorate)


@pytest.mark.parametrize("has_line", [True, False])
def test_a_trace_that_still_tests_its_fix_stays_beside_that_of_another_bug(quorate, has_line):
    save(quorate)
    if not has_line:
        STOPS.unlink()
    edit("class Mirror(", "    @action\n    def wipe(self) -> None:\n        self.on_disk = 0\n\nclass Mirror(")
    before = read_folder()
    expect(quorate(*UPDATE), 0, "unchanged", "other steps violate backed_up")
    expect_saved_beside(quorate, before)


@pytest.mark.parametrize("after", [1, 2, 3])
def test_a_signal_does_not_part_a_trace_from_its_line(quorate, monkeypatch, after):
    save(quorate)
    edit(*CLIENT)
    old, write, lines = trace(), stops.write, []

    def write_and_signal(path, text):
        write(path, text)
        lines.append(all(map(stops.read_stops, old.parent.glob("*.json"))))
        if len(lines) == after:
            os.kill(os.getpid(), signal.SIGTERM)

    monkeypatch.setattr(stops, "write", write_and_signal)
    expect(quorate(*UPDATE), 130, "interrupted")
    assert lines == [True, True, True]
    assert trace() != old
    assert (stops.read_stops(trace()), stops.read_stops(old)) == ({"office": 3}, {})


@pytest.mark.parametrize("ending", [".stops", ".json"])
def test_a_failed_write_changes_neither_a_trace_nor_its_line(quorate, monkeypatch, ending):
    save(quorate)
    edit(*CLIENT)
    before, write = read_folder(), stops.write

    def write_others(path, text):
        if path.name.endswith(ending):
            raise ModelError("unwritable", f"cannot write {path}")
        write(path, text)

    monkeypatch.setattr(stops, "write", write_others)
    expect(quorate(*UPDATE), 2, "error[unwritable]")
    assert read_folder() == before


def test_a_given_name_counts_even_if_another_action_has_the_old_one(quorate):
    save(quorate, edited(MODEL, *RESEND))
    edit("def write", "def other", "def resend", "def write", "def other", "def resend")
    expect(quorate(*UPDATE, "--rename", "write=resend"), 0, "write is now resend")
    expect_guarded(quorate)


BY_MEMBER = (
    '    @action\n    def write(self, mode: Literal["fast", "slow"]) -> None:\n        require(mode == WANTED)\n'
)
BY_ACTION = (
    "    @action\n    def fast(self) -> None:\n        require(self.latest < 9 * WANTED)\n        self.write()\n\n"
    "    @action\n    def slow(self) -> None:\n        require(self.latest >= 9 * WANTED)\n        self.write()\n\n"
    "    def write(self) -> None:\n"
)


@pytest.mark.parametrize(
    ("writes", "values"), [(BY_MEMBER, ('"fast"', '"slow"')), (BY_ACTION, ("1", "0"))], ids=["member", "action"]
)
def test_a_trace_of_the_same_shape_is_not_the_deleted_one(quorate, writes, values):
    source = edited(MODEL, WRITE, writes, "import Annotated", "import Annotated, Literal")
    fast, slow = (source.replace("WANTED", wanted) for wanted in values)
    save(quorate, fast)
    trace().unlink()
    Path("model.py").write_text(edited(slow, *BUG))
    expect(quorate("ci"), 1, "the trace is saved")
    Path("model.py").write_text(slow)
    expect(quorate(*GATE, "--only-kept"), 1, "deleted the trace")
