"""Test the analysis of drawn arguments, on which both engines rely, against the whole type.

    require(m in self.mail or m in self.queue)

If the analysis overlooked `queue`, both engines would lack the same steps, and agree. So in the states of the
cross-check, the reference engine also runs an action on the values that were not drawn. Each must disable it.

A type can be too large for that. Its sample then has the values that occur anywhere in the owner's fields, and random
ones. Neither depends on the analysis. A value that is not tried can hide an error, but never causes a false one.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import fields as dataclass_fields
from dataclasses import is_dataclass
from functools import cache, partial
from random import Random
from typing import Any

from .....models.language import Map, Ref
from ....core import SelfCheckFailed
from ....runtime.meter import LOCAL_STEP_SECONDS, charge
from ....semantics import Kind, State, Step, System
from ....semantics.domains import Domain, NamedDomain, present_entries
from ....semantics.draws import draw_arguments
from ....semantics.random_values import draw_value
from ....semantics.shape import MethodShape
from ....semantics.state import Locals
from .cancellation import until_cancelled

ALLOWANCE, STATE_ALLOWANCE = 4_000, 200
"""The calls that a run may spend on whole types, and their increase with each state."""

RANDOM_VALUES, SAMPLED_CALLS = 8, 64
"""The random values of each drawn parameter in a sample, and the most combinations of arguments in it."""

Arguments = tuple[Any, ...]
Sampler = Callable[[Domain], Sequence[Any]]


class DrawCheck:
    """Tries the arguments that the actions of a system do not draw."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._random = Random(0)
        self._allowance = ALLOWANCE
        self._checked: set[tuple[Ref[Any] | None, Locals]] = set()

    def check(self, state: State) -> None:
        """Raise `SelfCheckFailed` if an argument that is not drawn gives a step from this state."""
        shape = self._system.shape
        if not shape.draws:
            return
        self._allowance += STATE_ALLOWANCE
        self._check_owner(state, None, shape.actions, shape.fields, state.shared)
        for process, fields in zip(shape.refs, state.processes, strict=True):
            own = shape.shapes[process.cluster]
            self._check_owner(state, process, own.actions, own.fields, fields)

    def _check_owner(
        self,
        state: State,
        process: Ref[Any] | None,
        actions: Sequence[MethodShape],
        declared: Sequence[NamedDomain],
        fields: Locals,
    ) -> None:
        drawing = [action for action in actions if action.draws]
        if not drawing or (process, fields) in self._checked:
            return
        self._checked.add((process, fields))
        sample = cache(partial(self._sample, fields))  # Most actions draw from the same type.
        for action in drawing:
            if not self._system.takes(Step(Kind.ACTION, action.name, process).title):
                continue
            drawn = set(draw_arguments(action.parameters, action.draws, declared, fields))
            for arguments in until_cancelled(self._choose_arguments(action, sample)):
                if arguments not in drawn:
                    self._require_disabled(state, Step(Kind.ACTION, action.name, process, arguments))

    def _choose_arguments(self, action: MethodShape, sample: Sampler) -> Iterable[Arguments]:
        """Return every combination of arguments if the allowance covers them, and otherwise a sample."""
        count = action.arguments.cardinality
        if count <= SAMPLED_CALLS:
            return action.arguments.values()
        if count <= self._allowance:
            self._allowance -= count
            return action.arguments.values()
        candidates = [
            sample(parameter.domain) if parameter.name in action.draws else parameter.domain.listed
            for parameter in action.parameters
        ]
        if math.prod(map(len, candidates)) <= SAMPLED_CALLS:
            return itertools.product(*candidates)
        return [tuple(map(self._random.choice, candidates)) for _ in range(SAMPLED_CALLS)]

    def _sample(self, fields: Locals, domain: Domain) -> Sequence[Any]:
        values = list(_list_parts(fields))
        for _ in range(RANDOM_VALUES):
            with suppress(IndexError):  # a part of the type has no values
                values.append(draw_value(domain, self._random))
        return sorted(set(filter(domain.contains, values)), key=domain.code)

    def _require_disabled(self, state: State, step: Step) -> None:
        system = self._system
        charge(LOCAL_STEP_SECONDS)
        if step.process is None:
            is_enabled = system.run_protocol_step(state, step) is not None
        else:
            number, inbox = system.number(step.process), system.inbox(state, step.process)
            is_enabled = system.moves.execute(step, number, state.processes[number], inbox=inbox) is not None
        if is_enabled:
            raise SelfCheckFailed(
                f"the analysis of guards leaves out the arguments {step.arguments} of {step.title}, "
                f"with which the reference engine takes that step, in the state {state}"
            )


def _list_parts(value: Any) -> Iterator[Any]:
    """Yield a value and everything that is stored in it."""
    yield value
    parts: Iterable[Any] = ()
    if isinstance(value, Map):
        parts = present_entries(value).items()
    elif isinstance(value, tuple | frozenset):
        parts = value
    elif is_dataclass(value):
        parts = [getattr(value, field.name) for field in dataclass_fields(value)]
    for part in parts:
        yield from _list_parts(part)
