"""Lower statements."""

from __future__ import annotations

import ast
from collections.abc import Callable
from typing import Any

from .body import METERED, FunctionBuilder, LoopLabels
from .expressions import binary, cell, pointer
from .locals import is_array, is_pointer


def _assign(b: FunctionBuilder, s: ast.Assign) -> None:
    if len(s.targets) != 1:
        raise b.illegal(s, "chained assignment is not supported")
    target = s.targets[0]
    if isinstance(target, ast.Name):
        _assign_name(b, target.id, s.value)
    elif isinstance(target, ast.Subscript):
        operand = b.value(s.value)
        b.lines.append(f"store i64 {operand}, ptr {_writable(b, target)}")
    else:
        raise b.illegal(s, f"{type(target).__name__} is not a valid assignment target")


def _assign_name(b: FunctionBuilder, name: str, value: ast.expr) -> None:
    if is_array(value):
        operand = _array(b, value)
        if not b.pointers[name]:
            b.lines.append(f"store ptr {operand}, ptr %v.{name}")
    elif is_pointer(value):
        b.lines.append(f"store ptr {pointer(b, value)}, ptr %v.{name}")
    else:
        b.set_word(name, b.value(value))


def _array(b: FunctionBuilder, call: ast.Call) -> str:
    b.arrays.append(_size(b, call))
    return f"%c.{len(b.arrays) - 1}"


def _size(b: FunctionBuilder, call: ast.Call) -> int:
    names = (node.id for argument in call.args for node in ast.walk(argument) if isinstance(node, ast.Name))
    size = b.value(call.args[0]) if len(call.args) == 1 and all(name in b.names.constants for name in names) else ""
    if not size.isdigit():
        raise b.illegal(call, "the array size must be a non-negative constant")
    return int(size)


def _writable(b: FunctionBuilder, target: ast.Subscript) -> str:
    if isinstance(target.value, ast.Name) and target.value.id in b.names.tables and target.value.id not in b.pointers:
        raise b.illegal(target, f"{target.value.id} is a read-only table")
    return cell(b, target)


def _augmented(b: FunctionBuilder, s: ast.AugAssign) -> None:
    if isinstance(s.target, ast.Name):
        name = s.target.id
        before = b.value(ast.copy_location(ast.Name(name), s))
        b.set_word(name, binary(b, s, s.op, before, b.value(s.value)))
    elif isinstance(s.target, ast.Subscript):
        address = _writable(b, s.target)
        before = b.emit(f"load i64, ptr {address}")
        operand = binary(b, s, s.op, before, b.value(s.value))
        b.lines.append(f"store i64 {operand}, ptr {address}")
    else:
        raise b.illegal(s, f"{type(s.target).__name__} is not a valid assignment target")


BRANCH_ODDS, ODDS_AFTER_EXIT = 1 / 3, 0.8
"""For the meter: the chance that a branch runs, and that the code after a branch which exits does."""


def _if(b: FunctionBuilder, s: ast.If) -> None:
    after, leaving = b.label(), []
    while True:
        one, other = b.label(), b.label() if s.orelse else after
        before = b.decide(s.test, one, other)
        leaving += _arm(b, one, before.copy(), s.body, after)
        if not (len(s.orelse) == 1 and isinstance(s.orelse[0], ast.If)):
            break
        b.start(other, before)
        s = s.orelse[0]
    leaving += _arm(b, other, before, s.orelse, after) if s.orelse else [before]
    if leaving:
        b.start(after, _merge_known(leaving))


def _arm(
    b: FunctionBuilder, label: str, known: dict[str, str], statements: list[ast.stmt], after: str
) -> list[dict[str, str]]:
    """Lower a branch. Return its cached operands if it falls through, else an empty list."""
    b.start(label, known)
    odds = b.odds
    b.set_odds(odds * BRANCH_ODDS)
    b.block(statements)
    b.set_odds(odds * ODDS_AFTER_EXIT if b.ended else odds)
    if b.ended:
        return []
    b.jump(after)
    return [b.known]


def _merge_known(leaving: list[dict[str, str]]) -> dict[str, str]:
    first, *others = leaving
    for other in others:
        first = {name: operand for name, operand in first.items() if other.get(name) == operand}
    return first


def _while(b: FunctionBuilder, s: ast.While) -> None:
    _no_else(b, s)
    again, body, out = b.label(), b.label(), b.label()
    b.jump(again)
    b.start(again, {})
    known = b.decide(s.test, body, out)
    _loop(b, s.body, known, LoopLabels(again, out), body)
    b.jump(again)
    b.start(out, {})


def _for(b: FunctionBuilder, s: ast.For) -> None:
    _no_else(b, s)
    if not isinstance(s.target, ast.Name):
        raise b.illegal(s, "the loop variable must be a name")
    first, end = _range(b, s.iter)
    head, body, following, out = b.label(), b.label(), b.label(), b.label()
    counter = f"%i.{head}"
    ahead = _meter_ahead(b, s, first, end)
    before = b.here
    b.jump(head)
    b.start(head, {})
    b.lines.append(f"{counter} = phi i64 [{first}, %{before}], [{counter}.next, %{following}]")
    b.branch(b.emit(f"icmp slt i64 {counter}, {end}"), body, out)
    _loop(b, [_LoopStart(s.target.id, counter), *s.body], {}, LoopLabels(following, out), body, ahead)
    b.jump(following)
    b.start(following, {})
    b.lines.append(f"{counter}.next = add nsw i64 {counter}, 1")
    b.jump(head)
    b.start(out, {})


class _LoopStart(ast.stmt):
    """Synthetic statement that assigns the loop variable at the start of an iteration."""

    def __init__(self, name: str, operand: str) -> None:
        super().__init__()
        self.name = name
        self.operand = operand


def _loop_start(b: FunctionBuilder, s: _LoopStart) -> None:
    b.set_word(s.name, s.operand)


def _meter_ahead(b: FunctionBuilder, s: ast.For, first: str, end: str) -> tuple[int, str] | None:
    """Return a line before a loop that takes all its turns, and their number. Metering each would slow a short body."""
    if METERED not in b.names.constants or _may_leave(s.body):
        return None
    is_entered = b.emit(f"icmp slt i64 {first}, {end}")
    turns = b.emit(f"select i1 {is_entered}, i64 {b.emit(f'sub i64 {end}, {first}')}, i64 0")
    return b.reserve_line(), turns


def _may_leave(statements: list[ast.stmt]) -> bool:
    for statement in statements:
        if isinstance(statement, ast.Break | ast.Return):
            return True
        if isinstance(statement, ast.If | ast.For | ast.While) and _may_leave([*statement.body, *statement.orelse]):
            return True
    return False


def _loop(
    b: FunctionBuilder,
    statements: list[ast.stmt],
    known: dict[str, str],
    loop: LoopLabels,
    body: str,
    ahead: tuple[int, str] | None = None,
) -> None:
    b.start(body, known)
    b.loops.append(loop)
    at, times = ahead or (b.reserve_line(), "1")
    b.metered(statements, at, times)
    b.loops.pop()


def _range(b: FunctionBuilder, node: ast.expr) -> tuple[str, str]:
    if not (isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "range"):
        raise b.illegal(node, "a loop must iterate over range(end) or range(first, end)")
    if len(node.args) not in (1, 2) or node.keywords:
        raise b.illegal(node, "range takes one or two positional arguments")
    operands = [b.value(arg) for arg in node.args]
    return (operands[0], operands[1]) if len(operands) == 2 else ("0", operands[0])


def _no_else(b: FunctionBuilder, s: ast.For | ast.While) -> None:
    if s.orelse:
        raise b.illegal(s, "else is not supported on loops")


def _return(b: FunctionBuilder, s: ast.Return) -> None:
    b.end(f"ret i64 {'0' if s.value is None else b.value(s.value)}")


def _expression(b: FunctionBuilder, s: ast.Expr) -> None:
    if isinstance(s.value, ast.Call):
        b.value(s.value)
    elif not (isinstance(s.value, ast.Constant) and isinstance(s.value.value, str)):
        raise b.illegal(s, "the expression has no effect")


def _break(b: FunctionBuilder, s: ast.Break) -> None:
    if not b.loops:
        raise b.illegal(s, "break outside a loop")
    b.jump(b.loops[-1].out)


def _continue(b: FunctionBuilder, s: ast.Continue) -> None:
    if not b.loops:
        raise b.illegal(s, "continue outside a loop")
    b.jump(b.loops[-1].again)


def _pass(b: FunctionBuilder, s: ast.Pass) -> None:
    pass


STATEMENTS: dict[type, Callable[[FunctionBuilder, Any], None]] = {
    ast.Assign: _assign,
    ast.AugAssign: _augmented,
    ast.If: _if,
    ast.While: _while,
    ast.For: _for,
    ast.Return: _return,
    ast.Expr: _expression,
    ast.Break: _break,
    ast.Continue: _continue,
    ast.Pass: _pass,
    _LoopStart: _loop_start,
}
