"""A constant of a property counts by its value, however it is written."""

import pytest

from ..compare.pairs import weakenings
from ..support.edited_models import models

CONSTANTS = """\
from __future__ import annotations
from enum import Enum
from quorate.models.language import *

class Key(Symbol, size="keys"):
    pass

class Color(Enum):
    RED = 0
    GREEN = 1

@record
class Flags:
    one: bool
    other: bool

FORBIDDEN = {constant}

class Model(Protocol):
    keys: int = 2
    value: {annotation} | None = shared(None)

    @action
    def choose(self, value: {annotation}) -> None:
        self.value = value

    @invariant
    def is_allowed(self) -> bool:
        return self.value is None or self.value not in FORBIDDEN
"""


@pytest.mark.parametrize(
    ("annotation", "first", "second", "third"),
    [
        ("Flags", "Flags(True, False)", "Flags(False, True)", "Flags(True, True)"),
        ("frozenset[Color]", "frozenset({Color.RED})", "frozenset({Color.GREEN})", "frozenset(Color)"),
        ("tuple[Key, bool]", "(Key.nth(0), True)", "(Key.nth(0), False)", "(Key.nth(1), False)"),
    ],
)
def test_a_constant_counts_by_its_value(tmp_path, annotation, first, second, third):
    base, reordered, changed = (
        CONSTANTS.format(annotation=annotation, constant=f"frozenset([{one}, {other}])")
        for one, other in ((first, second), (second, first), (first, third))
    )
    assert weakenings(*models(tmp_path, base, reordered)) == []
    assert weakenings(*models(tmp_path, base, changed)) == ["changed property is_allowed"]
