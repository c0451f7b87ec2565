"""The benchmark of external nodes, at a trivial size."""

import pytest

from quorate.benchmarks.external import main

from .nodes import RAFT, command


@pytest.mark.slow
def test_the_benchmark_prints_a_row_for_each_node(tmp_path, capsys):
    panics = command(tmp_path / "node.py", RAFT, ("self.votes = sorted({*self.votes, sender})", "1 / 0"))
    main(["--speed", panics, "--check", panics, "--seconds", "600"])
    rows = [line for line in capsys.readouterr().out.splitlines() if "node.py" in line]
    assert len(rows) == 2
    assert "| violated | assertion in 3 steps |" in rows[1]
