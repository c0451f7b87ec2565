"""The CPUs and memory available to this process, including container (cgroup) limits."""

from __future__ import annotations

import math
import os
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

PROC = Path("/proc")
MEMORY_SHARE = 0.8  # leaves room for the interpreter and for other processes


def available_cpus() -> int:
    """Return the number of usable CPUs: the affinity mask, capped by any CPU quota (rounded up)."""
    cpus = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return min([cpus, *map(_cpu_quota, _cgroups("cpu"))])


def available_memory() -> int:
    """Return the default memory budget in bytes: 80% of what the machine and all enclosing cgroups have left."""
    return max(1, int(MEMORY_SHARE * min([_host_memory(), *map(_memory_left, _cgroups("memory"))])))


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
    match = re.search(r"MemAvailable:\s*(\d+)", _read(PROC / "meminfo"))
    return int(match[1]) * 1024 if match else os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")


def _read(path: Path) -> str:
    try:
        return os.fsdecode(path.read_bytes()).strip()
    except OSError:
        return ""
