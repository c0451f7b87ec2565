"""Lowering of expressions on processes, fields and the protocol."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from types import MappingProxyType

from .... import ir
from ....ir.quorums import countable
from ...layout.bitsets import BitSet, bit_cells, make_bit_set
from ...layout.faults import stopping_faults
from ...layout.reps import ArrayRep, PaddedArrayRep, Scalar
from ..changes import NETWORK
from ..errors import NotNative
from ..kernel.cells import (
    Cell,
    add,
    bit_and,
    bit_and_not,
    compare,
    eq,
    has_bit,
    load,
    logical_and,
    logical_or,
    maximum,
    multiply,
)
from ..kernel.context import Context
from ..kernel.frame import InlineFrame, LoweringRule
from ..kernel.values import (
    ConstValue,
    Flat,
    LazySequence,
    ProcessPointer,
    StatePointer,
    Value,
    make_bool,
    make_int,
    widen,
)
from ..operations.access import read_memory
from ..operations.bits import make_singleton
from ..operations.branches import merge_branches
from ..operations.coerce import materialise
from ..operations.loops import constant_sequence
from ..operations.messages import in_flight_messages, sent_messages
from ..operations.snapshot import snapshot
from ..status import FAILED
from .sequences import as_sequence, length


def _read_field(f: InlineFrame, e: ir.ReadField) -> Value:
    result = _read(f, e)
    return snapshot(f, result) if f.eager else result


def _read(f: InlineFrame, e: ir.ReadField) -> Value:
    owner = materialise(f, f.value(e.owner))
    if isinstance(owner.rep, StatePointer):
        f.kernel.read.add(("", e.name))
        return _field(f, "", e.name, add(owner.cell, f.context.layout.shared))
    assert isinstance(owner.rep, ProcessPointer)
    address, process = f.writer.let(owner.cells[0]), f.writer.let(owner.cells[1])
    clusters = owner.rep.clusters
    f.kernel.read |= {(cluster, e.name) for cluster in clusters}
    if len({f.context.layout.field(c, e.name) for c in clusters}) == 1:
        return _field(f, clusters[0], e.name, address)
    branches = [(f.context.is_in(c, process), partial(_field, f, c, e.name, address)) for c in clusters]
    result = merge_branches(f, [*branches[:-1], (1, branches[-1][1])])
    assert result is not None
    return result


def _field(f: InlineFrame, owner: str, name: str, record: Cell) -> Flat:
    offset, rep = f.context.layout.field(owner, name)
    changing = f.kernel.writes and owner == f.kernel.owner
    if isinstance(rep, PaddedArrayRep) and not changing:
        rep = ArrayRep(rep.item, rep.most - rep.spare)
    if changing and name in f.kernel.written:
        rep = widen(rep)
    return read_memory(f, rep, add(record, offset))


def process_pointer(
    context: Context, state: Cell, numbers: Sequence[int], clusters: tuple[str, ...], position: Cell
) -> Flat:
    """Build a pointer to the process at a given position in `numbers`."""
    bases = [context.layout.base(n) for n in numbers]
    address = add(state, context.lookup(bases, position))
    return Flat(ProcessPointer(clusters), (address, context.lookup(list(numbers), position)))


def _processes(f: InlineFrame, e: ir.Processes) -> Value:
    owner = materialise(f, f.value(e.owner))
    numbers = [n for cluster in e.clusters for n in f.context.numbers[cluster]]
    state = f.writer.let(owner.cell)
    return LazySequence(
        len(numbers),
        len(numbers),
        lambda i: process_pointer(f.context, state, numbers, e.clusters, f.writer.let(i)),
        True,
    )


def _process_at(f: InlineFrame, e: ir.ProcessAt) -> Value:
    seq, ref = as_sequence(f, f.value(e.processes)), materialise(f, f.value(e.ref)).cell
    assert isinstance(e.processes, ir.Processes)
    numbers = [n for cluster in e.processes.clusters for n in f.context.numbers[cluster]]
    positions = [numbers.index(n) if n in numbers else -1 for n in range(len(f.context.system.refs))]
    position = f.writer.let(f.context.lookup(positions, f.writer.let(ref)))
    f.writer.stop_unless(compare(0, "<=", position), FAILED)
    return seq.get(position)


def _identity(f: InlineFrame, e: ir.Identity) -> Value:
    owner = materialise(f, f.value(e.owner))
    assert isinstance(owner.rep, ProcessPointer)
    numbers = [n for cluster in owner.rep.clusters for n in f.context.numbers[cluster]]
    refs = f.context.system.refs
    return Flat(Scalar(min(numbers), max(numbers), "identity", refs), (owner.cells[1],))


def _locate(f: InlineFrame, e: ir.Expr) -> tuple[Cell, Cell]:
    """Build the address of a process's state and its number, for a query about faults."""
    owner, layout = materialise(f, f.value(e)), f.context.layout
    f.kernel.read.add(NETWORK)  # which includes the fault state
    process = f.writer.let(owner.cells[1])
    # The pointer leads back to the state that holds the process, which may be the one before or after a step.
    state = add(owner.cells[0], f.context.lookup([-layout.base(n) for n in range(len(f.context.system.refs))], process))
    return state, process


def _is_down(f: InlineFrame, e: ir.IsDown) -> Value:
    state, process = _locate(f, e.process)
    crashes = stopping_faults(f.context.layout.faults)
    bits = (has_bit(load("m", add(state, crash.down)), process) for crash in crashes)
    return make_bool(f.writer.let(logical_or(*bits)))


def _is_faulty(f: InlineFrame, e: ir.IsFaulty) -> Value:
    state, process = _locate(f, e.process)
    return make_bool(f.writer.let(has_bit(f.context.faulty(state), process)))


def _set_of(numbers: Sequence[int], rep: Scalar) -> Flat:
    lo, _ = rep.cell_ranges()[0]
    size = rep.size or 0
    return Flat(BitSet(rep), tuple(make_bit_set([n - lo for n in numbers], bit_cells(size))))


def _members(f: InlineFrame, e: ir.Members) -> Value:
    rep = f.context.reps.of_type(e.type)
    assert isinstance(rep, BitSet)
    assert isinstance(rep.item, Scalar)
    assert isinstance(e.type, ir.SetT)
    item = e.type.item
    assert isinstance(item, ir.RefT)
    refs = f.context.system.shape.members(item.cls)
    return _set_of([f.context.system.number(ref) for ref in refs], rep.item)


def _peers(f: InlineFrame, e: ir.Peers) -> Value:
    owner = materialise(f, f.value(e.owner))
    assert isinstance(owner.rep, ProcessPointer)
    process = f.writer.let(owner.cells[1])
    branches = [(f.context.is_in(c, process), partial(_others, f, c, process)) for c in owner.rep.clusters]
    result = merge_branches(f, [*branches[:-1], (1, branches[-1][1])])
    assert result is not None
    return result


def _others(f: InlineFrame, cluster: str, process: Cell) -> Value:
    """Build the set of a cluster's processes, excluding one."""
    numbers = f.context.numbers[cluster]
    rep = Scalar(min(numbers), max(numbers), "identity", f.context.system.refs)
    all_processes = _set_of(numbers, rep)
    me = make_singleton(f.writer, add(process, -min(numbers)), all_processes.rep.cells)
    return Flat(all_processes.rep, tuple(map(bit_and_not, all_processes.cells, me, strict=False)))


def _majority(f: InlineFrame, e: ir.Majority) -> Value:
    owner, members = materialise(f, f.value(e.owner)), f.value(e.members)
    assert isinstance(owner.rep, ProcessPointer)
    process = f.writer.let(owner.cells[1])
    if isinstance(members, ConstValue) and not members.value:
        return make_bool(0)
    members, anyone = materialise(f, members), countable(f.context.program)
    counted: dict[str, Cell] = {}
    for cluster in f.context.numbers:
        if cluster in anyone or cluster in owner.rep.clusters:
            is_allowed = 1 if cluster in anyone or len(owner.rep.clusters) == 1 else f.context.is_in(cluster, process)
            counted[cluster] = f.writer.let(logical_and(is_allowed, _all_in_cluster(f, members, cluster)))
    f.writer.stop_unless(logical_or(*counted.values()), FAILED)
    votes = f.writer.let(multiply(length(f, members), 2))
    majorities = (logical_and(test, compare(len(f.context.numbers[c]), "<", votes)) for c, test in counted.items())
    return make_bool(logical_or(*majorities))


def _all_in_cluster(f: InlineFrame, members: Flat, cluster: str) -> Cell:
    """Build a test that every process in a set belongs to `cluster`."""
    rep = members.rep
    assert isinstance(rep, BitSet)
    assert isinstance(rep.item, Scalar)
    own = set(f.context.numbers[cluster])
    foreign = [n for n in range(rep.item.size or 0) if rep.item.from_index(n)[0] not in own]
    masks = make_bit_set(foreign, rep.cells)
    return logical_and(*(eq(bit_and(cell, mask), 0) for cell, mask in zip(members.cells, masks, strict=True)))


def _parameter(f: InlineFrame, e: ir.Parameter) -> Value:
    if e.owner is not None:
        f.value(e.owner)
    value = f.context.parameters[e.name]
    if e.name in f.context.spans:
        return make_int(f.context.limit(e.name, value), *f.context.spans[e.name])
    if isinstance(value, int) and not isinstance(e.type, ir.EnumT):
        return make_int(int(value)) if not isinstance(value, bool) else make_bool(int(value))
    return ConstValue(value, e.type)


MAX_DOMAIN_SIZE = 2**16
"""Maximum size of an iterated domain, whose values are emitted as a constant table."""


def _domain(f: InlineFrame, e: ir.Domain) -> Value:
    (item,) = ir.parts(e.type)
    rep = f.context.reps.of_type(item)
    if rep is None or rep.size is None or rep.size > MAX_DOMAIN_SIZE:
        raise NotNative(f"a domain has more than {MAX_DOMAIN_SIZE:,} values", e.place)
    whole = constant_sequence(f, rep, f.context.reps.values(item))
    if not isinstance(item, ir.Int) or not rep.size:
        return whole
    lo, hi = rep.cell_ranges()[0]
    return replace(whole, length=maximum(0, add(f.context.limit(item.hi, hi), 1 - lo)))


def _sent(f: InlineFrame, e: ir.Sent) -> Value:
    item = ir.item_of(e.type)
    assert isinstance(item, ir.SentT)
    owner = materialise(f, f.value(e.owner))
    f.kernel.read.add(NETWORK)
    return sent_messages(f, owner.cell, item)


def _under_way(f: InlineFrame, e: ir.UnderWay) -> Value:
    item = ir.item_of(e.type)
    assert isinstance(item, ir.SentT)
    owner = materialise(f, f.value(e.owner))
    f.kernel.read.add(NETWORK)
    return in_flight_messages(f, owner.cell, item, e.skip if isinstance(e, ir.UnderWayAfter) else 0)


EXPRESSIONS: MappingProxyType[type[ir.Expr], LoweringRule] = MappingProxyType(
    {
        ir.ReadField: _read_field,
        ir.Processes: _processes,
        ir.ProcessAt: _process_at,
        ir.Identity: _identity,
        ir.IsDown: _is_down,
        ir.IsFaulty: _is_faulty,
        ir.Members: _members,
        ir.Peers: _peers,
        ir.Majority: _majority,
        ir.Parameter: _parameter,
        ir.Domain: _domain,
        ir.Sent: _sent,
        ir.UnderWay: _under_way,
        ir.UnderWayAfter: _under_way,
    }
)
