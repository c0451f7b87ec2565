"""Compare the limits that two versions declare. A search shows a lower one only where it gets that far."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import NamedTuple

from ....models.language import Bag, Byzantine, Fifo, MessageSet
from ....models.language.limits import declared_bounds
from ....models.language.parameters import dependent_parameters
from ....models.language.recovery import recovery_goals
from ... import ir
from ...definitions.declarations import list_choices, list_fields, walk_domain
from ...definitions.parts import Renames, make_name, rename
from ...ir.type_bounds import parameters_read
from ...parameters import ParameterKind
from ...semantics import domains as d
from ...semantics.instance import Instance
from ...semantics.shape import Shape
from ...semantics.timers.timing import declared_only
from ...strategies.bounds.facts import Bounds
from .pair import Pair
from .side import Side
from .weakening import Weakening

_NETWORKS = (Fifo, Bag, MessageSet)
"""Each kind of network has the executions of those before it."""

START = "the start of the range"
KEYS = "the number of keys"
"""The limits that narrow a model by rising. Code that counts the items of a total map, or tests all, sees a new key."""


class Limit(NamedTuple):
    """A limit of one part of the type of a named thing. `number` counts the parts with the same `quantity`."""

    name: str
    quantity: str
    number: int


def list_lower_bounds(pair: Pair) -> Iterator[Weakening]:
    """Yield the parameters and clusters of which the candidate's check may cover less."""
    for name, before in pair.base.bounds.items():
        own = rename(pair.renames, "parameter", name)
        if (now := pair.candidate.bounds.get(own, before)) < before:
            yield Weakening(f"lowered {own} from {before} to {now}")
        elif name in pair.base.instance.shape.classes and own not in pair.candidate.instance.shape.classes:
            yield Weakening(f"removed the cluster {name}")
        elif now > before and pair.is_exact and _changes_behaviour(pair.candidate, own):
            yield Weakening(f"raised {own} from {before} to {now}, which code reads", is_certain=False)


def _changes_behaviour(side: Side, name: str) -> bool:
    """Return whether a higher value of a bound can take runs away, as that of a quorum which also sizes a field."""
    if (program := side.definitions.program) is None:
        return False
    protocol = side.version.protocol
    if parameters_read(program.functions.values()).isdisjoint(dependent_parameters(type(protocol), [name])):
        return False
    with side.version.imported.activate():
        return name not in protocol._clusters and name not in Bounds.of(program, protocol).only_pruning


def list_changed_kinds(pair: Pair) -> Iterator[Weakening]:
    """Yield the limits that the candidate's check treats as bounds, and the bounds that it no longer raises."""
    bounds = declared_bounds(type(pair.candidate.instance.protocol))
    for name, before in pair.base.kinds.items():
        own = rename(pair.renames, "parameter", name)
        if own not in pair.candidate.instance.protocol.parameters:
            continue
        now = pair.candidate.kinds.get(own)
        if before is ParameterKind.DECLARED_LIMIT and now is not before:
            yield Weakening(f"{own} is no longer a declared limit of the design")
        elif now is ParameterKind.DECLARED_LIMIT and name in pair.base.bounds:
            yield Weakening(f"{own} is now a declared limit, so higher values are no longer checked")
        elif now is not None and now < before and (before is ParameterKind.LIMIT or own in bounds):
            yield Weakening(f"turned {own} from a possible limit of the design into a bound of the search")


def list_narrower_limits(old: Instance, new: Instance, renames: Renames) -> dict[object, str]:
    """Describe each type, at any depth, and each limit of the network that allows less at equal bounds."""
    before, now = dict(_list_limits(old)), dict(_list_limits(new))
    narrower: dict[object, str] = {}
    for limit, (_, earlier) in before.items():
        own = limit._replace(name=renames.get(limit.name, limit.name))
        label, value = now.get(own, ("", earlier))
        shown = "no limit" if earlier == math.inf else earlier
        is_rising = limit.quantity in (START, KEYS)
        if is_rising and value > earlier:
            narrower[own] = f"raised {limit.quantity} of {label} from {shown} to {value}"
        elif not is_rising and value < earlier:
            narrower[own] = f"lowered {limit.quantity} of {label} from {shown} to {value}"
    return narrower


def list_narrower_network(pair: Pair) -> Iterator[Weakening]:
    """Yield a change to a kind of network that has fewer executions."""
    old, new = (type(side.instance.protocol).network for side in (pair.base, pair.candidate))
    if _NETWORKS.index(type(new)) < _NETWORKS.index(type(old)):
        yield Weakening(f"narrowed the network from {type(old).__name__} to {type(new).__name__}")
    elif type(new) is not type(old) and (obstacle := _explain_narrowing(pair, new)):
        yield Weakening(f"changed the network from {type(old).__name__} to {type(new).__name__}, {obstacle}", repr(new))
    elif getattr(old, "loses", False) and not getattr(new, "loses", True):
        yield Weakening("the network no longer loses messages")


def _explain_narrowing(pair: Pair, network: object) -> str:
    """Return the reason that a kind of network with more executions may not show those of the base, or ""."""
    if any(getattr(network, keyword, None) is not None for keyword in ("capacity", "copies")):
        return "whose limits count other things"
    program = pair.base.definitions.program
    has_liveness = recovery_goals(type(pair.base.instance.protocol)) or (program and program.temporal)
    if isinstance(network, MessageSet) and has_liveness:
        return "in which a repeated message can end a stall"
    nodes = ir.walk(*program.functions.values()) if program else ()
    return "in which other messages are under way" if any(isinstance(node, ir.UnderWay) for node in nodes) else ""


def _list_chosen_items(instance: Instance) -> set[str]:
    """Return the fields of the records that a search makes up: as the arguments of a step, or as forgeries."""
    records = list(instance.shape.resolver.records)
    if not any(isinstance(fault, Byzantine) for fault in instance.faults):
        domains = [domain for _, _, domain, is_chosen in list_domains(instance.shape) if is_chosen]
        for domain in domains:  # grows while it is read
            domains += domain.parts
        records = [domain for domain in domains if isinstance(domain, d.RecordDomain)]
    return {make_name("item", record.cls.__name__, name) for record in records for name in record.field_names}


def _list_limits(instance: Instance) -> Iterator[tuple[Limit, tuple[str, float]]]:
    network = type(instance.protocol).network
    for keyword in ("capacity", "copies", "duplicates"):
        if hasattr(network, keyword):
            bound = getattr(network, keyword)
            value = math.inf if bound is None else instance.shape.resolver.bound(bound)[0]
            yield Limit("network", f"the {keyword}", 0), ("the network", value)
    chosen_items = _list_chosen_items(instance)
    for name, label, domain, is_argument in list_domains(instance.shape):
        is_chosen = is_argument or name in chosen_items
        quantities: list[str] = []
        for part in walk_domain(domain):
            if isinstance(part, d.SymbolDomain):
                yield Limit(make_name("class", part.cls.__name__), "the size", 0), (part.cls.__name__, part.size)
            for quantity, value in _measure(part, is_chosen=is_chosen):
                yield Limit(name, quantity, quantities.count(quantity)), (label, value)
                quantities.append(quantity)
        if is_chosen:
            yield Limit(name, "the number of choices", 0), (label, _count_choices(domain))


def list_domains(shape: Shape) -> Iterator[tuple[str, str, d.Domain, bool]]:
    """Yield the name, label and domain of each field and argument, and whether a search chooses its value."""

    def qualify(cluster: str, name: str) -> str:
        return f"{shape.classes[cluster].__name__}.{name}" if cluster else name

    for cluster, field, _ in list_fields(shape):
        if declared_only({field.name: field}):
            yield make_name("field", cluster, field.name), qualify(cluster, field.name), field.domain, False
    for record in shape.resolver.records:
        for name, domain in zip(record.field_names, record.items, strict=True):
            yield make_name("item", record.cls.__name__, name), f"{record.cls.__name__}.{name}", domain, False
    for cluster, method in list_choices(shape):
        for argument in method.parameters:
            label = f"{argument.name} in {qualify(cluster, method.name)}"
            yield make_name("argument", cluster, method.name, argument.name), label, argument.domain, True


def _measure(domain: d.Domain, *, is_chosen: bool) -> Iterator[tuple[str, int]]:
    if isinstance(domain, d.IntDomain):
        yield "the range", domain.hi
        if is_chosen or domain.floor:  # a field that falls below a literal is an error, which no pass hides
            yield START, domain.lo
    elif isinstance(domain, d.SequenceDomain):
        yield "the length", domain.most
    elif isinstance(domain, d.MapDomain) and not isinstance(domain, d.DictDomain):
        yield KEYS, domain.index.cardinality


def _count_choices(domain: d.Domain) -> int:
    """Return the number of values, as if each range, length and class of symbols had one. Those are limits too."""
    if isinstance(domain, d.IntDomain | d.SymbolDomain):
        return 1
    if not domain.parts:
        return sum(1 for _ in domain.values())
    counts = [_count_choices(part) for part in domain.parts]
    if isinstance(domain, d.OptionalDomain | d.UnionDomain):
        return sum(counts) + isinstance(domain, d.OptionalDomain)
    return math.prod(counts)
