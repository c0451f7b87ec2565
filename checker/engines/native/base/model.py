"""A model's reference semantics paired with its machine code."""

from __future__ import annotations

import itertools
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ....codegen.interfaces.packed_steps import (
    CUT,
    ERROR,
    FAILURE,
    KIND,
    NUMBER_AT,
    STATE,
    STATES_AT,
    STEP_ERROR,
    STEPS_AT,
    WITHIN,
    FallbackRequired,
    ModelCode,
)
from ....core import Problem, SelfCheckFailed
from ....core.limits import charge_state
from ....semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed, Tried
from .cancellation import until_cancelled
from .linker import NativeProgram
from .worker import Entry


@dataclass(frozen=True, kw_only=True)
class NativeModel(Problem):
    """A problem with its generated code and linked program.

    The reference semantics is not thread-safe, so hold `lock` while using it. `slots` is the number of message slots
    for a network that declares no capacity, and `room` has those of the sparse collections.
    """

    code: ModelCode
    program: NativeProgram
    slots: int = 0
    room: Mapping[str, int] = field(default_factory=dict)
    constraints: tuple[str, ...] = ()
    on_fallback: Callable[[State, bool], None] = lambda state, fails: None
    """Called when the reference engine has expanded a state for the machine code, and told whether a step failed."""
    lock: threading.RLock = field(default_factory=threading.RLock)

    def canonical(self, words: list[int]) -> State:
        """Decode a state and return its representative."""
        return self.representative(self.code.decode(words))

    def entry(self, before: State, step: Step, tried: Tried | StepFailed) -> Entry:
        """Encode a step of the reference engine. Raises: `FallbackRequired`."""
        if isinstance(tried, Cut):
            return CUT | _number(tried.bound, self.code.bounds), []
        if isinstance(tried, StepFailed):
            return FAILURE | _number(step.title, self.code.titles), []
        tag = STATE | _number(step.title, self.code.titles) | self._step_flags(before, step, tried)
        return tag, self.code.encode(tried.state)

    def expanded(self, words: list[int]) -> list[Entry]:
        """Compute a state's entries on the reference engine. Raises: `FallbackRequired`."""
        with self.lock:
            before = self.code.decode(words)
            entries = [self.entry(before, *attempt) for attempt in until_cancelled(self.system.attempts(before))]
            charge_state(self.system, len(entries))
            if len(entries) > self.code.out:
                raise FallbackRequired(f"a state has more than {self.code.out} steps")
            self.on_fallback(before, any(tag & KIND == FAILURE for tag, _ in entries))
            return entries

    def step[T: Tried | StepFailed](self, before: State | None, number: int, wanted: type[T]) -> tuple[Step, T]:
        """Return step `number` from `before`, and its outcome, on the reference engine.

        Raises: `SelfCheckFailed` if the step is missing or its outcome is not a `wanted`.
        """
        step, tried = next(itertools.islice(self.system.attempts(before), number, None), (None, None))
        if step is None or not isinstance(tried, wanted):
            raise disagreement_error(f"a step number {number} that is a {wanted.__name__}", "none", before)
        return step, tried

    def _step_flags(self, before: State, step: Step, outcome: Outcome) -> int:
        broken: list[str] = []
        try:
            broken += (p.name for p in self.evaluator.of_step(before, step, outcome.state))
        except PropertyFailed:
            return STEP_ERROR
        return mask_of(broken, self.code.step_properties) << STEPS_AT

    def verdict(self, state: State) -> int:
        """Evaluate a state on the reference engine, encoding the verdict as the `state_verdict` kernel does."""
        broken: list[str] = []
        try:
            within = self.system.within(state)
            broken += (p.name for p in self.evaluator.broken(state))
        except PropertyFailed:
            return ERROR
        return (WITHIN if within else 0) | mask_of(broken, self.code.properties) << STATES_AT


def disagreement_error(native: str, reference: str, state: State | None) -> SelfCheckFailed:
    """Build the error for a disagreement between the engines."""
    return SelfCheckFailed(
        f"the machine code found {native} but the reference engine found {reference}, in the state {state}"
    )


def mask_of(chosen: list[str], names: tuple[str, ...]) -> int:
    """Return the bit mask of `chosen`. Raises: `FallbackRequired` for an unknown name."""
    return sum(1 << _index(name, names) for name in dict.fromkeys(chosen))


def _number(name: str, names: tuple[str, ...]) -> int:
    return _index(name, names) << NUMBER_AT


def _index(name: str, names: tuple[str, ...]) -> int:
    if name not in names:
        raise FallbackRequired(f"the machine code has no index for {name}")
    return names.index(name)
