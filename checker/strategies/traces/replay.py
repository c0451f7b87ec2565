"""Replay of a saved counterexample on the current model."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from types import MappingProxyType

from ....models.language import Bag, Fifo, ModelError, Protocol
from ....models.language.arithmetic import names_in
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.excess import excess_of, name_excess
from ....models.language.external import is_external
from ....models.language.memo import unchanging_models
from ....models.language.parameter_constraints import add_tied_bounds
from ....models.language.parameters import format_parameter_value, without_derived
from ....models.language.protocol import try_parameters
from ....traces import Recording, Replay, Replayed, Source, open_recording, recorded_parameters, stale, write
from ....traces import replay as follow
from ....traces.replaying.similarity import describe_missing_name
from ...core.results.excess import warn_beyond
from ...definitions.stored import with_definition
from ...frontend import compile_model
from ...loading.excess import ROOMS, with_excess, with_named_excess
from ...loading.trace_matching import with_recorded_proofs
from ...nodes.lifetime import closing_nodes
from ...parameters import ParameterRole, describe_parameters
from ...reduction.abstraction import with_capacity
from ...semantics import System
from ..bounds.overruns import excuse_partial_room
from ..recovery.bounds import recovery_bounds
from .property_changes import blame_the_property, judge_fixed
from .shortest_trace import search_similar_length

NO_PARAMETERS: Mapping[str, object] = MappingProxyType({})

ANY_CAPACITY = 10**6
"""A capacity that no trace exceeds."""

MAX_BOUND_INCREASES = 8
"""Maximum number of times that a replay raises a bound which prunes a recorded step."""


def replay(
    trace: Source,
    model: type[Protocol],
    parameters: Mapping[str, object] = NO_PARAMETERS,
    *,
    checked: Protocol | None = None,
) -> Replayed:
    """Replay a saved trace on a model: `replay(Path("lost.json"), Raft)`.

    The outcome is *reproduced*; *fixed*, with the guard or missing message that now blocks it; or *stale*, if the trace
    refers to something that the model no longer has, or only its property has changed. It is *inconclusive* if a
    weaker property or an undeclared limit may be all that ends the violation.

    `parameters` overrides the recorded parameters. So do the protocol constants of `checked`, the instance whose check
    the trace guards. A bound that prunes a recorded step is raised, unless it is a limit of the design. The content of
    a trace never causes code to be imported or run.

    Raises: `TraceError` for an invalid trace; `OSError` if it cannot be read; `ModelError` for an invalid model.
    """
    recording = open_recording(trace)
    model = with_named_excess(with_recorded_proofs(model, recording), parameters)
    recorded = recorded_parameters(recording.header, model)
    own = without_derived(model, recorded)
    protocol = None
    if checked is not None:
        with suppress(ModelError):  # they may suit only the bounds of the check
            protocol = model(**{**own, **list_constants(checked), **parameters})
    try:
        protocol = protocol or model(**{**own, **parameters})
    except ModelError as error:
        model(**parameters)  # raise if the caller's parameters are invalid regardless of the trace
        return stale(recording, f"{model.__name__} no longer accepts the recorded parameters: {error.what}")
    replayed = _replay_on(recording, protocol, parameters)
    missing = [name for name in recording.header.parameters if name not in recorded]
    if missing and replayed.outcome is not Replay.REPRODUCED:
        new = [name for name in protocol.parameters if name not in recorded]
        return stale(recording, describe_missing_name(model.__name__, "parameter", missing[0], new))
    if replayed.outcome is Replay.REPRODUCED and replayed.trace is not None:
        replayed = replace(replayed, trace=with_definition(replayed.trace))
    if replayed.outcome is Replay.FIXED and checked is not None and _mixes_designs(own, protocol, checked):
        warning = (
            "it was replayed with the constants of the check, but with its own cluster sizes, so it may stop for that "
            "reason alone; undo the fix and save the trace again, or remove it"
        )
        replayed = replace(replayed, warnings=(*replayed.warnings, Diagnostic(warning, Code.MIXED_DESIGNS)))
    return replace(replayed, remarks=(*_describe_parameters(own, protocol, checked), *replayed.remarks)).settled()


def list_constants(protocol: Protocol) -> dict[str, object]:
    """Return the values of the parameters that define a protocol, as opposed to those that bound its search.

    A parameter that only limits a counter is no constant, so a replay keeps the trace's value of it.
    """
    if is_external(protocol):
        return {}
    program = compile_model(protocol)
    parameters = describe_parameters(program)
    names = parameters.constants - parameters.run_lengths - protocol._clusters.keys()
    values = without_derived(type(protocol), protocol.parameters)
    return {name: value for name, value in values.items() if name in names}


def _mixes_designs(recorded: Mapping[str, object], used: Protocol, checked: Protocol) -> bool:
    """Return whether a new constant meets a cluster of another size, as when a quorum of two meets one server."""
    constants = list_constants(checked)
    has_new_constant = any(used.parameters[name] != value for name, value in recorded.items() if name in constants)
    return has_new_constant and any(used.parameters[name] != checked.parameters[name] for name in checked._clusters)


def _describe_parameters(recorded: Mapping[str, object], used: Protocol, checked: Protocol | None) -> Iterator[str]:
    """Yield the values that are not those of the trace, and those that are not the model's or the check's."""
    current = {**used._clusters, **used._defaults} if checked is None else checked.parameters

    def describe(names: Sequence[str], values: Mapping[str, object]) -> str:
        return " ".join(f"{name}={format_parameter_value(values[name])}" for name in names)

    replaced = [name for name in recorded if used.parameters[name] != recorded[name]]
    if replaced:
        yield f"with {describe(replaced, used.parameters)}, where the trace has {describe(replaced, recorded)}"
    excesses = [excess for _, excess in excess_of(type(used)).parameters]
    kept = [
        name
        for name in recorded
        if name not in (*replaced, *excesses) and current.get(name, recorded[name]) != recorded[name]
    ]
    if kept:
        owner = "model" if checked is None else "check"
        yield f"with {describe(kept, recorded)} from the trace, where the {owner} has {describe(kept, current)}"


@unchanging_models()
def _replay_on(recording: Recording, protocol: Protocol, given: Container[str]) -> Replayed:
    if is_external(protocol):
        from ..external.bounds import bound_names  # other models start sooner without these
        from ..external.replay import replay_on_nodes

        with closing_nodes():
            raisable = [name for name in bound_names(protocol) if name not in given]
            replayed = _raise_bounds(lambda raised: replay_on_nodes(recording, System(raised)), protocol, raisable)
        if replayed.is_as_recorded and replayed.kind != "stuck":  # a recovery begins where the recorded steps end
            return blame_the_property(replayed)
        return replayed
    program = compile_model(protocol)
    bounds = recovery_bounds(program, protocol) if recording.header.kind == "stuck" else None
    table = describe_parameters(program)
    pruning = table.with_role(ParameterRole.CAPACITY, ParameterRole.BOUND)
    raisable = [name for name in pruning if name not in given and name not in table.limits]

    def attempt(instance: Protocol) -> Replayed:
        return follow(recording, System(instance), bounds, detours=True)

    replayed = _raise_bounds(attempt, protocol, set(raisable) - table.doubtful)
    tight = replayed.cut_by or replayed.tight_bound
    excuse = None
    if tight in table.doubtful:
        replayed = _raise_bounds(attempt, protocol, raisable)
    if tight in table.doubtful and replayed.outcome is not Replay.REPRODUCED:
        beyond = _replay_beyond(recording, protocol, tight, given)
        if beyond and beyond.outcome is Replay.REPRODUCED and beyond.trace:
            excuse = excuse_partial_room(protocol, [tight], beyond.trace)
        if excuse:
            replayed = replace(replayed, warnings=(*replayed.warnings, excuse.warning))
            if replayed.cut_by in table.limits:  # a limit is never raised, so no update could make the trace fit
                replayed = replace(replayed, outcome=Replay.FIXED, cut_by="")
        elif beyond and (beyond.outcome is Replay.REPRODUCED or replayed.cut_by in table.limits):
            return beyond
        if beyond is None and replayed.outcome is Replay.FIXED and tight in replayed.raised:
            warning = warn_beyond(protocol, [tight], "the trace cannot be replayed, so it had a higher value")
            replayed = replace(replayed, warnings=(*replayed.warnings, warning))
    recorded = protocol
    protocol = protocol.with_parameters(**replayed.raised)
    capacity = program.network.capacity if isinstance(program.network, Bag | Fifo) else None
    if capacity and capacity not in protocol._defaults and replayed.cut_by in ("capacity", *names_in(capacity)):
        # A check raises a capacity that is no parameter for a counterexample, so its replay must too.
        protocol = with_capacity(protocol, ANY_CAPACITY)
        replayed = replace(attempt(protocol), raised=replayed.raised)
    if replayed.outcome is not Replay.FIXED:
        return replayed
    system = System(protocol)
    if again := _search_nearby(recording, system, replayed):
        return again
    if excuse:  # the property still forbids the run beyond the bound, so no change of it has ended the violation
        return replayed
    return judge_fixed(recording, replayed, recorded, program, system)


def _replay_beyond(recording: Recording, protocol: Protocol, name: str, given: Container[str]) -> Replayed | None:
    """Replay with room beyond a parameter. A higher value would move the guards and properties that read it."""
    if name in dict(excess_of(type(protocol)).parameters):
        return None
    least = max(1, protocol.parameters[name])
    for room in (least, *(room for room in ROOMS if room > least + MAX_BOUND_INCREASES)):
        try:
            replayed = _replay_on(recording, with_excess(protocol, {name: room}), given)
        except ModelError:  # the code need not work with such values
            return None
        if replayed.cut_by != name_excess(type(protocol), name):
            break
    else:
        return None
    remark = f"with the steps that exceed {name}={protocol.parameters[name]}, which the model prunes"
    return replace(replayed, remarks=(remark, *replayed.remarks))


def _search_nearby(recording: Recording, system: System, fixed: Replayed) -> Replayed | None:
    """Return a reproduction by a short search, which finds a bug that needs new steps of several processes."""
    found = search_similar_length(recording, system)
    if found is None:
        return None
    again = follow(write(found), system)
    if again.outcome is not Replay.REPRODUCED:  # real clocks rule it out
        return None
    stop = f"stop at step {fixed.step}" if fixed.reason else "no longer show it"
    remark = f"a short search found this violation; the recorded steps {stop}"
    return replace(
        again,
        recorded_length=fixed.recorded_length,
        raised=fixed.raised,
        has_detours=True,
        remarks=(remark,),
        own_steps=fixed.possible_steps,
    )


def _raise_bounds(attempt: Callable[[Protocol], Replayed], protocol: Protocol, raisable: Container[str]) -> Replayed:
    """Replay a trace, raising bounds that prune its steps: a change that merely sends more messages is not a fix.

    Bounds that prune only detours are raised too, but they count only if they reproduce the violation.
    """
    replayed = attempt(protocol)
    raised: dict[str, int] = {}
    fixed: Replayed | None = None
    for _ in range(MAX_BOUND_INCREASES):
        if fixed is None and replayed.outcome is Replay.FIXED:
            fixed = replayed
        if (bound := replayed.cut_by or replayed.tight_bound) not in raisable:
            break
        current = protocol.parameters
        higher = add_tied_bounds(type(protocol), current, {bound: current[bound] + 1}, raisable)
        if (larger := try_parameters(protocol, higher)) is None:
            break
        raised.update(higher)
        protocol = larger
        try:
            replayed = replace(attempt(protocol), raised=dict(raised))
        except ModelError:
            if fixed is None:
                raise
            break  # the model need not support the bounds of a detour
    return replayed if fixed is None or replayed.outcome is Replay.REPRODUCED else fixed
