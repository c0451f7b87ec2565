"""Model-based testing of an implementation with Hypothesis."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, NamedTuple, cast
from weakref import WeakKeyDictionary

from hypothesis import note, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule

from ..checker.semantics import State, Step, System
from ..models.language import ModelError, Protocol
from ..traces import Moment
from ..traces.display.encoded_values import format_encoded_step
from ..traces.stored.evidence import encode_step_in, find_evidence
from .failures import show_warning
from .starts import Driver, SavedTraces, Start, find_guided_starts, read_saved_starts

SAVED_WEIGHT, MAIN_WEIGHT = 6, 4
"""The weights of all saved traces and of the main guided walks. The other walks have 1, as has the initial state.

Hypothesis varies each run about five times, so its 100 runs make only about 20 choices of a start.
"""

_KEEP = st.sampled_from(range(2**14))
"""Whether a step of a start is taken. It is hardly ever zero, except while Hypothesis shrinks a failure."""


class _DrawnStep(NamedTuple):
    """An enabled step with a readable `repr` for Hypothesis's failure report."""

    system: System
    before: State | None
    moment: Moment

    def __repr__(self) -> str:
        evidence = find_evidence(self.system, self.before, self.moment.step)
        return format_encoded_step(encode_step_in(self.system, self.before, self.moment.step, evidence))


class _Kept(NamedTuple):
    """The flags of the steps of a start, with a short form for that report."""

    flags: list[int]

    def _repr_pretty_(self, printer: Any, cycle: bool) -> None:
        printer.text(f"{sum(map(bool, self.flags))} of {len(self.flags)}")


class _Starts(NamedTuple):
    """The strategy for the start of a run, which gives None for an initial state, and what it was made `of`."""

    of: object
    strategy: st.SearchStrategy[Start | None]


_STARTS = WeakKeyDictionary[type, _Starts]()


class ModelMachine[P: Protocol](RuleBasedStateMachine):
    """A state machine that takes random steps of `protocol`. Override `follow` to apply them to an implementation.

    `model` is a view of the current state, with the fields that properties see. The next step updates it in place, so
    compare its values immediately. Steps that exceed the protocol's bounds are never taken, and neither are those
    that a crash interrupts, unless you override `follow_interrupted`.

    Most runs first follow a saved trace or a guided walk, with your invariants after each step. Those steps do not
    count towards Hypothesis's `stateful_step_count`.

    Attributes:
        starts_from: Traces, their files, or folders of those. A fixed trace is followed until its fix stops it.
        is_guided: Whether runs also start with walks to rare events, unless Hypothesis has a `deadline`.
    """

    protocol: P
    starts_from: SavedTraces = ()
    is_guided: bool = True

    def __init__(self) -> None:
        super().__init__()
        self._system = System(self.protocol)
        self._view = self._system.new_view()
        self.model = cast(P, self._view.protocol)
        self.__driver = Driver(self._system, type(self).follow_interrupted is not ModelMachine.follow_interrupted)
        self.__planned: Sequence[Moment] = ()
        self.__check: Callable[[], None] = lambda: None

    def follow(self, step: Step) -> None:
        """Apply the model's latest step to the implementation, using its `name`, `process` and `arguments`."""
        raise NotImplementedError

    def follow_interrupted(self, step: Step) -> None:
        """Apply a step until its sync point number `step.crash.sync` is about to complete, then crash the process."""
        raise NotImplementedError

    @initialize(data=st.data())
    def begin(self, data: st.DataObject) -> None:
        """Choose an initial state, and perhaps the steps that follow it. This does not call `follow`."""
        start = data.draw(self.__find_starts(), label="start")
        if start is None:
            self.__choose(data, None)
        else:
            count = len(start.moments) - 1
            kept = data.draw(st.lists(_KEEP, min_size=count, max_size=count).map(_Kept), label="steps of the start")
            first, *self.__planned = self.__driver.select(start.moments, kept.flags)
            self.__enter_planned(None, first)

    @rule(data=st.data())
    def take_a_step(self, data: st.DataObject) -> None:
        """Take the steps of the start if they are due, and then an enabled step, if there is one."""
        planned, self.__planned = self.__planned, ()
        for moment in planned:
            self.__enter_planned(self._state, moment)
            self.__apply(moment.step)
            self.__check()
        if step := self.__choose(data, self._state):
            self.__apply(step)

    def check_invariants(self, *arguments: Any) -> None:
        """Run the invariants for Hypothesis, which does so only between rules. A start needs them after each step."""
        self.__check = partial(super().check_invariants, *arguments)
        self.__check()

    def __find_starts(self) -> st.SearchStrategy[Start | None]:
        is_timed = settings().deadline is not None
        inputs = type(self.protocol), self.protocol.parameters, self.starts_from, self.is_guided, is_timed
        if type(self) not in _STARTS or _STARTS[type(self)].of != inputs:
            saved = read_saved_starts(self.__driver, self.starts_from)
            main, others = self.__find_guided(is_timed=is_timed) if self.is_guided else ([], [])
            groups: list[Sequence[Start | None]] = [[None], *[saved] * SAVED_WEIGHT, *[main] * MAIN_WEIGHT, others]
            strategy = st.sampled_from([group for group in groups if group]).flatmap(st.sampled_from)
            _STARTS[type(self)] = _Starts(inputs, strategy)
        return _STARTS[type(self)].strategy

    def __find_guided(self, *, is_timed: bool) -> tuple[list[Start], list[Start]]:
        """Return the main guided walks and the others, or warn that there are none."""
        problem = "their compilation would exceed Hypothesis's deadline; set deadline=None, or"
        if not is_timed:
            try:
                return find_guided_starts(self.__driver)
            except ModelError as error:
                problem = f"{error.what}; set"
        show_warning(f"{type(self).__name__} gets no guided walks: {problem} is_guided = False", __file__, 0)
        return [], []

    def __choose(self, data: st.DataObject, before: State | None) -> Step | None:
        enabled = [_DrawnStep(self._system, before, moment) for moment in self.__driver.list_moments(before)]
        if not enabled:
            return None
        moment = data.draw(st.sampled_from(enabled), label="step").moment
        self.__enter(moment)
        return moment.step

    def __enter_planned(self, before: State | None, moment: Moment) -> None:
        note(_DrawnStep(self._system, before, moment))
        self.__enter(moment)

    def __enter(self, moment: Moment) -> None:
        assert moment.state is not None
        self._state = moment.state
        self._view.load(moment.state)

    def __apply(self, step: Step) -> None:
        if step.crash:
            self.follow_interrupted(step)
        else:
            self.follow(step)
