"""Examine the steps that a proof leaves out because they exceed a possible limit of the design.

With `held: Annotated[int, Range(0, "permits")]`, the induction assumes `held <= permits`. If that is what the protocol
should enforce, the proof would assume its own claim. So the solver must show that no step exceeds `permits`. Failing
that, a search takes those steps, and the proof gets a violation, an open run or a warning.

A proof that lifts `permits` has those steps. But it says nothing about the code that it omits and the invariants that
it leaves to a search, and a higher `permits` moves their tests along with the range. So they need that search too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from functools import partial

from ....models.language import ModelError
from ....models.language.diagnostics import Diagnostic
from ....models.language.excess import name_excess
from ...core.counterexamples.keeping import Kept, keep_violation, keeping
from ...core.results.excess import warn_beyond
from ...core.results.proof import Answer, Proof
from ...engines.symbolic.deadline import LimitReached
from ...engines.symbolic.prove import Prover
from ...ir.type_bounds import bounds_of, names_in_bounds, walk_types
from ...loading.excess import ROOMS, with_excess
from ...strategies.bounds.overruns import excuse_overrun, rests_on_enforced
from .goal import ProofModel
from .pruned_steps import list_capacities, list_doubtful, search_pruned_steps, search_with_needed_keys, with_limits
from .search import Evidence, ViolationSearch


def check_limits(proof: Proof, prover: Prover, search: ViolationSearch) -> Proof:
    """Return a complete proof as it is if no step exceeds a doubtful parameter, or with a violation or a warning."""
    model = search.goal.plain
    context = prover.context()
    dropped = context.free - context.symbolic  # the proof has no such bound
    doubtful = list_doubtful(model.program)
    assumed = doubtful - dropped
    if assumed and _stays_within(assumed, proof, prover):
        doubtful -= assumed
    if not prover.options.omits and set(search.goal.unnamed) <= set(proof.lemmas):
        doubtful -= dropped
    if not doubtful:
        return proof

    def warn_of_gaps(names: Collection[str]) -> Iterator[Diagnostic]:
        if uncovered := _list_uncovered(assumed.intersection(names), proof, prover):
            finding = "the proof does not cover them, and its lemmas do not rule them out"
            yield warn_beyond(model.protocol, uncovered, finding)

    search_beyond = partial(_search_beyond, search)
    violation, warnings = search_pruned_steps(model, doubtful, search.goal.searched, search_beyond, warn_of_gaps)
    if violation is not None:
        return replace(proof, violation=violation, warnings=warnings)
    return replace(proof, warnings=(*proof.warnings, *warnings))


def _list_uncovered(names: Collection[str], proof: Proof, prover: Prover) -> list[str]:
    """Return the parameters that get a warning if a search finds nothing.

    Few proofs have the lemma that a count of processes stays within its cluster, so that needs another cause for doubt.
    """
    clusters = prover.protocol._clusters
    return [
        name
        for name in names
        if name not in clusters or (proof.omitted and _omits_bounded_write([name], proof, prover))
    ]


def _stays_within(names: Collection[str], proof: Proof, prover: Prover) -> bool:
    """Return whether the solver shows that no step fails once these parameters are declared as limits."""
    if list_capacities(prover.program).intersection(names):
        return False
    if proof.omitted and _omits_bounded_write(names, proof, prover):
        return False
    model = with_limits(ProofModel(prover.protocol, prover.program), names)
    strict = replace(prover, protocol=model.protocol, program=model.program)
    try:
        return all(outcome.answer is Answer.PROVED for outcome in strict.exclude_failures(proof))
    except ModelError:
        return False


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
    return not names_in_bounds(end for type_ in types for end in bounds_of(type_)).isdisjoint(names)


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
