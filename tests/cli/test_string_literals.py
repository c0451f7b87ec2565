"""A counterexample with `Literal` strings can be sent from a worker to its parent."""

import json
import pickle

import pytest

from quorate.models.language.literals import StringLiteral, string_enum

DOOR = """\
from typing import Literal

from quorate.models.language import *


class Door(Protocol):
    state: Literal["open", "shut"] = shared("shut")

    @action
    def push(self) -> None:
        self.state = "open"

    @invariant
    def stays_shut(self) -> bool:
        return self.state == "shut"
"""


@pytest.mark.parametrize("value", [string_enum(["open", "shut"]), string_enum(["open"])("open"), StringLiteral])
def test_generated_enums_keep_their_identity_when_pickled(value):
    assert pickle.loads(pickle.dumps(value)) is value


@pytest.mark.usefixtures("until_decided")
def test_automatic_bounds_report_the_violation(quorate, folder):
    (folder / "door.py").write_text(DOOR)
    result = quorate("check", "door.py", "--format", "json")
    assert result.exit_code == 1, result.stderr
    assert json.loads(result.stdout)["violation"]["length"] == 1
