"""The Ray actor that hosts a shard."""

from __future__ import annotations

import socket
from collections.abc import Callable
from typing import Any, NamedTuple

from .....models.language import ModelError
from ....codegen.dialect import Build, Cache, CompilerProcess, MachineCode, default_folder, engine_key
from ....codegen.interfaces.packed_steps import CodeText
from ....runtime.resources import available_memory
from ...native.base.linker import NativeProgram, load_program, program_source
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


def _load(config: ShardConfig, code: ShardCode) -> NativeProgram:
    if code.key != engine_key():
        code = compile_shard(config.code, code.cached)
    return load_program(MachineCode(code.object), config.code, SHARD_KERNELS)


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
        self._shard = Shard(config, _load(config, code))

    def reload(self, config: ShardConfig, code: ShardCode) -> None:
        """Give the shard other code."""
        self._shard.reload(config, _load(config, code))

    def call(self, method: Callable[..., Any], *given: Any, **named: Any) -> Any:
        """Call a method of the shard."""
        return method(self._shard, *given, **named)

    def send(self, method: Callable[..., list[Any]], *given: Any) -> Any:
        """Call a method that returns a bucket for each shard. Ray requires a single one to be unwrapped."""
        buckets = method(self._shard, *given)
        return buckets if len(buckets) > 1 else buckets[0]

    def ping(self) -> None:
        """Answer a liveness check."""
