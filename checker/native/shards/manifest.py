"""The file that makes a checkpoint of some journals: what was asked, and how much of each counts."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ....models.language import ModelError
from .files import sync_folder
from .journal import damaged
from .ledger import Ledger

SCHEMA = "quorate.checkpoint/1"
NAMES = "checkpoint-*.json"


class Manifest(NamedTuple):
    """`asked` is all that a result depends on, by name; `bounded` says why messages are, if that was not asked for."""

    asked: Mapping[str, str]
    bounded: str
    ledger: Ledger


def digest(data: object) -> str:
    """What stands for anything that JSON can hold."""
    return hashlib.sha256(json.dumps(data).encode()).hexdigest()


def write(folder: Path, manifest: Manifest) -> None:
    """Write it whole or not at all. Errors: `OSError`."""
    data = {"schema": SCHEMA, **manifest._asdict(), "ledger": manifest.ledger.as_data()}
    begun = folder / "checkpoint.part"
    with begun.open("w") as file:
        file.write(json.dumps({"sha256": digest(data), **data}))
        file.flush()
        os.fsync(file.fileno())
    begun.replace(folder / NAMES.replace("*", f"{len(manifest.ledger.levels):09}"))
    sync_folder(folder)


def all_in(folder: Path) -> list[Path]:
    """The manifests in a folder, the latest last."""
    return sorted(folder.glob(NAMES.replace("*", "[0-9]" * 9)))


def read(path: Path, asked: Mapping[str, str]) -> Manifest:
    """Errors: `ModelError` if it is damaged, or if anything else was asked."""
    data = _whole(path)
    then, now = {"the format": data["schema"], **data.get("asked", {})}, {"the format": SCHEMA, **asked}
    changed = [name for name in now if name in then and then[name] != now[name]]
    if then != now:
        raise another(path.parent, "; ".join(f"{name} was {then[name]}, and is {now[name]}" for name in changed[:3]))
    return Manifest(asked, data["bounded"], Ledger.of_data(data["ledger"]))


def _whole(path: Path) -> dict[str, Any]:
    instead = "remove it: then the search goes on from the checkpoint before it, if there is one"
    try:
        data = json.loads(path.read_bytes())
    except (OSError, ValueError) as error:
        raise damaged(path, f"it cannot be read: {error}", instead) from error
    if not isinstance(data, dict) or data.pop("sha256", None) != digest(data):
        raise damaged(path, "it is not what was written", instead)
    return data


def another(folder: Path, why: str) -> ModelError:
    """That a checkpoint is not of this search."""
    instead = "resume with the model, the options and the quorate that made it, or begin anew in another folder"
    return ModelError(
        "other-checkpoint", f"the checkpoint in {folder} is of another search", because=why, instead=instead
    )
