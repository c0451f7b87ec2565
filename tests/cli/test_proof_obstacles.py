"""The output of `prove` for kept bounds, refusals, false lemmas and interrupts."""

import json
from pathlib import Path

import pytest

from quorate import checker
from quorate.checker.cli import progress
from quorate.checker.engines.symbolic.deadline import Work
from quorate.checker.pipeline.proving import induction, repairs, status
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.semantics.client_history import RECORDER_LEMMA
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..budgets import wait_until
from ..compare.pairs import edited
from ..manual import FILES
from ..tiers import thin

AUDIT = """\
from typing import Annotated

from quorate.models.language import *

Count = Annotated[int, Range(0, "most")]


class Audit(Protocol):
    most: int = 2
    made: Count = shared(0)
    shipped: Count = shared(0)
    received: Count = shared(0)
    notes: Annotated[list[bool], AtMost("most")] = shared([])

    @action
    def make(self) -> None:
        self.made += 1
        self.notes.append(False)

    @action
    def ship(self) -> None:
        self.shipped = self.made
        self.notes = sorted(True for note in self.notes)

    @action
    def take(self) -> None:
        self.received = self.shipped

    @invariant
    def safe(self) -> bool:
        return self.received <= self.made
"""
MARKING = "self.notes = sorted(True for note in self.notes)"
COUNTING = "self.shipped = sum(1 for note in self.notes if not note)"

STORE = """\
from quorate.invariants import ClientHistory, RecordedClient, linearizable
from quorate.models.language import *


class Value(Symbol, size="values"):
    pass


class Client(RecordedClient[Value]):
    @action
    def give_up(self, is_known: bool) -> None:
        self.invoke("read")
        if is_known:
            self.fail()
        else:
            self.time_out()

    @action
    def read(self) -> None:
        self.invoke("read")
        self.respond(None)


class Store(ClientHistory[Client]):
    clients: Cluster[Client] = cluster(1)
    values: int = 1
    is_open: bool = shared(False)
    invariants = (linearizable,)

    @action
    def open(self) -> None:
        self.is_open = True

    @lemma
    def nothing_is_written(self) -> bool:
        return all(not operation.writes and operation.value is None for operation in self.past)

    @invariant
    def is_either(self) -> bool:
        return self.is_open or not self.is_open
"""


@pytest.fixture
def prove(quorate, monkeypatch):
    monkeypatch.setattr(progress, "_meter", lambda style, name: progress.PlainMeter(name))

    def run(source, *options):
        Path("own.py").write_text(source)
        return quorate("prove", "own.py", "--jobs", "1", *options)

    return run


def report(done):
    return json.loads(done.stdout)


def test_a_list_that_the_invariant_does_not_need_keeps_no_bound(prove):
    done = prove(AUDIT, "--format", "json")
    assert (done.exit_code, report(done)["unbounded"]) == (0, ["most"])
    assert report(done)["omitted"] == [f"own.py:23:9: {MARKING}"]
    assert report(done)["warnings"] == ["that the omitted code cannot fail is shown only for most=2"]
    assert "most=2 stays, unless the proof can do without this code: cannot sort" in done.stderr


def test_omitted_code_that_fails_above_the_bound_is_not_proved(prove):
    done = prove(edited(AUDIT, MARKING, f"{MARKING}\n        assert self.notes.count(True) < 3"))
    assert done.exit_code == 1
    assert "an assertion fails" in done.stdout


def test_the_bound_stays_if_the_proof_needs_the_code(prove):
    done = prove(edited(AUDIT, MARKING, COUNTING))
    assert done.exit_code == 0
    assert done.stdout.splitlines()[3].strip().startswith("no bound is lifted, so this covers no more than")
    assert "warning: bound kept on most; without it, cannot compute with a count" in done.stdout


@pytest.mark.slow
def test_a_bound_that_must_stay_is_told_with_its_line_and_another_spelling(prove, monkeypatch):
    limits = []
    monkeypatch.setattr(repairs, "infer_lemmas", lambda *arguments, limit, **options: limits.append(limit))
    source = edited(AUDIT, "self.received <= self.made", "self.received <= sum(1 for note in self.notes)")
    told = prove(source).stderr
    assert "most=2 must stay: cannot compute with a count of unboundedly many items, at own.py:31" in told
    assert "to lift it, compare it with a constant of at most 3, use a @quorum method, or keep the count" in told
    prove(source, "--time-limit", "90")
    prove(AUDIT)
    assert limits == [Work(25), 90, repairs.INFERENCE_WORK]


LARGE = edited(
    AUDIT,
    "    notes:",
    "    marks: set[tuple[Count, Count, Count, Count]] = shared(set())\n    notes:",
    "most: int = 2",
    "most: int = 12",
)


def test_a_refusal_shows_the_first_obstacle_and_does_not_advise_what_was_tried(prove):
    done = prove(edited(LARGE, "self.received <= self.made", "sum(1 for note in self.notes) <= self.made"))
    assert done.exit_code == 2
    assert "own.py:32:16: error[too-many-values]: cannot compute with a count" in done.stderr
    assert "because this keeps the bound on most, and then the type" in done.stderr
    assert "--unbounded" not in done.stderr


@pytest.mark.slow
def test_a_model_that_is_too_large_with_its_bound_is_proved_without_the_code(prove):
    done = prove(edited(LARGE, "self.received <= self.made", "self.shipped <= self.made"), "--format", "json")
    assert (done.exit_code, report(done)["unbounded"]) == (0, ["most"])
    assert report(done)["warnings"] == ["it is not shown that the omitted code cannot fail"]


@pytest.mark.slow
def test_the_history_of_clients_brings_its_lemma_to_the_properties_that_read_it(prove):
    done = prove(STORE, "--no-infer", "--format", "json")
    assert (done.exit_code, set(report(done)["lemmas"])) == (0, {"nothing_is_written", RECORDER_LEMMA})
    done = prove(edited(STORE, "@lemma", "@invariant"), "--invariant", "is_either", "--format", "json")
    assert (report(done)["verdict"], report(done)["lemmas"]) == ("proved", [])


def test_a_counterexample_is_shown_while_inference_goes_on_and_after_an_interrupt(prove, monkeypatch):
    told = []
    tell = status.ProofStatus.tell_counterexample

    def wait_and_interrupt(*arguments, heartbeat, **options):
        wait_until(lambda: heartbeat() or told)
        raise KeyboardInterrupt

    monkeypatch.setattr(status, "QUIET_SECONDS", 0)
    monkeypatch.setattr(status.ProofStatus, "tell_counterexample", lambda *both: told.append(tell(*both)))
    monkeypatch.setattr(repairs, "infer_lemmas", wait_and_interrupt)
    done = prove(FILES["baton.py"])
    assert "no verdict yet: the proof goes on" in done.stderr
    assert "does not preserve one_owner" in done.stderr
    assert done.exit_code == 130
    assert "interrupted while inferring lemmas" in done.stdout
    assert "does not preserve one_owner" in done.stdout
    assert len(done.stdout.splitlines()) <= 25


def test_an_obstacle_is_named_before_a_narrower_scope_is_encoded(prove, monkeypatch):
    monkeypatch.setattr(status, "QUIET_SECONDS", 0)
    told = prove(AUDIT).stderr
    obstacle = told.index("the proof tries to keep some bounds; without them, cannot sort")
    assert "own.py:23" in told[obstacle : told.index("most=2 stays")]


def test_each_step_is_named_while_it_is_encoded():
    stages = []
    checker.prove(TwoPhaseCommit(), jobs=1, infer=False, stage=stages.append)
    steps = [stage for stage in dict.fromkeys(stages) if ", step " in stage]
    assert stages[0] == "encoding the model"
    assert steps[-1].endswith(f"step {len(steps)} of {len(steps)}")


@pytest.fixture
def end_time_in(monkeypatch):
    """Let the time of a proof be over from the call of a function on."""

    def arrange(owner, name):
        ended, function = [], getattr(owner, name)
        monkeypatch.setattr(Deadline, "is_over", property(lambda deadline: deadline.seconds == 3600 and bool(ended)))
        monkeypatch.setattr(owner, name, lambda *given, **named: ended.append(1) or function(*given, **named))

    return arrange


@thin("solving")
@pytest.mark.parametrize(
    ("owner", "name", "stage"),
    [
        (status.ProofStatus, "show_encoding", "encoding the model"),
        (status.ProofStatus, "show_obligation", "proving obligation 1"),
        (induction, "check_limits", ""),
    ],
    ids=["encoding", "solving", "last stage"],
)
def test_a_proof_that_runs_out_of_time_is_unknown(prove, end_time_in, owner, name, stage):
    source = edited(AUDIT, MARKING, "self.notes = []", "received <= self.made", "shipped <= self.made")
    assert prove(source, "--time", "1h").exit_code == 0
    end_time_in(owner, name)
    done = prove(source, "--time", "1h")
    assert done.exit_code == 3
    assert done.stdout.startswith("UNKNOWN")
    assert f"the time limit of 3600 s was reached while {stage}" in done.stdout


def test_a_configured_proof_has_a_time_too(quorate, end_time_in):
    Path("quorate.toml").write_text('[[check]]\nname = "it"\nmodel = "two_phase_commit"\nprove = true\ntime = "1h"\n')
    end_time_in(status.ProofStatus, "show_encoding")
    done = quorate("ci")
    assert (done.exit_code, "the time limit of 3600 s" in done.stdout) == (3, True)


@pytest.mark.slow
def test_a_counterexample_has_the_least_bounds_if_the_given_ones_are_too_large(prove):
    done = prove(edited(LARGE, MARKING, "self.notes = []"), "--no-infer", "--format", "json")
    assert (done.exit_code, report(done)["verdict"]) == (3, "not inductive")
    assert report(done)["failure"]["trace"]["parameters"]["most"] == 1
