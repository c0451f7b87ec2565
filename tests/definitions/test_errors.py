"""A property that can raise an error claims that it does not, also where its types are too large to enumerate."""

from textwrap import indent

import pytest

from ..compare.pairs import edited
from .edits import is_green

STORE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Byte = Annotated[int, Range(0, 255)]
Slot = Annotated[int, Range(0, 2)]

@record
class Blob:
    a: Byte
    b: Byte

class Node(Process):
    leads: bool = durable(False)
    commit: Slot = durable(0)
    vote: Slot | None = durable(None)
    log: Annotated[list[Slot], AtMost(2)] = durable([])
    acks: dict[Slot, Slot] = durable({})
    blobs: set[Blob] = durable(set())

    @action
    def store(self) -> None:
        self.blobs.add(Blob(1, 2))

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)

    def fits(self, n: Node) -> bool:
        return OPERATION < 2

    @invariant
    def safe(self) -> bool:
        if any(b.a > 200 for n in self.nodes for b in n.blobs):
            return False
BODY
"""

OPERATIONS = [
    "n.log[n.commit]",
    "n.acks[n.commit]",
    "2 // n.commit",
    "n.vote + 1",
    "max(n.log)",
    "only((x for x in n.log), default=0)",
]

LOOP = "for n in self.nodes:\n    FIRST\n    SECOND\nreturn True"
TEST, SKIP = "ok = self.fits(n)", "if n.leads:\n        continue"
CHECK = "\n    if not ok:\n        return False"
LOSSES = {
    "deleted": ("ok = [self.fits(n) for n in self.nodes]\nreturn True", "return True"),
    "behind a return": (
        "ok = all(self.fits(n) for n in self.nodes)\nif len(self.nodes) > 1:\n    return True\nreturn ok",
        "if len(self.nodes) > 1:\n    return True\nok = all(self.fits(n) for n in self.nodes)\nreturn ok",
    ),
    "behind an operand": (
        "return all(self.fits(n) or n.leads for n in self.nodes)",
        "return all(n.leads or self.fits(n) for n in self.nodes)",
    ),
    "behind a filter": (
        "return all(n.commit > 0 for n in self.nodes if self.fits(n) if n.leads)",
        "return all(n.commit > 0 for n in self.nodes if n.leads if self.fits(n))",
    ),
    "in a loop": (
        edited(LOOP, "FIRST", TEST, "SECOND", SKIP + CHECK),
        edited(LOOP, "FIRST", SKIP, "SECOND", TEST + CHECK),
    ),
}


def write(operation, body):
    return edited(STORE, "OPERATION", operation, "BODY", indent(body, 8 * " "))


@pytest.mark.parametrize(
    ("operation", "loss"),
    [*((operation, "behind an operand") for operation in OPERATIONS[1:]), *((OPERATIONS[0], loss) for loss in LOSSES)],
)
def test_a_lost_error_is_a_weakening(tmp_path, operation, loss):
    base, candidate = (write(operation, body) for body in LOSSES[loss])
    assert not is_green(tmp_path, base, candidate)
    assert is_green(tmp_path, base, edited(base, "if any(b.a > 200", "if not all(not b.a > 200"))


@pytest.mark.parametrize("loss", LOSSES)
def test_an_operation_that_cannot_fail_may_move(tmp_path, loss):
    assert is_green(tmp_path, *(write("len(n.log)", body) for body in LOSSES[loss]))
