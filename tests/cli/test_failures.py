"""Exit statuses for internal errors, memory exhaustion and interrupts."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from quorate.checker import SelfCheckFailed
from quorate.checker.cli import check as command
from quorate.traces import DoesNotReplay

from ..support.command_line import Quorate, mentions


def failing_with(monkeypatch: pytest.MonkeyPatch, failure: BaseException) -> None:
    # A mock raises outside this file, whose frames would count as model code.
    monkeypatch.setattr(command, "run_check", Mock(side_effect=failure))


@pytest.mark.parametrize(
    ("failure", "what"),
    [
        (SelfCheckFailed("the counterexample of x does not replay"), "the counterexample of x does not replay"),
        (DoesNotReplay(3, "it cannot be taken"), "DoesNotReplay: step 3: it cannot be taken"),
        (RuntimeError("oh"), "RuntimeError: oh"),
        (RecursionError("too deep"), "RecursionError: too deep"),
    ],
)
def test_internal_error_exits_with_4(
    quorate: Quorate, monkeypatch: pytest.MonkeyPatch, failure: Exception, what: str
) -> None:
    failing_with(monkeypatch, failure)
    result = quorate("check", "peterson")
    assert (result.exit_code, result.stdout) == (4, "")
    assert mentions(result.stderr, f"error[our-fault]: {what}\n", "--traceback")
    assert "Traceback" not in result.stderr
    assert "Traceback (most recent call last)" in quorate("check", "peterson", "--traceback").stderr


def test_out_of_memory_is_inconclusive(quorate: Quorate, monkeypatch: pytest.MonkeyPatch) -> None:
    failing_with(monkeypatch, MemoryError())
    result = quorate("check", "peterson")
    assert (result.exit_code, result.stdout) == (3, "")
    assert mentions(result.stderr, "inconclusive: ", "--memory-limit")


def test_interrupt_outside_the_search_exits_with_130(quorate: Quorate, monkeypatch: pytest.MonkeyPatch) -> None:
    failing_with(monkeypatch, KeyboardInterrupt())
    result = quorate("check", "peterson")
    assert (result.exit_code, result.stdout, result.stderr) == (130, "", "interrupted\n")
