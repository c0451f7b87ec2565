"""What properties can see of a state: the nodes' fields and the ghost fields. Each change is checked once."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator
from typing import Any, Generic, NoReturn, TypeVar

from ....models.language import ModelError
from ....models.semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed
from ....models.semantics.state import Locals
from ...core import Problem, failed_step

H = TypeVar("H", bound=Hashable)

PRUNED = -1
"""The result of a change that a bound, a constraint or an assumption excludes."""

Change = tuple[int, int, int]
"""An observation, the new view of the node that acts or -1 if none changes, and the fault taken or 0."""


class Numbering(dict[H, int], Generic[H]):
    """Consecutive numbers for the values that are looked up. `items_` lists those values."""

    def __init__(self) -> None:
        self.items_: list[H] = []

    def __missing__(self, value: H) -> int:
        number = self[value] = len(self.items_)
        self.items_.append(value)
        return number


class _UnknownNetwork:
    def __iter__(self) -> NoReturn:
        raise _reads_messages()

    def __getitem__(self, index: int) -> NoReturn:
        raise _reads_messages()


def _reads_messages() -> ModelError:
    return ModelError(
        "external-unsupported",
        "a property cannot read the messages of external nodes",
        instead="let the node report what the property needs as a field",
    )


class Observations:
    """Numbered views (a node's number and fields) and observations (ghost fields, views and the nodes that are down).

    `changes` has the observation after each change so far, and `violations` the properties that it breaks. `alarms`
    gains the name of each property when it is first broken; a model error counts as a property.
    """

    def __init__(self, problem: Problem, blank: State, cut: Counter[str]) -> None:
        self._system, self._evaluator = problem.system, problem.evaluator
        self._blank = blank._replace(network=_UnknownNetwork())
        self._cut = cut
        self.views: Numbering[tuple[int, Locals]] = Numbering()
        self._ghosts: Numbering[Locals] = Numbering()
        self._downs: Numbering[tuple[Any, ...]] = Numbering()
        self._numbers: Numbering[tuple[int, tuple[int, ...], int]] = Numbering()
        self._states: list[State] = []
        self._verdicts: list[tuple[bool, tuple[str, ...]]] = []
        self.changes: dict[Change, int] = {}
        self.violations: dict[Change, tuple[str, ...]] = {}
        self.alarms: list[str] = []
        self._raised: set[str] = set()

    def __len__(self) -> int:
        return len(self._states)

    def views_of(self, observation: int) -> tuple[int, ...]:
        """Return the view of each node."""
        return self._numbers.items_[observation][1]

    def raise_alarm(self, name: str) -> None:
        """Report a violation, unless one of the same property was reported."""
        if name not in self._raised:
            self._raised.add(name)
            self.alarms.append(name)

    def begin(self, views: tuple[int, ...]) -> int:
        """Return the initial observation, or `PRUNED`."""
        state = self._state(self._blank.shared, views, self._downs[self._blank.faults])
        return self._record((-1, -1, 0), self._enter(None, None, state, views, 0))

    def apply(self, change: Change, step: Step, faults: tuple[Any, ...] | None) -> int:
        """Run the history methods and the properties for a new change, and return the next observation or `PRUNED`.

        `faults` is the fault state after a step that takes a node down.
        """
        observation, view, _ = change
        _, views, down = self._numbers.items_[observation]
        if view >= 0:
            number = self.views.items_[view][0]
            views = (*views[:number], view, *views[number + 1 :])
        if faults is not None:
            down = self._downs[tuple((0, nodes) for _, nodes in faults)]
        before = self._states[observation]
        return self._record(change, self._enter(before, step, self._state(before.shared, views, down), views, down))

    def _state(self, shared: Locals, views: tuple[int, ...], down: int) -> State:
        fields = self.views.items_
        processes = tuple([fields[view][1] for view in views])
        return State(shared, processes, self._blank.network, self._downs.items_[down], self._blank.sent)

    def _record(self, change: Change, outcomes: Iterator[str | int]) -> int:
        after, broken = PRUNED, []
        try:
            for each in outcomes:
                if isinstance(each, str):
                    broken.append(each)
                else:
                    after = each
        except (PropertyFailed, StepFailed) as failed:
            if isinstance(failed.cause, ModelError):
                raise failed.cause from None
            broken.append(failed.name if isinstance(failed, PropertyFailed) else failed_step(failed, None).name)
        if broken:
            self.violations[change] = tuple(broken)
            for name in broken:
                self.raise_alarm(name)
        self.changes[change] = after
        return after

    def _enter(
        self, before: State | None, step: Step | None, after: State, views: tuple[int, ...], down: int
    ) -> Iterator[str | int]:
        """Yield the properties that a step breaks, then the next observation unless it is pruned."""
        system = self._system
        if before is not None and step is not None:
            tried = system.remembered(step, before, Outcome(after))
            if isinstance(tried, StepFailed):
                raise tried
            if isinstance(tried, Cut):
                self._cut[tried.bound] += 1
                return
            after = tried.state
        try:
            if system.broken_assumption(after):
                return
        except PropertyFailed as failed:
            raise (StepFailed(step, failed.cause) if step else failed) from None
        if before is not None and step is not None:
            yield from (each.name for each in self._evaluator.of_step(before, step, after))
        key = self._ghosts[after.shared], views, down
        if key not in self._numbers:
            constraint = system.left_out(after)
            self._cut.update([constraint] if constraint else [])
            self._verdicts.append((not constraint, tuple([each.name for each in self._evaluator.of_state(after)])))
            self._states.append(after)
        observation = self._numbers[key]
        is_within, broken = self._verdicts[observation]
        yield from broken
        if is_within:
            yield observation
