"""Parameter roles, bound widening and the bound schedule."""

from __future__ import annotations

from itertools import islice
from random import Random

from quorate.checker.frontend import compile_model
from quorate.checker.ir.roles import ParameterRole, classify_parameters
from quorate.checker.strategies.auto_bounds.schedule import ITERATION_TIME_SHARE, BoundSchedule
from quorate.checker.strategies.bounds import Bounds
from quorate.models.language import Protocol
from quorate.models.paxos.flexible_paxos import FlexiblePaxos
from quorate.models.raft import Raft

from .models import Climb, Forgetful, Ladders, Quorums, Replaceable, Tuned


def make_bounds(protocol: Protocol) -> Bounds:
    return Bounds.of(compile_model(protocol), protocol)


def test_raft_parameter_roles() -> None:
    assert classify_parameters(compile_model(Raft())) == {
        "servers": ParameterRole.CLUSTER,
        "terms": ParameterRole.BOUND,
        "entries": ParameterRole.BOUND,
        "requests": ParameterRole.BOUND,
        "values": ParameterRole.SYMBOLS,
        "batch": ParameterRole.BOUND,
        "messages": ParameterRole.CAPACITY,
        "crashes": ParameterRole.FAULTS,
        "duplicates": ParameterRole.FAULTS,
    }


def test_protocol_constants_and_unconstrained_clusters_are_fixed() -> None:
    assert make_bounds(Quorums()).fixed == ("quorum",)
    assert set(make_bounds(Tuned()).fixed) == {"quorum", "weight", "voters"}


def test_untolerated_faults_are_not_raised() -> None:
    bounds = make_bounds(Replaceable())
    assert bounds.roles["losses"] is ParameterRole.HARM
    assert bounds.order == ("crashes", "voters")
    assert bounds.widen()["losses"] == 0


def test_derived_parameters_follow_the_cluster_size() -> None:
    bounds = make_bounds(FlexiblePaxos())
    assert bounds.given["quorum_one"] == 2
    raised = bounds.increase(bounds.given, "acceptors")
    assert (raised["acceptors"], raised["quorum_one"], raised["quorum_two"]) == (3, 3, 1)


def test_raising_to_invalid_bounds_changes_nothing() -> None:
    bounds = make_bounds(Quorums(voters=3))
    assert bounds.increase(bounds.given, "voters") == bounds.given
    assert bounds.increase(bounds.given, "crashes") == {**bounds.given, "crashes": 1}


def test_wider_bounds_never_decrease_and_sampling_is_seeded() -> None:
    bounds = make_bounds(Raft())
    samples = [bounds.sample(Random(seed)) for seed in range(20)]
    assert bounds.widen()["crashes"] == 1
    assert all(
        parameters[name] >= bounds.given[name] for parameters in (bounds.widen(), *samples) for name in bounds.given
    )
    assert samples == [bounds.sample(Random(seed)) for seed in range(20)]
    assert len({tuple(parameters.values()) for parameters in samples}) > 10


def test_widening_order_is_wide_then_even_then_wider() -> None:
    bounds = make_bounds(Raft(servers=3))
    wide, even, wider = islice(bounds.widenings(Random(0)), 3)
    assert [parameters["servers"] for parameters in (wide, even, wider)] == [3, 4, 3]
    assert [parameters["crashes"] for parameters in (wide, even, wider)] == [1, 1, 2]
    assert [parameters["terms"] - bounds.given["terms"] for parameters in (wide, even, wider)] == [1, 0, 2]
    # a broadcast needs capacity for the extra server
    assert even["messages"] > 2 * bounds.given["messages"]


def test_even_widening_is_skipped_without_clusters() -> None:
    bounds = make_bounds(Climb())
    assert [parameters["height"] for parameters in islice(bounds.widenings(Random(0)), 2)] == [3, 4]


def test_schedule_raises_bounds_until_none_prunes_a_step() -> None:
    schedule = BoundSchedule(make_bounds(Climb()))
    assert schedule.next(10) == ({"height": 2}, 10)
    assert schedule.mark_explored({"height": 2}, {"height": 1})
    assert schedule.next(10) == ({"height": 3}, ITERATION_TIME_SHARE * 10)
    assert schedule.mark_explored({"height": 3}, {})
    assert schedule.is_complete
    assert schedule.next(10) is None


def test_schedule_tries_named_sizes_above_the_explored_bounds() -> None:
    schedule = BoundSchedule(make_bounds(Ladders()))
    assert schedule.mark_explored({"height": 2, "width": 1}, {"height": 1, "width": 1})
    assert schedule.next(10) == ({"height": 4, "width": 1}, 5)
    assert schedule.mark_explored({"height": 4, "width": 1}, {"height": 1, "width": 1})
    tried = schedule.next(10)
    assert tried is not None
    assert tried[0] == {"height": 4, "width": 2}  # the other size is lower


def test_unfinished_bounds_are_retried_last_with_all_remaining_time() -> None:
    schedule = BoundSchedule(make_bounds(Climb()))
    schedule.mark_explored({"height": 2}, {"height": 1})
    schedule.next(10)
    schedule.mark_unfinished(invalid=False)
    assert schedule.next(10) == ({"height": 3}, 10)
    schedule.mark_unfinished(invalid=False)
    assert schedule.next(10) is None
    assert not schedule.is_complete


def test_invalid_bounds_are_not_retried() -> None:
    schedule = BoundSchedule(make_bounds(Climb()))
    schedule.mark_explored({"height": 2}, {"height": 1})
    schedule.next(10)
    schedule.mark_unfinished(invalid=True)
    assert schedule.next(10) is None


def test_larger_cluster_subsumes_smaller_only_with_equal_majority() -> None:
    bounds = make_bounds(Forgetful(voters=2))
    assert bounds.subsumes({"crashes": 1, "voters": 3}, {"crashes": 0, "voters": 2})
    assert not bounds.subsumes({"crashes": 1, "voters": 4}, {"crashes": 0, "voters": 3})
    assert not bounds.subsumes({"crashes": 0, "voters": 5}, {"crashes": 0, "voters": 2})


def test_incomparable_cluster_size_is_explored_once() -> None:
    schedule = BoundSchedule(make_bounds(Forgetful(voters=3)))
    assert schedule.mark_explored({"crashes": 0, "voters": 3}, {})
    tried = [schedule.next(10)]
    schedule.mark_unfinished(invalid=False)
    tried.append(schedule.next(10))
    assert [each and each[0] for each in tried] == [{"crashes": 1, "voters": 3}, {"crashes": 0, "voters": 4}]
    assert not schedule.mark_explored({"crashes": 0, "voters": 4}, {})
    schedule.mark_incomparable()
    assert schedule.next(10) == ({"crashes": 1, "voters": 3}, 10)
    assert not schedule.is_complete


def test_lower_bounds_do_not_replace_explored_bounds() -> None:
    schedule = BoundSchedule(make_bounds(Ladders()))
    assert schedule.mark_explored({"height": 3, "width": 1}, {})
    assert not schedule.mark_explored({"height": 2, "width": 2}, {})
    assert schedule.explored == {"height": 3, "width": 1}
