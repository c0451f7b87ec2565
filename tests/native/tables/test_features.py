"""The unbounded network handles quorum guards, Byzantine processes and disk faults, and needs each of its rules."""

from __future__ import annotations

import tempfile
from functools import partial
from pathlib import Path
from typing import Annotated

import pytest
from hypothesis import Phase, assume, given
from hypothesis import strategies as st

from quorate.checker import check
from quorate.checker.core import Limits, Problem, Scale, SelfCheckFailed, reconstruct_trace
from quorate.checker.core.reduction.local_moves import IsolatedProcess
from quorate.checker.engines.native.tables import analysis, crosscheck, implication, search
from quorate.checker.engines.native.tables.model import TableModel
from quorate.checker.frontend import compile_model
from quorate.checker.loading.model import load
from quorate.checker.reduction import builder
from quorate.checker.reduction.crashes import unlimited_crash_bounds
from quorate.models.language import (
    Byzantine,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    RestoredDisk,
    action,
    cluster,
    design_rule,
    durable,
    heard,
    invariant,
    message,
    receive,
    require,
    step_invariant,
    sync,
    volatile,
)

from ...examples import examples
from ...reduction.features import featured
from ...reduction.searching import control_states, problem_of, run_search, run_unreduced
from ...support.calls import Calls
from ...support.covering import require_agreement
from .links import interpreted_model, mutated_kernels

Small = Annotated[int, Range(0, 3)]
Bit = Annotated[int, Range(0, 1)]


@message
class Vote:
    number: Bit


@message(signed=True)
class Seal:
    pass


@message
class Note:
    pass


class Voter(Process):
    x: Small = durable(0)

    @action
    def vote(self) -> None:
        require(self.x == 0)
        self.x = 1
        self.broadcast(Vote(0), to=Voter)

    @action
    def decide(self) -> None:
        require(self.x == 1 and len(heard(self, Vote(0))) >= 2)
        self.x = 2


class Quorum(Protocol):
    voters: Cluster[Voter] = cluster(2)
    network = MessageSet()


class Lied(Quorum):
    faults = (Byzantine(at_most=1, of=Voter),)


class Relayer(Voter):
    """Only sends when it has a quorum."""

    @action
    def decide(self) -> None:
        require(len(heard(self, Vote(0))) >= 2)
        self.send(self.id, Note())

    @receive
    def on_note(self, note: Note) -> None:
        require(self.x == 1)
        self.x = 2


class Relayed(Quorum):
    voters: Cluster[Relayer] = cluster(2)

    @invariant
    def undecided(self) -> bool:
        return any(each.x < 2 for each in self.voters)


class Misled(Lied):
    """Only a forged note lets a single correct voter go on."""

    voters: Cluster[Gullible] = cluster(2)


class Gullible(Voter):
    @receive
    def on_note(self, note: Note) -> None:
        require(self.x == 0)
        self.x = 3


class Whisperer(Voter):
    """Addresses its signature to itself alone."""

    @action
    def vote(self) -> None:
        require(self.x == 0)
        self.x = 1
        self.send(self.id, Seal())

    @action
    def decide(self) -> None:
        require(self.x == 1 and len(heard(self, Seal())) >= 2)
        self.x = 2


class Whispered(Quorum):
    voters: Cluster[Whisperer] = cluster(2)


class Hesitant(Voter):
    """Asks for the second vote only after an answer that is neither everyone nor nobody."""

    @action
    def vote(self) -> None:
        require(self.x == 0)
        self.x = 1
        self.send(self.id, Vote(0))
        self.send(self.id, Vote(1))

    @action
    def decide(self) -> None:
        voters = heard(self, Vote(0))
        require(self.x == 1 and len(voters) >= 1 and (len(voters) >= 2 or len(heard(self, Vote(1))) >= 1))
        self.x = 2


class Hidden(Quorum):
    voters: Cluster[Hesitant] = cluster(2)


class Waverer(Process):
    """Either vote lets it give up, but only vote 0 lets it decide."""

    x: Small = durable(0)
    cast: Bit = durable(0)

    @action
    def vote(self, number: Bit) -> None:
        require(self.x == 0)
        self.x, self.cast = 1, number
        self.send(self.id, Vote(number))

    @action
    def decide(self) -> None:
        require(self.x == 1 and len(heard(self, Vote(0))) >= 1)
        self.x = 2

    @action
    def give_up(self) -> None:
        require(self.x == 1 and len(heard(self, Vote)) >= 1)
        self.x = 3


class Wavering(Protocol):
    voters: Cluster[Waverer] = cluster(1)
    network = MessageSet()


class Hasty(Process):
    """Sends before it syncs, so that only an interrupted step leaves it with the note and x = 0."""

    x: Small = durable(0)

    @action
    def write(self) -> None:
        require(self.x == 0)
        self.x = 1
        self.send(self.id, Note())
        sync(self)

    @receive
    def on_note(self, note: Note) -> None:
        require(self.x == 0)
        self.x = 2


class Sent(Protocol):
    nodes: Cluster[Hasty] = cluster(1)
    network = MessageSet()
    faults = (Crash(times=1),)


class Torn(Hasty):
    """Reads the note only in a state between two sync points."""

    @action
    def write(self) -> None:
        require(self.x == 0)
        self.x = 1
        self.send(self.id, Note())

    @action
    def write_twice(self) -> None:
        require(self.x == 1)
        self.x = 2
        sync(self)
        self.x = 1

    @receive
    def on_note(self, note: Note) -> None:
        require(self.x == 2)
        self.x = 3


class Tearing(Sent):
    nodes: Cluster[Torn] = cluster(1)


class Forgetful(Hasty):
    is_up: bool = volatile(False)

    @action
    def wake(self) -> None:
        require(not self.is_up)
        self.is_up = True


class Spared(Sent):
    nodes: Cluster[Forgetful] = cluster(1)
    faults = (Crash(times=1, when="has_written"),)

    def has_written(self, node: Forgetful) -> bool:
        return node.x > 0


class Restored(Sent):
    faults = (RestoredDisk(times=1),)

    @step_invariant
    @design_rule
    def rises(self, after: Restored) -> bool:
        return all(after.nodes[each.id].x >= each.x for each in self.nodes)


MODELS = [Quorum, Lied, Relayed, Misled, Whispered, Hidden, Wavering, Sent, Tearing, Spared, Restored]


def require_same_control_states(problem: Problem, states: int | None = None) -> None:
    """Assert that the reference engine finds the same with and without the reduction, and that its traces replay."""
    reduced, whole = run_search(problem.fresh_copy()), run_unreduced(problem.fresh_copy(), states=states)
    if whole.statistics.complete:
        assert control_states(reduced) == set(map(problem.symmetry.canonical, control_states(whole)))
        assert {each.name for each in reduced.findings} == {each.name for each in whole.findings}
    for finding in reduced.findings:
        assert reconstruct_trace(finding, problem).violated == finding.name


@pytest.mark.parametrize("model", MODELS)
def test_all_searches_agree(model: type[Protocol]) -> None:
    problem = problem_of(model(), symmetry=True)
    require_same_control_states(problem)
    require_agreement(problem)


class Stopping(Calls):
    faults = (Crash(times=1, stays_down=True),)


def test_the_reference_engine_counts_a_state_with_a_process_down_once() -> None:
    problem = problem_of(Stopping(), symmetry=True)
    reduced = run_search(problem)
    assert reduced.statistics.distinct == len(set(map(problem.symmetry.canonical, control_states(reduced))))


def test_sync_points_leave_the_number_of_crashes_unlimited() -> None:
    protocol = load("raft.fsync").model()
    assert unlimited_crash_bounds(compile_model(protocol)) == ("crashes",)


def test_a_trace_keeps_the_send_only_steps_that_a_guard_needs() -> None:
    problem = problem_of(Relayed())
    trace = reconstruct_trace(run_search(problem).findings[0], problem)
    assert sorted(moment.step.name for moment in trace.moments[1:]) == ["decide"] * 2 + ["on_note"] * 2 + ["vote"] * 2


FAULTS: dict[str, tuple[type[Protocol], str, str]] = {
    "guards-pass": (Quorum, "enabled |= passes_guard(a, w, entry, inbox, faulty) << j", "enabled |= 1 << j"),
    "lies-are-not-heard": (Lied, "senders = a[tally + PAYLOAD] & faulty", "senders = 0"),
    "guarded-replies-are-not-sent": (Relayed, "while replies and stack_guarded(a, w):", "while 0:"),
    "signatures-have-no-echo": (Whispered, "== OVERHEARD:", "== -1:"),
    "prediction-is-trusted": (Hidden, "if not a[KEEPS_HEARD] and not is_predicted(", "if 0 and not is_predicted("),
    "crash-covers-sends": (Sent, "if is_covered and strike_sent(a, m, sent):", "if 0:"),
    "classes-ignore-cuts": (Tearing, "count += add_cut_edges(s, node, count)", "count += 0"),
    "conditions-hold": (Spared, "if is_fault and fault[CONDITION] >= 0:", "if 0:"),
    "restores-need-budget": (Restored, "< fault[NEEDED]:", "< 1:"),
    "rules-apply-to-restores": (Restored, "fault[STEP_KIND] if is_fault else 0", "0"),
}


@pytest.fixture
def _unchecked(monkeypatch: pytest.MonkeyPatch) -> None:
    """Turn the cross-checks off, so that a fault has to show in the result."""
    monkeypatch.setattr(analysis, "check_random_moves", lambda *_: None)
    monkeypatch.setattr(crosscheck.SearchCheck, "step", lambda *_: None)
    monkeypatch.setattr(crosscheck.SearchCheck, "state", lambda *_: 2**62)


@pytest.mark.usefixtures("_unchecked")
@pytest.mark.parametrize("fault", FAULTS)
def test_a_planted_fault_changes_the_result(fault: str) -> None:
    model, right, wrong = FAULTS[fault]
    link = partial(interpreted_model, kernels=mutated_kernels(right, wrong))
    with pytest.raises((AssertionError, SelfCheckFailed)):
        require_agreement(problem_of(model(), symmetry=True), link)


BROKEN = {
    "lies-are-not-received": (Misled, TableModel, "forged_set", lambda model, _: [0] * len(model.system.refs)),
    "all-votes-imply-each-other": (Wavering, analysis, "predicted_queries", lambda *_: [3]),
    "every-cut-is-covered": (Tearing, IsolatedProcess, "is_covered", lambda *_: True),
    "heard-messages-die": (Quorum, builder, "heard_classes", lambda _: ()),
}


@pytest.mark.usefixtures("_unchecked")
@pytest.mark.parametrize("rule", BROKEN)
def test_a_broken_rule_changes_the_result(rule: str, monkeypatch: pytest.MonkeyPatch) -> None:
    model, *patch = BROKEN[rule]
    monkeypatch.setattr(*patch)

    def compare() -> None:
        problem = problem_of(model())
        require_same_control_states(problem)
        require_agreement(problem)

    with pytest.raises((AssertionError, SelfCheckFailed)):
        compare()


def test_a_vote_implies_one_that_no_guard_tells_apart() -> None:
    tables = interpreted_model(problem_of(Wavering())).tables
    numbers = [tables.letters[letter].message.number for letter in tables.inboxes[0]]
    implied = implication.implied_columns(tables, 0, list(implication.predicted_queries(tables.content, 0)))
    assert {number: [numbers[each] for each in own] for number, own in zip(numbers, implied, strict=True)} == {
        0: [1],
        1: [],
    }


@pytest.mark.parametrize("model", [Relayed, Misled, Whispered])
def test_a_process_with_too_many_local_states_is_searched_without_its_analysis(
    model: type[Protocol], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(analysis, "MAX_STATES", 1)
    problem = problem_of(model(), symmetry=True)
    linked = interpreted_model(problem)
    assert not linked.tables.analysed
    require_agreement(problem, lambda _: linked)


class Idler(Voter):
    @action
    def decide(self) -> None:
        require(len(heard(self, Vote(0))) >= 2)


class Idling(Quorum):
    voters: Cluster[Idler] = cluster(2)

    @invariant
    def undecided(self) -> bool:
        return all(each.x < 2 for each in self.voters)


@pytest.mark.slow
def test_an_action_that_only_passes_its_guard_counts_as_taken() -> None:
    result = check(Idling(), exactly=True, any_messages=True, engine="native")
    assert result.actions["voters.decide"] > 0
    assert result.warnings == ()


def test_shards_take_a_guarded_step_after_the_sends_that_enable_it(tmp_path: Path) -> None:
    result = check(Relayed(), exactly=True, any_messages=True, scale=Scale(disk=tmp_path))
    assert result.any_messages
    assert [each.name for each in result.violations] == ["undecided"]


@examples(20, phases=[Phase.generate])
@given(st.integers(0, 10**6))
def test_all_searches_agree_on_generated_protocols(seed: int) -> None:
    with tempfile.TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setattr(search, "MIN_SHARED", 1)
        problem = problem_of(featured(seed, Path(folder)), symmetry=seed % 4 != 0)
        assume(problem.reduction.envelopes and run_search(problem.fresh_copy(), states=80).statistics.complete)
        require_same_control_states(problem, states=300)
        link = partial(lambda model, _: model, interpreted_model(problem))
        generated = []
        for options in ({"threads": 1}, {"threads": 3}, {"limits": Limits(states=10**6)}):
            vars(problem.evaluator).update(vars(problem.fresh_copy().evaluator))  # forget the witnesses
            generated.append(require_agreement(problem, link, **options))
        assert generated[0] == generated[1]
