"""A model's kernels for the search over tables of local transitions.

They work on unpacked cells, and depend on nothing that a search finds. `m` is scratch memory with the states before and
after a step, which have no network. The *shared state* is the protocol's fields and the faults.

- `local_move(m, me, move, code)` runs a step of one process, as `packed_steps` and `table_steps` describe.
- `may_crash(m, fault, me)` tests the condition of a fault in the state before.
- `shared_move(m, move)` runs an action of the protocol, or forms or heals a partition, in the state after.
- `after_step(m, kind)` runs the history methods and assumptions. It returns a status and, from bit `STEPS_AT`, the mask
  of the violated step invariants.
- `in_state(m, which, unseen)` returns a verdict. Properties read a list of envelope codes at the address `NETWORK`. The
  mask of the satisfied witnesses is left in the cell before it, and the number of a violated constraint before that.
- `rename_local`, `rename_shared`, `rename_code` and `sort_shared` apply symmetry.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import assert_never

from ... import ir
from ...core import Symmetry
from ...ir.callgraph import fields_read, walk_reachable
from ...ir.features import constant_invariants
from ...semantics import PropertyEvaluator
from ..interfaces.packed_steps import (
    AFTER_CRASH,
    AFTER_STUTTER,
    ERROR,
    ON_CONTROL,
    ON_MESSAGES,
    STATES_AT,
    STEPS_AT,
    UNSURE,
    WITHIN,
    TableCode,
)
from ..interfaces.table_steps import AFTER_DISK_FAULT
from ..layout.faults import ByzantineLayout, CrashLayout, PartitionLayout
from ..layout.network import SetLayout, SlotStore
from ..layout.state import StateLayout
from .errors import NotNative
from .kernel.cells import call, sub
from .kernel.context import Context
from .kernel.writer import Writer
from .local import local_kernels
from .properties import LoweredProperties, _predicate_kernel, collect_properties
from .queries import reserve_notes
from .status import CUT, DISABLED, DONE, FAILED, FALLBACK, TRUE
from .steps.actions import lower_assumptions, lower_fault_condition, lower_history, lower_protocol_action
from .steps.draws import require_listable
from .steps.network import outbox_kernels
from .symmetry.parts import part_kernels

_TOO_DEEP = "its branches are nested too deeply"


def lower_tables(
    layout: StateLayout, program: ir.Program, evaluator: PropertyEvaluator, symmetry: Symmetry
) -> TableCode:
    """Generate the kernels for a layout without a network, which this uses up. Raises: the model error `NotNative`."""
    context, asked = Context(program, layout.system, layout, compact=True), collect_properties(program, evaluator)
    try:
        notes = reserve_notes(context)
        lines = [*local_kernels(context, notes), *_shared_moves(context), *part_kernels(context, symmetry)]
        context.compact = False  # Unlike the moves above, the rest runs for every state.
        lines += [*_after_step(context, asked), *_may_crash(context)]
        sent = context.probes.samples
        network = sent + 2
        assert isinstance(layout.network, SetLayout)
        layout.network = replace(layout.network, posted=SlotStore(layout.envelopes, network, 0))
        lines += [*_in_state(context, asked, network), *outbox_kernels(context, sent)]
        lines += context.helper_lines
    except RecursionError:
        raise NotNative(_TOO_DEEP, program.place) from None
    if any(line.startswith("    " * 99) for line in lines):  # Python's parser limits indentation depth.
        raise NotNative(_TOO_DEEP, program.place)
    after_step = (*program.histories, *(declared.function for declared in (*program.assumptions, *asked.on_steps)))
    addresses = {"after": context.after, "outbox": context.outbox, "sent": sent, "network": network}
    addresses |= {"probes": context.probes.fresh, "first_probe": context.probes._masks, "probes_end": sent}
    return TableCode(
        "\n".join(lines) + "\n",
        context.tables,
        addresses | {"site": context.site, "notes": notes},
        tuple(context.bounds),
        tuple(p.name for p in asked.on_states),
        tuple(p.name for p in asked.on_steps),
        tuple(p.name for p in asked.witnesses),
        fields_read(program, *(program.functions[name] for name in after_step)),
        tuple(context.sites),
    )


def _shared_moves(context: Context) -> Iterator[str]:
    """Generate `shared_move`. The protocol's steps come first. For each partition, healing and its splits follow."""
    w, system, first = Writer(), context.system, 0
    for method, function in zip(system.shape.actions, context.program.actions, strict=True):
        require_listable(method, context.program.functions[function].place)
    for method, function in zip(system.shape.actions, context.program.actions, strict=True):
        reps = [context.reps.of(p.domain) for p in method.parameters]
        choices = [step.arguments for step in system.protocol_steps if step.name == method.name]
        rows = [[cell for rep, value in zip(reps, row, strict=True) for cell in rep.flatten(value)] for row in choices]
        if rows and system.takes(method.name):
            kernel = lower_protocol_action(context, f"own_{method.name}", function, reps)
            yield from kernel.lines
            arguments = [context.lookup(column, sub("move", first)) for column in zip(*rows, strict=True)]
            with w.nest(f"if move < {first + len(rows)}:"):
                w.emit(f"return {call(kernel.name, 'm', *arguments)}")
        first += len(rows)
    for fault, semantics in zip(context.layout.faults, system.fault_semantics, strict=True):
        if isinstance(fault, PartitionLayout):
            sides = [0, *(fault.flatten(change.kept)[1] for _, change in semantics.steps((1, frozenset())))]
            left, side = f"m[{context.after + fault.left}]", f"m[{context.after + fault.side}]"
            with w.nest(f"if move < {first + len(sides)}:"):
                with w.nest(f"if ({side} == 0) if move == {first} else ({side} != 0 or {left} == 0):"):
                    w.emit(f"return {DISABLED}")
                w.emit(f"{left} -= move != {first}")
                w.emit(f"{side} = {context.lookup(sides, sub('move', first))}")
                w.emit(f"return {DONE}")
            first += len(sides)
        elif not isinstance(fault, CrashLayout | ByzantineLayout):
            assert_never(fault)
    w.emit(f"return {DISABLED}")
    yield from w.text("def shared_move(m: Words, move: Word) -> Word:")


def _may_crash(context: Context) -> Iterator[str]:
    w = Writer()
    for number in range(len(context.layout.faults)):
        for cluster in filter(context.numbers.get, context.layout.clusters):
            if function := context.program.fault_condition(number, context.class_of(cluster)):
                kernel = lower_fault_condition(context, f"when{number}_{cluster}", function, cluster)
                yield from kernel.lines
                record = context.lookup(list(map(context.layout.base, range(len(context.system.refs)))), "me")
                with w.nest(f"if fault == {number} and {context.is_in(cluster, 'me')}:"):
                    w.emit(f"a = {call(kernel.name, 'm', record, 'me')}")
                    w.emit(f"return {DONE} if a == {TRUE} else ({DISABLED} if a == {DONE} else a)")
    w.emit(f"return {FALLBACK}")
    yield from w.text("def may_crash(m: Words, fault: Word, me: Word) -> Word:")


def _after_step(context: Context, asked: LoweredProperties) -> Iterator[str]:
    w = Writer()
    endings = [(lower_history(context), "1")] if context.program.histories else []
    if context.program.assumptions:  # They hold in the state before.
        endings.append((lower_assumptions(context), f"kind != {AFTER_STUTTER}"))
    for kernel, applies in endings:
        yield from kernel.lines
        w.emit(f"status = {kernel.name}(m) if {applies} else {DONE}")
        with w.nest(f"if status != {DONE}:"):
            w.emit("return status")
    w.emit("found = 0")
    for n, law in enumerate(asked.on_steps):
        yield from _predicate_kernel(context, f"law{n}", law.function, (0, context.after)).lines
        exempt = []
        if law.between_crashes:
            exempt = [AFTER_CRASH, AFTER_DISK_FAULT]
        elif law.name in asked.rules:
            exempt = [AFTER_DISK_FAULT]
        with w.nest(f"if {' and '.join(f'kind != {kind}' for kind in exempt) or 1}:"):
            _test(w, f"law{n}", str(FAILED), FALLBACK)
            w.emit(f"found |= (1 - a) << {STEPS_AT + n}")
    w.emit("return found")
    yield from w.text("def after_step(m: Words, kind: Word) -> Word:")


def _in_state(context: Context, asked: LoweredProperties, network: int) -> Iterator[str]:
    """Generate `in_state`. A predicate that overflows is reported by number: invariants, witnesses, then bounds."""
    w, others = Writer(), len(asked.on_states) + len(asked.witnesses)
    w.emit(f"m[{network - 1}] = 0")
    w.emit(f"found = {WITHIN}")
    for n, name in enumerate(context.program.constraints):
        yield from _predicate_kernel(context, f"constraint{n}", name, (0,)).lines
        bound = context.cut(context.system.shape.constraints[n]) - CUT
        with w.nest("if found:"):
            _test(w, f"constraint{n}", str(ERROR), UNSURE | others + bound << STATES_AT)
            w.emit(f"m[{network - 2}] = {bound}")
            w.emit(f"found = a * {WITHIN}")
    constant = constant_invariants(context.program)
    for n, invariant in enumerate(asked.on_states):
        yield from _predicate_kernel(context, f"invariant{n}", invariant.function, (0,)).lines
        # A rule about quorums reads no field, but loops over all subsets. Once it has held, it always does.
        is_constant = invariant.name in constant
        is_open = f" and m[{context.memo}] & {1 << n} == 0" if is_constant else ""
        with w.nest(f"if which & {_reads(context.program, invariant.function)}{is_open}:"):
            _test(w, f"invariant{n}", f"found | {ERROR}", UNSURE | n << STATES_AT)
            w.emit(f"found |= (1 - a) << {STATES_AT + n}")
            if is_constant:
                w.emit(f"m[{context.memo}] |= a << {n}")
    for n, function in enumerate(witness.witness or "" for witness in asked.witnesses):
        yield from _predicate_kernel(context, f"witness{n}", function, (0,)).lines
        with w.nest(f"if which & {_reads(context.program, function)} and unseen & {1 << n}:"):
            _test(w, f"witness{n}", f"found | {ERROR}", UNSURE | len(asked.on_states) + n << STATES_AT)
            w.emit(f"m[{network - 1}] |= a << {n}")
    w.emit("return found")
    yield from w.text("def in_state(m: Words, which: Word, unseen: Word) -> Word:")


def _test(w: Writer, predicate: str, failed: str, unsure: int) -> None:
    """Emit `a = predicate(m)`, and the early returns for an error and an overflow."""
    w.emit(f"a = {predicate}(m)")
    for status, result in ((FAILED, failed), (FALLBACK, unsure)):
        with w.nest(f"if a == {status}:"):
            w.emit(f"return {result}")


def _reads(program: ir.Program, function: str) -> int:
    nodes = walk_reachable(program, program.functions[function])
    return ON_MESSAGES if any(isinstance(node, ir.UnderWay | ir.Sent) for node in nodes) else ON_CONTROL
