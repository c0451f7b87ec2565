"""The generated code of timers, which CPython runs and the front end translates.

A *margin* says that one timer must expire more than some time after another. Times are in hundredths, so a timer of
duration d lasts at least 100 d and at most (100 + drift) d. Every margin is true of real time:

1. When a starts while b runs, the margin of a over b is the least time of a, less the most time of b.
2. When b starts while a runs, it is the largest margin of a, less the most time of b. That is rounded down to a few
   periods of b, so that the number of states does not grow with the ratio of the durations.
3. A negative margin is dropped. The assumption forbids a timer to expire while it has one.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping
from functools import lru_cache
from itertools import product
from types import FunctionType
from typing import Any

from ...language import Process, Protocol, Ref, is_down, require
from ...language.arithmetic import divisors_in
from ...language.domains import Bound
from ...language.parsing import parse_python, register_source
from ...language.timers import MAX_DURATION, MAX_TIMERS, RunningTimer
from .timing import (
    ASSUMPTION,
    EARLY,
    FAILED,
    FILE_PREFIX,
    HISTORY,
    PREFIX,
    RESTART,
    SETTLE,
    START,
    STARTED,
    STOPPED,
    WHOLE,
    Durations,
    Time,
    TimerField,
    Timing,
)
from .zones import ZONE_FUNCTIONS, ZONE_UPDATE

_NAME = re.compile(r"\b[^\W\d]\w*")


@lru_cache(64)
def generated_code(timing: Timing, cluster: str = "") -> Mapping[str, FunctionType]:
    """Return the functions for the processes of a cluster, or else for the protocol. Methods take `self`."""
    writer = _Writer(timing)
    text = "\n".join([*writer.accessors(), *(writer.process(cluster) if cluster else writer.protocol())]) + "\n"
    file = f"{FILE_PREFIX}{hashlib.sha256(text.encode()).hexdigest()[:12]}>"
    tree = parse_python(text, file)
    register_source(file, text, tree)
    used = Process, Protocol, Ref, RunningTimer, is_down, require
    scope: dict[str, Any] = {function.__name__: function for function in used}
    scope |= {"__name__": "timing", "Key": timing.key_type(), "Time": Time}
    exec(compile(tree, file, "exec", dont_inherit=True), scope)
    return scope


def _read(bound: Bound, process: str = "p") -> str:
    """Return an expression over parameters as a process evaluates it.

    Every duration is evaluated, also one that the model guards against a division by zero. It is then 0, which no timer
    can have.
    """

    def rename(text: str) -> str:
        return "(" + _NAME.sub(lambda name: f"{process}.{PREFIX}parameter_{name[0]}", text) + ")"

    tests = [f"{rename(divisor)} != 0" for divisor in divisors_in(bound)]
    if not tests:
        return rename(str(bound))
    return f"({rename(str(bound))} if {' and '.join(tests)} else 0)"


def _coding(name: object, durations: Durations) -> Iterator[str]:
    """Generate the conversions between durations and codes. The code -1 of an invalid duration fits no field."""
    yield f"def encode_{name}(p: Process, duration: int) -> int:"
    yield f"    if duration < 1 or duration > {MAX_DURATION}: return -1"
    for code, duration in enumerate(durations.known):
        yield f"    if duration == {_read(duration)}: return {code}"
    if not durations.known:
        yield f"    if duration <= {_read(durations.longest)}: return duration - 1"
    yield "    return -1"
    yield f"def decode_{name}(p: Process, code: int) -> int:"
    for code, duration in enumerate(durations.known[:-1]):
        yield f"    if code == {code}: return {_read(duration)}"
    yield f"    return {_read(durations.known[-1]) if durations.known else 'code + 1'}"


class _Writer:
    """The generator of source lines. A number in a function's name is a position in `Timing.fields`."""

    def __init__(self, timing: Timing) -> None:
        self._timing = timing
        self._fields = list(enumerate(timing.fields))

    def _sources(self, field: TimerField) -> list[tuple[int, TimerField]]:
        return [
            (n, timer) for n, timer in self._fields if timer.cluster == field.cluster and timer.name in field.sources
        ]

    def accessors(self) -> Iterator[str]:
        """Generate the functions that read a timer. `tag` is 0 unless it runs on a clock that keeps time."""
        yield f"def rate(p: Process) -> int: return 100 + {_read(self._timing.clocks.drift)}"
        yield from _coding("any", self._timing.durations)
        for n, field in self._fields:
            yield from _coding(n, field.durations)
            yield f"def duration_{n}(p: Process) -> int: return decode_{n}(p, p.{field.code})"
            yield f"def tag_{n}(s: Protocol, p: Process) -> int:"
            # A process that stays down takes no step, so no other timer may wait for its expiries.
            yield f"    if p.{field.name} is None or is_down(p): return 0"
            if self._timing.failure:
                yield f"    if p.id in s.{FAILED}: return 0"
            yield f"    return p.{field.tag}"

    def process(self, cluster: str) -> Iterator[str]:
        """Generate the methods of a process."""
        own = self._timing.of(cluster)
        yield f"def {RESTART}(self) -> None: pass"
        yield f"def {START}(self, duration: int) -> RunningTimer:"
        yield f"    self.{STARTED} += (encode_any(self, duration),)"
        yield f"    return RunningTimer({MAX_TIMERS - 1} + len(self.{STARTED}))"
        for field in own:
            yield f"def {field.expiry}(self) -> None:"
            yield f"    require(self.{field.name} is not None)"
            yield f"    tag = self.{field.tag}"
            for other in own:
                yield f"    self.{other.tag} = max(self.{other.tag}, 0)"
                if not set(field.sources).isdisjoint(other.sources):
                    yield f"    if self.{other.tag} == tag:"
                    yield f"        self.{other.name}, self.{other.tag}, self.{other.code} = None, 0, 0"
        yield from self._settle([(n, timer) for n, timer in self._fields if timer in own])

    def _settle(self, own: list[tuple[int, TimerField]]) -> Iterator[str]:
        """Generate the end of a step, which brings the ghost fields up to date. Until then they show its start."""
        known = self._timing.durations.known or ("1",)
        yield f"def {SETTLE}(self) -> None:"
        for n, field in own:
            yield f"    slot{n} = -1 if self.{field.name} is None else self.{field.name}.slot"
            yield f"    tag{n}, duration{n} = self.{field.tag}, duration_{n}(self)"
        # The mark of a stop is needed for one step. It stays while the timers do, so that an idle step changes nothing.
        yield f"    if {' or '.join(f'slot{n} != ({field.slot} if tag{n} > 0 else -1)' for n, field in own)}:"
        yield from (f"        self.{field.tag} = max(tag{n}, 0)" for n, field in own)
        for n, field in own:
            may_have_margin = " or ".join(
                f"100 * duration{n} >= rate(self) * {_read(duration, 'self')}" for duration in known
            )
            if self._timing.is_exact:
                may_have_margin = "True"
            yield f"    if slot{n} < 0:"
            yield f"        if tag{n} > 0:"
            yield f"            self.{field.tag}, self.{field.code} = {STOPPED} if {may_have_margin} else 0, 0"
            yield f"    elif slot{n} != {field.slot}:"
            yield "        tag, code = 0, -1"
            for source, other in self._sources(field):
                yield f"        if slot{n} == {other.slot}:"
                yield f"            tag, code = tag{source}, encode_{n}(self, duration{source})"
            yield f"        if slot{n} >= {MAX_TIMERS}:"
            yield f"            new{n} = self.{STARTED}[slot{n} - {MAX_TIMERS}]"
            yield f"            if new{n} >= 0: code = encode_{n}(self, decode_any(self, new{n}))"
            # Each field has tags of its own, and takes the lowest that no timer had before the step.
            for tag in reversed(range(field.slot + 1, len(own) * (len(own) + 1) + 1, len(own))):
                yield f"            if {' and '.join(f'tag{number} != {tag}' for number, _ in own)}: tag = {tag}"
            for earlier, other in own[: field.slot]:
                yield f"            if slot{n} == slot{earlier}: tag = self.{other.tag}"
            yield f"        self.{field.tag}, self.{field.code} = tag, code"
            yield f"        self.{field.name} = RunningTimer({field.slot})"
        yield f"    self.{STARTED} = ()"

    def protocol(self) -> Iterator[str]:
        """Generate the methods of the protocol."""
        for n, field in self._fields:
            yield from self._lead(n, field)
            for m, other in self._fields:
                yield from self._margin(n, field, m, other)
        yield from self._history()
        yield from self._assumption()
        if self._timing.failure:
            yield from self._failure()
        if self._timing.is_exact:
            yield ZONE_FUNCTIONS
            yield "def running(s: Protocol) -> dict[Key, tuple[int, Time, Time]]:"
            yield "    found: dict[Key, tuple[int, Time, Time]] = {}"
            for n, field in self._fields:
                entry = f"(p.id, {field.slot}): (tag_{n}(s, p), 100 * duration_{n}(p), rate(p) * duration_{n}(p))"
                yield f"    found = found | {{{entry} for p in s.{field.cluster} if tag_{n}(s, p) > 0}}"
            yield "    return found"
            yield "def untagged(s: Protocol, key: Key) -> bool:"
            for _, field in self._fields:
                matches = f"key == (p.id, {field.slot}) and p.{field.tag} == 0"
                yield f"    if any({matches} for p in s.{field.cluster}): return True"
            yield "    return False"

    def _lead(self, n: int, field: TimerField) -> Iterator[str]:
        """Generate the largest margin of a timer, which is negative if it has none."""
        leads = []
        for m, other in self._fields:
            yield f"def lead_{n}_{m}(s: Protocol, p: Process, q: Process) -> int:"
            yield f"    least, most = 100 * duration_{n}(p), rate(p) * duration_{m}(q)"
            yield "    if least < most: return -1"
            yield f"    code = s.{self._timing.margins(field, other)}.get((p.id, q.id), -1)"
            yield f"    return least - most if code == {WHOLE} else code * most"
            leads.append(f"max((lead_{n}_{m}(s, p, q) for q in s.{other.cluster}), default=-1)")
        yield f"def lead_{n}(s: Protocol, p: Process) -> int: return max(-1, {', '.join(leads)})"

    def _margin(self, n: int, field: TimerField, m: int, other: TimerField) -> Iterator[str]:
        """Generate the code of a margin after a step, or -1, and `outlasts`."""
        leads = ", ".join(f"lead{i}: int" for i, _ in self._sources(field))
        yield f"def margin_{n}_{m}(s: Protocol, before: Protocol, p: Process, q: Process, {leads}) -> int:"
        yield f"    least, most = 100 * duration_{n}(p), rate(p) * duration_{m}(q)"
        yield "    if least < most or most < 1: return -1"
        yield f"    a, b = tag_{n}(s, p), tag_{m}(s, q)"
        yield "    if a == 0 or b == 0: return -1"
        yield f"    old_p, old_q = before.{field.cluster}[p.id], before.{other.cluster}[q.id]"
        yield f"    is_b_new = {' and '.join(f'b != tag_{j}(before, old_q)' for j, _ in self._sources(other))}"
        yield f"    if {' and '.join(f'a != tag_{i}(before, old_p)' for i, _ in self._sources(field))}:"
        yield f"        return -1 if is_b_new and least == most else {WHOLE}"  # a tie in one step goes either way
        yield "    code = -1"
        for i, first in self._sources(field):
            yield f"    if a == tag_{i}(before, old_p):"
            yield f"        if is_b_new: code = max(code, min(lead{i} // most, {WHOLE}) - 1)"
            for j, second in self._sources(other):
                kept = f"before.{self._timing.margins(first, second)}.get((p.id, q.id), -1)"
                yield f"        if b == tag_{j}(before, old_q): code = max(code, {kept})"
        yield "    return code"
        yield f"def outlasts_{n}_{m}(s: Protocol, p: Process, q: Process) -> bool:"
        yield f"    if tag_{n}(s, p) == 0 or tag_{m}(s, q) == 0: return False"
        yield f"    if 100 * duration_{n}(p) < rate(p) * duration_{m}(q): return False"
        yield f"    return (p.id, q.id) in s.{self._timing.margins(field, other)}"

    def _history(self) -> Iterator[str]:
        same, early = [], []
        for n, field in self._fields:
            old, loop = f"before.{field.cluster}[p.id]", f"for p in self.{field.cluster}"
            same.append(f"all(tag_{n}(self, p) == tag_{n}(before, {old}) {loop})")
            early.append(f"any(p.{field.tag} == 0 < tag_{n}(before, {old}) and leads{n}[p.id] >= 0 {loop})")
        yield f"def {HISTORY}(self, before: Protocol) -> None:"
        yield f"    if {' and '.join(same)}: return"
        for n, field in self._fields:  # once, because the native engine inlines every call
            entries = f"p.id: lead_{n}(before, p) for p in before.{field.cluster}"
            yield f"    leads{n}: dict[Ref[Process], Time] = {{{entries}}}"
        yield f"    self.{EARLY} = {' or '.join(early)}"
        for (n, field), (m, other) in product(self._fields, repeat=2):
            pairs = f"for p in self.{field.cluster} for q in self.{other.cluster}"
            leads = ", ".join(f"leads{i}[p.id]" for i, _ in self._sources(field))
            codes = f"for code in (margin_{n}_{m}(self, before, p, q, {leads}),) if code >= 0"
            yield f"    self.{self._timing.margins(field, other)} = {{(p.id, q.id): code {pairs} {codes}}}"
        if self._timing.is_exact:
            yield ZONE_UPDATE

    def _assumption(self) -> Iterator[str]:
        """Generate the assumption. It also states what every step ensures, which an induction would not know."""
        for n, field in self._fields:
            yield f"def is_settled_{n}(p: Process) -> bool:"
            yield f"    if p.{STARTED}: return False"
            yield f"    if p.{field.name} is None: return p.{field.tag} <= 0 or is_down(p)"
            yield f"    return p.{field.tag} > 0 and p.{field.name}.slot == {field.slot}"
        settled = (f"all(is_settled_{n}(p) for p in self.{field.cluster})" for n, field in self._fields)
        yield f"def {ASSUMPTION}(self) -> bool:"
        if self._timing.failure:
            yield f"    if len(self.{FAILED}) > {self._most_failures()}: return False"
        yield f"    return not self.{EARLY} and {' and '.join(settled)}"

    def _most_failures(self) -> str:
        def read(name: re.Match[str]) -> str:
            return f"len(self.{name[0]})" if name[0] in self._timing.clusters else f"self.{name[0]}"

        return _NAME.sub(read, str(self._timing.clocks.faulty))

    def _failure(self) -> Iterator[str]:
        clusters = dict.fromkeys(field.cluster for field in self._timing.fields)
        yield f"def {self._timing.failure}(self, process: Ref[Process]) -> None:"
        yield f"    require(len(self.{FAILED}) < {self._most_failures()} and process not in self.{FAILED})"
        yield f"    require({' or '.join(f'any(p.id == process for p in self.{cluster})' for cluster in clusters)})"
        yield f"    self.{FAILED} = self.{FAILED} | {{process}}"
