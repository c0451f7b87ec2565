"""Find the premises that a change narrows: initial states, faults and limits."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import fields
from itertools import product
from typing import Any

from ....models.language.faults import Byzantine, Fault
from ....models.language.records import is_signed
from ....traces.display.encoded_values import format_encoded_step
from ....traces.display.model_values import format_bounds, pluralise
from ....traces.stored.states import encode_state
from ....traces.stored.steps import encode_step
from ...definitions.compiled import owners_of
from ...definitions.parts import NO_RENAMES, Renames, rename
from ...semantics import Outcome, State, Step, System
from ...semantics.instance import Instance
from .encoding import Encoder, describe_fields
from .faults import list_lost_faults
from .limits import list_changed_kinds, list_lower_bounds, list_narrower_limits, list_narrower_network
from .pair import Pair
from .side import Side
from .weakening import Weakening

Finder = Callable[[Instance, Instance, Renames], dict[object, str]]


def list_narrower_premises(pair: Pair) -> Iterator[Weakening]:
    """Yield the bounds, faults and limits that only the base has."""
    yield from list_lower_bounds(pair)
    yield from list_changed_kinds(pair)
    yield from list_narrower_network(pair)
    declared = [_describe_fault(fault) for fault in pair.candidate.instance.faults]
    yield from (Weakening(text, declared) for text in _find_at_both_bounds(pair, list_lost_faults))
    yield from map(Weakening, _list_lost_forgeries(pair))
    yield from map(Weakening, _find_at_both_bounds(pair, list_narrower_limits))


def _list_lost_forgeries(pair: Pair) -> Iterator[str]:
    """Yield the messages that a Byzantine process can no longer forge."""
    old, new, renames = pair.base.instance.shape, pair.candidate.instance.shape, pair.renames
    if not any(isinstance(fault, Byzantine) for fault in pair.base.instance.faults):
        return
    unsigned = {rename(renames, "class", each.cls.__name__) for each in old.resolver.records if not is_signed(each.cls)}
    for name in sorted(unsigned & {record.cls.__name__ for record in new.resolver.records if is_signed(record.cls)}):
        yield f"{name} is now signed, so it can no longer be forged"
    now = dict(_list_forgers(pair.candidate, NO_RENAMES))
    for (cluster, message), forgers in _list_forgers(pair.base, renames):
        if lost := sorted(forgers - now.get((cluster, message), forgers)):
            yield f"{' and '.join(lost)} can no longer forge {message} for {cluster}"


def _list_forgers(side: Side, renames: Renames) -> Iterator[tuple[tuple[str, str], set[str]]]:
    """Yield each cluster and class of message with the clusters whose faulty members can send it there."""
    if (program := side.definitions.program) is None:
        return
    for process in program.processes:
        for cluster, handler in product(owners_of(program, process.type), process.handlers):
            key = rename(renames, "parameter", cluster), rename(renames, "class", handler.message.cls.__name__)
            yield key, {rename(renames, "parameter", forger) for forger in handler.forgers}


def _describe_fault(fault: Fault) -> list[object]:
    """Return the settings of a fault, without the names of modules."""
    settings = [getattr(fault, field.name) for field in fields(fault)]
    return [fault.title, *(getattr(setting, "__name__", setting) for setting in settings)]


def _find_at_both_bounds(pair: Pair, find: Finder) -> list[str]:
    """Return what is narrower at the compared bounds, and what only at higher ones, as when a literal replaces one."""
    found = find(pair.base.instance, pair.candidate.instance, pair.renames)
    compared = pair.base.instance.protocol.parameters
    higher = {name: value for name, value in pair.raised[0].protocol.parameters.items() if value != compared[name]}
    later = find(*pair.raised, pair.renames)
    return [*found.values(), *(f"{later[key]}, with {format_bounds(higher)}" for key in later if key not in found)]


def list_lost_initial_states(pair: Pair) -> Iterator[Weakening]:
    """Yield the initial states that only the base has at the compared bounds."""
    base, candidate, renames = pair.base.system, pair.candidate.system, pair.renames
    if base is None or candidate is None:
        return
    old = _encode_initial_states(base, Encoder(base, candidate, renames, {}))
    new = _encode_initial_states(candidate, Encoder(candidate, base, {}, renames))
    lost = [start for values, starts in old.items() for start in starts[len(new.get(values, ())) :]]
    if not lost:
        return
    old_count = sum(map(len, old.values()))
    steps = [format_encoded_step(encode_step(base, step)) for step, _ in lost]
    details = steps[0], *describe_fields(base, lost[0][1])
    text = f"only the base has {pluralise(len(lost), 'initial state')} of its {old_count:,}"
    states = [encode_state(candidate, state) for starts in new.values() for _, state in starts]
    content = steps, [state["processes"] for state in states], *(state["shared"] for state in states if state["shared"])
    yield Weakening(text, content, details)


def _encode_initial_states(system: System, encoder: Encoder) -> dict[Any, list[tuple[Step, State]]]:
    """Group the initial states by the fields that both versions have. Byzantine processes are compared as faults."""
    states: dict[Any, dict[Any, tuple[Step, State]]] = {}
    for step, tried in system.attempts(None):
        if isinstance(tried, Outcome):
            own = tried.state.shared, tried.state.processes
            states.setdefault(encoder.fields(tried.state), {}).setdefault(own, (step, tried.state))
    return {values: list(starts.values()) for values, starts in states.items()}
