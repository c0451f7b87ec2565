"""A lost or restored disk breaks no bundled design rule by itself, and the rules still apply to other processes."""

from __future__ import annotations

from random import Random

import pytest

from quorate.checker import check
from quorate.checker.loading.bundled import everything
from quorate.checker.semantics import Kind, Outcome, PropertyEvaluator, System
from quorate.checker.semantics.properties import properties
from quorate.models.language import Clocks, Crash, Faults, LostDisk, Process, Ref, RestoredDisk, volatile
from quorate.models.raft import Raft, Server

from ..tiers import thin

MODELS = {
    each.name: each.model
    for each in everything()
    if any(isinstance(fault, Crash) for fault in each.model.faults) and "toys" not in each.name
}
FAULTS = {"lost": LostDisk(when="may_fail"), "restored": RestoredDisk()}


def with_fault(model, fault):
    class Faulty(model):
        faults: Faults = (fault, *(each for each in model.faults if isinstance(each, Clocks)))

        def may_fail(self, process: Process) -> bool:
            return True

    return Faulty


def violations(system, evaluator, random):
    """Yield the violations on a walk. The fault comes at a random time, and its process then takes no more steps."""
    state, victim = next(tried.state for _, tried in system.initial()), None
    backup_time, fault_time = sorted(random.sample(range(30), 2))
    for time in range(40):
        enabled = [(step, tried.state) for step, tried in system.successors(state) if isinstance(tried, Outcome)]
        enabled = [(step, after) for step, after in enabled if victim is None or step.process != victim]
        due = [pair for pair in enabled if pair[0].kind is Kind.BACKUP and time >= backup_time]
        due += [pair for pair in enabled if pair[0].is_disk_fault and time >= fault_time]
        usual = [pair for pair in enabled if pair[0].kind is not Kind.BACKUP and not pair[0].is_disk_fault]
        if not (due or usual):
            return
        # Deliveries make progress, whereas timeouts mostly use up the rounds.
        step, after = random.choices(due or usual, [8 if s.envelope else 1 for s, _ in due or usual])[0]
        yield from (*evaluator.of_step(state, step, after), *evaluator.of_state(after))
        state, victim = after, step.process if step.is_disk_fault else victim


def broken_rules(model, fault):
    system = System(with_fault(model, fault)())
    evaluator = PropertyEvaluator(system, [each.name for each in properties(system.shape) if each.is_rule])
    return {each.name for seed in range(20) for each in violations(system, evaluator, Random(seed))}


@thin(sample=3)
@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("name", MODELS)
def test_no_rule_breaks_if_the_process_stays_silent(name, fault):
    """Such a run is no worse than one in which the process crashes for good."""
    assert broken_rules(MODELS[name], FAULTS[fault]) == set()


def test_the_same_walks_break_rules_if_lost_writes_are_not_recorded():
    assert {"match_sound", "quorum_log", "committed_is_durable"} <= broken_rules(Raft, LostDisk())


class ForgetsVote(Server):
    voted_for: Ref[Server] | None = volatile(None)


def test_rule_still_applies_to_an_ordinary_crash():
    class Both(Raft):
        faults: Faults = (Crash(), RestoredDisk())

    result = check(
        Both.with_process(ForgetsVote)(servers=2), properties=["vote_once"], engine="reference", exactly=True
    )
    assert [moment.step.name for moment in result.violation.trace.moments[1:]] == ["timeout", "crash"]


@thin(sample=1)
@pytest.mark.parametrize("fault", FAULTS)
def test_first_violation_is_of_a_guarantee(fault):
    protocol = with_fault(Raft, FAULTS[fault])(terms=1, messages=4)
    assert check(protocol, exactly=True, symmetry=True).violation.name.startswith("single_leader_per_epoch")
