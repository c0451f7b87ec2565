"""Differential test harness that compares generated kernels with the reference engine."""

from __future__ import annotations

import importlib.util
import itertools
import re
import sys
from array import array
from collections.abc import Iterator, Mapping, Sequence
from ctypes import c_int64
from functools import lru_cache, partial
from pathlib import Path
from random import Random
from types import ModuleType
from typing import Any

from quorate.checker.codegen.dialect import MachineCode, compile_module, interpret
from quorate.checker.codegen.dialect.intrinsics import Words, wrap
from quorate.checker.codegen.interfaces.packed_steps import (
    CUT,
    ERROR,
    FAILURE,
    KIND,
    NUMBER,
    NUMBER_AT,
    STATES_AT,
    STEP_ERROR,
    STEPS_AT,
    UNSURE,
    WITHIN,
    names_in,
)
from quorate.checker.codegen.layout.room import more_slots
from quorate.checker.codegen.layout.slots import SlotOverflow
from quorate.checker.codegen.lower.code import Code, lower_model
from quorate.checker.codegen.lower.kernel.context import Context
from quorate.checker.codegen.lower.kernel.sites import SITE
from quorate.checker.codegen.reuse import shared_code
from quorate.checker.core import Ceiling, Options
from quorate.checker.engines.native.base.fallbacks import SLOTS, Attempt, FallbackLog, NeedsRoom
from quorate.checker.semantics import Cut, Outcome, PropertyEvaluator, State, Step, StepFailed, System
from quorate.checker.semantics import domains as d
from quorate.checker.semantics.domains import present_entries
from quorate.checker.semantics.properties import PropertyFailed, witnesses
from quorate.models.language import Map, Protocol

from ...programs import compile_once

NUMBERS = itertools.count()
Entry = tuple[Any, ...]

RAISED = "error"
"""Placeholder for the list of violated properties when evaluation raises an error."""


class LoweringHarness:
    """A protocol and its kernels. `asked` collects the states that fall back to the reference engine."""

    def __init__(self, protocol: Protocol, slots: int = 16, compiled: bool = False, walks: bool = False) -> None:
        self.program = compile_once(protocol)
        self.system = System(protocol)
        self.evaluator = PropertyEvaluator(self.system)
        self.seen = {w.property: w.seen for w in witnesses(self.system.shape)}
        self.asked: list[State] = []
        self.compared = 0
        self._load(self._lower(slots, walks), compiled)

    def _lower(self, slots: int, walks: bool) -> Code:
        return lower_model(self.program, self.system, self.evaluator, slots=slots, walks=walks)

    def _load(self, code: Code, compiled: bool) -> None:
        self.code = code
        context = Context(self.program, self.system, self.code.packing.layout)
        self._memo = slice(context.memo, context.memory)
        self._scratch = Words(array("q", [0]) * self.code.scratch)
        self.kernels = interpret(self.code.text, self.code.constants, self.code.tables)
        self.machine = compile_kernels(self.code) if compiled else None
        # The same few states are encoded repeatedly.
        self.words = lru_cache(maxsize=100)(self._words)

    def reached(self, most: int) -> Iterator[State]:
        """Yield the first states of a breadth-first search that respects constraints."""
        seen: dict[State, None] = dict.fromkeys(_states(self.system.attempts(None)))
        todo = list(seen)
        while todo:
            state = todo.pop(0)
            yield state
            new = [s for s in _states(self.system.attempts(state)) if s not in seen] if self._within(state) else []
            seen |= dict.fromkeys(new)
            todo += dict.fromkeys(new)
            if len(seen) - len(todo) >= most:
                return

    def _within(self, state: State) -> bool:
        try:
            return self.system.within(state)
        except PropertyFailed:
            return False

    def walk(self, rng: Random, length: int) -> Iterator[State]:
        """Yield the states of a random walk that restarts on deadlock."""
        state: State | None = None
        for _ in range(length):
            ways = list(_states(self.system.attempts(state))) or list(_states(self.system.attempts(None)))
            state = rng.choice(ways)
            yield state

    def drawn(self, rng: Random) -> State:
        """Return a possibly unreachable state with random fields and no messages."""
        shape = self.system.shape
        (_, tried), *_ = self.system.attempts(None)
        assert isinstance(tried, Outcome)
        processes = tuple(
            self.system.same(
                ref.cluster, tuple(random_domain_value(f.domain, rng) for f in shape.shapes[ref.cluster].fields)
            )
            for ref in self.system.refs
        )
        return tried.state._replace(
            shared=self.system.same("", tuple(random_domain_value(f.domain, rng) for f in shape.fields)),
            processes=processes,
        )

    def check(self, state: State) -> None:
        """Assert that all kernels agree with the reference engine on a state."""
        if self.fits(state):
            self.check_steps(state)
            self.check_verdict(state)
            self.check_witnesses(state)

    def fits(self, state: State) -> bool:
        """Return whether a state's messages fit in the slots."""
        try:
            self.words(state)
        except SlotOverflow:
            return False
        return True

    def check_steps(self, state: State) -> None:
        """Compare the outputs of `step`, including their order."""
        found = self.entries(state)
        if found is None:
            self.asked.append(state)
        else:
            self.compared += 1
            wanted = list(self.wanted(state))  # An overflow here means the kernel missed a fallback.
            for number, (actual, expected) in enumerate(itertools.zip_longest(found, wanted)):
                assert actual == expected, f"entry {number}: {self.told(actual, expected)}, from {state}"

    def told(self, actual: Entry | None, expected: Entry | None) -> str:
        if not actual or not expected or actual[:2] != expected[:2] or actual[0] != "state" or actual[2] == expected[2]:
            return f"{actual} instead of {expected}"
        pair = (self.code.decode([w & (1 << 64) - 1 for w in entry[2]]) for entry in (actual, expected))
        parts = [(a, b) for a, b in zip(*map(_parts, pair), strict=False) if a != b]
        return f"{actual[1]} gives {' and '.join(f'{a} instead of {b}' for a, b in parts)}"

    def wanted(self, state: State) -> Iterator[Entry]:
        """Yield the reference engine's step outcomes."""
        for step, tried in self.system.attempts(state):
            if isinstance(tried, StepFailed):
                yield "failed", step.title
            elif isinstance(tried, Cut):
                yield "cut", tried.bound
            else:
                yield "state", step.title, self.words(tried.state), self._laws(state, step, tried.state)

    def _words(self, state: State) -> tuple[int, ...]:
        """Encode a state as signed words."""
        return tuple(map(wrap, self.code.encode(state)))

    def _laws(self, before: State, step: Step, after: State) -> Any:
        try:
            return [p.name for p in self.evaluator.of_step(before, step, after)]
        except PropertyFailed:
            return RAISED

    def entries(self, state: State) -> list[Entry] | None:
        """Return the outputs of `step`, or None if it falls back."""
        k, most = self.code.words, self.code.out
        out, tags = Words([0] * (k * most)), Words([0] * most)
        count = self._run("step", Words(list(self.words(state))), self._dirty_scratch(), out, tags)
        if count < 0:
            return None
        return [self._entry(tags[j], tuple(out.cells[j * k : (j + 1) * k])) for j in range(count)]

    def _dirty_scratch(self) -> Words:
        """Return scratch memory that is garbage, except for what the kernels remember about earlier states."""
        cells = array("q", [-7]) * self.code.scratch
        cells[self._memo] = self._scratch.cells[self._memo]
        self._scratch = Words(cells)
        return self._scratch

    def _run(self, kernel: str, *given: Words | int) -> int:
        """Interpret a kernel. If it is also compiled, assert equal results and outputs, ignoring scratch memory."""
        if self.machine is None:
            return self.kernels[kernel](*given)
        arrays = [array("q", w.cells) if isinstance(w, Words) else w for w in given]
        passed = [(c_int64 * len(each)).from_buffer(each) if isinstance(each, array) else each for each in arrays]
        found = self.kernels[kernel](*given)
        assert self.machine.function(kernel, len(given))(*passed) == found, kernel
        for cells, words in zip(arrays[2:], given[2:], strict=True):
            if isinstance(words, Words) and found >= 0:
                assert cells.tolist() == words.cells, kernel
        return found

    def _entry(self, tag: int, words: tuple[int, ...]) -> Entry:
        kind, number = tag & KIND, tag >> NUMBER_AT & NUMBER
        if kind == CUT:
            return "cut", self.code.bounds[number]
        if kind == FAILURE:
            return "failed", self.code.titles[number]
        laws = RAISED if tag & STEP_ERROR else names_in(tag >> STEPS_AT, self.code.step_properties)
        return "state", self.code.titles[number], words, laws

    def check_verdict(self, state: State) -> None:
        """Compare the results of invariants and constraints."""
        verdict = self._run("state_verdict", Words(list(self.words(state))), self._dirty_scratch())
        if verdict & UNSURE:
            self.asked.append(state)
            return
        broken = names_in(verdict >> STATES_AT, self.code.properties)
        assert (RAISED if verdict & ERROR else (broken, bool(verdict & WITHIN))) == self._expected_verdict(state), state

    def _expected_verdict(self, state: State) -> Any:
        try:
            # `check_witnesses` covers the witnesses.
            self.evaluator._unseen = []
            return [p.name for p in self.evaluator.of_state(state)], self.system.within(state)
        except PropertyFailed:
            return RAISED

    def check_witnesses(self, state: State) -> None:
        """Compare each witness separately."""
        view = self.system.filled_view(state)
        for number, name in enumerate(self.code.witnesses):
            memory = Words(array("q", [-7]) * self.code.scratch)
            found = self._run("witness", Words(list(self.words(state))), memory, 1 << number)
            try:
                assert found == (self.seen[name](view) << number), f"{name} in {state}"
            except PropertyFailed:
                assert found < 0, f"{name} in {state}"


class RoomyHarness(LoweringHarness):
    """Kernels as a search gets them: for a ceiling of the bounds, and with more `room` after each overflow."""

    def __init__(self, protocol: Protocol, ceiling: Ceiling | None = None) -> None:
        self.room: Mapping[str, int] = {}
        self._ceiling = ceiling
        super().__init__(protocol)

    def _options(self) -> Options:
        return Options(cached=False, ceiling=self._ceiling, room=self.room)

    def _lower(self, slots: int, walks: bool) -> Code:
        lower = partial(lower_model, self.program, evaluator=self.evaluator, slots=slots)
        return shared_code(self.program, self.system, self._options(), "harness", slots, lower)

    def fits(self, state: State) -> bool:
        while True:
            try:
                self.words(state)
                return True
            except SlotOverflow as overflow:
                if not self._grow(overflow):
                    return False

    def entries(self, state: State) -> list[Entry] | None:
        while (found := super().entries(state)) is None:
            site = max(0, self._scratch[self.code.constants[SITE]])
            try:
                FallbackLog(self.code.sites, Attempt(self._options(), SLOTS, True)).record(site)
                break
            except SlotOverflow as overflow:
                if not self._grow(overflow):
                    break
            except NeedsRoom as need:
                self._use(need.room)
        return found

    def _grow(self, overflow: SlotOverflow) -> bool:
        if overflow.need:
            self._use(more_slots(self.room, overflow.need, overflow.slots, overflow.count))
        return bool(overflow.need)

    def _use(self, room: Mapping[str, int]) -> None:
        self.room = room
        self._load(self._lower(SLOTS, False), False)


def _parts(state: State) -> list[Any]:
    return [*state.shared, *(field for fields in state.processes for field in fields), *state[2:]]


def _states(attempts: Any) -> Iterator[State]:
    return (tried.state for _, tried in attempts if isinstance(tried, Outcome))


def random_domain_value(domain: d.Domain, rng: Random) -> Any:
    """Return a random value of a domain."""
    match domain:
        case d.OptionalDomain(item=item):
            return None if rng.random() < 0.3 else random_domain_value(item, rng)
        case d.TupleDomain(items=items):
            return tuple(random_domain_value(item, rng) for item in items)
        case d.RecordDomain(cls=cls, items=items):
            return cls(*(random_domain_value(item, rng) for item in items))
        case d.UnionDomain(items=items):
            return random_domain_value(rng.choice(items), rng)
        case d.SequenceDomain(item=item, most=most):
            return tuple(random_domain_value(item, rng) for _ in range(rng.randint(0, most)))
        case d.SetDomain(item=item):
            return frozenset(random_domain_value(item, rng) for _ in range(rng.choice((0, 1, 2, 3, 9))))
        case d.DictDomain(item=item, keys=keys):
            return domain.store(present_entries(Map({key: random_domain_value(item, rng) for key in keys})))
        case d.MapDomain(item=item, keys=keys):
            return Map({key: random_domain_value(item, rng) for key in keys})
        case d.IntDomain(lo=lo, hi=hi):
            return rng.randint(lo, hi)
    return rng.choice(tuple(domain.values()))


def compile_kernels(code: Code) -> MachineCode:
    return compile_module(code.text, code.constants, code.tables, ["step", "state_verdict", "witness"])


def check_lowering(protocol: Protocol, most: int = 200, compiled: bool = False, slots: int = SLOTS) -> LoweringHarness:
    """Lower a protocol and check it against the reference engine on its first `most` states."""
    harness = LoweringHarness(protocol, slots, compiled)
    for state in harness.reached(most):
        harness.check(state)
    return harness


def check_with_walks(protocol: Protocol, most: int, seed: int = 0, slots: int = 16) -> LoweringHarness:
    """Check the kernels against the reference engine on BFS states and random walks."""
    harness, rng = check_lowering(protocol, most, compiled=True, slots=slots), Random(seed)
    for _ in range(4):
        for state in harness.walk(rng, 20):
            harness.check(state)
    return harness


def load(folder: Path, text: str) -> ModuleType:
    """Import source text through a file, which the front end needs to read."""
    name = f"drawn_for_native_{next(NUMBERS)}"
    path = folder / f"{name}.py"
    path.write_text(text)
    spec = importlib.util.spec_from_file_location(name, path)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    spec.loader.exec_module(module)
    return module


HEAD = """
from __future__ import annotations

import dataclasses
from dataclasses import replace
from enum import Enum
from typing import Annotated

from quorate.models.language import *

"""


def check_probes(
    folder: Path, model: str, probes: Sequence[str], states: int, seed: int = 0, compiled: bool = False
) -> LoweringHarness:
    """Build a protocol with one action per probe and check it against the reference engine on random states.

    The process class in `model` needs a `PROBES` placeholder line and a `turn` field that selects the enabled probe. A
    probe is an action body, with `;` for newlines and `|>` for indentation.
    """
    body = "".join(_action(number, probe) for number, probe in enumerate(probes))
    # A final no-op action exposes writes that a disabled probe failed to roll back.
    fields = re.findall(r"^    (\w+): .* = durable\(", model, re.MULTILINE)
    body += "    @action\n    def afterwards(self) -> None:\n"
    body += "".join(f"        self.{name} = self.{name}\n" for name in fields) + "\n"
    text = HEAD + model.replace("    PROBES\n", body).replace("TURNS", str(len(probes)))
    harness, rng = LoweringHarness(load(folder, text).Drawn(), compiled=compiled), Random(seed)
    for turn in range(len(probes)):
        for _ in range(states):
            harness.check(with_turn(harness, harness.drawn(rng), turn, len(probes)))
    return harness


def _action(number: int, probe: str) -> str:
    lines = "".join(f"        {line.replace('|>', '    ')}\n" for line in probe.split(";"))
    return f"    @action\n    def probe_{number}(self) -> None:\n        require(self.turn == {number})\n{lines}\n"


def with_turn(harness: LoweringHarness, state: State, turn: int, nobody: int) -> State:
    """Return a state in which only the first process has a probe enabled."""
    processes = []
    for number, (ref, fields) in enumerate(zip(harness.system.refs, state.processes, strict=True)):
        names = [field.name for field in harness.system.shape.shapes[ref.cluster].fields]
        named = dict(zip(names, fields, strict=True)) | {"turn": nobody if number else turn}
        processes.append(harness.system.same(ref.cluster, tuple(named.values())))
    return state._replace(processes=tuple(processes))
