"""Locate the assignment that put a field outside its domain."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from types import FrameType
from typing import Any

from ...models.language import Place
from ...models.language.decorators import MethodRole, methods_with_role
from ...models.language.excuses import ExcusingModel
from ...models.language.origins import Origin, origin_of
from ...models.language.tracing import Tracing
from .state import State
from .steps import Kind, Step
from .system import System

_CLIENTS = f"{__name__.partition('.')[0]}.invariants.clients"
"""The module of `invoke` and `respond`, whose callers are to blame for the values that they store."""


def locate_assignment(system: System, before: State, step: Step, field: str) -> Place | None:
    """Rerun a step with tracing and return the location of its last assignment to `field`, or change of it in place.

    Return None if the step itself does neither, for example because a history method does.
    """
    if step.kind not in (Kind.ACTION, Kind.RECEIVE, Kind.DUPLICATE):
        return None
    view = system.filled_view(before)
    owner: Any = view.protocol if step.process is None else view.processes[system.number(step.process)]
    if not hasattr(owner, field):  # the value is in a message, or in a field of the protocol
        return None
    noted: list[Place] = []
    owner.__class__ = trace_assignments(type(owner), field, noted.append)
    with ExcusingModel("locating an assignment"), _trace_changes(lambda: getattr(owner, field), noted):
        getattr(owner, step.name)(*system.shape.thaw_arguments(step.process, step.name, step.arguments))
    return noted[-1] if noted else None


def locate_method(system: System, step: Step, field: str) -> Place | None:
    """Return the first line of the method that gave a step's message or `field` its value."""
    protocol, shape = type(system.protocol), system.shape
    owner: type = protocol if step.process is None else shape.classes[step.process.cluster]
    restart = step.process and shape.shapes[step.process.cluster].restart
    methods = [getattr(owner, step.name, None) or getattr(owner, restart or "", None)]
    histories = (getattr(protocol, name) for name in methods_with_role(protocol, MethodRole.HISTORY))
    methods += [history for history in histories if field in history.__code__.co_names]
    code = getattr(methods[-1], "__code__", None)
    return code and Place(code.co_filename, code.co_firstlineno)


@contextmanager
def _trace_changes(read: Callable[[], object], noted: list[Place]) -> Iterator[None]:
    """Add each line that changes a value to `noted`, unless it ends with a place on that line."""
    shown: str = repr(read())
    running: list[Place] = []  # the current line of each active call

    def trace(frame: FrameType, event: str, _: object) -> Any:
        nonlocal shown
        previous, shown = shown, repr(read())
        if shown != previous and running and (not noted or noted[-1].line != running[-1].line):
            noted.append(running[-1])
        if event != "call":
            running.pop()
        if event != "return":
            running.append(Place(frame.f_code.co_filename, frame.f_lineno))
        return trace

    def trace_model(frame: FrameType, event: str, argument: object) -> Any:
        return None if _is_library(frame) else trace(frame, event, argument)

    with Tracing(trace_model):
        yield


def _is_library(frame: FrameType) -> bool:
    return origin_of(frame) not in Origin.MODEL_CODE or frame.f_globals.get("__name__") == _CLIENTS


def trace_assignments(cls: type, field: str, note: Callable[[Place], None]) -> type:
    """Return a subclass that calls `note` with the location of each assignment to `field`."""

    def set_and_note(self: object, name: str, value: object) -> None:
        if name == field:
            frame = sys._getframe(1)
            while frame.f_back and frame.f_globals.get("__name__") == _CLIENTS:
                frame = frame.f_back
            note(Place(frame.f_code.co_filename, frame.f_lineno, *_columns(frame.f_code, frame.f_lasti)))
        object.__setattr__(self, name, value)

    return type(cls.__name__, (cls,), {"__setattr__": set_and_note})


def _columns(code: Any, instruction: int) -> tuple[int, int]:
    line, last, column, end = list(code.co_positions())[instruction // 2]
    return (column or 0) + 1, (end or 0) + 1 if last == line else 0
