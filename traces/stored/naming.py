"""Content-based file names for saved traces."""

from __future__ import annotations

import json
import re
from hashlib import sha256
from typing import Any

from .files import Header, Recording
from .steps import identify_faults

DIGEST_DIGITS = 10
"""Hex digits in the digest. A collision becomes likely at about a million traces of one property."""

_STEP_KEYS = ("kind", "action", "process", "arguments", "message")


def name_of(recording: Recording) -> str:
    """Return a file name such as `raft-leader_completeness-3f9a1c04be.json`.

    The digest covers the protocol, parameters, violation and steps, but not the tool version or source locations.
    """
    header = recording.header
    shown = header.violated if header.kind in ("invariant", "step invariant", "temporal") else header.kind
    content = [
        header.name,
        dict(header.parameters),
        header.kind,
        shown,
        header.assumes,
        list(map(_identify_step, recording.steps)),
    ]
    digest = sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()[:DIGEST_DIGITS]
    return f"{slugify(_shorten_model_name(header))}-{slugify(shown)}-{digest}.json"


def _identify_step(step: dict[str, Any]) -> list[Any]:
    """Return a step's identifying parts. States follow from the steps, except for an assumed one."""
    parts = [step[part] for part in _STEP_KEYS]
    if step["kind"] == "assumed":
        parts.append(step["state"])
    return [*parts, *identify_faults(step)]


def _shorten_model_name(header: Header) -> str:
    """Return `raft` for `protocols/raft.py:Raft --with eager.py`."""
    where = header.model.partition(" --with ")[0].removeprefix("mutant:").partition(":")[0]
    return re.split(r"[/.]", where.removesuffix(".py"))[-1]


def slugify(text: str) -> str:
    """Make text safe for use in a file name."""
    return re.sub(r"[^\w-]+", "-", text)[:60]
