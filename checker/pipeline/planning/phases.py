"""The phases of a check: their order, their share of the time, and the results after which each one runs.

Suppose that a design rule fails. `list_phases` has listed every phase that might be needed. `narrow` drops those for
deadlocks and for the remainder, and gives the next one the guarantees to check. `is_due` then lets recovery run, since
only a rule is broken, and skips the temporal properties.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace
from enum import Enum
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.recovery import RecoveryGoal
from ...core import SearchResult, Verdict
from ...frontend import compile_model
from ...ir import Program
from ...semantics.facts import facts_of
from ...semantics.timers.timing import EXACT
from ...strategies.problem import CompiledProblem
from ..requests.request import BoundsMode, CheckRequest
from .budget import RECOVERY_SHARE, REVIEW_SHARE, TEMPORAL_SHARE, without_temporal_share
from .commands import NO_COMMANDS, Commands
from .formulas import select_temporal
from .plan import Plan, SearchSettings, choose_bounds, has_safety_search, in_memory, plan_remainder, plan_searches
from .recovery import select_goals
from .rules import request_guarantees, waived_rules


class PhaseKind(Enum):
    """The question that a phase answers. The value names it in messages."""

    SAFETY = "safety"
    """Invariants and assertions, and deadlocks too if one search can cover them all."""
    DEADLOCK = "deadlock"
    """The previous phase again with bounded messages, which deadlocks and `NetworkMode.BOTH` need."""
    REMAINDER = "remaining safety"
    """The other safety properties, after a search stopped at the expected violation."""
    GUARANTEES = "guarantee"
    """The guarantees alone, after automatic bounds stopped at a broken design rule."""
    RECOVERY = "recovery"
    REVIEW = "step"
    """The safety search without a property, for a model that has only goals. It has the warnings of a pass."""
    TEMPORAL = "temporal"
    EXACT_TIME = "exact time"
    """All the other phases on a variant of a model with timers, after a counterexample that has no real times."""


class FirstSearches(NamedTuple):
    """The finished searches at the given bounds, from a check that came first."""

    safety: SearchResult | None = None
    temporal: SearchResult | None = None


NO_SEARCHES = FirstSearches()


@dataclass(frozen=True)
class Phase:
    """One part of a check."""

    kind: PhaseKind
    request: CheckRequest
    """The user's request without the properties of later phases."""
    share: float = 1.0
    """The part of that request's time budget that the phase gets."""
    searches: Plan | None = None
    """The plan of a search for safety violations. `narrow` adds it if it depends on earlier results."""
    goal: RecoveryGoal | None = None
    temporal: tuple[str, ...] = ()
    warnings: tuple[Diagnostic, ...] = ()
    known: FirstSearches = NO_SEARCHES

    @property
    def search(self) -> SearchSettings:
        """The one of `searches` that this phase runs."""
        assert self.searches is not None
        return self.searches.main if self.kind is PhaseKind.DEADLOCK else self.searches.safety or self.searches.main


@dataclass(frozen=True)
class PhaseResult:
    """A phase that ran. `compiled` is the problem of a search for safety violations."""

    phase: Phase
    result: SearchResult
    plan: Plan
    compiled: CompiledProblem | None = None
    commands: Commands = NO_COMMANDS
    literals: tuple[str, ...] = ()


@dataclass(frozen=True)
class CheckLog:
    """The reviewed result of all phases together, and what else `build_result` needs."""

    result: SearchResult
    ran: Sequence[PhaseResult] = ()
    """The phases that were combined. There are none if an error, or the search of a review, has overruled them."""
    deciding: PhaseResult | None = None
    guarantees: PhaseResult | None = None
    commands: Commands = NO_COMMANDS
    literals: tuple[str, ...] = ()
    exceeded: tuple[str, ...] = ()
    """The parameters beyond which the check was repeated, and passed."""

    def find_program(self, model: type[Protocol]) -> Program:
        """Return the IR of the model that was checked, without translating it again if a search has it."""
        compiled = self.ran[0].compiled if self.ran else None
        return compiled.program if compiled else compile_model(model)


def list_phases(protocol: Protocol, request: CheckRequest) -> list[Phase]:
    """Return the phases that can answer a request, in order. There is at least one.

    Raises: `ModelError` for conflicting options or an invalid model.
    """
    given = request
    request = replace(request, since=request.since or time.monotonic(), waive=waived_rules(protocol, request))
    temporal, obstacle = select_temporal(protocol, request)
    states = _without(request, temporal)
    if temporal and choose_bounds(request) is BoundsMode.AUTOMATIC:
        states = without_temporal_share(states)
    goals = select_goals(protocol, states)
    safety = _without(states, [goal.name for goal in goals])
    names_only_goals = bool(goals) and safety.properties == () and not (safety.never or safety.deadlock)
    share = 1 - RECOVERY_SHARE if goals else 1.0
    searches = None if names_only_goals else plan_searches(protocol, safety, share)
    # After a first search, the default check goes on with the goals.
    has_later_goals = (
        request.is_first and not temporal and bool(select_goals(protocol, replace(states, is_first=False)))
    )
    review = _plan_review(protocol, safety, searches, follows_goals=bool(goals)) if goals or has_later_goals else None
    recovery_share = 1.0 if review or names_only_goals else RECOVERY_SHARE
    if review and request.time_limit is not None:
        recovery_share -= REVIEW_SHARE
    has_other_phases = bool(goals or review or temporal or obstacle)

    if searches and request.waive and not (has_other_phases or has_safety_search(searches)):
        what = f"{type(protocol).__name__} has no property to check once its design rules are waived"
        advice = "waive fewer rules, or add a guarantee: an @invariant without @design_rule"
        raise ModelError("no-property", what, because="the check would pass vacuously", instead=advice)

    phases = []
    # If no phase has a property, the safety search reports that as an error.
    if searches and (not has_other_phases or has_safety_search(searches)):
        phases += [
            Phase(PhaseKind.SAFETY, safety, share, searches),
            Phase(PhaseKind.DEADLOCK, safety, share),
            Phase(PhaseKind.REMAINDER, safety, share),
            Phase(PhaseKind.DEADLOCK, safety, share),
            Phase(PhaseKind.GUARANTEES, safety),
        ]
    phases += [Phase(PhaseKind.RECOVERY, states, recovery_share / len(goals), goal=goal) for goal in goals]
    if review:
        phases.append(review)
    if temporal:
        phases += [Phase(PhaseKind.TEMPORAL, request, TEMPORAL_SHARE if phases else 1.0, temporal=temporal)]

    if obstacle and not phases:
        raise obstacle
    if obstacle:
        phases[0] = replace(phases[0], warnings=(Diagnostic(obstacle.what, Code.PARTIAL_TEMPORAL),))
    if _has_inexact_timers(protocol):
        phases.append(Phase(PhaseKind.EXACT_TIME, given))
    return phases


def _plan_review(
    protocol: Protocol, request: CheckRequest, searches: Plan | None, *, follows_goals: bool
) -> Phase | None:
    """Return the search that reviews the steps of a model with goals, unless the model has its own safety search."""
    if request.is_auxiliary or request.is_brief:
        return None
    if has_safety_search(searches or plan_searches(protocol, replace(request, properties=None))):
        return None
    if follows_goals:
        request = in_memory(request)
    plan = plan_searches(protocol, request)
    main = replace(plan.main, seconds=None)  # the user's time goes to the goals
    return Phase(PhaseKind.REVIEW, request, searches=replace(plan, main=main, needs_no_property=True))


def _has_inexact_timers(protocol: Protocol) -> bool:
    return facts_of(type(protocol)).timing is not None and not getattr(protocol, EXACT, False)


def _without(request: CheckRequest, names: Sequence[str]) -> CheckRequest:
    others = request.properties and tuple(name for name in request.properties if name not in names)
    return replace(request, properties=others, expected="" if request.expected in names else request.expected)


def narrow(protocol: Protocol, phase: Phase, earlier: Sequence[PhaseResult], so_far: SearchResult) -> Phase | None:
    """Return the phase with the searches that the earlier ones left to it, or None if they left none."""
    previous = earlier[-1]
    request = phase.request
    match phase.kind:
        case PhaseKind.DEADLOCK:
            searches = previous.phase.searches
            # After a violation the check has failed, or else the remainder includes the deadlocks.
            if searches is None or (previous.result.violations and not searches.request.keep_going):
                return None
            if previous.phase.search is searches.main:  # that search covered the deadlocks too
                return None
        case PhaseKind.REMAINDER:
            found = [violation for finished in earlier for violation in finished.result.violations]
            if {violation.name for violation in found} != {request.expected}:
                return None
            searches = plan_remainder(protocol, request, previous.result.properties, found[0], phase.share)
        case PhaseKind.GUARANTEES:
            rest = request_guarantees(request, so_far)
            if rest is None:
                return None
            searches = plan_searches(protocol, rest)
        case _:
            return phase
    if searches is None:
        return None
    return replace(phase, searches=searches)


def is_due(phase: Phase, so_far: CheckLog) -> bool:
    """Return whether a phase is worth its time after the earlier ones. Skipping one never leads to a pass."""
    request = phase.request
    result = so_far.result
    guarantees = so_far.guarantees
    if result.interrupted or (guarantees is not None and guarantees.result.interrupted):
        return False
    violated = {violation.name for violation in result.violations}
    match phase.kind:
        case PhaseKind.RECOVERY:
            is_rule_only = guarantees is not None and violated <= {*result.design_rules}
            follows_goal = bool(result.recovery and (request.keep_going or request.expected))
            follows_suspect = not violated and any(report.undecided for report in result.recovery)
            is_safe = result.verdict is Verdict.HOLDS or violated == {request.expected}
            return is_safe or is_rule_only or follows_goal or follows_suspect
        case PhaseKind.REVIEW:
            return result.verdict is Verdict.HOLDS or violated == {request.expected}
        case PhaseKind.TEMPORAL:
            return violated <= {request.expected} or request.keep_going
        case PhaseKind.EXACT_TIME:
            return result.unconfirmed is not None and result.unconfirmed.is_impossible
        case _:
            return True
