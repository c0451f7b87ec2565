"""The result of comparing two versions of a protocol."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum

from ....models.language.diagnostics import Diagnostic
from ...core import Result, Verdict
from ...core.results.search_result import describe_assumptions
from ...runtime.stop import Stop, StopReason
from .definitions import DefinitionChange
from .difference import Difference
from .review import Review

MAX_NAMES = 3
"""A longer list of properties is shown as a count."""


class ComparisonVerdict(Enum):
    """Outcome of a comparison, in order of precedence."""

    VIOLATED = "violated"
    INCONCLUSIVE = "inconclusive"
    CHANGED = "changed"
    SAME = "same"


@dataclass(frozen=True)
class Comparison:
    """The differences between a base version and a candidate change.

    Attributes:
        base, candidate: The result of checking each version at the compared bounds.
        differences: The transitions on which the versions diverge.
        shared: The number of states that both reach by the same steps.
        merged: The clusters and symbols reduced by symmetry.
        length: All common traces up to this length were compared.
        ended: The reason why the lockstep search stopped early; empty if it completed.
        unmet: The steps that no compared trace reaches.
        before, now: The fields that only the base, or only the candidate, has. They were not compared.
        definitions: The changed properties, assumptions, constraints, assertions and storage classes.
        ignored_defaults: The bounds whose new default was replaced by that of the base.
        verdicts: The results of base and candidate at wider bounds, if they were checked there.
        review: The changes after which a pass may say less than before.
        renamed: The candidate's name for each field, step, class or parameter that it seems to have renamed.
    """

    base: Result
    candidate: Result
    differences: tuple[Difference, ...]
    shared: int
    merged: tuple[str, ...]
    length: int
    ended: Stop
    unmet: tuple[str, ...]
    before: tuple[str, ...]
    now: tuple[str, ...]
    definitions: tuple[DefinitionChange, ...] = ()
    ignored_defaults: tuple[str, ...] = ()
    verdicts: tuple[Result, Result] | None = None
    review: Review = field(default_factory=Review)
    renamed: Mapping[str, str] = field(default_factory=dict)

    @property
    def weakenings(self) -> tuple[str, ...]:
        """A sentence for each weakening."""
        return tuple(weakening.line for weakening in self.review.weakenings)

    @property
    def answer(self) -> ComparisonVerdict:
        """The overall outcome."""
        if self.newly_violated:
            return ComparisonVerdict.VIOLATED
        if self.undecided is not None or (self.ended and not self.changes):
            return ComparisonVerdict.INCONCLUSIVE
        return ComparisonVerdict.CHANGED if self.changes else ComparisonVerdict.SAME

    @property
    def reason(self) -> str:
        """A sentence that explains the outcome, without the list of changes."""
        match self.answer:
            case ComparisonVerdict.VIOLATED:
                caveat = "" if self.base.exhaustive else " (the base was not explored exhaustively)"
                return f"newly violated{caveat}: {', '.join(self.newly_violated)}"
            case ComparisonVerdict.INCONCLUSIVE:
                return f"no new violation so far: {self.ended if self.undecided is None else self.undecided.reason}"
            case ComparisonVerdict.SAME:
                caveat = ", ignoring added fields" if self.now else ""
                caveat += describe_assumptions(self.candidate.assumptions)
                return f"same transitions and properties within the bounds{caveat}"
        return f"no new violation{describe_assumptions(self.candidate.assumptions)}"

    @property
    def base_results(self) -> tuple[Result, ...]:
        """The results of the base: at the compared bounds, then at wider ones."""
        return (self.base, self.verdicts[0]) if self.verdicts else (self.base,)

    @property
    def candidate_results(self) -> tuple[Result, ...]:
        """The results of the candidate: at the compared bounds, then at wider ones."""
        return (self.candidate, self.verdicts[1]) if self.verdicts else (self.candidate,)

    @property
    def undecided(self) -> Result | None:
        """A result of the candidate that does not rule out a new violation."""
        widest = self.candidate_results[-1]
        if not self.candidate.exhaustive and widest.stop_reason is not StopReason.WORKER_LOST:
            return self.candidate
        return widest if widest.verdict is Verdict.INCONCLUSIVE else None

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """The warnings of the candidate's widest search, unless there is a new violation."""
        return () if self.newly_violated else self.candidate_results[-1].warnings

    @property
    def interrupted(self) -> bool:
        """True if the user stopped the comparison."""
        return self.ended.reason is StopReason.INTERRUPTED

    @property
    def newly_violated(self) -> tuple[str, ...]:
        """The properties that the candidate violates and the base was not found to violate at such bounds."""
        fixed = [name for name in _violated(self.candidate) if name not in _violated(self.base)]
        wider = [name for name in _violated(*self.candidate_results) if name not in _violated(*self.base_results)]
        return tuple(dict.fromkeys((*fixed, *wider)))

    @property
    def dead(self) -> Mapping[str, int]:
        """The steps that only the base takes, with their counts."""
        return _taken_only_by(self.base, self.candidate, self.renamed)

    @property
    def possible(self) -> Mapping[str, int]:
        """The steps that only the candidate takes, with their counts."""
        return _taken_only_by(self.candidate, self.base, {new: old for old, new in self.renamed.items()})

    @property
    def changes(self) -> tuple[str, ...]:
        """One line for each kind of difference, other than new violations."""
        one_sided = {**self.dead, **self.possible}
        before, now = self.base.properties, self.candidate.properties
        fixed = [name for name in _violated(*self.base_results) if name not in _violated(*self.candidate_results)]
        groups = {
            "changed steps": [difference.title for difference in self.differences if difference.title not in one_sided],
            "no longer taken": list(self.dead),
            "newly taken": list(self.possible),
            "no longer violated": [name for name in fixed if now.get(name) is Verdict.HOLDS],
            "newly vacuous": abbreviate([n for n in _vacuous(self.candidate) if before.get(n) is Verdict.HOLDS]),
            "taken as renamed": [f"{old} to {new}" for old, new in self.renamed.items()],
            "removed or renamed, so not compared": self.before,
        }
        lines = [f"{label}: {', '.join(names)}" for label, names in groups.items() if names]
        return (*lines, *self._definition_lines()) or (("different state counts",) if self._counts_differ else ())

    def _definition_lines(self) -> Iterator[str]:
        for change, kind in dict.fromkeys((definition.change, definition.kind) for definition in self.definitions):
            group = [
                definition for definition in self.definitions if (definition.change, definition.kind) == (change, kind)
            ]
            helpers = ", ".join(sorted({name for definition in group for name in definition.helpers}))
            label = {"assertion": "method with assertions", "storage": "storage class"}.get(kind, kind)
            names = ", ".join(definition.name for definition in group)
            yield f"{change} {label}: {names}{helpers and f' (through {helpers})'}"

    @property
    def _counts_differ(self) -> bool:
        both = self.base, self.candidate
        counts = {(result.distinct_states, result.generated_states, result.depth) for result in both}
        return all(result.exhaustive for result in both) and len(counts) > 1


def abbreviate(properties: Sequence[str]) -> Sequence[str]:
    """Return the property names, or their count if there are many."""
    return properties if len(properties) <= MAX_NAMES else [f"{len(properties)} properties"]


def _vacuous(result: Result) -> Sequence[str]:
    verdicts = (result.standing or result).properties
    return [name for name, verdict in verdicts.items() if result.exhaustive and verdict is Verdict.INCONCLUSIVE]


def _violated(*results: Result) -> tuple[str, ...]:
    return tuple(dict.fromkeys(violation.name for result in results for violation in result.violations))


def _taken_only_by(result: Result, other: Result, renamed: Mapping[str, str]) -> dict[str, int]:
    counts = {
        name: times
        for name, times in result.actions.items()
        if times and not other.actions.get(renamed.get(name, name))
    }
    return counts if other.exhaustive else {}
