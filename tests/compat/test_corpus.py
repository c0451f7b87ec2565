"""Correct programs keep the verdict and the counts that a release gave them. A new refusal has to pass this."""

import pytest

from quorate.checker import replay
from quorate.traces import Replay

from .corpus import summarise
from .inputs.spellings import PROGRAMS, NeverBound
from .record import HERE

RECORDED = dict(line.split(" ", 1) for line in (HERE / "releases/052101df/corpus.txt").read_text().splitlines())
RECORDED["OverPairs"] = "holds:196:505 holds:105:271"  # that release turned symmetry off, and had 196 states twice


@pytest.mark.parametrize("name", PROGRAMS)
def test_a_program_keeps_its_result(name):
    assert summarise(PROGRAMS[name], "auto") == RECORDED[name]


def test_a_trace_of_such_a_program_opens():
    assert replay(HERE / "releases/052101df/corpus-trace.json", NeverBound).outcome is Replay.REPRODUCED
