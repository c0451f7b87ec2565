"""Lower calls to intrinsics."""

from __future__ import annotations

import ast
from collections.abc import Callable, Mapping

from .body import METER, FunctionBuilder
from .expressions import binary, check_shift_count, lower_offset, pointer
from .intrinsics import LANES
from .locals import is_pointer

DECLARATIONS = f"""\
@{METER} = external global i64
declare i64 @llvm.ctpop.i64(i64)
declare i64 @llvm.cttz.i64(i64, i1)
declare i64 @llvm.ctlz.i64(i64, i1)
declare void @llvm.prefetch.p0(ptr, i32, i32, i32)
declare void @llvm.memset.p0.i64(ptr, i8, i64, i1)
declare void @llvm.memcpy.p0.p0.i64(ptr, ptr, i64, i1)
"""
CELL = 8  # bytes

SMALL_BITS = 31
"""The bits of a dividend up to which a multiplication and a shift give the exact quotient."""

DIVISIONS = f"""\
define internal i64 @quorate.udiv(i64 %x, i64 %divisor, i64 %factor, i64 %shift) nounwind alwaysinline {{
%is_small = icmp ult i64 %x, {1 << SMALL_BITS}
br i1 %is_small, label %small, label %large
small:
%product = mul i64 %x, %factor
%fast = lshr i64 %product, %shift
ret i64 %fast
large:
%slow = udiv i64 %x, %divisor
ret i64 %slow
}}
define internal i64 @quorate.urem(i64 %x, i64 %divisor, i64 %factor, i64 %shift) nounwind alwaysinline {{
%quotient = call i64 @quorate.udiv(i64 %x, i64 %divisor, i64 %factor, i64 %shift)
%whole = mul i64 %quotient, %divisor
%rest = sub i64 %x, %whole
ret i64 %rest
}}
"""

Call = Callable[[FunctionBuilder, ast.Call], str]


def _pattern(count: int, pattern: str) -> Call:
    """Return a rule that lowers a call with `count` word arguments to one instruction."""

    def lower(b: FunctionBuilder, node: ast.Call) -> str:
        return b.emit(pattern.format(*_words(b, node, count)))

    return lower


def _words(b: FunctionBuilder, node: ast.Call, count: int) -> list[str]:
    if len(node.args) != count:
        raise b.illegal(node, f"expected {count} arguments, got {len(node.args)}")
    return [b.value(arg) for arg in node.args]


def _address(b: FunctionBuilder, node: ast.Call, more: int) -> list[str]:
    """Lower the first two arguments to an address, followed by `more` word operands."""
    if len(node.args) != 2 + more:
        raise b.illegal(node, f"expected {2 + more} arguments, got {len(node.args)}")
    return [lower_offset(b, node, node.args[:2]), *(b.value(arg) for arg in node.args[2:])]


def _division(operation: str) -> Call:
    """Return the rule for `udiv` or `urem`. Baseline code would use the slow instruction even for a constant."""

    def lower(b: FunctionBuilder, node: ast.Call) -> str:
        x, divisor = _words(b, node, 2)
        number = int(divisor) if divisor.isdigit() else 0
        if number.bit_count() < 2 or number >= 1 << SMALL_BITS:
            return b.emit(f"{operation} i64 {x}, {divisor}")
        shift = SMALL_BITS + number.bit_length()
        factor = (1 << shift) // number + 1
        return b.emit(f"call i64 @quorate.{operation}(i64 {x}, i64 {number}, i64 {factor}, i64 {shift})")

    return lower


def _wrap(b: FunctionBuilder, node: ast.Call) -> str:
    return _words(b, node, 1)[0]


def _ult(b: FunctionBuilder, node: ast.Call) -> str:
    left, right = _words(b, node, 2)
    return b.emit(f"zext i1 {b.emit(f'icmp ult i64 {left}, {right}')} to i64")


def _prefetch(b: FunctionBuilder, node: ast.Call) -> str:
    (address,) = _address(b, node, 0)
    b.lines.append(f"call void @llvm.prefetch.p0(ptr {address}, i32 1, i32 3, i32 1)")
    return "0"


def _load(b: FunctionBuilder, node: ast.Call) -> str:
    (address,) = _address(b, node, 0)
    return b.emit(f"load atomic i64, ptr {address} acquire, align {CELL}")


def _store(b: FunctionBuilder, node: ast.Call) -> str:
    address, x = _address(b, node, 1)
    b.lines.append(f"store atomic i64 {x}, ptr {address} release, align {CELL}")
    return "0"


def _cas(b: FunctionBuilder, node: ast.Call) -> str:
    address, old, new = _address(b, node, 2)
    pair = b.emit(f"cmpxchg ptr {address}, i64 {old}, i64 {new} acq_rel acquire, align {CELL}")
    return b.emit(f"extractvalue {{i64, i1}} {pair}, 0")


def _fetch_add(b: FunctionBuilder, node: ast.Call) -> str:
    address, x = _address(b, node, 1)
    return b.emit(f"atomicrmw add ptr {address}, i64 {x} acq_rel, align {CELL}")


def _copy(b: FunctionBuilder, node: ast.Call) -> str:
    if len(node.args) != 3:
        raise b.illegal(node, f"expected 3 arguments, got {len(node.args)}")
    dst, src = pointer(b, node.args[0]), pointer(b, node.args[1])
    size = binary(b, node, ast.Mult(), b.value(node.args[2]), str(CELL))
    b.charge(int(size) / 16 if size.isdigit() else 16)
    b.lines.append(f"call void @llvm.memcpy.p0.p0.i64(ptr align 8 {dst}, ptr align 8 {src}, i64 {size}, i1 false)")
    return "0"


def _differing(b: FunctionBuilder, node: ast.Call) -> str:
    if len(node.args) != 2:
        raise b.illegal(node, f"expected 2 arguments, got {len(node.args)}")
    left, right = (b.emit(f"load <{LANES} x i64>, ptr {pointer(b, argument)}, align {CELL}") for argument in node.args)
    flags = b.emit(f"icmp ne <{LANES} x i64> {left}, {right}")
    return b.emit(f"zext i{LANES} {b.emit(f'bitcast <{LANES} x i1> {flags} to i{LANES}')} to i64")


def _zero_fill(b: FunctionBuilder, node: ast.Call) -> str:
    address, count = _address(b, node, 1)
    size = binary(b, node, ast.Mult(), count, str(CELL))
    b.charge(int(size) / 16 if size.isdigit() else 16)
    b.lines.append(f"call void @llvm.memset.p0.i64(ptr align 8 {address}, i8 0, i64 {size}, i1 false)")
    return "0"


def _invoke(b: FunctionBuilder, node: ast.Call) -> str:
    if not node.args:
        raise b.illegal(node, "expected an address")
    function = b.emit(f"inttoptr i64 {b.value(node.args[0])} to ptr")
    given = [
        f"ptr {pointer(b, argument)}"
        if is_pointer(argument) or getattr(argument, "id", "") in b.pointers
        else f"i64 {b.value(argument)}"
        for argument in node.args[1:]
    ]
    return b.emit(f"call i64 {function}({', '.join(given)}) nounwind")


def _shift(b: FunctionBuilder, node: ast.Call) -> str:
    x, n = _words(b, node, 2)
    check_shift_count(b, node, n)
    return b.emit(f"lshr i64 {x}, {n}")


def _pointers_only(b: FunctionBuilder, node: ast.Call) -> str:
    raise b.illegal(node, "expected a word, got a pointer")


CALLS: Mapping[str, Call] = {
    "wrap": _wrap,
    "lshr": _shift,
    "ult": _ult,
    "mul": _pattern(2, "mul i64 {}, {}"),
    "popcount": _pattern(1, "call i64 @llvm.ctpop.i64(i64 {})"),
    "ctz": _pattern(1, "call i64 @llvm.cttz.i64(i64 {}, i1 false)"),
    "clz": _pattern(1, "call i64 @llvm.ctlz.i64(i64 {}, i1 false)"),
    "udiv": _division("udiv"),
    "urem": _division("urem"),
    "meter_reading": _pattern(0, f"load i64, ptr @{METER}"),
    "prefetch": _prefetch,
    "load": _load,
    "store": _store,
    "cas": _cas,
    "fetch_add": _fetch_add,
    "copy": _copy,
    "differing": _differing,
    "zero_fill": _zero_fill,
    "invoke": _invoke,
    "pointer": _pointers_only,
    "cells": _pointers_only,
    "at": _pointers_only,
}
