"""Sample reachable states by random walks on the reference engine."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from random import Random
from typing import Any

from .....models.language import Bag, Cluster, Fifo, ModelError, Protocol
from .....models.language.arithmetic import names_in
from .....models.language.parameters import without_derived
from .....models.semantics import Outcome, State, Step, StepFailed, System
from .....models.semantics.steps import Kind
from .....models.semantics.views import View
from .... import ir
from ..context import EncodingContext

WALK_STEPS = 70

WEIGHTS = (0.05, 0.3, 1.0, 1.0, 3.0)
"""Each walk draws one of these for each kind of step, so that walks differ in character (swarm testing)."""


class Sampler:
    """A source of states of one protocol instance."""

    def __init__(self, protocol: Protocol, random: Random) -> None:
        self.system = System(protocol)
        self.random = random
        self.initial = [tried.state for _, tried in self.system.attempts(None) if isinstance(tried, Outcome)]
        self._seen: set[State] = set()
        self._processes: dict[Any, Any] = {}

    @cached_property
    def initial_views(self) -> list[View]:
        """Views of the initial states."""
        return list(map(self.view, self.initial))

    def view(self, state: State) -> View:
        """Return a lasting view of a state. Equal processes are one object, so that they share evaluations."""
        view = self.system.filled_view(state)
        keys = ((ref, fields, state.faults) for ref, fields in zip(self.system.refs, state.processes, strict=True))
        processes = list(map(self._processes.setdefault, keys, view.processes))
        for name in self.system.shape.classes:
            setattr(view.protocol, name, Cluster([each for each in processes if each.id.cluster == name]))
        return view

    def sample(self, steps: int, starts: Sequence[State] = ()) -> list[View]:
        """Walk for about this many steps from the initial states or from `starts`, and return the new states."""
        starts = starts or self.initial
        found, spent = list[View](), 0
        while starts and spent < steps:
            before = len(found)
            for state in self._walk(self.random.choice(starts)):
                spent += 1
                if state not in self._seen:
                    self._seen.add(state)
                    found.append(self.view(state))
            spent += WALK_STEPS * (len(found) == before)  # end sooner if the state space is small
        return found

    def _walk(self, state: State | None) -> Iterator[State]:
        weights: dict[str, float] = {}
        for _ in range(WALK_STEPS):
            if state is None:
                return
            yield state
            state = self._successor(state, weights)

    def _successor(self, state: State, weights: dict[str, float]) -> State | None:
        """Take one random step. Computing all successors to choose one would cost ten times as much."""
        groups: dict[str, list[Step]] = {}
        for step in self._steps(state):
            groups.setdefault(step.name if step.kind is not Kind.DUPLICATE else "", []).append(step)
        for name, (step, *_) in groups.items():
            if name not in weights:
                usual = {Kind.ACTION: 1.0, Kind.RECEIVE: 4.0}.get(step.kind, 0.3)
                weights[name] = usual * self.random.choice(WEIGHTS)
        while groups:
            (name,) = self.random.choices(list(groups), [weights[name] for name in groups])
            step = groups[name].pop(self.random.randrange(len(groups[name])))
            if not groups[name]:
                del groups[name]
            with suppress(StepFailed):  # the prover reports it
                tried = self.system.take(state, step)
                if isinstance(tried, Outcome) and tried.state != state:
                    return tried.state
        return None

    def _steps(self, state: State) -> Iterator[Step]:
        system = self.system
        yield from system.protocol_steps
        for number, fields in enumerate(state.processes):
            yield from (step for step, _ in system.moves.actions(number, fields))
        duplicates = system.carrier.kept(state.network) is not None
        for envelope in system.carrier.deliverable(state.network):
            number = system.number(envelope.target)
            if move := system.moves.receipt(number, state.processes[number], envelope):
                yield move[0]
                if duplicates:
                    yield move[0]._replace(kind=Kind.DUPLICATE)
        for envelope, _ in system.carrier.losses(state.network):
            yield Step(Kind.LOSE, "lose", None, (), envelope)
        for fault, kept in zip(system.breakages, state.faults, strict=True):
            yield from (step for step, _ in fault.steps(kept))


def enlarged(protocol: Protocol, context: EncodingContext, more: int, room: int = 0) -> Protocol:
    """Return an instance with larger unbounded parameters, and `room` for further messages if those are unbounded.

    A symbol type stops at two members, which are enough to tell values apart.
    """
    network = context.program.network
    capacity = names_in(network.capacity) if isinstance(network, Bag | Fifo) and network.capacity else ()
    types = (node.type for node in ir.walk(*context.program.functions.values()) if isinstance(node, ir.Expr))
    symbols = {each.cls.size for each in types if isinstance(each, ir.SymbolT)}
    larger = {
        name: max(value, min(more, 1) + 1) if name in symbols else value + more + room * (name in capacity)
        for name, value in without_derived(type(protocol), protocol.parameters).items()
        if name in context.free
    }
    try:
        return protocol.with_parameters(**larger)
    except ModelError:
        return protocol
