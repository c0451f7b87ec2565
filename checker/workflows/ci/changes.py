"""Select the checks whose verdict may differ from that at an earlier commit."""

from __future__ import annotations

from pathlib import Path

from ....models.language import ModelError
from ....models.language.origins import PACKAGE_ROOT
from ...loading.git import SUBMODULE, SYMLINK, GitError, git
from ...loading.git_changes import list_changed_files
from ...loading.git_failures import reading_repository
from .configuration import CONFIG_FILES, Configuration, find_repository
from .dependencies import known_inputs, possible_inputs
from .entry import ConfiguredCheck
from .installation import source_folder

PINS = ("*.toml", "*.lock", "*.txt", "*.in", "*.cfg", "*.yml", "*.yaml", "setup.py", "Pipfile", "*Dockerfile*")
"""Files that may determine the installed version of quorate."""


def changed_since(revision: str, configuration: Configuration) -> list[ConfiguredCheck]:
    """Return all checks except those whose inputs are known, and unchanged since the merge base with `revision`.

    Uncommitted and untracked files count as changed.
    Raises: `ModelError` if there is no such revision, no common commit, or no repository.
    """
    top = find_repository(configuration.file.parent)
    base = find_merge_base(top, revision)
    with reading_repository(top):
        changes = list_changed_files(top, base)
        tracked = git(top, "ls-files", "-z")
        others = git(top, "ls-files", "-z", "--others", "--exclude-standard", "--directory")
        changed_pins = list_changed_files(top, base, "-Gquorate", patterns=PINS)
    changed = {top / name for name in changes}
    unchanged = {top / name for name in tracked} - changed
    deleted = {file for file in changed if not file.exists()}
    own_source = [folder for folder in (PACKAGE_ROOT, source_folder()) if folder]
    affects_all = (
        configuration.file.resolve() not in unchanged
        or any(file.name in CONFIG_FILES and Path.cwd().is_relative_to(file.parent) for file in deleted)
        # A link or a deleted module can redirect an import to a file that has not changed.
        or any(modes & {SYMLINK, SUBMODULE} for modes in changes.values())
        or any((top / name).is_symlink() for name in others)
        or any(file.suffix == ".py" for file in deleted)
        or any(file.is_relative_to(folder) for file in changed for folder in own_source)
        or any(map(_may_pin_quorate, changed))
        or changed_pins
    )
    if affects_all:
        return list(configuration.entries)
    # Git reports neither what a sparse checkout leaves out, nor what a submodule lacks.
    doubtful = changed | {path for path in unchanged if not path.is_file()}

    def may_differ(entry: ConfiguredCheck) -> bool:
        inputs = known_inputs(entry)
        if inputs is None or not inputs <= unchanged:
            return True
        return any(doubtful.intersection((file, *file.parents)) for file in possible_inputs(entry))

    return list(filter(may_differ, configuration.entries))


def find_merge_base(top: Path, revision: str) -> str:
    """Return the last commit that a revision has in common with HEAD. Raises: `ModelError` if there is none."""
    try:
        return git(top, "merge-base", "--", revision, "HEAD")[0]
    except GitError as refused:
        advice = "name an existing revision; actions/checkout fetches all of them with fetch-depth: 0"
        raise ModelError(
            "no-changes",
            "cannot determine which files have changed",
            because=str(refused) or "the revision and this branch have no commit in common",
            instead=refused.advice or advice,
        ) from refused


def _may_pin_quorate(file: Path) -> bool:
    if file.match("quorate-*.whl"):
        return True
    # Lock files have the name and the version on different lines, so the diff alone does not show it.
    return any(map(file.match, PINS)) and file.is_file() and b"quorate" in file.read_bytes().lower()
