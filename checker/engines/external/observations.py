"""The observable part of a state: the nodes' fields and the ghost fields. Each change is checked once."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from functools import partial
from typing import Any, cast

from ....models.language import ModelError
from ....models.semantics import Cut, Kind, PropertyFailed, Step, StepFailed, View
from ....models.semantics.local_transitions import check_changed_fields, run_guarded
from ....models.semantics.properties import Argument, evaluate_predicate, witnesses
from ....models.semantics.state import freeze_value
from ...core import Problem, failed_step
from .numbering import Numbering
from .projections import Memoised, Observation, ProjectedView, Projections

PRUNED = -1
"""The result of a change that a bound, a constraint or an assumption excludes."""

Change = tuple[int, int, bool]
"""An observation, the new view of the node that acts or -1 if none changes, and whether the step is a crash."""


class Observations:
    """Numbered views of nodes, and numbered observations of the whole system.

    `changes` has the observation after each change so far, and `violations` the properties that it breaks. `alarms`
    gains the name of each property when it is first broken; a model error counts as a property.
    """

    def __init__(self, problem: Problem, cut: Counter[str]) -> None:
        self._shape = shape = problem.system.shape
        self._cut = cut
        self.projections = Projections(problem.system)
        self.views = self.projections.views
        self.numbers: Numbering[Observation] = Numbering()
        self._verdicts: list[tuple[bool, list[str]]] = []
        self.changes: dict[Change, int] = {}
        self.violations: dict[Change, tuple[str, ...]] = {}
        self.alarms: list[str] = []
        self._raised: set[str] = set()
        self._step = Step(Kind.INITIAL, "initial")
        checks = [
            (each, self._memoise(each.name, each.function, each.argument)) for each in problem.evaluator.properties
        ]
        self._invariants = [(each.name, check.of_state) for each, check in checks if not each.on_step]
        self._on_steps = [
            [
                (each.name, check.of_step)
                for each, check in checks
                if each.on_step and not (crash and each.between_crashes)
            ]
            for crash in (False, True)
        ]
        names = {each.name for each, _ in checks}
        self._unseen = [(each.property, self._memoise(*each)) for each in witnesses(shape) if each.property in names]
        self._constraints, self._assumptions = (
            [
                (name, self._memoise(name, getattr(type(shape.protocol), name), lambda view: view.protocol))
                for name in some
            ]
            for some in (shape.constraints, shape.assumptions)
        )
        self._history = Memoised(self.projections, self._remember, frozenset(each.name for each in shape.fields))

    def _memoise(self, name: str, function: Callable[..., bool], argument: Argument) -> Memoised[bool]:
        return Memoised(self.projections, partial(_evaluate, name, function, argument))

    def vacuous(self) -> tuple[str, ...]:
        """Return the properties whose witness no observation has satisfied."""
        return tuple(name for name, _ in self._unseen)

    def raise_alarm(self, name: str) -> None:
        """Report a violation, unless one of the same property was reported."""
        if name not in self._raised:
            self._raised.add(name)
            self.alarms.append(name)

    def begin(self, views: tuple[int, ...]) -> int:
        """Return the initial observation, or `PRUNED`."""
        return self._record((-1, -1, False), None, (*views, self.projections.ghosts[self._shape.initial]))

    def apply(self, change: Change, step: Step) -> int:
        """Run the history methods and the properties for a new change. Return the next observation, or `PRUNED`."""
        after = before = self.numbers.listed[change[0]]
        if (view := change[1]) >= 0:
            number = self.views.listed[view].number
            after = (*before[:number], view, *before[number + 1 :])
        self._step = step
        return self._record(change, before, after)

    def _record(self, change: Change, before: Observation | None, after: Observation) -> int:
        broken: list[str] = []
        try:
            observation = self._enter(before, after, change[2], broken)
        except (PropertyFailed, StepFailed) as failed:
            if isinstance(failed.cause, ModelError):
                raise failed.cause from None
            observation = PRUNED
            broken.append(failed.name if isinstance(failed, PropertyFailed) else failed_step(failed, None).name)
        if broken:
            self.violations[change] = tuple(broken)
            for name in broken:
                self.raise_alarm(name)
        self.changes[change] = observation
        return observation

    def _enter(self, before: Observation | None, after: Observation, is_crash: bool, broken: list[str]) -> int:
        """Return the next observation or `PRUNED`, and add the properties that the step breaks to `broken`."""
        if before is not None and self._shape.histories:
            ghosts = self._history.of_step(before, after)
            if isinstance(ghosts, Cut):
                self._cut[ghosts.bound] += 1
                return PRUNED
            after = (*after[:-1], ghosts)
        try:
            if self._assumptions and not all(check.of_state(after) for _, check in self._assumptions):
                return PRUNED
        except PropertyFailed as failed:
            raise StepFailed(self._step, failed.cause) from None
        if before is not None:
            broken += [name for name, check in self._on_steps[is_crash] if not check(before, after)]
        if after not in self.numbers:
            self._verdicts.append(self._judge(after))
        is_within, names = self._verdicts[observation := self.numbers[after]]
        broken += names
        return observation if is_within else PRUNED

    def _judge(self, observation: Observation) -> tuple[bool, list[str]]:
        """Return whether an observation satisfies the constraints, and the invariants that it breaks."""
        excluded = next((name for name, check in self._constraints if not check.of_state(observation)), None)
        if excluded:
            self._cut[excluded] += 1
        broken = [name for name, check in self._invariants if not check(observation)]
        if self._unseen:
            self._unseen = [(name, check) for name, check in self._unseen if not check.of_state(observation)]
        return not excluded, broken

    def _remember(self, before: ProjectedView, after: ProjectedView) -> int | Cut:
        """Run the history methods and return the number of the ghost fields."""
        shape, protocol, old = self._shape, after.protocol, before.protocol
        for name in shape.histories:
            run_guarded(self._step, getattr(protocol, name), (old,))
        shared = freeze_value(shape.converters[""].freeze(tuple([vars(protocol)[each.name] for each in shape.fields])))
        ghosts = self.projections.ghosts
        if shared not in ghosts and (bound := check_changed_fields(self._step, shape.fields, shape.initial, shared)):
            return Cut(bound)
        return ghosts[shared]


def _evaluate(name: str, function: Callable[..., bool], argument: Argument, *views: Any) -> bool:
    return evaluate_predicate(name, function, *map(argument, cast("tuple[View, ...]", views)))
