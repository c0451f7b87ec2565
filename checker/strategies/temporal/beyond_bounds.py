"""The steps that bounds keep out of a state graph, and where they might lead.

A bound distorts a temporal property in two ways. It can cut off a behaviour that would violate it, which then has no
cycle. It can also disable a fair step, so that a state looks stalled. Both show in a system with higher bounds.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import product
from typing import NamedTuple

from ....models.language import Bag, Fifo, ModelError, Protocol
from ....models.language.parameters import without_derived
from ....models.language.protocol import as_instance_of, try_parameters
from ...core.labelled_graph import GOAL, OUTSIDE, PRUNED, LabelledGraph
from ...ir import Order, walk
from ...ir.callgraph import fields_read, reachable_functions
from ...ir.type_bounds import parameters_read
from ...parameters import describe_parameters
from ...parameters.stored_bounds import find_stored_bounds
from ...semantics import Cut, Outcome, PropertyFailed, State, Step, System
from ...semantics.raised_states import NotExtendable, RaisedStates
from ...semantics.temporal import Atom, TemporalSpecification
from ..bounds.facts import Bounds
from .outlines import Outlines

MAX_NEW_STATES = 5_000
"""The states beyond the bounds that may be explored because no state within them has their outline."""

MAX_SIMILAR = 32
"""The states that stand in for one beyond the bounds."""

EdgeList = list[tuple[Step, int]]


class Continuation(NamedTuple):
    """The marks of the nodes to add to a graph, and the new edges of each node that has any."""

    marks: list[int]
    edges: dict[int, EdgeList]


class BeyondBounds:
    """A state graph as seen from a system in which the parameters in `names` are higher and the network has room."""

    def __init__(self, graph: LabelledGraph, bounds: Bounds, names: Collection[str], poll: Callable[[], None]) -> None:
        self.graph = graph
        self._program = bounds.program
        self.poll = poll
        self._names = names
        self.system = _widen(graph.system, names, bounds.raisable_for_constraints)
        self._raised = RaisedStates(graph.system, self.system, find_stored_bounds(bounds.program))
        self._specification = TemporalSpecification(self.system)
        self._indexes: dict[Hashable, dict[Hashable, list[int]]] = {}

    @property
    def unraised(self) -> list[str]:
        """The parameters in `names` that have no higher value with which the model runs."""
        given = self.graph.system.protocol.parameters
        return sorted(name for name in self._names if self.system.protocol.parameters[name] == given[name])

    def state(self, node: int) -> State:
        """Return a state that the runs to a node reach at the higher bounds, or else its own with padded maps."""
        state = self.graph.state(node)
        try:
            raised, _ = self._raised.translate(state, with_messages=True)
        except NotExtendable:  # whatever follows from this state is undecided, or has a warning
            return self._raised.pad(state)
        return raised[0]

    def edges(self, node: int) -> EdgeList:
        """Return the steps of a node within the bounds, and their targets."""
        return [(self.graph.steps[label], target) for label, target in self.graph.edges_of(node)]

    def successors(self, state: State) -> dict[Step, State | None]:
        """Return the steps that change a state, and the result of each unless it fails or is still pruned."""
        self.poll()
        specification = self._specification
        attempts = ((specification.with_timer(state, step), end) for step, end in specification.attempts(state))
        ends = ((step, end.state if isinstance(end, Outcome) else end) for step, end in attempts)
        return {step: end if isinstance(end, State) else None for step, end in ends if end != state}

    def disabled(self, node: int) -> list[Step]:
        """Return the steps, fair or not, that a node has only at the higher bounds."""
        own = {step for step, _ in self.edges(node)}
        return [step for step in self.successors(self.state(node)) if step not in own]

    def blocked(self, node: int) -> list[Step]:
        """Return the fair steps that a node would have at the higher bounds, in addition to its own.

        Such a step excuses a stall, so it must be enabled both in the node's own state and in its counterpart.
        """
        own = {step for step, _ in self.edges(node)}
        padded = self._padded(node)
        raised = self.state(node)
        steps = [step for step in self._list_fair_steps(padded) if step not in own]
        if steps and raised != padded:
            also = set(self._list_fair_steps(raised))
            return [step for step in steps if step in also]
        return steps

    def _list_fair_steps(self, state: State) -> list[Step]:
        self.poll()
        return [
            step
            for step, end in self._specification.attempts(state)
            if not step.is_optional
            and self.graph.specification.is_fair(step.title)
            and (isinstance(end, Cut) or (isinstance(end, Outcome) and end.state != state))
        ]

    def changes(self, node: int, step: Step, target: int) -> bool:
        """Return whether a step within the bounds is disabled at the higher ones, or has another result."""
        return self.successors(self._padded(node)).get(step) != self._padded(target)

    def _padded(self, node: int) -> State:
        return self._raised.pad(self.graph.state(node))

    def follow(self, goal: Atom, allowed: int, pending: Iterable[int], unblocks: bool) -> Continuation | None:
        """Continue the behaviours that leave the bounds from the `pending` nodes while in the `allowed` set.

        A step that leaves the bounds leads instead to the pending nodes that have the outline of its target, as
        if the counters had been lower. With `unblocks`, so does a step that the bounds disable. Return None if the
        behaviours cannot all be followed.
        """
        with suppress(PropertyFailed):
            return _Follower(self, goal, pending, unblocks).run(allowed)
        return None

    def satisfies(self, goal: Atom, state: State) -> bool:
        """Evaluate a predicate at the higher bounds. Raises: `PropertyFailed`."""
        return self._specification.holds(goal, state)

    def read_by(self, goal: Atom) -> frozenset[str]:
        """Return the fields that a predicate reads."""
        return self._read_by([formula.function for formula in self._program.temporal if formula.name == goal.method])

    def _read_by(self, functions: Iterable[str]) -> frozenset[str]:
        return fields_read(self._program, *(self._program.functions[name] for name in functions))

    def outline(self, state: State, kept: frozenset[str] = frozenset(), counts_copies: bool = False) -> Hashable:
        """Return the outline of a state. By default it is the coarsest one."""
        return self._outlines.of(state, self.system.network_semantics.contents(state.network), kept, counts_copies)

    def similar(self, state: State, kept: frozenset[str], counts_copies: bool) -> list[int]:
        """Return the nodes that have the outline of a state."""
        if (kept, counts_copies) not in self._indexes:
            index: dict[Hashable, list[int]] = {}
            for node in range(len(self.graph)):
                if not self.graph.marks[node] & OUTSIDE:
                    self.poll()
                    index.setdefault(self.outline(self.state(node), kept, counts_copies), []).append(node)
            self._indexes[kept, counts_copies] = index
        return self._indexes[kept, counts_copies].get(self.outline(state, kept, counts_copies), [])

    @cached_property
    def _outlines(self) -> Outlines:
        cut = [name for name in self._program.constraints if name.rpartition(".")[2] in self.graph.statistics.cut]
        return Outlines(self.graph.system.shape, self.system.shape, self._read_by(cut) | self._list_guarded_counters())

    def _list_guarded_counters(self) -> frozenset[str]:
        """Return the fields that a raised parameter stops through a guard. Their types need not name it."""
        program = self._program
        raised = describe_parameters(program).run_lengths.intersection(self._names)
        comparisons = (node for node in walk(*reachable_functions(program, *program.steps)) if isinstance(node, Order))
        return fields_read(program, *(node for node in comparisons if raised & parameters_read([node])))


class _Follower:
    """One search of the behaviours in which a goal is pending."""

    def __init__(self, beyond: BeyondBounds, goal: Atom, pending: Iterable[int], unblocks: bool) -> None:
        self._beyond = beyond
        self._graph = beyond.graph
        self._goal = goal
        self._unblocks = unblocks
        self._size = len(beyond.graph)
        self._read = beyond.read_by(goal)
        self._pending = dict.fromkeys(pending)
        self._found = Continuation([], {})
        self._states: list[State] = []
        self._nodes: dict[Hashable, int] = {}

    def run(self, allowed: int) -> Continuation | None:
        todo = list(self._pending)
        seen = set(todo)
        while todo:
            edges = self._edges(todo.pop())
            if edges is None or len(self._states) > MAX_NEW_STATES:
                return None
            new = dict.fromkeys(to for _, to in edges if to not in seen and allowed >> self._mark(to) & 1)
            seen.update(new)
            todo += new
        return self._found

    def _mark(self, node: int) -> int:
        return self._graph.marks[node] if node < self._size else self._found.marks[node - self._size]

    def _edges(self, node: int) -> EdgeList | None:
        """Return the edges of a node, none of which leaves the bounds, or None if the target of one is unknown."""
        is_new = node >= self._size
        own = [] if is_new else self._beyond.edges(node)
        edges = [(step, to) for step, to in own if to != PRUNED and not self._graph.marks[to] & OUTSIDE]
        if len(edges) == len(own) and not (is_new or self._unblocks):
            return edges
        successors = self._beyond.successors(self._states[node - self._size] if is_new else self._beyond.state(node))
        inside = {step for step, _ in edges}
        steps = [step for step, _ in own]
        if is_new or self._unblocks:
            steps += successors
        for step in dict.fromkeys(steps):
            if step not in inside:
                if (target := successors.get(step)) is None:
                    return None
                edges += [(step, to) for to in self._stand_ins(target)]
        self._found.edges[node] = edges
        return edges

    def _stand_ins(self, state: State) -> list[int]:
        """Return the pending nodes most like a state. Keeping the goal's fields preserves progress towards it."""
        mark = GOAL * self._beyond.satisfies(self._goal, state)
        for kept, counts_copies in product((self._read, frozenset[str]()), (True, False)):
            similar = self._beyond.similar(state, kept, counts_copies)
            if nodes := [node for node in similar if node in self._pending and self._graph.marks[node] & GOAL == mark]:
                return nodes[:: -(-len(nodes) // MAX_SIMILAR)]
        node = self._nodes.setdefault((self._beyond.outline(state), mark), self._size + len(self._states))
        if node == self._size + len(self._states):
            self._states.append(state)
            self._found.marks.append(mark)
        return [node]


def _widen(system: System, names: Collection[str], yielding: Collection[str]) -> System:
    """Return the system with these parameters raised as far as the model allows, and with no network capacity."""
    protocol = system.protocol
    sizes = [protocol.parameters[cluster] for cluster in system.shape.classes]
    # A round-robin ballot needs one more for each process. A derived bound follows its source, if that is raised.
    most = max([3, *sizes])
    own = without_derived(type(protocol), protocol.parameters)
    for group in ([name for name in names if name in own], *([name] for name in sorted(names))):
        lower = [name for name in group if protocol.parameters[name] == system.protocol.parameters[name]]
        protocol = _raised(protocol, lower, (most, 2, 1), yielding, system.without)
    network = type(protocol).network
    if isinstance(network, Bag | Fifo) and network.capacity is not None:
        protocol = as_instance_of(type(protocol).with_network(replace(network, capacity=None)), protocol)
    return System(protocol, system.without)


def _raised(
    protocol: Protocol,
    names: Collection[str],
    increases: Iterable[int],
    yielding: Collection[str],
    without: Iterable[str],
) -> Protocol:
    if not names:
        return protocol
    for by in increases:
        raised = try_parameters(protocol, {name: protocol.parameters[name] + by for name in names}, yielding)
        if raised is None:
            continue
        with suppress(ModelError):  # too many arguments to enumerate; `unraised` lists what stays
            return System(raised, without).protocol
    return protocol
