"""A property says less if a type that it lists has fewer values, or if a record that it compares has more fields."""

import pytest

from ..compare.pairs import edited, weakenings, weaker
from ..support.edited_models import models

LEASES = """\
from __future__ import annotations
from enum import Enum
from typing import Annotated
from quorate.models.language import *

Term = Annotated[int, Range(0, 2)]

class Rule(Enum):
    LAX = 1
    STRICT = 2

@record
class Probe:
    level: Annotated[int, Range(0, 1)]

@record
class Lease:
    term: Term

class Node(Process):
    lease: Lease | None = durable(None)
    seen: set[Lease] = ghost(set())

    @action
    def take(self, lease: Lease) -> None:
        self.lease = lease
        self.seen.add(lease)

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)

    @invariant
    def safe(self) -> bool:
        return CLAIM
"""
RULES = "all(rule == Rule.LAX or n.lease is None for n in self.nodes for rule in self.domain(Rule))"
PROBES = "all(n.lease is None or n.lease.term != p.level for n in self.nodes for p in self.domain(Probe))"
OWNER = "    term: Term\n", "    term: Term\n    is_soft: bool\n"


def compare(folder, claim, changes):
    base = edited(LEASES, "CLAIM", claim)
    return models(folder, base, edited(base, *changes))


@pytest.mark.parametrize(
    ("claim", "changes"),
    [
        (RULES, ("    STRICT = 2\n", "")),
        (RULES.replace("Rule))", "tuple[Rule, bool]))").replace("for rule", "for rule, _"), ("    STRICT = 2\n", "")),
        (
            RULES.replace("all(rule ==", "any(rule !=").replace("LAX or", "LAX and rule != Rule.STRICT or"),
            ("= 2\n", "= 2\n    OFF = 3\n"),
        ),
        (PROBES, ("Range(0, 1)", "Range(0, 0)")),
    ],
    ids=["an enum", "an enum in a tuple", "a further excuse", "a record"],
)
def test_a_property_must_list_the_values_that_it_did(tmp_path, claim, changes):
    assert weaker(*compare(tmp_path, claim, changes)) == ["changed property safe"]


@pytest.mark.parametrize(
    ("claim", "changes"),
    [(RULES, ("= 2\n", "= 2\n    OFF = 3\n")), (PROBES, ("n.lease.term != p.level", "not p.level == n.lease.term"))],
    ids=["a further demand", "other words"],
)
def test_a_property_that_lists_a_type_may_say_as_much(tmp_path, claim, changes):
    assert weakenings(*compare(tmp_path, claim, changes)) == []


@pytest.mark.parametrize(
    "claim",
    [
        "all(a.id == b.id or a.lease != b.lease for a in self.nodes for b in self.nodes)",
        "len({n.lease for n in self.nodes}) == 2",
        "all(a.id == b.id or a.lease not in b.seen for a in self.nodes for b in self.nodes)",
        "all(a.id == b.id or not a.seen & b.seen for a in self.nodes for b in self.nodes)",
    ],
)
def test_a_new_field_changes_a_property_that_compares_whole_records(tmp_path, claim):
    expected = "changed the fields of Lease, which the property safe compares as a whole"
    assert weaker(*compare(tmp_path, claim, OWNER)) == [expected]


@pytest.mark.parametrize(
    "claim",
    [
        "all(n.lease is None or n.lease.term < 2 for n in self.nodes)",
        "all(x.term < 2 for n in self.nodes for x in n.seen)",
    ],
)
def test_a_new_field_changes_no_property_that_reads_the_others(tmp_path, claim):
    assert weakenings(*compare(tmp_path, claim, OWNER)) == []
