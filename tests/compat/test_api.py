"""Everything in the API snapshot still exists. Additions pass."""

import pytest

from .api import SECTIONS, accepts, python_api, read_snapshot, still_works
from .record import HERE
from .taught import read_manual


def test_python_names_and_signatures_still_work():
    stored = read_snapshot(HERE / "snapshot/python.tsv")
    assert stored
    assert [key for key, details in stored.items() if not still_works(key, details)] == []


@pytest.mark.parametrize("section", ["command-line", "catalog", "json"])
def test_nothing_is_removed(section):
    stored, current = read_snapshot(HERE / f"snapshot/{section}.tsv"), SECTIONS[section]()
    assert stored
    assert stored.keys() - current.keys() == set()
    assert [(key, name) for key, names in stored.items() for name in names if name not in current[key]] == []


@pytest.mark.parametrize(
    ("new", "compatible"),
    [
        ("a b= :c= :d=", True),
        ("a= b= c=", True),
        ("x b= :c=", False),
        ("a b :c=", False),
        ("a :b= :c=", False),
        ("a b=", False),
        ("a b= :c= :d", False),
    ],
)
def test_signature_changes_are_classified(new, compatible):
    assert accepts(["a", "b=", ":c="], new.split()) is compatible


def test_removed_members_and_changed_overridable_methods_are_noticed():
    assert not still_works("quorate.models.raft:Server.gone", [])
    assert not still_works("quorate.models.refinements.paxos:RefinedPaxos.is_voting.gone", [])
    assert not still_works("quorate.models.raft:Server.merge", ["self"])


def test_only_names_in_code_are_recorded():
    recorded = python_api(["Call `check`, or simulate. Then read `Result` and its `verdict`, or its depth."])
    assert {"quorate.checker:check", "quorate.checker:Result.verdict"} <= recorded.keys()
    assert not {"quorate.checker:simulate", "quorate.checker:Result.depth"} & recorded.keys()


def test_a_name_of_a_protocol_is_recorded_only_from_a_page_that_gives_its_module():
    pages = ["`from quorate.models.raft import Server`, and override `timeout`", "`Raft` and `Server.follow`"]
    recorded = {key for key in python_api(pages) if key.startswith("quorate.models.")}
    assert recorded == {"quorate.models.raft:Server", "quorate.models.raft:Server.timeout"}


def test_internals_and_old_names_are_not_the_manual():
    titles = {page.partition("\n")[0] for page in read_manual()}
    assert "# Language reference" in titles
    assert not {"# Compatibility", "# Engines and analyses"} & titles
