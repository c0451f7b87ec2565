"""Count the distinct values of each field and message class in random walks.

The native engine keeps only fingerprints of the states that it visits, so they cannot be inspected afterwards.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cache
from itertools import islice
from random import Random

from ....models.language.errors import place_of
from ....models.language.fields import StorageClass
from ...core.results.diagnosis import Diagnosis, ValueCount
from ...ir import Program
from ...semantics import Outcome, State, System
from ...semantics.timers.timing import PREFIX
from ...semantics.walks import swarm_weights

WALK_STEPS = 60
"""The maximum length of a walk."""

MAX_SUCCESSORS = 1_000
"""The number of successors of one state after which the rest are skipped."""

BATCH = 500
"""The number of transitions between two reports."""


def count_values(program: Program, system: System, transitions: int) -> Iterator[Diagnosis]:
    """Yield the counts so far, at intervals and after the given number of transitions."""
    counter = _ValueCounter(program, system)
    reached = islice(_walk_forever(system, Random(0)), transitions)
    while batch := list(islice(reached, BATCH)):
        for state in batch:
            if state is not None:
                counter.add(state)
        yield counter.summarise()


def _walk_forever(system: System, random: Random) -> Iterator[State | None]:
    """Yield every successor along random walks, or None for work that gave no state."""
    while True:
        weights = swarm_weights(random, 6)
        state: State | None = None
        for _ in range(WALK_STEPS):
            successors: dict[str, list[State]] = defaultdict(list)
            for step, tried in islice(system.attempts(state), MAX_SUCCESSORS):
                if isinstance(tried, Outcome) and tried.state != state and system.within(tried.state):
                    successors[step.title].append(tried.state)
                    yield tried.state
                else:
                    yield None
            if not successors:
                break
            [title] = random.choices(list(successors), [weights[offered] for offered in successors])
            state = random.choice(successors[title])
        yield None


class _ValueCounter:
    def __init__(self, program: Program, system: System) -> None:
        self._system = system
        fields = {process.type: process.fields for process in program.processes}
        self._declared = {field.name: field for field in program.shared} | {
            f"{cluster.name}.{field.name}": field for cluster in program.clusters for field in fields[cluster.process]
        }
        self._states: set[State] = set()
        self._shared: set[tuple[object, ...]] = set()
        self._locals: dict[str, set[tuple[object, ...]]] = {cluster: set() for cluster in system.shape.shapes}
        self._messages: dict[type, set[object]] = defaultdict(set)
        self._places = cache(place_of)
        self._most_in_flight = 0

    def add(self, state: State) -> None:
        self._states.add(state)
        self._shared.add(state.shared)
        for ref, fields in zip(self._system.refs, state.processes, strict=True):
            self._locals[ref.cluster].add(fields)
        in_flight = list(self._system.network_semantics.contents(state.network))
        self._most_in_flight = max(self._most_in_flight, len(in_flight))
        for envelope in in_flight:
            self._messages[type(envelope.message)].add(envelope.message)

    def summarise(self) -> Diagnosis:
        shape = self._system.shape
        fields = list(self._count_fields([field.name for field in shape.fields], self._shared))
        for cluster, rows in self._locals.items():
            fields += self._count_fields([f"{cluster}.{field.name}" for field in shape.shapes[cluster].fields], rows)
        messages = (ValueCount(cls.__name__, len(values), self._places(cls)) for cls, values in self._messages.items())
        return Diagnosis((), len(self._states), _ranked(fields), _ranked(messages), self._most_in_flight)

    def _count_fields(self, names: list[str], rows: set[tuple[object, ...]]) -> Iterator[ValueCount]:
        for column, name in enumerate(names):
            field = self._declared[name]
            if field.name.startswith(PREFIX):
                continue
            yield ValueCount(name, len({row[column] for row in rows}), field.place, field.keeping is StorageClass.GHOST)


def _ranked(counts: Iterable[ValueCount]) -> tuple[ValueCount, ...]:
    return tuple(sorted(counts, key=lambda count: (-count.values, count.name)))
