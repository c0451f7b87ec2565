"""The explorer on models with faulty processes, sync points and backups."""

import pytest

from quorate.checker.workflows.explorer.service import ExplorerService
from quorate.traces import read_header, write

from ..traces.faulty_toys import Echoes, equivocation, restored_vote, torn_tail, two_votes


def test_starts_name_the_faulty_process_and_choices_the_forged_message():
    service = ExplorerService(Echoes(), "echoes")
    starts = [each["said"] for each in service.inspect("")["starts"]]
    assert starts[:2] == ["initial state; no process is faulty", "initial state; nodes[0] is faulty"]
    found = service.inspect("1")
    assert "nodes[1] receives Offer(value=1) from nodes[0] (forged)" in [each["said"] for each in found["choices"]]
    assert {what for each in found["refusals"] for what in each["what"]} == {"offer", "decide"}


@pytest.mark.parametrize("example", [equivocation, two_votes, restored_vote, torn_tail])
def test_every_state_of_a_trace_can_be_shown_and_its_choices_told_apart(example):
    trace = example()
    service = ExplorerService(trace.system.protocol, "toy")
    walk, stopped = service.import_trace(write(trace))
    assert not stopped
    for length in range(1, trace.length + 2):
        said = [each["said"] for each in service.inspect(".".join(walk.split(".")[:length]))["choices"]]
        assert len(set(said)) == len(said)
    assert read_header(service.export(walk, "json")[1]).violated == trace.violated
