"""One test for each bundled protocol and mutant, which translates it once and compares the engines on it."""

from itertools import accumulate
from random import Random

import pytest

from quorate.checker import Limits
from quorate.checker.core import symmetry_of
from quorate.checker.frontend import check_unused
from quorate.checker.ir.facts import find_facts
from quorate.checker.pipeline.checks import safety_check
from quorate.checker.pipeline.results import building
from quorate.checker.reduction.network_reads import find_network_reads
from quorate.checker.semantics import Outcome, PropertyEvaluator, System
from quorate.checker.semantics.facts import facts_of
from quorate.models.mutants import MUTANTS, STUCK_MUTANTS
from quorate.traces import Trace

from ..codegen.ceilings import check_neighbours
from ..codegen.layout.checks import check_layout
from ..codegen.lower.harness import check_with_walks
from ..ir.bundled import bundled, some_mutants
from ..programs import compile_once
from ..symbolic.successors import EnginePair
from ..tiers import thin
from ..zoo.agreement import check, check_interned, check_sharded, comparable_fields, summarise_check
from .catalog import BUGS, MODELS, model

pytestmark = pytest.mark.usefixtures("unchanging")

REFERENCE_STATES = 2_000
"""The most states on which the native engine is compared with the reference engine."""

NATIVE_STATES = 50_000
"""The most states on which the searches of the native engine are compared with each other."""

INTERNED = ("abd", "multi_paxos", "raft", "viewstamped", "zab")
"""Some protocols whose states can be interned, so that a silent return to packed states fails their test."""

FAMILIES = (
    *("abd", "epaxos", "kafka", "lease_lock", "paxos", "pbft", "peterson", "raft"),
    *("refinements.two_phase_commit", "toys:ToyRaft", "two_phase_commit", "two_phase_sites", "viewstamped", "zab"),
)
"""One protocol of each family."""

BRIEF_REFERENCE_STATES, BRIEF_NATIVE_STATES = 500, 5_000
"""The same two limits for those in a landing."""

ALL_MUTANTS = {**MUTANTS, **STUCK_MUTANTS}

SHALLOW = [name for name, mutant in MUTANTS.items() if mutant.breaks and mutant.length <= 8]
"""The mutants whose counterexample is searched for here. `benchmarks.protocols` searches for all of them."""


@pytest.fixture
def one_diagnosis(monkeypatch):
    """Sample a model once for the causes of state explosion and of idle steps. Each search would repeat the walks."""
    diagnose, explain = building.diagnose, safety_check.explain_pruned_steps

    def first_diagnosis(*arguments):
        monkeypatch.setattr(building, "diagnose", lambda *_: None)
        return diagnose(*arguments)

    def first_explanation(*arguments):
        monkeypatch.setattr(safety_check, "explain_pruned_steps", lambda result, _: result)
        return explain(*arguments)

    monkeypatch.setattr(building, "diagnose", first_diagnosis)
    monkeypatch.setattr(safety_check, "explain_pruned_steps", first_explanation)


def check_translation(cls):
    """Assert that every method is used, and that the semantics has the facts of this translation."""
    program = compile_once(cls)
    assert check_unused(program) == ()
    assert facts_of(cls).overridden_calls == find_facts(program).overridden_calls


def replays(trace: Trace, system: System) -> bool:
    """Return whether replaying the steps reproduces the states of the trace."""
    state = trace.moments[0].state
    for moment in trace.moments[1:]:
        assert state is not None
        outcome = system.take(state, moment.step)
        if not isinstance(outcome, Outcome) or outcome.state != moment.state:
            return False
        state = outcome.state
    return True


def breaks_at_the_end(trace: Trace, evaluator: PropertyEvaluator) -> bool:
    before, last = trace.moments[-2].state if trace.length else None, trace.moments[-1]
    assert last.state is not None
    of_step = [] if before is None else list(evaluator.of_step(before, last.step, last.state))
    return bool([*evaluator.of_state(last.state), *of_step])


def first_levels(summary, states):
    """Return the limit that keeps a search to the whole levels among its first states, or none if it has no more."""
    if summary["distinct"] < states:
        return Limits()
    reached = accumulate(frontier for frontier, _ in summary["levels"])
    return Limits(depth=sum(total < states for total in reached))


def check_searches(name, symmetry, reference_states=REFERENCE_STATES, native_states=NATIVE_STATES):
    """Compare packed states with the reference engine, and interned states with packed states.

    Return the summary and the options of the larger search.
    """
    protocol, packed = model(name), {"engine": "native", "symmetry": symmetry}
    start = summarise_check(protocol, limits=Limits(states=native_states), **packed)
    check(protocol, threads=[1, 3], symmetry=symmetry, limits=first_levels(start, reference_states))
    limits = first_levels(start, native_states)
    expected = summarise_check(protocol, limits=limits, **packed)
    is_interned = check_interned(protocol, expected, symmetry=symmetry, limits=limits)
    assert is_interned or name not in INTERNED
    return expected, {"symmetry": symmetry, "limits": limits}


@pytest.mark.parametrize("name", FAMILIES)
def test_engines_agree_on_the_first_states_of_each_family(name, one_diagnosis):
    cls = MODELS[name].model
    check_translation(cls)
    symmetry = bool(symmetry_of(System(model(name)), compile_once(cls).asymmetric).names)
    expected, options = check_searches(name, symmetry, BRIEF_REFERENCE_STATES, BRIEF_NATIVE_STATES)
    check_sharded(model(name), expected, **options)
    assert not check_with_walks(cls(), 20, slots=64).asked
    symbolic = EnginePair(cls())
    symbolic.agree(symbolic.sample(Random(name), 60, 2))


@pytest.mark.slow
@pytest.mark.parametrize("name", MODELS)
def test_engines_agree_on_protocol(name, one_diagnosis):
    cls = MODELS[name].model
    program = compile_once(cls)
    check_translation(cls)
    assert find_network_reads(program, [each.name for each in program.properties]).why_not == ""
    check_layout(cls())
    # A message set only grows, and a search would double its slots until they suffice.
    assert not check_with_walks(cls(), 40, slots=64).asked

    expected, options = check_searches(name, symmetry=False)
    if symmetry_of(System(model(name)), program.asymmetric).names:
        expected, options = check_searches(name, symmetry=True)
    check_sharded(model(name), expected, **options)
    check_neighbours(cls, stride=3, go_on=True, limits=Limits(states=200))

    symbolic = EnginePair(cls())
    symbolic.agree(symbolic.sample(Random(name), 60, 3))


@thin(sample=3)
@pytest.mark.parametrize("name", ALL_MUTANTS)
def test_engines_agree_on_mutant(name):
    mutant = ALL_MUTANTS[name]
    check_translation(mutant.protocol)
    if name in some_mutants():
        check_layout(mutant.instance())
    if name not in SHALLOW:
        return
    options = {"properties": [mutant.breaks], "symmetry": True}
    result = check(mutant.instance(), **options)
    assert (result.violation.name, result.violation.length) == (mutant.breaks, mutant.length)
    system = System(mutant.instance())
    assert replays(result.violation.trace, system)
    assert breaks_at_the_end(result.violation.trace, PropertyEvaluator(system, [mutant.breaks]))
    if name in SHALLOW[::6]:
        check_interned(mutant.instance(), comparable_fields(result), **options)
        check_sharded(mutant.instance(), comparable_fields(result), **options)


@thin(sample=1)
@pytest.mark.parametrize("name", SHALLOW[:4])
def test_engines_agree_when_continuing_after_violations(name):
    check(MUTANTS[name].instance(), go_on=True, limits=Limits(depth=8))


def test_every_family_is_compared_before_a_landing():
    families = {name: bundled.model.__module__.split(".")[2] for name, bundled in MODELS.items()}
    assert {families[name] for name in FAMILIES} == set(families.values())


def test_every_bundled_model_has_a_name_of_its_own():
    assert {each.model for each in MODELS.values()} == set(bundled())
    assert sorted(BUGS) == sorted(f"mutant:{name}" for name in (*MUTANTS, *STUCK_MUTANTS))
