"""Examine the steps that a proof leaves out because they exceed a possible limit of the design.

With `held: Annotated[int, Range(0, "permits")]`, the induction assumes `held <= permits`. If that is what the protocol
should enforce, the proof would assume its own claim. So the solver must show that no step exceeds `permits`. Failing
that, a search takes those steps, and the proof gets a violation, an open run or a warning.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from ....models.language import ModelError, Protocol
from ....models.language.excess import excess_of, name_excess
from ....models.language.protocol import Extension, as_instance_of, with_extension
from ...core import ModelFailed, Violation
from ...core.counterexamples.keeping import Kept, keep_violation, keeping
from ...core.results.excess import describe_excess, warn_beyond, warn_of_overrun
from ...core.results.proof import Answer, Proof
from ...engines.symbolic.deadline import LimitReached
from ...engines.symbolic.prove import Prover
from ...ir.parameter_kinds import find_parameter_kinds
from ...ir.type_bounds import bounds_of, names_in_bounds, state_types, walk_types
from ...loading.excess import ROOMS, with_excess
from ...strategies.bounds.missing_keys import list_missing_keys
from ...strategies.bounds.overruns import excuse_overrun, rests_on_enforced
from .goal import ProofModel
from .search import Evidence, ViolationSearch


def check_limits(proof: Proof, prover: Prover, search: ViolationSearch) -> Proof:
    """Return a complete proof as it is if no step exceeds a doubtful parameter, or with a violation or a warning."""
    protocol = search.goal.plain.protocol
    program = search.goal.plain.program
    kinds = find_parameter_kinds(program)
    context = prover.context()
    dropped = context.free - context.symbolic  # the proof has no such bound
    doubtful = kinds.doubtful - dropped - dict(excess_of(program.cls).parameters).keys()
    if not doubtful or _stays_within(doubtful, proof, prover):
        return proof
    warnings = list(proof.warnings)
    blamed = frozenset[str]()
    observed = doubtful - kinds.enforced
    groups = [doubtful & kinds.enforced]
    if observed:  # one step may exceed a parameter of each kind, so the second search has room for both
        groups.append(doubtful)
    for group in filter(None, groups):
        names, invariants = group - blamed, search.goal.searched
        found = _search_beyond(names, search, invariants)
        while isinstance(found, Violation) and (excuse := excuse_overrun(protocol, names, found.found)):
            # The excused run may hide one that counts.
            warnings.append(excuse.warning)
            blamed |= excuse.blamed
            if names - excuse.blamed:
                names -= excuse.blamed
            elif found.name in invariants:
                invariants = tuple(name for name in invariants if name != found.name)
            else:  # no search can leave out an assertion
                invariants = ()
            found = _search_beyond(names, search, invariants) if invariants else None
        if isinstance(found, Violation) and rests_on_enforced(protocol, names, found.found):
            return replace(proof, violation=found, warnings=(describe_excess(protocol, names),))
        if group & observed:  # the others have had their warning
            names &= observed
        if isinstance(found, Violation):
            warnings.append(warn_of_overrun(protocol, names or observed, f"{found.name} is violated", found.found))
        elif isinstance(found, ModelFailed):
            warnings.append(warn_of_overrun(protocol, names or observed, found.what, found.found))
        elif invariants == search.goal.searched and (uncovered := _list_uncovered(names, proof, prover)):
            finding = "the proof does not cover them, and its lemmas do not rule them out"
            warnings.append(warn_beyond(protocol, uncovered, finding))
    return replace(proof, warnings=tuple(warnings))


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


@dataclass(frozen=True)
class _Limits(Extension):
    """The declaration of some parameters as limits."""

    names: tuple[str, ...]

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {"_quorate_is_limit": dict.fromkeys(self.names, True)}


def _stays_within(names: Collection[str], proof: Proof, prover: Prover) -> bool:
    """Return whether the solver shows that no step fails once these parameters are declared as limits."""
    program = prover.program
    if names_in_bounds([getattr(program.network, "capacity", None)]).intersection(names):
        return False
    if proof.omitted and _omits_bounded_write(names, proof, prover):
        return False
    # A bound such as "permits * rounds" would go on pruning unless all its names were limits.
    bounds = [names_in_bounds([bound]) for type_ in state_types(program) for bound in bounds_of(type_)]
    limits = set(names).union(*(named for named in bounds if named.intersection(names)))
    model = with_extension(program.cls, _Limits(tuple(sorted(limits))))
    strict = replace(prover, protocol=as_instance_of(model, prover.protocol), program=program.replaced(cls=model))
    try:
        return all(outcome.answer is Answer.PROVED for outcome in strict.exclude_failures(proof))
    except ModelError:
        return False


def _omits_bounded_write(names: Collection[str], proof: Proof, prover: Prover) -> bool:
    """Return whether omitted code assigns a field that these parameters bound. Its formula assumes the field's type."""
    program = prover.program
    try:
        omissions = prover.list_omissions(prover.find_properties(proof.invariants))
    except (ModelError, LimitReached):
        return True
    omitted = {name for omission in omissions for name in omission.fields}
    fields = [*program.shared, *(field for process in program.processes for field in process.fields)]
    types = walk_types(field.type for field in fields if field.name in omitted)
    return not names_in_bounds(end for type_ in types for end in bounds_of(type_)).isdisjoint(names)


def _search_beyond(names: Collection[str], search: ViolationSearch, invariants: tuple[str, ...]) -> Evidence:
    """Search with little room first, which reaches furthest, and then with room for long steps."""
    protocol = search.goal.plain.protocol
    rises_by_one = protocol._clusters.keys() >= set(names)  # many proofs have a count of processes
    for room in ROOMS[:1] if rises_by_one else ROOMS[::2]:
        amounts = dict.fromkeys(names, room)
        found = _search_with_room(amounts, (), search, invariants)
        if isinstance(found, ModelFailed) and (keys := list_missing_keys(protocol, names, found)):
            found = _search_with_room(amounts, keys, search, invariants)
        if found:
            return found
    return None


def _search_with_room(
    amounts: Mapping[str, int], keys: Collection[str], search: ViolationSearch, invariants: tuple[str, ...]
) -> Evidence:
    names = amounts.keys()
    try:
        variant = ProofModel.compile(with_excess(search.goal.plain.protocol, amounts, keys))
    except ModelError:  # the caller warns that these steps are not covered
        return None
    free = (*search.free, *(name_excess(variant.program.cls, name) for name in sorted(names)))
    goal = replace(search.goal, plain=variant, extended=variant, invariants=invariants, added=())
    beyond = Kept()
    try:
        with keeping(beyond):
            return replace(search, goal=goal, free=free).thorough
    finally:
        for violation in beyond.violations.values():  # the others become open runs
            given = search.goal.plain.protocol, names, violation.found
            if rests_on_enforced(*given) and not excuse_overrun(*given):
                keep_violation(violation)
