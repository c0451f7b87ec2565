"""The observable part of a state: the nodes' fields and the ghost fields. Each change is checked once."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from random import Random
from typing import Any, NamedTuple

from ....models.language import Crash, LostDisk, ModelError
from ...core import Problem, failed_step
from ...semantics import Kind, PropertyFailed, Step, StepFailed
from ...semantics.local_transitions import check_changed_fields, run_guarded
from ...semantics.properties import Argument, evaluate_predicate, witnesses
from ...semantics.state import freeze_value
from .activity import Activity, milestones_of
from .numbering import Lazy
from .projections import Memoised, Observation, Projection, Projections

PRUNED = -1
"""The result of a change that a bound, a constraint or an assumption excludes."""

Change = tuple[int, int | tuple[int, ...], int]
"""An observation, the new view of the node that acts, and the `severity` of the step.

The view is -1 if none changes, and a tuple if a wait changes several.
"""

_BY_SEVERITY = Step(Kind.ACTION, ""), Step(Kind.CRASH, Crash.title), Step(Kind.CRASH, LostDisk.title)


def severity(step: Step) -> int:
    """Return 1 for a crash, 2 for the loss of a disk, and otherwise 0. Each is exempt from other step invariants."""
    return step.is_crash + step.is_disk_fault


class Alarm(NamedTuple):
    """A property that a step breaks. `is_pruned` means that the step exceeds a bound."""

    name: str
    is_pruned: bool = False


class Observations:
    """Numbered views of nodes, and the `listed` observations of the whole system.

    `changes` has the observation after each change so far, and `violations` the properties that it breaks within the
    bounds. `alarms` gains each property when it is first broken; a model error counts as a property.
    """

    def __init__(self, problem: Problem, cut: Counter[str], activity: Activity) -> None:
        self._shape = shape = problem.system.shape
        self._cut = cut
        self._activity = activity
        self.projections = Projections(problem.system)
        self.views = self.projections.views
        self.pruned = Lazy[int, int](lambda view: self.views[self.views.listed[view]._replace(is_pruned=True)])
        """The same view for a step that the properties see, but that the search does not take."""
        self.listed: list[Observation] = []
        self._packed: list[int] = []
        self._verdicts: dict[int, tuple[int, tuple[str, ...]]] = {}
        self._exceeded: dict[int, str] = {}
        self.changes: dict[Change, int] = {}
        self.violations: dict[Change, tuple[str, ...]] = {}
        self.alarms: list[Alarm] = []
        self._raised: set[Alarm] = set()
        self._step = Step(Kind.INITIAL, "initial")
        checks = {
            declared: self._memoise(declared.name, declared.function, declared.argument)
            for declared in problem.evaluator.properties
        }
        self._invariants = [check for declared, check in checks.items() if not declared.on_step]
        self._on_steps = [
            [check for declared, check in checks.items() if declared.on_step and not declared.exempts(step)]
            for step in _BY_SEVERITY
        ]
        names = {declared.name for declared in checks}
        self._guarantees = {check for declared, check in checks.items() if not declared.is_rule}
        self._witnesses = [self._memoise(*witness) for witness in witnesses(shape) if witness.property in names]
        self._milestones = [
            self._memoise(milestone.missing, milestone.is_reached) for milestone in milestones_of(shape)
        ]
        self._constraints, self._assumptions = (
            [self._memoise(name, getattr(type(shape.protocol), name)) for name in some]
            for some in (shape.constraints, shape.assumptions)
        )
        self._history = Memoised(self.projections, "", self._remember) if shape.histories else None

    def _memoise(
        self, name: str, function: Callable[..., bool], argument: Argument = lambda view: view.protocol
    ) -> Memoised[bool]:
        return Memoised(self.projections, name, partial(evaluate_predicate, name, function), argument)

    def ghost_fields(self, observation: int) -> dict[str, Any]:
        """Return the protocol's fields in an observation, by name, as its methods see them."""
        stored = self.projections.ghosts.listed[self.listed[observation][-1]]
        return dict(zip(self.projections.names[-1], self._shape.converters[""].thaw(stored), strict=True))

    def view_fields(self, view: int) -> dict[str, Any]:
        """Return the fields in the view of a node, by name."""
        node = self.views.listed[view]
        return dict(zip(self.projections.names[node.number], node.fields, strict=True))

    def raise_alarm(self, alarm: Alarm) -> None:
        """Report a violation, unless an equal one was reported."""
        if alarm not in self._raised:
            self._raised.add(alarm)
            self.alarms.append(alarm)

    def drop_rules(self) -> None:
        """Check only the guarantees from now on, if there are any."""
        if self._guarantees:
            for checks in (self._invariants, *self._on_steps):
                checks[:] = [check for check in checks if check in self._guarantees]

    def begin(self, views: tuple[int, ...]) -> int:
        """Return the initial observation, or `PRUNED`."""
        ghosts = self.projections.ghosts[self._shape.initial]
        bits = sum(self.projections.view_bits[view] for view in views) | self.projections.ghost_bits[ghosts]
        try:
            first, broken = PRUNED, tuple[str, ...]()
            if self._is_assumed(bits, (*views, ghosts)):
                first, broken = self._judge(bits, (*views, ghosts))
        except (PropertyFailed, StepFailed) as failed:
            broken = (_name_failure(failed),)
        for name in broken:
            self.raise_alarm(Alarm(name))
        return first

    def apply(self, change: Change, step: Step) -> int:
        """Run the history methods and the properties for a new change. Return the next observation, or `PRUNED`."""
        observation, views, kind = change
        after = before = self.listed[observation]
        new = old = self._packed[observation]
        self._step, observation, is_pruned = step, PRUNED, False
        broken: tuple[str, ...] = ()
        for view in views if isinstance(views, tuple) else (views,):
            if view >= 0:
                (number, _, _, exceeds), bits = self.views.listed[view], self.projections.view_bits
                after, new = (*after[:number], view, *after[number + 1 :]), new ^ bits[after[number]] | bits[view]
                is_pruned |= exceeds
        both = old << 1 | new
        try:
            if history := self._history:
                if (ghosts := history.results.get(both & history.mask)) is None:
                    ghosts = history.of(both, after, before)
                if ghosts != before[-1]:
                    bits = self.projections.ghost_bits
                    after, new = (*after[:-1], ghosts), new ^ bits[before[-1]] | bits[ghosts]
                    both = old << 1 | new
                    if ghosts in self._exceeded and not is_pruned:
                        self._cut[self._exceeded[ghosts]] += 1
                        is_pruned = True
            if not self._assumptions or self._is_assumed(new, after):
                if is_pruned:
                    self._inspect(both, new, before, after, kind)
                else:
                    for check in self._on_steps[kind]:
                        if not check.results.get(both & check.mask) and not check.of(both, after, before):
                            broken += (check.name,)
                    observation, names = self._verdicts.get(new) or self._judge(new, after)
                    broken += names
        except (PropertyFailed, StepFailed) as failed:
            if not is_pruned:
                broken += (_name_failure(failed),)
            elif isinstance(failed.cause, AssertionError):
                self.raise_alarm(Alarm(_name_failure(failed), is_pruned=True))
        if broken:
            self.violations[change] = broken
            for name in broken:
                self.raise_alarm(Alarm(name))
        self.changes[change] = observation
        return observation

    def audit(self, random: Random, count: int) -> None:
        """Compare the memoised methods with plain calls, on some changes. Raises: `ModelError` if one differs."""
        taken = [(change, after) for change, after in self.changes.items() if after != PRUNED]
        for (earlier, _, kind), later in random.sample(taken, min(count, len(taken))):
            before, after = self.listed[earlier], self.listed[later]
            old, new = self._packed[earlier], self._packed[later]
            for check in (*self._invariants, *self._constraints, *self._assumptions):
                _compare_with_plain(check, new, after)
            for check in self._on_steps[kind]:
                _compare_with_plain(check, old << 1 | new, after, before)
            if self._history:
                unrecorded = *after[:-1], before[-1]
                ghosts = self.projections.ghost_bits
                bits = new ^ ghosts[after[-1]] | ghosts[before[-1]]
                _compare_with_plain(self._history, old << 1 | bits, unrecorded, before)

    def _is_assumed(self, bits: int, observation: Observation) -> bool:
        try:
            return all(check.of(bits, observation) for check in self._assumptions)
        except PropertyFailed as failed:
            raise StepFailed(self._step, failed.cause) from None

    def _judge(self, bits: int, observation: Observation) -> tuple[int, tuple[str, ...]]:
        """Return the number of a new observation, or `PRUNED` for a constraint, and the invariants that it breaks."""
        number = len(self.listed)
        broken: tuple[str, ...] = ()
        for check in self._constraints:
            if not check.of(bits, observation):
                self._cut[check.name] += 1
                number = PRUNED
                break
        for check in self._invariants:
            if not check.results.get(bits & check.mask) and not check.of(bits, observation):
                broken += (check.name,)
        if self._witnesses or self._milestones:
            self._note_reached(self._witnesses, bits, observation)
            self._note_reached(self._milestones, bits, observation)
        if number != PRUNED:
            self.listed.append(observation)
            self._packed.append(bits)
        verdict = self._verdicts[bits] = number, broken
        return verdict

    def _inspect(self, both: int, new: int, before: Observation, after: Observation, kind: int) -> None:
        """Check a step that exceeds a bound. A property may raise there, for example on a key that a map lacks."""
        for check in self._on_steps[kind]:
            if not check.results.get(both & check.mask):
                with suppress(PropertyFailed):
                    if not check.of(both, after, before):
                        self.raise_alarm(Alarm(check.name, is_pruned=True))
        for check in self._invariants:
            if not check.results.get(new & check.mask):
                with suppress(PropertyFailed):
                    if not check.of(new, after):
                        self.raise_alarm(Alarm(check.name, is_pruned=True))
        if self._milestones:
            self._note_reached(self._milestones, new, after)

    def _note_reached(self, unseen: list[Memoised[bool]], bits: int, observation: Observation) -> None:
        for check in [unseen_check for unseen_check in unseen if unseen_check.of(bits, observation)]:
            unseen.remove(check)
            self._activity.reached.add(check.name)

    def _remember(self, before: Projection, after: Projection) -> int:
        """Run the history methods and return the number of the ghost fields."""
        shape, protocol, old = self._shape, after.protocol, before.protocol
        for name in shape.histories:
            run_guarded(self._step, getattr(protocol, name), (old,))
        fields = tuple([getattr(protocol, field.name) for field in shape.fields])
        shared, ghosts = freeze_value(shape.converters[""].freeze(fields)), self.projections.ghosts
        if shared not in ghosts and (bound := check_changed_fields(self._step, shape.fields, shape.initial, shared)):
            self._exceeded[ghosts[shared]] = bound
        return ghosts[shared]


def _compare_with_plain(memo: Memoised[Any], bits: int, after: Observation, before: Observation | None = None) -> None:
    try:
        memoised = memo.of(bits, after, before)
    except PropertyFailed, StepFailed:  # the search has reported it
        return
    with suppress(PropertyFailed, StepFailed):  # to raise only on whole objects is a difference too
        if memoised == memo.on_whole_objects(after, before):
            return
    raise ModelError(
        "impure-property",
        f"{memo.name or 'a history method'} gave two results for the same fields",
        because="each result is kept for all states that agree on the fields that were read",
        instead="let it depend only on the fields of the nodes and of the protocol",
    )


def _name_failure(failed: PropertyFailed | StepFailed) -> str:
    if isinstance(failed.cause, ModelError):
        raise failed.cause from None
    return failed.name if isinstance(failed, PropertyFailed) else failed_step(failed, None).name
