"""Confirm on the protocol's own network what a search on the unbounded network reached.

The unbounded network has more executions, which is sound for *holds*. It is not sound for the claims that a step was
taken or that a property is not vacuous, so each of these needs a concrete execution.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from itertools import combinations

from ....models.language import Bag, Fifo, MessageSet, Protocol
from ....models.language.protocol import try_parameters
from ....models.language.recovery import RecoveryGoal
from ...core import (
    Doubt,
    NotReducible,
    Options,
    Problem,
    SearchResult,
    Stop,
    StopReason,
    Verdict,
    decide,
    explain_no_transitions,
    symmetry_of,
)
from ...core.results.fault_model import fault_titles
from ...core.results.vacuity import ALL_VACUOUS, MAX_INCREASE, describe_idle, describe_vacuous
from ...parameters.subjects import message_only_bounds
from ...semantics import PropertyEvaluator, State, System
from ...semantics.recovery.predicates import GoalPredicates
from ..problem import CompiledProblem
from .probes import Probe, Targets, exhaustive_probes, pursue

SHORT_WALKS = Probe("reference", 500, walks=True)
LONG_WALKS = Probe("reference", 20_000, walks=True)
NATIVE_WALKS = Probe("auto", 1_000_000, walks=True, seconds=2.0)


def confirm_witnesses(result: SearchResult, compiled: CompiledProblem, options: Options) -> SearchResult:
    """Return an exhaustive result of the unbounded network without the steps and witnesses that `compiled` lacks.

    As for a counterexample, the parameters that bound messages may be raised.

    Raises: `NotReducible` if an unbounded attempt leaves a witness undecided; `SelfCheckFailed`.
    """
    is_decided = result.exhaustive and result.verdict is not Verdict.INCONCLUSIVE
    concrete = _concrete_problem(compiled) if is_decided else None
    if concrete is None:
        return result
    given = compiled.problem
    system = concrete.problem.system
    if result.verdict is Verdict.HOLDS and (reason := explain_no_transitions(system, depth=1)):
        return decide(result, [Doubt(reason, is_vacuity=True)])
    steps = [name for name in (*system.step_names(), *fault_titles(system)) if result.actions.get(name)]
    exercised = [p.name for p in given.evaluator.properties if p.witness and result.properties[p.name] is Verdict.HOLDS]
    targets = Targets(
        steps=[name for name in steps if name not in options.confirmed],
        witnesses=[name for name in exercised if name not in options.confirmed],
    )
    probes: tuple[Probe, ...] = SHORT_WALKS, *exhaustive_probes(result.engine), LONG_WALKS
    if result.engine == "native":
        probes += (NATIVE_WALKS,)
    violated = [violation.name for violation in result.violations]
    stop = pursue(targets, concrete, probes, options, violated)
    if stop and not violated:
        return _stopped(result, stop)
    is_raised = system.protocol.parameters != given.system.protocol.parameters
    result = replace(result, interrupted=result.interrupted or stop.reason is StopReason.INTERRUPTED)
    is_certain = targets.is_exhausted and not is_raised
    is_unbounded_attempt = isinstance(type(system.protocol).network, Fifo) or result.consumed
    if is_unbounded_attempt and targets.witnesses and not (is_certain or violated or stop):
        raise NotReducible(
            f"only a search of the protocol's own network can show that {targets.witnesses[0]} is exercised"
        )
    return _without(result, targets, is_certain=is_certain)


def confirm_precondition(
    result: SearchResult, compiled: CompiledProblem, goal: RecoveryGoal, options: Options
) -> SearchResult:
    """Return a goal's result, made inconclusive if only states of the unbounded network met its precondition."""
    # Sampled states come from the protocol's own network.
    is_abstract = result.any_messages and not any(checked.sampled for checked in result.recovery)
    concrete = _concrete_problem(compiled) if result.verdict is Verdict.HOLDS and is_abstract and goal.when else None
    if concrete is None:
        return result
    system = concrete.problem.system
    targets = Targets([], [], partial(_meets_precondition, system, GoalPredicates(system, goal), goal.down))
    if stop := pursue(targets, concrete, (SHORT_WALKS, *exhaustive_probes("reference"), LONG_WALKS), options, ()):
        return _stopped(result, stop)
    if targets.are_reached:
        return result
    reason = f"no execution found on the protocol's own network meets the precondition of {goal.name}"
    return replace(decide(result, [Doubt(reason, lacks_progress=True)]), exhaustive=False)


def _meets_precondition(system: System, predicates: GoalPredicates, most_down: int, state: State) -> bool:
    already = tuple(ref for ref in system.refs if system.is_down(state, ref))
    others = [ref for ref in system.refs if ref not in already]
    counts = range(max(0, most_down - len(already)) + 1)
    choices = ((*already, *more) for count in counts for more in combinations(others, count))
    return any(True for _ in predicates.select_applicable(state, choices))


def _concrete_problem(compiled: CompiledProblem) -> CompiledProblem | None:
    """Return the problem at higher message bounds, or None if it has every execution of the unbounded network."""
    given = compiled.problem.system
    if isinstance(type(given.protocol).network, MessageSet):
        return None
    protocol, is_unlimited = _raise_bounds(given.protocol, message_only_bounds(compiled.program))
    if is_unlimited:
        return None
    system = System(protocol, given.without)
    symmetry = symmetry_of(system, compiled.program.asymmetric)
    return compiled._replace(problem=Problem(system, PropertyEvaluator(system, ()), symmetry))


def _raise_bounds(protocol: Protocol, bounds: Sequence[str]) -> tuple[Protocol, bool]:
    """Return the protocol with higher message bounds, and whether nothing but such parameters limits its network.

    In that case every execution on the unbounded network is one of the protocol, at some values of the parameters.
    """
    network = type(protocol).network
    free = set()
    for name in bounds:
        given = protocol.parameters
        for increase in range(MAX_INCREASE, 0, -1):
            if (larger := try_parameters(protocol, {name: given[name] + increase}, bounds)) is not None:
                protocol = larger
                if increase == MAX_INCREASE:
                    free.add(name)
                break
    if not isinstance(network, Bag):
        return protocol, False
    return protocol, network.duplicates in free and (network.capacity is None or network.capacity in free)


def _without(result: SearchResult, missed: Targets, *, is_certain: bool) -> SearchResult:
    """Withdraw the claims that no probe confirmed."""
    properties = {**result.properties, **dict.fromkeys(missed.witnesses, Verdict.INCONCLUSIVE)}
    result = replace(result, properties=properties, actions={**result.actions, **dict.fromkeys(missed.steps, 0)})
    result = replace(result, unexercised=(*result.unexercised, *missed.witnesses))
    if result.verdict is not Verdict.HOLDS:
        return result
    if is_certain:
        warnings = [*map(describe_idle, missed.steps), *map(describe_vacuous, missed.witnesses)]
    else:
        tail = "on the unbounded network, but in no execution that was found on the protocol's own network"
        warnings = [describe_idle(name, f"may never be taken: it was {tail}") for name in missed.steps]
        warnings += [describe_vacuous(name, f"may be vacuous: it was exercised {tail}") for name in missed.witnesses]
    result = replace(result, warnings=(*result.warnings, *warnings))
    if missed.witnesses and Verdict.HOLDS not in properties.values():
        return decide(result, [Doubt(ALL_VACUOUS if is_certain else "every property may be vacuous", is_vacuity=True)])
    return result


def _stopped(result: SearchResult, stop: Stop) -> SearchResult:
    return decide(result, [Doubt(f"{stop} before vacuity was ruled out on the protocol's own network", stop.reason)])
