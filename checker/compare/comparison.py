"""What a change to a protocol changes: its verdicts, its states, and what it does with the same step."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import Enum

from ..search import INTERRUPTED, Result, Verdict
from ..search.result import assuming
from .difference import Difference

FEW = 3
"""So many properties are named where something is said of them."""


class Answer(Enum):
    """What a comparison says; the first that applies."""

    VIOLATED = "violated"
    INCONCLUSIVE = "inconclusive"
    CHANGED = "changed"
    SAME = "same"


@dataclass(frozen=True)
class Comparison:
    """Two versions side by side, within the same bounds.

    `differences` are the steps that they take differently, found in `shared` states to which both come by the same
    steps, of which one stands for all that differ only in the names of what is `merged`. `ended` says what ended that
    search before it had seen all such states, empty if nothing did; every run of at most `length` steps was compared.
    No run that was compared leads to the steps `unmet`. The fields `before` are only in the base, those `now` only in
    the candidate: they were not compared.
    """

    base: Result
    candidate: Result
    differences: tuple[Difference, ...]
    shared: int
    merged: tuple[str, ...]
    length: int
    ended: str
    unmet: tuple[str, ...]
    before: tuple[str, ...]
    now: tuple[str, ...]

    @property
    def answer(self) -> Answer:
        """Whether the candidate violates what the base does not; if not, and if that is certain, whether it differs."""
        if self.newly_violated:
            return Answer.VIOLATED
        if self._is_open or (self.ended and not self.changes):
            return Answer.INCONCLUSIVE
        return Answer.CHANGED if self.changes else Answer.SAME

    @property
    def reason(self) -> str:
        """The answer in a sentence, without the changes."""
        match self.answer:
            case Answer.VIOLATED:
                seen = "" if self.base.exhaustive else ", as far as the base was seen"
                return f"newly violated{seen}: {', '.join(self.newly_violated)}"
            case Answer.INCONCLUSIVE:
                return f"nothing new is violated so far: {self._open}"
            case Answer.SAME:
                apart = ", apart from what only one of them has" if self.before or self.now else ""
                return f"both do the same in every state within the bounds{apart}{assuming(self.candidate.assumptions)}"
        return f"nothing new is violated{assuming(self.candidate.assumptions)}"

    @property
    def _is_open(self) -> bool:
        """Whether the candidate may violate something that was not seen."""
        return self.candidate.verdict is Verdict.INCONCLUSIVE or not self.candidate.exhaustive

    @property
    def _open(self) -> str:
        """Why the answer is not certain."""
        return self.candidate.reason if self._is_open else self.ended

    @property
    def interrupted(self) -> bool:
        """Whether the user ended it."""
        return self.ended == INTERRUPTED

    @property
    def newly_violated(self) -> tuple[str, ...]:
        """What the candidate violates, and the base does not as far as it was seen."""
        return tuple(name for name in _violated(self.candidate) if name not in _violated(self.base))

    @property
    def dead(self) -> Mapping[str, int]:
        """The steps that the base takes, each with how often it does, and the candidate never."""
        return _only(self.base, self.candidate)

    @property
    def possible(self) -> Mapping[str, int]:
        """The steps that the candidate takes, each with how often it does, and the base never."""
        return _only(self.candidate, self.base)

    @property
    def changes(self) -> tuple[str, ...]:
        """What differs beside new violations, as far as it was seen."""
        one_sided = {**self.dead, **self.possible}
        before, now = self.base.properties, self.candidate.properties
        found = {
            "does something else": [each.title for each in self.differences if each.title not in one_sided],
            "never taken any more": list(self.dead),
            "taken only now": list(self.possible),
            "not violated any more": [name for name in _violated(self.base) if now.get(name) is Verdict.HOLDS],
            "nothing to say any more": few(
                [name for name in _silent(self.candidate) if before.get(name) is Verdict.HOLDS]
            ),
            "not checked any more": few([name for name in before if name not in now]),
            "checked only now": few([name for name in now if name not in before]),
        }
        said = tuple(f"{what}: {', '.join(names)}" for what, names in found.items() if names)
        return said or (("other numbers of states",) if self._has_other_figures else ())

    @property
    def _has_other_figures(self) -> bool:
        both = self.base, self.candidate
        counts = {(each.distinct_states, each.generated_states, each.depth) for each in both}
        return all(each.exhaustive for each in both) and len(counts) > 1


def few(properties: Sequence[str]) -> Sequence[str]:
    """These properties by their names, or if they are many their number."""
    return properties if len(properties) <= FEW else [f"{len(properties)} properties"]


def _silent(result: Result) -> Sequence[str]:
    """The properties that no state gave anything to say, if all were seen."""
    return [
        name for name, verdict in result.properties.items() if result.exhaustive and verdict is Verdict.INCONCLUSIVE
    ]


def _violated(result: Result) -> tuple[str, ...]:
    return tuple(violation.name for violation in result.violations)


def _only(taking: Result, idle: Result) -> dict[str, int]:
    never = {name: times for name, times in taking.actions.items() if times and not idle.actions.get(name)}
    return never if idle.exhaustive else {}
