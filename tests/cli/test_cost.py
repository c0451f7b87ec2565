"""Output of `quorate cost`: table, JSON, plot and saved traces."""

from __future__ import annotations

import json
from pathlib import Path
from xml.etree import ElementTree

import pytest

from ..cost import toys
from ..support.command_line import Quorate


def test_json_plot_and_traces_are_written(quorate: Quorate) -> None:
    result = quorate(
        "cost", "multi_paxos", "--processes", "3", "--format", "json", "--traces", "runs", "--plot", "a.svg"
    )
    assert result.exit_code == 0
    (found,) = json.loads(result.stdout)["costs"]
    assert found["delays"]["after_crash"] == {"delays": 4, "least": 4}
    assert (found["messages"], found["busiest"], found["crashes"]) == (6, {"from": 4, "to": 2}, 1)
    assert found["quorums"] == {"initialise": 2, "vote": 2}
    assert found["tried"] == {"states": 89, "exhaustive": True, "bounds": {"ballots": 1, "slots": 1}}
    assert found["blocked"] == {"step": 0, "crashed": ["replicas[0]", "replicas[1]"], "certain": True}
    runs = sorted(Path("runs").iterdir())
    assert [run.name for run in runs] == [
        f"multi_paxos-3-{name}.json" for name in sorted([*found["delays"], "blocked"])
    ]
    assert quorate("replay", *runs).exit_code == 0
    texts = [text.text for text in ElementTree.parse("a.svg").iter("{http://www.w3.org/2000/svg}text")]
    assert "2 multi_paxos" in texts
    assert "6 multi_paxos" in texts


@pytest.mark.slow
def test_table_has_a_row_per_protocol(quorate: Quorate) -> None:
    result = quorate("cost", "paxos", "abd", "two-phase-commit", "--processes", "3", "--states", "80")
    assert result.exit_code == 0
    paxos, abd = result.stdout.splitlines()[1:3]
    assert paxos.split() == ["paxos", "3", "4", "-", "4", "4", "-", "12", "6+3", "7", "2,", "2", "1"]
    assert abd.split() == ["abd", "3", "4", "4", "-", "4", "-", "12", "6+6", "8", "2,", "2", "1"]
    assert result.stdout.splitlines()[-4:] == [
        "abd: crashes tried in 80 states, not all, with n=3 operations=1",
        "  blocked from the start without servers[0], servers[1]",
        "two_phase_sites: crashes tried in all 77 states with n=3",
        "  blocked after step 3 without sites[0]",
    ]


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["paxos_sets"], "no-cost]: PaxosSets"),
        (["votes.py"], "@from_client"),
        (["raft", "-p", "terms=0", "--processes", "3"], "no-decision"),
        (["raft", "--processes", "three"], "'three'"),
    ],
)
def test_invalid_input_is_a_usage_error(quorate: Quorate, arguments: list[str], expected: str) -> None:
    result = quorate("cost", *arguments)
    assert result.exit_code == 2
    assert expected in result.stderr


def test_each_model_is_measured_with_its_own_modules(quorate, folder):
    source = Path(toys.__file__).read_text()
    for name, text in (("fast", source), ("slow", source.replace("self.hurries = True", "self.hurries = False"))):
        (folder / name).mkdir()
        (folder / name / "members.py").write_text(text)
        (folder / name / "relay.py").write_text("from members import Relay\n")
    result = quorate("cost", "fast/relay.py:Relay", "slow/relay.py:Relay", "--processes", "3", "--format", "json")
    assert [cost["delays"]["decision"]["delays"] for cost in json.loads(result.stdout)["costs"]] == [1, 2]
