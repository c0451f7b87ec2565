"""The search that supplies start states, when a stuck one on the unbounded network needs a duplicate.

Such a state decides nothing. Another run may reach it without the duplicate, and another stuck state may lie behind it.
"""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import replace
from typing import NamedTuple

from ....models.language import Bag
from ....models.language.arithmetic import evaluate_bound
from ....traces import Trace
from ....traces.replaying.network_usage import find_repeats
from ...core import Options, SearchResult
from ...semantics import State
from ..exhaustive import Engine, explore
from ..network_levels import CHEAP_SEARCH
from ..problem import CompiledProblem
from ..unbounded_network import Explore, SpuriousTrace, with_room
from .detector import StuckDetector

MAX_DOUBLINGS = 3
"""The times that the capacity doubles while it prunes a step, and the search stays cheap."""

MAX_PASSED_OVER = 8
"""The times that the search of the unbounded network starts again, to pass over another kind of state."""


class Explored(NamedTuple):
    """The result of a search, and the start states that it checked."""

    result: SearchResult
    states: int
    capacity: int | None = None
    """The messages in flight, if it had to leave the unbounded network and more would add states."""
    unrefuted: Trace | None = None
    """A trace on the unbounded network, if no search of the protocol's own network finished."""


def explore_start_states(
    first: Explore, engine: Engine, problem: CompiledProblem, options: Options, detector: StuckDetector
) -> Explored:
    """Search until the detector accepts a state that the protocol's own network allows.

    `first` searches the network that the goal allows, and raises `SpuriousTrace`.
    """
    try:
        return Explored(first(problem, options), detector.states)
    except SpuriousTrace as error:
        spurious = error
    if _stuck_state(spurious, detector) and detector.is_stuck_in_listing:
        # The sweep gathers messages on its way, so its path may need a duplicate where a shortest one does not.
        try:
            result = first(problem, replace(options, listing=None))
            if result.violations or result.interrupted:
                return Explored(result, detector.states)
        except SpuriousTrace as error:
            spurious = error
    stuck = _stuck_state(spurious, detector)
    explored = _search_own_network(engine, problem, options, detector, spurious)
    is_settled = explored.result.exhaustive and explored.capacity is None
    if is_settled or explored.result.violations or explored.result.interrupted:
        return explored
    return _search_past(first, problem, options, detector, spurious, stuck) or explored


def _stuck_state(spurious: SpuriousTrace, detector: StuckDetector) -> State | None:
    """Return the state at which a search has just ended, unless a step has failed."""
    return detector.stuck if spurious.trace.kind == "run" else None


def _search_own_network(
    engine: Engine, problem: CompiledProblem, options: Options, detector: StuckDetector, spurious: SpuriousTrace
) -> Explored:
    """Search with room for the spurious trace, and then with more."""
    roomy = with_room(problem, spurious.needs)
    result = explore(engine, roomy, options)
    if not result.exhaustive:
        return Explored(result, detector.states, unrefuted=None if result.violations else spurious.trace)
    best = Explored(result, detector.states, _limiting_capacity(roomy, result))
    cheap = replace(options, limits=replace(options.limits, generated=CHEAP_SEARCH))
    for _ in range(MAX_DOUBLINGS):
        if best.capacity is None or best.result.generated_states > CHEAP_SEARCH:
            break
        roomy = with_room(problem, 2 * best.capacity + 1)
        result = explore(engine, roomy, cheap)
        if result.violations or result.interrupted:
            return Explored(result, detector.states)
        if not result.exhaustive:
            break
        best = Explored(result, detector.states, _limiting_capacity(roomy, result))
    return best


def _limiting_capacity(problem: CompiledProblem, result: SearchResult) -> int | None:
    """Return the capacity of the network, if it pruned a step."""
    protocol = problem.problem.system.protocol
    network = type(protocol).network
    if not isinstance(network, Bag) or network.capacity is None:
        return None
    _, name = problem.problem.system.shape.resolver.bound(network.capacity)
    return evaluate_bound(str(network.capacity), protocol.parameters) if result.cut.get(name or "capacity") else None


def _search_past(
    first: Explore,
    problem: CompiledProblem,
    options: Options,
    detector: StuckDetector,
    spurious: SpuriousTrace,
    stuck: State | None,
) -> Explored | None:
    """Look for a real stuck state on the unbounded network, past the states in which a duplicate has done its harm."""
    system = problem.problem.system
    earlier = detector.passes_over
    passed: set[tuple[frozenset[str], Hashable]] = set()

    def describe(state: State, clusters: frozenset[str]) -> Hashable:
        return tuple(
            fields for ref, fields in zip(system.refs, state.processes, strict=True) if ref.cluster in clusters
        )

    def passes_over(state: State) -> bool:
        return any(describe(state, clusters) == fields for clusters, fields in passed) or earlier(state)

    detector.passes_over = passes_over
    try:
        for _ in range(MAX_PASSED_OVER):
            receivers = (spurious.trace.moments[number].step.process for number in find_repeats(spurious.trace))
            clusters = frozenset(receiver.cluster for receiver in receivers if receiver)
            if stuck is None or not clusters:  # a step has failed, which ends any search
                return None
            passed.add((clusters, describe(stuck, clusters)))
            try:
                result = first(problem, options)
            except SpuriousTrace as error:
                spurious = error
                stuck = _stuck_state(spurious, detector)
            else:
                return Explored(result, detector.states) if result.violations or result.interrupted else None
        return None
    finally:
        detector.passes_over = earlier
