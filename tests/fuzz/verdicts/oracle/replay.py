"""The steps and traces of a model, taken again at other bounds."""

from collections import defaultdict
from functools import cache

from .system import State


def by_name(steps):
    """Return the steps that lead to a state, grouped by their names."""
    groups = defaultdict(list)
    for step in steps:
        if isinstance(step.result, State):
            groups[step.name].append(step)
    return dict(groups)


def repeat(step, enabled):
    """Return the state to which the same step leads at other bounds, or None. `enabled` is a result of `by_name`."""
    results = [other.result for other in enabled.get(step.name, ())]
    if len(results) > 1:
        # The name leaves something open, such as the inbox or the place of a crash, so the effect has to decide.
        results = [result for result in results if result._replace(budgets=step.result.budgets) == step.result]
    return results[0] if results else None


class Replay:
    """The traces of a search, in a system with higher bounds. `parents` is that of a `Truth`."""

    def __init__(self, system, parents):
        self._system, self._parents = system, parents
        self.end_of, self._enabled = cache(self.end_of), cache(self._enabled)

    def end_of(self, state):
        """Return the state to which the trace of a state leads here, or None if one of its steps is disabled."""
        parent, step = self._parents[state]
        return repeat(step, self._enabled(parent))

    def _enabled(self, parent):
        if parent is None:
            return by_name(self._system.first_steps())
        state = self.end_of(parent)
        if state is None:
            return {}
        return by_name(self._system.steps(state))
