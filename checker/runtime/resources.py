"""The CPUs and memory available to this process, including container (cgroup) limits."""

from __future__ import annotations

import ctypes
import math
import os
import re
import resource
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

import psutil

PROC = Path("/proc")
MEMORY_SHARE = 0.8  # leaves room for the interpreter and for other processes

WORKER_MEMORY = 2**28
"""Bytes that a worker needs for its searches, beyond what it inherits from its parent."""

_RECLAIMABLE = ("active_file", "inactive_file", "slab_reclaimable")
"""The caches of a cgroup that the kernel drops before it kills a process."""


def available_cpus() -> int:
    """Return the number of usable CPUs: the affinity mask, capped by any CPU quota (rounded up)."""
    return min([os.process_cpu_count() or 1, *map(_cpu_quota, _cgroups("cpu"))])


def available_memory() -> int:
    """Return the default memory budget in bytes: 80% of what the machine and all enclosing cgroups have left."""
    left = min([psutil.virtual_memory().available, *map(_memory_left, _cgroups("memory"))])
    return max(1, int(MEMORY_SHARE * left))


def address_space_limit() -> int | None:
    """Return the bytes that this process may reserve, even if it never touches them, or None without a limit."""
    limit, _ = resource.getrlimit(resource.RLIMIT_AS)
    return None if limit == resource.RLIM_INFINITY else limit


def is_address_space_limited() -> bool:
    """Return whether there is such a limit."""
    return address_space_limit() is not None


def memory_used() -> int:
    """Return the resident memory of this process in bytes."""
    return psutil.Process().memory_info().rss


def memory_with_descendants() -> int:
    """Return the resident bytes of this process and of all that it has started. Shared pages count for each."""
    total = memory_used()
    for descendant in psutil.Process().children(recursive=True):
        with suppress(psutil.Error):  # it has ended, or runs as another user
            total += descendant.memory_info().rss
    return total


def exceeds_memory(limit: int) -> bool:
    """Return whether this process needs `limit` bytes or more. Memory that it has freed does not count."""
    if peak_memory() < limit or memory_used() < limit:  # the peak is cheaper to read
        return False
    # glibc keeps freed blocks for reuse, and how many depends on the timing of the threads.
    with suppress(AttributeError):  # other C libraries lack the function
        ctypes.CDLL(None).malloc_trim(0)
    return memory_used() >= limit


def peak_memory() -> int:
    """Return the highest resident memory of this process so far, in bytes."""
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return peak if sys.platform == "darwin" else peak * 1024


class MemoryShare(NamedTuple):
    """A number of forked workers, and the memory limit of each in bytes."""

    workers: int
    per_worker: int


def divide_memory(limit: int | None, workers: int, at_least: int = 1) -> MemoryShare:
    """Divide a memory limit, or the available memory, among as many of `workers` as it suffices for.

    `at_least` workers get a share in any case. A worker's limit also covers the memory that it inherits.
    """
    inherited = memory_used()
    total, counted = (available_memory(), 0) if limit is None else (limit, inherited)
    workers = max(at_least, min(workers, total // (counted + WORKER_MEMORY)))
    return MemoryShare(workers, inherited - counted + total // workers)


def _cgroups(controller: str) -> Iterator[Path]:
    """Yield the directories of this process's cgroup and its visible ancestors; the limits of all of them apply."""
    paths = {}
    for line in _read(PROC / "self/cgroup").splitlines():
        _, controllers, path = line.split(":", 2)
        if not controllers or controller in controllers.split(","):
            paths["cgroup" if controllers else "cgroup2"] = Path(path)
    mounts = re.findall(r"(?m)^\S+ \S+ \S+ (\S+) (\S+) .* - (cgroup2?) \S* (\S+)", _read(PROC / "self/mountinfo"))
    for root, mount, kind, options in mounts:
        if kind in paths and (kind == "cgroup2" or controller in options.split(",")):
            # A container often mounts only its own subtree, while the path is relative to the host's root.
            own, top = paths[kind], _unescape(root)
            inner = own.relative_to(top) if own.is_relative_to(top) else Path()
            yield from (_unescape(mount) / group for group in (inner, *inner.parents))


def _unescape(path: str) -> Path:
    return Path(re.sub(r"\\([0-7]{3})", lambda found: chr(int(found[1], 8)), path))


def _cpu_quota(group: Path) -> int:
    text = _read(group / "cpu.max") or f"{_read(group / 'cpu.cfs_quota_us')} {_read(group / 'cpu.cfs_period_us')}"
    with suppress(ValueError):  # "max", or no such file
        quota, period = map(int, text.split())
        if quota > 0 and period > 0:
            return math.ceil(quota / period)
    return sys.maxsize


def _memory_left(group: Path) -> int:
    stat = dict(re.findall(r"(\w+) (\d+)", _read(group / "memory.stat")))
    limits = [_read(group / f"memory.{name}") for name in ("max", "high", "limit_in_bytes")]
    limits.append(stat.get("hierarchical_memory_limit", ""))  # v1: includes ancestors that are not mounted
    limit = min((int(text) for text in limits if text.isdigit()), default=sys.maxsize)
    used = int(_read(group / "memory.current") or _read(group / "memory.usage_in_bytes") or 0)
    cached = sum(int(stat.get(f"total_{key}", stat.get(key, 0))) for key in _RECLAIMABLE)
    return limit - max(0, used - cached)


def _read(path: Path) -> str:
    try:
        return os.fsdecode(path.read_bytes()).strip()
    except OSError:
        return ""
