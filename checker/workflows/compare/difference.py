"""Turn the divergences of a lockstep search into traces of both versions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ....traces import Moment, Trace
from ....traces.errors import Json
from ....traces.explanation.disabled import describe_step_failure, explain_disabled
from ....traces.replaying.matching import StepDisabled, match_step
from ....traces.stored.evidence import encode_step_in, find_evidence
from ....traces.stored.steps import encode_step
from ...semantics import Cut, Outcome, StepFailed
from .lockstep import Divergence, Lockstep


@dataclass(frozen=True)
class StepOutcome:
    """One version's side of a divergence. `run` ends with the step, or before it if `refused` gives a reason."""

    run: Trace
    refused: str = ""


@dataclass(frozen=True)
class Difference:
    """A shortest trace whose last step differs between the versions.

    `title` names the action, handler or fault. `step` is that step in trace format, and `length` includes it.
    """

    title: str
    step: Mapping[str, Json]
    length: int
    base: StepOutcome
    candidate: StepOutcome

    @property
    def shown_by(self) -> Trace:
        """The trace of a version that takes the step, preferably the candidate."""
        return self.base.run if self.candidate.refused else self.candidate.run


def differences(lockstep: Lockstep, names: Sequence[str]) -> list[Difference]:
    """Return one difference for each diverging action, handler and fault, shortest first."""
    differences = [_difference(lockstep, divergence, names) for divergence in lockstep.divergences.values()]
    return sorted(differences, key=lambda difference: difference.length)


def _difference(lockstep: Lockstep, divergence: Divergence, names: Sequence[str]) -> Difference:
    base, candidate = (_outcome(lockstep, divergence, version, name) for version, name in enumerate(names))
    attempts = zip(lockstep.systems, divergence.state, divergence.attempts, strict=True)
    system, state, taken = next((system, state, attempt.step) for system, state, attempt in attempts if attempt)
    step = encode_step_in(system, state, taken, find_evidence(system, state, taken))
    return Difference(divergence.title, step, len(lockstep.path_to(divergence.state)), base, candidate)


def _outcome(lockstep: Lockstep, divergence: Divergence, version: int, name: str) -> StepOutcome:
    refused, here = explain_rejection(lockstep, divergence, version), divergence.attempts[version]
    moments: list[Moment] = [edge.moments[version] for edge in lockstep.path_to(divergence.state)]
    if here and not refused:
        moments.append(here.moment)
    return StepOutcome(Trace(lockstep.systems[version], tuple(moments), model=name), refused)


def explain_rejection(lockstep: Lockstep, divergence: Divergence, version: int) -> str:
    """Return the reason why a version does not take the step, or an empty string if it does."""
    here = divergence.attempts[version]
    match here and here.outcome:
        case Outcome():
            return ""
        case Cut(bound=bound):
            return f"it is pruned by the bound {bound}"
        case StepFailed() as failed:
            return describe_step_failure(failed)
    return _explain_disabled(lockstep, divergence, version)


def _explain_disabled(lockstep: Lockstep, divergence: Divergence, version: int) -> str:
    """Return the reason why a step of the other version is not enabled in this one."""
    system, other = lockstep.systems[version], lockstep.systems[1 - version]
    state, others = divergence.state[version], divergence.attempts[1 - version]
    if state is None:
        return "there is no such initial state"
    if others is None or others.step._replace(crash=None).title not in system.titles():
        return "there is no such step"
    try:
        return explain_disabled(system, state, match_step(system, state, encode_step(other, others.step))).reason
    except StepDisabled as impossible:
        return impossible.reason
