"""Checkpoint manifests: the identity of a search and the valid range of each journal."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ....models.language import ModelError
from .files import sync_folder
from .history import SearchHistory
from .journal import damage_error

SCHEMA = "quorate.checkpoint/2"
SCHEMA_1 = "quorate.checkpoint/1"
NAMES = "checkpoint-*.json"
PARTIAL = "checkpoint.part"


class Manifest(NamedTuple):
    """Contents of a manifest file. The field names are its JSON keys, besides the `network_level` that they imply.

    `asked` holds every input that affects the result. `bounded` is the reason for a fallback to bounded messages.
    `release` identifies the code that wrote the manifest, and is empty before 0.3.0.
    """

    asked: Mapping[str, str]
    bounded: str
    ledger: SearchHistory
    schema: str = SCHEMA
    release: str = ""


def digest(data: object) -> str:
    """Return the SHA-256 digest of JSON-compatible data."""
    return hashlib.sha256(json.dumps(data).encode()).hexdigest()


def write(folder: Path, manifest: Manifest, name: str = "") -> None:
    """Write a manifest atomically. Raises: `OSError`."""
    is_unbounded = manifest.asked.get("messages") == "any" and not manifest.bounded
    data = {**manifest._asdict(), "ledger": manifest.ledger.as_data()}
    data["network_level"] = "repeating" if is_unbounded else "declared"  # Shards do not consume messages.
    temporary = folder / PARTIAL
    with temporary.open("w") as file:
        file.write(json.dumps({"sha256": digest(data), **data}))
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(folder / (name or NAMES.replace("*", f"{len(manifest.ledger.levels):09}")))
    sync_folder(folder)


def list_manifests(folder: Path) -> list[Path]:
    """Return the manifests in `folder`, oldest first."""
    return sorted(folder.glob(NAMES.replace("*", "[0-9]" * 9)))


def read(path: Path) -> Manifest:
    """Read a manifest of any known format version. Raises `ModelError` if it is damaged or too new."""
    data = _read_verified(path)
    if data.get("schema") not in (SCHEMA, SCHEMA_1):
        what = f"{path} has the format {data.get('schema')}, and this quorate reads up to {SCHEMA}"
        raise ModelError("other-checkpoint", what, instead="upgrade quorate")
    try:
        ledger = SearchHistory.of_data(data["ledger"])
        return Manifest(dict(data["asked"]), data["bounded"], ledger, data["schema"], data.get("release", ""))
    except (KeyError, TypeError, ValueError) as error:
        raise damage_error(path, f"it is not a manifest: {error!r}") from error


def require_same(folder: Path, then: Mapping[str, str], now: Mapping[str, str]) -> None:
    """Raise `ModelError` unless two searches have the same identity."""
    changed = [name for name in {**now, **then} if then.get(name) != now.get(name)]
    if changed:
        changes = (f"{name} was {then.get(name) or 'none'}, and is {now.get(name) or 'none'}" for name in changed[:3])
        raise mismatch_error(folder, "; ".join(changes))


def _read_verified(path: Path) -> dict[str, Any]:
    instead = "delete it to resume from the previous checkpoint, if there is one"
    try:
        data = json.loads(path.read_bytes())
    except (OSError, ValueError, RecursionError) as error:
        raise damage_error(path, f"it cannot be read: {error}", instead) from error
    if not isinstance(data, dict) or data.pop("sha256", None) != digest(data):
        raise damage_error(path, "its checksum does not match", instead)
    return data


def mismatch_error(folder: Path, why: str) -> ModelError:
    """Build the error for a checkpoint that belongs to a different search."""
    instead = "resume with the same model and options, or start again in another folder"
    return ModelError(
        "other-checkpoint", f"the checkpoint in {folder} belongs to a different search", because=why, instead=instead
    )
