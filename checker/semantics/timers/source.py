"""The generated code of timers, which CPython runs and the front end translates.

A *margin* says that one timer must expire more than some time after another. Times are in hundredths, so a timer of
duration d lasts at least 100 d and at most (100 + drift) d. Every margin is true of real time:

1. When a starts while b runs, the margin of a over b is the least time of a, less the most time of b.
2. When b starts while a runs, it is the largest margin of a, less the most time of b. That is rounded down to a few
   periods of b, so that the number of states does not grow with the ratio of the durations.
3. A negative margin is dropped. The assumption forbids a timer to expire while it has one.
"""

from __future__ import annotations

import ast
import hashlib
import re
from collections.abc import Iterator, Mapping
from functools import lru_cache
from itertools import product
from types import FunctionType
from typing import Any, NamedTuple

from ....models.language import Process, Protocol, Ref, is_down, require
from ....models.language.arithmetic import divisors_in
from ....models.language.domains import Bound
from ....models.language.parsing import register_source
from ....models.language.timers import MAX_DURATION, MAX_TIMERS, RunningTimer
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
    START_ENTRY,
    STARTED,
    STOPPED,
    WHOLE,
    Durations,
    Time,
    TimerField,
    Timing,
)
from .zones import ORIGIN, ORIGIN_WITH_PEERS, ZONE_FUNCTIONS, ZONE_UPDATE

_NAME = re.compile(r"\b[^\W\d]\w*")


@lru_cache(64)
def generated_code(timing: Timing, cluster: str = "") -> Mapping[str, FunctionType]:
    """Return the functions for the processes of a cluster, or else for the protocol. Methods take `self`."""
    writer = _Writer(timing)
    text = "\n".join([*writer.accessors(), *(writer.process(cluster) if cluster else writer.protocol())]) + "\n"
    file = f"{FILE_PREFIX}{hashlib.sha256(text.encode()).hexdigest()[:12]}>"
    tree = ast.parse(text, file)
    register_source(file, text, tree)
    used = Process, Protocol, Ref, RunningTimer, is_down, require
    scope: dict[str, Any] = {function.__name__: function for function in used}
    scope |= {"__name__": "timing", "Key": timing.key_type(), "Time": Time}
    scope |= {f"Peer{n}": field.peer_type for n, field in enumerate(timing.fields) if field.peers}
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


class _Cell(NamedTuple):
    """The text that names one timer: field `number` of the process `owner` and, in a map, the entry of `key`."""

    number: int
    field: TimerField
    owner: str = "p"
    key: str = "k"

    def _with_key(self, first: str, key: str) -> str:
        return f"{first}, {key}" if self.field.peers else first

    @property
    def parameters(self) -> str:
        return self._with_key(f"{self.owner}: Process", f"{self.key}: Peer{self.number}")

    @property
    def arguments(self) -> str:
        return self._with_key(self.owner, self.key)

    @property
    def identity(self) -> str:
        return self._with_key(f"{self.owner}.id", self.key)

    def read(self, name: str) -> str:
        """Return the timer's value in its field, or in one of the field's ghosts."""
        return f"{self.owner}.{name}[{self.key}]" if self.field.peers else f"{self.owner}.{name}"

    def loop(self, state: str) -> str:
        """Return the clauses of a comprehension over all timers of the field."""
        processes = f"for {self.owner} in {state}.{self.field.cluster}"
        return f"{processes} for {self.key} in {self.owner}.{self.field.name}" if self.field.peers else processes

    def of(self, owner: str) -> _Cell:
        """Return the same timer of another object of the process."""
        return self._replace(owner=owner)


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
            p = _Cell(n, field)
            yield from _coding(n, field.durations)
            yield f"def duration_{n}({p.parameters}) -> int: return decode_{n}(p, {p.read(field.code)})"
            yield f"def tag_{n}(s: Protocol, {p.parameters}) -> int:"
            # A process that stays down takes no step, so no other timer may wait for its expiries.
            yield f"    if {p.read(field.name)} is None or is_down(p): return 0"
            if self._timing.failure:
                yield f"    if p.id in s.{FAILED}: return 0"
            yield f"    return {p.read(field.tag)}"

    def process(self, cluster: str) -> Iterator[str]:
        """Generate the methods of a process."""
        own = [(n, field) for n, field in self._fields if field.cluster == cluster]
        single = [(n, field) for n, field in own if not field.peers]
        maps = [(n, field) for n, field in own if field.peers]
        yield f"def {RESTART}(self) -> None: pass"
        yield f"def {START}(self, duration: int) -> RunningTimer:"
        yield f"    self.{STARTED} += (encode_any(self, duration),)"
        yield f"    return RunningTimer({MAX_TIMERS - 1} + len(self.{STARTED}))"
        for _, field in single:
            yield f"def {field.expiry}(self) -> None:"
            yield f"    require(self.{field.name} is not None)"
            yield f"    tag = self.{field.tag}"
            for _, other in single:
                yield f"    self.{other.tag} = max(self.{other.tag}, 0)"
                if not set(field.sources).isdisjoint(other.sources):
                    yield f"    if self.{other.tag} == tag:"
                    yield f"        self.{other.name}, self.{other.tag}, self.{other.code} = None, 0, 0"
        if maps:
            # A loop may start a timer for each peer, so those of one duration use one number.
            yield f"def {START_ENTRY}(self, duration: int) -> RunningTimer:"
            yield "    code = encode_any(self, duration)"
            yield f"    if code not in self.{STARTED}: self.{STARTED} += (code,)"
            yield f"    return RunningTimer({MAX_TIMERS} + self.{STARTED}.index(code))"
        for n, field in maps:
            yield from self._entries(_Cell(n, field), len(own))
        yield f"def {SETTLE}(self) -> None:"
        if single:
            yield from self._settle(single, len(own))
        for n, field in maps:
            yield from self._settle_map(n, field)
        yield f"    self.{STARTED} = ()"

    def _may_have_margin(self, duration: str, process: str) -> str:
        """Return the test of whether a timer that is stopped could be mistaken for one that expires too early."""
        if self._timing.is_exact:
            return "True"
        known = self._timing.durations.known or ("1",)
        return " or ".join(f"100 * {duration} >= rate({process}) * {_read(other, process)}" for other in known)

    def _entries(self, p: _Cell, fields: int) -> Iterator[str]:
        """Generate the expiry of a map's entry, and its tag and code at the end of a step."""
        n, field = p.number, p.field
        yield f"def {field.expiry}(self, peer: Peer{n}) -> None:"
        yield f"    require(self.{field.name}[peer] is not None)"
        yield f"    self.{field.name} = self.{field.name} | {{peer: None}}"
        yield f"    self.{field.code} = self.{field.code} | {{peer: 0}}"
        tags = f"k: 0 if k == peer else max(self.{field.tag}[k], 0) for k in self.{field.name}"
        yield f"    self.{field.tag} = self.{field.tag} | {{{tags}}}"
        yield f"def is_changed_{n}({p.parameters}) -> bool:"
        yield f"    timer = {p.read(field.name)}"
        yield f"    return {p.read(field.tag)} > 0 if timer is None else timer.slot != {field.slot}"
        yield f"def next_tag_{n}({p.parameters}) -> int:"
        yield f"    timer, tag = {p.read(field.name)}, {p.read(field.tag)}"
        may_have_margin = self._may_have_margin(f"duration_{n}(p, k)", "p")
        yield f"    if timer is None: return {STOPPED} if tag > 0 and ({may_have_margin}) else 0"
        yield f"    if timer.slot == {field.slot}: return tag"
        yield f"    return {field.slot + 1 + fields} if tag == {field.slot + 1} else {field.slot + 1}"
        yield f"def next_code_{n}({p.parameters}) -> int:"
        yield f"    timer = {p.read(field.name)}"
        yield "    if timer is None: return 0"
        yield f"    if timer.slot == {field.slot}: return {p.read(field.code)}"
        yield f"    new = p.{STARTED}[timer.slot - {MAX_TIMERS}]"
        yield f"    return encode_{n}(p, decode_any(p, new)) if new >= 0 else -1"

    def _settle_map(self, n: int, field: TimerField) -> Iterator[str]:
        loop = f"for k in self.{field.name}"
        yield f"    if any(is_changed_{n}(self, k) {loop}):"
        yield f"        tags{n} = self.{field.tag} | {{k: next_tag_{n}(self, k) {loop}}}"
        yield f"        self.{field.code} = self.{field.code} | {{k: next_code_{n}(self, k) {loop}}}"
        yield f"        self.{field.tag} = tags{n}"
        running = f"k: RunningTimer({field.slot}) {loop} if self.{field.name}[k] is not None"
        yield f"        self.{field.name} = self.{field.name} | {{{running}}}"

    def _settle(self, own: list[tuple[int, TimerField]], fields: int) -> Iterator[str]:
        """Generate the end of a step, which brings the ghost fields up to date. Until then they show its start."""
        for n, field in own:
            yield f"    slot{n} = -1 if self.{field.name} is None else self.{field.name}.slot"
            yield f"    tag{n}, duration{n} = self.{field.tag}, duration_{n}(self)"
        # The mark of a stop is needed for one step. It stays while the timers do, so that an idle step changes nothing.
        yield f"    if {' or '.join(f'slot{n} != ({field.slot} if tag{n} > 0 else -1)' for n, field in own)}:"
        yield from (f"        self.{field.tag} = max(tag{n}, 0)" for n, field in own)
        for n, field in own:
            may_have_margin = self._may_have_margin(f"duration{n}", "self")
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
            for tag in reversed(range(field.slot + 1, fields * (len(own) + 1) + 1, fields)):
                yield f"            if {' and '.join(f'tag{number} != {tag}' for number, _ in own)}: tag = {tag}"
            for earlier, other in own[: own.index((n, field))]:
                yield f"            if slot{n} == slot{earlier}: tag = self.{other.tag}"
            yield f"        self.{field.tag}, self.{field.code} = tag, code"
            yield f"        self.{field.name} = RunningTimer({field.slot})"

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
            yield from self._zone()

    def _zone(self) -> Iterator[str]:
        yield ZONE_FUNCTIONS
        yield ORIGIN_WITH_PEERS if self._timing.has_maps else ORIGIN
        cells = [_Cell(n, field) for n, field in self._fields]
        yield "def running(s: Protocol) -> dict[Key, tuple[int, Time, Time]]:"
        yield "    found: dict[Key, tuple[int, Time, Time]] = {}"
        for p in cells:
            tag, duration = f"tag_{p.number}(s, {p.arguments})", f"duration_{p.number}({p.arguments})"
            entry = f"{self._zone_key(p)}: ({tag}, 100 * {duration}, rate(p) * {duration})"
            yield f"    found = found | {{{entry} {p.loop('s')} if {tag} > 0}}"
        yield "    return found"
        yield "def untagged(s: Protocol, key: Key) -> bool:"
        for p in cells:
            yield f"    if any(key == {self._zone_key(p)} and {p.read(p.field.tag)} == 0 {p.loop('s')}): return True"
        yield "    return False"

    def _zone_key(self, p: _Cell) -> str:
        if not self._timing.has_maps:
            return f"(p.id, {p.field.slot})"
        return f"(p.id, {p.field.slot}, {p.key if p.field.peers else 'p.id'})"

    def _lead(self, n: int, field: TimerField) -> Iterator[str]:
        """Generate the largest margin of a timer, which is negative if it has none."""
        p, leads = _Cell(n, field), []
        for m, other in self._fields:
            q = _Cell(m, other, "q", "l")
            yield f"def lead_{n}_{m}(s: Protocol, {p.parameters}, {q.parameters}) -> int:"
            yield f"    least, most = 100 * duration_{n}({p.arguments}), rate(p) * duration_{m}({q.arguments})"
            yield "    if least < most: return -1"
            yield f"    code = s.{self._timing.margins(field, other)}.get(({p.identity}, {q.identity}), -1)"
            yield f"    return least - most if code == {WHOLE} else code * most"
            leads.append(f"max((lead_{n}_{m}(s, {p.arguments}, {q.arguments}) {q.loop('s')}), default=-1)")
        yield f"def lead_{n}(s: Protocol, {p.parameters}) -> int: return max(-1, {', '.join(leads)})"

    def _margin(self, n: int, field: TimerField, m: int, other: TimerField) -> Iterator[str]:
        """Generate the code of a margin after a step, or -1, and `outlasts`."""
        p, q = _Cell(n, field), _Cell(m, other, "q", "l")
        old_p, old_q, pair = p.of("old_p").arguments, q.of("old_q").arguments, f"({p.identity}, {q.identity})"
        least, most = f"100 * duration_{n}({p.arguments})", f"rate(p) * duration_{m}({q.arguments})"
        leads = ", ".join(f"lead{i}: int" for i, _ in self._sources(field))
        yield f"def margin_{n}_{m}(s: Protocol, before: Protocol, {p.parameters}, {q.parameters}, {leads}) -> int:"
        yield f"    least, most = {least}, {most}"
        yield "    if least < most or most < 1: return -1"
        yield f"    a, b = tag_{n}(s, {p.arguments}), tag_{m}(s, {q.arguments})"
        yield "    if a == 0 or b == 0: return -1"
        yield f"    old_p, old_q = before.{field.cluster}[p.id], before.{other.cluster}[q.id]"
        yield f"    is_b_new = {' and '.join(f'b != tag_{j}(before, {old_q})' for j, _ in self._sources(other))}"
        yield f"    if {' and '.join(f'a != tag_{i}(before, {old_p})' for i, _ in self._sources(field))}:"
        yield f"        return -1 if is_b_new and least == most else {WHOLE}"  # a tie in one step goes either way
        yield "    code = -1"
        for i, first in self._sources(field):
            yield f"    if a == tag_{i}(before, {old_p}):"
            yield f"        if is_b_new: code = max(code, min(lead{i} // most, {WHOLE}) - 1)"
            for j, second in self._sources(other):
                kept = f"before.{self._timing.margins(first, second)}.get({pair}, -1)"
                yield f"        if b == tag_{j}(before, {old_q}): code = max(code, {kept})"
        yield "    return code"
        yield f"def outlasts_{n}_{m}(s: Protocol, {p.parameters}, {q.parameters}) -> bool:"
        yield f"    if tag_{n}(s, {p.arguments}) == 0 or tag_{m}(s, {q.arguments}) == 0: return False"
        yield f"    if {least} < {most}: return False"
        yield f"    return {pair} in s.{self._timing.margins(field, other)}"

    def _history(self) -> Iterator[str]:
        cells = [_Cell(n, field) for n, field in self._fields]
        same, early = [], []
        for p in cells:
            n, loop = p.number, p.loop("self")
            old_tag = f"tag_{n}(before, {p.of(f'before.{p.field.cluster}[p.id]').arguments})"
            same.append(f"all(tag_{n}(self, {p.arguments}) == {old_tag} {loop})")
            early.append(f"any({p.read(p.field.tag)} == 0 < {old_tag} and leads{n}[{p.identity}] >= 0 {loop})")
        yield f"def {HISTORY}(self, before: Protocol) -> None:"
        yield f"    if {' and '.join(same)}: return"
        for p in cells:  # once, because the native engine inlines every call
            key, key_type = "p.id", "Ref[Process]"
            if p.field.peers:
                key, key_type = f"({p.identity})", f"tuple[Ref[Process], Peer{p.number}]"
            entries = f"{key}: lead_{p.number}(before, {p.arguments}) {p.loop('before')}"
            yield f"    leads{p.number}: dict[{key_type}, Time] = {{{entries}}}"
        yield f"    self.{EARLY} = {' or '.join(early)}"
        for p, (m, other) in product(cells, self._fields):
            q = _Cell(m, other, "q", "l")
            leads = ", ".join(f"leads{i}[{p.identity}]" for i, _ in self._sources(p.field))
            code = f"margin_{p.number}_{m}(self, before, {p.arguments}, {q.arguments}, {leads})"
            loops = f"{p.loop('self')} {q.loop('self')} for code in ({code},) if code >= 0"
            yield f"    self.{self._timing.margins(p.field, other)} = {{({p.identity}, {q.identity}): code {loops}}}"
        if self._timing.is_exact:
            yield ZONE_UPDATE

    def _assumption(self) -> Iterator[str]:
        """Generate the assumption. It also states what every step ensures, which an induction would not know."""
        settled = []
        for n, field in self._fields:
            p = _Cell(n, field)
            timer, tag = p.read(field.name), p.read(field.tag)
            yield f"def is_settled_{n}({p.parameters}) -> bool:"
            yield f"    if p.{STARTED}: return False"
            if field.peers:
                yield f"    timer = {timer}"
                timer = "timer"
            yield f"    if {timer} is None: return {tag} <= 0 or is_down(p)"
            yield f"    return {tag} > 0 and {timer}.slot == {field.slot}"
            settled.append(f"all(is_settled_{n}({p.arguments}) {p.loop('self')})")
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
