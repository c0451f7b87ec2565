"""The configuration of a repository: `quorate.toml`, or `[tool.quorate]` in `pyproject.toml`."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, NamedTuple

from ....models.language import ModelError, Place
from ....models.language.diagnostics import parse_acceptances
from ....models.language.errors import suggest_names
from ....models.language.external import Implementation
from ...loading.model import ModelSpec
from ...loading.name_clashes import require_same_module, require_unambiguous
from ...pipeline.planning.plan import validate
from ...pipeline.proving.request import ProofRequest
from ...pipeline.requests.request import CheckRequest, Origin
from ..saved_traces import read_trace_prefix
from .document import CHECKS_KEY, ROOT_TABLE, TomlDocument
from .entry import ConfiguredCheck
from .values import FIELDS, KEYS, PATH_KEYS, PROOF_KEYS, SHARED_KEYS, InvalidConfigValue

CONFIG_FILES: Mapping[str, tuple[str, ...]] = {"quorate.toml": (), "pyproject.toml": ("tool", "quorate")}
"""The configuration file names, each with the path of quorate's section."""


WEAKENINGS_KEY = "weakening"


class Acceptance(NamedTuple):
    """A `[[weakening]]` table: a person's consent to the weakenings of one check in one change."""

    check: str
    what: tuple[str, ...]
    id: str
    reason: str = ""


@dataclass(frozen=True)
class Configuration:
    """The configured checks and the accepted weakenings, in file order."""

    file: Path
    entries: tuple[ConfiguredCheck, ...]
    accepted: tuple[Acceptance, ...] = ()

    def format_acceptance(self, acceptance: Acceptance) -> str:
        """Return the table that a person adds to the file."""
        header = f"[[{'.'.join((*CONFIG_FILES[self.file.name], WEAKENINGS_KEY))}]]"
        items = [f"    {quote_string(text)}," for text in acceptance.what]
        return "\n".join(
            [header, f"check = {quote_string(acceptance.check)}", f'id = "{acceptance.id}"', "what = [", *items, "]"]
        )


def quote_string(text: str) -> str:
    """Return a TOML string."""
    return json.dumps(text, ensure_ascii=False)


def load_configuration(folder: Path, *, root: Path | None = None, is_current: bool = True) -> Configuration:
    """Load the configuration in `folder` or its nearest parent within `root`, by default the repository.

    In that of an earlier commit, the programs that `node` names need not exist, and a model name may be ambiguous.

    Raises: `ModelError` if it is missing or invalid, or if one folder has two.
    """
    folder = folder.resolve()
    root = root or find_repository(folder)
    for ancestor in (folder, *folder.parents):
        if not ancestor.is_relative_to(root):
            continue
        documents = find_documents(ancestor)
        if len(documents) > 1:
            raise ModelError(
                "two-configurations",
                f"both {' and '.join(str(document.file) for document in documents)} configure quorate",
                instead="keep one of them",
            )
        if documents:
            entries = list(_parse_entries(documents[0], is_current=is_current))
            names = tuple(entry.name for entry in entries)
            entries = [replace(entry, configured=names) for entry in entries]
            return Configuration(documents[0].file, tuple(entries), tuple(_parse_acceptances(documents[0])))
    raise ModelError(
        "no-configuration",
        f"no configuration found in {' or '.join(CONFIG_FILES)}, in this folder or its parents within the repository",
        instead="run quorate init to create one",
    )


def find_repository(folder: Path) -> Path:
    """Return the root of the enclosing Git repository, or `folder` if there is none."""
    return next((ancestor for ancestor in (folder, *folder.parents) if (ancestor / ".git").exists()), folder)


def find_documents(folder: Path) -> list[TomlDocument]:
    """Return the files in `folder` that configure quorate. Raises: `ModelError` if one cannot be read."""
    documents = [
        TomlDocument(folder / name, section) for name, section in CONFIG_FILES.items() if (folder / name).exists()
    ]
    return [document for document in documents if document.table is not None]


def _parse_acceptances(document: TomlDocument) -> Iterator[Acceptance]:
    tables = document.table.get(WEAKENINGS_KEY, [])
    for table in tables if isinstance(tables, list) else [{}]:
        is_valid = isinstance(table, dict) and {"check", "what", "id"} <= table.keys() <= set(Acceptance._fields)
        if is_valid and isinstance(table["what"], list):
            texts = [table["check"], table["id"], table.get("reason", ""), *table["what"]]
            if all(isinstance(text, str) for text in texts):
                yield Acceptance(**{**table, "what": tuple(table["what"])})
                continue
        what = f"each {WEAKENINGS_KEY} must be a table with check, id and the list what, and optionally reason"
        raise _error(document, ROOT_TABLE, WEAKENINGS_KEY, what, "copy it from the output of quorate ci --compare")


def _parse_entries(document: TomlDocument, *, is_current: bool) -> Iterator[ConfiguredCheck]:
    if not isinstance(document.table, Mapping):
        raise _error(document, ROOT_TABLE, "", "the configuration must be a table")
    for key in document.table:
        if key not in (CHECKS_KEY, WEAKENINGS_KEY):
            raise _unknown_key_error(document, ROOT_TABLE, key, [CHECKS_KEY, WEAKENINGS_KEY])
    tables = document.table.get(CHECKS_KEY, [])
    if not isinstance(tables, list) or not all(isinstance(table, dict) for table in tables):
        raise _error(
            document,
            ROOT_TABLE,
            CHECKS_KEY,
            f"{CHECKS_KEY} must be an array of tables",
            f"write {check_header(document)} above each",
        )
    if not tables:
        raise _error(
            document, ROOT_TABLE, "", "no checks are configured", f"add {check_header(document)} with a name and model"
        )
    names = [table.get("name") for table in tables]
    for number, table in enumerate(tables):
        if "name" in table and table["name"] in names[:number]:
            raise _error(document, number, "name", f"duplicate check name {table['name']}")
        yield _parse_entry(document, number, table, is_current=is_current)


def _parse_entry(
    document: TomlDocument, number: int, table: Mapping[str, object], *, is_current: bool
) -> ConfiguredCheck:
    values = {key.replace("_", "-"): _parse_value(document, number, key, value) for key, value in table.items()}
    places = {key.replace("_", "-"): document.place(number, key) for key in table}
    for key in table:
        if "_" in key and key.replace("_", "-") in table:
            raise _error(document, number, key, f"{key} is set twice", "keep one spelling")
    for key in ("name", "model"):
        if key not in values:
            raise _error(document, number, "", f"a check needs a {key}")
    proof = _parse_proof(values, places)
    folder, settings = document.file.parent, dict(values)
    if is_current:
        _require_unambiguous_names(values, folder, places)
    candidates = tuple(rebase_path(folder, candidate) for candidate in values.get("with", ()))
    model = rebase_path(folder, values["model"])
    values |= {key: os.path.relpath(folder / values[key]) for key in PATH_KEYS if key in values}
    options = {field: values[key] for key, field in FIELDS.items() if key in values}
    request = CheckRequest(origin=Origin.CONFIGURATION, **options)
    try:
        validate(request)
    except ModelError as error:
        keys = ("exactly", "time", "resume", "shards", "state-limit")
        place = next(places[key] for key in keys if key in places)
        what, instead = error.what.replace("--", ""), error.instead.replace("--", "")
        raise ModelError("bad-configuration", what, place=place, instead=instead) from error
    try:
        begin = read_trace_prefix(values.get("from"))
    except ModelError as error:
        error.place = error.place or places["from"]
        raise
    node = _parse_node(values["node"], folder, places["node"]) if "node" in values and is_current else None
    spec = ModelSpec(model, candidates, values.get("size"), values.get("parameters", {}), begin, node)
    return ConfiguredCheck(
        name=values["name"],
        asked=spec,
        request=request.for_model(spec),
        start=values.get("from", ""),
        known=values.get("expect", ""),
        traces=Path(os.path.relpath(folder / values.get("traces", f"traces/{values['name']}"))),
        folder=folder,
        places=places,
        proof=proof,
        is_strict=values.get("strict", False),
        accepted=parse_acceptances(values.get("accept", ())),
        allows_inconclusive=values.get("allow-inconclusive", False),
        settings=settings,
    )


def _require_unambiguous_names(values: Mapping[str, Any], folder: Path, places: Mapping[str, Place]) -> None:
    for key, name in (("model", values["model"]), *(("with", name) for name in values.get("with", ()))):
        try:
            require_unambiguous(name, folder)
            require_same_module(name, folder)
        except ModelError as error:
            error.place = places[key]
            raise


def _parse_node(command: str | list[str], folder: Path, place: Place) -> Implementation:
    from ...nodes.implementations import Executable

    try:
        return Executable(command, folder)
    except ModelError as error:
        raise ModelError("bad-configuration", error.what, place=place, instead=error.instead) from error


def _parse_proof(values: Mapping[str, Any], places: Mapping[str, Place]) -> ProofRequest | None:
    """Return the requested proof, or None for a search. Raises: `ModelError` for a key of the other kind."""
    proved = values.get("prove", False)
    for key in values:
        if not proved and key in PROOF_KEYS:
            what = f"{key} applies only to a proof"
            raise ModelError("bad-configuration", what, place=places[key], instead="add prove = true")
        if proved and key not in (*SHARED_KEYS, *PROOF_KEYS) and (key, values[key]) != ("expect", ""):
            advice = 'list the invariants as prove = ["NAME"]' if key == "properties" else "remove it"
            raise ModelError("bad-configuration", f"{key} does not apply to a proof", place=places[key], instead=advice)
    if not proved:
        return None
    return ProofRequest(
        invariants=None if proved is True else proved,
        unbounded=values.get("unbounded", ()),
        any=values.get("any", ()),
        time_limit=values.get("time-limit"),
        seconds=values.get("time"),
        seed=values.get("seed", 0),
        jobs=values.get("threads"),
    )


def rebase_path(folder: Path, name: str, base: Path | None = None) -> str:
    """Make the file in a model name relative to `base`, by default the working directory, instead of `folder`."""
    file = re.fullmatch(r"(.*?(?:\.py|/.*?))((?::\w+)?)", name)
    return f"{os.path.relpath(folder / file[1], base)}{file[2]}" if file else name


def _parse_value(document: TomlDocument, number: int, key: str, value: object) -> Any:
    parse = KEYS.get(key.replace("_", "-"))
    if parse is None:
        raise _unknown_key_error(document, number, key, list(KEYS))
    try:
        return parse(value)
    except InvalidConfigValue as invalid:
        raise _error(document, number, key, f"{key} must be {invalid}", invalid.instead) from invalid


def _unknown_key_error(document: TomlDocument, number: int, key: str, known: list[str]) -> ModelError:
    return ModelError(
        "unknown-key", f"unknown key {key}", place=document.place(number, key), instead=suggest_names(key, known)
    )


def _error(document: TomlDocument, number: int, key: str, what: str, instead: str = "") -> ModelError:
    return ModelError("bad-configuration", what, place=document.place(number, key), instead=instead)


def check_header(document: TomlDocument) -> str:
    """Return the line that starts a check in a configuration file."""
    return f"[[{'.'.join((*CONFIG_FILES[document.file.name], CHECKS_KEY))}]]"
