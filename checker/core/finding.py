"""Violations and errors as engines report them, before their traces are reconstructed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from ...models.semantics import State, StepFailed
from ...traces import Trace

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


def failed_step(failed: StepFailed, before: State | None) -> Finding:
    """Classify a failed step: a failed assertion is a violation, and any other exception a model error."""
    if isinstance(failed.cause, AssertionError):
        return Finding("assertion", "assertion", before, None, failed.cause)
    return Finding("error", failed.step.title, before, None, failed.cause)


class StopSearch(Exception):
    """Raised to stop a search at a finding."""


class Findings:
    """The findings of a search, at most one per property. With `go_on`, only a model error stops the search."""

    def __init__(self, *, go_on: bool) -> None:
        self._keep_going = go_on
        self.found: list[Finding] = []

    def report(self, finding: Finding, path: Callable[[], Iterable[State]]) -> None:
        """Record a finding. `path` computes the states up to `finding.before`. Raises: `StopSearch` to stop."""
        if all(known.name != finding.name for known in self.found):
            self.found.append(replace(finding, path=tuple(path())))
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
