"""Actors on a machine that differs from the driver's. These tests do not need Ray."""

from pathlib import Path

import pytest

from quorate.checker.codegen.interfaces.packed_steps import PortableCode
from quorate.checker.codegen.lower.code import lower_model
from quorate.checker.engines.distributed import Shard, ShardConfig
from quorate.checker.engines.distributed.cluster.actor import ShardActor, ShardCode
from quorate.checker.engines.distributed.rows import allocate_rows
from quorate.checker.strategies.problem import compile_problem
from quorate.models.language import ModelError
from quorate.models.two_phase_commit import TwoPhaseCommit

FOREIGN = ShardCode(b"nothing that could be loaded", "another processor", cached=True)


def config(checkpoint: Path | None) -> ShardConfig:
    program, problem, _ = compile_problem(TwoPhaseCommit(managers=2), None)
    return ShardConfig(
        PortableCode.of(lower_model(program, problem.system, problem.evaluator)), checkpoint, None, None, 1
    )


def test_unshared_checkpoint_folder_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(ModelError, match="folder-not-shared"):
        ShardActor().open(config(tmp_path), FOREIGN, "process 1 on the head")


def test_code_for_another_processor_is_compiled_again() -> None:
    actor, given = ShardActor(), config(None)
    actor.open(given, FOREIGN, "")
    assert actor.call(Shard.absorb, [allocate_rows(2, given.code.words) * 0]).tally.distinct == 1
    actor.call(Shard.close)
