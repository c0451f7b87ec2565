"""Command-line arguments rendered from a request, so that a printed command asks the same question."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from ....models.language import Bag, Fifo
from ....models.language.never import NEVER_PREFIX
from ....models.language.parameters import format_parameter_value, without_derived
from ...core import ANY, SearchResult
from ...loading.parameters import defaults
from ...semantics.retransmissions import declared_retransmissions
from ...strategies.bounds.retransmission_bound import can_flood
from ..requests.options import Memory
from ..requests.request import OPTIONS, CheckRequest
from .plan import Plan, message_parameters, names_message_bounds

LONGER_SECONDS = 60.0

TOO_LARGE_SECONDS = 900.0
"""The time to suggest for bounds that a default check could not finish, perhaps even with its extended budget."""


class Commands(NamedTuple):
    """The `follow_up` and `passing` arguments of a `Result`."""

    follow_up: tuple[str, ...] = ()
    passing: tuple[str, ...] = ()


NO_COMMANDS = Commands()


def option_values(request: CheckRequest, field: str) -> list[str]:
    """Return a field's values in command-line syntax; none if it has its default."""
    value = getattr(request, field)
    if value == getattr(CheckRequest, field):
        return []
    if isinstance(OPTIONS[field].value, Memory):
        return [f"{value >> 20}M" if value % 2**20 == 0 else f"{value / 1024}K"]
    if isinstance(value, float):
        return [f"{value:f}".rstrip("0").rstrip(".")]
    return list(value) if isinstance(value, tuple) else [format_parameter_value(value)]


def to_arguments(request: CheckRequest, parameters: Mapping[str, object]) -> Iterator[str]:
    """Yield the arguments of `quorate check` that follow the model, except `--from`."""
    if request.waive_rules:  # it stands for all the names
        request = replace(request, waive=())
    for name, value in parameters.items():
        yield from ("-p", f"{name}={format_parameter_value(value)}")
    for field, option in OPTIONS.items():
        for text in option_values(request, field):
            yield option.flag
            if getattr(request, field) is not True:  # a flag has no value
                yield text


def suggest_commands(plan: Plan, request: CheckRequest, result: SearchResult) -> Commands:
    """Return the commands after a search for safety violations. `request` is that of its phase."""
    follow_up = _repeating_arguments(plan, request, result)
    if follow_up is None:
        follow_up = follow_up_arguments(plan, result)
    return Commands(follow_up, _passing_arguments(plan, result))


def follow_up_arguments(plan: Plan, result: SearchResult) -> tuple[str, ...]:
    """Return the arguments that reproduce a result's violations at fixed bounds, or else search for longer."""
    if plan.main.scale is not None and any(violation.found is None for violation in result.violations):
        return _resuming_arguments(plan, result)
    if result.violations:
        return _reproducing_arguments(plan, result)
    return _longer_arguments(plan, result)


def _resuming_arguments(plan: Plan, result: SearchResult) -> tuple[str, ...]:
    """Return the arguments that get the trace of a search which needs its disk, its cluster or its checkpoint."""
    given = plan.request
    request = replace(given, time_limit=None, resume=bool(given.checkpoint), exactly=given.exactly or given.preset)
    if not given.disk:  # with one, that limit only says when to spill
        request = replace(request, memory_limit=None)
    return tuple(to_arguments(request, _parameters(plan, replace(result, parameters=plan.protocol.parameters))))


def _longer_arguments(plan: Plan, result: SearchResult) -> tuple[str, ...]:
    given = plan.request
    # Naming a message bound would switch the unbounded network off.
    unnamed = set(message_parameters(plan.protocol)) - given.explicit
    parameters = {name: value for name, value in _parameters(plan, result).items() if name not in unnamed}
    seconds = max(LONGER_SECONDS, 4 * (given.seconds or 0))
    if result.coverage and result.coverage.seen is None and not (given.seconds or result.interrupted):
        seconds = TOO_LARGE_SECONDS
    if result.elapsed_seconds > seconds:
        seconds = 2 * 60.0 * math.ceil(result.elapsed_seconds / 60)
    request = replace(_same_question(given, result.without), seconds=seconds, no_recovery=given.no_recovery)
    return tuple(to_arguments(request, parameters))


def _reproducing_arguments(plan: Plan, result: SearchResult) -> tuple[str, ...]:
    given = plan.request
    parameters = _parameters(plan, result)
    request = _same_question(given, result.without)
    messages = set(message_parameters(plan.protocol))
    violated = [violation.name for violation in result.violations]
    is_property = all(name in result.properties for name in violated) and not {"deadlock", "assertion"} & {*violated}
    if is_property:  # at these bounds another property could fail first
        names = tuple(name for name in violated if not name.startswith(NEVER_PREFIX))
        never = given.never if len(names) < len(violated) else None
        request = replace(request, properties=names or None, waive=(), waive_rules=False, never=never, deadlock=False)
    if ANY in result.parameters.values():  # there is no trace to take the message bounds from
        parameters = parameters or {name: value for name, value in result.parameters.items() if name not in messages}
    elif exceeds_capacity(plan, result) or _floods_network(plan, result):  # only the unbounded network finds it again
        parameters = {name: value for name, value in parameters.items() if name not in messages}
    elif not parameters or (messages and messages.isdisjoint(parameters)):
        request = replace(request, exactly=True)
    request = replace(request, symmetry=bool(result.symmetry), keep_going=len(violated) > 1)
    return tuple(to_arguments(request, parameters))


def _repeating_arguments(plan: Plan, request: CheckRequest, result: SearchResult) -> tuple[str, ...] | None:
    """Return the arguments that repeat the whole check, if its walks found a violation that no search has confirmed.

    A search at those bounds may never get that deep, while the same seed takes the same walks.
    """
    is_walked = result.coverage is not None and result.coverage.is_found_by_walks
    if not is_walked or request.walks or request.expected or all(found.shortest for found in result.violations):
        return None
    parameters = _parameters(plan, replace(result, parameters=plan.protocol.parameters))
    seconds = request.seconds
    if parameters.keys() - request.pinned and seconds is None:  # -p alone would pin them
        seconds = LONGER_SECONDS
    same = _same_question(request, request.without)
    same = replace(same, seconds=seconds, keep_going=request.keep_going, cluster=request.cluster)
    return *to_arguments(same, parameters), OPTIONS["seed"].flag, str(request.seed)


def _passing_arguments(plan: Plan, result: SearchResult) -> tuple[str, ...]:
    """Return the arguments for the lower bounds that a check exhausted, if the declared ones were too large."""
    lower = result.coverage.passes_with if result.coverage else None
    if lower is None or result.violations:
        return ()
    request = _same_question(plan.request, result.without)
    if result.bounded and ANY not in lower.values():
        request = replace(request, exactly=True, symmetry=True)
    return tuple(to_arguments(request, _parameters(plan, replace(result, parameters=lower))))


def _same_question(given: CheckRequest, without: tuple[str, ...]) -> CheckRequest:
    return CheckRequest(
        properties=given.properties,
        waive=given.waive,
        waive_rules=given.waive_rules,
        never=given.never,
        without=without or given.without,  # a run may have avoided a step that fails at its bounds
        deadlock=given.deadlock,
    )


def exceeds_capacity(plan: Plan, result: SearchResult) -> bool:
    """Return whether a counterexample has more messages in flight than any parameter of the model could allow."""
    own = type(plan.protocol).network
    networks = (type(violation.found.system.protocol).network for violation in result.violations if violation.found)
    return isinstance(own, Bag | Fifo) and own.capacity is not None and any(network != own for network in networks)


def _floods_network(plan: Plan, result: SearchResult) -> bool:
    """Return whether a counterexample retransmits without the bound that a search of its own network would add."""
    if names_message_bounds(plan.protocol, plan.request):
        return False
    for violation in result.violations:
        trace = violation.found
        if trace is not None and can_flood(trace.system):
            titles = declared_retransmissions(type(trace.system.protocol))
            if any(moment.step.title in titles for moment in trace.moments):
                return True
    return False


def _parameters(plan: Plan, result: SearchResult) -> dict[str, object]:
    """Return the result's parameters that the name of the model alone would not give."""
    model = type(plan.protocol)
    given = plan.protocol.parameters
    values = {name: value for name, value in result.parameters.items() if value is not ANY}
    free = without_derived(model, {**given, **values})
    usual = defaults(model)
    return {
        name: value
        for name, value in values.items()
        if name in plan.request.explicit or (name in free and not value == usual[name] == given[name])
    }
