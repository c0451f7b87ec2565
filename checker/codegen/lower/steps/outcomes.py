"""Step epilogues, which record a step's outcome and restore scratch memory."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import cached_property

from ...interfaces import packed_steps
from ...layout.pack import Packing
from ..kernel.context import Context
from ..parts import Parts, consecutive_runs
from ..status import CUT, DONE, FAILED, FALLBACK
from .actions import StepKernel

MIN_OUTLINED_WORDS = 8
"""Minimum number of words for which common packing code is outlined into its own kernel, or a copy made."""

_PARAMETERS = "s: Words, m: Words, out: Words, tags: Words, n: Word, st: Word, title: Word, crash: Word"


class EpilogueBuilder:
    """Generator of one `outcomeN(s, m, out, tags, n, st, title, crash)` kernel per write set.

    Each returns the new number of output entries, or -1 to fall back to the reference engine. Words outside the write
    set are copied. The kernels in `endings` run in order after every completed step.
    """

    _parameters = _PARAMETERS

    def __init__(
        self, context: Context, packing: Packing, endings: Sequence[StepKernel], step_invariants: bool
    ) -> None:
        self._context = context
        self._packing = packing
        self._endings = endings
        self._has_step_invariants = step_invariants
        self._names: dict[frozenset[int], str] = {}
        self._ghosts = frozenset(context.layout.shared + cell for kernel in endings for cell in kernel.cells)

    def call(self, changed: frozenset[int], arguments: str) -> str:
        """Build the call of the epilogue for a write set."""
        name = self._names.setdefault(changed | self._ghosts, f"outcome{len(self._names)}")
        return f"{name}({arguments})"

    def text(self) -> Iterator[str]:
        """Yield the source of all epilogues."""
        for words, name in self._outlined.items():
            yield from self._outlined_kernel(words, name)
        for changed, name in self._names.items():
            yield f"def {name}({self._parameters}) -> Word:"
            yield from self._finish_step()
            yield f"    if st == {DONE}:"
            yield from (f"        {line}" for line in self._entry(changed))
            yield f"    elif st >= {CUT}:"
            yield f"        tags[n] = {packed_steps.CUT} | (st - {CUT}) << {packed_steps.NUMBER_AT}"
            yield "        n += 1"
            yield f"    elif st == {FAILED}:"
            yield f"        tags[n] = {packed_steps.FAILURE} | title << {packed_steps.NUMBER_AT}"
            yield "        n += 1"
            yield from (f"    {line}" for line in self._roll_back(changed))
            yield "    return n"
            yield ""
            yield ""

    @cached_property
    def _outlined(self) -> dict[tuple[int, ...], str]:
        """Outlined packing kernels, keyed by groups of words that the same steps overwrite completely."""
        cells: list[set[int]] = [set() for _ in range(self._packing.words)]
        for number, position in enumerate(self._packing.places):
            if position.bits:
                cells[position.word].add(number)
        groups: dict[tuple[str, ...], list[int]] = defaultdict(list)
        for word, mine in enumerate(cells):
            groups[tuple(name for changed, name in self._names.items() if mine and mine <= changed)].append(word)
        several = [
            tuple(words) for names, words in groups.items() if len(names) > 1 and len(words) >= MIN_OUTLINED_WORDS
        ]
        return {words: f"words{number}" for number, words in enumerate(several)}

    def _outlined_kernel(self, words: Sequence[int], name: str) -> Iterator[str]:
        """Generate a kernel that packs `words` from `u` into `o` and returns whether they equal those of `s`."""
        yield f"def {name}(u: Words, s: Words, o: Words) -> Word:"
        yield "    same = 1"
        for word in words:
            yield f"    w = wrap({self._packing.word_text(word, 'u')})"
            yield f"    o[{word}] = w"
            yield f"    same &= w == s[{word}]"
        yield from ("    return same", "", "")

    def _finish_step(self) -> Iterator[str]:
        for kernel in self._endings:
            yield f"    if st == {DONE}:"
            yield f"        st = {kernel.name}(m)"
        yield f"    if st == {FALLBACK}:"
        yield "        return -1"
        yield from self._context.probes.trigger(self._packing.words)

    def _pack(self, changed: frozenset[int]) -> Iterator[str]:
        """Generate code that outputs the successor's words, and sets `o` and `same`."""
        positions = self._packing.places
        touched = sorted({positions[cell].word for cell in changed if positions[cell].bits})
        together = {name: words for words, name in self._outlined.items() if set(words) <= set(touched)}
        packed = {word for words in together.values() for word in words}
        touched = [word for word in touched if word not in packed]
        for word in touched:
            yield f"w{word} = wrap({self._packing.changed_word_text(word, changed, 's', 'm', self._context.after)})"
        yield f"o = n * {self._packing.words}"
        kept = sorted({*range(self._packing.words)} - {*touched, *packed})
        if len(kept) >= MIN_OUTLINED_WORDS:
            yield f"copy(at(out, o), s, {self._packing.words})"
        else:
            yield from (f"out[o + {word}] = s[{word}]" for word in kept)
        yield from (f"out[o + {word}] = w{word}" for word in touched)
        for name in together:
            yield f"{name}_same = {name}(at(m, {self._context.after}), s, at(out, o))"
        same = (
            " & ".join([*(f"(w{word} == s[{word}])" for word in touched), *(f"{name}_same" for name in together)])
            or "1"
        )
        yield f"same = {packed_steps.SAME} if {same} else 0"

    def _entry(self, changed: frozenset[int]) -> Iterator[str]:
        """Generate code that outputs the successor's words and tag."""
        yield from self._pack(changed)
        yield "laws = on_step(s, at(out, o), m, crash)" if self._has_step_invariants else "laws = 0"
        yield "if laws == -2:"
        yield "    return -1"
        yield f"broken = {packed_steps.STEP_ERROR} if laws == -1 else laws << {packed_steps.STEPS_AT}"
        yield f"tags[n] = {packed_steps.STATE} | same | title << {packed_steps.NUMBER_AT} | broken"
        yield "n += 1"

    def _roll_back(self, changed: frozenset[int]) -> Iterator[str]:
        """Generate code that rolls back the changed cells."""
        after = self._context.after
        for first, count in consecutive_runs(changed):
            if count == 1:
                yield f"m[{after + first}] = m[{first}]"
            else:
                yield f"copy(at(m, {after + first}), at(m, {first}), {count})"
        if self._context.layout.envelopes.blocks:
            yield f"m[{self._context.outbox}] = 0"


class SharedEpilogue(EpilogueBuilder):
    """Generator of one epilogue for all steps, which also takes the mask of the `parts` that the step may change.

    `more_parts` is the mask of those that the next steps change besides their write sets.
    """

    _parameters = f"{_PARAMETERS}, parts: Word"
    more_parts = "0"

    @cached_property
    def parts(self) -> Parts:
        """The division of the state."""
        return Parts(self._context, self._packing)

    def call(self, changed: frozenset[int], arguments: str) -> str:
        mask = self.parts.mask(changed | self._ghosts)
        return super().call(frozenset(), f"{arguments}, {mask} | {self.more_parts}")

    def _pack(self, changed: frozenset[int]) -> Iterator[str]:
        words = self._packing.words
        yield f"o = n * {words}"
        yield "new = at(out, o)"
        yield f"copy(new, s, {words})"
        if self._context.packs_by_table:
            differences = f"pack_changes(at(m, {self._context.after}), m, new)"
        else:
            yield f"repack(at(m, {self._context.after}), new, parts)"
            differences = " | ".join(f"new[{word}] ^ s[{word}]" for word in range(words))
        yield f"same = 0 if {differences} else {packed_steps.SAME}"

    def _roll_back(self, changed: frozenset[int]) -> Iterator[str]:
        yield f"copy(at(m, {self._context.after}), m, {self._context.layout.cells})"
        yield from super()._roll_back(frozenset())
