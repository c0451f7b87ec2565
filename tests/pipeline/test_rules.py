"""Design rules are labelled, can be waived, and do not hide a broken guarantee."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from quorate.checker import Limits, check, check_for
from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties
from quorate.models.language import ModelError, Protocol, action, design_rule, invariant, shared
from quorate.models.raft import Raft
from quorate.testing import assert_holds

from ..support.commands import failing, quorate
from ..support.ruled_counter import Counter


class Overflows(Counter):
    def stays_low(self) -> bool:
        return self.count < 1

    def is_natural(self) -> bool:
        return self.count < 3


class TwoRules(Overflows):
    @design_rule
    @invariant
    def stays_zero(self) -> bool:
        return self.count == 0


class OnlyRules(Protocol):
    is_on: bool = shared(False)

    @action
    def switch(self) -> None:
        self.is_on = True

    @design_rule
    @invariant
    def stays_off(self) -> bool:
        return not self.is_on


class NoRules(Protocol):
    is_on: bool = shared(False)

    @action
    def switch(self) -> None:
        self.is_on = True

    @invariant
    def stays_off(self) -> bool:
        return not self.is_on


def test_waived_rule_is_skipped_and_reported():
    assert check(Counter(), engine="reference", exactly=True).design_rules == ("stays_low",)
    result = check(Counter(), waive=["stays_low"], engine="reference", exactly=True)
    assert (result.verdict, result.waived, list(result.properties)) == ("holds", ("stays_low",), ["is_natural"])


def test_waiving_a_rule_hides_no_guarantee():
    assert check(Overflows(), waive=["stays_low"], engine="reference", exactly=True).violation.name == "is_natural"


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"waive": ["is_natural"]}, "not-a-design-rule"),
        ({"waive": ["stays_lo"]}, "unknown-design-rule"),
        ({"waive": ["stays_low"], "properties": ["stays_low"]}, "conflicting-options"),
        ({"waive_rules": True, "properties": ["stays_low"]}, "conflicting-options"),
        ({"waive_rules": True, "waive": ["is_natural"]}, "not-a-design-rule"),
    ],
)
def test_only_a_design_rule_can_be_waived(options, code):
    with pytest.raises(ModelError) as raised:
        check(Counter(), exactly=True, **options)
    assert raised.value.code == code


def test_the_guarantees_of_the_raft_paper_are_no_design_rules():
    labels = {each.name: each.is_rule for each in properties(System(Raft()).shape)}
    paper = ("single_leader_per_epoch_ever", "leader_append_only", "log_matching", "leader_completeness")
    assert [labels[name] for name in (*paper, "state_machine_safety", "vote_once")] == [False] * 5 + [True]


def test_broken_rule_and_guarantee_are_both_reported_with_their_commands(given_bounds):
    commands = re.findall(r"^rerun +quorate (.*)", failing(f"check {__file__}:Overflows"), re.MULTILINE)
    found = {json.loads(failing(f"{command} --format json"))["violation"]["property"] for command in commands}
    assert found == {"stays_low", "is_natural"}


def test_broken_rule_alone_is_still_a_violation(given_bounds):
    result = check_for(Counter())
    assert (result.verdict, len(result.violations), result.guarantees.verdict) == ("violated", 1, "holds")


def test_configuration_waives_a_rule(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    text = f'[[check]]\nname = "it"\nmodel = "{__file__}:Counter"\nexactly = true\n'
    statuses = []
    for keys in ('waive = ["is_natural"]', "", 'waive = ["stays_low"]', "waive-rules = true"):  # "" saves a trace
        Path("quorate.toml").write_text(text + keys)
        statuses.append(quorate("ci").exit_code)
    assert statuses == [2, 1, 0, 0]


def test_waiving_every_rule_equals_naming_them():
    named = check(TwoRules(), waive=["stays_low", "stays_zero"], engine="reference", exactly=True)
    every = check(TwoRules(), waive_rules=True, engine="reference", exactly=True)
    assert (every.waived, every.properties) == (named.waived, named.properties)
    assert every.violation.name == "is_natural"


def test_waiving_every_rule_of_a_model_without_any_changes_nothing():
    result = check(NoRules(), waive_rules=True, engine="reference", exactly=True)
    assert (result.waived, result.violation.name) == ((), "stays_off")


def test_waiver_that_leaves_nothing_to_check_is_an_error():
    outcome = quorate(f"check {__file__}:OnlyRules --waive-rules")
    assert outcome.exit_code == 2
    assert "no property to check once its design rules are waived" in outcome.output


def test_command_to_search_longer_waives_every_rule_with_one_option():
    result = check(TwoRules(), waive_rules=True, limits=Limits(depth=1), engine="reference", exactly=True)
    assert [each for each in result.follow_up if "waive" in each] == ["--waive-rules"]


def test_assertion_skips_the_saved_traces_of_every_rule(tmp_path):
    with pytest.raises(AssertionError):
        assert_holds(Counter(), exactly=True, keep=tmp_path)
    assert any(tmp_path.glob("*.json"))
    assert assert_holds(Counter(), exactly=True, keep=tmp_path, waive_rules=True).waived == ("stays_low",)
