"""The renames in a model since a file was committed, as the comparison of its versions in Git finds them.

Each commit is compared with the next, so a property that was rewritten in one and renamed in another is followed.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from itertools import pairwise
from pathlib import Path

from ....models.language import ModelError
from ....models.language.external import is_external
from ...definitions.parts import make_name, split_name
from ...loading.git import GitError, find_top, git
from ...loading.importing import ModuleScope
from ...loading.model import load
from ...loading.model_errors import convert_model_errors
from ..compare.definitions import match_definitions
from ..compare.pair import Pair
from ..compare.side import Side
from ..compare.version import Version
from .base import check_out_base

MAX_COMMITS = 8
"""The commits that are compared: the file's own, and the latest ones."""


class ModelHistory:
    """The versions of a model, which has the same name in each. No module of the model may be imported globally."""

    def __init__(self, model: str, candidates: Sequence[str]) -> None:
        self._model, self._candidates = model, candidates
        self._found: dict[tuple[str, ...], set[tuple[str, str]]] = {}

    def find_renames(self, since: Path) -> set[tuple[str, str]]:
        """Return each former name with today's. There are none outside a repository."""
        try:
            commits = self._list_commits(since)
        except GitError, ModelError:
            return set()
        if commits not in self._found:
            self._found[commits] = self._compare(commits)
        return self._found[commits]

    def _list_commits(self, since: Path) -> tuple[str, ...]:
        """Return the commit that last wrote a file, and those that have changed the model since, oldest first."""
        top = find_top(Path())
        files = [str(file.resolve()) for file in self._load().imported.files if file.resolve().is_relative_to(top)]
        if not files:
            return ()
        written = git(top, "log", "-1", "--format=%H", "--", str(since.resolve()))
        if not written:
            return tuple(git(top, "rev-parse", "HEAD"))
        later = git(top, "log", f"-{MAX_COMMITS - 1}", "--topo-order", "--format=%H", f"{written[0]}..", "--", *files)
        return written[0], *reversed(later)

    def _compare(self, commits: Sequence[str]) -> set[tuple[str, str]]:
        renames: dict[str, str] = {}
        with ExitStack() as copies:
            sides = []
            for commit in commits:
                with suppress(ModelError):  # the model of that commit need not load today
                    names = [_relative(name) for name in (self._model, *self._candidates)]
                    with copies.enter_context(check_out_base(commit, Path.cwd())).entered():
                        sides.append(_analyse(ModelHistory(names[0], names[1:])._load()))
            if sides:
                with suppress(ModelError):
                    sides.append(_analyse(self._load()))
            for old, new in pairwise(sides):
                with suppress(ModelError), convert_model_errors():
                    latest = _list_renames(Pair(old, new))
                    renames = {first: latest.get(name, name) for first, name in renames.items()} | latest
        pairs = {(split_name(old)[1][-1], split_name(new)[1][-1]) for old, new in renames.items()}
        return {(old, new) for old, new in pairs if old != new}

    def _load(self) -> Version:
        imported = ModuleScope()
        with imported.activate(), convert_model_errors():
            loaded = load(self._model, self._candidates)
            if is_external(loaded.model):
                raise ModelError("needs-model", "the history of real code is not compared")
            return Version(loaded.name, loaded.model(**loaded.parameters), imported)


def _relative(name: str) -> str:
    """Return the name of a model as it is in a copy of the repository."""
    return os.path.relpath(name) if os.path.isabs(name) else name


def _analyse(version: Version) -> Side:
    with convert_model_errors():
        return Side.of(version, version.protocol.parameters)


def _list_renames(pair: Pair) -> dict[str, str]:
    """Return the renames of a pair. The comparison pairs any lost step with a new one, but here code must be equal."""
    old_code, new_code = (
        {part.step: part.test for part in side.definitions.list_steps()} for side in (pair.base, pair.candidate)
    )
    renames = {}
    for old, new in pair.renames.items():
        kind = split_name(old)[0]
        is_same_step = kind == "step" and old_code.get(old) == new_code.get(new)
        if is_same_step or kind in ("parameter", "field", "class", "item", "member"):
            renames[old] = new
    for (_, old), (_, new) in match_definitions(pair).items():
        if old != new:
            renames[make_name("property", old)] = make_name("property", new)
    return renames
