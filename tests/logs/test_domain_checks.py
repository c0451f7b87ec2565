"""Literal ranges are enforced at any depth, and parameter bounds are ignored."""

from __future__ import annotations

from typing import Annotated, Any

import pytest

from quorate.checker.semantics import OutOfDomainError
from quorate.checker.semantics.resolve import Resolver
from quorate.logs.domain_checks import update_check
from quorate.models.language import AtMost, Range

Small = Annotated[int, Range(0, 2)]
Open = Annotated[int, Range(0, "most")]


def check_update(hint: Any, old: Any, new: Any) -> Any:
    return update_check(Resolver({"most": 1}, lambda of: ()).domain(hint))(old, new)


@pytest.mark.parametrize(
    ("hint", "old", "new"),
    [
        (Open, 0, 70),
        (Annotated[tuple[Open, ...], AtMost("most")], (5,), (5, 6, 7)),
        (frozenset[Open], frozenset(), frozenset({9})),
        (Small | None, 1, None),
    ],
)
def test_parameter_bounds_are_ignored(hint: Any, old: Any, new: Any) -> None:
    assert check_update(hint, old, new) == new


@pytest.mark.parametrize(
    ("hint", "old", "new"),
    [
        (Open, 0, -1),
        (Small, 0, 3),
        (Annotated[tuple[Small, ...], AtMost("most")], (1, 2), (3, 2, 1)),
        (Annotated[tuple[Small, ...], AtMost("most")], (1, 2), (1, 2, 3)),
        (Annotated[tuple[Small, ...], AtMost("most")], (1, 2), (3, 2)),
        (Annotated[tuple[Small, ...], AtMost("most")], (1, 2), (3,)),
        (Annotated[tuple[Small, ...], AtMost(2)], (1, 2), (1, 2, 2)),
        (frozenset[Small], frozenset(), frozenset({9})),
        (Small | None, None, 9),
    ],
)
def test_literal_ranges_are_enforced(hint: Any, old: Any, new: Any) -> None:
    with pytest.raises(OutOfDomainError):
        check_update(hint, old, new)


def test_mutable_sets_are_frozen() -> None:
    assert type(check_update(frozenset[Small], frozenset(), {1})) is frozenset
