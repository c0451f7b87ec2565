"""Comparison of versions with faulty processes and sync points."""

from quorate.checker.core import Limits
from quorate.checker.semantics import System
from quorate.checker.workflows.compare.difference import differences
from quorate.checker.workflows.compare.lockstep import Lockstep
from quorate.models.language import Crash, Partition

from ..traces.faulty_toys import AtomicVoter, CarefulVoter, Echoes, Votes


def compare(base, candidate):
    lockstep = Lockstep(System(base), System(candidate), ["nodes"], Limits(depth=3).begun(), lambda statistics: None)
    lockstep.run()
    return {each.title: each for each in differences(lockstep, ("base", "candidate"))}


def test_a_moved_sync_point_changes_only_the_interrupted_step():
    found = compare(Votes(), Votes.with_process(CarefulVoter)())
    assert list(found) == ["nodes.on_ask (interrupted)"]


def test_a_removed_sync_point_is_named_as_the_reason():
    (found,) = compare(Votes(), Votes.with_process(AtomicVoter)()).values()
    assert "no sync point" in found.candidate.refused


def test_the_position_of_a_crash_among_the_faults_is_no_difference():
    class First(Votes):
        faults = (Crash(), Partition(times=0))

    class Second(Votes):
        faults = (Partition(times=0), Crash())

    assert not compare(First(), Second())


def test_another_number_of_faulty_processes_is_another_initial_state():
    (found,) = compare(Echoes(nodes=2), Echoes(nodes=2, f=0)).values()
    assert found.step["faulty"] == ["nodes[0]"]
