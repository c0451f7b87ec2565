"""Keep both the tests and the checks if pytest is given a folder and a configuration in it.

    pytest . pyproject.toml

pytest 8 then skips the folder (its issue 12083), and pytest 9 the file. So the plugin takes the file out of the
arguments, and collects it when the folder is searched. A file that this search misses is an error.
"""

from __future__ import annotations

import os
from pathlib import Path

import pytest


class NamedConfigurations:
    """The TOML files among pytest's arguments, which may come from `testpaths`."""

    def __init__(self, config: pytest.Config) -> None:
        self._config = config
        paths = [self._resolve(argument) for argument in config.args]
        folders = {path for path in paths if path.is_dir()}
        self.files = {path for path in paths if path.suffix == ".toml" and path.is_file()}
        self._in_folders = {file for file in self.files if not folders.isdisjoint(file.parents)}
        self.found: set[Path] = set()

    def list_other_arguments(self) -> list[str]:
        """Return the arguments, without the files that lie in a named folder."""
        return [argument for argument in self._config.args if self._resolve(argument) not in self._in_folders]

    def require_found(self) -> None:
        """Raise `UsageError` if the search of a folder has missed a named file, unless `--ignore` asks for that."""
        ignored = {self._resolve(argument) for argument in self._config.getoption("ignore") or ()}
        for file in sorted(self._in_folders - self.found):
            if ignored.isdisjoint([file, *file.parents]):
                raise pytest.UsageError(
                    f"the checks of {file} would not run, because pytest skips it while it searches a folder above; "
                    "in testpaths or on the command line, name the folders of your tests instead of that folder"
                )

    def _resolve(self, argument: str) -> Path:
        return Path(os.path.abspath(self._config.invocation_params.dir / argument.partition("::")[0]))
