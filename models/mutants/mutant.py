"""The `Mutant` record and the decorators that register mutants."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from ..language import Process, Protocol
from ..language.recovery import recovery_goals


@dataclass(frozen=True)
class Mutant:
    """A protocol that differs from the correct `original` in one method or field.

    `changed` is the modified process class or protocol subclass. With `parameters`, it violates the property `breaks`,
    and the shortest counterexample has `length` steps. Another property may fail sooner.

    If `breaks` is None, the mutant is a *negative control*: it looks wrong but violates no property. `source` cites the
    bug report or the rule that is changed.
    """

    name: str
    original: type[Protocol]
    changed: type[Process] | type[Protocol]
    breaks: str | None
    length: int | None
    parameters: Mapping[str, int]
    source: str = ""

    @property
    def protocol(self) -> type[Protocol]:
        """The mutated protocol class."""
        return self.changed if issubclass(self.changed, Protocol) else self.original.with_process(self.changed)

    @property
    def summary(self) -> str:
        """A one-sentence description of the bug."""
        return (inspect.getdoc(self.changed) or "").split("\n\n")[0].replace("\n", " ")

    def instance(self) -> Protocol:
        """Instantiate the mutated protocol with the parameters that expose the bug."""
        return self.protocol(**self.parameters)


KNOWN: dict[str, Mutant] = {}
"""The mutants registered so far, by name."""


def breaks_goal(known: Mutant) -> bool:
    """Return whether a mutant is safe, and gets stuck."""
    return any(goal.name == known.breaks for goal in recovery_goals(known.original))


def mutant[Changed: type[Process] | type[Protocol]](
    name: str, original: type[Protocol], breaks: str | None = None, length: int | None = None, /, **parameters: int
) -> Callable[[Changed], Changed]:
    """Register a process class or protocol subclass as a mutant.

    Example: `@mutant("raft-forgets-vote", Raft, "vote_once", 2, servers=2, crashes=1)`. Stack the decorator to register
    several violations for one class.
    """

    def note(changed: Changed) -> Changed:
        KNOWN[name] = Mutant(name, original, changed, breaks, length, parameters)
        return changed

    return note


def source[Changed: type[Process] | type[Protocol]](text: str) -> Callable[[Changed], Changed]:
    """Set the citation of the `@mutant` decorators below that have none yet."""

    def note(changed: Changed) -> Changed:
        KNOWN.update({m.name: replace(m, source=text) for m in KNOWN.values() if m.changed is changed and not m.source})
        return changed

    return note
