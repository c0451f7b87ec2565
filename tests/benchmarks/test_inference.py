"""The census of encodable protocols, and the proofs from written lemmas."""

import pytest

from quorate.benchmarks import census, inference
from quorate.checker.pipeline.proving.goal import choose_goal
from quorate.checker.pipeline.proving.request import ProofRequest


def run(monkeypatch, capsys, *arguments):
    monkeypatch.setattr("sys.argv", ["inference", *arguments])
    inference.main()
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in capsys.readouterr().out.splitlines()]


def test_the_census_counts_each_kind_with_and_without_lists(monkeypatch, capsys):
    names = ["rejoins_only_once", "early_checkpoint", "dead_after_restart"]
    rows = {row[0]: row[1:] for row in run(monkeypatch, capsys, "--census", *names) if row}
    without, obstacle, *with_lists = rows["`early_checkpoint`"]
    assert (without, with_lists) == ("does not encode", ["encodes", ""])
    assert obstacle.startswith("cannot unroll a comprehension")
    assert [rows[coverage] for coverage in census.Coverage] == [
        ["0", "2"],
        ["1", "0"],
        ["1", "0"],
        ["0", "0"],
        ["1", "1"],
    ]


@pytest.mark.slow
def test_a_proof_by_hand_lifts_every_bound(monkeypatch, capsys):
    name, result, unbounded, lemmas, lines, _ = run(monkeypatch, capsys, "--by-hand", "early_checkpoint")[-1]
    assert (name, result, unbounded, lemmas) == ("`early_checkpoint`", "proved", "ticks, entries", "11")
    assert int(lines) > 3 * int(lemmas)


@pytest.mark.slow
def test_the_written_lemmas_do_not_reach_the_sample():
    assert not choose_goal(inference.SAMPLED["missed_leader_epoch"](), ProofRequest()).extended.lemmas
