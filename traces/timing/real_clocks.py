"""The tests that a timed counterexample must pass besides having times for its steps.

A search lets each timer drift by itself, stops the timers of a process that stays down, and knows only the margins
between deadlines. That loses no real run, but adds some.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from fractions import Fraction
from functools import cached_property
from typing import Any

from ...checker.semantics import Property, PropertyFailed, State, System, View
from ...checker.semantics.properties import evaluate_predicate, properties
from ...checker.semantics.timers.running import Running, running_timers, without_timers
from ...checker.semantics.timers.runtime import FieldTimer
from ...models.language import Ref
from ..moments import Moment
from .times import Constraint, drift_rate, list_constraints

LOOP_PASSES = 4
"""The passes of a loop that get times. The last is a copy of the one before it, so it can repeat forever."""

NO_CLOCK = "the timers of one process run at different rates"
NO_REPETITION = "no real times fit the loop when it repeats"
OVERDUE = "a timer of a process that stays down still runs after its deadline"
UNKNOWN_ORDER = "one timer does outlast another, although `outlasts` does not know it"


def find_objection(system: System, moments: Sequence[Moment], violated: str, loop: int | None) -> str:
    """Return the reason that real clocks rule out a counterexample whose steps have times, or an empty string."""
    clocks = _Clocks(system, moments)
    if clocks.may_disagree and not clocks.allow():
        return NO_CLOCK
    if loop is not None and loop + 1 < len(moments):
        cycle = moments[loop + 1 :]
        repeated = _Clocks(system, [*moments[: loop + 1], *LOOP_PASSES * list(cycle)])
        if not repeated.allow(*repeated.repeat_last(len(cycle))):
            return NO_REPETITION
    # A lemma is about the states of the search, which a proof generalises.
    invariants = (declared for declared in properties(system.shape) if declared.name == violated and not declared.lemma)
    for invariant in invariants:
        if moments[-1].state is not None and (objection := _reevaluate(clocks, invariant)):
            return objection
    return ""


def _reevaluate(clocks: _Clocks, invariant: Property) -> str:
    """Return the reason that an invariant holds at the end once the real deadlines are known, if it does."""
    system, last = clocks.system, len(clocks.moments) - 1
    numbers = [last - 1, last] if invariant.on_step else [last]
    overdue = clocks.find_overdue()
    views = []
    for number in numbers:
        state = clocks.moments[number].state
        assert state is not None
        views.append(clocks.view(without_timers(system, state, overdue), number))
    try:
        holds = evaluate_predicate(invariant.name, invariant.function, *map(invariant.argument, views))
    except PropertyFailed:
        return ""
    if holds and clocks.has_new_order:
        return UNKNOWN_ORDER
    return OVERDUE if holds and overdue else ""


class _Clocks:
    """A run as linear constraints in SMT-LIB, over real time and the clock of each process that has timers.

    A clock may change its rate at any step, within the drift. A timer ends when its clock has advanced by its duration.
    """

    def __init__(self, system: System, moments: Sequence[Moment]) -> None:
        self.system, self.moments = system, moments
        self.has_new_order = False
        """Whether `outlasts` was true in a view, although no margin says so."""
        self._running = [list(running_timers(system, moment.state)) for moment in moments]
        self._owners = list(dict.fromkeys(timer.process for timers in self._running for timer in timers))

    @property
    def may_disagree(self) -> bool:
        """Whether two timers share a clock that can drift."""
        if drift_rate(self.system) == 1:
            return False
        for timers in self._running:
            distinct = {timer.identity: timer.process for timer in timers if timer.keeps_time}
            if len(distinct) > len(set(distinct.values())):
                return True
        return False

    def allow(self, *conditions: str) -> bool:
        """Return whether some times meet the constraints of the run and further conditions."""
        import z3  # most traces do without it

        solver = z3.SolverFor("QF_LRA", ctx=z3.Context())
        solver.set("ctrl_c", False)
        solver.from_string(self._problem + "".join(f"(assert {condition})" for condition in conditions))
        return bool(solver.check() != z3.unsat)

    def repeat_last(self, length: int) -> Iterator[str]:
        """Yield the conditions that the last steps take as long as those before them, on every clock."""
        last = len(self.moments) - 1
        for owner in (None, *self._owners):
            for number in range(last - length, last):
                here = self._elapsed(owner, number, number + 1)
                yield f"(= {here} {self._elapsed(owner, number - length, number - length + 1)})"

    def find_overdue(self) -> list[Running]:
        """Return the timers of processes that stay down which must have expired by the last step."""
        last, state = len(self.moments) - 1, self.moments[-1].state
        overdue, kept = list[Running](), list[str]()
        for timer in self._running[last]:
            if state is None or not self.system.is_down(state, timer.process) or timer.has_failed_clock:
                continue
            in_time = f"(>= {self._time_left(timer, last)} 0)"
            if self.allow(*kept, in_time):
                kept.append(in_time)
            else:
                overdue.append(timer)
        return overdue

    def view(self, state: State, number: int) -> View:
        """Return a view of the state after a step, in which `outlasts` knows all that follows from the run."""
        view = self.system.filled_view(state)
        timers = {
            (timer.process, timer.field, timer.peer): timer for timer in self._running[number] if timer.keeps_time
        }

        def outlasts(first: FieldTimer, second: FieldTimer) -> bool:
            pair = [timers.get((given.process.id, given.field, given.peer)) for given in (first, second)]
            if pair[0] is None or pair[1] is None:
                return False
            least, most = (self._time_left(timer, number) for timer in (pair[0], pair[1]))
            if pair[0].process != pair[1].process:
                most = f"(* {_number(drift_rate(self.system))} {most})"
            is_later = not self.allow(f"(<= {least} {most})")
            self.has_new_order |= is_later
            return is_later

        for own in view.timers:
            for field_timer in own:
                field_timer.also_outlasts = outlasts
        return view

    def _time_left(self, timer: Running, number: int) -> str:
        """Return the time on its own clock for which a timer still runs after a step."""
        start = number
        while any(earlier.identity == timer.identity for earlier in self._running[start - 1]):
            start -= 1
        return f"(- {timer.duration} {self._elapsed(timer.process, start, number)})"

    @cached_property
    def _problem(self) -> str:
        steps = range(len(self.moments))
        names = (self._name(owner, number) for owner in (None, *self._owners) for number in steps)
        conditions = list(self._as_text(list_constraints(self.system, self.moments, Decimal(1))))
        for owner in self._owners:
            for number in steps[1:]:
                real, shown = self._elapsed(None, number - 1, number), self._elapsed(owner, number - 1, number)
                conditions.append(f"(<= {shown} {real} (* {_number(drift_rate(self.system))} {shown}))")
        declarations = "".join(f"(declare-const {name} Real)" for name in names)
        return declarations + "".join(f"(assert {condition})" for condition in conditions)

    def _as_text(self, constraints: Iterable[Constraint]) -> Iterator[str]:
        for constraint in constraints:
            elapsed = self._elapsed(constraint.process, constraint.since, constraint.until)
            yield f"({'>' if constraint.is_strict else '>='} {elapsed} {_number(constraint.least)})"

    def _elapsed(self, owner: Ref[Any] | None, since: int, until: int) -> str:
        return f"(- {self._name(owner, until)} {self._name(owner, since)})"

    def _name(self, owner: Ref[Any] | None, number: int) -> str:
        """Return the variable for the time of a step, on the clock of a process or else in real time."""
        return f"t{number}" if owner is None else f"c{self._owners.index(owner)}_{number}"


def _number(value: Decimal) -> str:
    fraction = Fraction(value)
    text = f"(/ {abs(fraction.numerator)} {fraction.denominator})"
    return f"(- {text})" if fraction < 0 else text
