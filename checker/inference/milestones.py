"""The sampled states from which further walks reach long logs with several terms, which walks from the start do not."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import fields, is_dataclass
from random import Random

from ..semantics import State, System

Logs = tuple[tuple[tuple[int, ...], ...], ...]
"""The numbers in each item of each log."""


class Milestones:
    """A state for each combination of the fields in `logs`. Logs with the same numbers count as equal."""

    def __init__(self, system: System, logs: Collection[str]) -> None:
        shapes = [system.shape.shapes[ref.cluster] for ref in system.refs]
        self._places = [(n, i) for n, shape in enumerate(shapes) for i, f in enumerate(shape.fields) if f.name in logs]
        self.states: dict[Logs, State] = {}
        self._visits = Counter[Logs]()

    def record(self, walk: Iterable[State]) -> None:
        """Keep the states with new logs. Of two with the same, the one with lower numbers has more room left."""
        for state in walk:
            lists = (state.processes[process][field] for process, field in self._places)
            logs = tuple(sorted(tuple(map(_numbers, _items(log))) for log in lists))
            known = self.states.setdefault(logs, state)
            if sum(_numbers(state.processes)) < sum(_numbers(known.processes)):
                self.states[logs] = state

    def choose(self, random: Random) -> State:
        """Return a state, most likely one whose logs have many distinct items and that few walks have started from."""
        weights = []
        for logs in self.states:
            variety = len({pair for log in logs for pair in enumerate(log)})
            weights.append((1 + variety) ** 2 / (1 + self._visits[logs]))
        (logs,) = random.choices(list(self.states), weights)
        self._visits[logs] += 1
        return self.states[logs]


def _items(log: object) -> Iterable[object]:
    """Return the items of a list, or the values of a map from slots. Another class may use the name for other data."""
    if isinstance(log, Mapping):
        return log.values()
    return log if isinstance(log, tuple) else ()


def _numbers(value: object) -> tuple[int, ...]:
    """Return the integers in a value and in its tuples and records."""
    if type(value) is int:
        return (value,)
    if is_dataclass(value):
        value = tuple(getattr(value, field.name) for field in fields(value))
    if not isinstance(value, tuple):
        return ()
    return tuple(number for part in value for number in _numbers(part))
