"""Match a trace to a protocol without running any code that the trace names."""

from __future__ import annotations

import os
import sys
from contextlib import suppress

from ...models.language import ModelError, Protocol
from ...models.language.proofs import with_proofs_defining
from ...traces import Header, Recording
from .excess import with_named_excess
from .importing import can_import
from .model import WITH, LoadedModel, is_bundled, load
from .parameters import defaults


def trace_matches_model(header: Header, loaded: LoadedModel) -> bool:
    """Return whether a trace was recorded from this protocol, a base class, a subclass or an edited copy.

    A trace whose model no longer exists also matches: the model was probably renamed, and replay must report that.
    """
    name, lineage = header.model.partition(WITH)[0], _lineage(loaded.model)
    if name == loaded.name.partition(WITH)[0] or header.name in {cls.__qualname__ for cls in lineage}:
        return True
    if is_bundled(name):
        with suppress(ModelError):
            # An extension that adds parameters counts as a different protocol.
            return bool(_lineage(load(name).model) & lineage) and header.parameters.keys() <= {*defaults(loaded.model)}
    return not _model_exists(name, loaded)


def with_recorded_proofs(model: type[Protocol], recording: Recording) -> type[Protocol]:
    """Add what a trace mentions: the lemmas and ghost fields of proof classes, and an excess."""
    header, state = recording.header, recording.steps[0].get("state") or {}
    fields = state.get("shared", ()) if header.assumes is not None else ()
    with suppress(ModelError):  # replay then reports what the model lacks
        model = with_named_excess(model, header.parameters)
        return with_proofs_defining(model, [header.violated, *(header.assumes or ()), *fields])
    return model


def _lineage(model: type[Protocol]) -> set[type[Protocol]]:
    return {cls for cls in model.__mro__ if issubclass(cls, Protocol) and cls is not Protocol}


def _model_exists(name: str, loaded: LoadedModel) -> bool:
    """Return whether the model named by a trace still exists."""
    where, _, cls = name.partition(":")
    if cls and where == loaded.name.partition(WITH)[0].partition(":")[0]:
        return hasattr(sys.modules.get(loaded.model.__module__), cls)
    # Path.exists raises for overlong names.
    return os.path.exists(where) if where.endswith(".py") or "/" in where else can_import(where)
