"""A short, repeatable search that looks for a violation and collects a transition for every step and branch."""

from __future__ import annotations

from collections import Counter, deque
from dataclasses import dataclass, field, replace
from random import Random

from ...core import Finding, Problem, failed_step, first_violation
from ...semantics import Outcome, State, Step, StepFailed, System
from .coverage import CoverageTarget, CoverageTargets

BUDGET = 2000
"""The number of transitions to try: the first half breadth-first, the rest depth-first in random order."""


@dataclass
class Survey:
    """The result of `survey`. `parents` has every visited state; `exhaustive` is true if no other is reachable.

    `transitions` has the first one that covers each step and branch, and `drawn` a random one for each step title.
    """

    parents: dict[State, State | None] = field(default_factory=dict)
    transitions: list[tuple[State | None, Step, State]] = field(default_factory=list)
    finding: Finding | None = None
    exhaustive: bool = False
    steps: dict[State, Step] = field(default_factory=dict)
    """The step from its parent to each state."""
    drawn: dict[str, tuple[State | None, Step, State]] = field(default_factory=dict)
    targets: list[set[CoverageTarget]] = field(default_factory=list)
    """The steps and branches covered by each of `transitions`."""
    tried: int = 0

    def stop_at(self, finding: Finding) -> Survey:
        """Return the survey with a finding and the path to it."""
        path, state = [], finding.before
        while state is not None:
            path.append(state)
            state = self.parents[state]
        return replace(self, finding=replace(finding, path=tuple(reversed(path)), shortest=False))


def survey(
    problem: Problem, budget: int | None = None, covered: set[CoverageTarget] | None = None, *, branches: bool = True
) -> Survey:
    """Search until the first finding, the last state or the end of the budget, by default `BUDGET`.

    `covered` has the targets that need no transition, and receives those that get one. Without `branches`, which
    take time to trace, the only targets are the steps.
    """
    budget, covered = BUDGET if budget is None else budget, set() if covered is None else covered
    system, summary, random, lots = problem.system, Survey(), Random(0), Random(budget)
    parts, seen = CoverageTargets(system) if branches else None, Counter[str]()
    frontier = deque[State | None]([None])
    while frontier:
        before, new = frontier.popleft() if 2 * summary.tried < budget else frontier.pop(), []
        for step, tried in system.attempts(before):
            if isinstance(tried, StepFailed):
                return summary.stop_at(failed_step(tried, before))
            if summary.tried == budget:
                return summary
            summary.tried += 1
            if not isinstance(tried, Outcome):
                continue
            if finding := first_violation(problem, before, step, tried.state):
                return summary.stop_at(finding)
            if not covered >= (
                met := {_kind(system, tried.state, step), *(parts.covered_by(before, step) if parts else ())}
            ):
                covered |= met
                summary.transitions.append((before, step, tried.state))
                summary.targets.append(met)
            if tried.state != before:
                seen[step.title] += 1
                if lots.randrange(seen[step.title]) == 0:  # reservoir sampling
                    summary.drawn[step.title] = before, step, tried.state
            if tried.state not in summary.parents and system.within(tried.state):
                summary.parents[tried.state], summary.steps[tried.state] = before, step
                new.append(tried.state)
        random.shuffle(new)
        frontier += new
    return replace(summary, exhaustive=True)


def _kind(system: System, state: State, step: Step) -> str:
    """Return a step's title, with the details for which an engine has separate code."""
    is_forged = bool(step.faulty) or (step.envelope is not None and system.is_forged(state, step.envelope))
    kind = f"{step.title} (Byzantine)" if is_forged else step.title
    if step.crash:
        kind += f" at {step.crash.sync}"
        if step.crash.unsent:
            kind += " with unsent messages"
    return kind
