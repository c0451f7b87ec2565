"""Explanations of the actions, deliveries and faults that are disabled in a state."""

from __future__ import annotations

import itertools
import re
from collections.abc import Container, Iterable, Iterator, Mapping
from types import MappingProxyType
from typing import Any, NamedTuple

from ....models.language import Byzantine
from ....models.language.arithmetic import names_in
from ....traces import Reason
from ....traces.display.encoded_values import format_envelope
from ....traces.display.model_values import show
from ....traces.explanation.disabled import explain_disabled
from ....traces.replaying.matching import StepDisabled
from ....traces.stored.states import encode_envelope
from ....traces.stored.steps import get_step_parameters, make_message_step
from ...semantics import Envelope, Kind, State, Step, System
from ...semantics.domains import combinations
from ...semantics.shape import MethodShape
from .walks import WalkNavigator

MAX_ARGUMENT_SAMPLES = 24
"""Argument combinations examined per action. More rarely reveal another reason."""


NO_ARGUMENTS: Mapping[str, str] = MappingProxyType({})


class DisabledEntry(NamedTuple):
    """A disabled step (`what`), its process if any (`who`), the reason, and the guard's source location."""

    what: str
    who: str
    why: tuple[str, ...]
    place: str = ""


def list_disabled_steps(walks: WalkNavigator, state: State) -> list[dict[str, Any]]:
    """Return the disabled steps as JSON, grouped by reason.

    Each group has actions (`what`), processes (`who`), the guard with its values (`why`) and locations (`places`). The
    result is empty if the list of enabled steps was truncated, since an unlisted step may be enabled.
    """
    if not walks.lists_all(state):
        return []
    attempts = walks.attempts(state)
    enabled = {(step.process, step.name) for step, _ in attempts if step.kind is Kind.ACTION}
    deliverable = {step.envelope for step, _ in attempts if step.kind is Kind.RECEIVE}
    system = walks.system
    disabled = itertools.chain(
        (_explain_action(system, state, step) for step in _sample_disabled_actions(system, enabled)),
        (_explain_delivery(system, state, envelope) for envelope in _list_undeliverable(system, state, deliverable)),
        _explain_absent_messages(system, system.under_way(state).union(filter(None, deliverable))),
        _explain_faults(system, state, {step for step, _ in attempts}),
    )
    return _group_by_reason(disabled)


def _group_by_reason(found: Iterable[DisabledEntry]) -> list[dict[str, Any]]:
    by_action: dict[Any, dict[str, None]] = {}
    for entry in found:
        by_action.setdefault((entry.what, entry.why, entry.place), {})[entry.who] = None
    groups: dict[Any, dict[str, Any]] = {}
    for (what, why, place), who in by_action.items():
        new = {"what": [], "who": list(filter(None, who)), "why": list(why), "places": []}
        group = groups.setdefault((tuple(who), why), new)
        group["what"].append(what)
        if place and not place.startswith("<"):  # Generated code has no file to look at.
            group["places"].append(place)
    return list(groups.values())


def _sample_disabled_actions(system: System, enabled: set[tuple[Any, str]]) -> Iterator[list[Step]]:
    owners = [(None, system.shape.actions), *((ref, system.shape.shapes[ref.cluster].actions) for ref in system.refs)]
    for owner, methods in owners:
        yield from (_sample_steps(owner, method) for method in methods if (owner, method.name) not in enabled)


def _sample_steps(owner: Any, method: MethodShape) -> list[Step]:
    chosen = itertools.islice(combinations([p.domain for p in method.parameters]), MAX_ARGUMENT_SAMPLES)
    return [Step(Kind.ACTION, method.name, owner, arguments) for arguments in chosen]


def _explain_action(system: System, state: State, tries: list[Step]) -> DisabledEntry:
    """Explain the attempt that gets furthest through its guards, which is the most informative."""
    reasons = [(explain_disabled(system, state, step), step) for step in tries]
    reason, step = max(reasons, key=lambda blocked: _measure_progress(blocked[0]))
    given = {
        named.name: show(value) for named, value in zip(get_step_parameters(system, step), step.arguments, strict=True)
    }
    return _make_entry(step.name, repr(step.process) if step.process else "", reason, given)


def _measure_progress(reason: StepDisabled) -> tuple[int, int]:
    guard = reason.guard
    if guard is None or not guard.because:
        return (0, 0)
    return guard.line, guard.statement.find(guard.because[0].expression)


def _make_entry(what: str, who: str, reason: StepDisabled, given: Mapping[str, str] = NO_ARGUMENTS) -> DisabledEntry:
    guard = reason.guard
    if guard is None or not guard.because:
        return DisabledEntry(what, who, (reason.reason,))
    why = [line for part in guard.because for line in _format_requirement(part, given)]
    return DisabledEntry(what, who, tuple(why), f"{guard.file}:{guard.line}")


def _format_requirement(part: Reason, given: Mapping[str, str]) -> Iterator[str]:
    yield f"needs not ({part.expression})" if part.value else f"needs {part.expression}"
    mentioned = {name: value for name, value in given.items() if re.search(rf"\b{name}\b", part.expression)}
    yield from (f"  {name} = {value}" for name, value in {**mentioned, **dict(part.bindings)}.items())


def _list_undeliverable(system: System, state: State, deliverable: set[Envelope | None]) -> list[Envelope]:
    """Return the waiting messages, except those that can only be heard and those to a faulty process."""
    faulty, shapes = system.faulty(state), system.shape.shapes
    waiting = (envelope for envelope in system.under_way(state) - deliverable if envelope.target not in faulty)
    return sorted(
        (envelope for envelope in waiting if type(envelope.message) in shapes[envelope.target.cluster].handlers),
        key=system.key,
    )


def _explain_delivery(system: System, state: State, envelope: Envelope) -> DisabledEntry:
    reason = explain_disabled(system, state, make_message_step(system, Kind.RECEIVE, envelope))
    return _make_entry(f"receive {format_envelope(encode_envelope(system, envelope))}", "", reason)


def _explain_absent_messages(system: System, available: Iterable[Envelope]) -> Iterator[DisabledEntry]:
    handled = {kind for shape in system.shape.shapes.values() for kind in shape.handlers}
    absent = handled.difference(type(envelope.message) for envelope in available)
    names = [message.cls.__name__ for message in system.shape.messages if message.cls in absent]
    if names:
        yield DisabledEntry(f"receive {', '.join(names)}", "", ("none in flight",))


def _explain_faults(system: System, state: State, taken: Container[Step]) -> Iterator[DisabledEntry]:
    for fault, semantics, fault_state in zip(system.faults, system.fault_semantics, state.faults, strict=True):
        left = [step for step, _ in semantics.steps(fault_state)]
        # As for an action, one enabled choice of the restart's arguments is enough.
        enabled = {(step.name, step.process) for step in left if step in taken and step.kind is Kind.CRASH}
        for step in left:
            if step not in taken and (step.name, step.process) not in enabled:
                yield _make_entry(step.name, repr(step.process), explain_disabled(system, state, step))
        if not left and not isinstance(fault, Byzantine):
            bounds = [f"{name}={system.protocol.parameters[name]}" for name in sorted(names_in(fault.times))]
            yield DisabledEntry(fault.title, "", (f"budget exhausted: {', '.join(bounds) or fault}",))
