"""Well-formedness check for states that need not be reachable."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ...checker.semantics import Domain, Envelope, OutOfDomainError, State, System
from ..display.model_values import show
from ..errors import TraceError
from ..stored.states import decode_state, encode_state, get_process_fields


def find_state_defect(system: System, state: State) -> str:
    """Describe why a state is invalid for the model, or return "" if it is valid.

    The check covers field and message domains, network capacity and fault budgets, but not reachability.
    """
    defect = next(_check_domains(system, state), "")
    if defect:
        return defect
    try:
        # A state that survives the round trip is in canonical form.
        again = decode_state(system, encode_state(system, state), "")
    except TraceError as error:
        return f"{error.at.removeprefix('/')}: {error.problem}"
    return "" if again == state else "its network or sent-message history is not in canonical form"


def _check_domains(system: System, state: State) -> Iterator[str]:
    for field, value in zip(system.shape.fields, state.shared, strict=True):
        yield from _check_value(field.name, field.domain, value)
    for ref, values in zip(system.refs, state.processes, strict=True):
        for field, value in zip(get_process_fields(system, ref), values, strict=True):
            yield from _check_value(f"{ref!r}.{field.name}", field.domain, value)
    for envelope in (*system.network_semantics.contents(state.network), *sorted(state.sent, key=repr)):
        yield from _check_message(system, envelope)


def _check_message(system: System, envelope: Envelope) -> Iterator[str]:
    for end in (envelope.source, envelope.target):
        if end not in system.refs:
            yield f"there is no process {end!r}"
            return
    domain = system.shape.shapes[envelope.target.cluster].accepts.get(type(envelope.message))
    if domain is None:
        yield f"{envelope.target!r} receives no {type(envelope.message).__name__}"
    else:
        yield from _check_value("a message", domain, envelope.message)


def _check_value(what: str, domain: Domain, value: Any) -> Iterator[str]:
    try:
        bound = domain.check(value)
    except OutOfDomainError as error:
        yield f"{what} is {show(value)}: {show(error.value)} is not {error.domain}"
    else:
        if bound is not None:
            yield f"{what} is {show(value)}, beyond the bound {bound}"
