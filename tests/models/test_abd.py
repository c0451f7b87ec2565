"""Action coverage, symmetry and linearizability of the ABD register."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.registers.abd import ABD


def test_every_action_is_covered() -> None:
    result = check(ABD(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert [warning.name for warning in result.warnings] == ["unexercised-history:overlap"]
    assert set(result.cut) == {"messages", "operations"}


def test_servers_are_interchangeable_and_clients_are_not() -> None:
    plain, merged = check(ABD(), exactly=True), check(ABD(), symmetry=True, exactly=True)
    assert merged.symmetry == ("servers",)
    assert (plain.verdict, plain.depth) == (merged.verdict, merged.depth)
    assert merged.distinct_states < plain.distinct_states


@pytest.mark.parametrize("servers", [1, 2])
def test_holds_with_fewer_servers(servers: int) -> None:
    assert check(ABD(servers=servers), exactly=True).verdict is Verdict.HOLDS


def test_one_client_reads_what_it_wrote() -> None:
    result = check(ABD(clients=1, operations=2, messages=6), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not [warning for warning in result.warnings if "linearizable" in warning]
