"""After a pass with automatic bounds, check linearizability for any number of operations, at the initial bounds.

The list of operations is a part of the state, so the other searches reach only three or four. A monitor needs no such
bound, and has fewer states if the protocol has no counters of its own. Any failure that the protocol itself repeats
counts, and a lack of memory withdraws the pass. Whatever else becomes of the search, the pass stands.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ....models.language import AtMost, ModelError, Protocol, Range
from ....traces import Moment, Trace, explained
from ....traces.explanation.operations import records_operations
from ...core import INTERRUPTED, Doubt, Limits, ModelFailed, StopReason, Verdict, failed_step
from ...core.results.coverage import PartialSearch
from ...core.results.search_result import Violation
from ...core.runs import Search
from ...ir import Program
from ...ir.callgraph import fields_read
from ...parameters.uses import ParameterUses
from ...semantics import Outcome, PropertyEvaluator, StepFailed, System
from ...semantics.client_history import PAST, PREFIX, RECORDER
from ...strategies.bounds.facts import Bounds
from ...strategies.bounds.failures import FailureJudge
from ..planning.plan import Plan
from ..requests.request import BoundsMode
from .evidence import Evidence, Remark

PROPERTY = "linearizable"
BOUND = "operations"

MAX_STATES = 500_000
"""The states after which the search gives up. That takes a few seconds."""

_HISTORY_PARTS = (PAST, PREFIX, RECORDER)


def check_any_operations(evidence: Evidence) -> Iterator[Remark]:
    """Yield the coverage of a pass with what the monitor adds to it, or the violation that the monitor finds."""
    plan = evidence.plan
    compiled = evidence.compiled
    coverage = evidence.result.coverage
    if not (compiled and coverage and evidence.search):
        return
    request = plan.request
    if request.is_brief or request.begin or BOUND in request.explicit or PROPERTY not in evidence.safety.properties:
        return
    if not records_operations(compiled.problem.system) or not _suits_a_monitor(compiled.program):
        return
    try:
        found = evidence.search(_plan_search(plan))
        failure = found.violations[0].found if found.violations else None
    except ModelFailed as error:
        found = None
        failure = error.found
    except ModelError:  # the guesses do not fit the native engine
        found = None
        failure = None
    try:
        violation = _retake(failure, plan.protocol)
    except ModelFailed as error:
        judge = FailureJudge(Bounds.of(compiled.program, plan.protocol), plan.properties)
        yield judge.dismiss_or_raise(error, Search(error.trace.system.protocol.parameters, PROPERTY)).warning
        violation = None
    if found is not None and found.interrupted:
        yield INTERRUPTED
    elif found is not None and found.verdict is Verdict.HOLDS and found.exhaustive and BOUND not in found.cut:
        parameters = {name: value for name, value in found.parameters.items() if name != BOUND}
        covered = PartialSearch(parameters, found.distinct_states, found.depth, found.network_level)
        yield replace(coverage, any_operations=covered)
    elif found is not None and violation is not None:
        parameters = dict(violation.trace.system.protocol.parameters)
        verdicts = {violation.name: Verdict.VIOLATED}
        yield replace(found, violations=(violation,), properties=verdicts, parameters=parameters, warnings=())
    elif found is not None and found.stop_reason is StopReason.MEMORY:
        yield Doubt(f"{found.reason} in the search for any number of operations", StopReason.MEMORY)
    else:
        is_large = found is not None and not found.violations
        reason = "too large for this check" if is_large else "this model allows no such search"
        omission = f"a search for any number of operations ({reason})"
        yield replace(coverage, left_out=(*coverage.left_out, omission))


def _suits_a_monitor(program: Program) -> bool:
    """Return whether only the history depends on the number of operations, and the object has no counter or list."""
    from ....invariants import consistency, orders, recording  # importing the properties would slow every check
    from ....invariants.monitoring import types_of_monitor
    from ....models.language.specifications.state import walk_types

    cls: type = program.cls
    is_listed = consistency.linearizable in program.cls.invariants or orders.linearizable in program.cls.invariants
    if not is_listed or vars(recording.ClientHistory)["past_operations"] is not getattr(cls, "past_operations", None):
        return False
    checked = {name for declared in program.properties for name in (declared.function, declared.witness)}
    users = {use.subject for use in ParameterUses(program).all if use.parameter == BOUND} - checked
    if any(not user.rpartition(".")[2].startswith(_HISTORY_PARTS) for user in users):
        return False
    others = [name for name in program.histories if not name.endswith(_HISTORY_PARTS)]
    others += [*program.steps, *program.constraints, *(assumption.function for assumption in program.assumptions)]
    if PAST in fields_read(program, *(program.functions[name] for name in others)):
        return False
    # A guess beyond a bound would prune its step, although the protocol can take it.
    is_object = recording.sequential_object(cls) is not None
    return not (is_object and any(isinstance(part, Range | AtMost) for part in walk_types(*types_of_monitor(cls))))


def _plan_search(plan: Plan) -> Plan:
    from ....invariants.monitoring import MONITOR, with_monitor  # as above

    given = plan.safety or plan.main
    limits = Limits(generated=20 * MAX_STATES, states=MAX_STATES, memory=given.limits.memory)
    search = replace(given, bounds=BoundsMode.FIXED, engine="native", limits=limits, deadlock=False, seconds=None)
    request = replace(plan.request, deadlock=False, keep_going=False, cluster=None, symmetry=True)
    variant = with_monitor(type(plan.protocol))(**plan.protocol.parameters)
    return Plan(variant, (MONITOR,), request, replace(search, scale=None), None)


def _retake(monitored: Trace | None, protocol: Protocol) -> Violation | None:
    """Take the steps of the monitor's failure on the protocol itself, and return its violation, if it has one.

    Raises: `ModelFailed` if one of them raises an error there.
    """
    if monitored is None:
        return None
    parameters = dict(monitored.system.protocol.parameters)
    model = type(protocol)
    if (network := type(monitored.system.protocol).network) != model.network:  # it has more room
        model = model.with_network(network)
    for operations in range(parameters[BOUND], max(parameters[BOUND], monitored.length) + 1):
        system = System(model(**parameters | {BOUND: operations}), monitored.system.without)
        moments: list[Moment] = []
        for moment in monitored.moments:
            before = moments[-1].state if moments else None
            try:
                outcome = system.take(before, moment.step)
            except StepFailed as failed:
                finding = failed_step(failed, before)
                steps = (*moments, Moment(moment.step, (), None))
                trace = explained(Trace(system, steps, finding.kind, finding.name))
                if finding.kind == "error":
                    raise ModelFailed(trace, failed.cause, finding.name) from failed.cause
                return Violation(finding.name, finding.kind, trace, shortest=False)
            if not isinstance(outcome, Outcome):
                break
            moments.append(Moment.of(moment.step, outcome))
            if monitored.kind == "invariant" and any(PropertyEvaluator(system, [PROPERTY]).broken(outcome.state)):
                trace = explained(Trace(system, tuple(moments), "invariant", PROPERTY))
                return Violation(PROPERTY, "invariant", trace, shortest=False)
        else:
            return None  # no step lacked room, so more operations would change nothing
    return None
