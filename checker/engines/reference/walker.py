"""Simulation by random walks."""

from __future__ import annotations

import random
from dataclasses import replace

from ...core import (
    COMPLETED,
    Finding,
    Options,
    Problem,
    Statistics,
    Stop,
    Usage,
    WalkOptions,
    erase_loops,
    failed_step,
    first_violation,
    run_until_stopped,
)
from ...core.counterexamples.finding import is_known_failure, name_by_place
from ...core.limits import charge_state
from ...core.property_price import PropertyPrice
from ...core.stored_state import PlainReader, StoredState
from ...semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed
from ...semantics.walks import swarm_weights

Choice = tuple[Step, State]
"""A step and its successor state."""


class Walker:
    """A simulator that runs random walks until the first finding other than a known assertion.

    A walk chooses among the steps that change the state, and gives each step title a new random weight from 1 to 128.
    Properties are checked on every successor, whether or not it is chosen.
    """

    def __init__(self, problem: Problem, options: Options, walks: WalkOptions) -> None:
        self._problem = problem
        self._options = options
        self._reader = PlainReader(problem.system)
        self._walks = walks
        self._random = random.Random(walks.seed)
        self._visited: set[State] = set()
        self._path: list[State] = []
        self._weights = swarm_weights(self._random, 8)
        self._price = PropertyPrice()
        self.statistics = Statistics()
        self.usage = Usage()
        self._known: Finding | None = None
        self._found: Finding | None = None

    @property
    def findings(self) -> list[Finding]:
        """The first failure of the known assertion and the finding that ended the walks, where there is one."""
        return [finding for finding in (self._known, self._found) if finding]

    def run(self) -> Stop:
        """Run the walks and return the reason for stopping."""
        ended = run_until_stopped(self._walk_all)
        return ended or (COMPLETED if self._found else self._walks.found_nothing)

    def _walk_all(self) -> None:
        for _ in range(self._walks.walks):
            self._walk()
            self.statistics.walks += 1
            if self._found:
                return

    def _walk(self) -> None:
        """Run one walk until a finding, the step limit or a state with no enabled step."""
        self._path = []
        self._weights.clear()
        for _ in range(self._walks.steps + 1):
            self._options.limits.check(self.statistics)
            self._options.progress(self.statistics)
            if not self._step():
                return

    def _step(self) -> bool:
        """Take one step within the constraints and return whether the walk can continue."""
        before = self._path[-1] if self._path else None
        choices, finding = self._choices(before)
        charge_state(self._problem.system, len(choices))
        if finding is None:
            choices, finding = self._check_choices(before, choices)
        if finding is not None:
            self._found = self._with_path(finding)
        if choices:
            weights = [self._weights[step.title] for step, _ in choices]
            self._enter(*self._random.choices(choices, weights)[0])
        return bool(choices) and self._found is None

    def _with_path(self, finding: Finding) -> Finding:
        named = name_by_place(finding, self._options.known_assertion)
        return replace(named, path=erase_loops(self._path), shortest=False)

    def _choices(self, before: State | None) -> tuple[list[Choice], Finding | None]:
        """Return the transitions within the constraints, or no transitions and a finding if one fails."""
        choices: list[Choice] = []
        for step, tried in self._problem.system.attempts(before):
            if isinstance(tried, StepFailed) and not self._options.focus.skips_errors:
                if not is_known_failure(tried, self._options.known_assertion):
                    return [], failed_step(tried, before)
                self._known = self._known or self._with_path(failed_step(tried, before))
            if isinstance(tried, Cut):
                self.statistics.pruned.add(tried.bound)
            if isinstance(tried, Outcome):
                try:
                    if self._problem.system.within(tried.state):
                        choices.append((step, tried.state))
                except PropertyFailed:  # a step invariant that raises too takes precedence
                    return [], first_violation(self._problem, before, step, tried.state)
        return choices, None

    def _check_choices(self, before: State | None, choices: list[Choice]) -> tuple[list[Choice], Finding | None]:
        """Return the state-changing transitions, or only the first violating one and its finding."""
        for step, after in choices:
            with self._price:
                finding = first_violation(self._problem, before, step, after)
            if finding is not None:
                return [(step, after)], finding
        return [(step, after) for step, after in choices if after != before], None

    def _enter(self, step: Step, state: State) -> None:
        self._path.append(state)
        self._visited.add(state)
        is_target = self._options.is_target
        if is_target and self._found is None and is_target(StoredState(self._reader, state)):
            self._found = self._with_path(Finding("run", "run", state))
        self.statistics.distinct = len(self._visited)
        self.statistics.generated += 1
        if len(self._path) > 1:
            self.statistics.actions[step.title] += 1
        self.statistics.depth = max(self.statistics.depth, len(self._path))
