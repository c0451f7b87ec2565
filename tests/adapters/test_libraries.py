"""etcd's raft library and the `raft` crate, checked through their adapters with the real command."""

import json
import subprocess
import sys

import pytest

from ..budgets import AMPLE

COMMAND = f"""
from quorate.checker.__main__ import main
from quorate.checker.nodes import program
from quorate.checker.strategies import scheduler
from quorate.checker.strategies.external import check, counterexamples
scheduler.RUN_SECONDS = counterexamples.SHORTEN_SECONDS = program.START_SECONDS = program.REPLY_SECONDS = {AMPLE}
{{effort}}
main()
"""
"""The command with the time limit of the other tests. Beside them, the fixed work of a pass can outlast its own."""

ONLY_ROUNDS = "check.WALK_STEPS = 0; check.FIRST_STATES = 1"
ONLY_FIRST_WALKS = "check.SHARES = (check.SHARES[0], 0); check.ROUND_STEPS = 0; check.FIRST_STATES = 1"
FINDERS = {"commits-old-terms": ONLY_ROUNDS, "discards-after-snapshot": ONLY_FIRST_WALKS}
"""For a deep bug, the one part of the check that finds it. Each part has its own seed, so it needs no other."""

SHORT = "check.WALK_STEPS //= 8; check.WALK_TRANSITIONS //= 8; check.ROUND_STEPS //= 8; check.ROUND_TRANSITIONS //= 8"
"""The whole search, with fewer walks and rounds. `benchmarks.external --check` takes all of them."""

BUGS = [
    "changes-at-once",
    "commits-old-terms",
    "discards-after-snapshot",
    "heartbeat-commits-all",
    "truncates-always",
    "votes-for-any-log",
    "votes-twice",
]


@pytest.fixture
def quorate(tmp_path):
    """Return a function that runs a command, and returns its exit status and its JSON report."""

    def run(*arguments, effort=""):
        command = [sys.executable, "-c", COMMAND.format(effort=effort), *map(str, arguments), "--format", "json"]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.stdout, done.stderr
        return done.returncode, json.loads(done.stdout)

    return run


@pytest.mark.slow
@pytest.mark.parametrize("bug", BUGS)
def test_planted_bug_is_found_and_its_trace_guards_the_library(bug, etcd_node, quorate):
    effort = FINDERS.get(bug, SHORT)
    status, result = quorate("check", "raft.external", "--node", etcd_node(bug), "--trace", "bug.json", effort=effort)
    assert (status, result["verdict"]) == (1, "violated")
    for node, expected in ((etcd_node(bug), (1, "reproduced")), (etcd_node(), (0, "fixed"))):
        status, report = quorate("replay", "bug.json", "--node", node)
        assert (status, report["traces"][0]["outcome"]) == expected


@pytest.mark.slow
def test_etcd_holds_at_the_smallest_bounds(etcd_node, quorate):
    status, result = quorate("check", "raft.external", "--node", etcd_node(), "--exactly")
    assert (status, result["verdict"]) == (0, "holds")


@pytest.mark.slow
def test_etcd_holds(etcd_node, quorate):
    status, result = quorate("check", "raft.external", "--node", etcd_node(), effort=SHORT)
    assert (status, result["verdict"]) == (0, "holds")


@pytest.mark.slow
def test_raft_crate_holds(rust_node, quorate):
    status, result = quorate("check", "raft.external", "--node", rust_node, effort=SHORT)
    assert (status, result["verdict"]) == (0, "holds")
