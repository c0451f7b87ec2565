"""The LLVM subprocess: isolation, limits and cancellation."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from pathlib import Path
from select import select
from types import SimpleNamespace

import pytest

from quorate.checker import Verdict, check
from quorate.checker.codegen.dialect import backend
from quorate.checker.codegen.dialect import compiler as compilers
from quorate.checker.codegen.dialect.backend import Optimise
from quorate.checker.codegen.dialect.compiler import CompilerProcess, borrow_compiler, reusing_compiler
from quorate.checker.codegen.dialect.llvm import compile_ir
from quorate.checker.codegen.dialect.machine import MachineCode
from quorate.checker.codegen.dialect.module import lower
from quorate.checker.core import Limits, Statistics, StopReason, limits
from quorate.checker.runtime.supervisor import ForkedWorker, SpawnedWorker
from quorate.models.classic.die_hard import DieHard
from quorate.models.language import ModelError

from ...budgets import AMPLE

FOUR = "define i64 @four() {\n  ret i64 4\n}\n"
FATAL = """
declare i64 @llvm.read_register.i64(metadata)
define i64 @f() {
  %r = call i64 @llvm.read_register.i64(metadata !0)
  ret i64 %r
}
!0 = !{!"no register"}
"""
"""IR that makes LLVM abort the process."""

PLENTY = 2**32


def test_subprocess_matches_in_process_compilation() -> None:
    with CompilerProcess(PLENTY) as compiler:
        code = compiler.compile_ir(FOUR, "quick")
    assert code == compile_ir(FOUR, "quick")
    assert MachineCode(code).function("four", 0)() == 4


def test_baseline_build_skips_large_functions(monkeypatch: pytest.MonkeyPatch) -> None:
    text = "def f(x: Word) -> Word:\n    y = x + 1\n    while y < 9: y = y * 2\n    return y"
    module = lower(text, {}, {}, ["f"])
    plain: dict[Optimise, bytes] = {how: compile_ir(module, how) for how in ("quick", "full")}
    monkeypatch.setattr(backend, "MAX_BASELINE_SIZE", 1)
    left = compile_ir(module, "quick")
    assert left != plain["quick"]
    assert MachineCode(left).function("f", 1)(2) == 12
    assert compile_ir(module, "full") == plain["full"]


def test_llvm_crash_raises_model_error() -> None:
    with CompilerProcess(PLENTY) as compiler, pytest.raises(ModelError, match=r"not-compiled.*LLVM ended"):
        compiler.compile_ir(FATAL, "quick")


def test_memory_is_limited(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.checker.codegen.dialect.compiler.MIN_MEMORY_BYTES", 2**20)
    with CompilerProcess(0) as compiler, pytest.raises(ModelError, match=r"(?s)not-compiled.* 1 MiB"):
        compiler.compile_ir(FOUR, "quick")


def test_invalid_ir_is_an_internal_error() -> None:
    with CompilerProcess(PLENTY) as compiler, pytest.raises(RuntimeError, match="expected top-level entity"):
        compiler.compile_ir("nonsense", "quick")


def test_missing_llvm_in_subprocess_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "llvmlite.py").write_text("raise ImportError('there is none')")
    monkeypatch.syspath_prepend(tmp_path)
    with CompilerProcess(PLENTY) as compiler, pytest.raises(ModelError, match=r"no-llvm[^$]*\(there is none\)"):
        compiler.compile_ir(FOUR, "quick")


def test_compile_failure_falls_back_to_reference_engine(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.checker.codegen.dialect.compile.lower", lambda *given: FATAL)
    found = check(DieHard(), cached=False, exactly=True)
    assert (found.verdict, found.engine) == (Verdict.VIOLATED, "reference")
    assert "LLVM" in found.warnings[0]
    with pytest.raises(ModelError, match="not-compiled"):
        check(DieHard(), cached=False, engine="native", exactly=True)


@pytest.fixture
def slow(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """Suspend each compiler subprocess and collect its PID."""
    found, compile_ir = [], CompilerProcess.compile_ir

    def stopped(compiler: CompilerProcess, module: str, optimise: Optimise) -> bytes:
        found.append(compiler._process.pid)
        os.kill(found[-1], signal.SIGSTOP)
        return compile_ir(compiler, module, optimise)

    monkeypatch.setattr(CompilerProcess, "compile_ir", stopped)
    return found


def test_progress_is_reported_during_compilation(slow: list[int]) -> None:
    told = []

    def progress(statistics: Statistics) -> None:
        if statistics.compiling:
            told.append(statistics.distinct)
            os.kill(slow[-1], signal.SIGCONT)

    assert check(DieHard(), cached=False, progress=progress, exactly=True).engine == "native"
    assert set(told) == {0}


def test_time_limit_cancels_compilation(slow: list[int], monkeypatch: pytest.MonkeyPatch) -> None:
    # The time runs out at the moment when the compiler has started.
    monkeypatch.setattr(limits, "time", SimpleNamespace(monotonic=lambda: time.monotonic() + AMPLE * len(slow)))
    found = check(DieHard(), cached=False, limits=Limits(seconds=AMPLE), exactly=True)
    assert (found.verdict, found.distinct_states) == (Verdict.INCONCLUSIVE, 0)
    assert found.stop_reason is StopReason.TIME
    assert len(slow) == 1


def test_interrupt_kills_subprocess() -> None:
    compiler = CompilerProcess(PLENTY)
    with pytest.raises(KeyboardInterrupt), compiler:
        raise KeyboardInterrupt
    assert compiler._process.returncode == -signal.SIGKILL


def test_subprocess_exits_when_parent_dies() -> None:
    # This process keeps the request pipe open, so only the parent watch can end the compiler.
    program = (
        f"import os; from {SpawnedWorker.__module__} import SpawnedWorker; "
        f"SpawnedWorker({backend.__file__!r}, isolated=True, stdin=0); os._exit(0)"
    )
    with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as parent:
        assert parent.wait() == 0
        assert select([parent.stdout], [], [], 120)[0]
        assert parent.stdout.read() == b""


@pytest.fixture
def no_enclosing_block(monkeypatch):
    monkeypatch.setattr(compilers, "_idle", {})


def compile_four(memory=PLENTY):
    """Compile a module, and return the subprocess that did it."""
    with borrow_compiler(memory, lambda: None) as compiler:
        assert MachineCode(compiler.compile_ir(FOUR, "quick")).function("four", 0)() == 4
    return compiler._process


def test_one_subprocess_serves_a_block_and_ends_with_it(no_enclosing_block):
    assert compile_four().poll() is not None
    with reusing_compiler():
        with reusing_compiler():
            first = compile_four(memory=0)
        assert (compile_four(), first.poll()) == (first, None)
    assert first.poll() is not None


def test_a_subprocess_that_was_started_early_is_used_or_ends_with_the_block(no_enclosing_block):
    compilers.start_compiler_early()
    assert compilers._idle == {}
    for is_used in (True, False):
        with reusing_compiler():
            compilers.start_compiler_early()
            compilers.start_compiler_early()
            [[early]] = compilers._idle.values()
            if is_used:
                assert compile_four() is early._process
        assert early._process.poll() is not None


def test_a_subprocess_is_replaced_after_a_failure_its_death_or_much_work(no_enclosing_block, monkeypatch):
    with reusing_compiler():
        failed = compile_four()
        with pytest.raises(ModelError, match="LLVM ended"), borrow_compiler(PLENTY, lambda: None) as compiler:
            compiler.compile_ir(FATAL, "quick")
        killed = compile_four()
        killed.kill()
        killed.wait()
        worn = compile_four()
        monkeypatch.setattr(compilers, "REUSE_BYTES", len(FOUR))
        assert len({failed, killed, worn, compile_four()}) == 4
        assert worn.poll() is not None


def test_a_forked_worker_leaves_its_parents_subprocess_alone(no_enclosing_block):
    with reusing_compiler():
        own = compile_four()
        with ForkedWorker(lambda: [compile_four().pid]) as worker:
            assert worker.receive() not in (None, (own.pid,))
        assert compile_four() is own
