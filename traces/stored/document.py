"""Parsing, schema validation and pretty-printing of trace files."""

from __future__ import annotations

import json
from collections import Counter, deque
from collections.abc import Iterable
from functools import cache
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING, Any, NoReturn, cast

from ...checker.semantics.json_input import describe_json_error, ends_early, parse_number
from .. import schema as schemas
from ..errors import Json, TraceError, abbreviate_json, join_pointer
from .inputs import MAX_NESTING, decode_text, walk

if TYPE_CHECKING:
    from jsonschema import Draft202012Validator, ValidationError

SCHEMA = "quorate.trace/1"
"""The name and version of the format, for a trace that needs nothing of the later one."""

EXTENDED_SCHEMA = "quorate.trace/2"
"""The format of a trace with steps that a reader of version 1 would take for ordinary ones, or not know."""

EXTENDED_MEMBERS = ("faulty", "heard", "forged", "crash")
"""The members of a step that version 2 adds."""

MAX_FILE_BYTES = 256 * 2**20

MAX_PARTS = 5_000


def is_extended(steps: Iterable[dict[str, Any]]) -> bool:
    """Return whether encoded steps need version 2 of the format."""
    return any(
        any(name in step for name in EXTENDED_MEMBERS)
        or step["kind"] == "backup"
        or (step["kind"] == "crash" and (step["arguments"] or step["action"] == "restored_disk"))
        for step in steps
    )


def choose_schema(steps: Iterable[dict[str, Any]]) -> str:
    """Return the oldest version of the format that can hold the encoded steps."""
    return EXTENDED_SCHEMA if is_extended(steps) else SCHEMA


def load(source: Path | str) -> dict[str, Any]:
    """Parse and validate a trace from a `Path` or from JSON text.

    Raises: `TraceError` with the file and location of the problem; `OSError` if the file is unreadable.
    """
    if not isinstance(source, Path):
        return _validate(_parse(source.removeprefix("\ufeff")))
    try:
        return _validate(_parse(_read_text(source)))
    except TraceError as error:
        raise error.inside(str(source)) from error.__cause__


def _read_text(path: Path) -> str:
    with path.open("rb") as file:
        content = file.read(MAX_FILE_BYTES + 1)
    if len(content) > MAX_FILE_BYTES:
        raise TraceError(f"larger than {MAX_FILE_BYTES // 2**20} MiB, the size limit for a trace")
    try:
        return decode_text(content)
    except UnicodeDecodeError as error:
        raise TraceError(f"invalid UTF-8: byte {error.start} is {content[error.start]:#04x}") from error


def _parse(text: str) -> Json:
    try:
        data = json.loads(
            text, object_pairs_hook=_build_object, parse_constant=_reject_constant, parse_float=parse_number
        )
        deque(walk(data), maxlen=0)
        json.dumps(data, ensure_ascii=False).encode()
    except json.JSONDecodeError as error:
        problem = f"{describe_json_error(error)}{_describe_truncation(error)}"
        raise TraceError(f"not JSON: line {error.lineno}, column {error.colno}: {problem}") from error
    except RecursionError as error:
        raise TraceError(f"nested too deeply to be a trace: the limit is {MAX_NESTING} levels") from error
    except ValueError as error:
        raise TraceError(f"not JSON: {error}") from error
    return data


def _describe_truncation(error: json.JSONDecodeError) -> str:
    if not error.doc.strip():
        return " (the file is empty)"
    return " (the file is truncated)" if ends_early(error) else ""


def _build_object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    members = dict(pairs)
    if len(members) != len(pairs):
        twice = next(name for name, count in Counter(name for name, _ in pairs).items() if count > 1)
        raise ValueError(f"an object has two members named {abbreviate_json(twice)}")
    return members


def _reject_constant(name: str) -> NoReturn:
    raise ValueError(f"{name} is not a JSON value")


@cache
def load_validator(schema: str = SCHEMA) -> Draft202012Validator:
    """Return the JSON Schema validator for a version of the format."""
    from importlib import resources

    from jsonschema import Draft202012Validator

    file = resources.files(schemas).joinpath(f"trace-{schema.rpartition('/')[2]}.json")
    return Draft202012Validator(json.loads(file.read_text(encoding="utf-8")))


def _validate(data: Json) -> dict[str, Any]:
    if not isinstance(data, dict):
        raise TraceError(f"expected an object with the member schema, found {abbreviate_json(data)}")
    _require_version(data)
    _require_few_parts(data)
    from jsonschema.exceptions import best_match

    errors = load_validator(data["schema"]).iter_errors(data)
    worst = best_match(islice(errors, 100))  # a damaged file can have millions
    if worst is not None:
        raise TraceError(_describe_error(worst), at=_build_pointer(worst.absolute_path))
    _require_numbers(data)
    _require_assumption(data)
    _require_loop(data)
    _require_suitable_kinds(data)
    return data


def _require_few_parts(data: dict[str, Any]) -> None:
    """Limit the digests of the property, whose comparison takes quadratic time."""
    definition = data.get("definition")
    parts = definition.get("parts") if isinstance(definition, dict) else None
    if isinstance(parts, list) and len(parts) > MAX_PARTS:
        what = f"more than {MAX_PARTS:,} parts, the limit for a definition"
        raise TraceError(what, at="/definition/parts", instead="remove the member definition")


def _require_version(data: dict[str, Any]) -> None:
    schema = data.get("schema")
    if schema in (SCHEMA, EXTENDED_SCHEMA):
        return
    if "states" in data and "vars" in data:
        raise TraceError("this is a trace in ITF, which cannot be read back", instead="export it with --format json")
    if not isinstance(schema, str) or not schema.startswith("quorate.trace/"):
        raise TraceError(f'not a quorate trace: expected "{SCHEMA}", found {abbreviate_json(schema)}', at="/schema")
    problem = f"this tool reads {SCHEMA} and {EXTENDED_SCHEMA}, the file has {abbreviate_json(schema)}"
    raise TraceError(problem, at="/schema", instead="update quorate")


def _build_pointer(path: Iterable[str | int]) -> str:
    at = ""
    for part in path:
        at = join_pointer(at, part)
    return at


def _describe_error(error: ValidationError) -> str:
    instance, wanted = cast(Any, error.instance), cast(Any, error.validator_value)
    actual = abbreviate_json(instance)
    match error.validator:
        case "type":
            return f"expected {wanted if isinstance(wanted, str) else ' or '.join(wanted)}, found {actual}"
        case "enum":
            return f"expected one of {', '.join(wanted)}, found {actual}"
        case "minimum":
            return f"expected at least {wanted}, found {actual}"
        case "minItems" if wanted == 1:
            return "expected an initial state, found nothing"
        case "required":
            return next(f"{name} is missing" for name in wanted if name not in instance)
        case "additionalProperties":
            known = cast(Any, error.schema).get("properties", {})
            return "unexpected member " + next(abbreviate_json(name) for name in instance if name not in known)
    return f"schema violation ({error.validator}), found {actual}"


def _require_numbers(data: dict[str, Any]) -> None:
    steps = data["steps"]
    if data["length"] != len(steps) - 1:
        raise TraceError(
            f"expected {len(steps) - 1}, the number of steps after the first state, found {data['length']}",
            at="/length",
        )
    for i, step in enumerate(steps):
        if step["number"] != i:
            raise TraceError(f"expected {i}, found {step['number']}", at=f"/steps/{i}/number")
        if (step["kind"] in ("initial", "assumed")) != (i == 0):
            raise TraceError(
                "the first step must have kind initial or assumed, and no other may", at=f"/steps/{i}/kind"
            )
        if step["state"] is None and i < len(steps) - 1:
            raise TraceError("expected a state: only the last step of a trace can fail", at=f"/steps/{i}/state")


def _require_assumption(data: dict[str, Any]) -> None:
    """Check that `assumes` is present exactly when the first state is assumed."""
    first = data["steps"][0]
    if first["kind"] == "assumed" and "assumes" not in data:
        raise TraceError("assumes is missing, and the first step is of kind assumed")
    if first["kind"] != "assumed" and "assumes" in data:
        raise TraceError("assumes requires a first step of kind assumed", at="/assumes")
    if first["kind"] == "assumed" and first["state"] is None:
        raise TraceError("expected a state: an assumed state cannot be null", at="/steps/0/state")


def _require_loop(data: dict[str, Any]) -> None:
    """Check that `loop` is present exactly in a lasso, and names one of its states."""
    if data["kind"] != "temporal":
        if "loop" in data:
            raise TraceError("loop requires a trace of kind temporal", at="/loop")
    elif "loop" not in data:
        raise TraceError("loop is missing, and the trace is of kind temporal")
    elif not isinstance(data["loop"], int) or data["loop"] > data["length"]:
        raise TraceError(f"expected a step from 0 to {data['length']}, found {data['loop']}", at="/loop")
    elif data["steps"][-1]["state"] is None:
        raise TraceError("expected a state: no step of a lasso can fail", at=f"/steps/{data['length']}/state")


def _require_suitable_kinds(data: dict[str, Any]) -> None:
    """Check that only the first step names faulty processes, and that only a step of a process is cut short."""
    for i, step in enumerate(data["steps"]):
        if "faulty" in step and i:
            raise TraceError("only the first step can name the faulty processes", at=f"/steps/{i}/faulty")
        if "crash" in step and (step["kind"] not in ("action", "receive", "duplicate") or step["process"] is None):
            raise TraceError("a crash can only cut an action or handler of a process", at=f"/steps/{i}/crash")


def pretty_print(data: Json, indent: int = 0, width: int = 110) -> str:
    """Format JSON deterministically, keeping each object or array on one line if it fits."""
    if isinstance(data, dict) and data:
        parts = [f"{json.dumps(name)}: {pretty_print(value, indent + 2, width)}" for name, value in data.items()]
        return _join_parts("{", parts, "}", indent, width)
    if isinstance(data, list) and data:
        return _join_parts("[", [pretty_print(value, indent + 2, width) for value in data], "]", indent, width)
    return json.dumps(data)


def _join_parts(opening: str, parts: list[str], closing: str, indent: int, width: int) -> str:
    line = f"{opening}{', '.join(parts)}{closing}"
    if len(line) + indent <= width and "\n" not in line:
        return line
    margin = " " * indent
    lines = ",\n".join(f"{margin}  {part}" for part in parts)
    return f"{opening}\n{lines}\n{margin}{closing}"
