"""The short report of `prove`: counterexamples to induction, and the open obligations after a stop."""

import json
import re
from pathlib import Path

import pytest

from quorate.checker import prove as prove_protocol
from quorate.checker.cli import prove as prove_command
from quorate.checker.core import build_cti
from quorate.checker.core.results.proof import Answer, Obligation, ObligationResult, Proof
from quorate.checker.engines.symbolic.prove import Prover
from quorate.checker.loading.model import load
from quorate.checker.pipeline.proving import explanation
from quorate.checker.reporting.proof_brief import WIDTH, brief_report
from quorate.checker.reporting.proof_text import ProofReport
from quorate.checker.semantics import System
from quorate.checker.semantics.timers.timing import TAG

from ..compare.pairs import edited
from . import gap_models as models

SAYS_FALSE = "if it can,"


@pytest.fixture
def prove(quorate):
    def run(source, *options):
        Path("own.py").write_text(source)
        return quorate("prove", "own.py", "--no-infer", "--jobs", "1", *options)

    return run


def section(done, label):
    """Return the lines of a report under a label, with single spaces."""
    found = re.search(rf"^{label} +(.*(?:\n {{10}}.*)*)", done.stdout, re.MULTILINE)
    return [" ".join(line.split()) for line in found[1].splitlines()]


def with_lemma(source, body):
    return f"{source}\n    @lemma\n    def added(self) -> bool:\n        return {body}\n"


def test_copies_are_shown_and_the_lemma_is_not_called_false(prove):
    done = prove(models.COPIES)
    assert "in flight 2 copies of Order(serial=1) from waiters[0] to kitchens[0]" in section(done, "state")
    assert "Bag(copies=1)" in done.stdout
    assert SAYS_FALSE not in done.stdout


def test_the_copies_are_still_the_obstacle_after_inference_has_failed(prove):
    done = prove(models.COPIES, "--infer", "--time-limit", "20")
    assert section(done, "reason")[0].startswith("kitchens.on_order does not preserve an_order_is_open")
    assert "Bag(copies=1)" in done.stdout
    assert "an_order_is_open: kitchens.on_order" in section(done, "open")


def test_both_remedies_for_copies_give_a_proof(prove):
    assert prove(edited(models.COPIES, "Bag()", "Bag(copies=1)")).exit_code == 0
    numbered = edited(
        models.COPIES,
        "        self.cooked += 1",
        "        require(m.serial > self.cooked)\n        self.cooked += 1",
        "k.cooked < w.taken ==",
        "0 < w.taken ==",
    )
    assert prove(numbered).exit_code == 0


def test_a_queue_is_shown_in_order_and_a_lemma_with_skip_excludes_it(prove):
    done = prove(models.ORDER)
    assert "in flight Write() then Open() from writers[0] to disks[0]" in section(done, "state")
    assert "skip=1" in done.stdout
    assert SAYS_FALSE not in done.stdout
    lemma = "all(disk.is_open for disk in self.disks) or not self.under_way(Open, skip=1)"
    assert prove(with_lemma(models.ORDER, lemma)).exit_code == 0


def test_a_missing_message_is_named(prove):
    done = prove(models.ORDER, "--no-lemmas")
    assert "no Open in flight" in section(done, "unseen")[0]


def test_a_budget_is_shown_with_the_process_that_is_down_and_a_condition_replaces_it(prove):
    done = prove(models.BUDGET)
    assert re.fullmatch(r"faults replicas\[\d\] is down a crash left in the budget", *section(done, "state"))
    assert "Crash(when=...)" in done.stdout
    assert SAYS_FALSE not in done.stdout
    condition = (
        "\n    def all_up(self, replica: Replica) -> bool:\n        return not any(is_down(r) for r in self.replicas)\n"
    )
    assert prove(edited(models.BUDGET, "stays_down=True", 'stays_down=True, when="all_up"') + condition).exit_code == 0


def test_broadcasts_are_grouped_and_wrapped_but_not_cut(prove):
    lines = prove(models.BROADCASTS).stdout.splitlines()
    state = lines[next(n for n, line in enumerate(lines) if line.startswith("state")) :][:9]
    assert max(map(len, state)) <= 10 + WIDTH
    text = " ".join(" ".join(state).split())
    senders = ", ".join(f"members[{number}]" for number in range(4))
    for generation in (0, 1):
        assert f"(generation_of_the_sender={generation}) from {senders} to all their peers" in text


def test_every_process_is_shown(prove):
    done = prove(models.BYZANTINE, "-p", "witnesses=7")
    assert sum("has_seen=False" in line for line in section(done, "state")) >= 6


def test_the_byzantine_process_is_named_with_what_it_forges(prove):
    done = prove(models.BYZANTINE)
    (faulty,) = re.findall(r"faults +(\S+) is faulty \(Byzantine\)", done.stdout)
    assert f"{faulty} (forged)" in section(done, "step")[1]
    assert re.fullmatch(r"in flight Vouch\(\) from \S+ to \S+, \S+", section(done, "state")[-1])


@pytest.mark.parametrize(
    ("source", "state"),
    [
        (models.RESTART, ["stores[0] saved=True loaded=False", "faults a crash left in the budget"]),
        (models.HISTORY, ["is_armed=True is_open=False has_rung=False"]),
    ],
    ids=["restart", "history"],
)
def test_the_fields_that_run_beside_a_step_are_shown(prove, source, state):
    done = prove(source)
    assert section(done, "state") == state
    assert SAYS_FALSE in done.stdout


def loaded(source, folder):
    (folder / "direct.py").write_text(source)
    return load(str(folder / "direct.py")).model()


def test_a_timer_that_expires_early_is_shown_not_to_outlast_the_other(tmp_path):
    system = System(loaded(models.TIMERS, tmp_path))
    ((_, initial),) = system.initial()
    ((_, started),) = system.successors(initial.state)
    before = started.state.with_shared(initial.state.shared)  # which forgets the order of the timers
    (after,) = (tried.state for step, tried in system.successors(before) if step.name == "expire_fan")
    gap = explanation.explain_gap(build_cti(system, [before, after], "is_cooled", ["is_cooled"]))
    assert gap.fields == {
        "ovens[0]": ["baking=Timer(3)", "fan=Timer(5)"],
        "timers": ["ovens[0].fan is not known to outlast ovens[0].baking"],
    }
    assert gap.unreached == ("(ovens[0].fan is not known to outlast ovens[0].baking)",)


def test_a_timer_that_two_fields_share_is_shown(tmp_path):
    # The solver may give this counterexample or the one above, so the test builds it.
    system = System(loaded(models.TIMERS, tmp_path))
    ((_, initial),) = system.initial()
    ((_, started),) = system.successors(initial.state)
    names = [field.name for field in system.shape.shapes["ovens"].fields]
    fields = dict(zip(names, started.state.processes[0], strict=True))
    fields[f"{TAG}fan"] = fields[f"{TAG}baking"]
    before = started.state._replace(shared=initial.state.shared, processes=(tuple(fields.values()),))
    (after,) = (tried.state for step, tried in system.successors(before) if step.name == "expire_fan")
    gap = explanation.explain_gap(build_cti(system, [before, after], "is_cooled", ["is_cooled"]))
    assert gap.fields == {"ovens[0]": ["baking=Timer(3)", "fan=Timer(5)", "fan is the same timer as baking"]}


def test_a_lemma_about_timers_gives_a_proof(prove):
    assert prove(models.TIMERS).exit_code == 3
    lemma = "all(outlasts(oven.fan, oven.baking) for oven in self.ovens if oven.baking is not None)"
    assert prove(with_lemma(models.TIMERS, lemma)).exit_code == 0


def test_a_partition_is_shown_when_it_heals(tmp_path):
    proof = prove_protocol(loaded(models.PARTITION, tmp_path), infer=False, jobs=1)
    (healing,) = (failure.trace for failure in proof.failures if failure.obligation.action == "heal")
    assert explanation.explain_gap(healing).fields["faults"] == ["a partition separates sites[0] from sites[1]"]


def test_the_whole_state_is_shown_if_a_sample_has_the_chosen_facts_and_no_violation(prove, monkeypatch):
    monkeypatch.setattr(explanation, "_step_functions", lambda program, step: ())
    assert section(prove(models.RESTART), "state")[0] == "stores[0] saved=True loaded=False unrelated=False"


@pytest.fixture
def interrupted(prove, monkeypatch):
    """Prove a model that has six obligations, and interrupt the proof after the first two."""

    def make_progress(spec, meter):
        def progress(done, total, obligation):
            if done == 2:
                raise KeyboardInterrupt

        return progress

    monkeypatch.setattr(prove_command, "make_proof_progress", make_progress)
    return lambda *options: prove(edited(models.COPIES, "Bag()", "Bag(copies=1)"), *options)


def test_an_interrupt_names_the_obligations_that_were_not_reached(interrupted):
    done = interrupted()
    assert done.exit_code == 130
    assert section(done, "so far")[0].endswith("2 obligations proved, and 4 open")
    assert sorted(section(done, "open")) == [
        "an_order_is_open: kitchens.on_order, waiters.take",
        "nothing_unordered: kitchens.on_order, waiters.take",
    ]
    pairs = [
        (name, step)
        for name in ("an_order_is_open", "nothing_unordered")
        for step in ("kitchens.on_order", "waiters.take")
    ]
    listed = interrupted("-v").stdout.partition("open obligations\n")[2].partition("\n\n")[0]
    assert sorted(listed.splitlines()) == sorted(f"  {step} preserves {name}" for name, step in pairs)
    found = json.loads(interrupted("--format", "json").stdout)["open"]
    assert sorted((entry["property"], entry["action"]) for entry in found) == pairs


def test_an_interrupt_after_the_induction_leaves_open_that_no_step_fails(prove, monkeypatch):
    def interrupt(*arguments):
        raise KeyboardInterrupt

    monkeypatch.setattr(Prover, "exclude_failures", interrupt)
    assert section(prove(edited(models.COPIES, "Bag()", "Bag(copies=1)")), "open") == ["no failure: every step"]


def test_a_time_limit_during_the_encoding_leaves_every_property_open(prove):
    done = prove(models.COPIES, "--time-limit", "0.000001")
    assert section(done, "open") == ["nothing_unordered: every step", "an_order_is_open: every step"]


def test_many_undecided_obligations_take_three_lines():
    obligations = [Obligation("consecution", name, f"step_{number}") for name in "abcde" for number in range(6)]
    outcomes = tuple(ObligationResult(obligation, Answer.UNKNOWN, 1.0, "timeout") for obligation in obligations)
    report = brief_report(ProofReport(Proof("model", {}, ("a",), tuple("bcde"), outcomes, 1.0)), explain=None)
    assert "open      a: step_0, step_1, step_2, and 3 more\n          b: step_0," in report
    assert "\n          and 3 more\nmore " in report
