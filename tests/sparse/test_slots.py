"""The encoding of a sparse collection, compared with the order and the equality of the reference engine."""

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.codegen.layout import SlotOverflow, SlotRep
from quorate.checker.codegen.layout.bitsets import BitSet
from quorate.checker.codegen.layout.domains import rep_for_domain
from quorate.checker.codegen.layout.room import ALL_DENSE, Room, more_slots, slots_for
from quorate.checker.semantics import System
from quorate.checker.semantics import domains as d
from quorate.models.language import Map

from ..codegen.lower.harness import random_domain_value
from .models import Mailbox

MAIL = System(Mailbox()).shape.fields[0].domain
MESSAGES = d.SetDomain(MAIL.index)


def roomy_rep(domain, slots=16):
    room = Room({})
    rep_for_domain(domain, (), room)
    return rep_for_domain(domain, (), Room(dict.fromkeys(room.slots_in_use, slots)))


def draw_message(domain, random):
    if isinstance(domain, d.UnionDomain):
        domain = random.choice(domain.items)
    return random_domain_value(domain, random)


def draw_collection(domain, seed):
    # Few distinct members, so that two collections often begin alike.
    random = Random(seed)
    members = [draw_message(MAIL.index, Random(random.randrange(8))) for _ in range(random.randrange(6))]
    if domain is MESSAGES:
        return frozenset(members)
    return MAIL.store({member: random.randrange(2) for member in members})


@pytest.mark.parametrize("domain", [MESSAGES, MAIL], ids=["set", "dict"])
@given(first=st.integers(0, 999), second=st.integers(0, 999))
def test_cells_have_the_order_of_the_values(domain, first, second):
    rep = roomy_rep(domain)
    assert rep.code.words > 1
    one, other = draw_collection(domain, first), draw_collection(domain, second)
    ours, theirs = ([rep.flatten(value)[cell] for cell in rep.comparison_order()] for value in (one, other))
    assert rep.unflatten(rep.flatten(one)) == one
    assert (ours == theirs, ours < theirs) == (one == other, domain.code(one) < domain.code(other))


def test_an_overflow_says_how_many_slots_it_takes():
    rep = roomy_rep(d.SetDomain(d.IntDomain(0, 10**6, None)), slots=4)
    with pytest.raises(SlotOverflow) as caught:
        rep.flatten(frozenset(range(11)))
    overflow = caught.value
    assert more_slots({}, overflow.need, overflow.slots, overflow.count) == {rep.need: 12}


def test_slots_come_in_few_sizes():
    assert [slots_for(count) for count in (0, 4, 5, 7, 9, 13, 17, 25)] == [4, 4, 6, 8, 12, 16, 24, 32]


@pytest.mark.parametrize(
    ("values", "slots", "kind"), [(512, 4, BitSet), (513, 4, SlotRep), (513, 24, BitSet), (5000, 256, SlotRep)]
)
def test_a_set_keeps_its_bits_if_they_are_few(values, slots, kind):
    assert type(roomy_rep(d.SetDomain(d.IntDomain(1, values, None)), slots)) is kind


def test_earlier_checkpoints_can_ask_for_bits():
    assert type(rep_for_domain(d.SetDomain(d.IntDomain(1, 600, None)), (), Room({ALL_DENSE: 1}))) is BitSet


def test_a_stored_dict_equals_the_total_map_of_earlier_releases():
    stored, total = (
        d.DictDomain.of(d.IntDomain(0, 2, None), d.BoolDomain()).store({1: False}),
        Map({0: None, 1: False, 2: None}),
    )
    assert (stored == total, total == stored, hash(stored) == hash(total)) == (True, True, True)
    assert (list(stored.items()), stored[2]) == (list(total.items()), None)
