"""The table search agrees with the reference engine, and each of its precautions is needed."""

from __future__ import annotations

import tempfile
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Annotated

import pytest
from hypothesis import Phase, assume, given
from hypothesis import strategies as st

from quorate.checker import check
from quorate.checker.codegen.tiering import load_code
from quorate.checker.core import Limits, NotReducible, Options, SelfCheckFailed
from quorate.checker.engines.native.explorer import NativeExplorer
from quorate.checker.engines.native.tables import analysis, crosscheck, search
from quorate.checker.engines.native.tables.events import Events
from quorate.checker.engines.native.tables.linking import kernel_source
from quorate.checker.frontend import compile_model
from quorate.checker.loading.model import load
from quorate.checker.reduction.network_reads import find_network_reads
from quorate.models.language import (
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    constraint,
    durable,
    ghost,
    history,
    invariant,
    receive,
    require,
    step_invariant,
    vacuous_unless,
    volatile,
)

from ...examples import examples
from ...reduction.mixtures import mixture
from ...reduction.searching import problem_of, run_search
from ...support.calls import Calls, Note, Small
from ...support.covering import explorer_of, require_agreement
from .links import compiled_model, interpreted_model, mutated_kernels


class Seller(Process):
    """Ignores its only note after a sale, until a crash makes it forget."""

    has_asked: bool = durable(False)
    has_sold: bool = volatile(False)
    sold: Small = durable(0)

    @action
    def ask(self) -> None:
        require(not self.has_asked)
        self.has_asked = True
        self.send(self.id, Note(0))

    @receive
    def on_note(self, note: Note) -> None:
        require(not self.has_sold and self.sold < 2)
        self.has_sold, self.sold = True, self.sold + 1


class Revived(Protocol):
    sellers: Cluster[Seller] = cluster(1)
    network = MessageSet()
    faults = (Crash(times=1),)


class Chooser(Process):
    """Sends one of two notes, which leaves no trace in its fields, and reads it two steps later."""

    x: Small = durable(0)

    @action
    def choose(self, number: Annotated[int, Range(2, 3)]) -> None:
        require(self.x == 0)
        self.x = 1
        self.send(self.id, Note(number))

    @receive
    def on_note(self, note: Note) -> None:
        require(self.x == 1)
        self.x = note.number


class Choice(Protocol):
    choosers: Cluster[Chooser] = cluster(1)
    network = MessageSet()


class Doubter(Chooser):
    @receive
    def on_note(self, note: Note) -> None:
        assert note.number == 2


class Doubt(Choice):
    choosers: Cluster[Doubter] = cluster(1)


class Either(Choice):
    """The union of the notes has both, which no execution does."""

    @invariant
    def one(self) -> bool:
        return len(self.under_way(Note)) < 2


class Neither(Choice):
    def has_both(self) -> bool:
        return len(self.under_way(Note)) >= 2

    @vacuous_unless(has_both)
    @invariant
    def small(self) -> bool:
        return all(each.x < 4 for each in self.choosers)


class Talker(Chooser):
    @action
    def talk(self) -> None:
        require(self.x == 3)
        self.send(self.id, Note(0))


class Pruned(Choice):
    """Only a state that the constraint prunes would send the forbidden note."""

    choosers: Cluster[Talker] = cluster(1)

    @constraint
    def low(self) -> bool:
        return all(each.x < 3 for each in self.choosers)

    @invariant
    def quiet(self) -> bool:
        return not any(each.message.number == 0 for each in self.under_way(Note))


class Pacer(Process):
    """Sends a note only on its way back, to states that have been expanded."""

    x: Small = durable(0)

    @action
    def forth(self) -> None:
        require(self.x < 2)
        self.x += 1

    @action
    def back(self) -> None:
        require(self.x == 1)
        self.x = 0
        self.send(self.id, Note(0))

    @receive
    def on_note(self, note: Note) -> None:
        require(self.x == 2)
        self.x = 3


class Pacing(Protocol):
    pacers: Cluster[Pacer] = cluster(1)
    network = MessageSet()


class Dreamer(Pacer):
    @receive
    def on_note(self, note: Note) -> None:
        require(self.x == 3)


class Watched(Pacing):
    pacers: Cluster[Dreamer] = cluster(1)

    @invariant
    def unheard(self) -> bool:
        return not (self.under_way(Note) and any(each.x == 2 for each in self.pacers))


class Lawful(Pacing):
    @step_invariant
    def never_three(self, after: Lawful) -> bool:
        return all(each.x < 3 or self.pacers[each.id].x == 3 for each in after.pacers)


class Ticking(Pacing):
    ticks: Small = ghost(0)

    @history
    def tick(self, before: Ticking) -> None:
        self.ticks = min(3, self.ticks + 1)


class Answered(Calls):
    @invariant
    def from_callers(self) -> bool:
        return all(self.callers[each.sender].x == 1 for each in self.under_way(Note))

    @invariant
    def crossed(self) -> bool:
        return not (
            sum(each.x == 1 for each in self.callers) == 2
            and any(each.x == 2 for each in self.callers)
            and any(self.callers[each.to].x == 1 for each in self.under_way(Note))
        )


MODELS = [Revived, Choice, Doubt, Either, Neither, Pruned, Pacing, Watched, Lawful, Calls, Answered]


@pytest.mark.parametrize("model", MODELS)
def test_engines_agree(model: type[Protocol]) -> None:
    require_agreement(problem_of(model(), symmetry=True))


FAULTS: dict[str, tuple[type[Protocol], str, str]] = {
    "classes-ignore-crashes": (
        Revived,
        "range(s[node + EDGES], s[node + EDGES] + s[node + ALL_EDGES])",
        "range(s[node + EDGES], s[node + EDGES] + s[node + STEP_EDGES])",
    ),
    "failure-is-silence": (Doubt, "if cuts or status != LOCAL_DONE or", "if cuts or"),
    "classes-ignore-effects": (Choice, "label = current[m] << 36 | other[m]", "label = current[m] << 36"),
    "classes-ignore-the-future": (Pacing, "if classes != 0 and", "if 0 and"),
    "larger-set-is-not-queued": (Pacing, "elif a[control + FLAGS] & QUEUED == 0:", "elif a[control + FLAGS] == 0:"),
    "larger-union-is-not-queued": (Watched, "node = first if sees_more else 0", "node = 0"),
    "steps-are-invisible": (Lawful, "a[moved[p] + VIEW] != a[key[p] + VIEW]", "0"),
    "inboxes-are-not-permuted": (Calls, "columns = a[frame + p]", "columns = 0"),
    "first-set-subsumes-all": (Choice, "while node != 0 and has_more(messages, at(a, node + 1), words):", "while 0:"),
    "last-set-replaces-all": (Choice, "if has_more(at(a, node + 1), messages, words):", "if 0:"),
    "ranks-ignore-crashes": (Revived, "(fault[TIMES] - state[0]) * a[CRASH_RANKS]", "0"),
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


@pytest.mark.parametrize("fault", ["failure-is-silence", "classes-ignore-effects", "inboxes-are-not-permuted"])
def test_the_cross_checks_find_a_planted_fault(fault: str) -> None:
    model, right, wrong = FAULTS[fault]
    link = partial(interpreted_model, kernels=mutated_kernels(right, wrong))
    with pytest.raises(SelfCheckFailed):
        explorer_of(problem_of(model(), symmetry=True), link).run()


def test_the_cross_checks_find_a_union_that_is_not_permuted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(crosscheck, "FIRST_STATES", 100)
    link = partial(interpreted_model, kernels=mutated_kernels("bit = bits[i << 6 | ctz(left)]", "bit = ctz(left)"))
    with pytest.raises(SelfCheckFailed):
        explorer_of(problem_of(Answered(), symmetry=True, judged=["from_callers"]), link).run()


@pytest.mark.parametrize("model", [Either, Pruned])
def test_trusting_an_over_approximation_is_detected(model: type[Protocol], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Events, "_is_imprecise", lambda *_: False)
    with pytest.raises(SelfCheckFailed):
        require_agreement(problem_of(model()))


class Listener(Chooser):
    @receive
    def on_note(self, note: Note) -> None:
        pass


class Overheard(Either):
    choosers: Cluster[Listener] = cluster(1)

    @invariant
    def one(self) -> bool:
        return len(self.under_way(Note)) < 3


def test_a_handler_that_ignores_observed_messages_counts_as_taken() -> None:
    result = check(Overheard(), exactly=True, any_messages=True, engine="native")
    assert result.actions["choosers.on_note"] > 0
    assert result.warnings == ()


def test_a_visible_stuttering_step_rules_out_the_reduction() -> None:
    with pytest.raises(NotReducible, match="stuttering"):
        explorer_of(problem_of(Ticking())).run()


def test_one_thread_stops_at_the_same_counts(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "ROUND", 1)
    model, seen = interpreted_model(problem_of(Calls(), symmetry=True)), [set(), set()]
    for counts in seen:
        options = Options(threads=1, progress=lambda statistics, counts=counts: counts.add(statistics.generated))
        NativeExplorer(model, options).run()
    assert seen[0] - {0} == seen[1] - {0}
    assert len(seen[0]) > 3


@examples(40, phases=[Phase.generate])
@given(st.integers(0, 10**6))
def test_engines_agree_on_mixtures_of_features(seed: int) -> None:
    with tempfile.TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setattr(search, "MIN_SHARED", 1)
        protocol = mixture(seed, Path(folder))
        # A drawn property may raise an error with some messages only, and such a model has no table search.
        program = compile_model(protocol)
        assume(not find_network_reads(program, [each.name for each in program.invariants]).why_not)
        problem = problem_of(protocol, symmetry=seed % 4 != 0)
        faults = type(problem.system.protocol).faults
        if seed % 5 == 0 and faults and isinstance(faults[0], Crash) and not faults[0].stays_down:
            problem = replace(problem, reduction=replace(problem.reduction, uncounted={0: faults[0].times}))
        reference = run_search(problem.fresh_copy(), states=250)
        assume(reference.statistics.complete and not (reference.findings and problem.reduction.uncounted))
        link = partial(lambda model, _: model, interpreted_model(problem))
        passes = [{"threads": 1}, {"threads": 3}, {"limits": Limits(states=10**6)}]
        generated = []
        for options in passes:
            vars(problem.evaluator).update(vars(problem.fresh_copy().evaluator))  # forget the witnesses
            generated.append(require_agreement(problem, link, **options))
        assert generated[0] == generated[1]


def test_kernels_for_one_shape_agree_with_the_general_ones() -> None:
    model = compiled_model(problem_of(load("raft").model(crashes=1), symmetry=True))
    found = []
    for source, use in (
        (kernel_source(), model.linked.use_kernels),
        (kernel_source(model.shape), model.linked.use_search),
    ):
        use(load_code(*source, Options()).machine)
        explorer = NativeExplorer(model, Options(threads=2))
        explorer.run()
        found.append((explorer.statistics.distinct, explorer.statistics.actions, explorer.statistics.cut))
    assert found[0] == found[1]
    assert found[0][0] > 1000
