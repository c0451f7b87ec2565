"""Action coverage and parameters of Raft membership changes."""

from __future__ import annotations

import pytest

from quorate.checker import Result, Verdict, check
from quorate.models.language import Protocol
from quorate.models.raft.joint import JointRaft
from quorate.models.raft.learners import LearnersRaft
from quorate.models.raft.membership import MembershipRaft


def holds(protocol: Protocol, symmetry: bool = True) -> Result:
    result = check(protocol, exactly=True, symmetry=symmetry)
    assert result.verdict is Verdict.HOLDS
    return result


@pytest.mark.slow
def test_two_servers_cover_every_action() -> None:
    for protocol in (MembershipRaft(), JointRaft()):
        result = holds(protocol)
        assert not result.warnings
        assert result.symmetry == ("servers",)
        assert set(result.cut) >= {"entries", "messages", "terms"}


@pytest.mark.slow
def test_founders_disable_server_symmetry() -> None:
    result = holds(LearnersRaft())
    assert result.symmetry == ()
    assert result.actions["servers.teach"]
    assert result.actions["servers.add"]


@pytest.mark.slow
def test_configuration_properties_are_vacuous_without_changes() -> None:
    for protocol in (MembershipRaft(changes=0), JointRaft(changes=0)):
        result = holds(protocol)
        unused = {warning.split()[0] for warning in result.warnings}
        assert {
            "servers.on_append_configurations",
            "configuration_matching",
            "one_configuration_in_flight",
        } <= unused


@pytest.mark.slow
def test_only_single_server_changes_need_a_prior_commit() -> None:
    early, late = (holds(MembershipRaft(entries=length, changes=1)) for length in (1, 2))
    assert not early.actions["servers.remove"]
    assert late.actions["servers.remove"]
    assert holds(JointRaft(entries=1, changes=1)).actions["servers.reconfigure"]
