"""A step that overflows and is then pruned stays in machine code, and any other fallback names its line."""

import pytest

from quorate.checker import ModelFailed, Scale, check, simulate
from quorate.checker.codegen.layout import room
from quorate.checker.engines.native.base import fallbacks
from quorate.checker.engines.native.base.model import NativeModel
from quorate.models.language.diagnostics import Code, select_warnings

from ..codegen.lower.harness import RoomyHarness
from ..tiers import thin
from ..zoo import agreement
from . import overflowing


def fallback_lines(result):
    return [each.place.source() for each in select_warnings(result.warnings, Code.ENGINE_FALLBACK)]


@pytest.mark.parametrize("model", overflowing.OVERFLOWING, ids=lambda model: model.__name__)
def test_kernels_with_room_take_every_step(model):
    harness = RoomyHarness(model())
    for state in harness.reached(40):
        harness.check(state)
    assert not harness.asked
    assert bool(harness.room) == (model is not overflowing.FilteredDict)


@thin(sample=6)
@pytest.mark.parametrize("model", overflowing.OVERFLOWING, ids=lambda model: model.__name__)
def test_search_equals_the_reference_without_a_warning(model):
    assert agreement.check(model(), symmetry=True).exhaustive


def test_reference_engine_expands_one_state_before_the_restart(monkeypatch):
    states, expanded = [], NativeModel.expanded
    monkeypatch.setattr(NativeModel, "expanded", lambda self, words: states.append(words) or expanded(self, words))
    result = check(overflowing.SetMember(terms=6), exactly=True, engine="native", threads=1)
    assert (result.distinct_states, result.cut, len(states)) == (127, {"terms": 128}, 1)


def test_steps_too_rare_for_a_restart_are_reported_without_a_warning(monkeypatch):
    monkeypatch.setattr(fallbacks, "REFERENCE_COST", 0)
    result = check(overflowing.SetMember(), exactly=True, engine="native")
    (fallback,) = result.fallbacks
    assert (result.distinct_states, result.warnings, fallback.is_warning) == (7, (), False)
    assert fallback.place.source().strip() == "self.seen.add((flag, self.term))"
    assert "no work was left out" in str(result)


def test_discarded_step_with_too_many_messages_gets_more_slots():
    result = check(overflowing.TooManyMessages(), exactly=True, engine="native")
    assert (result.distinct_states, fallback_lines(result)) == (3, [])


def test_walks_and_temporal_checks_stay_native():
    walked = simulate(overflowing.SetMember(), walks=20, engine="native")
    live = check(overflowing.Live(), exactly=True, engine="native", properties=["advances"])
    assert walked.depth == 3
    assert live.cut["terms"]
    assert fallback_lines(walked) == fallback_lines(live) == []


@pytest.mark.parametrize(
    ("model", "remark"), [(overflowing.TooFarOut, "# far out"), (overflowing.Overflowing64Bits, "# too large")]
)
def test_remaining_fallback_names_the_line(model, remark):
    native, reference = (check(model(), exactly=True, engine=engine) for engine in ("native", "reference"))
    assert (native.distinct_states, native.cut) == (reference.distinct_states, reference.cut)
    (line,) = fallback_lines(native)
    assert line.endswith(remark)


def test_checkpointed_search_keeps_its_layout_and_names_the_line(tmp_path):
    result = check(overflowing.SetMember(), exactly=True, scale=Scale(checkpoint=str(tmp_path / "saved")))
    assert (result.distinct_states, result.cut) == (7, {"terms": 8})
    assert [line.strip() for line in fallback_lines(result)] == ["self.seen.add((flag, self.term))"]


def test_model_without_a_roomier_layout_keeps_the_first(monkeypatch):
    monkeypatch.setattr(room.Room, "extra", lambda self, need: 5000 * self.is_used * need.startswith("members"))
    result = check(overflowing.SetMember(), exactly=True, engine="native")
    assert (result.engine, result.distinct_states, len(fallback_lines(result))) == ("native", 7, 1)


def test_key_that_nothing_prunes_fails_with_room_too():
    harness = RoomyHarness(overflowing.MissingKey())
    (state,) = harness.reached(1)
    assert harness.entries(state)[-1] == ("failed", "vote")
    with pytest.raises(ModelFailed):
        check(overflowing.MissingKey(), exactly=True, engine="reference")
