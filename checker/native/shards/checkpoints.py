"""The folder in which a search can be resumed: one run at a time, and the last two manifests."""

from __future__ import annotations

import fcntl
import os
import secrets
import socket
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from ....models.language import ModelError
from ..layout.network import Overflow
from . import journal, manifest
from .files import using
from .ledger import Ledger
from .manifest import Manifest

EVERY = 5.0
"""Seconds between two checkpoints at least; one costs only a manifest."""

_LOCK = "checkpoint.lock"
_RESERVE = "checkpoint.reserve"
_RESERVED = 2**20
"""Bytes that are held back, so that the last manifest can be written when the disk is full."""


class Checkpoints:
    """The checkpoints of one run, which may be several searches: one takes the place of another that cannot be done.

    `bounded` is as in a `Manifest`; `depth` is that of the last checkpoint.
    """

    def __init__(self, folder: Path, asked: Mapping[str, str], kept: Manifest | None) -> None:
        self.folder = folder
        self.bounded = kept.bounded if kept else ""
        self.depth = kept.ledger.depth if kept else 0
        self._asked = asked
        self._kept = kept.ledger if kept else None
        self._due = 0.0

    @classmethod
    @contextmanager
    def opened(cls, folder: Path, asked: Mapping[str, str], *, resume: bool) -> Iterator[Checkpoints]:
        """Have a folder for a while. Errors: `ModelError` if it is not to be had, or holds what does not fit."""
        if resume and not os.path.isdir(folder):
            raise ModelError("no-checkpoint", f"there is no folder {folder}", instead="leave out --resume to begin")
        with _locked(folder):
            kept = manifest.all_in(folder)
            if kept and not resume:
                instead = "add --resume to go on from there, or name another folder"
                raise ModelError("checkpoint-exists", f"there is a checkpoint in {folder} already", instead=instead)
            try:
                yield cls(folder, asked, manifest.read(kept[-1], asked) if kept else None)
            finally:
                with suppress(OSError):
                    (folder / _RESERVE).unlink()

    def begin(self, fresh: Ledger) -> Ledger:
        """The ledger that a search is to go on with: the kept one for the first search, else the fresh one.

        Errors: `Overflow` if the kept one had more room for messages, `ModelError`, `Exhausted`.
        """
        ledger = self._kept or fresh
        if ledger.slots > fresh.slots:
            raise Overflow(fresh.slots)
        if ledger.code != fresh.code:
            raise manifest.another(self.folder, "its machine code or its initial states were others")
        with using(self.folder):
            self._tidy(ledger)
            (self.folder / _RESERVE).write_bytes(bytes(_RESERVED))
        self._kept, self.depth = None, ledger.depth
        return ledger

    def _tidy(self, ledger: Ledger) -> None:
        """Take away what is no part of a ledger: levels that were begun, and searches that could not be done."""
        ends = {segment.file: segment.end for segment in ledger.segments}
        for path in () if ledger.levels else manifest.all_in(self.folder):
            path.unlink()
        for path in self.folder.glob(journal.NAMES.replace("*", "[0-9a-f]" * 16)):
            if path.name not in ends:
                path.unlink()
            elif path.stat().st_size > ends[path.name] and not path.is_symlink():
                os.truncate(path, ends[path.name])

    def save(self, ledger: Ledger, *, last: bool = False) -> None:
        """Make a checkpoint if one is due, or if it is the `last`. Errors: `Exhausted`."""
        with using(self.folder):
            if last:
                (self.folder / _RESERVE).unlink(missing_ok=True)
            if ledger.levels and (last or time.monotonic() >= self._due):
                manifest.write(self.folder, Manifest(self._asked, self.bounded, ledger))
                self.depth, self._due = ledger.depth, time.monotonic() + EVERY
                for path in manifest.all_in(self.folder)[:-2]:
                    path.unlink()


def holder(folder: Path) -> str:
    """Who has a folder, in words that no other run has; empty if that cannot be seen from here."""
    with suppress(OSError, ValueError):
        return (folder / _LOCK).read_text()
    return ""


def _locked(folder: Path) -> ExitStack:
    """The system gives the lock back when the process ends, however it does."""
    try:
        with ExitStack() as held:
            folder.mkdir(parents=True, exist_ok=True)
            lock = held.enter_context((folder / _LOCK).open("ab", buffering=0))
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            lock.truncate(0)
            lock.write(f"process {os.getpid()} on {socket.gethostname()}\n{secrets.token_hex(8)}\n".encode())
            os.fsync(lock.fileno())
            return held.pop_all()
    except BlockingIOError:
        who = holder(folder).partition("\n")[0] or "another run"
        instead = "wait for its end, or name another folder"
        raise ModelError("checkpoint-in-use", f"{folder} is in use by {who}", instead=instead) from None
    except OSError as error:
        raise unusable(folder, error) from error


def unusable(folder: Path, error: OSError) -> ModelError:
    """That nothing can be kept in a folder."""
    why = "it is a file" if isinstance(error, FileExistsError) else error.strerror
    return ModelError("unusable-folder", f"nothing can be written in {folder}: {why}", instead="name another folder")
