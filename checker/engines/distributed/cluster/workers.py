"""Run jobs that need the model's Python code on every core of a cluster."""

from __future__ import annotations

import pickle
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import ray
from ray.exceptions import RayError, RayTaskError

from ....runtime.resources import available_memory
from .connection import POLL_SECONDS
from .nodes import ClusterNode, usable_nodes

MAX_REPLACEMENTS = 3
"""The number of times that the worker on one core is replaced. Its machine may be gone."""


class _JobActor:
    """Job runner that uses plain pickle: Ray would copy model classes by value, which changes their identity."""

    def __init__(self, neighbours: int) -> None:
        self._work: Callable[[Any, float, int], object] | None = None
        self._memory = available_memory() // neighbours

    def do(self, work: bytes, job: bytes, seconds: float) -> bytes:
        ends = time.monotonic() + seconds
        self._work = self._work or pickle.loads(work)
        return pickle.dumps(self._work(pickle.loads(job), ends, self._memory))


class _Worker(NamedTuple):
    actor: Any
    node: ClusterNode
    replacements: int


def map_on_cluster[J, T](
    work: Callable[[J, float, int], T], jobs: Iterator[J], ends: float
) -> Iterator[tuple[J, T | None]]:
    """Run jobs on every core until `ends`, and yield each with its result, or with None if its worker died.

    `work` receives the deadline on its own machine's clock, and its share of that machine's memory.

    Raises: `ModelError` if a node is unusable.
    """
    alive, actor = usable_nodes(), ray.remote(_JobActor)

    def start(node: ClusterNode, replacements: int = 0) -> _Worker:
        neighbours = sum(other.cores for other in alive if other.host == node.host)
        return _Worker(actor.options(**node.affinity).remote(neighbours), node, replacements)

    idle = [start(node) for node in alive for _ in range(node.cores)]
    sent, busy = ray.put(pickle.dumps(work)), dict[Any, tuple[_Worker, J]]()
    while busy or (idle and time.monotonic() < ends):
        while idle and (left := ends - time.monotonic()) > 0:
            worker, job = idle.pop(), next(jobs)
            busy[worker.actor.do.remote(sent, pickle.dumps(job), left)] = worker, job
        for answer in ray.wait(list(busy), num_returns=len(busy), timeout=POLL_SECONDS)[0]:
            worker, job = busy.pop(answer)
            if (given := _get_result(answer)) is not None:
                idle.append(worker)
                yield job, pickle.loads(given)
                continue
            if worker.replacements < MAX_REPLACEMENTS:
                idle.append(start(worker.node, worker.replacements + 1))
            yield job, None


def _get_result(answer: Any) -> bytes | None:
    try:
        return bytes(ray.get(answer))
    except RayTaskError as failure:
        raise failure.cause from None
    except RayError:
        return None
