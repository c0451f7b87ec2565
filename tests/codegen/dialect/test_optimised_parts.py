"""Code is compiled in parts, which short runs add up and later builds reuse."""

import os
import resource
import time

import pytest

from quorate.checker.codegen import tiering
from quorate.checker.codegen.dialect import Build, Cache, CompilerProcess, MachineCode, module, parts
from quorate.checker.codegen.dialect.llvm import compile_ir
from quorate.checker.core import Options

TEXT = """
def tiny(x: Word) -> Word:
    return x + ROW[1]

def step(x: Word) -> Word:
    total = 0
    for i in range(x):
        total += tiny(i) * BOUNDS[0]
    return total

def post(x: Word) -> Word:
    total = step(x)
    for i in range(1):
        total += tiny(BOUNDS[1] + i)
    return total

def größe(x: Word) -> Word:
    return post(x) + step(1) + ROW[x & 1]
"""
TABLES = {"ROW": (3, 5), "BOUNDS": (2, 7)}
EXPECTED = 36 + 12 + 10 + 5


class InProcess:
    """A compiler that is killed after some modules."""

    def __init__(self, most):
        self.left, self.compiled = most, 0

    def compile_ir(self, text, optimise):
        if self.compiled == self.left:
            raise InterruptedError
        self.compiled += 1
        return compile_ir(text, optimise)


@pytest.fixture
def build(tmp_path, monkeypatch):
    monkeypatch.setattr(parts, "PART_BYTES", 1)
    monkeypatch.setattr(module, "INLINE_LINES", 10)
    monkeypatch.setattr(module, "INLINE_ONCE_LINES", 10)
    return lambda: Build(TEXT, {}, TABLES, ["größe"], Cache(tmp_path))


def test_interrupted_runs_add_up_to_the_optimised_code(build):
    assert len(parts.split_module(build()._module)) == 3
    for _ in range(2):
        with pytest.raises(InterruptedError):
            build().compile("full", InProcess(1))
        assert build().load_cached("full") is None
    assert build().compile("full", InProcess(1)).function("größe", 1)(3) == EXPECTED
    assert build().load_cached("full").function("größe", 1)(3) == EXPECTED
    assert build().compile("quick", InProcess(1)).function("größe", 1)(3) == EXPECTED


def test_baseline_code_reuses_a_unit_until_its_constants_change(tmp_path):
    caller = "def twice(x: Word) -> Word:\n    return step(step(x)) + EXTRA\n"

    def result(factor, extra, compilations):
        callee = f"def step(x: Word) -> Word:\n    return {factor} * x + BOUNDS[1]\n"
        units = [
            Build(caller + "def step(x: Word) -> Word: ...\n", {"EXTRA": extra}, {}, ["twice"]),
            Build(callee, {}, TABLES, ["step"]),
        ]
        compiler = InProcess(2)
        code = Build(caller + callee, {"EXTRA": extra}, TABLES, ["twice"], Cache(tmp_path), units)
        found = code.compile("quick", compiler).function("twice", 1)(1)
        assert compiler.compiled == compilations
        assert code.load_cached("quick").function("twice", 1)(1) == found
        assert code.compile("full", InProcess(1)).function("twice", 1)(1) == found
        return found

    assert result(2, 0, compilations=2) == 25
    assert result(3, 0, compilations=1) == 37
    assert result(3, 1, compilations=1) == 38


def optimised_during_a_run(build, options):
    ready = []
    optimiser = tiering.BackgroundOptimiser([(build(), ready.append)], options)
    with optimiser:
        optimiser.join()
    return [each.function("größe", 1)(3) for each in ready]


def test_a_repeated_run_optimises_without_a_delay(build, monkeypatch):
    monkeypatch.setattr(tiering, "DELAY_SECONDS", 10**9)
    monkeypatch.setattr(tiering, "WANTED_SECONDS", 10**9)
    with tiering.BackgroundOptimiser([(build(), pytest.fail)], Options()):
        pass
    assert not build().is_wanted_optimised()
    monkeypatch.setattr(tiering, "WANTED_SECONDS", 0)
    with tiering.BackgroundOptimiser([(build(), pytest.fail)], Options()):
        while not build().is_wanted_optimised():
            time.sleep(0.01)
    assert optimised_during_a_run(build, Options(brief=True)) == []
    assert optimised_during_a_run(build, Options()) == [EXPECTED]


def test_a_run_that_is_short_for_its_code_asks_for_no_optimisation(build, monkeypatch):
    waits = []
    monkeypatch.setattr(tiering, "DELAY_SECONDS", 3)
    monkeypatch.setattr(tiering, "WANTED_SECONDS", 0.75)
    monkeypatch.setattr(tiering.time, "process_time", lambda: 0)
    monkeypatch.setattr(tiering.BackgroundOptimiser, "_ends_by", lambda self, due: waits.append(due) or due > 3)
    for lines, is_wanted in ((20_000, False), (2_000, True)):  # each run lasts three seconds
        code = build()
        code.lines = lines
        tiering.BackgroundOptimiser([(code, lambda machine: None)], Options()).run()
        assert code.is_wanted_optimised() is is_wanted
    assert waits[0] == 15


def test_a_chain_of_short_functions_is_not_copied_into_every_caller():
    levels = (f"def f{n}(x: Word) -> Word:\n    return f{n + 1}(x) + f{n + 1}(x + 1)\n" for n in range(30))
    text = "".join(levels) + "def f30(x: Word) -> Word:\n    return x\n"
    code = Build(text, {}, {}, ["f0", "f20"]).compile("quick", InProcess(1))
    assert code.function("f20", 1)(0) == 10 * 2**9
    assert len(code.object) < 50_000


def test_the_compiler_works_with_more_than_1024_open_files():
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    if 0 <= limits[1] < 1200:
        pytest.skip("too few files may be open")
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(limits[0], 1200), limits[1]))
    files = [os.open(os.devnull, os.O_RDONLY) for _ in range(1024)]
    try:
        with CompilerProcess(0) as compiler:
            code = compiler.compile_ir("define i64 @four() { ret i64 4 }", "quick")
    finally:
        for file in files:
            os.close(file)
        resource.setrlimit(resource.RLIMIT_NOFILE, limits)
    assert MachineCode(code).function("four", 0)() == 4
