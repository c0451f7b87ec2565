"""Kernels that evaluate constraints, invariants, step invariants and non-vacuity witnesses.

A costly property is skipped if it held in the previously evaluated state and none of the fields that it reads differ.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set
from contextlib import suppress
from dataclasses import dataclass

from ... import ir
from ...ir.actors import find_actors
from ...semantics import PropertyEvaluator
from ..interfaces.packed_steps import (
    ERROR,
    MAX_INVARIANTS,
    MAX_STEP_INVARIANTS,
    MAX_WITNESSES,
    SITE_AT,
    STATES_AT,
    UNSURE,
    WITHIN,
)
from ..layout.faults import CrashLayout
from ..layout.pack import Packing
from .changes import NETWORK, change_kernel, field_cells
from .errors import NotNative
from .kernel.context import Context
from .kernel.values import Flat, StatePointer, Value, bool_cell
from .methods.kernels import lower_function, new_kernel, render_kernel
from .payload_filter import fill_filter
from .status import CUT, DISK_FAULT, DONE, FAILED, FALLBACK, TRUE

MAX_UNROLLED_CHARACTERS = 500
"""Length of source up to which a property's loops are unrolled. Longer ones would dominate the time to compile."""

MIN_COPIED_CELLS = 64
"""The size of a state from which a copy of its cells is faster than unpacking it twice."""

MIN_MEMO_CHARACTERS = 500
"""Length of source from which a property costs more than testing whether it can be skipped."""


@dataclass(frozen=True)
class LoweredProperties:
    """The properties checked in a run, in the property evaluator's order."""

    on_states: tuple[ir.Property, ...]
    on_steps: tuple[ir.Property, ...]
    witnesses: tuple[ir.Property, ...]
    rules: frozenset[str] = frozenset()
    """The names of the design rules, which do not apply to the step of a disk fault."""


def collect_properties(program: ir.Program, evaluator: PropertyEvaluator) -> LoweredProperties:
    """Look up the selected properties in the IR. Raise `NotNative` if there are too many for one run."""
    wanted = [p.name for p in evaluator.properties]
    invariants = {p.name: p for p in (*program.invariants, *program.lemmas)}
    on_steps = {p.name: p for p in program.step_invariants}
    chosen = [*(invariants.get(n) or on_steps[n] for n in wanted)]
    result = LoweredProperties(
        tuple(p for p in chosen if p.name in invariants),
        tuple(p for p in chosen if p.name in on_steps and p.name not in invariants),
        tuple(p for p in chosen if p.witness),
        frozenset(p.name for p in evaluator.properties if p.is_rule),
    )
    _check_count("invariants", result.on_states, MAX_INVARIANTS)
    _check_count("step invariants", result.on_steps, MAX_STEP_INVARIANTS)
    _check_count("invariants with a witness", result.witnesses, MAX_WITNESSES)
    return result


def _check_count(kind: str, asked: Sequence[ir.Property], most: int) -> None:
    if len(asked) > most:
        what = f"there are {len(asked)} {kind}, but the native engine checks at most {most} per run"
        raise NotNative(what, asked[most].place)


@dataclass(frozen=True)
class _Predicate:
    """A kernel's source, and the cells that it reads if it is worth skipping."""

    lines: list[str]
    cells: tuple[int, ...] | None


def property_kernels(context: Context, packing: Packing, result: LoweredProperties) -> Iterator[str]:
    """Generate one kernel per property, and `state_verdict`, `outside`, `witness`, `ready` and `on_step`."""
    assert packing.words <= context.layout.cells + 1, "the memo has no room for a state"
    for n, name in enumerate(context.program.constraints):
        yield from _predicate_kernel(context, f"constraint{n}", name, (0,)).lines
    invariants = [_predicate_kernel(context, f"invariant{n}", p.function, (0,)) for n, p in enumerate(result.on_states)]
    both = (0, context.after)
    laws = [_predicate_kernel(context, f"law{n}", p.function, both) for n, p in enumerate(result.on_steps)]
    for name, predicates in (("stale_invariants", invariants), ("stale_laws", laws)):
        yield from (line for predicate in predicates for line in predicate.lines)
        groups = [(n, predicate.cells) for n, predicate in enumerate(predicates) if predicate.cells is not None]
        if groups:
            yield from change_kernel(context, packing, name, groups)
    if context.compact:
        declared = zip((*result.on_states, *result.on_steps), (*invariants, *laws), strict=True)
        read = [(0, predicate.cells or ()) for p, predicate in declared if p.name not in result.rules]
        messages = [NETWORK, *(("", name) for name in find_actors(context.program).mailboxes)]
        yield from change_kernel(context, packing, "is_visible", [*read, (0, field_cells(context.layout, messages))])
    for n, p in enumerate(result.witnesses):
        yield from _predicate_kernel(context, f"witness{n}", p.witness or "", (0,)).lines
    bounds = [context.cut(name) - CUT for name in context.system.shape.constraints]
    on_states, on_steps = context.memo, context.memo + 1 + packing.words
    site = f"m[{context.site}] << {SITE_AT}"
    recall = _recall(invariants, "stale_invariants", on_states, packing.words)
    yield from _state_verdict(invariants, len(invariants) + len(result.witnesses), bounds, recall, on_states, site)
    yield from _outside(bounds)
    yield from _witness(len(result.on_states), len(result.witnesses), site)
    yield from _ready(context, _recall(laws, "stale_laws", on_steps, packing.words))
    yield from _on_step(result.on_steps, laws, on_steps, result.rules if disk_faults(context) else frozenset())


def disk_faults(context: Context) -> list[CrashLayout]:
    """Return the faults that can lose or restore a disk."""
    return [
        fault for fault in context.layout.faults if isinstance(fault, CrashLayout) and fault.loses_disk and fault.times
    ]


def _predicate_kernel(context: Context, name: str, function: str, addresses: Sequence[int]) -> _Predicate:
    """Generate a kernel that evaluates a predicate on the states at the given addresses."""
    with suppress(NotNative):  # some expressions need the constants of an unrolled loop
        rolled = _lower_predicate(context, name, function, addresses, compact=True)
        if context.compact or sum(map(len, rolled.lines)) > MAX_UNROLLED_CHARACTERS:
            return rolled
    return _lower_predicate(context, name, function, addresses, compact=False)


def _lower_predicate(
    context: Context, name: str, function: str, addresses: Sequence[int], *, compact: bool
) -> _Predicate:
    kernel = new_kernel(context, writes=False)
    kernel.compact = compact
    declared = context.program.functions[function]
    states: list[Value] = [Flat(StatePointer(), (state,)) for state in addresses]
    owner = states.pop(0) if isinstance(declared.owner, ir.ProtocolT) else None
    value = lower_function(kernel, function, owner, states[: len(declared.parameters)])
    assert value is not None
    kernel.writer.emit(f"return {TRUE} if {bool_cell(value)} else {DONE}")
    lines = render_kernel(kernel, name, ())
    is_costly = context.compact or sum(map(len, lines)) >= MIN_MEMO_CHARACTERS
    return _Predicate(lines, tuple(field_cells(context.layout, kernel.read)) if is_costly else None)


def _recall(predicates: Sequence[_Predicate], stale: str, memo: int, words: int) -> list[str]:
    """Generate code that moves the record at `memo` to state `s`, forgetting the properties that this may affect."""
    if all(predicate.cells is None for predicate in predicates):
        return []
    return [f"    m[{memo}] &= ~{stale}(s, at(m, {memo + 1}))", f"    copy(at(m, {memo + 1}), s, {words})"]


def _ready(context: Context, recall: Sequence[str]) -> Iterator[str]:
    """Generate `ready(s, m)`, which prepares scratch memory for the steps from `s`, and `recall_laws`."""
    yield from ("def recall_laws(s: Words, m: Words) -> Word:", *recall, "    return 0", "", "")
    yield "def ready(s: Words, m: Words) -> Word:"
    yield "    unpack(s, m)"
    if context.compact or context.layout.cells >= MIN_COPIED_CELLS:
        yield f"    copy(at(m, {context.after}), m, {context.layout.cells})"
    else:  # A copy would issue wide loads right after narrow stores, defeating store forwarding.
        yield f"    unpack(s, at(m, {context.after}))"
    yield from fill_filter(context)
    yield f"    m[{context.outbox}] = 0"
    yield f"    m[{context.probes.spot}] = 0"
    yield from ("    return recall_laws(s, m)", "", "")


def _state_verdict(
    invariants: Sequence[_Predicate], others: int, bounds: Sequence[int], recall: Sequence[str], memo: int, site: str
) -> Iterator[str]:
    """Generate `state_verdict(s, m)`, which reports the violated invariants and whether the constraints hold.

    A predicate that overflows is reported by number: invariants come first, then witnesses, then bounds.
    """
    yield "def state_verdict(s: Words, m: Words) -> Word:"
    yield from recall
    if not bounds and recall and all(predicate.cells is not None for predicate in invariants):
        yield f"    if m[{memo}] == {(1 << len(invariants)) - 1}:"
        yield f"        return {WITHIN}"
    yield "    unpack(s, m)"
    yield f"    inside = {WITHIN}"
    yield "    found = 0"
    for n, invariant in enumerate(invariants):
        lines = [f"    a = invariant{n}(m)", *_error_returns(n, site), "    if a == 0:"]
        lines.append(f"        found |= {1 << STATES_AT + n}")
        if invariant.cells is not None:
            lines.append(f"    m[{memo}] |= a << {n}")
            lines = [f"    if m[{memo}] & {1 << n} == 0:", *(f"    {line}" for line in lines)]
        yield from lines
    for n, bound in enumerate(bounds):
        yield "    if inside != 0:"
        yield f"        a = constraint{n}(m)"
        yield from (f"    {line}" for line in _error_returns(others + bound, site))
        yield f"        inside = {WITHIN} if a == {TRUE} else 0"
    yield "    return found | inside"
    yield ""
    yield ""


def _error_returns(number: int, site: str) -> Iterator[str]:
    """Generate the early returns for a predicate that fails or overflows."""
    yield f"    if a == {FAILED}:"
    yield f"        return found | {ERROR}"
    yield f"    if a == {FALLBACK}:"
    yield f"        return {UNSURE | number << STATES_AT} | {site}"


def _outside(bounds: Sequence[int]) -> Iterator[str]:
    """Generate `outside(s, m)`, which returns the bound number of the first violated constraint."""
    yield "def outside(s: Words, m: Words) -> Word:"
    yield "    unpack(s, m)"
    for n, bound in enumerate(bounds):
        yield f"    if constraint{n}(m) == 0:"
        yield f"        return {bound}"
    yield "    return 0"
    yield ""
    yield ""


def _witness(invariants: int, count: int, site: str) -> Iterator[str]:
    """Generate `witness(s, m, unseen)`, which returns a mask of the unseen witnesses that a state satisfies.

    In overflow reports, witnesses are numbered after the invariants.
    """
    yield "def witness(s: Words, m: Words, unseen: Word) -> Word:"
    yield "    unpack(s, m)"
    yield "    seen = 0"
    for n in range(count):
        yield f"    if unseen & {1 << n}:"
        yield f"        a = witness{n}(m)"
        yield f"        if a == {FAILED}:"
        yield "            return -1"
        yield f"        if a == {FALLBACK}:"
        yield f"            return -({UNSURE | invariants + n << STATES_AT} | {site})"
        yield f"        seen |= a * {1 << n}"
    yield "    return seen"
    yield ""
    yield ""


def _on_step(declared: Sequence[ir.Property], laws: Sequence[_Predicate], memo: int, rules: Set[str]) -> Iterator[str]:
    """Generate `on_step(s, o, m, crash)`: a mask of violated step invariants, -1 on error or -2 for fallback.

    The step leads from `s` to `o`. The mask at `memo` has the laws that hold for a step from `s` that changes nothing
    they read. `crash` is 0, `CRASH` or `DISK_FAULT`, and the latter is exempt from the `rules`.
    """
    yield "def on_step(s: Words, o: Words, m: Words, crash: Word) -> Word:"
    yield "    found = 0"
    if any(law.cells is not None for law in laws):
        yield "    same = ~stale_laws(s, o)"
        yield f"    known = m[{memo}] & same"
    for n, (invariant, law) in enumerate(zip(declared, laws, strict=True)):
        tests = []
        if invariant.between_crashes:
            tests.append("not crash")
        elif invariant.name in rules:
            tests.append(f"crash != {DISK_FAULT}")
        if law.cells is not None:
            tests.append(f"known & {1 << n} == 0")
        yield f"    if {' and '.join(tests) or 1}:"
        yield f"        a = law{n}(m)"
        yield f"        if a == {FAILED}:"
        yield "            return -1"
        yield f"        if a == {FALLBACK}:"
        yield "            return -2"
        yield "        if a == 0:"
        yield f"            found |= {1 << n}"
        if law.cells is not None:
            yield f"        m[{memo}] |= a << {n} & same"
    yield "    return found"
    yield ""
    yield ""
