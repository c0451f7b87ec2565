"""The default proofs of Paxos, Raft, Zab and Tendermint, and the known bugs that they must reject."""

from __future__ import annotations

from contextlib import suppress
from functools import reduce

import pytest

from quorate.checker import Answer, check, prove
from quorate.checker.core.proof import Obligation
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.induction import Induction
from quorate.checker.engines.symbolic.obligations import ObligationSolver
from quorate.checker.pipeline.proving.goal import choose_goal
from quorate.checker.pipeline.proving.request import ProofRequest
from quorate.checker.pipeline.proving.scope import Scopes
from quorate.models.byzantine.tendermint import Tendermint
from quorate.models.language import ModelError
from quorate.models.language.proofs import declared_proof, lemmas_of, proof_classes, used_lemmas, with_proof
from quorate.models.language.protocol import with_explicit
from quorate.models.mutants import MUTANTS
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.semantics import PropertyEvaluator, System
from quorate.models.zab import Zab

from ..models.counterexamples import label_successors, read

UNHURRIED = {"time_limit": 3600, "infer": False}  # the default limit could expire on a busy machine


def with_all_proofs(model):
    return reduce(with_proof, proof_classes(model), model)


@pytest.mark.parametrize("model", [Paxos, Raft, Zab])
def test_default_proof_bounds_only_the_clusters(model):
    found = prove(model(), **UNHURRIED)
    assert (found.answer, found.invariants) == (Answer.PROVED, declared_proof(model).invariants)
    assert set(found.parameters) - set(found.unbounded) == set(model._clusters)
    assert (found.disabled, found.dropped, found.weakened) == ((), {}, ())


def test_tendermint_is_proved_for_any_rounds_and_values():
    found = prove(Tendermint(), **UNHURRIED)
    assert (found.answer, found.invariants) == (Answer.PROVED, ("agreement",))
    assert {name: found.parameters[name] for name in found.parameters.keys() - found.unbounded} == {
        "validators": 4,
        "f": 1,
    }
    assert (found.disabled, found.dropped, found.weakened) == ((), {}, ())


@pytest.mark.parametrize(
    ("model", "invariant", "cluster"), [(Paxos, "agreement", "acceptors"), (Raft, "single_leader_per_epoch", "servers")]
)
def test_cluster_of_any_size(model, invariant, cluster):
    found = prove(model(), [invariant], any=[cluster], **UNHURRIED)
    assert (found.answer, found.any) == (Answer.PROVED, (cluster,))


@pytest.mark.parametrize("model", [Paxos, Raft, Zab])
def test_hints_name_lemmas(model):
    extended = with_all_proofs(model)
    own = [name for proof in proof_classes(model) for name in lemmas_of(proof)]
    hinted = {hint for name in own for hint in used_lemmas(extended, name)}
    assert hinted
    assert hinted <= {*own, *(each.__name__ for each in model.lemmas)}


@pytest.mark.parametrize(
    ("model", "parameters"),
    [
        (Paxos, {"acceptor_crashes": 1}),
        (Raft, {"servers": 2, "entries": 2, "requests": 2, "crashes": 1}),
        (Zab, {"epochs": 2, "timeouts": 1}),
        (Tendermint, {"rounds": 1}),
    ],
)
def test_lemmas_hold_on_the_state_space(model, parameters):
    names = [name for proof in proof_classes(model) for name in lemmas_of(proof)]
    result = check(with_all_proofs(model)(**parameters), properties=names, symmetry=True, exactly=True)
    assert (result.exhaustive, result.violations) == (True, ())


def first_broken_obligation(protocol, names, labels):
    """Replay a counterexample, and return the first step that falsifies one of the properties."""
    system, state = System(protocol), None
    evaluator = PropertyEvaluator(system, names)
    for wanted in labels:
        step, state = next((step, after) for label, step, after in label_successors(system, state) if label == wanted)
        if broken := {each.name for each in evaluator.broken(state)}:
            return step.title.replace(" (duplicate)", ""), [name for name in names if name in broken]
    raise AssertionError("the stored counterexample violates nothing")


def breaks_default_proof(mutant):
    declared = declared_proof(mutant.protocol)
    return declared is not None and mutant.breaks in declared.invariants


@pytest.mark.parametrize("name", [name for name, mutant in MUTANTS.items() if breaks_default_proof(mutant)])
def test_step_of_a_mutant_that_breaks_the_hypothesis_is_not_proved(name):
    """The step starts in a state that satisfies the whole hypothesis, so proving its obligation would be unsound."""
    mutant = MUTANTS[name]
    request = ProofRequest()
    goal = choose_goal(with_explicit(mutant.instance(), frozenset()), request)
    protocol, program = goal.extended.protocol, goal.extended.program
    properties = {each.name: each for each in program.properties}
    hypothesis = list(dict.fromkeys([*goal.extended.lemmas, *goal.invariants]))
    title, (broken, *_) = first_broken_obligation(protocol, hypothesis, read()[name])
    for scope in Scopes(goal.plain, request).descending():  # the widest that can be encoded, as in `prove`
        context = EncodingContext(program, dict(protocol.parameters), frozenset(scope))
        tasks = ObligationSolver(protocol, Induction(context, tuple(map(properties.get, hypothesis))), None, 0)
        with suppress(ModelError):
            tasks.induction.prepare()
            if tasks.moves:
                break
    assert title in tasks.moves
    decision = tasks.decide(Obligation("consecution", broken, title), properties[broken], quick=True)
    assert decision.answer is not Answer.PROVED
