"""One real process for each engine and dependency. `.ci/smoke` runs these at both ends of the supported versions."""

import subprocess
import sys

import pytest

from ..tiers import thin

STATUS = {
    "check relay.py --progress live": 1,
    "check relay.py -p top=1 --exactly --checkpoint run": 0,
    "check mutant:raft-forgets-own-vote --engine reference --report html=report.html": 1,
    "graph die-hard --output graph.svg": 0,
    "prove paxos_sets --invariant agreement --unbounded ballots,values --any acceptors": 0,
    "prove transaction_commit": 0,
    "list --mutants": 0,
}


@thin("check relay*", "graph *", "prove transaction*")
@pytest.mark.parametrize("command", STATUS)
def test_exit_status(model, command):
    done = subprocess.run([sys.executable, "-m", "quorate.checker", *command.split()], capture_output=True, text=True)
    assert done.returncode == STATUS[command], done.stdout + done.stderr
    assert "Traceback" not in done.stderr
    assert "Warning:" not in done.stderr
