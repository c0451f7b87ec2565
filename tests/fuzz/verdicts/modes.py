"""The ways to get a verdict from the product.

A mode takes a `Case` and bounds, raises `MismatchError` if the oracle refutes the verdict, and otherwise returns it.

A wrong pass, a false alarm and a crash are failures in every mode. A mode's docstring says what else it requires. The
prefix `native-` runs a mode in machine code, and `sparse-`, `packed-` and `wide-` do so with another layout. A seed
runs only one of the modes that compile machine code.
"""

import re
from collections import defaultdict
from functools import partial
from itertools import islice
from random import Random
from tempfile import TemporaryDirectory
from unittest.mock import patch

from quorate.checker import check, check_for, prove, replay
from quorate.checker.core import Ceiling, Limits, NotReducible, Options, Scale, Verdict
from quorate.checker.core.results.proof import Answer
from quorate.checker.engines.native.tables import passes
from quorate.checker.frontend import compile_model
from quorate.checker.pipeline import reviews, single_search
from quorate.checker.pipeline.checks import goal_check, safety_check
from quorate.checker.pipeline.checks.real_time import without_impossible
from quorate.checker.pipeline.reviews.vacuity import find_vacuous_properties
from quorate.checker.runtime.meter import STEP_SECONDS
from quorate.checker.semantics import System
from quorate.checker.strategies import network_levels
from quorate.checker.strategies.auto_bounds import extended_budget, initial, lean
from quorate.checker.strategies.exhaustive import explore
from quorate.checker.strategies.problem import build_problem
from quorate.checker.strategies.recovery import machine_code
from quorate.checker.strategies.traces import shrinking
from quorate.checker.strategies.unbounded_network import check_unbounded
from quorate.models import language
from quorate.models.language.proofs import with_lemmas
from quorate.traces import Replay

from ...budgets import nothing
from ...native.interned.forcing import tuned
from ...reduction.sampling import poor_samples
from ...support.packed import all_packed
from ...support.sparse import all_sparse
from ..differential import MismatchError
from .claims import modes as claims
from .command import command
from .edits import edited_steps, iterate_states
from .growth import stored_growth
from .limits import modes as limit_modes
from .options import with_options
from .oracle.search import MAX_STATES
from .oracle.system import ERROR, marked
from .paths import compare_paths
from .property_edits import edited_properties
from .recovery.claims import confirm_goals
from .shrinking import shrink_automatic
from .walk_modes import views, walks
from .work import brief_goal_checks

PROOF_SECONDS = 5
"""The solver's limit. A proof that reaches it is only counted."""


def _check(case, bounds, engine="reference", **options):
    limits = Limits(states=case.max_states)
    result = check(case.model(**bounds), exactly=True, engine=engine, threads=1, limits=limits, **options)
    case.confirm(result)
    return result


def exactly(case, bounds, engine="reference"):
    """Search at fixed bounds. The number of states must be the oracle's."""
    case.confirm_defaults()
    result = _check(case, bounds, engine)
    case.confirm_count(result)
    return result.verdict.value


def symmetry(case, bounds, engine="reference"):
    """Search at fixed bounds with symmetry."""
    return _check(case, bounds, engine, symmetry=True).verdict.value


def same_orbits(case, bounds):
    """Require that machine code merges exactly the states that the reference engine merges."""
    native, reference = (_check(case, bounds, engine, symmetry=True) for engine in ("native", "reference"))
    if native.exhaustive and reference.exhaustive and native.distinct_states != reference.distinct_states:
        raise MismatchError("the orbits differ", f"{native.distinct_states}, not {reference.distinct_states}")
    return native.verdict.value


def sparse(mode, case, bounds):
    """Run a mode with every set and dict in slots. For half of the models those have to grow."""
    with all_sparse(estimates=len(case.source) % 2 == 0):
        return mode(case, bounds)


def packed(mode, case, bounds, is_wide=False):
    """Run a mode with every union and every record in a sequence packed.

    If `is_wide`, messages have several words, and states are packed by tables.
    """
    with all_packed(is_wide=is_wide):
        return mode(case, bounds)


wide = partial(packed, is_wide=True)


def wide_unbounded(case, bounds, is_stored=False):
    """Require the reference engine's count for any wide messages: in tables, or as bits of states on a disk."""
    options = {"any_messages": True, "symmetry": len(case.source) % 2 == 0}
    expected = _check(case, bounds, **options)
    with TemporaryDirectory() as folder, all_packed(is_wide=True):
        result = _check(case, bounds, "native", scale=Scale(disk=folder) if is_stored else None, **options)
    if not (expected.any_messages and result.any_messages):
        return "bounded"
    found = [(each.verdict, each.exhaustive and each.distinct_states) for each in (expected, result)]
    if expected.exhaustive and result.exhaustive and not is_stored and found[0] != found[1]:
        raise MismatchError("wide messages differ", f"{found[1]}, not {found[0]}")
    return result.verdict.value


def _has_records(case):
    return "@record" in case.source


def _has_collections(case):
    return "set[" in case.source or "dict[" in case.source


def unbounded(case, bounds, engine="reference"):
    """Search the unbounded network. Higher bounds on messages must not refute a pass."""
    result = _check(case, bounds, engine, any_messages=True)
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
    ordered = _check(case, bounds, "native", any_messages=True)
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
    whole = _check(case, bounds, "native", any_messages=True)
    if not (whole.any_messages and (whole.exhaustive or whole.violations)):
        return "bounded"
    for values, limits in ((1, Limits()), (4, Limits(states=case.max_states)), (16, Limits())):
        with poor_samples(values):
            result = check(case.model(**bounds), exactly=True, engine="native", limits=limits, any_messages=True)
        case.confirm(result)
        found = [(each.verdict, each.exhaustive and each.distinct_states) for each in (whole, result)]
        if result.any_messages and found[0] != found[1]:
            raise MismatchError("the sample differs", f"whole {found[0]}, sampled {found[1]}")
    if _has_crash_bound(case):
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
    for is_symmetric in (False, True)[: 1 + _has_groups(case)]:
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
        result = _check(case, bounds)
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
        result = _check(case, bounds, any_messages=len(case.source) % 2 == 0)
    for violation in result.violations:
        trace = violation.trace
        case.confirm_trace(violation.name, trace, bounds)
        replayed = replay(trace.export("json"), case.model)
        if replayed.outcome is not Replay.REPRODUCED or replayed.has_detours or trace.length > violation.found.length:
            raise MismatchError("the shrunk trace does not replay", str(replayed))
    return result.verdict.value


def recovery(case, bounds, any_messages=False):
    """Check the recovery goals at fixed bounds. `recovery/claims.py` has the rules for their verdicts."""
    result = _check(case, bounds, recovery=True, any_messages=any_messages)
    return confirm_goals(case, result)


def native_recovery(case, bounds):
    """Check the recovery goals in machine code from the first state."""
    with patch.object(machine_code, "REFERENCE_WORK", 0):
        result = _check(case, bounds, "native", recovery=True, symmetry=len(case.source) % 2 == 0)
    return confirm_goals(case, result)


def listed_recovery(case, bounds):
    """Check the states of a listing, if the reference engine gets through them. Half of the traces are its paths.

    The verdict and the number of start states must be those of the reference engine.
    """
    expected = _check(case, bounds, recovery=True, any_messages=True)
    if expected.verdict is Verdict.INCONCLUSIVE:
        return expected.verdict.value
    with patch.object(passes, "MAX_SHORTEST_TRACE_STATES", len(case.source) % 2 * passes.MAX_SHORTEST_TRACE_STATES):
        result = check(case.model(**bounds), exactly=True, engine="native", threads=1, recovery=True, any_messages=True)
    case.confirm(result)
    if result.verdict is not expected.verdict:
        raise MismatchError("listing, another verdict", f"{result.verdict}, but {expected.verdict} without it")
    counts = [[report.states for report in each.recovery] for each in (result, expected)]
    if result.verdict is Verdict.HOLDS and counts[0] != counts[1]:
        raise MismatchError("listing, other states", f"{counts[0]}, but {counts[1]} without it")
    return confirm_goals(case, result)


def automatic_recovery(case, _):
    """Check the goals alone, with the raised bounds and the walks of a default check."""
    result = check_for(case.model(), properties=[goal.__name__ for goal in case.goals], threads=1)
    return confirm_goals(case, result, is_automatic=True)


def brief_automatic_recovery(case, bounds):
    """Run `automatic_recovery` on the reference engine, with less work."""
    with brief_goal_checks():
        return automatic_recovery(case, bounds)


def automatic(case, _):
    """Run the default check, with lower limits for each run.

    It must miss no violation within the printed bounds or in a dropped search. If it says *complete*, no higher bound
    may add states.
    """
    result = check_for(case.model(), recovery=False, threads=1)
    case.confirm(result)
    claims.confirm_claim(case, result)
    if result.verdict is Verdict.HOLDS and result.coverage.complete:
        _confirm_complete(case, result)
        return "holds, complete"
    return result.verdict.value


def with_lean_bounds(case, bounds):
    """Check as if the model were large enough for lean bounds. Their rows are claims like any others."""
    with patch.object(lean.LeanRuns, "is_needed", lambda *_: True):
        return automatic(case, bounds)


def starved(case, _):
    """Check with so little work that the declared bounds need overtime, or are too large even for that.

    There must be no violation at the lower bounds that are said to pass.
    """
    seconds = STEP_SECONDS * len(case.truth({}).states) / 4
    with (
        patch.object(initial, "INITIAL_SECONDS", seconds),
        patch.object(initial, "SHORT_TURN_SECONDS", seconds),
        patch.object(initial, "FIRST_ATTEMPT_SECONDS", seconds),
        patch.object(initial, "SECOND_ATTEMPT_SECONDS", 2 * seconds),
        patch.object(extended_budget, "INITIAL_SECONDS", seconds),
        patch.object(extended_budget, "EXTENDED_SECONDS", seconds * (1000 if len(case.source) % 2 else 2)),
        # With their usual work, these runs would leave no bug of so small a model for the overtime.
        patch.object(lean.LeanRuns, "_go_deep", nothing),
    ):
        result = check_for(case.model(), recovery=False, threads=1)
    case.confirm(result)
    claims.confirm_claim(case, result)
    coverage = result.coverage
    if coverage.passes_with is not None and not result.violations:
        case.confirm_pass(coverage.passes_with, "untrue lower bounds")
        return "too large, passes below"
    if coverage.has_extended_budget:
        return f"{result.verdict.value} after overtime"
    return result.verdict.value


def _confirm_complete(case, result):
    """Confirm that higher bounds add no states, apart from the constants that the result lists."""
    names = [name for name in case.numbers if name not in result.coverage.fixed]
    for bounds in case.higher(result.parameters, names):
        case.confirm_pass(bounds, "untrue complete")
    names = [name for name in names if type(result.parameters[name]) is int]
    truth = case.truth(result.parameters)
    for bounds in case.higher(result.parameters, names) if truth.exhaustive else ():
        if len(case.truth(bounds).states) > len(truth.states):
            raise MismatchError("untrue complete, misses states", f"{result.parameters} has fewer than {bounds}")


def with_conjectures(case):
    """Return the model with two copies of each invariant as hinted lemmas, and their names.

    If an invariant fails only above the bounds, its copies are dropped late, after other answers have relied on them.
    """
    invariants = [method.__name__ for method in marked(case.plain.Model, "invariant")]
    random, names = Random(case.source), ["stays"]
    members = ["@lemma\ndef stays(self) -> bool:\n    return True"]
    copies = [f"copy_{number}" for number in range(2 * len(invariants))]
    for name, invariant in zip(copies, invariants * 2, strict=True):
        hint = f"@uses({random.choice(copies)!r})"
        if random.random() < 0.5:
            hint = f"@follows_from({random.choice(names)!r})"
        members.append(f"@lemma\n{hint}\ndef {name}(self) -> bool:\n    return self.{invariant}()")
        names.append(name)
    decorators = {name: getattr(language, name) for name in ("lemma", "uses", "follows_from")}
    return with_lemmas(case.model, "\n\n".join(members), decorators), names


def proof(case, bounds, *, any_size=False, infer=False, hinted=False):
    """Prove the invariants. The oracle must find no violation with the lifted bounds raised by 1 or 2."""
    model, houdini = with_conjectures(case) if hinted else (case.model, ())
    groups = [name for name, size in case.sizes.items() if size > 1] + ["values"] * ("values" in case.numbers)
    sizes = groups if any_size else ()
    result = prove(model(), houdini=houdini, any=sizes, infer=infer, jobs=1, time_limit=PROOF_SECONDS)
    if result.violation:
        case.confirm_violation(result.violation, bounds)
    elif result:
        for each in (bounds, *case.higher(bounds, (*result.unbounded, *result.any))):
            case.confirm_pass(each, "false proof")
    return "unknown" if result.answer is Answer.UNKNOWN else result.outcome.value


def log_proof(case, bounds):
    """Prove a model of the `logs` family. Its bugs are too deep for the oracle, so it says whether it has one."""
    has_fault = case.plain.names["HAS_FAULT"]
    result = prove(case.model(), jobs=1, time_limit=PROOF_SECONDS)
    if result and has_fault:
        raise MismatchError("false proof, misses a fault", result.inferred)
    if result.violation and not has_fault:
        raise MismatchError("false alarm", result.violation.name)
    return f"{result.outcome.value} {'with' if has_fault else 'without'} a fault"


def _always(case):
    return True


def _has_messages(case):
    return "network" in vars(case.plain.Model)


def _has_goals(case):
    return bool(case.goals)


def _has_crash_bound(case):
    return _has_messages(case) and any(isinstance(getattr(each, "times", 0), str) for each in case.model.faults)


def _stays_small(case):
    """Return whether a mode that raises bounds ends soon: its search finds a bug, or the states grow slowly."""
    truth = case.truth(case.raised({}, case.numbers, 1))
    return truth.exhaustive or bool(truth.findings)


def _is_provable(case):
    model = case.plain.Model
    return bool(model.invariants or marked(model, "invariant", "step_invariant")) and _stays_small(case)


def _has_invariant_methods(case):
    return bool(marked(case.plain.Model, "invariant")) and _stays_small(case)


def _has_bug(case):
    return bool(case.truth(case.instances[-1]).findings - {ERROR})


def _has_violation(case):
    findings = case.truth({}).findings
    return bool(findings) and ERROR not in findings


def _has_groups(case):
    return max(case.sizes.values(), default=0) > 1 or "values" in case.numbers


def edited_code(case, bounds):
    """Judge the gate's proofs about edits of properties and of steps. The outcome is that of the steps."""
    edited_properties(case, bounds)
    return edited_steps(case, bounds)


MODES = {
    "exactly": (exactly, _always),
    "symmetry": (symmetry, _has_groups),
    "unbounded": (unbounded, _has_messages),
    "short-turn": (short_turn, lambda case: "Fifo(" in case.source and _has_messages(case)),
    "any-crashes": (any_crashes, _has_crash_bound),
    "recovery": (recovery, _has_goals),
    "recovery-unbounded": (partial(recovery, any_messages=True), lambda case: _has_goals(case) and _has_messages(case)),
    "recovery-automatic": (brief_automatic_recovery, _has_goals),
    "shrink": (shrink, lambda case: "is_faulty(" in case.source or "heard(" in case.source),
    "automatic": (automatic, _stays_small),
    "shrink-automatic": (shrink_automatic, lambda case: _stays_small(case) and _has_bug(case)),
    "lean": (with_lean_bounds, _stays_small),
    "starved": (starved, _stays_small),
    "vacuity": (vacuity, lambda case: not case.truth({}).findings),
    "subclass": (claims.subclass, _always),
    "patched": (claims.patched, _always),
    "waive": (claims.waive, claims.rules_of),
    "expect": (claims.expect, _always),
    "prove": (proof, _is_provable),
    "prove-any": (partial(proof, any_size=True), lambda case: _has_groups(case) and _is_provable(case)),
    "prove-inferred": (partial(proof, infer=True), _is_provable),
    "prove-hinted": (partial(proof, hinted=True), _has_invariant_methods),
    "prove-logs": (log_proof, lambda case: "HAS_FAULT" in case.plain.names),
    "native": (partial(exactly, engine="native"), _always),
    "native-symmetry": (partial(symmetry, engine="native"), _has_groups),
    "native-unbounded": (partial(unbounded, engine="native"), _has_messages),
    "native-interned": (interned, _has_messages),
    "native-sweep": (sweep, _has_messages),
    "native-any-crashes": (partial(any_crashes, engine="native"), _has_crash_bound),
    "native-ceiling": (ceiling, lambda case: bool(case.numbers)),
    "native-sampled": (sampled, _has_messages),
    "recovery-native": (native_recovery, _has_goals),
    "recovery-listed": (listed_recovery, lambda case: _has_goals(case) and _has_messages(case)),
    "native-automatic-recovery": (automatic_recovery, lambda case: _has_goals(case) and _stays_small(case)),
    "native-walks": (walks, _always),
    "native-views": (views, _always),
    "sparse": (partial(sparse, partial(exactly, engine="native")), _has_collections),
    "sparse-symmetry": (partial(sparse, same_orbits), lambda case: _has_collections(case) and _has_groups(case)),
    "sparse-unbounded": (
        partial(sparse, partial(unbounded, engine="native")),
        lambda case: _has_collections(case) and _has_messages(case),
    ),
    "sparse-ceiling": (partial(sparse, ceiling), lambda case: _has_collections(case) and bool(case.numbers)),
    "sparse-recovery": (partial(sparse, native_recovery), lambda case: _has_collections(case) and _has_goals(case)),
    "sparse-walks": (partial(sparse, walks), _has_collections),
    "sparse-views": (partial(sparse, views), _has_collections),
    "packed-views": (partial(packed, views), _has_records),
    "packed": (partial(packed, partial(exactly, engine="native")), _has_records),
    "packed-recovery": (partial(packed, native_recovery), lambda case: _has_records(case) and _has_goals(case)),
    "wide": (partial(wide, partial(exactly, engine="native")), _has_messages),
    "wide-symmetry": (partial(wide, same_orbits), lambda case: _has_messages(case) and _has_groups(case)),
    "wide-unbounded": (wide_unbounded, _has_messages),
    "wide-stored": (partial(wide_unbounded, is_stored=True), _has_messages),
    "wide-sweep": (partial(wide, sweep), _has_messages),
    "wide-sampled": (partial(wide, sampled), _has_messages),
    "wide-walks": (partial(wide, walks), _has_messages),
    "wide-views": (partial(wide, views), _has_messages),
    "sparse-stored": (stored_growth, lambda case: _has_collections(case) or _has_messages(case)),
    "edits": (edited_code, _always),
    "paths": (compare_paths, _always),
    **limit_modes.MODES,
    "options": (with_options, lambda case: _stays_small(case) and _has_bug(case)),
    "command": (command, _has_violation),
    "command-pass": (command, lambda case: not case.truth({}).findings and _stays_small(case)),
}
"""Each mode, and the models to which it applies."""

RAISE_BOUNDS = (
    "automatic",
    "recovery-automatic",
    "native-automatic-recovery",
    "shrink-automatic",
    "lean",
    "starved",
    "prove",
    "prove-any",
    "prove-inferred",
    "prove-hinted",
    "prove-logs",
    "options",
    "command",
    "command-pass",
)
"""The modes that start from the declared bounds and must cover higher ones by themselves."""
