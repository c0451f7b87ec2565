"""The instance for which code is generated if bounds are run-time values."""

from __future__ import annotations

import copy
from collections.abc import Mapping

from .....models.language import ModelError, Protocol
from .....models.language.arithmetic import evaluate_bound, names_in
from .....models.semantics import System
from .....models.semantics.cardinality import cardinality
from .....models.semantics.domains import TupleDomain
from .....models.semantics.shape import Shape
from ....core import Ceiling

MAX_CHOICES = 512
"""Number of argument tuples of all actions up to which a ceiling is always accepted."""

MAX_CHOICE_RATIO = 8
"""Factor by which a ceiling may otherwise multiply them. Each is tried in every state."""


class CeilingSystem(System):
    """A system at the highest bounds that some code supports. It gives that code its shape, and is never searched.

    `spans` has the range of each parameter that the code reads at run time. `rules` lists these parameters and the
    bounds that depend on them, in the order of the table `BOUNDS`.
    """

    def __init__(
        self, protocol: Protocol, without: tuple[str, ...], spans: Mapping[str, tuple[int, int]], rules: tuple[str, ...]
    ) -> None:
        super().__init__(protocol, without)
        self.spans = spans
        self.rules = rules

    def values(self, system: System) -> tuple[int, ...]:
        """Return the table that makes the code behave as `system`."""
        return tuple(evaluate_bound(rule, system.protocol.parameters) for rule in self.rules)


def raise_to_ceiling(system: System, ceiling: Ceiling) -> CeilingSystem | None:
    """Return a system whose code can also run `system`, or None if that needs code of its own."""
    spans = ceiling.spans(system.protocol.parameters)
    if not spans:
        return None
    limits = [rule for rule in ceiling.rules.limits if spans.keys() & set(names_in(rule))]
    protocol = _with_values(system.protocol, {name: highest for name, (_, highest) in spans.items()})
    try:
        if _choices(Shape(protocol)) > max(MAX_CHOICES, MAX_CHOICE_RATIO * _choices(system.shape)):
            return None
        wide = CeilingSystem(protocol, system.without, spans, tuple(dict.fromkeys([*spans, *limits])))
        # A bound such as "5 - terms" falls as its parameter rises.
        has_room = all(own <= most for own, most in zip(wide.values(system), wide.values(wide), strict=True))
    except ModelError:
        return None
    # A guard that reads a parameter may discard arguments only at the ceiling.
    return wide if has_room and set(system.protocol_steps) <= set(wide.protocol_steps) else None


def _with_values(protocol: Protocol, values: Mapping[str, int]) -> Protocol:
    """Copy a protocol without validation: the highest values need not satisfy its `@fits` constraints together."""
    other = copy.copy(protocol)
    vars(other).update(values, parameters={**protocol.parameters, **values})
    return other


def _choices(shape: Shape) -> int:
    actions = (*shape.actions, *(action for each in shape.shapes.values() for action in each.actions))
    return sum(cardinality(TupleDomain(tuple(each.domain for each in action.parameters))) for action in actions)
