"""The Ray actor that hosts a shard."""

from __future__ import annotations

import socket
from collections.abc import Callable
from typing import Any, NamedTuple

from .....models.language import ModelError
from ....codegen.dialect import Build, Cache, CompilerProcess, MachineCode, default_folder, engine_key
from ....codegen.interfaces.packed_steps import CodeText
from ....runtime.resources import available_memory
from ...native.base.linker import load_program, program_source
from .. import Shard, ShardConfig
from ..checkpoints import lock_holder
from ..linking import SHARD_KERNELS


class ShardCode(NamedTuple):
    """A shard's object code, with a `key` that identifies the target processor."""

    object: bytes
    key: str
    cached: bool


def compile_shard(code: CodeText, cached: bool, poll: Callable[[], None] = lambda: None) -> ShardCode:
    """Compile optimised code for this processor. Raises: `ModelError` if LLVM fails; anything from `poll`."""
    build = Build(*program_source(code, SHARD_KERNELS), cache=Cache(default_folder() if cached else None))
    machine = build.load_cached("full")
    if machine is None:
        with CompilerProcess(available_memory(), poll) as compiler:
            machine = build.compile("full", compiler)
    return ShardCode(machine.object, engine_key(), cached)


class ShardActor:
    """Actor that runs one shard call at a time and answers `ping` concurrently."""

    def open(self, config: ShardConfig, code: ShardCode, held_by: str) -> None:
        """Create the shard. Raises: `ModelError` unless it sees the checkpoint folder that the driver locked."""
        if config.checkpoint and lock_holder(config.checkpoint) != held_by:
            raise ModelError(
                "folder-not-shared",
                f"{socket.gethostname()} cannot access {config.checkpoint}",
                because="when a machine is lost, the others have to read what it wrote",
                instead="use a folder that is mounted at the same path on every machine",
            )
        if code.key != engine_key():
            code = compile_shard(config.code, code.cached)
        self._shard = Shard(config, load_program(MachineCode(code.object), config.code, SHARD_KERNELS))

    def call(self, method: Callable[..., Any], *given: Any, **named: Any) -> Any:
        """Call a method of the shard."""
        return method(self._shard, *given, **named)

    def expand(self, given: Any) -> Any:
        """Call `Shard.expand`, unwrapping a single bucket as Ray requires for `num_returns=1`."""
        buckets = self._shard.expand(given)
        return buckets if len(buckets) > 1 else buckets[0]

    def ping(self) -> None:
        """Answer a liveness check."""
