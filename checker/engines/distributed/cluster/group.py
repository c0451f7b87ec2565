"""Shards as Ray actors. States travel directly between shards; the driver forwards only object references."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from itertools import cycle, islice
from typing import Any, Concatenate

import ray
from ray.exceptions import RayError, RayTaskError

from ....codegen.interfaces.packed_steps import FallbackRequired
from .. import Shard, ShardConfig, ShardLost, ShardStatus
from ..checkpoints import lock_holder
from ..rows import Rows
from .actor import ShardActor, compile_shard
from .connection import POLL_SECONDS, Placement, first_line
from .nodes import ClusterNode, usable_nodes

TIMEOUT_SECONDS = 60.0
"""Time until an unresponsive shard counts as lost. Ray detects dead processes, but not hung ones."""

START_SECONDS = 600.0
"""The same for a shard's first answer. On a loaded machine, starting its process can take minutes."""


class RayShardGroup:
    """Shards that divide the cores of the live nodes. They exit when the connection closes."""

    def __init__(self, placement: Placement, config: ShardConfig, poll: Callable[[], None]) -> None:
        self._poll = poll
        self._placement = placement
        self._actors: list[Any] = []
        with _translate_errors():
            self._start(placement, config)

    def _start(self, placement: Placement, config: ShardConfig) -> None:
        alive = usable_nodes(self._poll)
        self._places = list(islice(cycle(alive), placement.shards or len(alive)))
        # Disable Ray's retries: a restarted shard would have lost its visited set.
        actor: Any = ray.remote(max_restarts=0, max_task_retries=0)(ShardActor)
        self._actors = [actor.options(max_concurrency=2, **node.affinity).remote() for node in self._places]
        code = ray.put(compile_shard(config.code, placement.cached, self._poll))
        self._wait([started.ping.remote() for started in self._actors], START_SECONDS)
        held_by = lock_holder(config.checkpoint) if config.checkpoint else ""
        shares = _shares(config, self._places, placement.threads)
        self._wait(
            [started.open.remote(share, code, held_by) for started, share in zip(self._actors, shares, strict=True)]
        )

    def each[**P, T](self, method: Callable[Concatenate[Shard, P], T], /, *given: P.args, **named: P.kwargs) -> list[T]:
        with _translate_errors():
            return self._wait([actor.call.remote(method, *given, **named) for actor in self._actors])

    def exchange(self, given: Rows) -> list[ShardStatus]:
        with _translate_errors():
            sent = [self._send(actor, Shard.expand, given[:0] if n else given) for n, actor in enumerate(self._actors)]
            return self._deliver(sent, Shard.absorb)

    def shuffle[T](self, send: Callable[[Shard], list[Any]], receive: Callable[..., T]) -> list[T]:
        with _translate_errors():
            return self._deliver([self._send(actor, send) for actor in self._actors], receive)

    def reload(self, config: ShardConfig) -> None:
        """Give released shards other code."""
        with _translate_errors():
            code = ray.put(compile_shard(config.code, self._placement.cached, self._poll))
            shares = _shares(config, self._places, self._placement.threads)
            self._wait([actor.reload.remote(share, code) for actor, share in zip(self._actors, shares, strict=True)])

    def _send(self, actor: Any, method: Callable[..., list[Any]], *given: Rows) -> list[Any]:
        buckets = actor.send.options(num_returns=len(self._actors)).remote(method, *given)
        return buckets if isinstance(buckets, list) else [buckets]

    def _deliver[T](self, sent: list[list[Any]], receive: Callable[..., T]) -> list[T]:
        # Each shard also receives its own bucket, which orders its receiving after its sending.
        received = zip(self._actors, *sent, strict=True)
        return self._wait([actor.call.remote(receive, *buckets) for actor, *buckets in received])

    def _wait(self, awaited: list[Any], timeout: float | None = None) -> list[Any]:
        """Wait for remote calls while checking that every shard is responsive."""
        timeout = timeout or TIMEOUT_SECONDS
        pending, due = awaited, time.monotonic() + timeout / 10
        pings: list[Any] = []
        while True:
            done, pending = ray.wait(pending, num_returns=len(pending), timeout=POLL_SECONDS)
            if not pending:
                return list(ray.get(awaited))
            # Raise a failure without waiting for the other calls, unless their shards may go on with more slots.
            with suppress(FallbackRequired):
                ray.get(done)
            self._poll()
            if time.monotonic() >= due:
                pings, due = self._ping(pings, timeout), time.monotonic() + timeout

    def _ping(self, earlier: list[Any], timeout: float) -> list[Any]:
        if earlier and ray.wait(earlier, num_returns=len(earlier), timeout=POLL_SECONDS)[1]:
            raise ShardLost(f"it did not answer within {timeout:g} s")
        return [actor.ping.remote() for actor in self._actors]


def _shares(config: ShardConfig, places: list[ClusterNode], threads: int | None) -> Iterator[ShardConfig]:
    for number, node in enumerate(places):
        cores = threads or max(1, node.cores // places.count(node))
        neighbours = sum(other.host == node.host for other in places)
        yield replace(config, number=number, shards=len(places), neighbours=neighbours, threads=cores)


@contextmanager
def _translate_errors() -> Iterator[None]:
    """Re-raise a shard's own exception, and turn any other cluster failure into `ShardLost`."""
    try:
        yield
    except (RayError, ConnectionError) as error:
        cause: BaseException = error
        while isinstance(cause, RayTaskError):
            cause = cause.cause
        raise ShardLost(first_line(cause)) if isinstance(cause, RayError | ConnectionError) else cause from None
