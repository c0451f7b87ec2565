"""Discovery of saved traces and of the models to replay them on."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple

from ...models.language import ModelError, Protocol
from ...models.language.external import Implementation, is_external
from ...traces import Recording, Replayed, Source, Trace, open_recording, read, recorded_parameters
from ..frontend import compile_model
from ..loading.excess import with_named_excess
from ..loading.model import LoadedModel, load, load_recorded, options_for
from ..loading.parameters import defaults, parse_parameter_values
from ..loading.trace_matching import trace_matches_model, with_recorded_proofs
from ..semantics import System
from ..strategies.traces.replay import replay


class TracePath(NamedTuple):
    """The path of a trace. `among` is true if it was found in a folder, which may mix traces of several models."""

    path: Path
    among: bool


class UnrelatedTrace(Exception):
    """A trace belongs to a model that is neither bundled nor named by the user."""


def find_trace_files(paths: tuple[Path, ...]) -> Iterator[TracePath]:
    """Yield the paths, expanding each folder to its sorted .json files. Raises: `ModelError` if it has none."""
    for path in paths:
        files = sorted(path.glob("*.json")) if path.is_dir() else [path]
        if not files:
            raise _empty_folder_error(path)
        yield from (TracePath(file, path.is_dir()) for file in files)


def _empty_folder_error(folder: Path) -> ModelError:
    # `quorate ci` has a subfolder for each check. Each may need another model, so they are not replayed together.
    subfolders = sorted({str(file.parent) for file in folder.glob("*/*.json")})
    if not subfolders:
        return ModelError("bad-trace", f"there is no trace in {folder}", because="no file in it ends in .json")
    return ModelError(
        "bad-trace",
        f"{folder} has .json files only in its subfolders",
        because="a folder stands for the traces directly in it, since each check has its own",
        instead=f"name {' or '.join(map(shlex.quote, subfolders))}; quorate ci --only-kept replays those of all checks",
    )


def read_saved_trace(path: Path) -> Recording:
    """Read and validate a trace file. Raises: `ModelError` if it is unreadable or invalid."""
    try:
        return open_recording(path)
    except OSError as error:
        raise ModelError("bad-trace", f"cannot read {path}", because=f"{error.strerror}".lower()) from error


def read_trace_prefix(named: str | None) -> Recording | None:
    """Read a whole trace, or a prefix such as `lost.json:7`; pass None through. Raises: as `read_saved_trace`."""
    if named is None:
        return None
    match = re.fullmatch(r"(.+):(\d+)", named)
    return read_saved_trace(Path(match[1])).until(int(match[2])) if match else read_saved_trace(Path(named))


def load_trace(trace: Source, model: type[Protocol] | Protocol | None = None) -> Trace:
    """Load a saved trace with its model: `load_trace("bug.json", Tickets)`.

    The result is the recorded run, at the recorded parameters, even if the model has been fixed since. A bundled model
    can be left out. No other is ever imported because a trace names it. Of an instance, only the class counts.

    Raises: `ModelError` if the trace is unreadable or invalid, needs a model, or has states that do not fit it.
    """
    if isinstance(trace, str) and not trace.lstrip("\ufeff \t\r\n").startswith("{"):
        trace = Path(trace)
    recording = read_saved_trace(trace) if isinstance(trace, Path) else open_recording(trace)
    if isinstance(model, Protocol):
        model = type(model)
    try:
        model = model or load_recorded(recording.header.model).model
    except ModelError as error:
        if error.code != "needs-model":
            raise
        advice = f"pass its class: load_trace(trace, {recording.header.name})"
        raise ModelError(error.code, error.what, because=error.because, instead=advice) from None
    return read(recording, _build_system(recording, model))


def _build_system(recording: Recording, model: type[Protocol]) -> System:
    model = with_recorded_proofs(model, recording)
    protocol = model(**recorded_parameters(recording.header, model))
    if not is_external(protocol):
        compile_model(protocol)
    return System(protocol)


class ModelResolver:
    """A resolver from traces to models: the model that the user named, or else the bundled one in the trace.

    The candidate changes in `candidates` apply in both cases, and so does `node` if the model has external processes.
    """

    def __init__(
        self,
        named: str | None,
        candidates: Sequence[str],
        parameters: Mapping[str, str],
        node: Implementation | None = None,
    ) -> None:
        self._named = None if named is None else load(named, candidates).with_node(node)
        self._recorded = cache(lambda name: self._with_node(load_recorded(name, candidates)))
        self._node = node
        self._candidates = candidates
        self._parameters = parameters

    def _with_node(self, loaded: LoadedModel) -> LoadedModel:
        return loaded.with_node(self._node) if is_external(loaded.model) else loaded

    def system(self, recording: Recording) -> System:
        """Return the trace's model at the recorded parameters. Raises: `ModelError` if unknown or incompatible."""
        return _build_system(recording, self.model(recording).model)

    def model(self, recording: Recording) -> LoadedModel:
        """Return the model to replay a trace on.

        Raises: `ModelError` if it is neither named nor bundled, or is a different protocol from the trace's.
        """
        loaded = self._named or self._recorded(recording.header.model)
        known = defaults(with_named_excess(loaded.model, recording.header.parameters))
        unknown = [name for name in recording.header.parameters if name not in known]
        if unknown and not trace_matches_model(recording.header, loaded):
            raise _incompatible_error(recording, loaded, unknown)
        return loaded

    def model_among(self, recording: Recording) -> tuple[LoadedModel, bool]:
        """Return the model for a trace in a folder, and whether it differs from the one that the user selected.

        Raises: `ModelError`; `UnrelatedTrace` if it differs and is not bundled.
        """
        name = recording.header.model
        if self._named and trace_matches_model(recording.header, self._named):
            return self._named, False
        try:
            if not self._named:
                return self._recorded(name), False
        except ModelError as error:
            if not self._candidates or error.code not in ("no-place-for-process", "needs-model"):
                raise
        return self._with_node(_load_bundled(name)), True

    def replay(self, recording: Recording, loaded: LoadedModel, checked: Protocol | None = None) -> Replayed:
        """Replay a trace on a loaded model, with the protocol constants of `checked`. Raises: `ModelError`."""
        model = with_recorded_proofs(loaded.model, recording)
        return replay(recording, model, self.given(recording, loaded), checked=checked)

    def given(self, recording: Recording, loaded: LoadedModel) -> dict[str, object]:
        """Return the parameter overrides for a replay: the user's, and those of a mutant that the trace lacks.

        If the user named a model, their overrides apply only to that model.
        """
        named = {name: value for name, value in loaded.parameters.items() if name not in recording.header.parameters}
        overrides = self._parameters if self._named in (None, loaded) else {}
        return {**named, **parse_parameter_values(with_named_excess(loaded.model, overrides), overrides)}


def _load_bundled(name: str) -> LoadedModel:
    try:
        return load_recorded(name)
    except ModelError as error:
        if error.code != "needs-model":
            raise
        options = shlex.join(options_for(name))
        raise UnrelatedTrace(f"it belongs to another model, {name}; to replay it, pass {options}") from error


def _incompatible_error(recording: Recording, loaded: LoadedModel, unknown: list[str]) -> ModelError:
    names = ", ".join(unknown)
    return ModelError(
        "bad-trace",
        f"the trace of {recording.header.model} is incompatible with {loaded.name}",
        because=f"it was recorded with {names}, which {loaded.model.__name__} does not have as a parameter",
        instead="name a model of the same protocol, such as a candidate change that extends it",
    )
