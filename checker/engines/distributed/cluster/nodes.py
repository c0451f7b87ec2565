"""Find the usable nodes of a cluster."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

import ray
from ray.exceptions import RayError
from ray.util.scheduling_strategies import NodeAffinitySchedulingStrategy

from .....models.language import ModelError
from .connection import POLL_SECONDS


class ClusterNode(NamedTuple):
    """A Ray node: a machine or container."""

    id: str
    host: str
    cores: int

    @property
    def affinity(self) -> dict[str, Any]:
        """Ray options that pin a task or actor to this node."""
        return {"num_cpus": 0, "scheduling_strategy": NodeAffinitySchedulingStrategy(self.id, soft=False)}


def usable_nodes(poll: Callable[[], None] = lambda: None) -> list[ClusterNode]:
    """Return the responsive nodes.

    Raises: `ModelError` if there are none or one has a different quorate; anything from `poll`.
    """
    digest = _installation()
    ours, task = digest(), ray.remote(digest)
    asked = {node: task.options(**node.affinity).remote() for node in _live_nodes()}
    while asked and ray.wait(list(asked.values()), num_returns=len(asked), timeout=POLL_SECONDS)[1]:
        poll()
    usable = [node for node, answer in asked.items() if _has_answered(node, answer, ours)]
    if not usable:
        instead = "start a worker, and wait until ray status shows it"
        raise ModelError("no-nodes", "the cluster has no node with CPUs", instead=instead)
    return usable


def _live_nodes() -> list[ClusterNode]:
    """Return the live nodes that have CPUs. The head node often has none."""
    alive = (node for node in ray.nodes() if node["Alive"])  # type: ignore[no-untyped-call]  # Ray gives it no types
    live = (
        ClusterNode(node["NodeID"], node["NodeManagerHostname"], int(node["Resources"].get("CPU", 0))) for node in alive
    )
    return sorted(node for node in live if node.cores)


def _installation() -> Callable[[], str]:
    """Return a function that hashes the installed quorate. It is pickled by value, so it runs without quorate."""

    def digest() -> str:
        from hashlib import sha256
        from importlib import import_module
        from pathlib import Path

        try:
            root = Path(import_module("quorate").__path__[0])
        except ImportError, AttributeError:  # not installed, or a module of that name that is no package
            return ""
        packages = (root / package for package in ("checker", "invariants", "models", "traces"))
        files = (file for package in packages for file in package.rglob("*.py"))
        return sha256(b"".join(file.read_bytes() for file in sorted(files))).hexdigest()

    return digest


def _has_answered(node: ClusterNode, answer: Any, ours: str) -> bool:
    try:
        theirs = ray.get(answer)
    except RayError:
        return False  # Ray is slow to notice a dead node
    if theirs != ours:
        what = f"{node.host} has a different quorate installation, or none"
        raise ModelError("other-installation", what, instead="install the same version on every machine")
    return True
