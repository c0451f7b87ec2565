"""The Byzantine protocols decide after a change of leader, and block the attacks that break their mutants."""

import pytest

from quorate.checker.semantics import System
from quorate.checker.semantics.recovery.checker import RecoveryChecker
from quorate.models.byzantine import hotstuff, pbft, tendermint
from quorate.models.byzantine.hotstuff import HotStuff
from quorate.models.byzantine.pbft import PBFT
from quorate.models.byzantine.tendermint import Tendermint
from quorate.models.language.recovery import recovery_goals

from .scripts import Blocked, Script


def values(module):
    return module.Value.nth(0), module.Value.nth(1)


@pytest.mark.parametrize(("model", "name"), [(Tendermint, "validators"), (PBFT, "replicas"), (HotStuff, "replicas")])
@pytest.mark.parametrize("size", range(1, 8))
def test_quorums_share_a_correct_process_and_need_no_faulty_one(model, name, size):
    protocol = model(**{name: size})
    system, f = System(protocol), protocol.parameters["f"]
    _, start = next(iter(system.attempts(None)))
    process = next(iter(getattr(system.filled_view(start.state).protocol, name)))
    least = min(count for count in range(size + 1) if process.is_quorum(frozenset(system.refs[:count])))
    assert 3 * f < size <= 3 * f + 3
    assert 2 * least - size > f
    assert least <= size - f


def test_tendermint_decides_the_locked_value_under_the_next_proposer():
    v, w = values(tendermint)
    run = Script(Tendermint(), faulty=[0])
    run.deliver([1, 2], tendermint.Proposal(0, v, -1), 0)
    run.deliver([3], tendermint.Proposal(0, w, -1), 0)
    run.act([1], "upon_prevotes", v)
    run.act([2, 3], "timeout_prevote")
    run.act([1, 2, 3], "timeout_precommit")
    run.act([1], "propose", w)
    run.deliver([2, 3], tendermint.Proposal(1, v, 0), 1)
    run.act([1, 2, 3], "upon_prevotes", v)
    run.act([1, 2, 3], "upon_precommits", 1, v)
    assert [each.decision for each in run.view().validators] == [None, v, v, v]


def test_tendermint_unlocks_only_for_a_newer_quorum_of_prevotes():
    v, w = values(tendermint)
    run = Script(Tendermint(rounds=3), faulty=[2])
    run.act([0], "propose", v)
    run.deliver([3], tendermint.Proposal(0, v, -1), 0)
    run.act([0], "upon_prevotes", v)
    run.act([3], "timeout_prevote")
    run.act([0, 1, 3], "timeout_precommit")
    run.act([1], "propose", w)
    run.deliver([0], tendermint.Proposal(1, w, -1), 1)
    run.act([0, 1], "timeout_prevote")
    run.act([0], "timeout_precommit")
    with pytest.raises(Blocked):  # validator 0 was locked, so it has prevoted nil
        run.deliver([0], tendermint.Proposal(2, w, 1), 2)
    run.deliver([3], tendermint.Proposal(1, w, -1), 1)
    run.deliver([0], tendermint.Proposal(2, w, 1), 2)
    run.act([1], "skip_to", 2)
    run.deliver([1], tendermint.Proposal(2, w, 1), 2)
    run.act([0], "upon_prevotes", w)
    assert run.view().validators[run.refs[0]].locked_value == w


def can_recover(run):
    (goal,) = recovery_goals(type(run.system.protocol))
    return RecoveryChecker(run.system, goal).find_stuck(run.state) is None


@pytest.mark.slow
def test_tendermint_recovers_after_a_faulty_validator_has_caused_different_locks():
    v, w = values(tendermint)
    run = Script(Tendermint(), faulty=[0])
    run.deliver([1, 2], tendermint.Proposal(0, v, -1), 0)
    run.act([2], "upon_prevotes", v)
    run.act([1], "timeout_prevote")
    run.act([1], "timeout_precommit")
    run.act([1], "propose", w)
    run.act([3], "skip_to", 1)
    run.deliver([3], tendermint.Proposal(1, w, -1), 1)
    run.act([3], "upon_prevotes", w)
    assert can_recover(run)


def test_pbft_carries_an_executed_value_into_the_next_view():
    v, w = values(pbft)
    run = Script(PBFT(), faulty=[0])
    run.deliver([2, 3], pbft.PrePrepare(0, v, None), 0)
    run.deliver([1], pbft.PrePrepare(0, w, None), 0)
    run.act([2, 3], "upon_prepared")
    run.act([3], "upon_committed")
    run.act([1, 2, 3], "change_view")
    assert can_recover(run)
    for highest in (None, pbft.Certificate(0, v), pbft.Certificate(0, w), pbft.Certificate(1, w)):
        with pytest.raises(Blocked):
            run.act([1], "pre_prepare", w, highest)
    run.act([1], "pre_prepare", v, pbft.Certificate(0, v))
    run.deliver([2, 3], pbft.PrePrepare(1, v, pbft.Certificate(0, v)), 1)
    run.act([1, 2, 3], "upon_prepared")
    run.act([1, 2], "upon_committed")
    assert [each.decision for each in run.view().replicas] == [None, v, v, v]


def test_hotstuff_decides_the_locked_value_under_the_next_leader():
    v, w = values(hotstuff)
    run, old, new = Script(HotStuff(), faulty=[0]), hotstuff.QC(0, v), hotstuff.QC(1, v)
    run.deliver([2, 3], hotstuff.Proposal(0, v, None), 0)
    run.deliver([2, 3], hotstuff.Certified(hotstuff.Phase.PREPARE, old), 0)
    run.deliver([3], hotstuff.Certified(hotstuff.Phase.PRE_COMMIT, old), 0)
    run.act([1, 2, 3], "next_view")
    for high_qc in (None, old, hotstuff.QC(0, w), hotstuff.QC(1, w)):
        with pytest.raises(Blocked):
            run.act([1], "propose", w, high_qc)
    run.act([1], "propose", v, old)
    run.deliver([2, 3], hotstuff.Proposal(1, v, old), 1)
    for phase in hotstuff.Phase:
        run.act([1], "certify", v)
        run.deliver([2, 3], hotstuff.Certified(phase, new), 1)
    assert [each.decision for each in run.view().replicas] == [None, v, v, v]
