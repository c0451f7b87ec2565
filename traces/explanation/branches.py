"""Branch coverage of the `if` statements in a model's steps."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from contextlib import contextmanager
from types import CodeType, FrameType, FunctionType, ModuleType
from typing import NamedTuple

from ...checker.semantics import System
from ...models.language import Protocol, sync
from ...models.language.tracing import watch_lines
from ..display.model_values import format_source_path
from .why.scope import Unexplained, find_function_node, load_source_text

LANGUAGE_PACKAGE = Protocol.__module__.rpartition(".")[0]
"""Package excluded from coverage because it is not model code."""


class Arm(NamedTuple):
    """The true or false branch of an `if`."""

    file: str
    line: int
    condition: str
    holds: bool

    def __str__(self) -> str:
        return f"{self.condition} is {str(self.holds).lower()} ({format_source_path(self.file)}:{self.line})"


class BranchPoint(NamedTuple):
    """An `if` statement: the last line of its condition, the first line of its body, and its two branches."""

    last: int
    body: int
    arms: tuple[Arm, Arm]


BranchPoints = dict[int, BranchPoint]
"""A function's `if` statements, keyed by the first line of the condition."""


class BranchCoverage:
    """The branches in a system's step code, excluding properties and histories."""

    def __init__(self, system: System) -> None:
        shape = system.shape
        functions = set(_find_reachable_functions(type(system.protocol), [method.name for method in shape.actions]))
        for process in shape.shapes.values():
            names = [*(m.name for m in process.actions), *(h.name for h in process.handlers.values())]
            functions.update(_find_reachable_functions(process.cls, [*names, *filter(None, [process.restart])]))
        found = {function.__code__: _find_branch_points(function.__code__) for function in functions}
        self._forks = {code: forks for code, forks in found.items() if forks}

    @property
    def arms(self) -> frozenset[Arm]:
        """All branches."""
        return frozenset(arm for forks in self._forks.values() for fork in forks.values() for arm in fork.arms)

    @contextmanager
    def record(self) -> Iterator[set[Arm]]:
        """Collect the branches taken inside the context."""
        taken: set[Arm] = set()
        testing: dict[FrameType, tuple[int, BranchPoint]] = {}

        def note(frame: FrameType, line: int | None) -> None:
            if frame in testing:
                first, fork = testing[frame]
                if line is None or not first <= line <= fork.last:
                    taken.add(fork.arms[line != fork.body])
                    del testing[frame]
            forks = self._forks[frame.f_code]
            if line is not None and line in forks:
                testing[frame] = line, forks[line]

        with watch_lines(self._forks, note):
            yield taken


def _find_branch_points(code: CodeType) -> BranchPoints:
    """Find the `if` statements, except one-liners, whose branches line events cannot distinguish."""
    try:
        source = load_source_text(code)
        nodes = [node for node in ast.walk(find_function_node(code, source)) if isinstance(node, ast.If)]
    except Unexplained:
        return {}
    points = {}
    for node in nodes:
        last, body = node.test.end_lineno or node.lineno, node.body[0].lineno
        if body > last:
            true, false = (Arm(source.file, node.lineno, source.segment(node.test), holds) for holds in (True, False))
            points[node.test.lineno] = BranchPoint(last, body, (true, false))
    return points


def may_sync(cls: type, method: str) -> bool:
    """Return whether a method, or a helper that it may call, refers to `sync`."""
    functions = _find_reachable_functions(cls, [method])
    values = (function.__globals__.get(name) for function in functions for name in _collect_names(function.__code__))
    return any(value is sync or (isinstance(value, ModuleType) and vars(value).get("sync") is sync) for value in values)


def _find_reachable_functions(cls: type, names: list[str]) -> set[FunctionType]:
    todo, reached = [f for name in names for f in _find_method(cls.__mro__, name)], set[FunctionType]()
    while todo:
        function = todo.pop()
        if function not in reached and not function.__module__.startswith(LANGUAGE_PACKAGE):
            reached.add(function)
            todo += [
                called for name in _collect_names(function.__code__) for called in _resolve_name(cls, function, name)
            ]
    return reached


def _resolve_name(cls: type, function: FunctionType, name: str) -> list[FunctionType]:
    """Return the functions that `name` may refer to in a method, including through `super()`."""
    known = function.__globals__.get(name)
    cells = dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))
    above = cls.__mro__[cls.__mro__.index(cells["__class__"].cell_contents) + 1 :] if "__class__" in cells else ()
    return [
        *_find_method(cls.__mro__, name),
        *_find_method(above, name),
        *([known] if isinstance(known, FunctionType) else []),
    ]


def _find_method(classes: tuple[type, ...], name: str) -> list[FunctionType]:
    attribute = next((vars(cls)[name] for cls in classes if name in vars(cls)), None)
    return [attribute] if isinstance(attribute, FunctionType) else []


def _collect_names(code: CodeType) -> set[str]:
    inner = (_collect_names(constant) for constant in code.co_consts if isinstance(constant, CodeType))
    return set(code.co_names).union(*inner)
