"""Loading compiled code into memory."""

from __future__ import annotations

import ctypes
import gc
import json
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.checker.codegen.dialect import Build, CompilerProcess, MachineCode, backend, compile_module
from quorate.checker.codegen.dialect.cache import Cache
from quorate.checker.codegen.dialect.llvm import compile_ir
from quorate.models.language import ModelError

linux = pytest.mark.skipif(sys.platform != "linux", reason="reads /proc/self/maps")

TEXT = """
def far(p: Words, q: Words, n: Word) -> Word:
    copy(p, q, n)
    return p[n - 1]
def clear(p: Words, n: Word) -> Word:
    for i in range(n): p[i] = 0
    return n
def chosen(x: Word) -> Word:
    return T[x]
def jump(x: Word, y: Word) -> Word:
    if x == 0: return y * 3
    elif x == 1: return y // 7
    elif x == 2: return y ^ 12345
    elif x == 3: return popcount(y)
    elif x == 4: return y - 5
    elif x == 5: return y * y
    elif x == 6: return y & 99
    return 0
"""
TABLES = {"T": tuple(i * i * 1_000_000_007 for i in range(50))}
EXPORTS = ["far", "clear", "chosen", "jump"]


@pytest.fixture(scope="module")
def code() -> bytes:
    return compile_module(TEXT, {}, TABLES, EXPORTS, optimise="full").object


def test_loaded_functions_use_memory_tables_and_jumps(code: bytes) -> None:
    machine = MachineCode(code)
    source, target = (ctypes.c_int64 * 100)(*range(100)), (ctypes.c_int64 * 100)()
    assert machine.function("far", 3)(target, source, 100) == 99
    assert list(target) == list(range(100))
    assert machine.function("clear", 2)(ctypes.addressof(target), 99) == 99
    assert list(target) == [0] * 99 + [99]
    assert [machine.function("chosen", 1)(i) for i in range(50)] == list(TABLES["T"])
    jumps = [machine.function("jump", 2)(i, -100) for i in range(8)]
    assert jumps == [-300, -15, -100 ^ 12345, (-100 & (1 << 64) - 1).bit_count(), -105, 10000, -100 & 99, 0]


def test_unknown_symbol_raises_key_error(code: bytes) -> None:
    with pytest.raises(KeyError):
        MachineCode(code).address("missing")


ODD = """
@where = private constant ptr @answer
@words = private unnamed_addr constant [2 x i64] [i64 20, i64 22]
declare ptr @memmove(ptr, ptr, i64)
define i64 @answer() nonlazybind {
  %a = load volatile i64, ptr @words
  %p = getelementptr i64, ptr @words, i64 1
  %b = load volatile i64, ptr %p
  %s = add i64 %a, %b
  ret i64 %s
}
define i64 @through() {
  %f = load volatile ptr, ptr @memmove.at
  %n = call ptr %f(ptr null, ptr null, i64 0)
  %g = call i64 @answer()
  ret i64 %g
}
@memmove.at = private unnamed_addr constant ptr @memmove
"""


def test_constants_can_hold_addresses() -> None:
    code = compile_ir(ODD, "quick")
    loaded = MachineCode(code)
    assert ctypes.CFUNCTYPE(ctypes.c_int64)(loaded.address("through"))() == 42


OUTSIDE = """
declare i64 @labs(i64)
declare i64 @llabs(i64) nonlazybind
define i64 @sum(i64 %x) {
  %a = call i64 @labs(i64 %x)
  %b = call i64 @llabs(i64 %x)
  %f = ptrtoint ptr @labs to i64
  %c = icmp ne i64 %f, 0
  %d = zext i1 %c to i64
  %s = add i64 %a, %b
  %t = add i64 %s, %d
  ret i64 %t
}
"""


def test_external_symbols_are_resolved() -> None:
    loaded = MachineCode(compile_ir(OUTSIDE, "quick"))
    assert ctypes.CFUNCTYPE(ctypes.c_int64, ctypes.c_int64)(loaded.address("sum"))(-21) == 43


@linux
def test_no_page_is_both_written_and_executed(code: bytes) -> None:
    mapped = MachineCode(code)
    start = mapped.address("far")
    regions = [line.split() for line in Path("/proc/self/maps").read_text().splitlines()]
    inside = [r for r in regions if int(r[0].split("-")[0], 16) <= start < int(r[0].split("-")[1], 16)]
    assert [r[1] for r in inside] == ["r-xp"]


@linux
def test_code_is_unmapped_with_the_last_function(code: bytes) -> None:
    machine = MachineCode(code)
    start, function = machine.address("chosen"), machine.function("chosen", 1)
    del machine
    gc.collect()
    assert function(3) == 9 * 1_000_000_007
    assert executable(start)
    del function
    gc.collect()
    assert not executable(start)


def executable(address: int) -> bool:
    lines = (line.split() for line in Path("/proc/self/maps").read_text().splitlines())
    spans = ([int(end, 16) for end in line[0].split("-")] for line in lines if "x" in line[1])
    return any(low <= address < high for low, high in spans)


def test_missing_llvm_suggests_reference_engine(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "llvmlite.binding", None)
    backend.llvm.cache_clear()
    with pytest.raises(ModelError, match="llvmlite") as caught:
        compile_ir("", "quick")
    assert "--engine reference" in caught.value.instead
    backend.llvm.cache_clear()


def build(text: str, tables: dict[str, tuple[int, ...]], exports: list[str], cache: Cache | None = None) -> MachineCode:
    module = Build(text, {}, tables, exports, cache)
    with CompilerProcess(0) as compiler:
        return module.load_cached("quick") or module.compile("quick", compiler)


WARM = """
import json, sys
from pathlib import Path
from quorate.checker.codegen.dialect import Build, Cache
text, tables, exports = json.loads(sys.argv[2])
machine = Build(text, {}, tables, exports, cache=Cache(Path(sys.argv[1]))).load_cached("quick")
assert machine.function("chosen", 1)(2) == 4_000_000_028
"""


def test_another_process_loads_cached_code(tmp_path: Path) -> None:
    build(TEXT, TABLES, EXPORTS, Cache(tmp_path))
    source = json.dumps([TEXT, TABLES, EXPORTS])
    subprocess.run([sys.executable, "-c", WARM, str(tmp_path), source], check=True)


def test_cache_hits_only_for_identical_input(tmp_path: Path) -> None:
    cache = Cache(tmp_path)
    first = build(TEXT, TABLES, EXPORTS, cache)
    known = Build(TEXT, {}, TABLES, EXPORTS, cache=cache)
    again = known.load_cached("quick")
    assert again is not None
    assert again.object == first.object
    assert known.load_cached("full") is None
    changed = {"T": (*TABLES["T"][:-1], 0)}
    others: list[tuple[str, dict[str, int], dict[str, tuple[int, ...]], list[str]]] = [
        (TEXT + "\n", {}, TABLES, EXPORTS),
        (TEXT, {"K": 1}, TABLES, EXPORTS),
        (TEXT, {}, changed, EXPORTS),
        (TEXT, {}, TABLES, ["far"]),
    ]
    assert [Build(*other, cache=cache).load_cached("quick") for other in others] == [None] * 4


def test_build_works_without_cache() -> None:
    assert build("def f() -> Word:\n    return 4", {}, ["f"]).function("f", 0)() == 4
