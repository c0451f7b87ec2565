"""The search for today's spelling of the obsolete names in a recording.

The first guess comes from the spelling and the order of declaration. Then one answer is changed at a time, as long
as the model gets closer to the recorded effects. Two fields that were both renamed are told apart in this way.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from difflib import SequenceMatcher
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....traces import Recording
from ....traces.replaying.updating.following import Followed
from ....traces.replaying.updating.translation import Answers, Name, Translation, rename_parameters
from ....traces.stored.states import cluster_of
from ...semantics import System

SIMILAR = 0.6
"""The similarity of two names from which it counts."""

MAX_ATTEMPTS = 150
"""The sets of answers with which a recording is followed."""

Suggested = Collection[tuple[str, str]]
"""Pairs of an old and a new name for which there is evidence in the code."""


class Attempt(NamedTuple):
    """A recording with today's parameters, followed under some answers. `options` has the possible answers."""

    answers: Answers
    options: Mapping[Name, list[str]]
    recording: Recording
    system: System
    translation: Translation
    followed: Followed
    cost: int

    @property
    def parameters(self) -> dict[str, str]:
        """The new names of parameters and clusters."""
        return _select_parameters(self.answers)


Follow = Callable[[Recording, Translation, System, Mapping[str, str]], Followed]
"""A function that follows a recording, given the new names of its parameters."""


class NameSearch:
    """`given` has the user's renames, which are not questioned. `build` makes the system for a recording."""

    def __init__(
        self,
        recording: Recording,
        model: type[Protocol],
        given: Mapping[str, str],
        suggested: Suggested,
        build: Callable[[Recording], System],
        follow: Follow,
    ) -> None:
        self._recording, self._given, self._suggested = recording, given, suggested
        self._build, self._follow = build, follow
        self._parameters = _list_obsolete_parameters(recording, model)

    def run(self) -> Attempt:
        """Return the best attempt. Raises: `ModelError` if the model fails."""
        best = self.attempt({})
        tried = [best.answers]
        is_improved = True
        while is_improved and best.cost:
            is_improved = False
            for name in best.options:
                for answers in self._list_changes(best, name):
                    if answers in tried or len(tried) == MAX_ATTEMPTS:
                        continue
                    tried.append(answers)
                    with suppress(ModelError):  # a wrong answer can lead to a state that the model never has
                        if (other := self.attempt(answers)).cost < best.cost:
                            best, is_improved = other, True
        return self._without_unconfirmed(best)

    def attempt(self, fixed: Answers) -> Attempt:
        """Follow the recording with some answers, and a guess for each other name. Raises: `ModelError`."""
        answers = _guess(self._parameters, fixed, self._given, self._suggested)
        recording = rename_parameters(self._recording, _select_parameters(answers))
        system = self._build(recording)
        translation = Translation(recording, system, answers)
        while not translation.options.keys() <= answers.keys():  # an answer can reveal further names
            answers = _guess(translation.options, answers, self._given, self._suggested)
            translation = Translation(recording, system, answers)
        options = {**self._parameters, **translation.options}
        answers = {name: answers[name] for name in options}
        followed = self._follow(recording, translation, system, _select_parameters(answers))
        cost = followed.cost + sum(self._count_doubts(name, answers, options[name]) for name in options)
        return Attempt(answers, options, recording, system, translation, followed, cost)

    def _count_doubts(self, name: Name, answers: Answers, options: list[str]) -> int:
        """Count against an answer what its effects do not show. To drop a name would otherwise hide any difference."""
        has_evidence = any((name.text, option) in self._suggested for option in options)
        is_against_evidence = has_evidence and (name.text, answers[name]) not in self._suggested
        return int(is_against_evidence) + int(bool(options) and not answers[name])

    def _list_changes(self, attempt: Attempt, name: Name) -> Iterator[Answers]:
        """Yield the answers with another one for a name. A name that has that answer gets this one's, or none."""
        if name not in attempt.options or name.text in self._given:
            return
        current = attempt.answers[name]
        for option in (*attempt.options[name], ""):
            holder = _find_holder(attempt.answers, name, option)
            if option == current or (holder and holder.text in self._given):
                continue
            answers = {**attempt.answers, name: option}
            if holder is None:
                yield answers
                continue
            free = [other for other in attempt.options[holder] if _find_holder(answers, holder, other) is None]
            for other in free or [""]:
                yield {**answers, holder: other}

    def _without_unconfirmed(self, attempt: Attempt) -> Attempt:
        """Take back the new name of a message that no step has sent, or received with the recorded effects."""
        doubtful = [
            name
            for name, answer in attempt.answers.items()
            if name.kind == "message" and answer and answer not in attempt.followed.confirmed
            if self._given.get(name.text) != answer and (name.text, answer) not in self._suggested
        ]
        return self.attempt({**attempt.answers, **dict.fromkeys(doubtful, "")}) if doubtful else attempt


def guess_parameters(
    recording: Recording, model: type[Protocol], given: Mapping[str, str], suggested: Suggested
) -> dict[str, str]:
    """Return the likeliest new names of parameters and clusters, without a look at the effects."""
    return _select_parameters(_guess(_list_obsolete_parameters(recording, model), {}, given, suggested))


def _guess(
    options: Mapping[Name, list[str]], fixed: Answers, given: Mapping[str, str], suggested: Suggested
) -> dict[Name, str]:
    """Add an answer for each name that has none: the likeliest first, and the others in the order of declaration."""

    def rate(pair: tuple[Name, str]) -> tuple[bool, bool, float]:
        old, new = pair[0].text, pair[1]
        similarity = SequenceMatcher(None, old.casefold(), new.casefold()).ratio()
        return given.get(old) == new, (old, new) in suggested, similarity if similarity >= SIMILAR else 0

    answers = dict(fixed)
    pairs = [(name, option) for name in options if name not in answers for option in options[name]]
    for name, option in sorted(pairs, key=rate, reverse=True):
        if name not in answers and _find_holder(answers, name, option) is None:
            answers[name] = option
    return {**dict.fromkeys(options, ""), **answers}


def _list_obsolete_parameters(recording: Recording, model: type[Protocol]) -> dict[Name, list[str]]:
    """Return the recorded parameters and clusters that the model lacks, each with the new ones of its kind."""
    recorded = recording.header.parameters
    clusters = {cluster_of(name) for name in (recording.steps[0]["state"] or {}).get("processes", ())}
    options = {}
    for name in recorded:
        if name in model._clusters or name in model._defaults:
            continue
        if name in clusters:
            options[Name("cluster", name)] = [other for other in model._clusters if other not in recorded]
        else:
            options[Name("parameter", name)] = [other for other in model._defaults if other not in recorded]
    return options


def _select_parameters(answers: Answers) -> dict[str, str]:
    return {name.text: new for name, new in answers.items() if new and name.kind in ("cluster", "parameter")}


def _find_holder(answers: Answers, name: Name, option: str) -> Name | None:
    """Return the name of the same kind and owner that has an answer already."""
    for other, answer in answers.items():
        if option and answer == option and (other.kind, other.owner) == (name.kind, name.owner):
            return other
    return None
