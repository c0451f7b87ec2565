"""Assertions that hold for the layout of every model."""

from __future__ import annotations

from quorate.checker import ir
from quorate.checker.codegen.dialect import Words, interpret
from quorate.checker.codegen.dialect.intrinsics import wrap
from quorate.checker.codegen.layout import Packing, RepCache, StateLayout
from quorate.checker.codegen.layout.reps import pad_sequences
from quorate.checker.ir.instance import Instance
from quorate.checker.ir.walk import walk
from quorate.checker.semantics import State
from quorate.models.language import Protocol

from ...programs import compile_once
from ..lower.symmetric import Canon, assert_representatives_match
from .samples import first_states


def check_layout(protocol: Protocol) -> None:
    """Check the representations, the packing and the canonical form on the first states of a search."""
    canon, program = Canon(protocol), compile_once(protocol)
    layout, states = canon.layout, first_states(canon.system, 300)
    assert_expressions_have_representations(Instance(program, protocol.parameters))
    assert_types_and_domains_agree(layout, program)
    assert_cells_do_not_overlap(canon.packing)
    assert_round_trip(layout, states)
    assert_components_are_at_their_offsets(layout, states[-1])
    assert_kernels_pack_and_unpack(layout, states)
    assert_representatives_match(canon, states)


def assert_expressions_have_representations(instance: Instance) -> None:
    reps = RepCache(instance)
    kept = [reps.of_type(node.type) for node in walk(*instance.program.functions.values()) if isinstance(node, ir.Expr)]
    assert sum(rep is not None and len(rep.cell_ranges()) == rep.cells for rep in kept) > len(kept) / 2


def assert_types_and_domains_agree(layout: StateLayout, program: ir.Program) -> None:
    owners = [("", program.shared)]
    classes = {p.type.classes[0]: p.fields for p in program.processes}
    owners += [(cluster, classes[cls]) for cluster, cls in layout.system.shape.classes.items()]
    for owner, fields in owners:
        for field in fields:
            found = layout.reps.of_type(field.type)
            assert found
            assert pad_sequences(found) == layout.field(owner, field.name)[1]


def assert_cells_do_not_overlap(packing: Packing) -> None:
    taken = [(p.word, bit) for p in packing.places for bit in range(p.shift, p.shift + p.bits)]
    assert len(set(taken)) == len(taken) == packing.bits
    assert all(0 <= word < packing.words and 0 <= bit < 64 for word, bit in taken)
    assert len(packing.places) == packing.layout.cells


def assert_round_trip(layout: StateLayout, states: list[State]) -> None:
    """Assert that states round-trip through cells and words, and that both encodings are injective."""
    packing = Packing(layout)
    ranges = layout.cell_ranges()
    assert len(ranges) == layout.cells
    seen = set()
    for state in states:
        cells, words = layout.flatten(state), packing.encode(state)
        assert all(lo <= cell <= hi for cell, (lo, hi) in zip(cells, ranges, strict=True))
        assert layout.unflatten(cells) == state
        assert packing.decode(words) == packing.decode(list(map(wrap, words))) == state
        assert all(0 <= word < 1 << 64 for word in words)
        seen.add((tuple(cells), tuple(words)))
    assert len({cells for cells, _ in seen}) == len({words for _, words in seen}) == len(states)


def assert_components_are_at_their_offsets(layout: StateLayout, state: State) -> None:
    cells = layout.flatten(state)
    for number, ref in enumerate(layout.system.refs):
        first, count = layout.clusters[ref.cluster]
        assert first <= number < first + count
        assert layout.base(number) == layout.base(first) + (number - first) * layout.stride(ref.cluster)
        for field, value in zip(layout.system.shape.shapes[ref.cluster].fields, state.processes[number], strict=True):
            offset, rep = layout.field(ref.cluster, field.name)
            at = layout.base(number) + offset
            assert rep.unflatten(cells[at : at + rep.cells]) == value
    for field, value in zip(layout.system.shape.fields, state.shared, strict=True):
        offset, rep = layout.field("", field.name)
        at = layout.shared + offset
        assert rep.unflatten(cells[at : at + rep.cells]) == value
    network = layout.network
    assert network.base == layout.shared + layout.record_cells[""]
    assert network.unflatten(cells[network.base : network.base + network.cells]) == state.network


def assert_kernels_pack_and_unpack(layout: StateLayout, states: list[State]) -> None:
    packing = Packing(layout)
    kernels = interpret(packing.text())
    for state in states[::5]:
        cells, words = layout.flatten(state), list(map(wrap, packing.encode(state)))
        found = Words([-7] * (layout.cells + 1)), Words([-7] * (packing.words + 1))
        assert kernels["unpack"](Words(list(words)), found[0]) == kernels["pack"](Words(list(cells)), found[1]) == 0
        assert (found[0].cells, found[1].cells) == ([*cells, -7], [*words, -7])
