"""Execute IR functions and statements."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from types import MappingProxyType
from typing import Any, NamedTuple

from quorate.checker import ir
from quorate.models.language import Ref
from quorate.models.language.decorators import Disabled

from .expressions import EXPRESSIONS
from .frame import BlockExit, DispatchTables, EvaluatorFrame, EvaluatorState, Fields, ProcessInState, fields_of


class Effects(NamedTuple):
    """A function's result, its receiver's final fields, its sends in order, and the peers that it disconnected."""

    result: Any
    fields: Fields
    sends: tuple[tuple[Ref[Any], Any], ...]
    cut: frozenset[Ref[Any]] = frozenset()


def run(world: EvaluatorState, function: str, owner: Ref[Any] | None, arguments: Sequence[Any]) -> Effects:
    """Run a function on a copy of a state. `owner` is the receiving process, if any.

    Raise `Disabled` for a false guard, `AssertionError` for a false assertion, and `ModelError` for an invalid index, a
    missing key or an unexpected None.
    """
    own = world.changing(owner)
    frame = EvaluatorFrame(_MEANING, own, own if owner is None else ProcessInState(own, owner))
    result = frame.call(function, frame.owner, arguments)
    return Effects(
        result, own.shared if owner is None else own.processes[owner], tuple(frame.sends), frozenset(frame.cut)
    )


def _assign(f: EvaluatorFrame, s: ir.Assign) -> None:
    for target, value in zip(s.targets, f.all(s.values), strict=True):
        into = f.locals if isinstance(target, ir.ToLocal) else fields_of(f.owner)
        into[target.name] = value


def _require(f: EvaluatorFrame, s: ir.Require) -> None:
    if not f.value(s.condition):
        raise Disabled


def _assert(f: EvaluatorFrame, s: ir.Assert) -> None:
    if not f.value(s.condition):
        raise AssertionError(s.message)


def _send(f: EvaluatorFrame, s: ir.Send) -> None:
    to = f.value(s.to)
    f.sends.append((to, f.value(s.message)))


def _broadcast(f: EvaluatorFrame, s: ir.Broadcast) -> None:
    message = f.value(s.message)
    f.sends.extend((to, message) for to in sorted(f.value(s.to), key=lambda ref: (ref.cluster, ref.index)))


def _disconnect(f: EvaluatorFrame, s: ir.Disconnect) -> None:
    f.cut.add(f.value(s.peer))


def _perform(f: EvaluatorFrame, s: ir.Perform) -> None:
    f.value(s.call)


def _if(f: EvaluatorFrame, s: ir.If) -> BlockExit | None:
    return f.block(s.then if f.value(s.test) else s.other)


def _for(f: EvaluatorFrame, s: ir.For) -> BlockExit | None:
    for value in f.value(s.iterable):
        f.bind(s.target, value)
        left = f.block(s.body)
        if left is not None and left.how is ir.Return:
            return left
        if left is not None and left.how is ir.Break:
            return None
    return None


STATEMENTS: MappingProxyType[type[ir.Stmt], Callable[[EvaluatorFrame, Any], BlockExit | None]] = MappingProxyType(
    {
        ir.Assign: _assign,
        ir.Require: _require,
        ir.Assert: _assert,
        ir.Send: _send,
        ir.Broadcast: _broadcast,
        ir.Disconnect: _disconnect,
        ir.Sync: lambda f, s: None,
        ir.Interrupt: lambda f, s: None,  # the choice in which every message has left
        ir.Perform: _perform,
        ir.If: _if,
        ir.For: _for,
        ir.Return: lambda f, s: BlockExit(ir.Return, None if s.value is None else f.value(s.value)),
        ir.Break: lambda f, s: BlockExit(ir.Break),
        ir.Continue: lambda f, s: BlockExit(ir.Continue),
    }
)

_MEANING = DispatchTables(EXPRESSIONS, STATEMENTS)
