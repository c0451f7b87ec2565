"""Coverage targets of a model: its actions, handlers, faults and source branches."""

from __future__ import annotations

from ....traces.explanation.branches import Arm, BranchCoverage, may_sync
from ...semantics import Kind, State, Step, System
from ...semantics.steps import DUPLICATE, INTERRUPTED

CoverageTarget = str | Arm
"""A `Step.title`, or one arm of an `if` statement."""


class CoverageTargets:
    """The coverage targets of a system, and the targets that each step covers."""

    def __init__(self, system: System) -> None:
        # Use a fresh system: a memoised step does not run, so its branches would not be traced.
        self._system = System(system.protocol)
        self._branches = BranchCoverage(self._system)
        self._known: dict[tuple[object, Step], frozenset[CoverageTarget]] = {}
        titles = {_base_title(title) for title in system.titles() if system.takes(title)}
        if system.shape.syncs:
            titles -= {
                f"{cluster}.{name}{INTERRUPTED}"
                for cluster, shape in system.shape.shapes.items()
                for name in shape.step_names()
                if not may_sync(shape.cls, name)
            }
        self.all: frozenset[CoverageTarget] = self._branches.arms | titles

    def covered_by(self, before: State | None, step: Step) -> frozenset[CoverageTarget]:
        """Return the targets that `step` covers. It must be enabled in `before`."""
        if before is None or step.kind is Kind.INITIAL:
            return frozenset()
        own = before if step.process is None else before.processes[self._system.number(step.process)]
        if (own, step) not in self._known:
            with self._branches.record() as taken:
                self._system.take(before, step)
            self._known[own, step] = frozenset({*taken, _base_title(step.title)})
        return self._known[own, step]


def _base_title(title: str) -> str:
    return title.replace(DUPLICATE, "")
