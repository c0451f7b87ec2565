"""Attempt a proof with given lemmas, in the widest scope that allows it.

If the user named no invariant and the encoding failed, the first narrower scope keeps some of the bounds. The next
lifts only the numbers of faults and the bounds that the user named, and the last only those named bounds.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic
from ...core.results.proof import Answer, KeptBound, Proof, ProofOutcome
from ...engines.symbolic.deadline import Limit, Work
from ...engines.symbolic.prove import ProofOptions
from .goal import ProofGoal, ProofModel, describe_error
from .induction import ProofAttempt
from .obstacles import ENCODING_ERRORS, Obstacles, describe_obstacle, explain_kept_bound, refuse
from .request import ProofRequest
from .scope import Scope, Scopes
from .search import ViolationSearch
from .status import ProofStatus


class ScopedProof(NamedTuple):
    """A proof, the model and scope that it is about, and the reasons for not using wider scopes."""

    proof: Proof
    model: ProofModel
    scope: Scope
    notes: tuple[Diagnostic, ...]
    kept: tuple[KeptBound, ...] = ()
    """The bounds without which the model cannot be encoded."""


@dataclass(frozen=True)
class Attempts:
    """The shared context of a request's proof attempts. `warnings` collects the warnings of all attempts."""

    goal: ProofGoal
    request: ProofRequest
    scopes: Scopes
    options: ProofOptions
    search: ViolationSearch
    status: ProofStatus
    warnings: list[Diagnostic]
    most_seconds: float = math.inf
    """A ceiling for each default amount of work."""
    unproved: Scope = ()
    """The bounds without which another encoding exists, but has given no proof."""

    def limit(self, default: Work) -> Limit:
        """Return the user's time limit, or else an amount of work."""
        return self.request.time_limit or Work(min(default.seconds, self.most_seconds))

    def is_out_of_reach(self, result: ScopedProof) -> bool:
        """Return whether a costly induction has a counterexample, and the user has not asked for more work.

        Other encodings and inference would each encode the model many times, which takes far longer than all before.
        """
        is_default = not self.request.infer and self.request.time_limit is None
        return is_default and result.proof.is_costly and any(failure.trace for failure in result.proof.failures)

    def run(
        self,
        model: ProofModel,
        lemmas: Sequence[str] | None,
        houdini: Sequence[str],
        scopes: Sequence[Scope],
        *,
        must_encode: bool = False,
        tentative: ProofOptions | None = None,
    ) -> ScopedProof:
        """Attempt the proof in the first scope that can be encoded and in which the solver sees no spurious failure.

        A failed induction does not narrow the scope here, since the narrower one may merely hide a bug. For the same
        reason, a second attempt `must_encode` its scope. Nor does a ghost field of the proof narrow it: the steps in
        which that overflows are missing from the induction. Lemmas from samples come with `tentative` options.
        """
        obstacles: dict[Scope, ModelError] = {}
        kept: dict[str, KeptBound] = {}
        unexcluded: list[str] = []
        ghosts: list[str] = []
        while True:
            scope, *scopes = scopes
            options = replace(tentative or self.options, unbounded=scope)
            options = replace(options, on_encoded=partial(self._explain_bounds, model, options, obstacles, kept))
            attempt = ProofAttempt(self.goal, model, options, self.search, is_tentative=tentative is not None)
            try:
                proof = attempt.run(lemmas, houdini)
            except ModelError as error:
                if error.code not in ENCODING_ERRORS or must_encode:
                    raise
                obstacles[scope] = error
                kept.clear()  # initial states are encoded late, so this scope may have been explained already
                if not scopes:
                    raise refuse(model, self.goal.invariants, options, obstacles) from error
                self.status.tell_obstacle(describe_obstacle(error))
                continue
            if proof.outcome is not ProofOutcome.NOT_PROVED or not scopes or not is_inductive(proof):
                break
            try:
                if self.search.thorough or (ghosts := attempt.failing_ghosts(proof)):
                    break
            except KeyboardInterrupt:
                proof = replace(proof, interrupted=True)
                break
            first = next(outcome.obligation for outcome in proof.outcomes if outcome.answer is not Answer.PROVED)
            unexcluded.append(f"the lemmas do not show that {first}")
            scopes = [candidate for candidate in scopes if candidate in self.scopes.fallbacks]
        notes = list(self._warn_of_bounds(scope, list(kept.values()), obstacles, unexcluded))
        for name in ghosts:
            text = f"the update of the proof's ghost field {name} may fail; widen its type"
            notes.append(Diagnostic(text, Code.FAILING_STEP, name))
        return ScopedProof(proof, model, scope, tuple(notes), tuple(kept.values()))

    def _explain_bounds(
        self, model: ProofModel, options: ProofOptions, obstacles: Obstacles, kept: dict[str, KeptBound]
    ) -> None:
        """Tell the user of the bounds that an encoded scope keeps, and add them to `kept`."""
        if kept:
            return
        for name in next(iter(obstacles), ()):
            if name not in options.unbounded:
                kept[name] = explain_kept_bound(name, model, self.goal.invariants, options, obstacles)
                if name in self.unproved:
                    advice = f"write the lemmas that `--unbounded {name}` asks for"
                    kept[name] = replace(kept[name], obstacle="no proof was found", advice=advice)
                self.status.tell_bound(kept[name])

    def _warn_of_bounds(
        self, scope: Scope, kept: Sequence[KeptBound], obstacles: Obstacles, unexcluded: Sequence[str]
    ) -> Iterator[Diagnostic]:
        if not obstacles and not unexcluded:
            return
        names = [name for name in self.scopes.widest if name not in scope]
        unexplained = ", ".join(name for name in names if name not in (bound.name for bound in kept))
        reasons = describe_kept_bounds(kept)
        if unexplained:
            why = unexcluded[0] if unexcluded else describe_error(next(iter(obstacles.values())))
            reasons.append(f"bound kept on {unexplained}; without it, {why}")
        yield Diagnostic("; ".join(reasons), Code.BOUND_KEPT, ",".join(names))

    def repeat(
        self,
        failed: ScopedProof,
        model: ProofModel,
        lemmas: Sequence[str] | None,
        houdini: Sequence[str],
        tentative: ProofOptions | None = None,
    ) -> ScopedProof:
        """Attempt the proof with other lemmas, in the scope where the first ones failed."""
        scopes = self.scopes.descending()
        scopes = scopes[scopes.index(failed.scope) :]
        result = self.run(model, lemmas, houdini, scopes, must_encode=True, tentative=tentative)
        if result.proof.interrupted:
            raise KeyboardInterrupt
        return result._replace(notes=tuple(dict.fromkeys((*failed.notes, *result.notes))), kept=failed.kept)


def describe_kept_bounds(kept: Sequence[KeptBound]) -> list[str]:
    """Describe each obstacle once, with the bounds that it keeps."""
    names: dict[tuple[str, str], list[str]] = {}
    for bound in kept:
        names.setdefault((bound.obstacle, bound.advice), []).append(bound.name)
    texts = []
    for (obstacle, advice), same in names.items():
        remedy = f"; to lift it, {advice}" if advice else ""
        texts.append(f"bound kept on {', '.join(same)}; without it, {obstacle}{remedy}")
    return texts


def is_decided(result: ScopedProof) -> bool:
    """Return whether an attempt has proved or refuted the invariants."""
    return result.proof.outcome is not ProofOutcome.NOT_PROVED


def is_inductive(proof: Proof) -> bool:
    """Return whether the induction succeeded, so that at most the obligations that no step fails are open."""
    unproved = (outcome.obligation.part for outcome in proof.outcomes if outcome.answer is not Answer.PROVED)
    return bool(proof.outcomes) and not proof.interrupted and set(unproved) <= {"execution"}
