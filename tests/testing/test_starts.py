"""`ModelMachine` starts its runs from saved traces and guided walks."""

from __future__ import annotations

from typing import Annotated

import pytest
from hypothesis import Phase, settings
from hypothesis.stateful import invariant, run_state_machine_as_test

from quorate.checker import check
from quorate.models.language import AtMost, ModelError, Protocol, Range, action, require, shared
from quorate.models.language import invariant as model_invariant
from quorate.models.raft import Raft
from quorate.testing import ModelMachine

from ..traces.faulty_toys import Votes, two_votes

Digit = Annotated[int, Range(0, 3)]


class Safe(Protocol):
    """A lock that opens after a few right digits in a row, which random steps hardly find."""

    digits: int = 12
    entered: Annotated[tuple[bool, ...], AtMost("digits")] = shared(())
    is_open: bool = shared(False)

    @action
    def press(self, digit: Digit) -> None:
        if digit == 3 - len(self.entered) % 3:
            self.entered += (True,)
        else:
            self.entered = ()

    @action
    def pull(self) -> None:
        require(len(self.entered) == 12)
        self.is_open = True

    @model_invariant
    def stays_shut(self) -> bool:
        return not self.is_open


class Welded(Safe):
    def pull(self) -> None:
        require(False)


def run(machine, **options):
    options = {"max_examples": 20, "stateful_step_count": 4, "deadline": None, "phases": [Phase.generate]} | options
    run_state_machine_as_test(machine, settings=settings(derandomize=True, database=None, **options))


def record(model, **attributes):
    """Return a machine, and the lengths of `entered` that its invariant sees."""
    seen = []

    class Machine(ModelMachine[Safe]):
        protocol = model
        is_guided = False
        followed = checked = 0

        def follow(self, step):
            assert self.checked > self.followed
            self.followed = self.checked

        @invariant()
        def note_length(self):
            self.checked += 1
            seen.append(len(self.model.entered))

    return type("Machine", (Machine,), attributes), seen


@pytest.fixture(scope="module")
def opening():
    return check(Safe(), exactly=True, engine="reference").violation.trace


@pytest.mark.parametrize("form", ["trace", "file", "folder"])
def test_a_fixed_trace_is_followed_with_the_invariants_after_each_step(opening, form, tmp_path):
    (tmp_path / "open.json").write_text(opening.export("json"))
    (tmp_path / "other.json").write_text(two_votes().export("json"))
    sources = {"trace": opening, "file": [tmp_path / "open.json"], "folder": str(tmp_path)}
    machine, seen = record(Welded(), starts_from=sources[form])
    run(machine)
    assert set(seen) == set(range(13))


def test_random_steps_alone_stay_shallow():
    machine, seen = record(Safe())
    run(machine)
    assert max(seen) <= 3


def test_a_trace_that_cannot_be_followed_is_an_error(opening, tmp_path):
    with pytest.raises(ModelError, match="raise digits"):
        run(record(Safe(digits=5), starts_from=opening)[0])
    (tmp_path / "old.json").write_text(opening.export("json").replace('"press"', '"push"'))
    with pytest.raises(ModelError, match="traces update"):
        run(record(Safe(), starts_from=tmp_path)[0])
    with pytest.raises(ModelError, match="override follow_interrupted"):
        run(record(Votes(), starts_from=two_votes())[0])


def test_the_steps_of_a_start_are_shrunk(opening):
    class Stuck(ModelMachine[Safe]):
        protocol = Safe()
        starts_from = opening
        is_guided = False
        ones = 0

        def follow(self, step):
            self.ones += step.arguments == (1,)
            assert self.ones < 3

    with pytest.raises(AssertionError) as failure:
        run(Stuck, stateful_step_count=2, phases=[Phase.generate, Phase.shrink], report_multiple_bugs=False)
    report = "\n".join(failure.value.__notes__)
    assert report.count("press(") == 3
    assert "(start): the trace of stays_shut\nDraw 2 (steps of the start): " in report
    assert " of 13\n" in report


def test_guided_walks_overwrite_a_log():
    class Logs(ModelMachine[Raft]):
        protocol = Raft(terms=5, entries=2, requests=3, messages=8)
        before = ((), (), ())

        def follow(self, step):
            logs = [tuple(server.log) for server in self.model.servers]
            assert all(new[: len(old)] == old for old, new in zip(self.before, logs, strict=True))
            self.before = logs

    with pytest.raises(AssertionError):
        run(Logs)
    run(type("Unguided", (Logs,), {"is_guided": False}))


def test_a_model_without_machine_code_still_runs():
    class Odd(Safe):
        def pull(self) -> None:
            self.is_open = eval("False")

    machine, seen = record(Odd(), is_guided=True)
    with pytest.warns(UserWarning, match="no guided walks"):
        run(machine)
    assert seen


def test_a_deadline_rules_out_guided_walks():
    machine, seen = record(Safe(), is_guided=True)
    with pytest.warns(UserWarning, match="deadline=None"):
        run(machine, deadline=60_000)
    assert max(seen) <= 3
