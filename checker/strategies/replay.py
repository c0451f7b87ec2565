"""Replay of a saved counterexample on the current model."""

from __future__ import annotations

from collections.abc import Container, Mapping
from dataclasses import replace
from types import MappingProxyType

from ...models.language import ModelError, Protocol
from ...models.language.parameters import without_derived
from ...models.language.protocol import try_parameters
from ...models.semantics import System
from ...traces import Recording, Replay, Replayed, Source, open_recording, recorded_parameters, stale
from ...traces import replay as follow
from ...traces.similarity import describe_missing_name
from ..frontend import compile_model
from ..ir.roles import ParameterRole, classify_parameters
from ..loading.trace_matching import with_recorded_proofs
from .recovery.bounds import recovery_bounds

NO_PARAMETERS: Mapping[str, object] = MappingProxyType({})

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
    replayed = _replay_raising_bounds(recording, protocol, parameters)
    missing = [name for name in recording.header.parameters if name not in recorded]
    if not missing or replayed.outcome is Replay.REPRODUCED:
        return replayed
    new = [name for name in protocol.parameters if name not in recorded]
    return stale(recording, describe_missing_name(model.__name__, "parameter", missing[0], new))


def _replay_raising_bounds(recording: Recording, protocol: Protocol, given: Container[str]) -> Replayed:
    """Replay a trace, raising bounds that prune its steps: a change that merely sends more messages is not a fix."""
    program = compile_model(protocol)
    known, raised = classify_parameters(program), {}
    bounds = recovery_bounds(program, protocol) if recording.header.kind == "stuck" else None
    replayed = follow(recording, System(protocol), bounds)
    for _ in range(MAX_BOUND_INCREASES):
        bound = replayed.cut_by
        if bound in given or known.get(bound) not in (ParameterRole.CAPACITY, ParameterRole.BOUND):
            break
        raised[bound] = protocol.parameters[bound] + 1
        if (larger := try_parameters(protocol, {bound: raised[bound]})) is None:
            break
        protocol = larger
        replayed = replace(follow(recording, System(protocol), bounds), raised=dict(raised))
    return replayed
