"""Sample reachable states by random walks on the reference engine."""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property
from random import Random
from typing import Any

from ...models.language import Bag, Cluster, Fifo, Protocol
from ...models.language.arithmetic import names_in
from ...models.language.parameters import without_derived
from ...models.language.protocol import try_parameters
from .. import ir
from ..engines.symbolic.context import EncodingContext
from ..engines.symbolic.deadline import Cost, spend
from ..semantics import Outcome, State, Step, System
from ..semantics.steps import Kind
from ..semantics.views import View
from ..semantics.walks import advance, candidate_steps
from .milestones import Milestones

WALK_STEPS = 50

CONTINUED_SHARE = 0.8
"""In a model with logs, this share of the walks starts where an earlier one reached new logs."""

WEIGHTS = (0.3, 1.0, 1.0)
"""Each walk draws one of these for each kind of step and each process, so that walks differ (swarm testing)."""

KIND_WEIGHTS = {Kind.ACTION: 1.0, Kind.RECEIVE: 60.0}
"""Deliveries are favoured, so that a round often ends before the next begins."""

FAULT_WEIGHT = 0.2

DELAYED_SHARE = 0.35
DELAYED_WEIGHT = 0.002
"""This share of the messages gets this weight, so that a round often reaches only some processes."""

ARGUMENT_DECAY = 0.1
"""Small integer arguments are favoured, because a large ballot leaves no room for later ones."""


class Sampler:
    """A source of states of one protocol instance. Its walks favour long and varied values of the fields in `logs`."""

    def __init__(self, protocol: Protocol, random: Random, logs: Collection[str] = ()) -> None:
        self.system = System(protocol)
        self._milestones = Milestones(self.system, logs) if logs else None
        self.random = random
        self.initial = [tried.state for _, tried in self.system.attempts(None) if isinstance(tried, Outcome)]
        self.parents: dict[State, State] = {}
        """The state from which a walk first reached each sampled one, apart from the initial states."""
        self._seen: set[State] = set()
        self._processes: dict[Any, Any] = {}

    @cached_property
    def initial_views(self) -> list[View]:
        """Views of the initial states."""
        return list(map(self.view, self.initial))

    def view(self, state: State) -> View:
        """Return a lasting view of a state. Equal processes are one object, so that they share evaluations."""
        view = self.system.filled_view(state)
        context = state.faults, state.shared if self.system.shape.timing else ()  # `outlasts` reads shared fields
        keys = ((ref, fields, context) for ref, fields in zip(self.system.refs, state.processes, strict=True))
        processes = list(map(self._processes.setdefault, keys, view.processes, strict=False))
        for name in self.system.shape.classes:
            setattr(view.protocol, name, Cluster([process for process in processes if process.id.cluster == name]))
        return view

    def sample(self, steps: int, starts: Sequence[State] = ()) -> list[View]:
        """Return views of `states`."""
        return list(map(self.view, self.states(steps, starts)))

    def states(self, steps: int, starts: Sequence[State] = ()) -> list[State]:
        """Walk for about this many steps from `starts`, by default the initial states, and return the new states."""
        starts, states = starts or self.initial, list[State]()
        initial = set(self.initial)
        while starts and steps > 0:
            walk = self._next_walk(starts)
            new = [state for state in dict.fromkeys(walk) if state not in self._seen]
            for before, after in itertools.pairwise(walk):
                if after not in self._seen and after not in initial:
                    self.parents.setdefault(after, before)
            self._seen.update(new)
            states += new
            steps -= len(walk) if new else WALK_STEPS  # end sooner if the state space is small
        return states

    def path_to(self, state: State) -> tuple[State, ...]:
        """Return a run to a state that was sampled from the initial ones."""
        path = [state]
        while path[-1] in self.parents:
            path.append(self.parents[path[-1]])
        return tuple(reversed(path))

    def _next_walk(self, starts: Sequence[State]) -> list[State]:
        start, length = self.random.choice(starts), WALK_STEPS
        if self._milestones is not None and self._milestones.states and self.random.random() < CONTINUED_SHARE:
            start, length = self._milestones.choose(self.random), WALK_STEPS // 2
        walk = list(itertools.islice(self._walk(start), length))
        if self._milestones is not None:
            self._milestones.record(walk)
        return walk

    def _walk(self, state: State | None) -> Iterator[State]:
        weights: dict[object, float] = {}
        while state is not None:
            yield state
            state = self._successor(state, weights)

    def _successor(self, state: State, weights: dict[object, float]) -> State | None:
        """Take one random step. Computing all successors to choose one would cost ten times as much."""
        steps = list(candidate_steps(self.system, state, self._network_steps(state)))
        spend(Cost.SAMPLED_STEP)
        shares = [ARGUMENT_DECAY ** min(_magnitude(step), 10) for step in steps]
        totals: dict[object, float] = {}
        for step, share in zip(steps, shares, strict=True):
            totals[step.kind, step.name] = totals.get((step.kind, step.name), 0.0) + share
        for key in (*totals, *(step.process for step in steps)):
            if key not in weights:
                weights[key] = self.random.choice(WEIGHTS)
        for step in steps:
            if step.envelope and step.envelope not in weights:
                weights[step.envelope] = DELAYED_WEIGHT if self.random.random() < DELAYED_SHARE else 1.0
        chances = [
            KIND_WEIGHTS.get(step.kind, FAULT_WEIGHT)
            * weights[step.process]
            * (weights[step.envelope] if step.envelope else 1.0)
            * weights[step.kind, step.name]
            * (share / totals[step.kind, step.name])
            for step, share in zip(steps, shares, strict=True)
        ]
        while steps:
            (number,) = self.random.choices(range(len(steps)), chances)
            del chances[number]
            if outcome := advance(self.system, state, steps.pop(number)):
                return outcome.state
        return None

    def _network_steps(self, state: State) -> Iterator[Step]:
        system = self.system
        duplicates = system.network_semantics.kept(state.network) is not None
        for envelope in system.deliverable(state):
            number = system.number(envelope.target)
            inbox = system.inbox(state, envelope.target)
            if move := system.moves.receipt(number, state.processes[number], envelope, inbox):
                yield move[0]
                if duplicates:
                    yield move[0]._replace(kind=Kind.DUPLICATE)
        for envelope, _ in system.network_semantics.losses(state.network):
            yield Step(Kind.LOSE, "lose", None, (), envelope)


def _magnitude(step: Step) -> int:
    return sum(abs(argument) for argument in step.arguments if type(argument) is int)


def enlarged(protocol: Protocol, context: EncodingContext, more: int, room: int = 0) -> Protocol:
    """Return an instance with larger unbounded parameters, and `room` for further messages if those are unbounded.

    A symbol type stops at two members, which are enough to tell values apart.
    """
    network = context.program.network
    capacity = names_in(network.capacity) if isinstance(network, Bag | Fifo) and network.capacity else ()
    types = (node.type for node in ir.walk(*context.program.functions.values()) if isinstance(node, ir.Expr))
    symbols = {type_.cls.size for type_ in types if isinstance(type_, ir.SymbolT)}
    larger = {
        name: max(value, min(more, 1) + 1) if name in symbols else value + more + room * (name in capacity)
        for name, value in without_derived(type(protocol), protocol.parameters).items()
        if name in context.free
    }
    instance = try_parameters(protocol, larger)
    return protocol if instance is None else instance
