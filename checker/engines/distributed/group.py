"""The shard group interface and its in-process implementation."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import replace
from typing import Any, Concatenate, Protocol

from ..native.base.linker import NativeProgram
from .messages import ShardConfig, ShardStatus
from .rows import Rows
from .shard import Shard


class ShardLost(Exception):
    """A shard died or stopped responding, which invalidates its whole group."""


class ShardGroup(Protocol):
    """The shards of one search. Every method may raise `ShardLost` or any error of `Shard`."""

    def each[**P, T](self, method: Callable[Concatenate[Shard, P], T], /, *given: P.args, **named: P.kwargs) -> list[T]:
        """Call `method` on every shard and return the results."""

    def exchange(self, given: Rows) -> list[ShardStatus]:
        """Run one round: expand states, then deliver the successors and `given` to their owners."""

    def shuffle[T](self, send: Callable[[Shard], list[Any]], receive: Callable[..., T]) -> list[T]:
        """Call `send` on every shard, which returns an item for each. Then call `receive` with each shard's items."""

    def reload(self, config: ShardConfig, program: NativeProgram) -> None:
        """Give released shards other code, as `Shard.reload` does."""

    def close(self) -> None:
        """Release the shards."""


ShardGroupFactory = Callable[[ShardConfig, NativeProgram, Callable[[], None]], ShardGroup]
"""Factory for a shard group. The group polls the callback, which may raise to cancel the work."""


class LocalShardGroup:
    """Shards that run sequentially in this process."""

    def __init__(self, shards: int, config: ShardConfig, program: NativeProgram, poll: Callable[[], None]) -> None:
        shares = _shares(config, shards)
        with ExitStack() as held:
            self._shards = [held.enter_context(closing(Shard(share, program, poll))) for share in shares]
            self._held = held.pop_all()

    def each[**P, T](self, method: Callable[Concatenate[Shard, P], T], /, *given: P.args, **named: P.kwargs) -> list[T]:
        return [method(shard, *given, **named) for shard in self._shards]

    def exchange(self, given: Rows) -> list[ShardStatus]:
        sent = [shard.expand(given[:0] if number else given) for number, shard in enumerate(self._shards)]
        return [shard.absorb(*buckets) for shard, *buckets in zip(self._shards, *sent, strict=True)]

    def shuffle[T](self, send: Callable[[Shard], list[Any]], receive: Callable[..., T]) -> list[T]:
        sent = list(map(send, self._shards))
        return [receive(shard, *items) for shard, *items in zip(self._shards, *sent, strict=True)]

    def reload(self, config: ShardConfig, program: NativeProgram) -> None:
        for shard, share in zip(self._shards, _shares(config, len(self._shards)), strict=True):
            shard.reload(share, program)

    def close(self) -> None:
        self._held.close()


def _shares(config: ShardConfig, shards: int) -> list[ShardConfig]:
    return [replace(config, number=number, shards=shards, neighbours=shards) for number in range(shards)]
