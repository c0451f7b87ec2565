"""The default proofs of Paxos, Raft, Zab and Tendermint, and the known bugs that they must reject."""

from __future__ import annotations

from contextlib import suppress
from functools import reduce
from itertools import chain, permutations, product

import pytest

from quorate.checker import Answer, check, prove
from quorate.checker.core.symmetry.permutations import StatePermutation
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.crosschecks.matching import StateMatcher
from quorate.checker.engines.symbolic.crosschecks.pinning import PinnedState
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.solving.obligations import ObligationSolver
from quorate.checker.engines.symbolic.solving.queries import Sat, SolverBudget
from quorate.checker.pipeline.proving.goal import choose_goal
from quorate.checker.pipeline.proving.request import ProofRequest
from quorate.checker.pipeline.proving.scope import Scopes
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.models.byzantine.tendermint import Tendermint
from quorate.models.language import ModelError
from quorate.models.language.proofs import declared_proof, lemmas_of, proof_classes, used_lemmas, with_proof
from quorate.models.language.protocol import with_explicit
from quorate.models.mutants import MUTANTS
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.zab import Zab

from ..models.counterexamples import label_successors, read
from ..tiers import thin

UNHURRIED = {"time_limit": 3600, "infer": False}  # the default limit could expire on a busy machine


def with_all_proofs(model):
    return reduce(with_proof, proof_classes(model), model)


@pytest.mark.slow
@pytest.mark.parametrize("model", [Paxos, Raft, Zab])
def test_default_proof_bounds_only_the_clusters(model):
    found = prove(model(), jobs=2 if model is Paxos else 1, **UNHURRIED)  # each job encodes the model again
    assert (found.answer, found.invariants) == (Answer.PROVED, declared_proof(model).invariants)
    assert set(found.parameters) - set(found.unbounded) == set(model._clusters)
    assert (found.disabled, found.dropped, found.weakened) == ((), {}, ())


@pytest.mark.slow
def test_tendermint_is_proved_for_any_rounds_and_values():
    found = prove(Tendermint(), jobs=1, **UNHURRIED)
    assert (found.answer, found.invariants) == (Answer.PROVED, ("agreement",))
    assert {name: found.parameters[name] for name in found.parameters.keys() - found.unbounded} == {
        "validators": 4,
        "f": 1,
    }
    assert (found.disabled, found.dropped, found.weakened) == ((), {}, ())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "invariant", "cluster"), [(Paxos, "agreement", "acceptors"), (Raft, "single_leader_per_epoch", "servers")]
)
def test_cluster_of_any_size(model, invariant, cluster):
    found = prove(model(), [invariant], any=[cluster], jobs=1, **UNHURRIED)
    assert (found.answer, found.any) == (Answer.PROVED, (cluster,))


@pytest.mark.parametrize("model", [Paxos, Raft, Zab])
def test_hints_name_lemmas(model):
    extended = with_all_proofs(model)
    own = [name for proof in proof_classes(model) for name in lemmas_of(proof)]
    hinted = {hint for name in own for hint in used_lemmas(extended, name)}
    assert hinted
    assert hinted <= {*own, *(each.__name__ for each in model.lemmas)}


@thin(sample=1)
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


def first_broken_step(system, names, labels):
    """Replay a counterexample. Return the first step that falsifies a property, the state before it, and that name."""
    evaluator, before = PropertyEvaluator(system, names), None
    for wanted in labels:
        step, after = next((step, after) for label, step, after in label_successors(system, before) if label == wanted)
        if broken := {each.name for each in evaluator.broken(after)}:
            return step, before, next(name for name in names if name in broken)
        before = after
    raise AssertionError("the stored counterexample violates nothing")


def as_representative(matcher, moves, step, before):
    """Rename the processes until one of the moves stands for the step. Return those that do, and the renamed state."""
    system, asymmetric = matcher.system, matcher.context.program.asymmetric
    clusters = [[ref for ref in system.refs if ref.cluster == name] for name in system.shape.classes]
    symmetric = [refs for refs in clusters if refs[0].cluster not in asymmetric]
    for orders in product(*map(permutations, symmetric)):
        renaming = dict(zip(chain(*symmetric), chain(*orders), strict=True))
        permutation = StatePermutation(system, renaming)
        envelope = step.envelope and permutation.envelope(step.envelope)
        renamed = step._replace(process=renaming.get(step.process, step.process), envelope=envelope)
        if found := [move for move in moves if matcher.stands_for(move, renamed)]:
            return found, permutation.of(before)
    raise AssertionError(f"the proof has no move for {step.title}")


def widest_induction(goal, hypothesis, step):
    """Return the induction with the most unbounded parameters in which the hypothesis and a step can be encoded."""
    protocol, program = goal.extended.protocol, goal.extended.program
    for scope in Scopes(goal.plain, ProofRequest()).descending():
        induction = Induction(EncodingContext(program, dict(protocol.parameters), frozenset(scope)), hypothesis)
        with suppress(ModelError):
            induction.prepare()
            induction.encode_move(next(move for move in induction.kinds if step.title.startswith(move.title)))
            return induction
    raise AssertionError("no scope can be encoded")


def goals_to_refute(tasks, moves, claim):
    """Yield the queries that the prover must find unsatisfiable to show that these moves preserve a property."""
    induction = tasks.induction
    for move in moves:
        taken = induction.encode_move(move)
        if taken is None or move.is_exempt_from(induction.context, claim):
            continue
        query = induction.consecution(taken, claim)
        if query is not None and not tasks.is_impossible(move, taken, SolverBudget()):
            yield from induction.split(query)


def breaks_default_proof(mutant):
    declared = declared_proof(mutant.protocol)
    return declared is not None and mutant.breaks in declared.invariants


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name, mutant in MUTANTS.items() if breaks_default_proof(mutant)])
def test_step_of_a_mutant_is_a_counterexample_to_induction(name):
    """The step starts in a state that satisfies the whole hypothesis, so Z3 must find it there."""
    goal = choose_goal(with_explicit(MUTANTS[name].instance(), frozenset()), ProofRequest())
    system = System(goal.extended.protocol)
    properties = {each.name: each for each in goal.extended.program.properties}
    names = list(dict.fromkeys([*goal.extended.lemmas, *goal.invariants]))
    step, before, broken = first_broken_step(system, names, read()[name])

    induction = widest_induction(goal, tuple(map(properties.get, names)), step)
    matcher = StateMatcher(induction.context, system, {})
    moves, before = as_representative(matcher, induction.kinds, step, before)
    start = induction.hypothesis()
    pinned = PinnedState(matcher, [*start.facts, *matcher.state(start.states[0], before)])

    tasks = ObligationSolver(system.protocol, induction, None, 0)
    queries = goals_to_refute(tasks, moves, properties[broken])
    satisfied = next((query for query in queries if pinned.admits(query.formulas) is Sat.SAT), None)
    assert satisfied is not None
    assert not tasks.is_easily_refuted(satisfied, SolverBudget())
