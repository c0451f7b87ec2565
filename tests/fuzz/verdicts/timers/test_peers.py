"""A map of timers allows the same situations as one field for each peer, in every engine."""

import pytest

from quorate.checker import check, prove
from quorate.checker.semantics import Outcome, System
from quorate.checker.semantics.timers import source
from quorate.checker.semantics.timers.running import running_timers
from quorate.checker.semantics.timers.timing import ExactTime
from quorate.checker.semantics.traversal import BreadthFirst
from quorate.models.language.protocol import with_extension

from ....codegen.lower.harness import load
from ....tiers import thin
from .peers import generate_pair


def list_states(system):
    def list_successors(state):
        outcomes = (tried for _, tried in system.attempts(state) if isinstance(tried, Outcome))
        return [outcome.state for outcome in outcomes if system.within(outcome.state)]

    return list(BreadthFirst(list_successors(None), list_successors))


def list_situations(model):
    """Return the reachable values of the declared fields, with the duration of each running timer."""
    system, situations = System(model), set()
    for state in list_states(system):
        view = system.new_view().load(state)
        timers = frozenset(
            (timer.process, f"{timer.field.name}{'' if timer.peer is None else timer.peer.index}", timer.duration)
            for timer in running_timers(system, state)
        )
        hubs = tuple((hub.stage, frozenset(hub.asked)) for hub in view.hubs)
        situations.add((timers, hubs, tuple(peer.has_asked for peer in view.peers), repr(state.network), state.faults))
    return situations


def load_pair(seed, folder):
    return [load(folder, text).Model for text in generate_pair(seed)]


@thin("few")
@pytest.mark.parametrize("seeds", [range(1), range(1, 30)], ids=["few", "many"])
def test_the_situations_are_those_of_the_twin(seeds, tmp_path):
    for seed in seeds:
        with_map, twin = load_pair(seed, tmp_path)
        assert list_situations(with_map()) == list_situations(twin()), seed


@thin("few")
@pytest.mark.parametrize("seeds", [[1], range(2, 6)], ids=["few", "many"])
def test_exact_time_allows_the_situations_of_the_twin(seeds, tmp_path):
    for seed in seeds:
        with_map, twin = (with_extension(cls, ExactTime()) for cls in load_pair(seed, tmp_path))
        assert list_situations(with_map()) == list_situations(twin()), seed


def with_invariant(text, is_safe):
    body = f"return all({is_safe} for hub in self.hubs for peer in self.peers)"
    return f"{text}\n    @invariant\n    def avoided(self) -> bool:\n        {body}\n"


OUTLASTS = "peer.own is None or peer.id not in hub.asked or hub.each[peer.id] is not None"


@thin("few")
@pytest.mark.parametrize("seeds", [[0], range(1, 8)], ids=["few", "many"])
def test_machine_code_and_symmetry_find_the_same_states(seeds, tmp_path):
    for seed in seeds:
        model = load(tmp_path, with_invariant(generate_pair(seed)[0], "hub.stage < 2")).Model()
        for symmetry in (False, True):
            reference, native = (
                check(model, engine=name, symmetry=symmetry, exactly=True) for name in ("reference", "native")
            )
            assert native.distinct_states == reference.distinct_states, seed
            assert bool(native.symmetry) == symmetry


@pytest.mark.slow
def test_no_broken_model_is_proved(tmp_path):
    for seed in range(6):
        model = load(tmp_path, with_invariant(generate_pair(seed)[0], OUTLASTS)).Model()
        assert not check(model, engine="reference", exactly=True), seed
        assert not prove(model, jobs=1, infer=False), seed


@pytest.mark.slow
def test_the_twin_shows_a_missed_restart(monkeypatch, request, tmp_path):
    write = source._Writer._entries

    def keeps_tags(*arguments):
        return (line.replace(" if tag == ", " if 0 > tag == ") for line in write(*arguments))

    monkeypatch.setattr(source._Writer, "_entries", keeps_tags)
    source.generated_code.cache_clear()
    request.addfinalizer(source.generated_code.cache_clear)
    pairs = (load_pair(seed, tmp_path) for seed in range(30))
    assert any(list_situations(with_map()) != list_situations(twin()) for with_map, twin in pairs)
