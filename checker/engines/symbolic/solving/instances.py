"""Small bounded instances of an unbounded proof, used for counterexamples and unsat cores.

The network of an instance holds at most two messages on each route or queue, if there are many possible ones.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from .....models.language import ModelError, Protocol
from .....models.language.parameters import without_derived
from .....models.language.protocol import try_parameters
from ....parameters import ParameterRole, describe_parameters
from ....semantics import State, System
from ....semantics.steps import DUPLICATE
from ..context import EncodingContext
from ..networks import covers_duplicates
from ..system.decoding import decode_state, evaluator
from ..system.transitions import Move, Transition
from .induction import Induction, SolverQuery
from .minimize import minimize_model
from .queries import SolverResult

INSTANCE_COUNT = 2
"""Instances tried: the given parameters, then each unbounded one increased by one. If both are too large, each is 1."""

SMALL_CLUSTER = 5
"""A cluster of any size is searched for a counterexample at each size up to this."""

_FAULT_BUDGETS = (ParameterRole.FAULTS, ParameterRole.HARM)


@dataclass(frozen=True)
class SmallInstance:
    """An induction in which every type is bounded."""

    protocol: Protocol
    induction: Induction

    @cached_property
    def _taken(self) -> dict[tuple[Any, ...], Transition | None]:
        return {}

    def encode_move(self, move: Move) -> Transition | None:
        """Return the transition of one of this instance's moves, or None if it is never enabled."""
        key = (move.title, move.about)
        if key not in self._taken:
            self._taken[key] = self.induction.encode_move(move)
        return self._taken[key]

    def transitions(self, move: Move, general: EncodingContext) -> Iterator[Transition]:
        """Yield the transitions that a move of the unbounded problem stands for."""
        for own in self.induction.kinds:
            is_same = title_in(general, own.title) == move.title and (own.about == move.about or general.any_clusters)
            if is_same and (taken := self.encode_move(own)):
                yield taken

    def states(self, query: SolverQuery, reply: SolverResult) -> tuple[State, ...]:
        """Decode a counterexample, minimising its first state."""
        assert reply.model is not None
        model = minimize_model(query.formulas, query.states[0], reply.model)
        system, evaluate = System(self.protocol), evaluator(model)
        return tuple(decode_state(system, state, evaluate) for state in query.states)


def title_in(context: EncodingContext, title: str) -> str:
    """Return the title of the moves that stand for a step. An ordinary delivery may cover its duplicate."""
    return title.replace(DUPLICATE, "") if covers_duplicates(context) else title


def instances(protocol: Protocol, induction: Induction) -> Iterator[SmallInstance]:
    """Lazily yield instances in increasing size, skipping those too large to encode.

    A bounded problem is its own only instance.
    """
    if not induction.context.free:
        yield SmallInstance(protocol, induction)
        return
    context, has_instance = induction.context, False
    for more in range(INSTANCE_COUNT):
        if instance := _encode_instance(protocol, induction, _enlarge_parameters(context, protocol, more)):
            has_instance = True
            yield instance
    if not has_instance:  # without one, no obligation gets a counterexample
        least = {name: min(value, 1) for name, value in _enlarge_parameters(context, protocol, 0).items()}
        if instance := _encode_instance(protocol, induction, least):
            yield instance


def _encode_instance(protocol: Protocol, induction: Induction, values: Mapping[str, int]) -> SmallInstance | None:
    """Return the instance with these values of the unbounded parameters, unless it is too large or does not fit."""
    try:
        small = protocol.with_parameters(**values)
        bounded = replace(induction.context, parameters=dict(small.parameters), free=frozenset(), sparse=True)
        instance = SmallInstance(small, induction.at(bounded))
        # Enumerate the domains now, to detect an instance that is too large.
        list(instance.induction.kinds)
        instance.induction.some_state()
        instance.induction.prepare()
    except ModelError as error:
        if error.code not in ("too-many-values", "does-not-fit"):
            raise
        return None
    return instance


def other_cluster_sizes(protocol: Protocol, context: EncodingContext) -> Iterator[Protocol]:
    """Yield the protocol with its clusters of any size at each small size, and then with one and two more members."""
    given = {name: protocol.parameters[name] for name in sorted(context.any_clusters)}
    small = [dict.fromkeys(given, size) for size in range(1, SMALL_CLUSTER + 1)]
    larger = [{name: size + more for name, size in given.items()} for more in (1, 2)]
    seen = [protocol.parameters]
    for sizes in (*small, *larger):
        resized = resize_clusters(protocol, sizes, context.free)
        if resized.parameters not in seen:
            seen.append(resized.parameters)
            yield resized


def resize_clusters(protocol: Protocol, sizes: Mapping[str, int], lifted: Collection[str]) -> Protocol:
    """Return the protocol with those of the sizes that it allows. A `lifted` bound rises if `@fits` needs that."""
    if not sizes:
        return protocol
    own = without_derived(type(protocol), protocol.parameters)
    raisable = [name for name in lifted if name not in sizes and type(own.get(name)) is int]
    if (together := try_parameters(protocol, sizes, raisable)) is not None:
        return together
    for name, size in sizes.items():
        if (resized := try_parameters(protocol, {name: size}, raisable)) is not None:
            protocol = resized
    return protocol


def _enlarge_parameters(context: EncodingContext, protocol: Protocol, more: int) -> dict[str, int]:
    """Return the unbounded parameters increased by `more`. Derived parameters are left to be recomputed.

    A budget of no faults would hide every counterexample that needs one.
    """
    names = context.free.intersection(without_derived(type(protocol), protocol.parameters)) - context.sizes
    faults = describe_parameters(context.program).with_role(*_FAULT_BUDGETS)
    return {name: max(protocol.parameters[name] + more, int(name in faults)) for name in names}
