"""Conversion between states, cells and packed words."""

from __future__ import annotations

import ctypes
import tempfile

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.codegen.dialect import Words, compile_module, interpret
from quorate.checker.codegen.dialect.intrinsics import wrap
from quorate.checker.codegen.layout import Packing

from ...examples import examples
from ...reference.family import Drawn, protocols
from ...reference.wide import Wide, wide_protocols
from ...support.generated_protocols import protocol_of
from .checks import assert_round_trip
from .samples import first_states, layout_and_states, layout_of, models

NAMES = sorted(models())


@examples(40)
@given(st.one_of(protocols(), wide_protocols()))
def test_generated_model_states_round_trip(drawn: Drawn | Wide) -> None:
    with tempfile.TemporaryDirectory() as folder:
        layout = layout_of(protocol_of(drawn, folder), slots=64)
        assert_round_trip(layout, first_states(layout.system, 60))


@examples(25)
@given(st.sampled_from(NAMES), st.data())
def test_packing_kernels_match_python_on_arbitrary_cells(name: str, data: st.DataObject) -> None:
    packing = Packing(layout_and_states(name)[0])
    cells = [data.draw(st.integers(lo, hi)) for lo, hi in packing.layout.cell_ranges()]
    words = packing.pack_cells(cells)
    assert packing.unpack_cells(words) == cells
    kernels = interpret(packing.text())
    found = Words([-7] * packing.words)
    kernels["pack"](Words(cells), found)
    assert found.cells == list(map(wrap, words))
    back = Words([-7] * len(cells))
    kernels["unpack"](found, back)
    assert back.cells == cells


COMPILED = [
    "raft.raft.Raft",
    "paxos.paxos.Paxos",
    "paxos.paxos_sets.PaxosSets",
    "toys.ToyPaxos",
    "raft-counts-each-vote",
]


@pytest.mark.parametrize("name", COMPILED)
def test_compiled_kernels_pack_and_unpack(name: str) -> None:
    layout, states = layout_and_states(name)
    packing = Packing(layout)
    machine = compile_module(packing.text(), {}, {}, ["pack", "unpack"])
    pack, unpack = machine.function("pack", 2), machine.function("unpack", 2)
    for state in states:
        cells, words = layout.flatten(state), list(map(wrap, packing.encode(state)))
        found_cells = (ctypes.c_int64 * (layout.cells + 1))(*[-7] * (layout.cells + 1))
        found_words = (ctypes.c_int64 * (packing.words + 1))(*[-7] * (packing.words + 1))
        unpack((ctypes.c_int64 * packing.words)(*words), found_cells)
        pack((ctypes.c_int64 * layout.cells)(*cells), found_words)
        assert (list(found_cells), list(found_words)) == ([*cells, -7], [*words, -7])
