"""A temporary database of old messages, which a log may still deliver but which need not stay in memory."""

from __future__ import annotations

import io
import pickle
import sqlite3
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from .limits import SearchLimitError

_SCHEMA = """
PRAGMA journal_mode = OFF;
CREATE TABLE batches (number INTEGER PRIMARY KEY, channel INTEGER, data BLOB);
CREATE TABLE keys (channel INTEGER, hash INTEGER, batch INTEGER, PRIMARY KEY (channel, hash, batch)) WITHOUT ROWID;
"""

_CLASSES: dict[int, type] = {}
"""The classes of stored values, by address. Pickle would import them by name, which fails for some of a model's."""


class Archive:
    """Batches of records by channel, which are found by the hashes of their keys. Methods raise `SearchLimitError`."""

    def __init__(self) -> None:
        # SQLite deletes a database without a name when it is closed or the process ends.
        self._database = sqlite3.connect("", check_same_thread=False)
        for statement in _SCHEMA.split(";"):
            self._execute(statement)

    def store(self, channel: int, records: Sequence[Any], hashes: Iterable[int]) -> None:
        """Add a batch."""
        data = io.BytesIO()
        _Pickler(data).dump(records)
        number = self._execute("INSERT INTO batches VALUES (NULL, ?, ?)", channel, data.getvalue()).lastrowid
        assert number is not None
        self.add_hashes(channel, number, hashes)

    def add_hashes(self, channel: int, batch: int, hashes: Iterable[int]) -> None:
        """Make a batch findable by more hashes."""
        try:
            rows = [(channel, digest, batch) for digest in hashes]
            self._database.executemany("INSERT OR IGNORE INTO keys VALUES (?, ?, ?)", rows)
        except sqlite3.Error as error:
            raise _limit(error) from error

    def find(self, channel: int, key_hash: int | None) -> Iterator[tuple[int, Sequence[Any]]]:
        """Yield the number and records of a channel's batches with this hash, or of all of them, oldest first."""
        if key_hash is None:
            rows = self._execute("SELECT number FROM batches WHERE channel = ? ORDER BY number", channel)
        else:
            rows = self._execute(
                "SELECT batch FROM keys WHERE channel = ? AND hash = ? ORDER BY batch", channel, key_hash
            )
        for (number,) in rows.fetchall():
            (data,) = self._execute("SELECT data FROM batches WHERE number = ?", number).fetchone()
            yield number, pickle.loads(data)

    def _execute(self, statement: str, *values: object) -> sqlite3.Cursor:
        try:
            return self._database.execute(statement, values)
        except sqlite3.Error as error:
            raise _limit(error) from error

    def close(self) -> None:
        """Delete the database."""
        self._database.close()


def _limit(error: sqlite3.Error) -> SearchLimitError:
    return SearchLimitError(f"old messages cannot be kept on disk: {error}", "set TMPDIR to a folder with free space")


class _Pickler(pickle.Pickler):
    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, type) and value.__module__ != "builtins":
            _CLASSES[id(value)] = value
            return _class_at, (id(value),)
        return NotImplemented


def _class_at(address: int) -> type:
    return _CLASSES[address]
