"""Turn a row of the table into the parameters of a model.

The role of a bound comes from the model's code, never from its name:

    voters    a group of which a step computes a majority, as by `is_quorum` or `2 * votes > n`
    rounds    the bound of the counter that steps most often put in order, other than a position in a sequence
    items     the bound of a sequence that is not a history variable
    budgets   the bounds of shared fields and history variables that only count events
    messages  the limits of the network, or of the messages in shared fields
    actors    the numbers of processes, or of the members that act in their place

A bound with several roles gets the highest of their values.

What is recognised in the source only narrows a column to the bounds that matter most. If no step computes a majority,
every cluster counts as voters. If no step compares round numbers, every counter counts as the rounds.

For Raft, a row with voters `"3+"`, rounds `3` and items `1` means at least three servers, `terms=3` and `entries=1`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from math import prod
from typing import NamedTuple

from ....models.language import Fifo, ModelError
from ....models.language.faults import forging_faults
from ....models.language.protocol import explicit_parameters
from ...codegen.layout.pack import Packing
from ...codegen.layout.state import StateLayout
from ...core import Parameters
from ...engines.native.running import SLOTS
from ...parameters import ParameterRole
from ...parameters.rounds import compared_literals
from ...semantics import System
from ...semantics.domains import MAX_VALUES
from ...semantics.shape import MethodShape, Shape
from ..bounds import adjust
from ..bounds.facts import Bounds

Level = int | str
"""A value: `3`, at least `"3+"`, at most `"3-"`, `"+1"` above the declared one, as declared `"."`, `HIGH` or `FIT`.

With a star, the level applies to one bound at a time, and the others in its column are at least 1.
"""

HIGH = "hi"
"""Fifteen, which fits four bits, or else well above every number that steps compute with."""

FIT = "fit"
"""As many events as the rounds and items of the row need."""

MAX_OVERTAKEN = 64
"""The highest number that a counter is raised above. A walk would need thousands of steps for more."""

MAX_CHOICES = 8192
MAX_CHOICE_RATIO = 16
"""The arguments and forged messages that raised bounds may have: this many, or this multiple of the declared ones.

A fork in HotStuff takes nine views. If a block is the set of its ancestors' views, those have 6,144.
"""

MAX_WORDS = 48
"""The size of a state above which long walks use shorter sequences, to fit more states in their archive."""

ROUNDS_PER_ITEM = 3
"""The rounds that such walks keep for each item, if the bound on rounds is also the length of a list."""


class BoundTemplate(NamedTuple):
    """A level for each kind of bound, which fits any model.

    `others` are the clusters that do not vote, and `ranges` the ranges that have no other column.
    """

    voters: Level = "."
    others: Level = "."
    rounds: Level = "."
    items: Level = "."
    events: Level = "."
    ranges: Level = "."
    faults: Level = "."
    symbols: Level = "."


def _columns(bounds: Bounds, template: BoundTemplate) -> Iterator[tuple[str, Level]]:
    """Yield each bound with the level of its column. A bound with several roles is in several, and the highest wins."""
    clusters = [name for name in bounds.clusters if name not in bounds.byzantine]
    voters = [name for name in bounds.clusters if name in (*bounds.majorities, *bounds.byzantine)] or clusters
    yield from ((name, template.voters if name in voters else template.others) for name in clusters)
    faults = bounds.names_with_role(ParameterRole.FAULTS)
    symbols = bounds.names_with_role(ParameterRole.SYMBOLS)
    columns = bounds.round_counters, bounds.items, bounds.budgets, bounds.other_ranges, faults, symbols
    for names, level in zip(columns, template[2:], strict=True):
        yield from ((name, level) for name in names)


def list_starred(bounds: Bounds, template: BoundTemplate) -> list[str]:
    """Return the bounds that a row raises one at a time, or one empty name if it has no star."""
    if not any(str(level).endswith("*") for level in template):
        return [""]
    return list(dict.fromkeys(name for name, level in _columns(bounds, template) if str(level).endswith("*")))


def high_value(bounds: Bounds) -> int:
    """Return the value of `HIGH`."""
    numbers = [bounds.declared[name] for name in (*bounds.thresholds, *bounds.computed)]
    numbers += compared_literals(bounds.program)
    return max([15, *(number + 6 for number in numbers if number <= MAX_OVERTAKEN)])


def _value(bounds: Bounds, name: str, level: Level, starred: str) -> int:
    declared: int = bounds.declared[name]
    if isinstance(level, int):
        return level
    if level.endswith("*"):
        level = level.removesuffix("*") if name == starred else "1+"
    if level == HIGH:
        return max(high_value(bounds), declared + 6)
    if level.startswith("+"):  # a range of 0 allows nothing, so it counts as 1
        return max(declared, int(bounds.roles[name] is ParameterRole.BOUND)) + int(level)
    if level.endswith("+"):
        return max(declared, int(level[:-1]))
    if level.endswith("-"):
        return min(declared, int(level[:-1]))
    return declared


def _fit_events(bounds: Bounds, template: BoundTemplate) -> Iterator[tuple[str, int]]:
    """Yield the least budgets that let a run use up the rounds and items of a row.

    Each change of leader may need an event, such as a timeout. Sequences of one item need an item more than one process
    holds, so that two processes can differ. A budget of unknown purpose gets enough for both.
    """
    if not isinstance(template.items, int):
        return
    changes = max(1, int(str(template.rounds).removesuffix("+")) - 1)
    items = template.items if template.items > 1 else len(set(bounds.raisable_lengths) - {bounds.rounds}) + 1
    for name in bounds.budgets:
        least = 0 if isinstance(template.rounds, int) else bounds.declared[name]
        if name in bounds.item_counts:
            yield name, max(least, items)
        elif template.events == FIT:
            yield name, max(least, changes if bounds.item_counts else max(changes, items))


def _list_wanted(bounds: Bounds, template: BoundTemplate, starred: str) -> dict[str, int]:
    wanted: dict[str, int] = {}
    for name, level in _columns(bounds, template):
        wanted[name] = max(wanted.get(name, 0), _value(bounds, name, level, starred))
    wanted.update(_fit_events(bounds, template))
    return wanted


def catch_up(bounds: Bounds, grown: Parameters, template: BoundTemplate, starred: str = "") -> Parameters:
    """Raise the bounds of a row again after a Byzantine cluster has grown, since its size may have held them back."""
    wanted = _list_wanted(bounds, template, starred)
    for name in bounds.raisable_for_constraints:
        if (
            name in wanted and adjust.increase(bounds, bounds.declared, name) == bounds.declared
        ):  # no other row can raise it
            wanted[name] = max(wanted[name], bounds.declared[name] + 1)
    return _approach(bounds, grown, {name: value for name, value in wanted.items() if name not in bounds.clusters})


def resolve(bounds: Bounds, template: BoundTemplate, starred: str = "") -> Parameters:
    """Return the parameters of a row, as far as the model and the user allow them."""
    wanted = _list_wanted(bounds, template, starred)
    sizes = {}
    explicit = explicit_parameters(bounds.protocol)
    for name in bounds.clusters:
        declared = bounds.declared[name]
        size = wanted.pop(name, declared)
        if name in explicit:
            size = min(max(size, declared), declared + 1)
        elif name not in bounds.majorities and (template.others != 1 or not bounds.resizable):
            size = max(size, declared)  # only a majority shows that a model is meant for fewer processes
        sizes[name] = size
    parameters = _approach(bounds, adjust.with_sizes(bounds, bounds.declared, sizes), sizes)
    return _approach(bounds, adjust.set_to(bounds, parameters, wanted), wanted)


def _approach(bounds: Bounds, current: Parameters, wanted: Mapping[str, int]) -> Parameters:
    """Raise each bound whose wanted value the model rejects to the highest one that it accepts."""
    for name, highest in wanted.items():
        for value in range(highest, current[name], -1):
            if (raised := adjust.resize(bounds, current, [name], value)) != current:
                current = raised
                break
    return current


def with_room(bounds: Bounds, parameters: Parameters, messages: int) -> Parameters:
    """Return the parameters with the capacity that walks need, which is `messages` for each actor unless queued."""
    groups = {*(cluster.name for cluster in bounds.program.clusters), *bounds.members}
    actors = sum(parameters[name] for name in groups)
    least = 0 if isinstance(bounds.program.network, Fifo) else messages * actors
    room = {}
    for name in bounds.capacities:
        room[name] = max(least, parameters[name] + 2 * bounds.declared[name])
    return _approach(bounds, parameters, room)


def is_costly(bounds: Bounds, parameters: Parameters) -> bool:
    """Return whether a step has too many choices at these bounds. Listing them could take minutes and gigabytes."""
    choices = _count_choices(bounds, parameters)
    return choices > MAX_CHOICES and choices > MAX_CHOICE_RATIO * _count_choices(bounds, bounds.declared)


def lower_until_cheap(bounds: Bounds, parameters: Parameters) -> Parameters:
    """Halve the raise of the bound that costs the most choices, until a step is cheap. Clusters go last."""
    while is_costly(bounds, parameters):
        candidates = []
        for name in bounds.raisable:
            excess = parameters[name] - bounds.declared[name]
            if excess <= 0:
                continue
            lower = adjust.update(bounds, parameters, {name: bounds.declared[name] + excess // 2})
            if lower != parameters:
                candidates.append(((name in bounds.clusters, _count_choices(bounds, lower), -excess), lower))
        if not candidates:
            return bounds.declared
        current = _count_choices(bounds, parameters)
        helpful = [(rank, lower) for rank, lower in candidates if rank[1] < current]
        _, parameters = min(helpful or candidates, key=lambda candidate: candidate[0])
    return parameters


def raise_while_cheap(bounds: Bounds, parameters: Parameters, wanted: Parameters, names: Iterable[str]) -> Parameters:
    """Raise some bounds towards their `wanted` values, by one at a time, while no step has too many choices."""
    for name in names:
        while parameters[name] < wanted[name]:
            higher = adjust.increase(bounds, parameters, name)
            if higher == parameters or is_costly(bounds, higher):
                break
            parameters = higher
    return parameters


def shorten_until_small(bounds: Bounds, parameters: Parameters, most_words: float) -> Parameters:
    """Shorten the raised sequences until the native engine has a layout, and a small one if two items allow that."""
    for length in (MAX_OVERTAKEN * 2, 8, 5, 3, 2, 1):
        lengths = {}
        for name in bounds.raisable_lengths:
            most = ROUNDS_PER_ITEM * length if name == bounds.rounds else length
            lengths[name] = min(parameters[name], max(most, bounds.declared[name]))
        parameters = adjust.update(bounds, parameters, lengths)
        if not lengths:
            break
        words = count_words(bounds, parameters)
        if words is not None and (words <= most_words or length <= 2):
            break
    return parameters


def count_words(bounds: Bounds, parameters: Parameters) -> int | None:
    """Return the size of a state in the native engine, or None if that has no layout for these bounds."""
    try:
        system = System(type(bounds.protocol)(**parameters))
        return Packing(StateLayout(system, bounds.program, SLOTS)).words
    except ModelError:
        return None


def _count_choices(bounds: Bounds, parameters: Parameters) -> int:
    """Count the arguments of all steps and initial states, and the forged messages, without listing any."""
    try:
        shape = Shape(type(bounds.protocol)(**parameters))
    except ModelError as error:  # the run reports any other
        return MAX_VALUES if error.code == "input-limit" else 0
    signatures = [method.tried for method in (*shape.actions, *shape.initials)]
    forged = 0
    for process in shape.shapes.values():
        signatures += [MethodShape("", process.restart_parameters).tried, *(action.tried for action in process.actions)]
        if forging_faults(bounds.program.faults):
            forged += sum(handler.message.cardinality for handler in process.handlers.values())
    return forged + sum(prod(argument.cardinality for argument in signature.items) for signature in signatures)
