"""Container limits, read from a mock /proc and cgroup tree."""

import os
import platform
import subprocess
import sys
from types import SimpleNamespace

import pytest

from quorate.checker.runtime import resources

from ..tools import give_up

HOST = 1000 * 1024


@pytest.fixture
def container(tmp_path, monkeypatch):
    def create(version, files, path="/pod/job", root="/"):
        kind = "cgroup2 cgroup2 rw" if version == 2 else "cgroup cgroup rw,cpu,memory"
        tree = {
            "self/cgroup": f"0::{path}" if version == 2 else f"5:cpuset:/other\n4:cpu,memory:{path}\n0::/",
            "self/mountinfo": f"30 20 0:26 {root} {tmp_path}/c\\040groups rw shared:4 - {kind}",
            **{f"c groups/{name}": text for name, text in files.items()},
        }
        for name, text in tree.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(f"{text}\n")

    monkeypatch.setattr(resources, "PROC", tmp_path)
    monkeypatch.setattr(os, "process_cpu_count", lambda: 8)
    monkeypatch.setattr(resources.psutil, "virtual_memory", lambda: SimpleNamespace(available=HOST))
    return create


@pytest.mark.parametrize(
    ("version", "files", "left"),
    [
        (2, {"pod/job/memory.max": "max"}, HOST),
        (2, {"other/memory.max": 10}, HOST),
        (2, {"pod/job/memory.max": 1000, "pod/job/memory.current": 100}, 900),
        (2, {"pod/job/memory.max": 1000, "pod/memory.max": 2000, "pod/memory.current": 1500}, 500),
        (2, {"memory.max": "max", "memory.high": 600}, 600),
        (2, {"memory.max": 1000, "memory.current": 900, "memory.stat": "active_file 10\ninactive_file 800"}, 910),
        (2, {"memory.max": 1000, "memory.current": 990, "memory.stat": "slab_reclaimable 900"}, 910),
        (1, {"memory.limit_in_bytes": 2**63 - 4096}, HOST),
        (1, {"pod/memory.limit_in_bytes": 1000, "pod/memory.usage_in_bytes": 300}, 700),
        (1, {"memory.usage_in_bytes": 300, "memory.stat": "hierarchical_memory_limit 800\ntotal_active_file 50"}, 550),
    ],
)
def test_the_tightest_memory_limit_applies(container, version, files, left):
    container(version, files)
    assert resources.available_memory() == int(0.8 * left)


@pytest.mark.parametrize(
    ("version", "files", "cpus"),
    [
        (2, {"cpu.max": "max 100000"}, 8),
        (2, {"cpu.max": "6400000 100000"}, 8),
        (2, {"pod/job/cpu.max": "10000 100000"}, 1),
        (2, {"pod/job/cpu.max": "400000 100000", "pod/cpu.max": "150000 100000"}, 2),
        (1, {"cpu.cfs_quota_us": -1, "cpu.cfs_period_us": 100000}, 8),
        (1, {"pod/cpu.cfs_quota_us": 150000, "pod/cpu.cfs_period_us": 50000}, 3),
    ],
)
def test_the_tightest_cpu_quota_applies(container, version, files, cpus):
    container(version, files)
    assert resources.available_cpus() == cpus


def test_limits_are_found_when_only_a_subtree_is_mounted(container):
    container(1, {"job/memory.limit_in_bytes": 1000}, root="/pod")
    assert resources.available_memory() == 800


@pytest.mark.parametrize(
    ("limit", "workers", "share"),
    [
        (500, 16, (2, 250)),
        (1200, 32, (3, 400)),
        (4000, 4, (4, 1000)),
        (4000, 1, (2, 2000)),
        (None, 64, (4, 100 + 256)),
        (None, 2, (2, 100 + 512)),
    ],
)
def test_memory_is_divided_among_as_many_workers_as_it_suffices_for(monkeypatch, limit, workers, share):
    monkeypatch.setattr(resources, "memory_used", lambda: 100 << 20)
    monkeypatch.setattr(resources, "available_memory", lambda: 1024 << 20)
    assert resources.divide_memory(limit and limit << 20, workers, at_least=2) == (share[0], share[1] << 20)


def test_a_system_without_cgroups_uses_the_whole_machine(container):
    assert resources.available_cpus() == 8
    assert resources.available_memory() == int(0.8 * HOST)


FREED_BLOCKS = """
from quorate.checker.runtime.resources import exceeds_memory, memory_used

limit = memory_used() + (20 << 20)
blocks = [bytearray(b"x") * 100_000 for _ in range(400)]
print(exceeds_memory(limit))
del blocks
print(memory_used() >= limit, exceeds_memory(limit))
"""


def test_freed_memory_does_not_count_towards_a_limit():
    if platform.libc_ver()[0] != "glibc":
        give_up("the test needs glibc")
    keeps_blocks = {**os.environ, "MALLOC_TRIM_THRESHOLD_": str(1 << 30)}
    output = subprocess.check_output([sys.executable, "-c", FREED_BLOCKS], env=keeps_blocks, text=True)
    assert output.split() == ["True", "True", "False"]
