"""The stored logs of the etcd raft library."""

from __future__ import annotations

from pathlib import Path

LOGS = Path(__file__).parents[1] / "logs/etcd"

VALID = ("steady", "crashes", "unsaved", "snapshots", "members")

BUGS = {
    "votes-for-any-log": 126,  # at line 159 two servers have applied different entries
    "votes-twice": 53,  # at line 541
    "truncates-always": 229,  # etcd panics after line 285
    "heartbeat-commits-all": 155,  # after line 1,027
    "changes-at-once": 234,  # after line 467
    "commits-old-terms": 579,
    "confirms-whole-log": 101,
    "discards-after-snapshot": 486,
}
"""The rejected line for each planted bug. Comments give the line where the bug causes visible damage."""


def path(name: str) -> str:
    return str(LOGS / f"{name}.ndjson.gz")
