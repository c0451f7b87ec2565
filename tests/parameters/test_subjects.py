"""Test that a bound on an item count is recognised through helpers, variables and conditions."""

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.parameters.subjects import item_count_bounds
from quorate.models.raft import Raft
from quorate.models.raft.timed_lease import TimedLeaseRaft
from quorate.models.raft.witness import WitnessRaft

from ..codegen.lower.harness import load

MODEL = """
from typing import Annotated
from quorate.models.language import AtMost, Protocol, Range, action, durable, ghost, history, invariant


def size_of(log: tuple[bool, ...]) -> int:
    return len(log)


class Model(Protocol):
    entries: int = 2
    requests: int = 1
    log: Annotated[tuple[bool, ...], AtMost("entries")] = durable(())
    requested: Annotated[int, Range(0, "requests")] = ghost(0)

    @action
    def append(self) -> None:
        self.log += (True,)

    @history
    def count(self, before: "Model") -> None:
        {count}

    @invariant
    def has_no_gap(self) -> bool:
        return all(self.log)
"""


def item_counts(folder, count):
    return item_count_bounds(compile_model(load(folder, MODEL.format(count=count)).Model()))


@pytest.mark.parametrize(
    "count",
    [
        "self.requested += len(self.log) - len(before.log)",
        "self.requested += size_of(self.log) - size_of(before.log)",
        "added = len(self.log) - len(before.log); self.requested += added",
        "self.requested += 1 if len(self.log) > len(before.log) else 0",
        "self.requested += 1 if size_of(self.log) > size_of(before.log) else 0",
    ],
)
def test_a_count_of_items_follows_a_length(count, tmp_path):
    assert item_counts(tmp_path, count) == {"requests"}


def test_a_count_of_steps_is_no_count_of_items(tmp_path):
    assert item_counts(tmp_path, "self.requested += 1") == set()


@pytest.mark.parametrize("model", [Raft, TimedLeaseRaft, WitnessRaft])
def test_the_requests_of_raft_count_its_entries(model):
    assert "requests" in item_count_bounds(compile_model(model))
