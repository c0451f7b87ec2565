"""The result of a mutation analysis."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum

from ....traces.display.model_values import format_source_path, pluralise
from ...core import Result
from ...core.results.search_result import Verdict
from .edits import Edit
from .mistakes import EditKind


class Fate(Enum):
    """The outcome of checking an edit. An edit with one of the first four has survived."""

    ADDS_BEHAVIOUR = "adds_behaviour"
    NEEDS_FAULT = "needs_fault"
    STOPS_PROGRESS = "stops_progress"
    CHANGES_NOTHING = "changes_nothing"
    CAUGHT = "caught"
    UNDECIDED = "undecided"
    """The check was inconclusive, or the edited model raised an error."""
    UNCHECKED = "unchecked"
    """The time ran out, or the run was interrupted."""
    HARMLESS = "harmless"
    """A comment on its line excuses it."""


SURVIVING = Fate.ADDS_BEHAVIOUR, Fate.NEEDS_FAULT, Fate.STOPS_PROGRESS, Fate.CHANGES_NOTHING


@dataclass(frozen=True)
class EditResult:
    """An edit and its fate."""

    edit: Edit
    fate: Fate
    caught_by: tuple[str, ...] = ()
    """The properties that it violates. The check may have ended before it found others."""
    reason: str = ""
    """The evidence for the fate, such as an error, a warning or a changed number of states."""
    run: tuple[str, ...] = ()
    """Steps that the edited model can take, of which the original cannot take the last in the same way."""

    @property
    def location(self) -> str:
        """The file and line."""
        return f"{format_source_path(self.edit.place.file)}:{self.edit.place.line}"

    def __str__(self) -> str:
        return f"{self.location}: {self.edit.description}"


@dataclass(frozen=True)
class Mutation:
    """The edits of a model, in source order. It is truthy if the model holds and each edit is caught or harmless."""

    model: str
    check: Result | None
    """The check of the unedited model, or None if it did not finish. Unless it holds, there are no `edits`."""
    edits: tuple[EditResult, ...] = ()
    properties: tuple[str, ...] = ()
    """The properties that could have caught an edit."""
    interrupted: bool = False
    elapsed_seconds: float = 0.0
    skipped: tuple[Edit, ...] = ()
    """The edits that do not compile, so that no user could make them."""

    def with_fate(self, *fates: Fate) -> list[EditResult]:
        """Return the edits with these fates, ordered by fate and then by kind."""
        chosen = (edit for edit in self.edits if edit.fate in fates)
        return sorted(chosen, key=lambda edited: (fates.index(edited.fate), list(EditKind).index(edited.edit.kind)))

    @property
    def survivors(self) -> list[EditResult]:
        """The edits with which the model still holds. Those that add behaviour come first."""
        return self.with_fate(*SURVIVING)

    @property
    def idle_properties(self) -> list[str]:
        """The properties that caught no edit."""
        return [name for name in self.properties if not any(name in edit.caught_by for edit in self.edits)]

    @property
    def summary(self) -> str:
        """The numbers of edits, as one line."""
        tried = len(self.edits) - len(self.with_fate(Fate.HARMLESS))
        counts = [f"{len(self.with_fate(Fate.CAUGHT))} caught", f"{len(self.survivors)} survived"]
        for fate in (Fate.UNDECIDED, Fate.UNCHECKED):
            if edits := self.with_fate(fate):
                counts.append(f"{len(edits)} {fate.value}")
        return f"{pluralise(tried, 'edit')}: {', '.join(counts)}"

    def __bool__(self) -> bool:
        if self.check is None or self.check.verdict is not Verdict.HOLDS:
            return False
        return len(self.with_fate(Fate.CAUGHT, Fate.HARMLESS)) == len(self.edits)

    def __str__(self) -> str:
        if self.check is not None and self.check.verdict is not Verdict.HOLDS:
            return str(self.check)
        return "\n".join([f"{self.model}: {self.summary}", *map(str, self.survivors)])
