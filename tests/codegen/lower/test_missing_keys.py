"""A missing key of a dict fails in machine code, while the None that `get` returns for it is a value."""

import pytest

from .harness import HEAD, check_lowering, load

MODEL = """
Slot = Annotated[int, Range(0, 1)]

class Node(Process):
    held: dict[Slot, bool] = durable({})
    maybe: dict[Slot, bool | None] = durable({})
    seen: bool | None = durable(None)

    @action
    def store(self, slot: Slot) -> None:
        self.held[slot] = True
        self.maybe[slot] = None

    @action
    def read(self, slot: Slot) -> None:
        self.seen = READ

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
"""


@pytest.mark.parametrize("read", ["self.held[slot]", "self.maybe[slot]", "self.held.get(slot)", "self.maybe.get(slot)"])
def test_a_lookup_needs_no_fallback(read, tmp_path):
    harness = check_lowering(load(tmp_path, HEAD + MODEL.replace("READ", read)).Model())
    assert harness.compared > 3
    assert not harness.asked
