"""The directory of the first import, which looks like the user's and takes the changes in its place.

A module may read `settings.toml` and empty `data/log` while it is imported. The mirror starts with a link for each
entry of the user's directory, so even a C library finds the first. A link becomes a copy before Python code uses it.

A link that stays leads outside, so a change through it is refused.
"""

from __future__ import annotations

import os
import shutil
from contextlib import suppress
from pathlib import Path

from .changes import is_within
from .early_paths import MAX_BYTES


class Mirror:
    """The current directory, at the same path below `root`. That place is `directory`."""

    def __init__(self, root: str) -> None:
        self.root = root
        self.directory = os.path.normpath(root + os.getcwd())
        self._has_parents = False
        os.makedirs(self.directory)
        self._link_entries(self.directory)

    def prepare(self, path: str, *, is_changed: bool = False) -> None:
        """Replace the links along an absolute path. A large file is copied only for a change."""
        path = os.path.normpath(path)
        if not is_within(path, self.root) or is_within(self.directory, path):
            return
        if not is_within(path, self.directory):
            self._link_parents()
        place = self.root
        for name in Path(path).relative_to(self.root).parts:
            place = os.path.join(place, name)
            with suppress(OSError):
                self._replace_link(place, is_changed)

    def prepare_listing(self, path: str) -> None:
        """Replace the links to the folders in a folder, since a walk of the tree would skip them."""
        if is_within(os.path.normpath(path), self.directory):
            for folder in Path(path).iterdir():
                if folder.is_dir():
                    self.prepare(str(folder))
        elif is_within(os.path.normpath(path), self.root):
            self._link_parents()

    def _replace_link(self, place: str, is_changed: bool) -> None:
        original = place.removeprefix(self.root)
        if not os.path.islink(place) or os.readlink(place) != original:
            return
        if original == self.root:  # a walk of the tree would never end
            return
        if os.path.isdir(original):
            os.remove(place)
            os.mkdir(place)
            self._link_entries(place)
        elif os.path.isfile(original) and (is_changed or os.path.getsize(original) <= MAX_BYTES):
            copy = shutil.copy2(original, self.root + ".copy")
            os.replace(copy, place)

    def _link_parents(self) -> None:
        """Let `..` lead to what it does for the user. Few programs need that, and a parent may be huge."""
        if not self._has_parents:
            self._has_parents = True
            for parent in map(str, Path(self.directory).parents):
                if is_within(parent, self.root):
                    self._link_entries(parent)

    def _link_entries(self, place: str) -> None:
        original = place.removeprefix(self.root) or os.sep
        with suppress(PermissionError):
            for name in os.listdir(original):
                with suppress(FileExistsError):
                    os.symlink(os.path.join(original, name), os.path.join(place, name))
