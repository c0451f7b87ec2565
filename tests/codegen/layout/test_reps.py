"""Conversion between values, cells and indices."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given

from quorate.checker.codegen.layout import BitSet, MapRep, NoLayout, Rep, Scalar, rep_for_domain
from quorate.checker.codegen.layout.bitsets import iter_set_bits, make_bit_set
from quorate.checker.codegen.layout.reps import DEFAULT_INT_LIMIT, pad_sequences
from quorate.checker.semantics import domains as d

from .values import LEAVES, REFS, SCATTERED, Colour, Pair, Shade, two_values

NUMBERS = d.IntDomain(0, 2, None)
EVERYTHING: tuple[d.Domain, ...] = (
    *LEAVES,
    *(d.OptionalDomain(leaf) for leaf in LEAVES if leaf != d.NoneDomain()),
    *map(d.SetDomain, LEAVES),
    *(d.SequenceDomain(leaf, 2, None) for leaf in LEAVES),
    d.TupleDomain((NUMBERS, d.BoolDomain())),
    d.RecordDomain(Pair, (NUMBERS, d.OptionalDomain(d.BoolDomain()))),
    d.MapDomain(d.IdentityDomain(SCATTERED), NUMBERS),
    d.MapDomain(d.SymbolDomain(Shade, 3), d.SymbolDomain(Shade, 3)),
    d.MapDomain(d.IdentityDomain(REFS[2:]), d.OptionalDomain(d.IdentityDomain(SCATTERED))),
    d.MapDomain(d.SetDomain(d.BoolDomain()), NUMBERS),
    d.SetDomain(d.SetDomain(NUMBERS)),
    d.SequenceDomain(d.SequenceDomain(d.BoolDomain(), 2, None), 2, None),
)


def parts(domain: d.Domain) -> list[d.Domain]:
    """Return a domain and all nested domains."""
    return [domain, *(inner for part in domain.parts for inner in parts(part))]


@pytest.mark.parametrize("domain", EVERYTHING, ids=str)
def test_indices_are_unique_and_follow_domain_order(domain: d.Domain) -> None:
    rep = rep_for_domain(domain, REFS)
    everything = list(domain.values())
    cells = [rep.flatten(value) for value in everything]
    places = [rep.index(each) for each in cells]
    assert len(set(places)) == len(everything)
    if len(everything) == rep.size:
        assert sorted(places) == list(range(len(everything)))
    if not any(isinstance(part, d.SetDomain) for part in parts(domain)):
        assert cells == sorted(cells)
        assert places == sorted(places)


@pytest.mark.parametrize("domain", EVERYTHING, ids=str)
def test_size_is_exact_unless_process_numbers_have_gaps(domain: d.Domain) -> None:
    counted, size = len(list(domain.values())), rep_for_domain(domain, REFS).size
    assert size is not None
    members = domain.item if isinstance(domain, d.MapDomain) else domain
    assert size > counted if d.IdentityDomain(SCATTERED) in parts(members) else size == counted


@given(two_values())
def test_flatten_round_trips_and_is_injective(drawn: tuple[d.Domain, Any, Any]) -> None:
    domain, one, other = drawn
    rep = rep_for_domain(domain, REFS)
    cells, others = rep.flatten(one), rep.flatten(other)
    assert len(cells) == rep.cells == len(rep.cell_ranges())
    assert all(lo <= cell <= hi for cell, (lo, hi) in zip(cells, rep.cell_ranges(), strict=True))
    back = rep.unflatten(cells)
    assert (back, type(back)) == (one, type(one))
    assert (one == other) == (cells == others)


@given(two_values())
def test_index_round_trips_and_preserves_cell_order(drawn: tuple[d.Domain, Any, Any]) -> None:
    domain, one, other = drawn
    rep = rep_for_domain(domain, REFS)
    if rep.size is not None:
        cells, others = rep.flatten(one), rep.flatten(other)
        place = rep.index(cells)
        assert 0 <= place < rep.size
        assert rep.from_index(place) == cells
        assert (place < rep.index(others)) == (cells < others)


@given(two_values())
def test_spare_slot_preserves_values_and_takes_no_bits(drawn: tuple[d.Domain, Any, Any]) -> None:
    domain, one, other = drawn
    rep = rep_for_domain(domain, REFS)
    wide = pad_sequences(rep)
    cells, others = wide.flatten(one), wide.flatten(other)
    assert len(cells) == wide.cells >= rep.cells
    assert wide.unflatten(cells) == one
    assert (cells < others) == (rep.flatten(one) < rep.flatten(other))
    assert all(lo <= cell <= hi for cell, (lo, hi) in zip(cells, wide.cell_ranges(), strict=True))
    room = [sum((hi - lo).bit_length() for lo, hi in each.cell_ranges()) for each in (rep, wide)]
    assert room[0] == room[1]


def test_padded_sequence_has_one_spare_slot() -> None:
    full = rep_for_domain(d.TupleDomain((d.SequenceDomain(NUMBERS, 2, "n"), NUMBERS)), REFS)
    assert full.flatten(((1, 2), 1)) == [2, 1, 2, 1]
    assert pad_sequences(full).flatten(((1, 2), 1)) == [2, 1, 2, 0, 1]


def test_multi_cell_set_index_round_trips() -> None:
    rep = rep_for_domain(d.SetDomain(d.IntDomain(0, 99, None)), REFS)
    assert (rep.cells, rep.size) == (2, 2**100)
    cells = rep.flatten(frozenset((0, 62, 63, 99)))
    assert cells == [1 | 1 << 62, 1 | 1 << 36]
    assert rep.index(cells) == cells[0] << 37 | cells[1]
    assert rep.from_index(rep.index(cells)) == cells


def test_unflatten_distinguishes_bool_int_and_enum() -> None:
    found = [rep_for_domain(domain, REFS).unflatten([1]) for domain in (d.BoolDomain(), NUMBERS, d.EnumDomain(Colour))]
    assert list(map(repr, found)) == ["True", "1", "<Colour.GREEN: 1>"]


def test_reference_ranges_use_system_wide_process_numbers() -> None:
    assert rep_for_domain(d.IdentityDomain(REFS[2:]), REFS) == Scalar(2, 4, "identity", REFS)
    assert rep_for_domain(d.IdentityDomain(SCATTERED), REFS) == Scalar(0, 4, "identity", REFS)
    assert rep_for_domain(d.IdentityDomain(()), REFS).size == 0


def test_the_keys_of_a_map_are_in_the_order_of_their_domain() -> None:
    table, scattered = (
        rep_for_domain(d.MapDomain(keys, NUMBERS), REFS) for keys in (d.SetDomain(NUMBERS), d.IdentityDomain(SCATTERED))
    )
    assert isinstance(table, MapRep)
    assert isinstance(scattered, MapRep)
    assert table.order == (0, 1, 2, 4, 3, 5, 6, 7)
    assert scattered.places == {1: 0, 2: 1, 4: 2}


@pytest.mark.parametrize("bits", [[], [0], [62], [63], [0, 62, 63, 125, 126]])
def test_a_set_has_63_bits_in_a_cell(bits: list[int]) -> None:
    cells = make_bit_set(bits, 3)
    assert list(iter_set_bits(cells)) == bits
    assert cells == [sum(1 << b - at for b in bits if at <= b < at + 63) for at in (0, 63, 126)]


def test_domain_too_large_to_enumerate_is_rejected() -> None:
    with pytest.raises(NoLayout, match="--engine reference"):
        rep_for_domain(d.MapDomain(d.IntDomain(0, 4096, None), d.BoolDomain()), REFS)


def test_a_set_of_large_sets_has_cells() -> None:
    rep = rep_for_domain(d.SetDomain(d.SetDomain(d.IntDomain(0, 4096, None))), REFS)
    value = frozenset({frozenset(), frozenset({0, 4096})})
    assert rep.unflatten(rep.flatten(value)) == value


def test_unbounded_int_has_a_cell_but_no_index() -> None:
    rep: Rep = Scalar(None, None)
    assert (rep.cells, rep.size, rep.cell_ranges()) == (1, None, [(-DEFAULT_INT_LIMIT, DEFAULT_INT_LIMIT)])
    with pytest.raises(OverflowError, match="Scalar"):
        _ = BitSet(rep).cells
