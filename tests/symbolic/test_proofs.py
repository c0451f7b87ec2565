"""Inductive proofs: results, counterexamples and errors."""

from __future__ import annotations

import multiprocessing
import re
import time
from collections.abc import Iterator, Sequence
from random import Random
from typing import Any

import pytest
from click.testing import CliRunner

from quorate.checker import Answer, Proof, Verdict, check, prove
from quorate.checker.cli import main
from quorate.checker.core.results.proof import Obligation
from quorate.checker.engines.symbolic.solving import obligations
from quorate.checker.engines.symbolic.solving.queries import Sat, SolverResult
from quorate.checker.engines.symbolic.solving.workers import DecisionEvent, decide_all
from quorate.checker.runtime.pool import run_forked
from quorate.checker.semantics import Outcome, PropertyEvaluator, System
from quorate.models.language import ModelError, Protocol
from quorate.models.mutants import MUTANTS
from quorate.models.mutants.mutant import Mutant
from quorate.models.paxos.paxos_sets import PaxosSets
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit
from quorate.traces import Replay, Trace, replay, verify, write

from ..tiers import thin
from ..traces import random_states
from ..zoo.faults import Crashing
from ..zoo.properties import Counter
from .proof_toys import (
    Detour,
    DisjointQuorums,
    FirstJump,
    Greeters,
    Neighbours,
    NoQuorum,
    Ordered,
    RaisingQuorum,
    SameRepr,
    SecondHand,
    ShortCircuit,
    Speakers,
    Stuck,
    Tellers,
    TwoRules,
    Uninhabited,
)
from .unsupported import UnsupportedConstructs

PROVED, NOT_INDUCTIVE, UNKNOWN = Answer.PROVED, Answer.NOT_INDUCTIVE, Answer.UNKNOWN


def proof(protocol: Protocol, *invariants: str, lemmas: Sequence[str] | None = (), **options: Any) -> Proof:
    return prove(protocol, invariants, lemmas, **{"jobs": 1, "infer": False, **options})


def failures(found: Proof) -> list[Obligation]:
    return [outcome.obligation for outcome in found.failures]


def verified_trace(found: Proof) -> Trace:
    """Return a proof's counterexample after checking it with both `verify` and `replay`."""
    assert found.failure is not None
    trace = found.failure.trace
    assert trace is not None
    assert trace.violated == found.failure.obligation.property
    verify(trace)
    assert replay(write(trace), System(trace.system.protocol)).outcome is Replay.REPRODUCED
    return trace


PAXOS = {"unbounded": ("ballots", "values")}
RAFT = {"unbounded": ("terms",)}
SHIPPED: list[tuple[Protocol, str, dict[str, Any]]] = [
    (PaxosSets(), "agreement", PAXOS),
    (PaxosSets(acceptors=5), "agreement", PAXOS),
    (PaxosSets(), "agreement", {**PAXOS, "any": ("acceptors",)}),
    (TwoPhaseCommit(), "consistent", {}),
    (Raft(), "single_leader_per_epoch", RAFT),
]


@pytest.mark.slow
@pytest.mark.parametrize(("protocol", "invariant", "options"), SHIPPED)
def test_bundled_protocols_are_proved(protocol: Protocol, invariant: str, options: dict[str, Any]) -> None:
    # The default time limit could expire on a busy machine.
    found = proof(protocol, invariant, lemmas=None, time_limit=1000.0, **options)
    assert (found.answer, failures(found)) == (PROVED, [])
    assert found.lemmas


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, 2, 3])
def test_paxos_is_proved_with_other_seeds(seed: int) -> None:
    assert proof(PaxosSets(), "agreement", lemmas=None, seed=seed, **PAXOS).answer is PROVED


@pytest.mark.slow
def test_paxos_agreement_is_not_inductive_without_lemmas() -> None:
    found = proof(PaxosSets(), "agreement", **PAXOS)
    assert failures(found) == [Obligation("consecution", "agreement", "phase2b")]
    assert [moment.step.name for moment in verified_trace(found).moments] == ["assumed", "phase2b"]


def mutants(original: type[Protocol], *breaking: str) -> list[Mutant]:
    """Return the distinct mutants of a protocol that violate one of these properties."""
    return list({m.protocol: m for m in MUTANTS.values() if m.original is original and m.breaks in breaking}.values())


PAXOS_MUTANTS = mutants(PaxosSets, *(f.__name__ for f in vars(PaxosSets).values() if callable(f)), "agreement")
COMMIT_MUTANTS = mutants(TwoPhaseCommit, "consistent", "commits_are_unanimous")
RAFT_MUTANTS = [MUTANTS["raft-forgets-own-vote"], MUTANTS["raft-clears-vote"]]
"""One bounded proof and one unbounded. `test_bundled_proofs.py` refutes the induction of the other mutants."""


@thin("paxos-sets-proposes-twice", "two-phase-*")
@pytest.mark.parametrize(
    ("mutant", "invariant", "options"),
    [
        *(pytest.param(m, "agreement", PAXOS, id=m.name) for m in PAXOS_MUTANTS),
        *(pytest.param(m, "consistent", {}, id=m.name) for m in COMMIT_MUTANTS),
        *(
            pytest.param(m, "single_leader_per_epoch", {} if "servers" in m.parameters else RAFT, id=m.name)
            for m in RAFT_MUTANTS
        ),
    ],
)
def test_no_mutant_is_proved(mutant: Mutant, invariant: str, options: dict[str, Any]) -> None:
    wanted = dict.fromkeys((invariant, *(["vote_once"] if mutant.breaks == "vote_once" else [])))
    found = proof(mutant.instance(), *wanted, lemmas=None, **options)
    assert found.answer is NOT_INDUCTIVE
    trace = verified_trace(found)
    assert trace.from_anywhere
    assert trace.violated in (*found.lemmas, *wanted)
    assert set(trace.assumes) >= set(found.lemmas)


def test_initiation_failure_is_reported_first() -> None:
    found = proof(Stuck(), "not_three", lemmas=["small", "positive"])
    assert failures(found) == [Obligation("initiation", "positive"), Obligation("consecution", "not_three", "up")]
    trace = verified_trace(found)
    assert (trace.length, trace.from_anywhere) == (0, False)


def test_implied_invariant_needs_no_induction() -> None:
    found = proof(Stuck(), "below_five", lemmas=["small"])
    assert [outcome.obligation for outcome in found.outcomes] == [
        Obligation("implication", "below_five"),
        Obligation("initiation", "small"),
        Obligation("consecution", "small", "up"),
    ]
    assert found.answer is PROVED


def test_invariant_that_is_not_implied_joins_the_induction() -> None:
    found = proof(Stuck(), "not_nine", lemmas=["positive"])
    assert Obligation("consecution", "not_nine", "up") in {outcome.obligation for outcome in found.outcomes}
    assert failures(found) == [Obligation("initiation", "positive"), Obligation("consecution", "not_nine", "up")]


@pytest.mark.parametrize("k", [1, 2, 3, 4])
@pytest.mark.parametrize("name", ["not_three", "not_one"])
def test_false_invariant_is_never_proved(name: str, k: int) -> None:
    found = proof(Stuck(), name, lemmas=["small"], k=k)
    assert found.answer is NOT_INDUCTIVE
    verified_trace(found)


def test_two_inductive_invariant_needs_k_of_two() -> None:
    assert [proof(Detour(), "not_four", k=k).answer for k in (1, 2, 3)] == [NOT_INDUCTIVE, PROVED, PROVED]


def test_base_case_covers_the_first_k_states() -> None:
    found = proof(Stuck(), "not_one", lemmas=["small"], k=2)
    assert failures(found)[0] == Obligation("initiation", "not_one")
    assert verified_trace(found).length == 1


@pytest.mark.parametrize("k", [1, 2, 3])
def test_base_case_covers_step_invariants(k: int) -> None:
    found = proof(FirstJump(), "slow", lemmas=["two_places"], k=k)
    assert found.answer is NOT_INDUCTIVE
    assert verified_trace(found).kind == "step invariant"
    assert proof(Stuck(), "slow", k=k).answer is PROVED


@thin(sample=1)
@pytest.mark.parametrize("k", [1, 2, 3])
def test_between_crashes_exempts_crash_steps(k: int) -> None:
    assert proof(Crashing(), "remembers_otherwise", k=k).answer is PROVED
    found = proof(Crashing(), "remembers", k=k)
    assert found.answer is NOT_INDUCTIVE
    assert verified_trace(found).moments[-1].step.name == "crash"


@pytest.mark.parametrize("colors", [0, 1])
@pytest.mark.parametrize("slots", [0, 1])
def test_uninhabited_type_does_not_make_a_proof_vacuous(colors: int, slots: int) -> None:
    assert failures(proof(Uninhabited(colors=colors, slots=slots), "small")) == [
        Obligation("consecution", "small", "go")
    ]


def test_any_short_circuits_before_an_index_error() -> None:
    assert failures(proof(ShortCircuit(), "not_done", lemmas=["one_item"])) == [
        Obligation("consecution", "not_done", "look")
    ]


def test_history_variables_are_updated_on_each_step() -> None:
    for unbounded in ((), ("top",)):
        found = proof(Counter(), "not_seen_two", unbounded=unbounded)
        assert Obligation("consecution", "not_seen_two", "up") in failures(found)
        verified_trace(found)


@pytest.mark.parametrize("unbounded", [(), ("top",)])
def test_history_variable_read_by_an_action_is_encoded(unbounded: Sequence[str]) -> None:
    assert failures(proof(SecondHand(), "not_noted", k=2, unbounded=unbounded)) == [
        Obligation("consecution", "not_noted", "note")
    ]


def test_symmetry_reduction_keeps_deliveries_from_peers() -> None:
    assert failures(proof(Speakers(), "silent")) == [Obligation("consecution", "silent", "speakers.on_word")]


def test_unsupported_guard_is_omitted_and_reported() -> None:
    assert proof(Speakers(), "silent", lemmas=None).answer is PROVED
    found = proof(Speakers(), "silent", lemmas=None, unbounded=["top"])
    assert failures(found) == [Obligation("consecution", "no_words", "speakers.speak")]
    assert [line.rpartition(": ")[2] for line in found.weakened] == [
        "require(self.ready or self.many > 5)",
        "require(self.many > 5)",
    ]


@pytest.mark.parametrize(("name", "step"), [("red_stays", "lose"), ("nobody_comes_back", "crash"), ("stands", "crash")])
def test_all_moves_with_the_same_title_are_checked(name: str, step: str) -> None:
    found = proof(Tellers(), name)
    assert failures(found) == [Obligation("consecution", name, step)]
    assert verified_trace(found).length == 1


def test_quorums_of_different_methods_need_not_intersect() -> None:
    assert proof(TwoRules(), "kind_meets", lemmas=None, any=["members"]).answer is PROVED
    assert proof(Neighbours(), "kind_meets", lemmas=None, any=["members"]).answer is PROVED
    assert proof(TwoRules(), "kinds_meet", lemmas=None).answer is PROVED
    assert proof(TwoRules(), "kinds_meet", lemmas=None, any=["members"]).answer is not PROVED


def test_arbitrary_state_has_no_messages_on_unused_routes() -> None:
    assert proof(Greeters(), "nobody_is_puzzled").answer is PROVED


def test_order_abstraction_proves_only_true_comparisons() -> None:
    options: dict[str, Any] = {"unbounded": ["top"], "any": ["members"]}
    assert proof(Ordered(), "in_order", **options).answer is PROVED
    assert failures(proof(Ordered(), "are_equal", **options)) == [Obligation("consecution", "are_equal", "choose")]


def test_values_with_the_same_repr_are_distinct() -> None:
    assert failures(proof(SameRepr(), "not_done")) == [Obligation("consecution", "not_done", "end")]


@pytest.mark.parametrize("helping", [{"lemmas": ["slow"]}, {"houdini": ["slow"]}])
def test_step_invariant_is_rejected_as_a_lemma(helping: dict[str, Any]) -> None:
    with pytest.raises(ModelError, match="slow") as raised:
        proof(Stuck(), "small", **helping)
    assert raised.value.code == "no-lemma"


@pytest.mark.parametrize(
    ("protocol", "named"),
    [
        (DisjointQuorums(), ["{Member[0]}", "{Member[1]}"]),
        (NoQuorum(), ["{Member[0]}"]),
        (RaisingQuorum(), ["ZeroDivisionError", "{}"]),
    ],
)
def test_invalid_quorum_system_is_rejected(protocol: Protocol, named: list[str]) -> None:
    with pytest.raises(ModelError) as raised:
        proof(protocol, "kind_meets", any=["members"])
    assert raised.value.code == "no-quorum-system"
    assert re.findall(r"\{.*?\}|\w+Error", raised.value.what) == named
    assert raised.value.place is not None
    assert raised.value.place.source().strip().startswith("def is_majority")


@pytest.mark.parametrize(
    ("name", "options", "code"),
    [
        ("counts", {"unbounded": ["top"]}, "self.numbers"),
        ("sorts", {"unbounded": ["top"]}, "sorted(self.numbers)"),
        ("calculates", {"unbounded": ["top"], "any": ["members"]}, "self.n + self.k"),
        ("asks_how_many", {"any": ["members"]}, "self.members"),
        ("picks", {"any": ["members"]}, "Member.nth(0)"),
        ("sums", {"any": ["members"]}, "sum(self.votes.values())"),
        ("counts_values", {"any": ["members"]}, "len(self.votes.values())"),
    ],
)
def test_unsupported_construct_is_reported_at_its_line(name, options, code, snapshot) -> None:
    with pytest.raises(ModelError) as raised:
        proof(UnsupportedConstructs(), name, **options)
    error = raised.value
    assert error.code == "no-symbolic-meaning"
    assert error.what == snapshot
    assert error.place is not None
    assert code in error.place.source()
    assert "^" in str(error)


def test_oversized_domain_is_rejected(snapshot) -> None:
    with pytest.raises(ModelError) as raised:
        proof(Stuck(top=20_000), "below_five")
    assert raised.value.code == "too-many-values"
    assert raised.value.what == snapshot


@pytest.mark.slow
def test_unselected_unsupported_properties_do_not_block_a_proof() -> None:
    found = proof(UnsupportedConstructs(), "befriends", unbounded=["top"], any=["members"])
    assert found.answer is PROVED
    assert [line.rpartition(": ")[2] for line in found.weakened] == ["require(len(self.friends) < self.members)"]


def test_houdini_keeps_the_largest_inductive_subset(snapshot) -> None:
    candidates = ["not_nine", "small", "positive", "not_one"]
    found = proof(Stuck(), "below_five", houdini=candidates)
    assert (found.answer, found.lemmas) == (PROVED, ("not_nine", "small"))
    assert set(found.dropped) == {"positive", "not_one"}
    assert found.dropped == snapshot


def test_houdini_drops_a_true_but_non_inductive_lemma(snapshot) -> None:
    found = proof(Stuck(), "slow", houdini=["not_nine"])
    assert (found.answer, found.lemmas, list(found.dropped)) == (PROVED, (), ["not_nine"])
    assert found.dropped == snapshot


@pytest.mark.slow
def test_solver_timeout_exits_with_status_3() -> None:
    command = "prove paxos_sets --invariant agreement --unbounded ballots,values --time-limit 0.01s --jobs 1 -q"
    answer = CliRunner().invoke(main, command.split())
    assert (answer.exit_code, answer.stdout[:7]) == (3, "UNKNOWN")


@pytest.mark.parametrize("unbounded", [(), ("top",)])
def test_unknown_solver_result_is_not_a_proof(unbounded: Sequence[str], monkeypatch: pytest.MonkeyPatch) -> None:
    gave_up = SolverResult(Sat.UNKNOWN, 1, "gave up")
    for name in ("solve", "solve_bounded"):
        monkeypatch.setattr(obligations, name, lambda formulas, effort: gave_up)
    monkeypatch.setattr(obligations.Shortcut, "refutes", lambda self, formulas: False)
    found = proof(Stuck(), "slow", lemmas=["small"], unbounded=unbounded)
    assert (found.answer, {outcome.answer for outcome in found.outcomes}) == (UNKNOWN, {UNKNOWN})
    assert {outcome.reason for outcome in found.outcomes} == {"gave up"}


def test_results_do_not_depend_on_the_job_count() -> None:
    one, two = (proof(Stuck(), "not_three", "slow", lemmas=["small", "positive"], jobs=jobs) for jobs in (1, 2))
    assert [(o.obligation, o.answer) for o in one.outcomes] == [(o.obligation, o.answer) for o in two.outcomes]
    assert [o.trace and write(o.trace) for o in one.outcomes] == [o.trace and write(o.trace) for o in two.outcomes]


def test_interrupted_proof_is_unknown() -> None:
    def interrupt(done: int, total: int, obligation: Obligation) -> None:
        if done == 2:
            raise KeyboardInterrupt

    found = proof(Stuck(), "slow", lemmas=["small"], progress=interrupt)
    assert (found.interrupted, found.answer, [o.answer for o in found.outcomes]) == (True, UNKNOWN, [PROVED] * 2)


@pytest.mark.parametrize("protocol", [PaxosSets(ballots=2, values=1)])
def test_proved_lemmas_hold_on_the_state_space(protocol: Protocol) -> None:
    lemmas = proof(protocol, "agreement", lemmas=None).lemmas
    assert lemmas
    result = check(protocol, properties=[*lemmas, "agreement"], go_on=True, exactly=True)
    assert (result.verdict, result.violations) == (Verdict.HOLDS, ())


def test_proved_consecution_holds_on_random_states() -> None:
    protocol = PaxosSets(ballots=2, values=1)
    names = ("votes_were_proposed", "promises_are_kept", "one_proposal_in_a_ballot")
    proved = {o.obligation for o in proof(protocol, *names).outcomes if o.answer is PROVED}
    system, evaluator, tried = System(protocol), PropertyEvaluator(System(protocol), names), 0
    for seed in range(400):
        before = random_states.draw_state(system, Random(seed))
        if not list(evaluator.broken(before)):
            for step, outcome in system.successors(before):
                broken = evaluator.broken(outcome.state) if isinstance(outcome, Outcome) else ()
                assert not {Obligation("consecution", p.name, step.title) for p in broken} & proved
                tried += 1
    assert tried > 50


def test_cancelled_workers_write_nothing_to_stderr(capfd: pytest.CaptureFixture[str]) -> None:
    both = multiprocessing.get_context("fork").Barrier(2)

    def decide(obligation: Obligation) -> obligations.SolverDecision:
        if obligation.property.startswith("early"):
            both.wait()
            return obligations.SolverDecision(PROVED)
        time.sleep(60)
        raise AssertionError("the worker should have been killed")

    def work() -> Iterator[str]:
        names = ["early", "early too", "late", "late too"]
        found = decide_all(decide, [Obligation("initiation", name) for name in names], 2)
        yield next(each.obligation.property for each in found if isinstance(each, DecisionEvent))

    (first,) = run_forked(work)
    assert first.startswith("early")
    assert capfd.readouterr().err == ""
