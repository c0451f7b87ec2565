"""Matching of recorded steps to the steps of a changed model: actions by name, messages by content."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ...checker.semantics import Envelope, Kind, Outcome, State, Step, System
from ...checker.semantics.domains import NamedDomain
from ...checker.semantics.steps import Interruption
from ...models.language import Byzantine, Crash, Ref
from ..display.encoded_values import (
    format_encoded,
    format_encoded_call,
    format_encoded_message,
    format_envelope,
    format_faulty,
    is_reset,
)
from ..errors import Json, TraceError
from ..explanation.why import StopSite
from ..stored.states import decode_envelope, decode_state, encode_envelope
from ..stored.steps import (
    MESSAGE_KINDS,
    encode_step,
    get_expected_parameters,
    get_restart_parameters,
    list_step_methods,
    make_message_step,
)
from ..stored.values import decode, get_record_fields, matches_domain
from .similarity import describe_missing_name, find_closest_message, may_have_value


class StepDisabled(Exception):
    """A recorded step is disabled. `reason` explains why; `guard` is the failed guard, if any."""

    def __init__(self, reason: str, guard: StopSite | None = None) -> None:
        super().__init__(reason)
        self.reason = reason
        self.guard = guard


class MissingMessage(StepDisabled):
    """The message of a recorded step is not in the network."""


class StaleStep(StepDisabled):
    """A recorded step refers to something that the model no longer has."""


class StepPruned(StaleStep):
    """A bound prunes the recorded step."""

    def __init__(self, bound: str, value: object) -> None:
        super().__init__(f"it is pruned by the bound {bound}" + (f"={value}" if value is not None else ""))
        self.bound = bound


def match_step(system: System, state: State | None, recorded: dict[str, Any]) -> Step:
    """Return the step that corresponds to a recorded one. Raises: `StepDisabled` if there is none."""
    if state is None:
        return _match_initial(system, recorded)
    step = _match_whole_step(system, state, recorded)
    if "crash" not in recorded or step.process is None:
        return step
    return step._replace(crash=match_interruption(system, state, step.process, recorded["crash"]))


def _match_whole_step(system: System, state: State, recorded: dict[str, Any]) -> Step:
    kind = Kind(recorded["kind"])
    if kind is Kind.LOSE and system.nodes and is_reset(recorded["message"]):
        _require_known(system, recorded["message"])
        return make_message_step(system, kind, decode_envelope(system, recorded["message"], ""))
    if kind in MESSAGE_KINDS:
        step = make_message_step(system, kind, _match_message(system, state, recorded["message"]))
        if not step.name:
            _require_known(system, recorded["message"])
        return step
    process = None if recorded["process"] is None else _find_process(system, recorded["process"])
    return _bind_arguments(system, Step(kind, recorded["action"], process), recorded)


def match_interruption(system: System, state: State, process: Ref[Any], recorded: dict[str, Any]) -> Interruption:
    """Attribute an interruption to a crash fault of the recorded kind, preferably the one at the recorded position."""
    possible = list_interrupting_faults(system, state, process, recorded["stays_down"])
    if not possible:
        raise StaleStep("the crash budget for this process is exhausted")
    parameters = get_restart_parameters(system, process, recorded["stays_down"])
    fault = min(possible, key=lambda number: number != recorded["fault"])
    arguments, unsent = _decode_arguments(parameters, recorded["arguments"]), recorded.get("unsent", ())
    return Interruption(int(recorded["sync"]), fault, arguments, tuple(map(int, unsent)))


def list_interrupting_faults(system: System, state: State, process: Ref[Any], stays_down: bool) -> list[int]:
    """Return the positions of the crashes of one kind that have budget left for a process."""
    faults = zip(system.faults, system.fault_semantics, state.faults, strict=True)
    return [
        number
        for number, (fault, semantics, kept) in enumerate(faults)
        if isinstance(fault, Crash) and fault.stays_down == stays_down
        if semantics.interruption(kept, process)
    ]


def decode_assumed_state(system: System, recorded: dict[str, Any]) -> State:
    """Decode a trace's assumed first state. Raises: `StaleStep` if it is invalid for this model."""
    try:
        return decode_state(system, recorded["state"], "")
    except TraceError as error:
        where = error.at.removeprefix("/")
        raise StaleStep(f"the recorded state is invalid for this model: {where}: {error.problem}") from error


def describe_ambiguity(system: System, state: State | None, recorded: dict[str, Any]) -> str:
    """Explain why `match_step` may have chosen the wrong step, or return "" if the match is unique.

    Adding or removing a field or argument can make several steps match.
    """
    if state is None:
        return ""
    kind = Kind(recorded["kind"])
    if kind in MESSAGE_KINDS:
        several = _find_matching_messages(system, state, recorded["message"])
        names = f"{len(several)} messages in flight match: {', '.join(map(format_encoded_message, several.values()))}"
        if len(several) > 1:
            return names
    if kind not in (Kind.ACTION, Kind.CRASH) and "crash" not in recorded:
        return ""
    process = None if recorded["process"] is None else _find_process(system, recorded["process"])
    parameters = get_expected_parameters(system, Step(kind, recorded["action"], process), True)
    methods = [("the restart" if kind is Kind.CRASH else recorded["action"], recorded["arguments"], parameters)]
    if process is not None and "crash" in recorded:
        methods.append(("the restart", recorded["crash"]["arguments"], get_restart_parameters(system, process)))
    gone = ((method, name) for method, given, known in methods for name in given if all(p.name != name for p in known))
    return next((f"{method} takes no {name} any more" for method, name in gone), "")


def _match_initial(system: System, recorded: dict[str, Any]) -> Step:
    faulty = _match_faulty(system, recorded.get("faulty", ()))
    steps = [step for step, tried in system.initial() if isinstance(tried, Outcome) and step.faulty == faulty]
    for step in steps:
        encoded = encode_step(system, step)
        if (encoded["action"], encoded["arguments"]) == (recorded["action"], recorded["arguments"]):
            return step
    if len(steps) == 1:
        return steps[0]
    if steps or not faulty:
        _bind_arguments(system, Step(Kind.INITIAL, recorded["action"]), recorded)
    raise StepDisabled("the recorded initial state no longer exists")


def _match_faulty(system: System, names: list[str]) -> frozenset[Ref[Any]]:
    """Return the recorded faulty processes. Raises: `StaleStep` if the model's faults do not cover them."""
    left = faulty = frozenset(_find_process(system, name) for name in names)
    for fault in system.faults:
        if isinstance(fault, Byzantine):
            members = faulty.intersection(system.shape.members(fault.of))
            if len(members) <= system.shape.resolver.count(fault.at_most)[0]:
                left -= members
    if left:
        raise StaleStep(f"the model's faults do not allow that {format_faulty(names)}")
    return faulty


def _find_process(system: System, name: str) -> Ref[Any]:
    known = {repr(ref): ref for ref in system.refs}
    if name not in known:
        raise StaleStep(f"there is no process {name}")
    return known[name]


def _bind_arguments(system: System, step: Step, recorded: dict[str, Any]) -> Step:
    known = [method.name for method in list_step_methods(system, step.kind, step.process)]
    if step.kind in (Kind.ACTION, Kind.INITIAL) and step.name not in known:
        owner = type(system.protocol) if step.process is None else system.shape.classes[step.process.cluster]
        raise StaleStep(describe_missing_name(owner.__name__, "action", step.name, known))
    given = recorded["arguments"]
    return step._replace(arguments=_decode_arguments(get_expected_parameters(system, step, bool(given)), given))


def _decode_arguments(parameters: Iterable[NamedDomain], given: Mapping[str, Json]) -> tuple[Any, ...]:
    return tuple(_decode_argument(parameter, given) for parameter in parameters)


def _decode_argument(parameter: NamedDomain, given: Mapping[str, Json]) -> Any:
    if parameter.name not in given:
        raise StaleStep(f"it now takes an argument {parameter.name}, which the trace does not have")
    value = given[parameter.name]
    try:
        return decode(parameter.domain, value, "")
    except TraceError as error:
        raise StaleStep(f"{parameter.name}={format_encoded(value)} is not {parameter.domain}") from error


def _match_message(system: System, state: State, recorded: Any) -> Envelope:
    if recorded is None:
        raise TraceError("a step of this kind requires a message")
    envelopes = _find_matching_messages(system, state, recorded)
    if envelopes:
        return next(iter(envelopes))
    _require_known(system, recorded)
    instead = find_closest_message(
        recorded, (encode_envelope(system, e) for e in system.network_semantics.contents(state.network))
    )
    shown = f"; instead there is {_describe_alternative(recorded, instead)}" if instead else ""
    raise MissingMessage(f"the message {format_envelope(recorded)} is not in the network{shown}")


def _find_matching_messages(system: System, state: State, recorded: Any) -> dict[Envelope, dict[str, Any]]:
    """Return the exact match if it is in flight or can be forged, otherwise all that agree on the common fields."""
    if system.nodes:  # nothing is known about the members of a body, so only the whole can match
        wanted = decode_envelope(system, recorded, "") if _has_ends(system, recorded) else None
        return {e: recorded for e in system.network_semantics.contents(state.network) if e == wanted}
    available = _list_forgeries(system, state, recorded) or system.network_semantics.contents(state.network)
    under_way = {e: encode_envelope(system, e) for e in available}
    same = {e: encoded for e, encoded in under_way.items() if encoded == recorded}
    return same or {e: encoded for e, encoded in under_way.items() if may_have_value(recorded, encoded)}


def _list_forgeries(system: System, state: State, recorded: dict[str, Any]) -> list[Envelope]:
    """Return the forged messages with the ends and the class of a recorded one."""
    return [
        step.envelope
        for source in system.faulty(state)
        for number, target in enumerate(system.refs)
        if (repr(source), repr(target)) == (recorded["src"], recorded["dst"])
        for step in system.forgeries.steps(source, number)
        if step.envelope and type(step.envelope.message).__name__ == recorded["type"]
    ]


def _has_ends(system: System, recorded: dict[str, Any]) -> bool:
    return {recorded["src"], recorded["dst"]} <= {*map(repr, system.refs)}


def _describe_alternative(recorded: dict[str, Any], found: dict[str, Any]) -> str:
    same_ends = all(found[end] == recorded[end] for end in ("src", "dst"))
    return format_encoded_message(found) if same_ends else format_envelope(found)


def _require_known(system: System, recorded: dict[str, Any]) -> None:
    """Raise `StaleStep` if the model cannot represent the message."""
    _find_process(system, recorded["src"])
    receiver = system.shape.shapes[_find_process(system, recorded["dst"]).cluster]
    if system.nodes:
        return
    known = {cls.__name__: handler.message for cls, handler in receiver.handlers.items()}
    if recorded["type"] not in known:
        raise StaleStep(describe_missing_name(receiver.cls.__name__, "handler for", recorded["type"], known))
    for field in get_record_fields(known[recorded["type"]]):
        value = recorded["fields"].get(field.name)
        if field.name in recorded["fields"] and not matches_domain(field.domain, value):
            raise StaleStep(
                f"{format_encoded_call(recorded['type'], {field.name: value})}: {field.name} is now {field.domain}"
            )
