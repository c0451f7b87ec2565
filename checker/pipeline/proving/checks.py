"""Check an unbounded proof outside its given parameters, where the bounded cross-check does not reach.

The reference engine raises each lifted bound by several amounts, on its own and with all others, and adds members to
each group of any size. Its budget of transitions grows with the proof. That search also supplies the samples for the
comparison with the formulas: a transition for each kind of step and branch that it reached, and a few random ones. The
solver supplies the rest. If Z3 refutes a sample, and a longer search finds no violation, that is an internal error.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from random import Random

from ....models.language import Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ...core import ModelFailed, SelfCheckFailed, Violation
from ...core.results.proof import Proof, UnboundedChecks
from ...engines.reference.coverage import CoverageTarget, CoverageTargets
from ...engines.reference.sampling import Survey
from ...engines.symbolic.crosschecks.unbounded import Sample
from ...engines.symbolic.prove import Prover
from ...semantics import Outcome, State, Step, StepFailed, System
from .search import SEARCH_TRANSITIONS, ViolationSearch

TRANSITIONS_PER_OBLIGATION = 10
"""The addition to `SEARCH_TRANSITIONS`. The checks of a larger proof can afford more work."""

MAX_OPTIONAL = 8
"""The largest number of samples of each kind, besides those that cover a step or branch."""

OPTIONAL_FIELDS = 40
"""The total size of the optional samples of each kind for the smallest proof. Eight obligations add one field."""

WRONG_PROOF = "the solver proved a claim that this run refutes; please report that as a bug in quorate"


def check_above_bounds(
    proof: Proof, prover: Prover, search: ViolationSearch, given: tuple[System, Survey], supplied: Sequence[Sample]
) -> Proof:
    """Search at raised bounds, then compare transitions from there with the unbounded formulas.

    The survey at the `given` parameters serves if the model rejects higher ones. The transitions that the solver
    `supplied` cover the branches that lie too deep for a search.

    Return the proof with the extent of these checks, or with a violation.

    Raises: `ModelFailed` if a reachable step raises; `SelfCheckFailed` if the formulas exclude a transition or a state
    and no violation is found.
    """
    budget = SEARCH_TRANSITIONS + TRANSITIONS_PER_OBLIGATION * len(proof.outcomes)
    sizes = {*proof.any, *prover.context().sizes}
    evidence, surveys, covered = search.above((*proof.unbounded, *proof.any), sizes, budget, given[1].exhaustive)
    if evidence:
        # An invariant that is only searched has not been tried at the given parameters yet.
        return _refuted(proof, (search.goal.unnamed and search.quick) or evidence)
    optional = _affordable(proof, given[0])
    reached = _reached(surveys or [given], type(prover.protocol), optional)
    try:
        counts = prover.check_unbounded(proof, [*reached, *_beyond_search(supplied, covered, optional)], optional)
    except SelfCheckFailed:
        if isinstance(evidence := search.thorough, Violation):
            return _refuted(proof, evidence)
        raise
    searched = sum(len(survey.parents) for _, survey in surveys)
    checks = UnboundedChecks(len(surveys), searched, counts["states"], counts["transitions"], counts["undecided"])
    return replace(proof, unbounded_check=checks)


def _refuted(proof: Proof, found: Violation | ModelFailed) -> Proof:
    if isinstance(found, ModelFailed):
        raise found
    if (found.kind == "assertion" and not proof.omitted) or found.name in (*proof.invariants, *proof.lemmas):
        return replace(proof, violation=found, warnings=(Diagnostic(WRONG_PROOF, Code.DOUBT),))
    return replace(proof, violation=found, warnings=())


def _affordable(proof: Proof, system: System) -> int:
    """Return the number of optional samples of each kind. Their cost grows with the fields of a state."""
    shape = system.shape
    fields = len(shape.fields) + sum(len(shape.shapes[ref.cluster].fields) + len(system.refs) for ref in system.refs)
    return max(1, min(MAX_OPTIONAL, (OPTIONAL_FIELDS + len(proof.outcomes) // 8) // max(1, fields)))


def _beyond_search(supplied: Sequence[Sample], searched: Collection[CoverageTarget], optional: int) -> list[Sample]:
    """Return the solver's transitions for the steps and branches that the search missed, and some of its others."""
    if not supplied:
        return []
    targets = CoverageTargets(supplied[0].system)
    needed = list[Sample]()
    others = list[Sample]()
    covered = set(searched)
    for sample in supplied:
        met = targets.covered_by(sample.before, sample.step)
        if met <= covered:
            others.append(sample)
        else:
            needed.append(sample)
        covered |= met
    return [*needed, *_draw(others, optional)]


def _draw[T](items: Sequence[T], most: int) -> list[T]:
    return Random(0).sample(items, min(len(items), most))


def _reached(surveys: Sequence[tuple[System, Survey]], model: type[Protocol], optional: int) -> Iterator[Sample]:
    """Yield the transitions that cover the steps and branches, and some random ones, as transitions of `model`."""
    chosen = list(_least_cover([sample for _, sample in surveys]))
    chosen += _draw(
        [(n, transition) for n, (_, sample) in enumerate(surveys) for transition in sample.drawn.values()], optional
    )
    for number, (system, sample) in enumerate(surveys):
        own = list(dict.fromkeys(transition for source, transition in chosen if source == number))
        if type(system.protocol) is model:
            yield from (Sample(system, *transition) for transition in own)
        elif own:
            yield from _with_ghosts(System(model(**system.protocol.parameters)), sample, own)


def _least_cover(surveys: Sequence[Survey]) -> Iterator[tuple[int, tuple[State | None, Step, State]]]:
    """Choose few transitions that cover as much as all do. Yield each with the number of its survey."""
    left = [
        (n, *pair) for n, sample in enumerate(surveys) for pair in zip(sample.transitions, sample.targets, strict=True)
    ]
    while left:
        number, transition, met = max(reversed(left), key=lambda candidate: len(candidate[2]))
        yield number, transition
        left = [(n, other, targets - met) for n, other, targets in left if targets - met]


def _with_ghosts(
    system: System, found: Survey, transitions: Iterable[tuple[State | None, Step, State]]
) -> Iterator[Sample]:
    """Repeat the runs to some transitions on a system that also has the ghost fields of a proof."""
    extended: dict[State | None, State | None] = {None: None}
    for before, step, _ in transitions:
        path = []
        state = before
        while state is not None and state not in extended:
            path.append(state)
            state = found.parents[state]
        with suppress(_Pruned):
            for state in reversed(path):
                extended[state] = _take(system, extended[found.parents[state]], found.steps[state])
            yield Sample(system, extended[before], step, _take(system, extended[before], step))


class _Pruned(Exception):
    """A step of the model does not fit the bounds of a proof's ghost field."""


def _take(system: System, state: State | None, step: Step) -> State:
    with suppress(StepFailed):
        if isinstance(tried := system.take(state, step), Outcome):
            return tried.state
    raise _Pruned
