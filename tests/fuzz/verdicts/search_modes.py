"""The modes that search at fixed bounds."""

import re
from collections import defaultdict
from functools import partial
from itertools import islice
from tempfile import TemporaryDirectory
from unittest.mock import patch

from quorate.checker import check, replay
from quorate.checker.core import Ceiling, Limits, NotReducible, Options, Scale, Verdict
from quorate.checker.frontend import compile_model
from quorate.checker.pipeline import reviews, single_search
from quorate.checker.pipeline.checks import goal_check, safety_check
from quorate.checker.pipeline.checks.real_time import without_impossible
from quorate.checker.pipeline.reviews.vacuity import find_vacuous_properties
from quorate.checker.semantics import System
from quorate.checker.strategies import network_levels
from quorate.checker.strategies.exhaustive import explore
from quorate.checker.strategies.problem import build_problem
from quorate.checker.strategies.traces import shrinking
from quorate.checker.strategies.unbounded_network import check_unbounded
from quorate.traces import Replay

from ...native.interned.forcing import tuned
from ...reduction.sampling import poor_samples
from ...support.packed import all_packed
from ..differential import MismatchError
from .edits import iterate_states
from .oracle.search import MAX_STATES


def check_exactly(case, bounds, engine="reference", **options):
    limits = Limits(states=case.max_states)
    result = check(case.model(**bounds), exactly=True, engine=engine, threads=1, limits=limits, **options)
    case.confirm(result)
    return result


def exactly(case, bounds, engine="reference"):
    """Search at fixed bounds. The number of states must be the oracle's."""
    case.confirm_defaults()
    result = check_exactly(case, bounds, engine)
    case.confirm_count(result)
    return result.verdict.value


def symmetry(case, bounds, engine="reference"):
    """Search at fixed bounds with symmetry."""
    return check_exactly(case, bounds, engine, symmetry=True).verdict.value


def same_orbits(case, bounds):
    """Require that machine code merges exactly the states that the reference engine merges."""
    native, reference = (check_exactly(case, bounds, engine, symmetry=True) for engine in ("native", "reference"))
    if native.exhaustive and reference.exhaustive and native.distinct_states != reference.distinct_states:
        raise MismatchError("the orbits differ", f"{native.distinct_states}, not {reference.distinct_states}")
    return native.verdict.value


def wide_unbounded(case, bounds, is_stored=False):
    """Require the reference engine's count for any wide messages: in tables, or as bits of states on a disk."""
    options = {"any_messages": True, "symmetry": len(case.source) % 2 == 0}
    expected = check_exactly(case, bounds, **options)
    with TemporaryDirectory() as folder, all_packed(is_wide=True):
        result = check_exactly(case, bounds, "native", scale=Scale(disk=folder) if is_stored else None, **options)
    if not (expected.any_messages and result.any_messages):
        return "bounded"
    found = [(each.verdict, each.exhaustive and each.distinct_states) for each in (expected, result)]
    if expected.exhaustive and result.exhaustive and not is_stored and found[0] != found[1]:
        raise MismatchError("wide messages differ", f"{found[1]}, not {found[0]}")
    return result.verdict.value


def unbounded(case, bounds, engine="reference"):
    """Search the unbounded network. Higher bounds on messages must not refute a pass."""
    result = check_exactly(case, bounds, engine, any_messages=True)
    free = [name for name, value in result.parameters.items() if type(value) is not int]
    if result.verdict is Verdict.HOLDS and free:
        case.confirm_pass(case.raised(bounds, free, 1))
    return result.verdict.value


def short_turn(case, bounds):
    """Search the queues before the unbounded network. For half of the models, the attempt after that gets no work."""

    def descend(compiled, run, options, native, has_short_turn):
        return network_levels.check_unbounded_with_fallback(compiled, run, options, native=native, has_short_turn=True)

    with (
        patch.object(single_search, "check_unbounded_with_fallback", descend),
        patch.object(network_levels, "OPTIONAL_ATTEMPT_SECONDS", 2.0 * (len(case.source) % 2)),
    ):
        return unbounded(case, bounds)


def sweep(case, bounds):
    """Repeat a search without the state limit, which would keep the native engine from merging messages."""
    ordered = check_exactly(case, bounds, "native", any_messages=True)
    if ordered.any_messages and (ordered.exhaustive or ordered.violations):
        result = check(case.model(**bounds), exactly=True, engine="native", threads=2, any_messages=True)
        case.confirm(result)
        found = [
            (each.verdict, each.exhaustive and each.distinct_states, each.properties) for each in (ordered, result)
        ]
        if found[0] != found[1]:
            raise MismatchError("the sweep differs", f"breadth-first {found[0]}, sweep {found[1]}")
    return ordered.verdict.value


def sampled(case, bounds):
    """Search with a poor sample of the local states of each process. That must change no state count or verdict."""
    whole = check_exactly(case, bounds, "native", any_messages=True)
    if not (whole.any_messages and (whole.exhaustive or whole.violations)):
        return "bounded"
    for values, limits in ((1, Limits()), (4, Limits(states=case.max_states)), (16, Limits())):
        with poor_samples(values):
            result = check(case.model(**bounds), exactly=True, engine="native", limits=limits, any_messages=True)
        case.confirm(result)
        found = [(each.verdict, each.exhaustive and each.distinct_states) for each in (whole, result)]
        if result.any_messages and found[0] != found[1]:
            raise MismatchError("the sample differs", f"whole {found[0]}, sampled {found[1]}")
    if has_crash_bound(case):
        with poor_samples(4):
            any_crashes(case, bounds, "native")
    return whole.verdict.value


def any_crashes(case, bounds, engine="reference"):
    """Search without counting crashes. A pass must hold for more of them."""
    options = Options(Limits(states=2 * MAX_STATES), threads=1)
    problem = build_problem(compile_model(case.model), case.model(**bounds), None)

    def run(limited):
        given = options if limited else Options(threads=2)
        return check_unbounded(problem, partial(explore, engine), given, native=engine == "native", any_crashes=True)

    try:
        result = run(limited=True)
        result = run(limited=False) if engine == "native" and result.exhaustive else result
    except NotReducible:
        return "bounded"
    case.confirm(without_impossible(result))
    free = [name for name, value in result.parameters.items() if type(value) is not int]
    if result.verdict is Verdict.HOLDS:
        case.confirm_pass(case.raised(bounds, free, 2))
    return result.verdict.value


def ceiling(case, bounds):
    """Search at these bounds and at higher ones with machine code that reads them at run time.

    Each number of states must be the oracle's.
    """
    protocols = [case.model(**each) for each in (*islice(case.higher(bounds, case.numbers), 2), bounds)]
    program, limits = compile_model(case.model), Limits(states=2 * MAX_STATES)
    options = Options(limits, threads=1, ceiling=Ceiling(program, [each.parameters for each in protocols]))
    results = [explore("native", build_problem(program, each, None), options) for each in protocols]
    for result in results:
        case.confirm(without_impossible(result), is_reviewed=False)
        case.confirm_count(result)
    return results[-1].verdict.value


def interned(case, bounds):
    """Search on interned states, with and without symmetry. Only the first pass of a search uses them with it.

    The caches are tiny. The counts of states, steps and pruned steps must not change.
    """
    limits = Limits() if case.truth(bounds).exhaustive else Limits(states=2 * MAX_STATES)
    for is_symmetric in (False, True)[: 1 + has_groups(case)]:
        options = {"threads": 2, "limits": limits, "symmetry": is_symmetric}
        with tuned():
            result = check(case.model(**bounds), engine="native", exactly=True, **options)
        case.confirm(result)
        if not is_symmetric:
            case.confirm_count(result)
        expected = check(case.model(**bounds), engine="reference", exactly=True, **options)
        counts = [(each.distinct_states, each.depth, dict(each.actions), dict(each.cut)) for each in (result, expected)]
        if counts[0] != counts[1]:
            raise MismatchError("other counts on interned states", f"{counts[0]} instead of {counts[1]}")
    return result.verdict.value


def vacuity(case, bounds):
    """Look for derived witnesses. A warning must name only fields and cases that no reachable state has."""
    with patch.dict(reviews.REVIEWS, {find_vacuous_properties: reviews.Occasion.PASS}):
        result = check_exactly(case, bounds)
    claims_made = [each for each in result.warnings if " is vacuous: it can fail only after " in each]
    if not claims_made:
        return result.verdict.value
    system = System(case.model(**bounds))
    owners = [system.shape, *(system.shape.shapes[ref.cluster] for ref in system.refs)]
    values = defaultdict(set)
    for state in iterate_states(system):
        for number, (owner, stored) in enumerate(zip(owners, (state.shared, *state.processes), strict=True)):
            for field, value in zip(owner.fields, stored, strict=True):
                values[field.name, number].add(value)
    for text in claims_made:
        for name in re.findall(r"(\w+) changes", text):
            if all(len(seen) > 1 for (field, _), seen in values.items() if field == name):
                raise MismatchError("false vacuity warning", text)
    return "vacuous"


def shrink(case, bounds):
    """Shrink a counterexample, which other modes do not. It must still be one, also after it is saved and replayed."""
    with (
        patch.object(safety_check, "shrink_result", shrinking.shrink_result),
        patch.object(goal_check, "shrink_result", shrinking.shrink_result),
    ):
        result = check_exactly(case, bounds, any_messages=len(case.source) % 2 == 0)
    for violation in result.violations:
        trace = violation.trace
        case.confirm_trace(violation.name, trace, bounds)
        replayed = replay(trace.export("json"), case.model)
        if replayed.outcome is not Replay.REPRODUCED or replayed.has_detours or trace.length > violation.found.length:
            raise MismatchError("the shrunk trace does not replay", str(replayed))
    return result.verdict.value


def has_messages(case):
    return "network" in vars(case.plain.Model)


def has_crash_bound(case):
    return has_messages(case) and any(isinstance(getattr(each, "times", 0), str) for each in case.model.faults)


def has_groups(case):
    return max(case.sizes.values(), default=0) > 1 or "values" in case.numbers
