"""Checkpoint folders: locking, saving, resuming and migration. The last two manifests are retained."""

from __future__ import annotations

import fcntl
import os
import secrets
import socket
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from ....models.language import ModelError
from ...codegen.layout.room import ALL_DENSE
from ...codegen.layout.slots import SlotOverflow
from ..native.base.fallbacks import NeedsRoom
from . import manifest
from .files import sync_folder, translate_io_errors
from .history import SearchHistory
from .manifest import Manifest
from .ownership import LOCK, MIGRATION, RESERVE, RESERVED_BYTES, list_journals, list_own_manifests, require_own_files

INTERVAL_SECONDS = 5.0
"""Minimum time between checkpoints. Each costs only one manifest write."""


class StoredSearch(NamedTuple):
    """The identity of a stored search in the terms of this one, and whether its states can be used as they are.

    With `may_be_outdated`, the release that wrote it may have had other states or another layout for the same model.
    """

    identity: Mapping[str, str]
    trusted: bool
    may_be_outdated: bool


Upgrade = Callable[[Manifest], StoredSearch]


class Checkpoints:
    """The checkpoints of one run. If the run falls back to another search, that search replaces them.

    `bounded` is as in `Manifest`, `depth` is the depth of the last checkpoint, and `layout` identifies the state
    layout.

    A checkpoint that is untrusted or has another layout is `recomputed`: its levels are computed again. So are levels
    that cannot be converted to more slots. Either kind is `unverified`, and stays on disk, until the search catches up.
    `verified_depth` is then the depth of the former. If the model should mean the same, the levels must have the same
    sizes, and the old files are then deleted. Otherwise they move to the subfolder `archive`, as the cause may be an
    edit.
    """

    def __init__(self, folder: Path, identity: Mapping[str, str], release: str) -> None:
        self.folder = folder
        self.bounded = self.layout = ""
        self.depth = self.verified_depth = 0
        self.unverified: Manifest | None = None
        self.recomputed: Manifest | None = None
        self.archive: Path | None = None
        self._identity = identity
        self._release = release
        self._stored: Manifest | None = None
        self._may_be_outdated = False
        self._asked_room: Mapping[str, int] | None = None
        self._due = 0.0

    @classmethod
    @contextmanager
    def opened(
        cls, folder: Path, identity: Mapping[str, str], *, resume: bool, upgrade: Upgrade, release: str = ""
    ) -> Iterator[Checkpoints]:
        """Lock and load `folder`. Raises: `ModelError` if it is unavailable or its contents are incompatible."""
        if resume and not os.path.isdir(folder):
            raise ModelError("no-checkpoint", f"the folder {folder} does not exist", instead="omit --resume to start")
        with _locked(folder):
            manifests = manifest.list_manifests(folder)
            if manifests and not resume:
                instead = "add --resume to continue from it, or choose another folder"
                raise ModelError("checkpoint-exists", f"{folder} already contains a checkpoint", instead=instead)
            checkpoints = cls(folder, identity, release)
            if manifests:
                checkpoints._load(manifest.read(manifests[-1]), upgrade)
            try:
                yield checkpoints
            finally:
                with suppress(OSError):
                    (folder / RESERVE).unlink()

    def _load(self, stored: Manifest, upgrade: Upgrade) -> None:
        identity, trusted, self._may_be_outdated = upgrade(stored)
        manifest.require_same(self.folder, identity, self._identity)
        self.bounded, self.depth = stored.bounded, stored.ledger.depth
        migration = self._find_migration(stored)
        if trusted and migration is None:
            self._stored = stored
            return
        self.unverified, self._stored = stored, migration
        if self._may_be_outdated or not trusted:
            self._recompute(stored)
        if self.archive:  # the other release's reason for a fallback may be gone
            self.bounded = migration.bounded if migration else ""

    def _find_migration(self, stored: Manifest) -> Manifest | None:
        """Return the levels that an interrupted run has computed again, if they belong to this search."""
        if not (self.folder / MIGRATION).exists():
            return None
        migration = manifest.read(self.folder / MIGRATION)
        has_caught_up = bool(migration.ledger.files & stored.ledger.files)  # It was killed before it deleted this file.
        is_ours = migration.asked == self._identity and migration.release == self._release
        return migration if is_ours and not has_caught_up else None

    def _recompute(self, stored: Manifest) -> None:
        self.unverified = self.recomputed = stored
        if self._may_be_outdated:
            self.archive = self.folder / f"earlier-{manifest.digest([stored.asked, stored.ledger.as_data()])[:8]}"

    @property
    def _pending_archive(self) -> Path | None:
        """The folder for the unverified checkpoint, if that need not have the levels of this search."""
        return self.archive if self.unverified is self.recomputed else None

    def begin(self, fresh: SearchHistory) -> SearchHistory:
        """Return the history to continue from: the stored one for the first search, otherwise `fresh`.

        Raises: `SlotOverflow` if the stored search had more message slots, and `NeedsRoom` if its collections had other
        ones; `ModelError`; `ResourceExhausted`.
        """
        ledger = self._take_stored(self._stored, fresh) if self._stored else fresh
        if self.unverified and not self._pending_archive and bool(self.unverified.bounded) != bool(self.bounded):
            self.unverified = None  # This search replaces one that turned out to need a bound on messages.
        self.tidy(ledger)
        self._reserve()
        self.depth = ledger.depth
        return ledger

    def _take_stored(self, stored: Manifest, fresh: SearchHistory) -> SearchHistory:
        """Return the stored history if this code can read it, and otherwise `fresh`."""
        ledger = stored.ledger
        if ledger.slots > fresh.slots:
            raise SlotOverflow(fresh.slots)
        if self._asked_room is None and fresh.room != ledger.room:
            # Before 0.8.0 all collections were dense, so a history without room asks for that.
            self._asked_room = ledger.room or {ALL_DENSE: 1}
            raise NeedsRoom(self._asked_room)
        self._stored = None
        is_same = ledger.code == fresh.code
        if is_same and ledger.slots == fresh.slots:
            return replace(fresh, levels=ledger.levels, shards_before=ledger.shards_before)
        if ledger.layout == fresh.layout and not is_same and not self._may_be_outdated:
            raise manifest.mismatch_error(self.folder, "its initial states differ")
        if not self.unverified:
            self._recompute(stored)
        if self._asked_room and not ledger.room:  # Dense collections were only for reading it.
            raise NeedsRoom({})
        return fresh

    def _reserve(self) -> None:
        with translate_io_errors(self.folder):
            (self.folder / RESERVE).write_bytes(bytes(RESERVED_BYTES))

    def grow(self, old: SearchHistory, new: SearchHistory) -> None:
        """Go on with more slots. `new` has the `old` levels, converted, or none if they must be computed again.

        Raises: `ResourceExhausted`.
        """
        if old.levels and not new.levels and not self.unverified:
            self.unverified = Manifest(self._identity, self.bounded, old)
        else:
            self.save(new, last=True)
            with translate_io_errors(self.folder):
                if not new.levels:
                    (self.folder / MIGRATION).unlink(missing_ok=True)
                earlier = [] if self.unverified else list_own_manifests(self.folder)[:-1]
                for path in (*earlier, *self._journals_of(old)):
                    path.unlink()
        self._reserve()

    def _journals_of(self, ledger: SearchHistory) -> list[Path]:
        files = ledger.files
        return [path for path in list_journals(self.folder) if path.name in files]

    def tidy(self, ledger: SearchHistory) -> None:
        """Delete unfinished levels and abandoned searches. No shard may write later. Raises: `ResourceExhausted`."""
        old = self.unverified.ledger.files if self.unverified else set()
        ends = {segment.file: segment.end for segment in ledger.segments}
        with translate_io_errors(self.folder):
            if not (self.unverified and ledger.levels):
                (self.folder / MIGRATION).unlink(missing_ok=True)
            if not ledger.levels and not self.unverified:
                for path in list_own_manifests(self.folder):
                    path.unlink()
            for path in list_journals(self.folder):
                if path.name in old:
                    continue
                if path.name not in ends:
                    path.unlink()
                elif path.stat().st_size > ends[path.name] and not path.is_symlink():
                    os.truncate(path, ends[path.name])

    def save(self, ledger: SearchHistory, *, last: bool = False) -> None:
        """Write a checkpoint if one is due or this is the `last`. Raises `ResourceExhausted` and `ModelError`."""
        current = Manifest(self._identity, self.bounded, ledger, release=self._release)
        with translate_io_errors(self.folder):
            if last:
                (self.folder / RESERVE).unlink(missing_ok=True)
            if self.unverified and ledger.levels:
                self._verify(self.unverified.ledger, current)
            if ledger.levels and (last or time.monotonic() >= self._due):
                manifest.write(self.folder, current, MIGRATION if self.unverified else "")
                self.depth, self._due = ledger.depth, time.monotonic() + INTERVAL_SECONDS
                for path in list_own_manifests(self.folder)[:-2]:
                    path.unlink()

    def _verify(self, old: SearchHistory, current: Manifest) -> None:
        """Compare the newest level with the unverified checkpoint, and replace that checkpoint after its last level."""
        depth, archive = len(current.ledger.levels), self._pending_archive
        then, now = old.levels[depth - 1], current.ledger.levels[-1]
        # A level with a violation may be incomplete.
        if not archive and then.frontier != now.frontier and not (then.tally.suspect or now.tally.suspect):
            self.tidy(SearchHistory("", 0))
            why = f"it has {then.frontier:,} states at depth {depth}, and this model has {now.frontier:,}"
            raise manifest.mismatch_error(self.folder, why)
        if depth == len(old.levels) or (archive and not now.frontier):
            journals = self._journals_of(old)
            if archive:
                self._move_to(archive, journals)
            manifest.write(self.folder, current)
            if self.unverified is self.recomputed:
                self.verified_depth = min(old.depth, current.ledger.depth)
            self.unverified = None
            for path in (*list_own_manifests(self.folder)[:-1], *journals, self.folder / MIGRATION):
                path.unlink(missing_ok=True)

    def _move_to(self, archive: Path, journals: list[Path]) -> None:
        """Move the unverified checkpoint. Its newest manifest goes last, so that a killed run repeats the rest."""
        archive.mkdir(exist_ok=True)
        for path in (*journals, *list_own_manifests(self.folder)):
            path.replace(archive / path.name)
        sync_folder(archive)


def lock_holder(folder: Path) -> str:
    """Return the unique identifier of the run that locked `folder`, or "" if it is unreadable."""
    with suppress(OSError, ValueError):
        return (folder / LOCK).read_text()
    return ""


def _locked(folder: Path) -> ExitStack:
    """Lock `folder`. The operating system releases the lock when the process exits."""
    try:
        with ExitStack() as held:
            folder.mkdir(parents=True, exist_ok=True)
            require_own_files(folder)
            lock = held.enter_context((folder / LOCK).open("ab", buffering=0))
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            lock.truncate(0)
            lock.write(f"process {os.getpid()} on {socket.gethostname()}\n{secrets.token_hex(8)}\n".encode())
            os.fsync(lock.fileno())
            return held.pop_all()
    except BlockingIOError:
        who = lock_holder(folder).partition("\n")[0] or "another run"
        instead = "wait for it to finish, or choose another folder"
        raise ModelError("checkpoint-in-use", f"{folder} is in use by {who}", instead=instead) from None
    except OSError as error:
        raise unusable_folder_error(folder, error) from error


def unusable_folder_error(folder: Path, error: OSError) -> ModelError:
    """Build the error for an unwritable folder."""
    why = "it is a file" if isinstance(error, FileExistsError) else error.strerror
    return ModelError("unusable-folder", f"cannot write to {folder}: {why}", instead="choose another folder")
