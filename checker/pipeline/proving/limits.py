"""Examine the steps that a proof leaves out because they exceed a possible limit of the design.

With `held: Annotated[int, Range(0, "permits")]`, the induction assumes `held <= permits`. If that is what the protocol
should enforce, the proof would assume its own claim. So the solver must show that no step exceeds `permits`. Failing
that, a search takes those steps, and may find a violation or an open run. If it finds neither, the bug may be too deep
for it. So the same lemmas must also prove the invariants without that bound, or else only a declaration settles it.

A proof that lifts `permits` has those steps. But it says nothing about the code that it omits and the invariants that
it leaves to a search, and a higher `permits` moves their tests along with the range. So they need that search too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from functools import cache, partial

from ....models.language import ModelError
from ....models.language.diagnostics import Diagnostic
from ....models.language.excess import name_excess
from ...core.counterexamples.keeping import Kept, keep_violation, keeping
from ...core.results.excess import warn_of_overrun
from ...core.results.proof import Answer, Proof
from ...engines.reference.sampling import survey
from ...engines.symbolic.deadline import LimitReached
from ...engines.symbolic.prove import Prover
from ...engines.symbolic.solving.houdini import prove_with_candidates
from ...ir.type_bounds import bounds_of, names_in_bounds, walk_types
from ...loading.excess import ROOMS, with_excess
from ...strategies.bounds.overruns import excuse_overrun, rests_on_enforced
from ...strategies.problem import build_problem
from .goal import ProofModel
from .pruned_steps import list_capacities, list_doubtful, search_pruned_steps, search_with_needed_keys, with_limits
from .search import Evidence, ViolationSearch

SEARCHED_ROOM = ROOMS[2]
"""The room of the search that can stand in for a proof with any room."""


def check_limits(proof: Proof, prover: Prover, search: ViolationSearch) -> Proof:
    """Return a complete proof as it is if no step exceeds a doubtful parameter, or with a violation or an open run."""
    model = search.goal.plain
    context = prover.context()
    dropped = context.free - context.symbolic  # the proof has no such bound
    doubtful = list_doubtful(model.program)
    assumed = doubtful - dropped
    if assumed and _stays_within(assumed, proof, prover):
        doubtful -= assumed
        assumed = frozenset()
    if not prover.options.omits and set(search.goal.unnamed) <= set(proof.lemmas):
        doubtful -= dropped
    if not doubtful:
        return proof

    @cache
    def is_covered() -> bool:
        return _is_searched_whole(assumed, proof, model) or _holds_with_any_room(assumed, proof, prover)

    def warn_of_gaps(names: Collection[str]) -> Iterator[Diagnostic]:
        if (uncovered := assumed.intersection(names)) and not is_covered():
            finding = "the proof does not cover them, and needs a lemma that rules them out or a declaration"
            yield warn_of_overrun(model.protocol, uncovered, finding, None)

    search_beyond = partial(_search_beyond, search)
    violation, warnings = search_pruned_steps(model, doubtful, search.goal.searched, search_beyond, warn_of_gaps)
    if violation is not None:
        return replace(proof, violation=violation, warnings=warnings)
    return replace(proof, warnings=(*proof.warnings, *warnings))


def _stays_within(names: Collection[str], proof: Proof, prover: Prover) -> bool:
    """Return whether the solver shows that no step fails once these parameters are declared as limits."""
    if list_capacities(prover.program).intersection(names):
        return False
    model = with_limits(ProofModel(prover.protocol, prover.program), names)
    try:
        return _excludes_failures(names, proof, replace(prover, protocol=model.protocol, program=model.program))
    except ModelError:
        return False


def _is_searched_whole(names: Collection[str], proof: Proof, model: ProofModel) -> bool:
    """Return whether a short search with some room has every state of the proof's scope, and finds no failure."""
    if proof.unbounded or proof.any or list_capacities(model.program).intersection(names):
        return False
    try:
        roomy = ProofModel.compile(with_excess(model.protocol, dict.fromkeys(names, SEARCHED_ROOM)))
        strict = with_limits(roomy, names)  # a step that needs more room fails
        sample = survey(build_problem(strict.program, strict.protocol, proof.invariants).problem, branches=False)
    except ModelError:
        return False
    return sample.exhaustive and sample.finding is None


def _holds_with_any_room(names: Collection[str], proof: Proof, prover: Prover) -> bool:
    """Return whether the same lemmas give a proof if values may exceed these parameters by any amount.

    Some types get no room. They stay limits, so that a step which exceeds one fails.
    """
    try:
        excesses = [name_excess(prover.program.cls, name) for name in sorted(names)]
        variant = ProofModel.compile(with_excess(prover.protocol, dict.fromkeys(names, 1)))
        model = with_limits(variant, names, excesses)
        options = replace(prover.options, unbounded=(*proof.unbounded, *excesses), gives_up=lambda name: True)
        roomy = Prover(model.protocol, model.program, options)
        again = prove_with_candidates(roomy, proof.invariants, proof.lemmas, ())
        if again.interrupted:
            raise KeyboardInterrupt
        if again.answer is not Answer.PROVED or again.omitted != proof.omitted:
            return False
        return _excludes_failures(names, again, roomy)
    except ModelError:
        return False


def _excludes_failures(names: Collection[str], proof: Proof, strict: Prover) -> bool:
    """Return whether no step fails in a model that has these limits. Raises: `ModelError`."""
    if proof.omitted and _omits_bounded_write(names, proof, strict):
        return False
    return all(outcome.answer is Answer.PROVED for outcome in strict.exclude_failures(proof))


def _omits_bounded_write(names: Collection[str], proof: Proof, prover: Prover) -> bool:
    """Return whether omitted code assigns a field that these parameters bound. Its formula assumes the field's type."""
    program = prover.program
    try:
        omissions = prover.list_omissions(prover.find_properties(proof.invariants))
    except ModelError, LimitReached:
        return True
    omitted = {name for omission in omissions for name in omission.fields}
    fields = [*program.shared, *(field for process in program.processes for field in process.fields)]
    types = walk_types(field.type for field in fields if field.name in omitted)
    excesses = {name_excess(program.cls, name) for name in names}
    ends = (names_in_bounds([end]) for type_ in types for end in bounds_of(type_))
    return any(end.intersection(names) and end.isdisjoint(excesses) for end in ends)


def _search_beyond(search: ViolationSearch, names: Collection[str], invariants: tuple[str, ...]) -> Evidence:
    """Search with little room first, which reaches furthest, and then with room for long steps."""
    protocol = search.goal.plain.protocol
    rises_by_one = protocol._clusters.keys() >= set(names)  # many proofs have a count of processes
    for room in ROOMS[:1] if rises_by_one else ROOMS[::2]:
        with_room = partial(_search_with_room, dict.fromkeys(names, room), search, invariants)
        if found := search_with_needed_keys(protocol, names, with_room):
            return found
    return None


def _search_with_room(
    amounts: Mapping[str, int], search: ViolationSearch, invariants: tuple[str, ...], keys: Collection[str]
) -> Evidence:
    names = amounts.keys()
    try:
        variant = ProofModel.compile(with_excess(search.goal.plain.protocol, amounts, keys))
    except ModelError:  # the caller warns that these steps are not covered
        return None
    free = (*search.free, *(name_excess(variant.program.cls, name) for name in sorted(names)))
    proved = tuple(name for name in invariants if name not in search.goal.unnamed)
    unnamed = tuple(name for name in invariants if name in search.goal.unnamed)
    goal = replace(search.goal, plain=variant, extended=variant, invariants=proved, unnamed=unnamed)
    beyond = Kept()
    try:
        with keeping(beyond):
            return replace(search, goal=goal, free=free).thorough
    finally:
        for violation in beyond.violations.values():  # the others become open runs
            given = search.goal.plain.protocol, names, violation.found
            if rests_on_enforced(*given) and not excuse_overrun(*given):
                keep_violation(violation)
