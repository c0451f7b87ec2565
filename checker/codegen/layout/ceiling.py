"""The instance for which code is generated if its layout is wider than the bounds of a search.

The state is laid out for the highest planned bounds, and the code reads the actual values at run time. So `terms=2` and
`terms=4` can share their code. Another size of a cluster or `Symbol` class needs new code, and so does a parameter that
shapes a type in another way, such as by the keys of a `Map`.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator, Mapping

from ....models.language import ModelError, Protocol
from ....models.language.arithmetic import evaluate_bound, names_in
from ....models.language.faults import forging_faults
from ...core import Ceiling
from ...semantics import Kind, Step, System
from ...semantics.choices import choices
from ...semantics.domains import Domain
from ...semantics.draws import select_draws
from ...semantics.resolve import Resolver
from ...semantics.shape import MethodShape, Shape, parameters_of

MAX_CHOICES = 512
"""Number of argument tuples of all actions up to which a ceiling is always accepted."""

MAX_CHOICE_RATIO = 8
"""Factor by which a ceiling may otherwise multiply them. Each is tried in every state."""


class CeilingSystem(System):
    """A system at the highest bounds that some code supports. It gives that code its shape, and is never searched.

    `spans` has the range of each parameter that the code reads at run time. `rules` lists these parameters and the
    bounds that depend on them, in the order of the table `BOUNDS`. `room` has the levels of a `Room`.
    """

    def __init__(
        self, like: System, room: Mapping[str, int], spans: Mapping[str, tuple[int, int]], limits: Iterable[str]
    ) -> None:
        self.room = room
        self.searched: Mapping[str, int] | None = None
        """The parameters of the search. They are unknown during lowering, since code must not depend on them."""
        self.spans = spans
        self.rules = tuple(dict.fromkeys([*spans, *(rule for rule in limits if spans.keys() & set(names_in(rule)))]))
        super().__init__(_at_highest(like.protocol, spans), like.without)

    def _choices(self, kind: Kind, method: MethodShape) -> Iterator[Step]:
        """Keep the arguments that a guard rejects only for some values of the run-time parameters."""
        unknown = (*self.spans, "domain", "parameters") if self.spans else ()
        return choices(kind, method, self._running.protocol, self.shape, unknown)

    def values(self, system: System) -> tuple[int, ...]:
        """Return the table that makes the code behave as `system`."""
        return tuple(evaluate_bound(rule, system.protocol.parameters) for rule in self.rules)


def raise_to_ceiling(system: System, ceiling: Ceiling, room: Mapping[str, int]) -> CeilingSystem | None:
    """Return a system whose code can also run `system`, or None if that needs code of its own."""
    spans = ceiling.spans(system.protocol.parameters)
    if not spans:
        return None
    shape = system.shape
    highest = Resolver(_at_highest(system.protocol, spans).parameters, shape.members, type(system.protocol))
    try:
        if _count_choices(shape, highest) > max(MAX_CHOICES, MAX_CHOICE_RATIO * _count_choices(shape, shape.resolver)):
            return None
        wide = CeilingSystem(system, room, spans, ceiling.rules.limits)
        # A bound such as "5 - terms" falls as its parameter rises.
        has_room = all(own <= most for own, most in zip(wide.values(system), wide.values(wide), strict=True))
    except ModelError:
        return None
    # Guards may have discarded arguments that the search needs, if they read a parameter in some other way.
    own = system.listed_steps
    has_steps = all(name in own and set(own[name]) <= set(steps) for name, steps in wide.listed_steps.items())
    return wide if has_room and has_steps else None


def _at_highest(protocol: Protocol, spans: Mapping[str, tuple[int, int]]) -> Protocol:
    """Copy a protocol without validation: the highest values need not satisfy its `@fits` constraints together."""
    other, values = copy.copy(protocol), {name: highest for name, (_, highest) in spans.items()}
    vars(other).update(values, parameters={**protocol.parameters, **values})
    return other


def _count_choices(shape: Shape, resolver: Resolver) -> int:
    """Count the argument tuples of all actions and restarts, and the forged messages, for the values of `resolver`."""
    model, processes = type(shape.protocol), shape.shapes.values()
    methods: list[tuple[type, str]] = [(model, action.name) for action in shape.actions]
    methods += [(process.cls, action.name) for process in processes for action in process.actions]
    methods += [
        (process.cls, process.restart) for process in processes if process.restart and process.restart_parameters
    ]
    drawn = {(shape.classes.get(owner, model), name): sources for owner, name, sources in shape.facts.draws}
    domains: list[Domain] = []
    for cls, name in methods:
        if hasattr(cls, name):  # The generated steps of timers are no methods, and their arguments depend on no bound.
            method = MethodShape(name, parameters_of(cls, name, resolver))
            method.draws = select_draws(method.parameters, drawn.get((cls, name), {}), of_process=cls is not model)
            domains.append(method.tried)
    if forging_faults(model.faults):
        domains += [resolver.record(cls) for process in processes for cls in process.handlers]
    return sum(domain.cardinality for domain in domains)
