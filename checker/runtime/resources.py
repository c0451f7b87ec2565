"""The CPUs and memory available to this process, including container (cgroup) limits.

Without /proc, as on macOS, the figures come from the programs `ps` and `vm_stat`.
"""

from __future__ import annotations

import ctypes
import math
import os
import re
import resource
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

PROC = Path("/proc")
MEMORY_SHARE = 0.8  # leaves room for the interpreter and for other processes

WORKER_MEMORY = 2**28
"""Bytes that a worker needs for its searches, beyond what it inherits from its parent."""

SAMPLE_SECONDS = 0.25
"""Time for which a figure from `ps` is reused, since limits are checked far more often than a program can run."""


def available_cpus() -> int:
    """Return the number of usable CPUs: the affinity mask, capped by any CPU quota (rounded up)."""
    cpus = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return min([cpus, *map(_cpu_quota, _cgroups("cpu"))])


def available_memory() -> int:
    """Return the default memory budget in bytes: 80% of what the machine and all enclosing cgroups have left."""
    return max(1, int(MEMORY_SHARE * min([_host_memory(), *map(_memory_left, _cgroups("memory"))])))


def is_address_space_limited() -> bool:
    """Return whether even memory that is reserved and never touched counts against a limit."""
    return resource.getrlimit(resource.RLIMIT_AS)[0] != resource.RLIM_INFINITY


def memory_used() -> int:
    """Return the resident memory of this process in bytes, or its peak if the current value is unavailable."""
    with suppress(OSError), open(f"{PROC}/self/statm", "rb", buffering=0) as statm:
        return int(statm.read().split()[1]) * resource.getpagesize()
    return _sample_memory(os.getpid(), time.monotonic() // SAMPLE_SECONDS) or peak_memory()


def memory_with_descendants() -> int:
    """Return the resident bytes of this process and of all that it has started. Shared pages count for each."""
    processes = list_processes()
    family = [os.getpid()]
    for parent in family:  # the list grows during the loop
        family += [process.pid for process in processes if process.parent == parent]
    if not (PROC / "self/statm").exists():
        return 1024 * sum(map(int, _output("ps", "-o", "rss=", "-p", ",".join(map(str, family))).split()))
    sizes = [_read(PROC / f"{pid}/statm").split() for pid in family]
    return resource.getpagesize() * sum(int(pages[1]) for pages in sizes if pages)  # a process may have ended


@lru_cache(maxsize=1)
def _sample_memory(pid: int, period: float) -> int:
    kibibytes = _output("ps", "-o", "rss=", "-p", str(pid))
    return int(kibibytes) * 1024 if kibibytes.isdigit() else 0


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


class ProcessEntry(NamedTuple):
    """The IDs of a process, of its parent and of its process group."""

    pid: int
    parent: int
    group: int


def list_processes() -> list[ProcessEntry]:
    """Return the visible processes."""
    stats = {folder.name: _read(folder / "stat") for folder in PROC.glob("[0-9]*")}
    rows = [[pid, *stat.rpartition(")")[2].split()[1:3]] for pid, stat in stats.items() if stat]
    if not rows:
        rows = [line.split() for line in _output("ps", "-A", "-o", "pid=", "-o", "ppid=", "-o", "pgid=").splitlines()]
    return [ProcessEntry(*map(int, row)) for row in rows]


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
    # The kernel drops cached files before it kills a process.
    cached = sum(int(stat.get(f"total_{key}", stat.get(key, 0))) for key in ("active_file", "inactive_file"))
    return limit - max(0, used - cached)


def _host_memory() -> int:
    if match := re.search(r"MemAvailable:\s*(\d+)", _read(PROC / "meminfo")):
        return int(match[1]) * 1024
    report = _output("vm_stat")
    page = re.search(r"page size of (\d+)", report)
    unused = re.findall(r"(?m)^Pages (?:free|inactive|speculative):\s*(\d+)", report)
    if page and unused:
        return int(page[1]) * sum(map(int, unused))
    return os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")


def _output(*command: str) -> str:
    """Return what a program prints, or nothing if it cannot run."""
    try:
        return os.fsdecode(subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True).stdout).strip()
    except OSError:
        return ""


def _read(path: Path) -> str:
    try:
        return os.fsdecode(path.read_bytes()).strip()
    except OSError:
        return ""
