"""Violations and errors as engines report them, before their traces are reconstructed."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from ....models.language import Place
from ....traces import Trace
from ....traces.replaying.violations import reproduce_exception
from ...semantics import State, StepFailed
from ..source_files import raising_line

FindingKind = Literal["invariant", "step invariant", "assertion", "deadlock", "error", "stuck", "temporal", "run"]
"""`run` is the path to a state that `Options.is_target` accepts."""


@dataclass(frozen=True)
class Finding:
    """A violation or model error, with the canonical states around its last step."""

    kind: FindingKind
    name: str
    before: State | None
    """The source state of the last step, or None for a finding in an initial state."""
    after: State | None = None
    """The target state, or None for a failed step or a deadlock."""
    cause: Exception | None = None
    """The exception that the model raised."""
    path: tuple[State, ...] | None = None
    """The canonical states up to `before`, or None if the search stopped before recovering them."""
    shortest: bool = True
    """Whether no shorter path leads to such a finding."""
    trace: Trace | None = None
    """The verified counterexample, if the search built it itself."""
    place: Place | None = None
    """The line of a failed assertion, if the search tells assertions apart."""


def failed_step(failed: StepFailed, before: State | None) -> Finding:
    """Classify a failed step: a failed assertion is a violation, and any other exception a model error."""
    if isinstance(failed.cause, AssertionError):
        return Finding("assertion", "assertion", before, None, failed.cause)
    return Finding("error", failed.step.title, before, None, failed.cause)


def assertion_place(trace: Trace) -> Place | None:
    """Return the line of the assertion that fails in a counterexample, or None if it ends in another way."""
    if trace.kind != "assertion":
        return None
    before = trace.moments[-2].state if trace.length else None
    return raising_line(reproduce_exception(trace.system, before, trace.moments[-1].step, None))


def name_by_place(finding: Finding, known: Place | None) -> Finding:
    """Name a failed assertion after its line, unless that is the `known` one. Without one, change nothing."""
    if known is None or finding.kind != "assertion":
        return finding
    place = raising_line(finding.cause)
    if place is None:
        return replace(finding, name="assertion outside the model")
    if place == Place(known.file, known.line):
        return replace(finding, place=place)
    return replace(finding, name=f"assertion at {os.path.basename(place.file)}:{place.line}", place=place)


def is_known_failure(tried: object, known: Place | None) -> bool:
    """Return whether the result of a step is a failure of the `known` assertion."""
    if known is None or not isinstance(tried, StepFailed) or not isinstance(tried.cause, AssertionError):
        return False
    return raising_line(tried.cause) == Place(known.file, known.line)


FindPath = Callable[[], Iterable[State]]
"""Compute the states up to the source of a finding's last step."""


class StopSearch(Exception):
    """Raised to stop a search at a finding."""


class Findings:
    """The findings of a search, at most one per property. With `go_on`, only a model error stops the search."""

    def __init__(self, *, go_on: bool, known_assertion: Place | None = None) -> None:
        self._keep_going = go_on
        self.known_assertion = known_assertion
        self.found: list[Finding] = []

    def report(self, finding: Finding, path: FindPath | None) -> None:
        """Record a finding, with its path if the search can tell that. Raises: `StopSearch` to stop."""
        finding = name_by_place(finding, self.known_assertion)
        if all(known.name != finding.name for known in self.found):
            self.found.append(replace(finding, path=None if path is None else tuple(path())))
        if not self._keep_going or finding.kind == "error":
            raise StopSearch


def erase_loops(walk: Sequence[State]) -> tuple[State, ...]:
    """Return a walk with its cycles removed."""
    path: list[State] = []
    for visited in walk:
        if visited in path:
            del path[path.index(visited) :]
        path.append(visited)
    return tuple(path)
