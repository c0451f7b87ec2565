"""The reduced search on an unbounded network agrees with the unreduced one and gives valid traces."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from quorate.checker.core import Problem, SelfCheckFailed, UnsoundReduction, reconstruct_trace, without_messages
from quorate.checker.core.reduction.local_moves import IsolatedProcess
from quorate.checker.engines.reference import ReferenceExplorer, subsumption
from quorate.checker.engines.reference.subsumption import SubsumptionExplorer
from quorate.checker.loading.model import load
from quorate.checker.reduction.local_states import LocalStateGraph
from quorate.models.language import (
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    invariant,
    message,
    receive,
)
from quorate.models.mutants import MUTANTS

from ..examples import examples
from ..support.reductions import SMALL
from ..tiers import thin
from .searching import control_states, problem_of, run_search, run_unreduced
from .tables import tables


@thin(sample=6)
@pytest.mark.parametrize("symmetry", [False, True], ids=["plain", "symmetric"])
@pytest.mark.parametrize("name", SMALL)
def test_reduction_preserves_control_states(name: str, symmetry: bool) -> None:
    protocol = load(name.partition("-")[0]).model(**SMALL[name])
    problem = problem_of(protocol, symmetry=symmetry)
    reduced, whole = run_search(problem), run_unreduced(problem)
    assert reduced.statistics.complete
    assert control_states(reduced) == control_states(whole)
    assert reduced.statistics.distinct == sum(map(problem.system.within, control_states(whole)))
    assert reduced.statistics.actions.keys() == whole.statistics.actions.keys()


def require_agreement(problem: Problem, whole: ReferenceExplorer) -> None:
    """Assert that the reduced search has the same states and findings as `whole`, each with a valid trace."""
    reduced = run_search(problem)
    assert control_states(reduced) == control_states(whole)
    assert {f.name for f in reduced.findings} == {f.name for f in whole.findings}
    for finding in reduced.findings:
        assert reconstruct_trace(finding, problem).violated == finding.name


@examples(100)
@given(st.integers(0, 10**6))
def test_reduction_agrees_on_random_protocols(seed: int) -> None:
    with tempfile.TemporaryDirectory() as folder:
        problem = problem_of(tables(seed).protocol(Path(folder)), symmetry=seed % 2 == 0)
        whole = run_unreduced(problem, states=600)
        assume(whole.statistics.complete)
        require_agreement(problem, whole)


def test_send_only_steps_do_not_count_towards_the_depth_limit() -> None:
    problem = problem_of(load("flexible_paxos").model(ballots=1))
    whole = run_search(problem)
    depth = whole.statistics.depth
    assert control_states(run_search(problem, depth=depth)) == control_states(whole)
    short = run_search(problem, depth=depth - 1)
    assert not short.statistics.complete
    assert control_states(short) < control_states(whole)


def ignored_now(process: LocalStateGraph) -> Any:
    """Wrongly treat the currently ignored messages as dead."""
    numbers = enumerate(process.states)
    return {
        f: frozenset(e for e, bit in process.incoming.items() if not process.live[n] >> bit & 1) for n, f in numbers
    }


def has_more(explorer: Any, state: Any) -> bool:
    """Wrongly let a smaller message set subsume a larger one."""
    control = explorer._controls.get(without_messages(state))
    return control is not None and any(not fewer & ~state.network for fewer in control.antichain)


BROKEN: dict[str, tuple[Any, str, Callable[..., Any]]] = {
    "ignored-now": (LocalStateGraph, "dead", ignored_now),
    "covers-more": (SubsumptionExplorer, "_is_known", has_more),
    "never-crashes": (IsolatedProcess, "crash", lambda process, crash, fields: None),
    "changes-another": (subsumption, "is_send_only", lambda before, after: before.processes[0] == after.processes[0]),
}


@pytest.mark.parametrize("rule", BROKEN)
def test_unsound_reduction_is_detected(rule: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    protocol = tables(1).protocol(tmp_path)
    whole = run_unreduced(problem_of(protocol))
    monkeypatch.setattr(*BROKEN[rule])
    with pytest.raises((AssertionError, SelfCheckFailed)):
        require_agreement(problem_of(protocol), whole)


def test_unpredicted_message_fails_the_self_check() -> None:
    problem = problem_of(load("flexible_paxos").model(ballots=1))
    assert problem.reduction is not None
    fewer = replace(problem.reduction, envelopes=problem.reduction.envelopes[:-1])
    with pytest.raises(UnsoundReduction, match=re.escape(str(problem.reduction.envelopes[-1]))):
        run_search(replace(problem, reduction=fewer))


@thin(sample=1)
@pytest.mark.parametrize(
    "name",
    [
        "abd-takes-half",
        "flexible-paxos-asks-one-of-three",
        "multi-paxos-takes-half",
        "paxos-counts-each-accepted",
        "paxos-votes-unpromised",
        "raft-counts-each-vote",
        "raft-forgets-vote",
        "raft-lowers-commit",
        "raft-takes-half-of-two",
        "two-phase-commit-times-out",
        "viewstamped-commits-alone",
    ],
)
def test_mutant_counterexamples_are_no_longer_than_recorded(name: str) -> None:
    mutant = MUTANTS[name]
    assert mutant.breaks
    assert mutant.length
    problem = problem_of(mutant.instance(), judged=[mutant.breaks])
    finding = run_search(problem, go_on=False).findings[0]
    assert not finding.shortest
    assert reconstruct_trace(finding, problem).length <= mutant.length


@message
class Cry:
    number: Annotated[int, Range(0, 4)]


class Crier(Process):
    @action
    def cry(self, number: Annotated[int, Range(0, 4)]) -> None:
        self.broadcast(Cry(number))

    @receive
    def on_cry(self, cry: Cry) -> None:
        pass


class Market(Protocol):
    """Every message can be sent at any time and is ignored."""

    criers: Cluster[Crier] = cluster(2)
    network = MessageSet()

    @invariant
    def quiet(self) -> bool:
        return len({sent.message.number for sent in self.under_way(Cry)} & {1, 3}) < 2


def test_trace_keeps_only_the_sends_that_the_property_needs() -> None:
    problem = problem_of(Market())
    trace = reconstruct_trace(run_search(problem).findings[0], problem)
    assert [moment.step.arguments for moment in trace.moments[1:]] == [(1,), (3,)]
