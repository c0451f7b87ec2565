"""Reading and writing of trace files, independent of any model."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace
from enum import Enum
from pathlib import Path
from typing import Any

from ...checker.semantics import System
from ...models.language import Protocol
from ...models.language.never import NEVER_PREFIX
from ..data import StoredDefinition, TraceData
from ..display.model_values import printable
from ..errors import Json, TraceError, join_pointer, make_mismatch_error
from ..moments import Kind, Reason
from . import document


@dataclass(frozen=True)
class Header:
    """Metadata needed to load a trace's model.

    `model` is the command-line name; `module` and `name` locate the class. All three are hints and never trigger an
    import. `length` counts steps. `assumes` lists the properties assumed in every state but the last, or is None if the
    trace starts in an initial state. `loop` is as in `Trace`. `without` lists the steps that a stuck state may not use.
    `definition` is as in `Trace`, and `removed` lists the steps that a fix has deleted from the model.
    """

    model: str
    module: str
    name: str
    parameters: Mapping[str, bool | int | str]
    kind: Kind
    violated: str
    length: int
    tool: str
    assumes: tuple[str, ...] | None = None
    loop: int | None = None
    without: tuple[str, ...] = ()
    definition: StoredDefinition | None = None
    removed: tuple[str, ...] = ()


@dataclass(frozen=True)
class Recording:
    """A validated trace file that has not been decoded against a model."""

    header: Header
    steps: list[dict[str, Any]]
    why: tuple[Reason, ...]
    file: str = ""

    def until(self, step: int) -> Recording:
        """Return the prefix up to `step` as a run without a violation.

        Raises: `TraceError` if the step does not exist or has no resulting state.
        """
        if not 0 <= step <= self.header.length or self.steps[step]["state"] is None:
            length = self.header.length - (self.steps[-1]["state"] is None)
            there = f"it has states after steps 0 to {length}" if length >= 0 else "it has no state at all"
            raise TraceError(f"there is no state after step {step}", file=self.file, because=there)
        header = replace(self.header, kind="run", violated="", length=step, loop=None, without=(), definition=None)
        return replace(self, header=header, steps=self.steps[: step + 1], why=())


Source = TraceData | Recording | Path | str
"""A trace, an opened trace file, a path, or JSON text."""


def open_recording(source: Source) -> Recording:
    """Read and validate a trace without a model. Raises: `TraceError`, or `OSError` if the file is unreadable."""
    if isinstance(source, Recording):
        return source
    data = _encode_trace(source) if isinstance(source, TraceData) else document.load(source)
    try:
        _require_members(data)
        _require_sizes(data)
    except TraceError as error:
        raise error.inside(str(source) if isinstance(source, Path) else "") from error
    why = tuple(Reason(r["expression"], r["file"], r["line"], tuple(r["bindings"].items())) for r in data["why"])
    return Recording(_decode_header(data), data["steps"], why, str(source) if isinstance(source, Path) else "")


def _require_members(data: dict[str, Any]) -> None:
    """Reject process indices outside the recorded cluster sizes."""
    for number, step in enumerate(data["steps"]):
        message = step["message"] or {}
        named = {"process": step["process"], "message/src": message.get("src"), "message/dst": message.get("dst")}
        for at, name in named.items():
            member = re.fullmatch(r"(\w+)\[(\d+)\]", str(name))
            size = data["parameters"].get(member[1]) if member else None
            if member and isinstance(size, int) and int(member[2]) >= size:
                raise make_mismatch_error(f"/steps/{number}/{at}", f"one of the {size} processes of {member[1]}", name)


def _require_sizes(data: dict[str, Any]) -> None:
    """Reject cluster sizes that disagree with the states. A mistyped size could exhaust memory."""
    first = data["steps"][0]["state"] or {"processes": ()}
    for name, size in Counter(process.partition("[")[0] for process in first["processes"]).items():
        if data["parameters"].get(name, size) != size:
            expected = f"{size}, the number of processes in the states"
            raise make_mismatch_error(join_pointer("/parameters", name), expected, data["parameters"][name])


def read_header(source: Source) -> Header:
    """Return a trace's metadata. Raises: `TraceError`, or `OSError` if the file is unreadable."""
    return open_recording(source).header


def _decode_header(data: dict[str, Any]) -> Header:
    model = data["model"]
    about = (data["parameters"], data["kind"], data["violated"], data["length"], data["tool"])
    assumes = tuple(data["assumes"]) if "assumes" in data else None
    ending = data.get("loop"), tuple(map(printable, data.get("without", ())))
    definition = None
    if "definition" in data:
        definition = StoredDefinition(data["definition"]["scheme"], tuple(map(tuple, data["definition"]["parts"])))
    changes = definition, tuple(data.get("removed", ()))
    return Header(printable(model["name"]), model["module"], model["class"], *about, assumes, *ending, *changes)


def write(trace: TraceData) -> str:
    """Serialise a trace deterministically, in the oldest version of `quorate.trace` that can hold it.

    A trace found with `--never` is written as a plain run, because the model itself has no such property.
    """
    return document.pretty_print(_encode_trace(trace)) + "\n"


def write_recording(recording: Recording) -> str:
    """Serialise a recording, whose steps need not be possible in any model."""
    return document.pretty_print(_encode_recording(recording)) + "\n"


def _encode_trace(trace: TraceData) -> dict[str, Any]:
    if trace.violated.startswith(NEVER_PREFIX):
        trace = replace(trace, kind="run", violated="", why=(), definition=None)
    header = Header(
        trace.name,
        trace.module,
        type(trace.system.protocol).__qualname__,
        encode_parameters(trace.system),
        trace.kind,
        trace.violated,
        trace.length,
        f"quorate {_get_version()}",
        trace.assumes if trace.from_anywhere else None,
        trace.loop,
        tuple(trace.recovery.without),
        trace.definition,
    )
    encoded = _encode_recording(Recording(header, trace.steps, trace.why))
    if trace.attempt:
        encoded["attempt"] = _encode_trace(trace.attempt)
    return encoded


def _encode_recording(recording: Recording) -> dict[str, Any]:
    header = recording.header
    return {
        "schema": document.choose_schema(recording.steps),
        "tool": header.tool,
        "model": {"name": header.model, "module": header.module, "class": header.name},
        "parameters": dict(header.parameters),
        "kind": header.kind,
        "violated": header.violated,
        **({} if header.assumes is None else {"assumes": list(header.assumes)}),
        "why": [_encode_reason(reason) for reason in recording.why],
        "length": header.length,
        **({"loop": header.loop} if header.kind == "temporal" else {}),
        **({"without": list(header.without)} if header.kind == "stuck" and header.without else {}),
        **({"removed": list(header.removed)} if header.removed else {}),
        "steps": recording.steps,
        **({"definition": _encode_definition(header.definition)} if header.definition else {}),
    }


def _encode_definition(definition: StoredDefinition) -> dict[str, Any]:
    return {"scheme": definition.scheme, "parts": [list(map(str, part)) for part in definition.parts]}


def encode_parameters(system: System) -> dict[str, bool | int | str]:
    """Return the system's parameters as JSON values."""
    return {name: _encode_parameter(value) for name, value in system.protocol.parameters.items()}


def recorded_parameters(header: Header, model: type[Protocol]) -> dict[str, Any]:
    """Return the recorded parameters that `model` still has."""
    known = {**model._clusters, **model._defaults}
    return {name: _decode_parameter(known[name], value) for name, value in header.parameters.items() if name in known}


def _decode_parameter(default: object, recorded: bool | int | str) -> object:
    members = type(default).__members__ if isinstance(default, Enum) else {}
    return members.get(str(recorded), recorded)


def _encode_parameter(value: object) -> bool | int | str:
    if isinstance(value, Enum):
        return value.name
    return value if isinstance(value, int | str) else repr(value)


def _encode_reason(reason: Reason) -> dict[str, Json]:
    where = {"expression": reason.expression, "file": reason.file, "line": reason.line}
    return {**where, "bindings": dict(reason.bindings)}


def _get_version() -> str:
    from importlib import metadata

    try:
        return metadata.version("quorate")
    except metadata.PackageNotFoundError:
        return "unknown"
