"""Attribute a violation to a line of the user's source code."""

from __future__ import annotations

import inspect
from collections.abc import Iterator
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from types import FunctionType

from ....models.language import Place, Process, Protocol
from ....models.language.decorators import method_role
from ....models.language.errors import place_of
from ....models.language.hints import own_attributes
from ....models.language.origins import PACKAGE_ROOT, Origin, origin_of_file
from ....traces import Trace
from ....traces.export.page.step_sources import find_step_method
from ....traces.replaying.verify import retake
from ...core.source_files import is_model_file
from ...semantics import Outcome, State, Step, StepFailed, System
from ...semantics.facts import set_facts


def locate_violation(trace: Trace) -> Place | None:
    """Return the location of the user code responsible for a violation, relative to the repository root.

    This is the latest sync point at which a crash cut a step. Otherwise it is the latest user-defined step, or override
    that changed the effect of a bundled step. The fallbacks are the class of the candidate change, then the last method
    of the bundled model.
    """
    place = _BlameSearch(trace).place()
    return place and replace(place, file=repository_path(place.file))


def locate_step(system: System, step: Step) -> Place | None:
    """Return the location of the method that a step runs, or None for a fault that runs no model code."""
    method = find_step_method(system, step)
    line = method and _definition_line(method)
    return replace(line, file=repository_path(line.file)) if line else None


def locate_protocol(system: System) -> Place | None:
    """Return the location of the protocol's class or, if that has no source, of its nearest base class."""
    line = next(filter(None, map(_definition_line, type(system.protocol).__mro__[:-1])), None)
    return line and replace(line, file=repository_path(line.file))


def find_root() -> Path:
    """Return the root of the repository, or the current folder outside a repository."""
    folder = Path.cwd()
    return next((candidate for candidate in (folder, *folder.parents) if (candidate / ".git").exists()), folder)


def repository_path(file: str) -> str:
    """Return a path relative to the repository root, or to the current folder outside a repository.

    Files of the installed library are named from their package.
    """
    path = Path(file).resolve()
    bases = [(find_root(), ""), (PACKAGE_ROOT, "quorate/")]
    if "site-packages" in path.parts:
        bases = bases[::-1]
    for base, prefix in bases:
        if path.is_relative_to(base):
            return prefix + path.relative_to(base).as_posix()
    return path.as_posix()


class _BlameSearch:
    """Searches a trace backwards for the responsible user code."""

    def __init__(self, trace: Trace) -> None:
        self._trace = trace
        self._protocol = trace.system.protocol
        self._classes = (*dict.fromkeys(trace.system.shape.classes.values()), type(self._protocol))

    def place(self) -> Place | None:
        taken = range(1 if self._trace.from_anywhere else 0, len(self._trace.moments))
        numbers = taken[::-1]
        methods = [find_step_method(self._trace.system, self._trace.moments[number].step) for number in numbers]
        # The steps after such a crash only show what it lost.
        for number in numbers:
            if (cut := self._interrupted_at(number)) and _is_user_file(cut.file):
                return cut
        for number, method in zip(numbers, methods, strict=True):
            responsible = method if method and _is_user_method(method) else self._responsible_override(number)
            if responsible:
                return _definition_line(responsible)
        own = (_definition_line(cls) for cls in self._classes)
        bundled = (_definition_line(method) for method in methods if method)
        return next((place for place in own if place and _is_user_file(place.file)), None) or next(bundled, None)

    def _interrupted_at(self, number: int) -> Place | None:
        """Return the sync point at which a crash cuts a step, unless that is the end of the step."""
        step, before = self._trace.moments[number].step, self._before(number)
        if step.crash is None or before is None:
            return None
        return self._trace.system.sync_points(before, step._replace(crash=None))[step.crash.sync - 1].place

    def _responsible_override(self, number: int) -> FunctionType | None:
        """Return an override without which the given step would have a different effect."""
        return next((override for override, plain in self._reverted_systems if self._differs(plain, number)), None)

    @cached_property
    def _reverted_systems(self) -> list[tuple[FunctionType, System]]:
        """Each user override of a library method, paired with a system in which it is reverted."""
        return [(override, self._revert(cls, below)) for cls in self._classes for override, below in _overrides(cls)]

    def _revert(self, cls: type, below: FunctionType) -> System:
        plain = type(cls.__name__, (cls,), {below.__name__: below})
        whole = type(self._protocol).with_process(plain) if issubclass(plain, Process) else plain
        assert issubclass(whole, Protocol)
        # The class has no source to translate, and its states must be comparable with those of the trace.
        set_facts(whole, self._trace.system.shape.facts._replace(assigns_items=True))
        return System(whole(**self._protocol.parameters))

    def _differs(self, system: System, number: int) -> bool:
        before, moment = self._before(number), self._trace.moments[number]
        try:
            tried = retake(system, before, moment.step, lambda state: state == moment.state)
        except StepFailed:
            return moment.state is not None
        return not isinstance(tried, Outcome) or tried.state != moment.state

    def _before(self, number: int) -> State | None:
        return self._trace.moments[number - 1].state if number else None


def _overrides(cls: type) -> Iterator[tuple[FunctionType, FunctionType]]:
    """Yield (override, library method) pairs for helpers. Steps are excluded, since they are blamed directly."""
    for name, method in inspect.getmembers(cls, inspect.isfunction):
        written = list(filter(inspect.isfunction, (own_attributes(base).get(name) for base in cls.__mro__)))
        below = [definition for definition in written if not _is_user_method(definition)]
        if below and _is_user_method(method) and not any(map(method_role, written)):
            yield method, below[0]


def _is_user_method(method: FunctionType) -> bool:
    return _is_user_file(method.__code__.co_filename)


def _is_user_file(file: str) -> bool:
    """Return whether a file is the user's, or has a bundled mutant, which is a candidate change too."""
    return is_model_file(file) and origin_of_file(file) in Origin.USER | Origin.MUTANT


def _definition_line(definition: FunctionType | type) -> Place | None:
    """Return the location of the `def` or `class` line, skipping decorators."""
    place = place_of(definition)
    if place is None:
        return None
    lines = inspect.getsourcelines(definition)[0]
    below = next((number for number, line in enumerate(lines) if line.lstrip().startswith(("def ", "class "))), 0)
    return replace(place, line=place.line + below)
