"""State counts and action coverage of fast leader election."""

from __future__ import annotations

from quorate.checker import Verdict, check
from quorate.models.zab.election import Election

from .explored import check_size


def test_every_action_is_covered() -> None:
    result = check(Election(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings
    assert set(result.cut) == {"timeouts"}


def test_state_counts_match_with_one_round() -> None:
    result = check_size(Election, "small", symmetry=False)
    assert result.verdict is Verdict.HOLDS
    assert [warning.split()[0] for warning in result.warnings] == ["servers.time_out"]
    assert (result.distinct_states, result.generated_states, result.depth) == Election.size_named("small").figures


def test_tie_breaking_by_id_disables_symmetry() -> None:
    result = check(Election(timeouts=0), symmetry=True)
    assert result.symmetry == ()
    assert result.distinct_states == check(Election(timeouts=0)).distinct_states


def test_single_server_needs_no_notifications() -> None:
    result = check(Election(servers=1))
    assert result.verdict is Verdict.HOLDS
    assert not result.actions["servers.on_notification"]
