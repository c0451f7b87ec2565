"""The claims about a shrunk counterexample: its length, the bounds that it requires, and the notes on its steps.

There must be no violation below a bound that it `requires`, no shorter trace if it is `shortest`, and no untrue note.
"""

from unittest.mock import patch

from quorate.checker import check_for, replay, shrink
from quorate.checker.pipeline.checks import safety_check
from quorate.checker.strategies.traces import shortest_trace, shrinking
from quorate.models.language import ModelError
from quorate.traces import Replay
from quorate.traces.explanation.causes import analyse_steps
from quorate.traces.explanation.dependence import read_fields

from ..differential import MismatchError
from .oracle.system import ASSERTION, attempt, marked


def shrink_automatic(case, _):
    """Shrink the counterexample of a default check, and again from higher bounds. Half of the searches stop early."""
    with (
        patch.object(safety_check, "shrink_result", shrinking.shrink_result),
        patch.object(shortest_trace, "MAX_REFERENCE_STATES", 1 + len(case.source) % 40),
        patch.object(shortest_trace, "MAX_NATIVE_STATES", (3, 20, 300_000, 300_000)[len(case.source) % 4]),
    ):
        result = check_for(case.model(), recovery=False, threads=1)
        case.confirm(result)
        for violation in result.violations:
            confirm_claims(case, violation)
            if higher := _at_higher_bounds(case, violation.trace):
                confirm_claims(case, shrink(higher))
    is_required = any(violation.requires for violation in result.violations)
    return "violated, requires" if is_required else result.verdict.value


def _at_higher_bounds(case, trace):
    names = [name for name in case.numbers if name not in case.fault_limits()]
    bounds = next(reversed(list(case.higher(trace.system.protocol.parameters, names))), None)
    if bounds is None or case.on_network_of(trace) is not case:
        return None
    replayed = replay(trace.export("json"), case.model, bounds)
    return replayed.trace if replayed.outcome is Replay.REPRODUCED else None


def confirm_claims(case, violation):
    trace = violation.trace
    case, bounds = case.on_network_of(trace), trace.system.protocol.parameters
    name = ASSERTION if violation.kind == "assertion" else violation.name
    case.confirm_finding(name, bounds)
    for parameter in violation.requires:
        lower = _next_lower(trace.system.protocol, parameter)
        if name in case.truth(lower).findings:
            raise MismatchError("untrue requires", f"{name} also fails at {lower}")
    if violation.shortest and violation.kind == "invariant" and _shortest_length(case, name, bounds) < trace.length:
        raise MismatchError("untrue shortest", f"{name} fails in fewer than {trace.length} steps at {bounds}")
    _confirm_notes(trace)


def _next_lower(protocol, name):
    for value in range(protocol.parameters[name] - 1, -1, -1):
        try:
            return protocol.with_parameters(**{name: value}).parameters
        except ModelError:
            continue
    raise MismatchError("untrue requires", f"{name} has no lower value")


def _shortest_length(case, name, bounds):
    """Return the fewest steps to a state that violates an invariant, as far as the oracle has searched."""
    truth, system = case.truth(bounds), case.system_class(case.plain, dict(bounds))
    [invariant] = [
        each for each in (*system.model.invariants, *marked(system.model, "invariant")) if each.__name__ == name
    ]
    depths = {None: -1}
    for state, (parent, _) in truth.parents.items():  # in the order of the search
        depths[state] = depths[parent] + 1
        if not attempt(invariant, system.view(state)):
            return depths[state]
    return float("inf")


def _confirm_notes(trace):
    """Compare what the tracer has seen of each step with what the step has done."""
    causes, system = analyse_steps(trace), trace.system
    for number, analysis in causes.analyses.items():
        before, moment = trace.moments[number - 1].state, trace.moments[number]
        if moment.state is None or moment.step.crash or moment.step.process is None or system.shape.timing:
            continue
        old, new = (read_fields(system, state, moment.step.process) for state in (before, moment.state))
        changed = {name for name in new if old[name] != new[name]}
        if not changed <= analysis.record.writes.keys() or len(analysis.record.sends) != len(moment.sent):
            raise MismatchError("the tracer misses an effect", f"step {number} of\n{trace}")
        for outcome in (decision.outcome for decision in causes.list_tests(number)):
            kept = outcome.removeprefix("keeps ").removeprefix("its own ").partition("=")[0]
            if (outcome.startswith("changes no field") and changed) or kept in changed:
                raise MismatchError("untrue note", f"{outcome} in step {number} of\n{trace}")
