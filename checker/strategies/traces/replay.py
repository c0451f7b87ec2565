"""Replay of a saved counterexample on the current model."""

from __future__ import annotations

from collections.abc import Callable, Container, Mapping
from dataclasses import replace
from types import MappingProxyType

from ....models.language import Bag, ModelError, Protocol
from ....models.language.arithmetic import names_in
from ....models.language.external import is_external
from ....models.language.memo import unchanging_models
from ....models.language.parameters import without_derived
from ....models.language.protocol import try_parameters
from ....models.semantics import System
from ....traces import Recording, Replay, Replayed, Source, open_recording, recorded_parameters, stale
from ....traces import replay as follow
from ....traces.similarity import describe_missing_name
from ...frontend import compile_model
from ...ir.roles import ParameterRole, classify_parameters
from ...loading.trace_matching import with_recorded_proofs
from ...nodes.lifetime import closing_nodes
from ...reduction.abstraction import with_capacity
from ..recovery.bounds import recovery_bounds

NO_PARAMETERS: Mapping[str, object] = MappingProxyType({})

ANY_CAPACITY = 10**6
"""A capacity that no trace exceeds."""

MAX_BOUND_INCREASES = 8
"""Maximum number of times that a replay raises a bound which prunes a recorded step."""


def replay(trace: Source, model: type[Protocol], parameters: Mapping[str, object] = NO_PARAMETERS) -> Replayed:
    """Replay a saved trace on a model: `replay(Path("lost.json"), Raft)`.

    The outcome is *reproduced*; *fixed*, with the guard or missing message that now blocks it; or *stale*, if the trace
    refers to something that the model no longer has. `parameters` overrides the recorded parameters. A bound that
    prunes a recorded step is raised. The content of a trace never causes code to be imported or run.

    Raises: `TraceError` for an invalid trace; `OSError` if it cannot be read; `ModelError` for an invalid model.
    """
    recording = open_recording(trace)
    model = with_recorded_proofs(model, recording)
    recorded = recorded_parameters(recording.header, model)
    try:
        protocol = model(**{**without_derived(model, recorded), **parameters})
    except ModelError as error:
        model(**parameters)  # raise if the caller's parameters are invalid regardless of the trace
        return stale(recording, f"{model.__name__} no longer accepts the recorded parameters: {error.what}")
    replayed = _replay_on(recording, protocol, parameters)
    missing = [name for name in recording.header.parameters if name not in recorded]
    if not missing or replayed.outcome is Replay.REPRODUCED:
        return replayed
    new = [name for name in protocol.parameters if name not in recorded]
    return stale(recording, describe_missing_name(model.__name__, "parameter", missing[0], new))


@unchanging_models()
def _replay_on(recording: Recording, protocol: Protocol, given: Container[str]) -> Replayed:
    if is_external(protocol):
        from ..external.bounds import bound_names  # other models start sooner without these
        from ..external.replay import replay_on_nodes

        with closing_nodes():
            raisable = [name for name in bound_names(protocol) if name not in given]
            return _raise_bounds(lambda each: replay_on_nodes(recording, System(each)), protocol, raisable)
    program = compile_model(protocol)
    bounds = recovery_bounds(program, protocol) if recording.header.kind == "stuck" else None
    roles, limits = classify_parameters(program), (ParameterRole.CAPACITY, ParameterRole.BOUND)
    raisable = [name for name, role in roles.items() if role in limits and name not in given]
    replayed = _raise_bounds(lambda each: follow(recording, System(each), bounds, detours=True), protocol, raisable)
    capacity = program.network.capacity if isinstance(program.network, Bag) else None
    if capacity and capacity not in protocol._defaults and replayed.cut_by in ("capacity", *names_in(capacity)):
        # A check raises a capacity that is no parameter for a counterexample, so its replay must too.
        roomy = with_capacity(protocol.with_parameters(**replayed.raised), ANY_CAPACITY)
        return replace(follow(recording, System(roomy), bounds, detours=True), raised=replayed.raised)
    return replayed


def _raise_bounds(attempt: Callable[[Protocol], Replayed], protocol: Protocol, raisable: Container[str]) -> Replayed:
    """Replay a trace, raising bounds that prune its steps: a change that merely sends more messages is not a fix."""
    replayed, raised = attempt(protocol), {}
    for _ in range(MAX_BOUND_INCREASES):
        if (bound := replayed.cut_by) not in raisable:
            break
        raised[bound] = protocol.parameters[bound] + 1
        if (larger := try_parameters(protocol, {bound: raised[bound]})) is None:
            break
        protocol = larger
        replayed = replace(attempt(protocol), raised=dict(raised))
    return replayed
