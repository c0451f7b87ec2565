"""Assignment and display of protocol phases."""

from __future__ import annotations

from functools import cache
from typing import Any
from xml.etree import ElementTree

import pytest

from quorate.checker.loading.model import load
from quorate.checker.workflows.cost.analysis import measure_cost
from quorate.models.language import ModelError, in_phase
from quorate.models.language.phases import PHASES, phase_of
from quorate.models.raft.raft import Server
from quorate.traces import Trace, read, write
from quorate.traces.explanation.phases import PHASE_MEANINGS
from quorate.traces.export.viewer_data import build_viewer_data


@cache
def run_of(model: str) -> Trace:
    return measure_cost(load(model).model(), states=1).delays["everybody"].trace


@pytest.mark.parametrize("model", ["multi_paxos", "raft", "zab", "two_phase_sites"])
def test_protocols_go_through_the_same_four_phases(model: str) -> None:
    assert tuple(dict.fromkeys(run_of(model).phases[1:])) == PHASES


def test_undecorated_handler_inherits_the_senders_phase() -> None:
    lines = [line for line in str(run_of("raft")).splitlines() if "receives AppendEntries" in line]
    assert [line.split()[-1] for line in lines] == ["[vote]", "[vote]", "[notify]", "[notify]"]


def test_an_override_keeps_the_phase_unless_it_names_another() -> None:
    class Other(Server):
        def timeout(self) -> None: ...

        @in_phase("decide")
        def client_request(self, value: Any) -> None: ...

    assert (phase_of(Other, "timeout"), phase_of(Other, "client_request")) == ("initialise", "decide")


def test_phases_are_recomputed_after_reading_a_file() -> None:
    trace = run_of("raft")
    assert "initialise" not in write(trace)
    assert (
        build_viewer_data(read(write(trace), trace.system))["steps"][1]["said"] == "servers[0] timeout()  [initialise]"
    )


def test_each_step_is_drawn_in_the_lane_of_its_phase() -> None:
    trace = run_of("raft")
    picture = ElementTree.fromstring(trace.export("svg"))
    assert tuple(text.text for text in picture.findall(".//*[@class='legend']/{*}g/{*}text")) == PHASES
    lanes = [
        (phase, line.attrib) for phase in PHASES for line in picture.findall(f".//*[@class='phase {phase}']/{{*}}line")
    ]
    tops = [float(box.attrib["y"]) for box in picture.findall(".//*[@data-step]/{*}rect")]
    drawn = [phase for top in tops for phase, line in lanes if float(line["y1"]) < top < float(line["y2"])]
    assert tuple(drawn) == trace.phases[1:]


@pytest.mark.parametrize(("given", "said"), [("elect", "there is no phase 'elect'"), (len, "names no phase")])
def test_invalid_phase_is_rejected(given: Any, said: str) -> None:
    with pytest.raises(ModelError, match=said):
        in_phase(given)


@pytest.mark.parametrize("form", ["text", "svg", "html"])
def test_legend_explains_each_phase(form):
    output = run_of("raft").export(form)
    assert [output.count(PHASE_MEANINGS[phase]) for phase in PHASES] == [1] * len(PHASES)
