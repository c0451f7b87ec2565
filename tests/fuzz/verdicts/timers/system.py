"""Oracles in which each timer has an age. `State.faulty` has the processes whose clocks have failed."""

from dataclasses import replace
from fractions import Fraction
from functools import cached_property

from ..disks.system import SplitSystem, _spend
from ..oracle.language import Clocks, Timer
from ..oracle.system import State, Step

TICKS = 3
"""The ticks of the integer clock in one unit of a duration."""


class FreeSystem(SplitSystem):
    """A system in which timers expire in any order, and only the caller lets time pass."""

    @cached_property
    def rate(self):
        (clocks,) = (each for each in self.model.faults if isinstance(each, Clocks))
        return 1 + Fraction(self.domains.bound(clocks.drift), 100)

    def timers(self, state):
        """Return each timer with the number of its process."""
        return list({(n, each): None for n, own in enumerate(state.fields) for each in own if type(each) is Timer})

    def keeps_time(self, state, number):
        return self.refs[number] not in state.down and self.refs[number] not in state.faulty

    def changed(self, state, change):
        """Return the state after a function of each timer and its process."""
        fields = (tuple(change(n, v) if type(v) is Timer else v for v in own) for n, own in enumerate(state.fields))
        return state._replace(fields=tuple(fields))

    def aged(self, state, by):
        return self.changed(state, lambda _, timer: replace(timer, age=(timer.age or 0) + by))

    def starts_timer(self, state):
        """Return whether the step to this state started a timer on a clock that keeps time."""
        return any(timer.age is None and self.keeps_time(state, n) for n, timer in self.timers(state))

    def free_steps(self, state):
        """Yield all steps. An expiry has its process and timer as a mark."""
        yield from super()._steps(state)
        for due in self.timers(state):
            if self.refs[due[0]] not in state.down:
                yield Step(
                    {"expiry": due}, self.changed(state, lambda *each, due=due: None if each == due else each[1])
                )

    _steps = free_steps

    def _process_step(self, state, number, method, arguments):
        step = super()._process_step(state, number, method, arguments)
        return step._replace(marks={**step.marks, "process": number})

    def _crashes(self, state, index, fault):
        if not isinstance(fault, Clocks):
            yield from super()._crashes(state, index, fault)
        elif state.budgets[index]:
            for ref in (each for each in self.refs if each not in state.faulty):
                yield Step({}, _spend(state, index)._replace(faulty=state.faulty | {ref}))

    def is_early(self, state, step, unit=1):
        """Return whether a step is the expiry of a timer that is too young."""
        if "expiry" not in step.marks:
            return False
        number, timer = step.marks["expiry"]
        return self.keeps_time(state, number) and timer.age < unit * timer.duration

    def time_left(self, state, unit=1):
        """Return the time until some timer must have expired, or a positive time if none runs."""
        timers = (timer for number, timer in self.timers(state) if self.keeps_time(state, number))
        return min((self.rate * (unit * each.duration) - each.age for each in timers), default=unit)


class TickSystem(FreeSystem):
    """A system with a global integer clock. Each of its runs is one in real time, but not the other way round.

    A step that starts a timer takes a tick of its own, so that it ties with no other start and with no deadline.
    """

    effort = 8

    def _steps(self, state):
        left = self.time_left(state, TICKS)
        for step in self.free_steps(state):
            if not isinstance(step.result, State):
                yield step
            elif self.starts_timer(step.result):
                if left > 1:
                    yield step._replace(marks={**step.marks, "tick": {}}, result=self._tick(step.result))
            elif not self.is_early(state, step, TICKS):
                yield step
        if left >= 1:
            yield Step({"tick": {}}, self._tick(state))

    def _tick(self, state):
        def tick(number, timer):
            counts = timer.age is not None and self.keeps_time(state, number)
            return Timer(timer.duration, timer.age + 1 if counts else 0, timer.line)

        return self.changed(state, tick)
