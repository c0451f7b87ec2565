"""Breadth-first search over the states of a system."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace

from ....models.language.garbage import gc_disabled
from ...core import (
    Finding,
    Findings,
    LimitExceeded,
    Options,
    Problem,
    Statistics,
    Stop,
    StopSearch,
    Usage,
    failed_step,
    no_initial_state,
    run_until_stopped,
    unbounded_network,
)
from ...core.limits import charge_state
from ...core.property_price import PropertyPrice
from ...core.stored_state import PlainReader, StoredState
from ...runtime.resources import available_memory, memory_used
from ...semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed, Tried


class ReferenceExplorer:
    """Breadth-first search that stops at the first finding unless `go_on` is set.

    States are expanded in discovery order and steps in the system's fixed order. The first path to each state, and
    hence the first counterexample, is therefore the lexicographically least of the shortest ones.
    """

    def __init__(self, problem: Problem, options: Options) -> None:
        self._system = problem.system
        self._evaluator = problem.evaluator
        self._symmetry = problem.symmetry
        self._options = options
        self._reader = PlainReader(problem.system)
        self._limits = replace(options.limits, memory=options.limits.memory or memory_used() + available_memory())
        self._findings = Findings(go_on=options.go_on, known_assertion=options.known_assertion)
        self._found: State | None = None
        self._expanded = 0
        self._state_price, self._step_price = PropertyPrice(), PropertyPrice()
        self.statistics = Statistics()
        self.usage = Usage()
        self.parents: dict[State, State | None] = {}

    @property
    def findings(self) -> list[Finding]:
        """The findings, in discovery order."""
        return self._findings.found

    def run(self) -> Stop:
        """Explore the state space and return the reason for stopping."""
        # States are acyclic and never freed, and scanning them for garbage takes longer than generating them.
        with gc_disabled():
            return run_until_stopped(self._explore)

    def _explore(self) -> None:
        with suppress(StopSearch):
            self._levels()
            self.statistics.complete = True

    def _levels(self) -> None:
        level = list(self._enter(None, self._system.attempts(None)))
        if not level and not self.findings:
            raise no_initial_state(self._system)
        while level:
            self.statistics.start_level(len(level), self.statistics.distinct)
            self.statistics.unbounded = self.statistics.unbounded or unbounded_network(self._system, level[0])
            if self.statistics.depth == self._limits.depth:
                self._stop_unless_last(level)
            level = list(self._next(level))

    def _stop_unless_last(self, level: list[State]) -> None:
        # Generate one more level to determine whether the depth limit actually excludes a state.
        ends = (o.state for s in level for _, o in self._attempts(s) if isinstance(o, Outcome))
        if any(not self._is_known(self._canonical(end)) for end in ends):
            raise LimitExceeded(Stop.at_depth(self._limits.depth))

    def _next(self, level: list[State]) -> Iterator[State]:
        for done, state in enumerate(self._in_order(level)):
            self.statistics.frontier = len(level) - done
            self._limits.check(self.statistics)
            self._options.progress(self.statistics)
            self._expanded += 1
            if _is_sampled(self._expanded):
                self._check(state)
            self._test_target(state)
            generated = self.statistics.generated
            yield from self._expand(state)
            charge_state(self._system, self.statistics.generated - generated)

    def _test_target(self, state: State) -> None:
        if self._options.is_target and self._options.is_target(StoredState(self._reader, state)):
            self._report(Finding("run", "run", state))

    def _check(self, state: State) -> None:
        """Raise `SelfCheckFailed` if a reduction is unsound in this state."""
        # A failing step is reported when the state is expanded.
        with suppress(StepFailed):
            self._symmetry.check(state, self._evaluator)

    def _expand(self, state: State) -> Iterator[State]:
        """Yield the successors to add to the frontier."""
        return self._enter(state, self._attempts(state))

    def _attempts(self, state: State) -> Iterable[tuple[Step, Tried | StepFailed]]:
        return self._system.attempts(state)

    def _enter(self, parent: State | None, tried: Iterable[tuple[Step, Tried | StepFailed]]) -> Iterator[State]:
        """Process the results of these steps and yield the new states to expand."""
        stuck = True
        with self._report_property_errors(parent):
            for step, outcome in tried:
                stuck = False
                if isinstance(outcome, StepFailed):
                    self._report(failed_step(outcome, parent))
                elif isinstance(outcome, Cut):
                    self.statistics.cut[outcome.bound] += 1
                elif (new := self._check_transition(parent, step, outcome)) is not None:
                    yield new
        if self._options.deadlock and stuck and parent is not None:
            self._report(Finding("deadlock", "deadlock", parent))

    @contextmanager
    def _report_property_errors(self, parent: State | None) -> Iterator[None]:
        """Report an exception raised by a property in a successor of `parent`."""
        try:
            yield
        except PropertyFailed as failed:
            self._report(Finding("error", failed.name, parent, self._found, failed.cause))

    def _check_transition(self, parent: State | None, step: Step, outcome: Outcome) -> State | None:
        """Check a transition and return its target, or None if that is already visited or pruned by a constraint."""
        self._count(parent, step)
        self._found = state = self._canonical(outcome.state)
        self._check_step_invariants(parent, step, outcome.state)
        return None if self._is_known(state) else self._visit(parent, state)

    def _count(self, parent: State | None, step: Step) -> None:
        self.statistics.generated += 1
        if parent is not None:
            self.statistics.actions[step.title] += 1

    def _check_step_invariants(self, parent: State | None, step: Step, after: State) -> None:
        if parent is not None:
            with self._step_price:
                for p in self._evaluator.of_step(parent, step, after):
                    self._report(Finding("step invariant", p.name, parent, self._found))

    def _canonical(self, state: State) -> State:
        return self._symmetry.canonical(state)

    def _is_known(self, state: State) -> bool:
        """Return whether the state, or one that subsumes it, has been visited."""
        return state in self.parents

    def _in_order(self, level: list[State]) -> Iterable[State]:
        """Return the states of a level that need expanding, in order."""
        return level

    def _visit(self, parent: State | None, state: State) -> State | None:
        self.parents[state] = parent
        left_out = self._system.left_out(state)
        self.statistics.enter(left_out)
        with self._state_price:
            for p in self._evaluator.of_state(state):
                self._report(Finding("invariant", p.name, parent, state))
        return state if left_out is None else None

    def _report(self, finding: Finding) -> None:
        self._findings.report(finding, lambda: self._path(finding.before))

    def _path(self, state: State | None) -> list[State]:
        """Return the canonical states on the path from an initial state to `state`."""
        states: list[State] = []
        while state is not None:
            states.append(state)
            state = self.parents[state]
        return states[::-1]


def _is_sampled(count: int) -> bool:
    return count <= 64 or not count & (count - 1)
