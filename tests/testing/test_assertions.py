"""`assert_holds` and `replay`."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import pytest

from quorate.models.classic.die_hard import DieHard
from quorate.models.language import ModelError, Protocol, Range, action, require, shared, step_invariant
from quorate.testing import assert_holds, replay


class Counter(Protocol):
    """A counter whose step invariant is vacuous at `most=0` and violated at `most=3`."""

    most: int = 2
    count: Annotated[int, Range(0, 9)] = shared(0)

    @action
    def go_up(self) -> None:
        require(self.count < self.most)
        self.count += 1

    @step_invariant
    def low(self, after: Counter) -> bool:
        return after.count < 3


def test_passing_check_returns_its_result() -> None:
    assert assert_holds(Counter()).distinct_states == 3


def test_inconclusive_check_fails() -> None:
    with pytest.raises(AssertionError, match="inconclusive"):
        assert_holds(Counter(most=0))


def test_counterexample_is_saved_and_replayed_first(tmp_path: Path) -> None:
    with pytest.raises(AssertionError, match=r"^low .*violated.* 3 steps") as raised:
        assert_holds(Counter(most=3), keep=tmp_path)
    (saved,) = tmp_path.glob("*.json")
    assert saved.name in str(raised.value)
    for again in (lambda: assert_holds(Counter(), keep=tmp_path), lambda: replay(tmp_path, Counter)):
        with pytest.raises(AssertionError, match=r"reproduced.* low .* 3 steps"):
            again()


def test_replay_without_matching_traces_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(AssertionError):
        assert_holds(Counter(most=3), keep=tmp_path)
    with pytest.raises(ModelError, match="DieHard") as other_model:
        replay(tmp_path, DieHard)
    with pytest.raises(ModelError, match=r"\.json") as no_files:
        replay(Path(__file__).parent, Counter)
    assert other_model.value.code == no_files.value.code == "bad-trace"
