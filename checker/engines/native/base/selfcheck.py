"""Cross-check the machine code against the reference engine during a run.

- By coverage. The machine code saves the first state in which it takes each action, handler and fault, and each branch
  within them. Both engines must agree on the successors and the properties there.
- By depth. All steps are compared in the first states, and then at growing intervals. These states also test the
  reductions: a permuted state must behave alike, and restoring dead messages must change nothing.
- Steps never taken. After an exhaustive search, the reference engine tries those steps in a sample of states, in case a
  guard is wrongly false.

The last two have a counted allowance, in words of successors, so a model with large states gets fewer samples. The
comparison by coverage has no limit. `draw_check.py` tests drawn arguments in all these states.

Other searches add their own checks. The entries of tables are compared with CPython on an unbounded network, and with
the packed search on interned states. For recovery, the reference engine replays some runs to the goal, and tries to
recover from the first state that machine code calls stuck.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import lru_cache

from ....codegen.interfaces.packed_steps import (
    CUT,
    ERROR,
    FULL_NETWORK,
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
from ....core import SelfCheckFailed
from ....core.limits import charge_state
from ....runtime.meter import uncounted
from ....runtime.shared_store import SharedStore
from ....semantics import Outcome, State, Step, StepFailed, System
from ....semantics.steps import DUPLICATE, INTERRUPTED
from .cancellation import until_cancelled
from .draw_check import DrawCheck
from .frontier import WorkItem
from .linker import Kernel, is_for_walks
from .memory import Region, RegionAllocator, signed
from .model import NativeModel
from .worker import CoverageSample, Entry

_FIRST = 8
"""The first states of a run, in which all steps and properties are compared."""

_EVERY = 2
_RESERVE = 256
"""The states, one from each of the first levels, in which `finish` tries the steps that were never taken."""

_ALLOWANCE, _LEVEL_ALLOWANCE = 40_000, 1_000
"""The work for the states that no probe asks for, and its increase with each level.

A unit is one word of one successor. With a few words in a state, the limits above end the comparisons first.
"""

_REMEMBERED = 128
_MAX_IMAGES = 120
"""Number of tied orders of an orbit above which the reference engine canonicalises a state too slowly."""


class SelfCheck:
    """Compares both engines on coverage samples, on the first states of a run, and on a state of some later levels.

    Runs that share a `store` compare each branch of the same code only once.

    Every method raises `SelfCheckFailed` if they differ.
    """

    def __init__(self, model: NativeModel, memory: RegionAllocator, store: SharedStore | None = None) -> None:
        self._model = model
        self._store = store
        self._levels = self._sampled_work = 0
        self._left = _FIRST
        self._checker = _Comparison(model, memory)
        self._probes: set[int] = set()
        self._compared: set[tuple[object, ...]] = set()
        self._reserve: list[list[int]] = []

    def cover(self, samples: Iterable[CoverageSample]) -> None:
        """Compare the steps that triggered a probe for the first time in any thread or shard.

        A probe fires when an action, handler or fault is first taken or first pruned, and when it first completes after
        each arm of an `if` or a conditional expression, or after the body of a `for` loop. Helpers and history methods
        have probes; comprehensions, the operands of `and` and `or`, and properties have none. With several threads, the
        sampled states can differ between runs.
        """
        for probe, title, words in samples:
            with self._model.lock:
                if probe not in self._probes and (title, *words) not in self._compared:
                    state = self._model.code.decode(words)
                    self._compare_once(probe, state, words, title)
                    self._model.samples.append((state, title))
                    self._compared.add((title, *words))
                self._probes.add(probe)

    def _compare_once(self, probe: int, state: State, words: list[int], title: str) -> None:
        if self._store is None:
            self._checker.compare_steps(state, words, title)
            return
        key = f"compared-{hash(self._model.code.text)}-{probe}"
        if self._store.get(key) is None:
            with uncounted():
                self._checker.compare_steps(state, words, title)
            self._store.put(key, b"yes")

    def reserve(self, states: Iterable[list[int]]) -> None:
        """Keep states for `finish`."""
        self._reserve += itertools.islice(states, _RESERVE - len(self._reserve))

    def finish(self) -> None:
        """Try the steps that the machine code never took: no probe fires behind a guard that is wrongly false."""
        if not self._probes:
            return
        model = self._model
        if model.system.shape.draws:  # An argument that is wrongly left out fires no probe either.
            for words in self._reserve:
                self._checker.draws.check(model.code.decode(words))
        missing = set(model.code.titles).difference(title for title, *_ in self._compared)
        missing -= _exhausted_titles(model.system)
        if not missing:
            return
        last = self._checker.work + _ALLOWANCE
        for words in itertools.takewhile(lambda _: self._checker.work < last, self._reserve):
            state = model.code.decode(words)
            for title in missing.intersection(_candidate_titles(model.system, state, missing)):
                self._checker.compare_steps(state, words, title)

    def sample_level(self, level: list[WorkItem], words_of: Callable[[WorkItem, int], list[int]]) -> None:
        """Cross-check a sample of a level. `words_of` reads a packed state from a work item."""
        self._levels += 1
        self.reserve([words_of(level[0], level[0].start)])
        for chosen in self._chosen(level):
            if self._sampled_work < _ALLOWANCE + _LEVEL_ALLOWANCE * self._levels:
                before = self._checker.work
                self.compare([words_of(*chosen)])
                self._sampled_work += self._checker.work - before

    def compare(self, states: Iterable[list[int]], *, with_symmetry: bool = True) -> None:
        """Cross-check each state and, `with_symmetry`, that renaming its processes changes no behaviour."""
        for words in states:
            with self._model.lock:
                self._checker.compare(words, with_symmetry=with_symmetry)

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


def _exhausted_titles(system: System) -> set[str]:
    """Return the titles of the duplications and faults whose budget is zero, which shared code still has."""
    possible = {step.title for fault in system.fault_semantics for step, _ in fault.steps(fault.fresh())}
    interrupted = (title for title in system.titles() if title.endswith(INTERRUPTED))
    faults = {"heal", *(fault.title for fault in system.faults), *interrupted} if not possible else set()
    return faults | ({f"{name}{DUPLICATE}" for name in system.step_names()} - set(system.titles()))


def _candidate_titles(system: System, state: State, wanted: set[str]) -> Iterator[str]:
    """Yield at least the `wanted` titles of the steps from a state. For processes, that needs no successor."""
    if not system.refs:  # The other actions of the protocol need not run.
        steps = (step for step in system.protocol_steps_in(state.shared) if step.title in wanted)
        yield from (step.title for step in steps if system.run_protocol_step(state, step) is not None)
        return
    is_local = not (system.shape.hears or system.shape.syncs or system.faulty(state))
    if not is_local or not all(title.partition(".")[0] in system.shape.classes for title in wanted):
        yield from (step.title for step, _ in system.attempts(state))
        return
    for number, fields in enumerate(state.processes):
        yield from (step.title for step, _ in system.moves.actions(number, fields))
    for envelope in system.network_semantics.deliverable(state.network):
        number = system.number(envelope.target)
        if move := system.moves.receipt(number, state.processes[number], envelope):
            yield from (move[0].title, f"{move[0].title}{DUPLICATE}")


class _Comparison:
    def __init__(self, model: NativeModel, memory: RegionAllocator) -> None:
        self._model = model
        self._code = model.code
        self.work = 0
        self.draws = DrawCheck(model.system)
        self._state = memory.take(self._code.words, "desks")
        self._scratch = memory.take(self._code.scratch + 1, "desks")
        self._entries = memory.take(self._code.out * self._code.words + 1, "desks")
        self._tags = memory.take(self._code.out + 1, "desks")
        # Samples share many states. The machine code still runs for each, because its scratch memory has a history.
        self._attempts = lru_cache(_REMEMBERED)(lambda state: list(until_cancelled(model.system.attempts(state))))
        self._expected_verdict = lru_cache(_REMEMBERED)(model.verdict)

    def compare(self, words: list[int], *, with_symmetry: bool) -> None:
        """Compare a state's encoding, verdict, reductions and steps."""
        before = self._code.decode(words)
        again = self._code.encode(before)
        _require_equal("the state encoding", list(map(signed, again)), words, before)
        self._compare_state(before, before)
        with suppress(StepFailed):
            if with_symmetry and self._has_few_images(before):
                self._model.symmetry.check(before, self._model.evaluator)
            if self._model.reduction:
                self._model.reduction.check(self._model.system, before)
        self.compare_steps(before, words)

    def compare_steps(self, before: State, words: list[int], title: str | None = None) -> None:
        """Compare the number of steps from a state, and the results of those with this title (by default all)."""
        self.draws.check(before)
        attempts = self._attempts(before)
        charge_state(self._model.system, len(attempts))
        self.work += len(attempts) * self._code.words
        self._tags.write(0, [-1] * min(len(attempts), self._code.out + 1))
        count = self._on(words, self._model.program.step, self._entries, self._tags)
        if count >= 0:
            _require_equal("the number of steps", [step.title for step, _ in attempts], count, before, len(attempts))
        last = None
        for j, (step, tried) in enumerate(until_cancelled(attempts)):
            if count < 0 and self._tags.cells[j] == -1:
                break  # from here on the machine code defers to the reference engine
            native = self._entry(j, words)
            if self._name(native[0]) == FULL_NETWORK:
                continue
            if title in (None, step.title, self._name(native[0])):
                self._compare_entry(before, step, j, self._model.entry(before, step, tried), native)
                if isinstance(tried, Outcome) and title is None:
                    self._compare_state(before, tried.state)
                elif isinstance(tried, Outcome):
                    last = tried.state, native[1]
        if last:
            self._compare_verdict(before, *last)

    def _compare_entry(self, before: State, step: Step, number: int, wanted: Entry, found: Entry) -> None:
        what = f"step {number} ({step.title})"
        _require_equal(f"the tag of {what}", self._describe_tag(wanted[0]), self._describe_tag(found[0]), before)
        if wanted[0] & KIND == STATE and (packed := list(map(signed, wanted[1]))) != found[1]:
            _require_equal(f"the successor of {what}", self._code.decode(packed), self._code.decode(found[1]), before)
            _require_equal(f"the encoding after {what}", packed, found[1], before)

    def _has_few_images(self, state: State) -> bool:
        orders = (itertools.islice(orbit.orders(state), _MAX_IMAGES, None) for orbit in self._model.symmetry.orbits)
        return all(next(tied, None) is None for tied in orders)

    def _compare_state(self, before: State, after: State) -> None:
        if is_for_walks(self._code):  # Walks merge no states, so their code has no canonical form.
            self._compare_verdict(before, after, self._code.encode(after))
            return
        symmetry = self._model.symmetry
        least = symmetry.canonical(after) if self._has_few_images(after) else symmetry._some_image(after)
        self._compare_verdict(before, least, self._code.encode(least))
        forms = [self._canonical(self._code.encode(image)) for image in (after, least)]
        _require_equal("the canonical form", forms[1], forms[0], before)

    def _compare_verdict(self, before: State, state: State, words: list[int]) -> None:
        verdict = self._on(words, self._model.program.state_verdict)
        if not verdict & UNSURE and (wanted := self._expected_verdict(state)) != verdict:
            _require_equal(f"the verdict for {state}", self._verdict(wanted), self._verdict(verdict), before)

    def _name(self, tag: int) -> str:
        return (self._code.bounds if tag & KIND == CUT else self._code.titles)[tag >> NUMBER_AT & NUMBER]

    def _describe_tag(self, tag: int) -> object:
        kind, name = tag & KIND, self._name(tag)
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


def _require_equal(what: str, wanted: object, found: object, before: State, size: object = None) -> None:
    if found != (wanted if size is None else size):
        raise SelfCheckFailed(
            f"the machine code and the reference engine disagree on {what}: {found} instead of {wanted}, "
            f"in the state {before}"
        )
