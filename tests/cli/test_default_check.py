"""The default check as users run it: in its own process, with none of the budgets that other tests patch."""

import json
import subprocess
import sys

import pytest

FIGURE_8 = """
from quorate.models.raft import Index, Server


class Counting(Server):
    def is_replicated(self, index: Index) -> bool:
        return self.is_quorum(self.holders(index))
"""


def check(folder, *words):
    command = [sys.executable, "-m", "quorate.checker", "check", *words, "--format", "json"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    return done.returncode, json.loads(done.stdout)


@pytest.mark.slow
def test_raft_holds_for_three_terms_two_entries_and_any_crashes(tmp_path):
    status, result = check(tmp_path, "raft")
    assert (status, result["verdict"], result["warnings"], result["any_messages"]) == (0, "holds", [], True)
    assert [result["parameters"][name] for name in ("servers", "terms", "entries", "crashes")] == [3, 3, 2, "any"]
    others = [result["parameters"] | each["changed"] for each in result["coverage"]["also_explored"]]
    assert [max(each[name] for each in others) for name in ("terms", "entries", "servers")] == [4, 3, 5]
    assert {each["goal"] for each in result["recovery"]} == {"commits_again", "catches_up_when_idle"}


@pytest.mark.slow
def test_figure_8_is_reported_as_the_loss_of_an_entry(tmp_path):
    (tmp_path / "counting.py").write_text(FIGURE_8)
    status, result = check(tmp_path, "raft", "--with", "counting.py")
    assert (status, result["violation"]["property"]) == (1, "leader_completeness")
