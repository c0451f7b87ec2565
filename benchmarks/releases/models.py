"""The models that both builds check: known bugs, correct models, and edits of the corrected twins."""

from __future__ import annotations

import ast
import shutil
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from itertools import zip_longest
from pathlib import Path
from random import Random

from quorate.checker.frontend import compile_model
from quorate.checker.runtime.pool import run_forked
from quorate.checker.workflows.mutation.edits import Edit
from quorate.checker.workflows.mutation.mistakes import substitute
from quorate.models.language import ModelError

from ..bounds import BoundsCase, cases, held_out_cases
from ..cases import CASES_FOLDER
from ..mutation import describe, shuffled_edits
from ..without_rules import load_arguments

STALLS = sorted((CASES_FOLDER / "stalls").glob("[a-z]*.py"))
LIMITS = sorted((CASES_FOLDER / "limits").glob("[a-z]*.py"))


class Kind(StrEnum):
    """The category of a model. An edit counts as a bug only if the older build reports one in it."""

    STALL = "stall"
    LIMIT = "limit"
    BUG = "bug"
    EDIT = "edit"
    CORRECT = "correct"


@dataclass(frozen=True)
class Model:
    """The arguments of `quorate check`. An edit also has its position in the shuffled edits of that model."""

    name: str
    kind: Kind
    arguments: Sequence[str]
    position: int = 0
    seed: int = 0


def list_models(edits: int, seed: int) -> list[Model]:
    """Return the models with the kinds in turn, so that a run of any length is a sample of each kind."""
    stalls = [BoundsCase(file.stem, "stall", [str(file)]) for file in STALLS]
    limits = [BoundsCase(file.stem, "limit", [str(file)]) for file in LIMITS]
    groups: dict[Kind, list[Model]] = {kind: [] for kind in Kind}
    twins = []
    for case in (*stalls, *limits, *cases(), *held_out_cases()):
        if case.name.endswith("_fixed"):
            kind = Kind.CORRECT
            twins.append(case)
        elif case.kind == "unchanged":
            kind = Kind.CORRECT
        elif case.kind in (Kind.STALL, Kind.LIMIT):
            kind = Kind(case.kind)
        elif case.kind in ("candidate", "standalone", "held-out"):
            kind = Kind.BUG
        else:
            continue
        groups[kind].append(Model(case.name, kind, case.arguments))
    for group in groups.values():
        Random(seed).shuffle(group)
    Random(seed).shuffle(twins)
    for position in range(edits):
        for twin in twins:
            name = f"{twin.name}-{seed}.{position}"
            groups[Kind.EDIT].append(Model(name, Kind.EDIT, twin.arguments, position, seed))
    # A pass takes the whole budget of a check, and a bug seconds. So a round has more bugs than correct models.
    bugs, edited = iter(groups[Kind.BUG]), iter(groups[Kind.EDIT])
    return _in_turn(groups[Kind.STALL], groups[Kind.LIMIT], bugs, edited, groups[Kind.CORRECT], bugs, edited)


def _in_turn(*groups: Iterable[Model]) -> list[Model]:
    return [model for turn in zip_longest(*groups) for model in turn if model is not None]


def copy_files(arguments: Sequence[str], folder: Path) -> list[str]:
    """Copy a model's file and its siblings out of this package, where a user has them. Return the new arguments."""
    copied = []
    for argument in arguments:
        if argument.endswith(".py"):
            file = Path(argument)
            target = folder / file.parent.name
            shutil.copytree(file.parent, target, ignore=shutil.ignore_patterns("__pycache__"), dirs_exist_ok=True)
            copied.append(str(target / file.name))
        else:
            copied.append(argument)
    return copied


def make_edit(file: Path, position: int, seed: int) -> str | None:
    """Write an edit into the copy of a model, and describe it. Return None if there is none, or it does not compile."""

    def choose() -> Iterator[tuple[str, Path, str]]:
        edits = shuffled_edits(load_arguments([str(file)]), seed)
        own = [edit for edit in edits if Path(edit.place.file).parent.samefile(file.parent)]
        if position < len(own):
            edit = own[position]
            for source in edited_sources(edit):
                yield describe(edit), Path(edit.place.file), source

    # Each version of the model is loaded in a worker, since a process would keep the modules of the first.
    for description, edited, source in list(run_forked(choose)):
        edited.write_text(source)
        [compiles] = run_forked(lambda: [_compiles(file)])
        if compiles:
            return description
    return None


def edited_sources(edit: Edit) -> Iterator[str]:
    """Yield the text of the edited file, for each way to make an edit."""
    original = Path(edit.place.file).read_text()
    if edit.mistake is None:
        yield from _with_volatile_field(original, edit.place.line)
        return
    for replacement in edit.mistake.replacements:
        module = ast.parse(original)
        substitute(module, edit.mistake.node, replacement)
        yield ast.unparse(module) + "\n"


def _with_volatile_field(original: str, line: int) -> Iterator[str]:
    module = ast.parse(original)
    for index, statement in enumerate(module.body):
        for node in ast.walk(statement):
            if isinstance(node, ast.AnnAssign) and node.lineno == line and isinstance(node.value, ast.Call):
                node.value.func = ast.Name("volatile")
                module.body.insert(index, ast.ImportFrom("quorate.models.language", [ast.alias("volatile")], 0))
                yield ast.unparse(module) + "\n"
                return


def _compiles(file: Path) -> bool:
    try:
        compile_model(load_arguments([str(file)])())
    except ModelError:
        return False
    return True
