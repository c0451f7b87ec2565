"""Compares, for some of the states of a run, what the machine code says with what the reference semantics says."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress

from ....models.semantics import State, Step, StepFailed
from ...search import SelfCheckFailed
from ..contract import (
    CUT,
    ERROR,
    KIND,
    NUMBER,
    NUMBER_AT,
    SAME,
    STATE,
    STATES_AT,
    STEP_ERROR,
    STEPS_AT,
    UNSURE,
    WITHIN,
    names_in,
)
from .frontier import WorkItem
from .memory import Memory, Region, signed
from .model import NativeModel
from .program import Kernel
from .worker import Entry

_FIRST = 8
_EVERY = 2


class SelfCheck:
    """Looks at the first states of a run, then at one of each level, of deep levels ever more rarely.

    What it looks at depends on the model alone, and not on how fast the machine is.
    """

    def __init__(self, model: NativeModel, memory: Memory) -> None:
        self._model = model
        self._levels = 0
        self._left = _FIRST
        self._checker = _Comparison(model, memory)

    def look_at(self, level: list[WorkItem], words_of: Callable[[WorkItem, int], list[int]]) -> None:
        """Check some states of a level, given what tells the words of the state in a place of a block.

        Errors: `SelfCheckFailed`.
        """
        self._levels += 1
        self.compare(words_of(*chosen) for chosen in self._chosen(level))

    def compare(self, states: Iterable[list[int]]) -> None:
        """Check these states. Errors: `SelfCheckFailed`."""
        for words in states:
            with self._model.lock:
                self._checker.compare(words)

    def _chosen(self, level: list[WorkItem]) -> Iterator[tuple[WorkItem, int]]:
        numbers = ((item, i) for item in level for i in range(item.start, item.end))
        early = list(itertools.islice(numbers, self._left))
        self._left -= len(early)
        middle = level[len(level) // 2]
        late = [(middle, (middle.start + middle.end) // 2)] if not early and is_sampled(self._levels) else []
        yield from (*early, *late)


def is_sampled(number: int) -> bool:
    """True for `_EVERY` numbers between each power of two and the next."""
    return number % max(1, (1 << number.bit_length() - 1) // _EVERY) == 0


class _Comparison:
    def __init__(self, model: NativeModel, memory: Memory) -> None:
        self._model = model
        self._code = model.code
        self._state = memory.take(self._code.words, "desks")
        self._scratch = memory.take(self._code.scratch + 1, "desks")
        self._entries = memory.take(self._code.out * self._code.words + 1, "desks")
        self._tags = memory.take(self._code.out + 1, "desks")

    def compare(self, words: list[int]) -> None:
        """Compare all that can be said of a state."""
        before = self._code.decode(words)
        again = self._code.encode(before)
        _same("what a state is packed to", list(map(signed, again)), words, before)
        self._compare_judgement(before, before)
        with suppress(StepFailed):
            self._model.symmetry.check(before, self._model.judge)
            if self._model.reduction:
                self._model.reduction.check(self._model.system, before)
        self._compare_steps(before, words)

    def _compare_steps(self, before: State, words: list[int]) -> None:
        wanted = list(self._model.entries(before))
        count = self._on(words, self._model.program.step, self._entries, self._tags)
        if count < 0:
            return  # it says itself that it does not know
        _same("the number of steps", [step.title for step, _ in wanted], count, before, len(wanted))
        found = [self._entry(j, words) for j in range(count)]
        for j, (step, entry) in enumerate(wanted):
            self._compare_entry(before, step, j, entry, found[j])

    def _compare_entry(self, before: State, step: Step, number: int, wanted: Entry, found: Entry) -> None:
        what = f"step {number} ({step.title})"
        _same(f"{what}, as kind, name and judgement", self._said(wanted[0]), self._said(found[0]), before)
        if wanted[0] & KIND == STATE:
            after = self._code.decode(found[1])
            _same(f"where {what} leads", self._code.decode(wanted[1]), after, before)
            _same(f"how what {what} leads to is packed", list(map(signed, wanted[1])), found[1], before)
            self._compare_judgement(before, after)

    def _compare_judgement(self, before: State, after: State) -> None:
        least = self._model.symmetry.canonical(after)
        found = self._on(self._code.encode(least), self._model.program.judge)
        if not found & UNSURE:
            wanted = self._model.verdict(least)
            _same(f"the judgement on {least}", self._verdict(wanted), self._verdict(found), before)
        forms = [self._canonical(self._code.encode(image)) for image in (after, least)]
        _same("what stands for the images of a state", forms[1], forms[0], before)

    def _said(self, tag: int) -> object:
        kind, number = tag & KIND, tag >> NUMBER_AT & NUMBER
        name = (self._code.bounds if kind == CUT else self._code.titles)[number]
        if kind == STATE and tag & STEP_ERROR:
            return kind, name, "an error"
        return kind, name, names_in(tag >> STEPS_AT, self._code.step_properties) if kind == STATE else []

    def _verdict(self, verdict: int) -> object:
        if verdict & ERROR:
            return "an error"
        return bool(verdict & WITHIN), names_in(verdict >> STATES_AT, self._code.properties)

    def _entry(self, number: int, parent: list[int]) -> Entry:
        tag, k = self._tags.cells[number], self._code.words
        return tag, parent if tag & SAME else self._entries.read(number * k, k)

    def _canonical(self, words: list[int]) -> list[int]:
        self._on(words, self._model.program.canon)
        return self._state.read(0, self._code.words)

    def _on(self, words: list[int], function: Kernel, *more: Region) -> int:
        self._state.write(0, words)
        return function(self._state, self._scratch, *more)


def _same(what: str, wanted: object, found: object, before: State, size: object = None) -> None:
    if found != (wanted if size is None else size):
        raise SelfCheckFailed(
            f"the machine code and the reference semantics differ in {what}: {found} instead of {wanted}, "
            f"in the state {before}"
        )
