"""Find the changes after which a pass says less: weaker properties, new assumptions and lower bounds."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from typing import Any

from ....models.language import Bag, Crash, Fifo, MessageSet
from ....models.language.arithmetic import evaluate_bound
from ....models.language.domains import Bound
from ... import ir
from ...ir.literal_bounds import fault_budget
from ...ir.roles import protocol_constants, symbol_classes
from .definitions import Definitions

_CLAIMS = ("property", "recovery goal", "assertion")
_PREMISES = ("assumption", "constraint")

_NETWORKS = (Fifo, Bag, MessageSet)
"""Each kind of network has the executions of those before it."""

Parameters = Mapping[str, Any]


def list_weaker_definitions(old: Definitions, new: Definitions) -> Iterator[str]:
    """Yield the claims that are gone or altered, and the premises that are new or altered. A rename is neither."""
    for kind, name, change, _ in new.changes_since(old):
        if kind in _CLAIMS and change == "removed":
            is_weaker = not old.has_equal_in(new, kind, name)
        elif kind in _PREMISES and change == "added":
            is_weaker = not new.has_equal_in(old, kind, name)
        else:
            is_weaker = change == "changed" and kind in (*_CLAIMS, *_PREMISES)
        if is_weaker:
            label = "method with assertions" if kind == "assertion" else kind
            yield f"{change} {label} {name}"


def list_lower_bounds(old: ir.Program, new: ir.Program, parameters: tuple[Parameters, Parameters]) -> Iterator[str]:
    """Yield the bounds that `new` lowers. Both versions have the same bounds in `parameters`."""
    before = _defaults(old) | _limits(old, parameters[0])
    now = _defaults(new) | _limits(new, parameters[1])
    for label, value in now.items():
        if value < before.get(label, value):
            earlier = "no limit" if before[label] == math.inf else before[label]
            yield f"lowered {label} from {earlier} to {value}"
    yield from _list_lost_faults(old, new, parameters)
    old_kind, new_kind = type(old.network), type(new.network)
    if _NETWORKS.index(new_kind) < _NETWORKS.index(old_kind):
        yield f"narrowed the network from {old_kind.__name__} to {new_kind.__name__}"
    elif getattr(old.network, "loses", False) and not getattr(new.network, "loses", True):
        yield "the network no longer loses messages"


def _defaults(program: ir.Program) -> dict[str, float]:
    constants = protocol_constants(program)
    defaults: dict[str, float] = {cluster.name: cluster.size for cluster in program.clusters}
    for parameter in program.parameters:
        if type(parameter.default) is int and parameter.name not in constants:
            defaults[parameter.name] = parameter.default
    return defaults


def _limits(program: ir.Program, parameters: Parameters) -> dict[str, float]:
    """Return the limits that the network and the types declare, which may be literals or expressions."""
    declared: dict[str, Bound | None] = {}
    for keyword in ("capacity", "copies", "duplicates"):
        if hasattr(program.network, keyword):
            declared[f"the {keyword} of the network"] = getattr(program.network, keyword)
    for cls in symbol_classes(program):
        declared[f"the size of {cls.__name__}"] = cls.size
    for name, type_ in _named_types(program):
        if isinstance(type_, ir.OptionalT):
            type_ = type_.item
        if isinstance(type_, ir.Int):
            declared[f"the range of {name}"] = type_.hi
        elif isinstance(type_, ir.SeqT):
            declared[f"the length of {name}"] = type_.most
    return {label: _evaluate(bound, parameters) for label, bound in declared.items()}


def _named_types(program: ir.Program) -> Iterator[tuple[str, ir.Type]]:
    """Yield the types of the fields, and of the arguments that a search chooses."""
    for field in program.shared:
        yield field.name, field.type
    choosing = [*program.initial, *program.actions]
    for process in program.processes:
        choosing += process.actions
        for field in process.fields:
            yield f"{process.name}.{field.name}", field.type
    for name in choosing:
        for argument in program.functions[name].parameters:
            yield f"{argument.name} in {name}", argument.type


def _list_lost_faults(old: ir.Program, new: ir.Program, parameters: tuple[Parameters, Parameters]) -> Iterator[str]:
    before, now = _fault_budgets(old, parameters[0]), _fault_budgets(new, parameters[1])
    clusters = {cluster.name for cluster in new.clusters}
    for (title, cluster), budget in before.items():
        if cluster not in clusters:
            continue
        if (title, cluster) not in now:
            yield f"removed the fault {title} of {cluster}"
        elif now[title, cluster] < budget:
            yield f"lowered the budget for {title} of {cluster} from {budget} to {now[title, cluster]}"
    old_conditions, new_conditions = (
        sum(isinstance(fault, Crash) and fault.when is not None for fault in program.faults) for program in (old, new)
    )
    if new_conditions > old_conditions and len(new.faults) <= len(old.faults):
        yield "added a condition to a fault"


def _fault_budgets(program: ir.Program, parameters: Parameters) -> dict[tuple[str, str], float]:
    """Return the budget for each kind of fault and each cluster that it can strike."""
    budgets: dict[tuple[str, str], float] = {}
    for fault in program.faults:
        for cluster in program.clusters:
            if issubclass(cluster.process.classes[0], getattr(fault, "of", object)):
                key = fault.title, cluster.name
                budgets[key] = budgets.get(key, 0) + _evaluate(fault_budget(fault)[1], parameters)
    return budgets


def _evaluate(bound: Bound | None, parameters: Parameters) -> float:
    return math.inf if bound is None else evaluate_bound(str(bound), parameters)
