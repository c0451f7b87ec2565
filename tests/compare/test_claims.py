"""A comparison takes the bound of a type for a claim, as a check does."""

import pytest

from ..support.edited_models import models
from ..tiers import thin
from .pairs import edited, make_pair, review, weakenings

POOL = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

@record
class Grant:
    number: Annotated[int, Range(0, "permits + 0")]

class Spec(Protocol):
    is_full: bool = shared(False)

    @action
    def flip(self) -> None:
        self.is_full = not self.is_full

class Model(Protocol):
    permits: int = 2
    spare: int = 2
    in_use: Annotated[int, Range(0, "permits")] = shared(0)
    waiting: Annotated[list[bool], AtMost("permits")] = shared([])
    last: Grant | None = shared(None)

    @action
    def acquire(self) -> None:
        require(self.in_use < self.permits)
        self.in_use += 1
        self.last = Grant(self.in_use)

    @action
    def release(self) -> None:
        require(self.in_use > 0)
        self.in_use -= 1

    @invariant
    def is_safe(self) -> bool:
        return self.in_use != 99
"""

DECLARED = "permits: int = 2", "permits: int = design_limit(2)"
BOUND = "permits: int = 2", "permits: int = search_bound(2)"
UNREAD = "require(self.in_use < self.permits)", "require(self.in_use < 2)"
RANGE = 'Range(0, "permits")'
CLAIMS = {
    "invariant": ("self.in_use != 99", "self.in_use != 99 and CLAIM"),
    "step invariant": (
        "    @invariant",
        "    @step_invariant\n    def stays(self, after: Model) -> bool:\n        return CLAIM\n\n    @invariant",
    ),
    "assertion": ("        self.in_use -= 1", "        assert CLAIM\n        self.in_use -= 1"),
    "mapping": (
        "    @invariant",
        "    @refines(Spec)\n    def fills(self, spec: Spec) -> None:\n"
        "        spec.is_full = self.in_use > 1 and CLAIM\n\n    @invariant",
    ),
}


def compare(folder, setting, *changes):
    base = edited(POOL, *setting)
    return weakenings(*models(folder, base, edited(base, *changes)))


@thin(sample=6)
@pytest.mark.parametrize("kind", CLAIMS)
@pytest.mark.parametrize("setting", [(), DECLARED, UNREAD], ids=["enforced", "declared", "observed"])
@pytest.mark.parametrize("value", ["self.in_use", "len(self.waiting)", "(self.last.number if self.last else 0)"])
def test_an_implication_does_not_assume_a_claimed_bound(tmp_path, kind, setting, value):
    source = edited(POOL, *setting, *CLAIMS[kind])
    claims = f"{value} <= self.permits", f"not self.permits < {value}", "self.in_use >= 0"
    base, rewritten, deleted = models(tmp_path, *(source.replace("CLAIM", claim) for claim in claims))
    assert weakenings(base, rewritten) == []
    found = review(base, deleted).weakenings[0]
    assert found.text.startswith("changed")
    assert found.is_certain


@pytest.mark.parametrize(
    ("setting", "claim", "count"),
    [
        (BOUND, "self.in_use <= self.permits", 0),
        ((), "self.in_use <= self.permits + 9", 1),
        ((RANGE, "Range(0, 2)"), "self.in_use <= 2", 1),
        ((RANGE, "Range(-2, 2)"), "self.in_use >= -2", 1),
    ],
)
def test_only_a_bound_of_the_search_is_assumed(tmp_path, setting, claim, count):
    assert len(compare(tmp_path, (*setting, "!= 99", f"!= 99 and {claim}"), f" and {claim}", "")) == count


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (RANGE, 'Range(0, "permits + 1")', "widened the range of in_use from 2 to 3"),
        (RANGE, 'Range(0, "2 * permits - 2")', "widened the range of in_use from 4 to 6, with permits=4"),
        ('AtMost("permits")', 'AtMost("permits + 1")', "widened the length of waiting from 2 to 3"),
        ("permits + 0", "permits + 1", "widened the range of Grant.number from 2 to 3"),
        (RANGE, 'Range(-1, "permits")', "lowered the start of the range of in_use from 0 to -1"),
        (RANGE, 'Range(0, "0 + permits")', None),
        ("permits", "tokens", None),
        ("in_use", "taken", None),
        ('    waiting: Annotated[list[bool], AtMost("permits")] = shared([])\n', "", None),
    ],
)
def test_a_wider_type_of_a_design_limit_is_a_weakening(tmp_path, old, new, expected):
    assert compare(tmp_path, DECLARED, old, new) == ([expected] if expected else [])


@pytest.mark.parametrize("setting", [(), BOUND, UNREAD], ids=["enforced", "bound", "observed"])
def test_any_other_type_may_widen_but_not_start_below_zero(tmp_path, setting):
    assert compare(tmp_path, setting, RANGE, 'Range(0, "permits + 1")') == []
    assert compare(tmp_path, setting, RANGE, 'Range(-1, "permits")') == [
        "lowered the start of the range of in_use from 0 to -1"
    ]


def test_a_type_must_not_trade_an_enforced_limit_for_a_bound(tmp_path):
    assert compare(tmp_path, (), RANGE, 'Range(0, "spare")') == ["the range of in_use no longer has the limit permits"]


@pytest.mark.parametrize("setting", [(), UNREAD, (*UNREAD, "self.in_use > 0", "0 < self.in_use <= self.permits")])
def test_a_higher_design_limit_is_a_weakening(tmp_path, setting):
    assert "widened the range of in_use from 2 to 3" in compare(
        tmp_path, (*DECLARED, *setting), "design_limit(2)", "design_limit(3)"
    )


def test_a_wider_literal_is_a_weakening(tmp_path):
    assert compare(tmp_path, (RANGE, "Range(0, 2)"), "Range(0, 2)", "Range(0, 3)") == [
        "widened the range of in_use from 2 to 3"
    ]


@pytest.mark.parametrize(("most", "count"), [("permits", 0), ("permits + 1", 1)])
def test_only_a_new_field_takes_over_a_design_limit(tmp_path, most, count):
    counter = 'queued: Annotated[int, Range(0, "permits")] = shared(0)'
    setting = *DECLARED, "spare: int = 2", counter, "self.in_use -= 1", "self.in_use -= 1\n        self.queued = 1"
    queue = f'queue: Annotated[list[bool], AtMost("{most}")] = shared([])'
    found = compare(tmp_path, setting, counter, queue, "self.queued = 1", "self.queue = [True]")
    assert found == count * ["removed the range of queued, which had the design limit permits"]


@thin(sample=2)
@pytest.mark.parametrize("most", ["self.permits", "2"])
@pytest.mark.parametrize("listing", ["self.domain(Grant)", "self.is_given"])
def test_a_record_whose_values_code_lists_has_room_too(tmp_path, listing, most):
    other = f"any(grant.number == 0 for grant in {listing})"
    claim = f"(self.last is None or self.last.number <= {most})"
    setting = ["spare: int = 2", "is_given: Map[Grant, bool] = shared(every(False))"]
    setting += ["self.in_use != 99", f"{claim} and {other}"]
    if most == "2":
        setting += ['"permits + 0"', "2"]
    assert compare(tmp_path, setting, f"{claim} and ", "") == ["changed property is_safe"]
    assert compare(tmp_path, setting, f"self.last.number <= {most}", f"not self.last.number > {most}") == []
    assert compare(tmp_path, setting, "grant.number == 0", "grant.number < 1") == []


def test_a_limit_must_not_widen_through_a_derived_parameter(tmp_path):
    derived = *DECLARED, "spare: int = 2", 'size: int = derived("permits")', RANGE, 'Range(0, "size")'
    assert compare(tmp_path, derived, 'derived("permits")', 'derived("permits + 1")') == [
        "widened the range of in_use from 2 to 3"
    ]


def test_a_negative_limit_must_not_fall(tmp_path):
    setting = *DECLARED, RANGE, 'Range("0 - permits", 2)'
    assert compare(tmp_path, setting, "0 - permits", "0 - permits - 1") == [
        "lowered the start of the range of in_use from -2 to -3"
    ]


def test_a_type_must_keep_its_design_limit(tmp_path):
    assert "the range of in_use no longer has the limit permits" in compare(tmp_path, DECLARED, RANGE, "Range(0, 2)")
    assert "widened the range of in_use from 2 to 4, with spare=4" in compare(
        tmp_path, DECLARED, RANGE, 'Range(0, "spare")'
    )


def test_the_last_type_with_a_design_limit_must_stay(tmp_path):
    setting = *DECLARED, RANGE, "Range(0, 9)", '"permits + 0"', "9"
    field = '    waiting: Annotated[list[bool], AtMost("permits")] = shared([])\n'
    assert compare(tmp_path, setting, field, "") == [
        "removed the length of waiting, which had the design limit permits"
    ]


RETRIES = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Model(Protocol):
    attempts: int = 2
    ids: int = 2
    tried: Annotated[int, Range(0, "attempts")] = shared(0)
    served: Annotated[int, Range(0, "attempts")] = shared(0)
    last_id: Annotated[int, Range(0, "ids")] = shared(0)

    @fits
    def has_enough_ids(self) -> bool:
        return self.attempts <= self.ids

    @action
    def attempt(self) -> None:
        self.tried += 1
        self.served += 1

    @invariant
    def is_served_once(self) -> bool:
        return self.served <= self.tried
"""


@pytest.mark.parametrize("needed", [1, 2])
def test_a_step_is_compared_above_a_tied_bound(tmp_path, needed):
    tiring = edited(RETRIES, "self.served += 1", f"self.served += 1 if self.tried <= {needed} else 0")
    assert weakenings(*models(tmp_path, RETRIES, tiring)) == ["changed the step attempt"]


def test_an_implication_is_asked_above_a_tied_bound(tmp_path):
    base = edited(RETRIES, "self.served <= self.tried", "self.served in range(self.attempts)")
    (found,) = review(*models(tmp_path, base, edited(base, "in range(self.attempts)", "!= 2"))).weakenings
    assert found.is_certain


def test_a_tie_that_only_the_change_has_keeps_no_bound_down(tmp_path):
    untied = edited(RETRIES, "self.attempts <= self.ids", "self.ids > 0")
    assert [each.protocol.attempts for each in make_pair(*models(tmp_path, untied, RETRIES)).raised] == [4, 4]
