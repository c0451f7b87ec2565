"""Switching to optimised code is optional and never changes a result."""

from __future__ import annotations

import os
import signal
import threading
from collections.abc import Callable, Iterable
from dataclasses import replace
from itertools import count
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from quorate.checker import Result, check
from quorate.checker.codegen import tiering
from quorate.checker.codegen.dialect import CompilerProcess
from quorate.checker.codegen.dialect.backend import Optimise
from quorate.checker.codegen.interfaces.packed_steps import ModelCode
from quorate.checker.codegen.tiering import BackgroundOptimiser
from quorate.checker.core import Options, WalkOptions
from quorate.checker.engines.native.base.linker import NativeProgram
from quorate.checker.engines.native.base.memory import AllocationSizes
from quorate.checker.engines.native.base.model import NativeModel
from quorate.checker.engines.native.explorer import NativeExplorer
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.models.classic.die_hard import DieHard

from ..native.engine_toys import Counters, for_walks, native_model
from ..native.linking import compile_program, interpret_program

SMALL = AllocationSizes(slots=2, block=1)


def changing(machine: NativeProgram, code: ModelCode, kernel: str, call: int) -> NativeProgram:
    """Return a program that switches to the interpreter during call number `call` of `kernel`."""
    program, calls = replace(machine), count(1)

    def counted(*given: Any) -> int:
        if next(calls) == call:
            program.swap_code(interpret_program(code))
        found: int = getattr(machine, kernel)(*given)
        return found

    setattr(program, kernel, counted)
    return program


def assert_same_whenever_it_changes(
    run: Callable[[NativeModel], object], code: Counters, kernel: str, calls: Iterable[int]
) -> None:
    source = for_walks(code) if kernel == "walk" else code
    machine = compile_program(source)
    wanted = run(native_model(code.as_problem(), code, machine))
    for call in calls:
        program = changing(machine, source, kernel, call)
        before = program.step
        assert run(native_model(code.as_problem(), code, program)) == wanted
        assert program.step is not before, "the run ended before the swap"


@pytest.mark.parametrize("threads", [1, 2])
@pytest.mark.parametrize("bad", [-1, 0x454])
def test_code_swap_preserves_search_result(bad: int, threads: int) -> None:
    def explore(model: NativeModel) -> tuple[object, ...]:
        explorer = NativeExplorer(model, Options(threads=threads), SMALL)
        ended, found = explorer.run(), explorer.statistics
        return ended, found.distinct, found.generated, found.depth, found.actions, found.cut, explorer.findings

    levels = 4 + 5 + 4 if bad == 0x454 else 3 * 5 + 1
    assert_same_whenever_it_changes(explore, Counters(3, 5, bad), "expand", range(1, levels + 1))


@pytest.mark.parametrize("bad", [-1, 0x50])
def test_code_swap_preserves_walks(bad: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.checker.engines.native.walks.cells.FAMILY", 1)  # one kernel call each

    def walked(model: NativeModel) -> tuple[object, ...]:
        walker = NativeWalker(model, Options(threads=1), WalkOptions(100, 20), SMALL)
        ended, found = walker.run(), walker.statistics
        return ended, found.distinct, found.generated, found.depth, found.actions, walker.findings

    assert_same_whenever_it_changes(walked, Counters(3, 5, bad), "walk", range(1, 8))


def statistics_of(result: Result) -> tuple[object, ...]:
    return result.verdict, result.distinct_states, result.generated_states, result.depth, result.actions


def kinds_in(folder: Path) -> set[str]:
    return {file.stem.rpartition("-")[2] for file in folder.iterdir()}


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("QUORATE_CACHE_DIR", str(tmp_path))
    monkeypatch.setattr(tiering, "DELAY_SECONDS", 0)
    return tmp_path


def test_optimised_code_is_used_and_cached(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    changed = []

    class Finished(BackgroundOptimiser):
        def __enter__(self) -> None:
            super().__enter__()
            self.join()

    swap_code = NativeProgram.swap_code

    def swap(program: NativeProgram, other: NativeProgram) -> None:
        changed.append(program.expand is not other.expand)
        swap_code(program, other)

    monkeypatch.setattr(NativeProgram, "swap_code", swap)
    monkeypatch.setattr("quorate.checker.engines.native.running.BackgroundOptimiser", Finished)
    first = check(DieHard(), exactly=True)
    assert kinds_in(folder) >= {"full", "quick"}
    assert statistics_of(check(DieHard(), exactly=True)) == statistics_of(first)
    assert changed == [True]


@pytest.mark.parametrize("fate", [signal.SIGKILL, signal.SIGINT, signal.SIGSTOP])
def test_search_survives_optimiser_failure(folder: Path, monkeypatch: pytest.MonkeyPatch, fate: signal.Signals) -> None:
    """The compiler is killed, interrupted or suspended."""
    begun: list[Begun] = []

    class Begun(BackgroundOptimiser):
        def __enter__(self) -> None:
            begun.append(self)
            super().__enter__()
            met.wait()

    wanted = statistics_of(check(DieHard(), engine="reference", exactly=True))
    met, compile_ir = threading.Event(), CompilerProcess.compile_ir

    def doomed(compiler: CompilerProcess, module: str, optimise: Optimise) -> bytes:
        if optimise == "full":
            os.kill(compiler._process.pid, fate)
            met.set()
        return compile_ir(compiler, module, optimise)

    monkeypatch.setattr("quorate.checker.engines.native.running.BackgroundOptimiser", Begun)
    monkeypatch.setattr(CompilerProcess, "compile_ir", doomed)
    assert statistics_of(check(DieHard(), exactly=True)) == wanted
    begun[0].join()
    assert kinds_in(folder) & {"full", "part", "quick"} == {"quick"}


def test_optimiser_thread_exits_with_search(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tiering, "DELAY_SECONDS", 0)
    check(DieHard(), exactly=True)
    assert [thread for thread in threading.enumerate() if isinstance(thread, BackgroundOptimiser)] == []


@pytest.mark.parametrize(("growth", "share"), [(0.0, 1.0), (1.1, 1.0), (1.5, tiering.EARLY_SHARE)])
def test_a_search_whose_levels_grow_fast_optimises_sooner(growth, share, monkeypatch):
    waits = []

    def wait(optimiser, due):
        waits.append(due)
        return len(waits) == 2

    monkeypatch.setattr(BackgroundOptimiser, "_ends_by", wait)
    monkeypatch.setattr(tiering.time, "process_time", lambda: 0.0)
    optimiser = BackgroundOptimiser([(SimpleNamespace(lines=1000), None)], Options(ceiling=object()))
    optimiser.growth = lambda: growth
    optimiser.run()
    assert waits[-1] == share * tiering.DELAY_SECONDS
