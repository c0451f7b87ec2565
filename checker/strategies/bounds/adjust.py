"""Ways to change a protocol's bounds: one at a time, all at once, at random, or one at the cost of another.

    higher = adjust.increase(bounds, bounds.declared, "terms")

Each function returns parameters that the model accepts. If it rejects a change, for example by a `@fits` constraint,
the result is the input unchanged. So a caller compares the two to learn whether a bound has moved.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import partial, reduce
from random import Random

from ....models.language import ModelError
from ....models.language.excess import excess_of
from ....models.language.parameter_constraints import add_tied_bounds
from ....models.language.parameters import source_parameters, without_derived
from ....models.language.protocol import explicit_parameters
from ...core import Parameters
from ...parameters import ParameterRole
from .facts import Bounds


def increase(bounds: Bounds, current: Parameters, name: str) -> Parameters:
    """Return `current` with the next value of one parameter and of those tied to it, or else unchanged."""
    by = max(1, current[name] // 2) if bounds.roles[name] is ParameterRole.CAPACITY else 1
    raised = _set_one(bounds, current, name, current[name] + by)
    # a parameter constraint may allow only even or only odd lengths
    return raised if raised != current or bounds.is_size(name) else _set_one(bounds, current, name, current[name] + 2)


def _set_one(bounds: Bounds, current: Parameters, name: str, value: int) -> Parameters:
    if name in bounds.byzantine and value <= current[name]:
        return current
    if name in bounds.byzantine:
        return _with_room(
            bounds, current, bounds.byzantine[name].larger(current, bounds.raisable_for_constraints), name
        )
    if name in bounds.pinned:
        return current
    others = {name: value}
    if bounds.roles[name] is ParameterRole.CLUSTER:
        others |= _room_for(bounds, current, max(0, value - current[name]))
    return _raise_tied(bounds, current, others) if value > current[name] else update(bounds, current, others)


def _raise_tied(bounds: Bounds, current: Parameters, others: Parameters) -> Parameters:
    """Apply `others` as `update` does, but raise the bounds that a `@fits` method ties to them too."""
    if (updated := update(bounds, current, others)) != current:
        return updated
    return update(
        bounds, current, add_tied_bounds(type(bounds.protocol), current, others, bounds.raisable_for_constraints)
    )


def _room_for(bounds: Bounds, current: Parameters, added: int) -> Parameters:
    """Return the capacities for some more processes. A broadcast needs one more message for each."""
    return {name: current[name] + added for name in bounds.names_with_role(ParameterRole.CAPACITY)}


def _with_room(bounds: Bounds, current: Parameters, grown: Parameters, cluster: str) -> Parameters:
    room = _room_for(bounds, current, grown[cluster] - current[cluster])
    return _raise_tied(bounds, grown, {name: max(value, grown[name]) for name, value in room.items()})


def pad(bounds: Bounds, current: Parameters, cluster: str, size: int) -> Parameters:
    """Return `current` with more correct processes in a Byzantine cluster, and room for their messages."""
    return _with_room(bounds, current, _raise_tied(bounds, current, {cluster: size}), cluster)


def resize(bounds: Bounds, current: Parameters, clusters: Collection[str], size: int) -> Parameters:
    """Return `current` with each of the clusters at `size`, where the model allows it."""
    return reduce(lambda resized, name: _set_one(bounds, resized, name, size), clusters, current)


def with_sizes(bounds: Bounds, current: Parameters, sizes: Mapping[str, int]) -> Parameters:
    """Return `current` with these cluster sizes, each on its own or, if the model ties them together, at once."""
    resized = reduce(lambda so_far, name: _set_one(bounds, so_far, name, sizes[name]), sizes, current)
    if all(resized[name] == size for name, size in sizes.items()):
        return resized
    return _raise_tied(bounds, resized, sizes)


def update(bounds: Bounds, current: Parameters, others: Parameters) -> Parameters:
    """Apply `others` and recompute derived parameters. Return `current` if the result is invalid."""
    model = type(bounds.protocol)
    effective = {name: others[name] for name in others if name not in bounds.ignored_by_network}
    pinned = {name: bounds.declared[name] for name in bounds.pinned}
    try:
        updated = model(**{**without_derived(model, current), **effective, **pinned}).parameters
    except ModelError:
        return current
    return updated if all(_suits_constant(bounds, updated, name) for name in pinned) else current


def _suits_constant(bounds: Bounds, parameters: Parameters, pinned: str) -> bool:
    """Return whether the user's value of a derived constant is meant for these parameters too.

    A quorum of two is for three nodes. Four get it only if the model's own rule gives that value.
    """
    model = type(bounds.protocol)
    if bounds.roles.get(pinned) is not ParameterRole.RULE or pinned not in without_derived(model, parameters):
        return True
    return all(parameters[name] == bounds.declared[name] for name in source_parameters(model, [pinned]))


def _set_all(bounds: Bounds, value_of: Callable[[str], int]) -> Parameters:
    """Set each raisable parameter to `value_of(name)`, skipping invalid combinations."""
    return reduce(
        lambda current, name: _set_one(bounds, current, name, value_of(name)), bounds.raisable, bounds.declared
    )


def widenings(bounds: Bounds, random: Random) -> Iterator[Parameters]:
    """Yield an infinite sequence of wider bounds."""
    yield widen(bounds)
    if (even := widen_to_even(bounds)) != bounds.declared:
        yield even
    yield widen(bounds, by=2)
    while True:
        yield sample(bounds, random)


def widen(bounds: Bounds, by: int = 1) -> Parameters:
    """Raise all bounds at once. Clusters grow to at least three, so that a quorum can exclude a process."""
    widening: dict[ParameterRole, Callable[[int], int]] = {
        ParameterRole.FAULTS: lambda value: max(by, value),
        ParameterRole.SYMBOLS: lambda value: max(2, value),
        ParameterRole.BOUND: lambda value: value + by,
        ParameterRole.CAPACITY: lambda value: 3 * value,
        ParameterRole.CLUSTER: lambda value: max(3, value),
    }
    wider = _set_all(bounds, lambda name: widening[bounds.roles[name]](bounds.declared[name]))
    correct = [name for name in bounds.all_correct if bounds.byzantine[name].faulty(wider) <= 0]
    return reduce(partial(increase, bounds), correct, wider)


def extend(bounds: Bounds, names: Collection[str], by: int) -> Parameters:
    """Return the initial bounds with these raised together or, if the model forbids that, as far as it allows."""
    together = update(
        bounds, bounds.declared, {name: bounds.declared[name] + by for name in names if not bounds.is_size(name)}
    )
    return reduce(lambda current, name: _set_one(bounds, current, name, bounds.declared[name] + by), names, together)


def raise_to(bounds: Bounds, current: Parameters, least: Mapping[str, int]) -> Parameters:
    """Return `current` with at least these values, where the model allows them."""
    return set_to(bounds, current, {name: value for name, value in least.items() if value > current[name]})


def set_to(bounds: Bounds, current: Parameters, values: Mapping[str, int]) -> Parameters:
    """Return `current` with these bounds, as far as the model allows. Only ranges that are no index are lowered."""
    kept = {*_kept(bounds, values), *filter(bounds.is_index, values)}
    wanted = {name: max(value, bounds.declared[name]) if name in kept else value for name, value in values.items()}
    if (together := update(bounds, current, wanted)) != current:
        return together
    # a parameter constraint may allow one value only after another has changed
    return reduce(lambda so_far, name: _set_one(bounds, so_far, name, wanted[name]), (*wanted, *wanted), current)


def lowest(bounds: Bounds, rounds: int) -> Parameters:
    """Return the initial bounds with at most that round number, and lengths and budgets of at most 1."""
    lower = _lower(bounds, bounds.declared, [*bounds.raisable_lengths, *bounds.budgets], 1)
    return lower if bounds.rounds is None else _lower(bounds, lower, [bounds.rounds], rounds)


def without_faults(bounds: Bounds, current: Parameters) -> Parameters:
    """Return `current` with no crashes, partitions or duplicates."""
    return _lower(bounds, current, bounds.names_with_role(ParameterRole.FAULTS), 0)


def _lower(bounds: Bounds, current: Parameters, names: Collection[str], most: int) -> Parameters:
    lowered = [name for name in names if current[name] > most and name not in _kept(bounds, names)]
    return reduce(lambda lower, name: _set_one(bounds, lower, name, most), lowered, current)


def _kept(bounds: Bounds, names: Collection[str]) -> Collection[str]:
    """Return the parameters that must not be lowered."""
    if not bounds.grows:  # a start state may need the initial bounds, just as it needs the initial processes
        return names
    # Less room beyond a limit would prune the very steps that the room is for.
    excesses = {excess for _, excess in excess_of(type(bounds.protocol)).parameters}
    # A lower value of any other parameter would be a design that the user did not write.
    return explicit_parameters(bounds.protocol) | excesses | (set(names) - bounds.only_pruning)


def add_capacity(bounds: Bounds, current: Parameters) -> Parameters:
    """Return `current` with enough room in the network for random walks."""
    capacities = bounds.names_with_role(ParameterRole.CAPACITY)
    return _raise_tied(bounds, current, {name: 3 * current[name] for name in capacities})


def widen_to_even(bounds: Bounds) -> Parameters:
    """Return wider bounds with even cluster sizes, which expose bugs that treat half as a majority."""
    widening: dict[ParameterRole, Callable[[int], int]] = {
        ParameterRole.FAULTS: lambda value: max(1, value),
        ParameterRole.CAPACITY: lambda value: 2 * value,
        ParameterRole.CLUSTER: lambda value: value + value % 2,
    }
    return _set_all(bounds, lambda name: widening.get(bounds.roles[name], int)(bounds.declared[name]))


def sample(bounds: Bounds, random: Random) -> Parameters:
    """Return random bounds at or slightly above the initial ones.

    Runs that omit different features find more bugs than uniform runs (Groce et al., "Swarm Testing", 2012).
    """
    samplers: dict[ParameterRole, Callable[[int], int]] = {
        ParameterRole.FAULTS: lambda value: random.choice((value, max(1, value), value + 1)),
        ParameterRole.SYMBOLS: lambda value: random.choice((value, max(2, value))),
        ParameterRole.BOUND: lambda value: value + random.choice((0, 0, 1, 1, 2)),
        ParameterRole.CAPACITY: lambda value: value * random.choice((1, 2, 3, 4)),
        ParameterRole.CLUSTER: lambda value: (
            random.choice((value, 3)) if value < 3 else value + random.choice((0, 0, 0, 1))
        ),
    }
    return _set_all(bounds, lambda name: samplers[bounds.roles[name]](bounds.declared[name]))
