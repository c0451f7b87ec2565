"""Location of the guard, assertion or exception at which model code stopped."""

from __future__ import annotations

import ast
import itertools
from collections.abc import Callable, Iterator
from dataclasses import replace
from types import TracebackType
from typing import NamedTuple

from ....checker import semantics
from ....models import language
from ....models.language.origins import Origin, origin_of, origin_of_file
from ...display.model_values import format_source_path, show
from ...moments import Reason
from .blame import blame
from .effects import may_write
from .scope import EvaluationScope, Unexplained, if_explicable, locate_node, make_frame_scope


class StopSite(NamedTuple):
    """The statement at which model code stopped, its location, and the deciding parts of its condition."""

    statement: str
    file: str
    line: int
    because: tuple[Reason, ...]
    progress: tuple[int, ...] = ()
    """The line and column in each frame, and then the offset of the deciding part. A later stop compares greater."""
    origin: Origin = Origin.USER

    def __str__(self) -> str:
        values = [f"{name} is {value}" for reason in self.because for name, value in reason.bindings]
        return f"{self.statement} at {self.file}:{self.line}" + (f" ({', '.join(values)})" if values else "")


def explain_guard(disabled: BaseException) -> StopSite | None:
    """Return the failed `require` or `present` call, or None if it cannot be found."""
    return _find_stop_site(
        disabled, lambda node: any(_get_call_argument(node, function) for function in ("require", "present"))
    )


def explain_assertion(failure: AssertionError) -> StopSite | None:
    """Return the failed `assert`, or None if it cannot be found."""
    return _find_stop_site(failure, lambda node: isinstance(node, ast.Assert))


def explain_failure(cause: BaseException) -> tuple[Reason, ...]:
    """Explain a failed step by the false part of its assertion, or by the statement that raised. Never raises."""
    raised = _describe_exception(cause)
    if isinstance(cause, AssertionError):
        stop = explain_assertion(cause)
        if stop is not None and stop.because:
            return (_with_message(stop.because[0], str(cause)), *stop.because[1:])
    else:
        stop = _find_stop_site(cause, lambda node: isinstance(node, ast.stmt))
    if stop is None:
        return (Reason(raised, "", 0),)
    return (Reason(stop.statement, stop.file, stop.line, (("raised", raised),)),)


def _with_message(reason: Reason, message: str) -> Reason:
    return replace(reason, bindings=(*reason.bindings, ("message", message))) if message else reason


def _describe_exception(cause: BaseException) -> str:
    if isinstance(cause, semantics.OutOfDomainError):
        return f"{cause.where} becomes {show(cause.value)}, which is not {cause.domain}"
    if isinstance(cause, language.ModelError):
        return cause.what
    return f"{type(cause).__name__}: {cause}" if str(cause) else type(cause).__name__


def _find_stop_site(cause: BaseException, wanted: Callable[[ast.AST], bool]) -> StopSite | None:
    with if_explicable():
        return _read_stop_site(cause, wanted)
    return None


def _read_stop_site(cause: BaseException, wanted: Callable[[ast.AST], bool]) -> StopSite:
    frames = list(_list_model_frames(cause.__traceback__))
    if not frames:
        raise Unexplained("no model code was running")
    scope, line, column = frames[-1]
    node = _find_innermost(scope, line, column, wanted)
    statement, because = scope.source.segment(node), _explain_condition(node, scope)
    progress = [number for _, *position in frames for number in position]
    if because:
        progress.append(statement.find(because[0].expression))
    file = scope.source.file
    return StopSite(statement, format_source_path(file), node.lineno, because, tuple(progress), origin_of_file(file))


def _list_model_frames(traceback: TracebackType | None) -> Iterator[tuple[EvaluationScope, int, int]]:
    """Yield the scope, line and column of each model frame, outermost first."""
    while traceback is not None:
        frame = traceback.tb_frame
        if origin_of(frame) in Origin.MODEL_CODE:
            scope = make_frame_scope(frame)
            where = next(itertools.islice(frame.f_code.co_positions(), traceback.tb_lasti // 2, None))
            yield scope, where[0] or traceback.tb_lineno, where[2] or 0
        traceback = traceback.tb_next


def _find_innermost(
    scope: EvaluationScope, line: int, column: int, wanted: Callable[[ast.AST], bool]
) -> ast.expr | ast.stmt:
    around = [
        node
        for node in scope.source.nodes()
        if isinstance(node, ast.expr | ast.stmt)
        and line <= (node.end_lineno or 0)
        and (node.lineno, node.col_offset) <= (line, column)
        and wanted(node)
    ]
    if not around:
        raise Unexplained("the line has no such statement")
    return max(around, key=lambda node: (node.lineno, node.col_offset))


def _explain_condition(node: ast.expr | ast.stmt, scope: EvaluationScope) -> tuple[Reason, ...]:
    if absent := _get_call_argument(node, "present"):
        text = scope.source.segment(absent)
        return (
            Reason(
                f"{text} is not None", format_source_path(scope.source.file), absent.lineno, ((text, "None"),), False
            ),
        )
    condition = node.test if isinstance(node, ast.Assert) else _get_call_argument(node, "require")
    if condition is None:
        return ()
    with if_explicable():
        if not may_write(condition, scope.names):
            return tuple(blame(condition, scope, False))
    return (Reason(scope.source.segment(condition), *locate_node(scope, condition), value=False),)


def _get_call_argument(node: ast.AST, function: str) -> ast.expr | None:
    match node:
        case ast.Call(func=ast.Name(id=name), args=[argument]) if name == function:
            return argument
    return None
