"""Evaluation of properties at the end of a walk."""

from __future__ import annotations

from collections.abc import Container, Iterator
from dataclasses import dataclass, replace
from enum import Enum

from ....traces import Reason, Trace, explained
from ....traces.explanation.why import explain_failure
from ...core.counterexamples.finding import FindingKind, failed_step
from ...semantics import Property, PropertyEvaluator, PropertyFailed, State, StepFailed
from ...semantics.properties import witnesses
from .walks import WalkNavigator


class PropertyStatus(Enum):
    """A property's status. `FAILS` means that evaluating it raised an exception."""

    VIOLATED = "violated"
    FAILS = "fails"
    TRUE = "true"
    VACUOUS = "nothing to say yet"


@dataclass(frozen=True)
class PropertyVerdict:
    """A property's status at the end of a walk, with reasons if it is violated or raises."""

    prop: Property
    truth: PropertyStatus
    why: tuple[Reason, ...] = ()

    @property
    def kind(self) -> FindingKind:
        """The kind of a trace that ends with this verdict."""
        if self.truth is PropertyStatus.FAILS:
            return "error"
        return "step invariant" if self.prop.on_step else "invariant"


class WalkEvaluator:
    """Evaluator of a system's properties, excluding lemmas, at the end of a walk."""

    def __init__(self, walks: WalkNavigator) -> None:
        self._walks = walks
        self._system = walks.system
        self._evaluator = PropertyEvaluator(walks.system)
        self.properties = self._evaluator.properties
        self._witnesses = {w.property: w for w in witnesses(walks.system.shape)}

    def attach_violation(self, run: Trace) -> Trace:
        """Return the run labelled with the failure or violation at its end, if any."""
        if run.moments[-1].state is None:
            kind, name = self._failure(run)
            return explained(replace(run, kind=kind, violated=name))
        violations = (v for v in self.evaluate(run) if v.truth in (PropertyStatus.VIOLATED, PropertyStatus.FAILS))
        return next((replace(run, kind=v.kind, violated=v.prop.name, why=v.why) for v in violations), run)

    def _failure(self, run: Trace) -> tuple[FindingKind, str]:
        before, failed = (run.moments[-2].state if run.length else None), run.moments[-1].step
        tried = next(t for step, t in self._walks.attempts(before) if step == failed and isinstance(t, StepFailed))
        failure = failed_step(tried, before)
        return failure.kind, failure.name

    def evaluate(self, run: Trace) -> tuple[PropertyVerdict, ...]:
        """Evaluate each property on the last state or step. Return nothing if that step failed."""
        last = run.moments[-1].state
        if last is None:
            return ()
        failed: dict[str, Exception] = {}
        while True:
            try:
                return tuple(self._verdicts(run, last, failed))
            except PropertyFailed as failure:
                failed[failure.name] = failure.cause

    def _verdicts(self, run: Trace, last: State, failed: dict[str, Exception]) -> Iterator[PropertyVerdict]:
        """Yield the verdicts. Raises: `PropertyFailed` if a property outside `failed` raises."""
        broken = self._find_violated(run, last, failed)
        view = self._system.filled_view(last)
        for prop in self.properties:
            witness = self._witnesses.get(prop.name)
            if prop.name in failed:
                yield PropertyVerdict(prop, PropertyStatus.FAILS, explain_failure(failed[prop.name]))
            elif prop.name in broken:
                verdict = PropertyVerdict(prop, PropertyStatus.VIOLATED)
                yield replace(verdict, why=explained(replace(run, kind=verdict.kind, violated=prop.name)).why)
            elif (prop.on_step and not run.length) or (witness and not witness.seen(view)):
                yield PropertyVerdict(prop, PropertyStatus.VACUOUS)
            else:
                yield PropertyVerdict(prop, PropertyStatus.TRUE)

    def _find_violated(self, run: Trace, last: State, without: Container[str]) -> set[str]:
        names = [p.name for p in self.properties if p.name not in without]
        evaluator = PropertyEvaluator(self._system, names) if without else self._evaluator
        before = run.moments[-2].state if run.length else None
        of_step = evaluator.of_step(before, run.moments[-1].step, last) if before else ()
        return {p.name for p in (*of_step, *evaluator.broken(last))}
