"""Discovery of bundled models by `quorate list`."""

from __future__ import annotations

import importlib
import inspect
import json
import pkgutil
import re
from typing import Any

import pytest

import quorate.models
from quorate.checker.loading.model import load
from quorate.models.language import Protocol
from quorate.models.language.external import is_external
from quorate.models.mutants import MUTANTS

from ..support.command_line import Quorate, mentions


def bundled() -> set[type[Protocol]]:
    """Return every protocol under `models`, excluding mutants and the language itself."""
    found: set[type[Protocol]] = set()
    for info in pkgutil.walk_packages(quorate.models.__path__, "quorate.models."):
        if not info.ispkg and not re.match(r"quorate\.models\.(language|semantics|mutants)\b|.*\._", info.name):
            module = importlib.import_module(info.name)
            classes = inspect.getmembers(module, inspect.isclass)
            found |= {c for _, c in classes if issubclass(c, Protocol) and c.__module__ == module.__name__}
    return found


def listed(quorate: Quorate, *options: str) -> list[dict[str, Any]]:
    result = quorate("list", "--format", "json", *options)
    assert result.exit_code == 0
    found: list[dict[str, Any]] = json.loads(result.stdout)
    return found


def test_every_bundled_model_is_listed_and_can_be_loaded(quorate: Quorate) -> None:
    models = {load(entry["name"]).model for entry in listed(quorate)}
    assert models == {each for each in bundled() if not is_external(each)}


def test_each_entry_has_a_description_and_parameters(quorate: Quorate) -> None:
    entries = listed(quorate)
    for entry in entries:
        assert set(entry) == {"name", "about", "parameters", "derived", "sizes", "module", "class"}
        assert entry["about"]
        model = getattr(importlib.import_module(entry["module"]), entry["class"])
        assert set(model().parameters) == set(entry["parameters"])
    by_name = {entry["name"]: entry for entry in entries}
    assert by_name["raft"]["parameters"]["servers"] == 3
    assert by_name["flexible_paxos"]["parameters"]["quorum_one"] == 2
    assert by_name["flexible_paxos"]["derived"] == {"quorum_one": "acceptors + 1 - quorum_two"}
    assert by_name["peterson"]["module"] == "quorate.models.classic.peterson"


def test_names_are_unique(quorate: Quorate) -> None:
    names = [entry["name"] for entry in listed(quorate)] + [entry["name"] for entry in listed(quorate, "--mutants")]
    assert len(names) == len(set(names))


def test_the_overview_has_one_line_for_each_model_by_family(quorate: Quorate) -> None:
    *lines, _, _ = quorate("list").stdout.splitlines()
    assert [line for line in lines if not line.startswith(" ")][:3] == ["Raft", "Paxos", "Zab"]
    names = [line.split()[0] for line in lines if line.startswith(" ")]
    assert names[0] == "raft"
    assert sorted(names) == sorted(re.findall(r"(?m)^\S+$", quorate("list", "-v").stdout))


def test_text_output_lists_every_model(quorate: Quorate) -> None:
    result = quorate("list", "-v")
    assert result.exit_code == 0
    assert result.stdout.startswith("raft\n    Raft (Ongaro and Ousterhout")
    assert "\ntoys:ToyPaxos\n" in result.stdout
    assert "  fast=1  fast_quorum=2 (acceptors - acceptors // 4)\n" in result.stdout
    for entry in listed(quorate):
        assert f"{entry['name']}\n    {entry['about']}\n" in result.stdout


@pytest.mark.parametrize(
    "name", ["two-phase-commit", "two_phase_commit", "Two-Phase_Commit", "two_phase_commit:TwoPhaseCommit"]
)
def test_hyphens_and_capitals_do_not_matter(name: str) -> None:
    assert load(name).model.__name__ == "TwoPhaseCommit"


def test_classic_model_also_has_a_qualified_name() -> None:
    assert load("classic.die-hard").model is load("die_hard").model


def test_mutants_are_listed_with_the_property_they_break(quorate: Quorate) -> None:
    entries = listed(quorate, "--mutants")
    assert len(entries) >= 10
    for entry in entries:
        assert entry["name"].startswith("mutant:")
        assert entry["about"]
        assert re.fullmatch(r"nothing|\w+ after \d+ steps", entry["breaks"])
        assert hasattr(importlib.import_module(entry["module"]), entry["class"])


def test_mutant_is_checked_at_its_own_parameters(quorate: Quorate) -> None:
    shortest = min((mutant for mutant in MUTANTS.values() if mutant.length), key=lambda mutant: mutant.length or 0)
    result = quorate("check", f"mutant:{shortest.name}", "--property", shortest.breaks, "--format", "json")
    assert result.exit_code == 1
    found = json.loads(result.stdout)
    assert found["parameters"].items() >= dict(shortest.parameters).items()
    assert (found["violation"]["property"], found["violation"]["length"]) == (shortest.breaks, shortest.length)


def test_unknown_mutant_gets_a_suggestion(quorate: Quorate) -> None:
    name = next(iter(MUTANTS))
    result = quorate("check", f"mutant:{name}x")
    assert result.exit_code == 2
    assert mentions(result.stderr, "error[unknown-model]", f"{name}x", "instead", f"mutant:{name}")


def test_list_filters_by_substring(quorate: Quorate) -> None:
    names = {entry["name"] for entry in listed(quorate, "--mutants", "Paxos-forgets")}
    assert {"mutant:paxos-forgets-vote", "mutant:paxos-forgets-ballot"} <= names
    assert all("paxos-forgets" in name for name in names)
    assert not listed(quorate, "raft-forgets-vote")
    assert listed(quorate, "raft")


def test_only_the_text_lists_models_that_need_a_node(quorate: Quorate) -> None:
    assert "raft.external" in quorate("list", "external").stdout
    assert json.loads(quorate("list", "external", "--format", "json").stdout) == []
