"""Verification, storage, replay and export of lassos."""

import json
from dataclasses import replace
from typing import Annotated

import networkx
import pytest

from quorate.checker import check, replay, shrink
from quorate.checker.semantics import System
from quorate.models.language import Range, StrongFairness, WeakFairness, action, require, shared
from quorate.traces import EXPORTERS, DoesNotReplay, Replay, TraceError, open_recording, read, verify, write

from ..traces.writers import assert_writers_accept
from .toys import Blinkers, Dial, LoopingDial, Resending, StronglyResending


@pytest.fixture(scope="module")
def loop():
    return check(LoopingDial(), engine="reference", exactly=True).violation.trace


@pytest.fixture(scope="module")
def stutter():
    return check(Dial(), engine="reference", exactly=True).violation.trace


def test_a_lasso_ends_where_its_loop_starts(loop, stutter):
    assert ([moment.step.name for moment in loop.moments[1:]], loop.loop) == (["turn", "reset"], 0)
    assert (stutter.length, stutter.loop) == (0, 0)


class Satisfied(LoopingDial):
    def reaches_two(self) -> bool:
        return self.position == 1


def test_verification_rejects_a_wrong_lasso(loop, stutter):
    open_loop, unfair = replace(loop, loop=1), replace(stutter, system=System(LoopingDial()))
    for wrong in (open_loop, unfair, replace(loop, system=System(Satisfied())), replace(loop, loop=None)):
        with pytest.raises(DoesNotReplay):
            verify(wrong)


def test_a_lasso_is_stored_and_read_back(loop):
    assert read(write(loop), loop.system) == replace(loop, model=loop.name)
    assert open_recording(loop).until(1).header.loop is None
    assert shrink(loop).trace == loop


@pytest.mark.parametrize("change", [{"loop": 3}, {"loop": -1}, {"loop": 0.5}, {"loop": None}, {"kind": "run"}])
def test_an_invalid_loop_is_rejected(loop, change):
    data = {name: value for name, value in (json.loads(write(loop)) | change).items() if value is not None}
    with pytest.raises(TraceError):
        open_recording(json.dumps(data))


def test_whole_numbers_with_a_decimal_point_are_read_as_integers(loop):
    data = json.loads(write(loop), parse_int=float)
    recording = open_recording(json.dumps(data))
    assert (type(recording.header.loop), type(recording.header.length)) == (int, int)
    assert read(json.dumps(data), loop.system) == replace(loop, model=loop.name)


class NoReset(LoopingDial):
    def reset(self) -> None:
        require(False)


class Remembering(LoopingDial):
    """The loop closes only in its second repetition."""

    was_reset: bool = shared(False)

    def reset(self) -> None:
        super().reset()
        self.was_reset = True


class Counting(LoopingDial):
    most: int = 100
    resets: Annotated[int, Range(0, "most")] = shared(0)

    def reset(self) -> None:
        super().reset()
        self.resets += 1


class Jumping(Dial):
    fairness = (WeakFairness("turn"), StrongFairness("jump"))

    @action
    def jump(self) -> None:
        require(self.position == 1)
        self.position = 2


@pytest.mark.parametrize(
    ("model", "outcome"),
    [
        (LoopingDial, Replay.REPRODUCED),
        (Remembering, Replay.REPRODUCED),
        (NoReset, Replay.FIXED),
        (Satisfied, Replay.STALE),
        (Jumping, Replay.FIXED),
        (Counting, Replay.STALE),
        (Blinkers, Replay.STALE),
    ],
)
def test_replay_on_a_changed_model(loop, model, outcome):
    replayed = replay(write(loop), model)
    assert replayed.outcome is outcome
    assert bool(replayed.loop_defect) == (model in (Satisfied, Jumping))
    if outcome is Replay.REPRODUCED:
        verify(replayed.trace)


def test_the_graph_has_a_cycle(loop, stutter):
    assert [edge[:2] for edge in networkx.find_cycle(loop.to_networkx())] == [(0, 1), (1, 0)]
    assert list(stutter.to_networkx().edges(data="kind")) == [(0, 0, "stutter")]
    assert networkx.parse_graphml(loop.export("graphml")).graph["loop"] == 0
    assert_writers_accept(loop)
    assert_writers_accept(stutter)


def test_every_format_exports_a_lasso_with_messages(stutter):
    trace = check(Resending(), engine="reference", exactly=True).violation.trace
    assert replay(trace, StronglyResending).outcome is Replay.FIXED
    for form in (form for form in EXPORTERS if not form.startswith("history")):
        assert trace.export(form)
        assert stutter.export(form)
    for form in ("text", "html", "svg", "mermaid", "dot"):
        assert "repeat forever" in trace.export(form)
    assert json.loads(trace.export("itf"))["loop"] == trace.loop
    assert json.loads(trace.export("script").splitlines()[0])["loop"] == trace.loop
