"""Experiments that test an explanation for a failure at changed bounds. They run on the reference engine."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager, suppress
from itertools import islice
from types import CodeType, FrameType
from typing import Any

from ....models.language import Place
from ....models.language.recovery import RecoveryGoal
from ....models.language.tracing import Tracing
from ....traces import Trace
from ....traces.replaying.verify import retake
from ...core.source_files import raising_line
from ...semantics import Outcome, PropertyEvaluator, PropertyFailed, State, Step, StepFailed, System
from ...semantics.evaluator import violated_properties
from ...semantics.properties import properties
from ...semantics.recovery import RecoveryChecker
from ...semantics.temporal import TemporalSpecification
from ...semantics.traversal import BreadthFirst
from ...semantics.walks import advance
from ..vacuity.walks import list_initial_moments

SLACK = 6
"""The amount by which literal ranges are widened."""

WIDENED_STATES = 200
"""The states after an overflow in which the properties are evaluated."""

DIVE_STEPS = 20
"""The steps that take about as long as a dive towards a recovery goal."""


def find_violation_with_wider_ranges(trace: Trace, names: Collection[str] | None, ignored: str) -> str:
    """Return the property that is violated at or soon after the overflow that ends a trace, if ranges are wider."""
    system = System(trace.system.protocol, trace.system.without)
    system.moves.slack = SLACK
    evaluator = PropertyEvaluator(system, names)
    violated = list[str]()

    def visit(before: State | None, step: Step, tried: object) -> Iterator[State]:
        if isinstance(tried, StepFailed) and isinstance(tried.cause, AssertionError):
            violated.append("assertion")
        if isinstance(tried, Outcome):
            with suppress(PropertyFailed):  # the model need not work with such a value
                violated.extend(
                    found.name for found in violated_properties(system, evaluator, before, step, tried.state)
                )
                if system.within(tried.state):
                    yield tried.state

    def successors(state: State) -> Iterator[State]:
        for step, tried in system.attempts(state):
            yield from visit(state, step, tried)

    before = trace.moments[-2].state if trace.length else None
    last = trace.moments[-1].step
    with suppress(StepFailed):
        starts = list(visit(before, last, retake(system, before, last, lambda _: True)))
        for _ in islice(BreadthFirst(starts, successors), WIDENED_STATES):
            if set(violated) - {ignored}:
                break
    return next((name for name in violated if name != ignored), "")


class OperationSearch:
    """A search for a state of `system` in which an operation runs. A `place` without a column stands for its line.

    The operation is in a step or a property or, if one is given, in a `goal`.
    """

    def __init__(self, system: System, place: Place, failing: Place, goal: RecoveryGoal | None = None) -> None:
        self._system = system
        self._place = place
        self._failing_line = Place(failing.file, failing.line)
        self._evaluator = PropertyEvaluator(system, [declared.name for declared in properties(system.shape)])
        self._temporal = TemporalSpecification(system)
        self._checker = RecoveryChecker(system, goal) if goal else None
        self._offsets: dict[CodeType, frozenset[int]] = {}
        self._has_run = False
        self._has_failed = False
        self._steps = 0

    def never_succeeds(self, guide: Trace | None, max_steps: int) -> bool:
        """Return whether the operation fails here too, or no state runs it.

        It first follows a `guide` as far as the system allows, and then searches all states.
        """
        with self._tracing():
            for state in self._follow(guide):
                self._expand(state)
                if self._has_run or self._has_failed:
                    return self._has_failed
            for _ in BreadthFirst[State | None]([None], self._expand):
                if self._has_run or self._has_failed or self._steps > max_steps:
                    return self._has_failed
        return self._has_failed or not self._has_run

    def _follow(self, guide: Trace | None) -> Iterator[State | None]:
        yield None
        if guide is None:
            return
        state = next((moment.state for moment in list_initial_moments(self._system, 1)), None)
        if outcome := advance(self._system, None, guide.moments[0].step):
            state = outcome.state
        for moment in guide.moments[1:]:
            if state is None:
                return
            yield state
            # The step may name a process or a value that this system lacks.
            for step, tried in self._system.attempts(state):
                if step == moment.step and isinstance(tried, Outcome):
                    state = tried.state
                    break
        yield state

    def _expand(self, state: State | None) -> list[State | None]:
        """Run all code of a state and its steps, and return its successors."""
        successors: list[State | None] = []
        if state is not None and self._checker is not None:
            self._steps += DIVE_STEPS
            self._note_failure(self._dive, self._checker, state)
        for step, tried in self._system.attempts(state):
            self._steps += 1
            if isinstance(tried, StepFailed):
                self._has_failed |= raising_line(tried.cause) == self._failing_line
            elif isinstance(tried, Outcome) and self._note_failure(self._evaluate, state, step, tried.state):
                successors.append(tried.state)
        return successors

    def _note_failure(self, function: Callable[..., bool], *arguments: object) -> bool:
        try:
            return function(*arguments)
        except PropertyFailed as failed:
            self._has_failed |= raising_line(failed.cause) == self._failing_line
            return False

    def _evaluate(self, before: State | None, step: Step, after: State) -> bool:
        list(violated_properties(self._system, self._evaluator, before, step, after))
        self._temporal.evaluate_all(after)
        return self._system.within(after)

    def _dive(self, checker: RecoveryChecker, state: State) -> bool:
        search = checker.list_first_searches()[0]
        starts = search.system.starts(state, checker.list_choices_of_down(state))
        return all(map(search.finds_goal_quickly, starts.values()))

    @contextmanager
    def _tracing(self) -> Iterator[None]:
        """Note whether the operation runs inside the context."""

        def note(frame: FrameType, event: str, _: object) -> Any:
            offsets = self._find_offsets(frame.f_code)
            if not offsets:
                return None
            frame.f_trace = note
            frame.f_trace_opcodes = True
            self._has_run |= event == "opcode" and frame.f_lasti in offsets
            return note

        with Tracing(note):
            yield

    def _find_offsets(self, code: CodeType) -> frozenset[int]:
        """Return the offsets of the instructions that belong to the operation."""
        place = self._place
        if code.co_filename != place.file:
            return frozenset()
        if code not in self._offsets:
            offsets = []
            for number, (line, last_line, column, end) in enumerate(code.co_positions()):
                # An enclosing expression may begin at the same column.
                span = (column or 0) + 1, (end or 0) + 1 if last_line == line else 0
                if line == place.line and (not place.column or span == (place.column, place.end)):
                    offsets.append(2 * number)
            self._offsets[code] = frozenset(offsets)
        return self._offsets[code]
