"""Several bounds rise at once: in a search if the measured growth allows it, and on walks that seek new values."""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check_for, replay
from quorate.checker.core import ModelFailed
from quorate.checker.core.focus import Focus, WalkStyle
from quorate.checker.core.run_kinds import Purpose, SearchNetwork
from quorate.checker.core.runs import Search
from quorate.checker.engines.native import running
from quorate.checker.strategies.auto_bounds.combinations import predict_states, search_affordable
from quorate.checker.strategies.auto_bounds.series import Known, follow
from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
)
from quorate.traces import Replay

from ..support.realm import Baron, Realm
from ..support.walks import walk
from ..tiers import thin
from .plans import bounds_of, ended, keep_only, runs_of


def at(limit=10_000, **parameters):
    return Search(Realm(**parameters).parameters, "", network=SearchNetwork.UNBOUNDED, limit=limit)


MEASURED = [ended(at(), 10), ended(at(reigns=2), 50), ended(at(reigns=2, lines=2), 150)]


def test_the_prediction_multiplies_the_growth_along_each_bound():
    bounds = bounds_of(Realm())
    assert predict_states(at(reigns=3, lines=3), bounds, MEASURED) == 150 * 5 * 3
    assert predict_states(at(barons=3), bounds, MEASURED) == 10 * 5
    gave_up = ended(at(999, reigns=3, lines=2), 123_456, exhaustive=False)
    assert predict_states(at(reigns=3, lines=3), bounds, [*MEASURED, gave_up]) == 1000 * 3


@pytest.mark.parametrize(("limit", "reigns"), [(3000, [2, 3]), (2500, [2]), (100, [])])
def test_combinations_are_searched_as_far_as_their_budget_is_predicted_to_last(limit, reigns):
    attempts = [at(limit, reigns=each, lines=3) for each in (2, 3)]
    runs = runs_of(search_affordable(attempts, bounds_of(Realm()), Known(MEASURED)), lambda run: ended(run, 450))
    assert [each.parameters["reigns"] for each in runs] == reigns


@pytest.mark.parametrize(
    ("earlier", "run", "is_repeated"),
    [
        (ended(at(reigns=2)), at(), False),
        (ended(at(lines=2)), at(), True),
        (ended(at()), replace(at(), any_crashes=True), True),
        (ended(replace(at(), network=SearchNetwork.OWN)), at(), True),
        (ended(at(), exhaustive=False), at(), False),
        (ended(at(10), exhaustive=False), at(), True),
        (ended(at(reigns=2), exhaustive=False), at(), True),
        (ended(at(), 500), at(100, reigns=2), False),
        (ended(at(), 500), at(100, lines=2), True),
    ],
    ids=["covered", "not pruning", "crashes", "network", "gave up", "higher limit", "smaller", "too large", "other"],
)
def test_a_search_is_left_out_only_if_its_outcome_is_known(earlier, run, is_repeated):
    runs = runs_of(follow([run], bounds_of(Realm()), known=Known([earlier], ["reigns"])), ended)
    assert runs == [run] * is_repeated


class ThreeOfEach(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return len(baron.scroll) == 3 and baron.crowned == 3


class FifthVoter(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return len(self.barons) == 5 and baron.crowned == 3


@thin(sample=1)
@pytest.mark.parametrize(("model", "wanted"), [(ThreeOfEach, {"reigns": 3, "lines": 3}), (FifthVoter, {"barons": 5})])
def test_a_search_finds_a_bug_that_needs_a_combination(monkeypatch, model, wanted):
    keep_only(monkeypatch, lambda run: run.purpose in (Purpose.ROUNDS_AND_ITEMS, Purpose.FIVE_VOTERS))
    result = check_for(model())
    assert result.verdict == "violated"
    assert wanted.items() <= result.parameters.items()


class Herald(Process):
    has_spoken: bool = durable(False)

    @action
    def speak(self) -> None:
        self.has_spoken = True


class Announced(ThreeOfEach):
    heralds: Cluster[Herald] = cluster(2)


class NeedsTwoHeralds(Announced):
    def is_bug(self, baron: Baron) -> bool:
        return baron.crowned > len(self.heralds) + 1


def test_a_violation_on_a_shrunk_cluster_counts_only_if_it_replays_on_the_declared_one(monkeypatch):
    keep_only(monkeypatch, lambda run: run.parameters["heralds"] == 1)
    found = check_for(Announced())
    assert (found.verdict, found.parameters["heralds"]) == ("violated", 2)
    assert replay(found.violation.trace.export("json"), Announced).outcome is Replay.REPRODUCED
    spared = check_for(NeedsTwoHeralds())
    assert spared.verdict == "holds"
    shrunk, declared = (each for each in spared.coverage.runs if each.purpose == Purpose.ROUNDS_AND_ITEMS)
    assert "heralds=1" in shrunk.outcome
    assert (declared.parameters["heralds"], declared.outcome.startswith("all")) == (2, True)
    assert not [each for each in spared.warnings if "is in no cluster" not in each]  # this file has other processes


class AssertingBaron(Baron):
    def audit(self) -> None:
        assert self.crowned < 2


class RaisingBaron(Baron):
    def audit(self) -> None:
        require((True, True)[self.crowned])


def test_a_step_that_fails_on_a_shrunk_cluster_is_replayed_too(monkeypatch):
    keep_only(monkeypatch, lambda run: run.parameters["heralds"] == 1)
    assert check_for(Announced.with_process(AssertingBaron)()).violation.name == "assertion"
    with pytest.raises(ModelFailed, match="IndexError"):
        check_for(Announced.with_process(RaisingBaron)())


Digit = Annotated[int, Range(0, 7)]


class Dial(Process):
    entered: Annotated[tuple[Digit, ...], AtMost(12)] = durable(())

    @action
    def turn(self, digit: Digit) -> None:
        require(len(self.entered) < 12)
        is_right = digit == 3 * len(self.entered) % 8
        self.entered = (*self.entered, digit) if is_right else ()


class Safe(Protocol):
    """Every right step is of the same kind, so only the values show progress."""

    dials: Cluster[Dial] = cluster(1)

    @invariant
    def is_shut(self) -> bool:
        return all(len(each.entered) < 12 for each in self.dials)

    @invariant
    def is_short(self) -> bool:
        return all(len(each.entered) <= 12 for each in self.dials)


def test_walks_that_seek_values_find_what_the_kinds_of_steps_do_not_show():
    assert not walk(Safe(), ["is_shut"], Focus(style=WalkStyle.PHASED), walks=1024).violations
    assert walk(Safe(), ["is_shut"], Focus(style=WalkStyle.BY_VALUES), walks=1024).violation.length == 12


def test_those_walks_end_when_no_value_is_new():
    focus = Focus(style=WalkStyle.BY_VALUES)
    few, many = (walk(Safe(), ["is_short"], focus, walks=count).generated_states for count in (8192, 32_768))
    assert few == many > 0


@message
class Note:
    number: Annotated[int, Range(0, 50)]


class Chatty(Process):
    count: Annotated[int, Range(0, 50)] = durable(0)
    has_last: bool = durable(False)

    @action
    def tell(self) -> None:
        require(self.count < 40)
        self.count += 1
        self.broadcast(Note(self.count))

    @receive
    def on_note(self, m: Note) -> None:
        self.has_last = m.number == 50


class Bursting(Chatty):
    def tell(self) -> None:
        require(self.count == 0)
        self.count = 1
        for number in range(31, 51):
            self.broadcast(Note(number))


class Chat(Protocol):
    members: Cluster[Chatty] = cluster(2)
    network = Bag(copies=1)

    @invariant
    def lacks_last(self) -> bool:
        return not any(each.has_last for each in self.members)


@pytest.mark.parametrize(
    ("model", "prunes", "grows", "is_violated"),
    [(Chat, True, False, False), (Chat, False, True, False), (Chat.with_process(Bursting), True, True, True)],
)
def test_walks_prune_a_crowded_bag_but_make_room_for_a_burst(monkeypatch, model, prunes, grows, is_violated):
    builds, compile_native = [], running.compile_native
    monkeypatch.setattr(running, "compile_native", lambda *given: builds.append(given) or compile_native(*given))
    result = walk(model(), None, Focus(prunes_overflow=prunes))
    assert (len(builds) > 1, bool(result.violations)) == (grows, is_violated)
