"""Inlining of model functions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from .... import ir
from ....ir.walk import walk
from ..kernel.frame import EarlyReturn, InlineFrame, find_reassigned
from ..kernel.values import ConstValue, Flat, ProcessPointer, Value
from ..operations.branches import merge_branches
from ..operations.snapshot import snapshot
from ..operations.types import local_rep, unsized_type_error
from .assignments import assign_target


def lower_call(f: InlineFrame, e: ir.Call) -> Value:
    """Lower a call expression. A function without a result evaluates to the constant None."""
    result = inline_call(f, e)
    if result is None:
        return ConstValue(None, ir.NoneT())
    return snapshot(f, result) if f.eager else result


def inline_call(f: InlineFrame, e: ir.Call) -> Value | None:
    """Inline a call and return its result, if any."""
    owner = None if e.owner is None else f.value(e.owner)
    arguments = [snapshot(f, f.value(argument)) for argument in e.arguments]
    if isinstance(owner, Flat) and isinstance(owner.rep, ProcessPointer):
        return _dispatch(f, e, Flat(owner.rep, tuple(f.writer.let(c) for c in owner.cells)), arguments)
    return inline_function(f, f.context.program.functions[e.functions[0]], owner, arguments)


def _dispatch(f: InlineFrame, e: ir.Call, owner: Flat, arguments: Sequence[Value]) -> Value | None:
    """Dispatch a method call on the class of the receiving process."""
    assert isinstance(owner.rep, ProcessPointer)
    branches = []
    for cluster in owner.rep.clusters:
        narrow = Flat(ProcessPointer((cluster,)), owner.cells)
        function = f.context.program.functions[_function(f, e, cluster)]
        branches.append((f.context.is_in(cluster, owner.cells[1]), function, narrow))
    if len(branches) == 1:
        return inline_function(f, branches[0][1], branches[0][2], arguments)
    last = len(branches) - 1
    return merge_branches(
        f,
        [
            (1 if n == last else test, partial(inline_function, f, function, narrow, arguments))
            for n, (test, function, narrow) in enumerate(branches)
        ],
    )


def _function(f: InlineFrame, e: ir.Call, cluster: str) -> str:
    assert e.owner is not None
    assert isinstance(e.owner.type, ir.ProcessT)
    if len(e.functions) == 1:
        return e.functions[0]
    return e.functions[e.owner.type.classes.index(f.context.class_of(cluster))]


def inline_function(
    f: InlineFrame, function: ir.Function, owner: Value | None, arguments: Sequence[Value]
) -> Value | None:
    """Inline a function body and return its result, if any."""
    names = [parameter.name for parameter in function.parameters]
    inner = InlineFrame(
        f.kernel, owner, function, dict(zip(names, arguments, strict=True)), reassigned=find_reassigned(function)
    )
    for parameter in function.parameters:
        if parameter.name in inner.reassigned:
            target = ir.ToLocal(function.place, parameter.type, parameter.name)
            assign_target(inner, target, inner.locals.pop(parameter.name))
    return lower_tail(inner, function.body)


def _returns(*stmts: ir.Stmt) -> bool:
    return any(isinstance(node, ir.Return) for node in walk(*stmts))


def lower_tail(f: InlineFrame, body: Sequence[ir.Stmt]) -> Value | None:
    """Lower the remaining statements of a function and return its result."""
    for number, stmt in enumerate(body):
        rest, here = tuple(body[number + 1 :]), f.within(stmt)
        match stmt:
            case ir.Return(value=None):
                return None
            case ir.Return(value=ir.Expr() as value):
                return here.value(value)
            case ir.If() if _returns(stmt):
                return _lower_returning_if(here, stmt, rest)
            case ir.For() if _returns(stmt):
                return _lower_returning_loop(here, stmt, rest)
        f.do(stmt)
    return None


def _lower_returning_if(f: InlineFrame, stmt: ir.If, rest: tuple[ir.Stmt, ...]) -> Value | None:
    test = f.writer.let(f.test(stmt.test))
    return merge_branches(
        f,
        [
            (test, lambda: lower_tail(f.inner(), (*stmt.then, *rest))),
            (1, lambda: lower_tail(f.inner(), (*stmt.other, *rest))),
        ],
    )


def _lower_returning_loop(f: InlineFrame, stmt: ir.For, rest: tuple[ir.Stmt, ...]) -> Value | None:
    """Lower a loop that contains `return`. The statements in `rest` run only if it did not return."""
    rep = local_rep(f.context, f.function.returns)
    if rep is None:
        raise unsized_type_error(f.context, f.function.returns, "the value returned from inside this loop", stmt.place)
    early_return = EarlyReturn(f.writer.variable(0), rep, tuple(f.writer.variable(0) for _ in range(rep.cells)))
    f.kernel.statements[ir.For](replace(f, early_return=early_return), stmt)
    return merge_branches(
        f, [(early_return.flag, lambda: Flat(rep, early_return.names)), (1, lambda: lower_tail(f, rest))]
    )
