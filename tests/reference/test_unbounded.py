"""Diagnosis of a network that grows without bound."""

from __future__ import annotations

import pytest

from quorate.checker import Limits, Verdict, check
from quorate.checker.cli.progress import format_progress
from quorate.checker.core import Statistics
from quorate.checker.strategies.exhaustive import Engine
from quorate.models.language import Bag, Fifo, MessageSet, Network, Protocol, constraint

from ..language.errors import mentions
from ..support.asking import Ask, Asking


class Awake(Asking):
    """Has a constraint that does not read the network."""

    @constraint
    def some_asleep(self) -> bool:
        return not all(c.awake for c in self.clients)


class Patient(Asking):
    """A constraint that bounds the network."""

    @constraint
    def few(self) -> bool:
        return not self.under_way(Ask)


class InLine(Asking):
    """Uses unbounded queues."""

    network: Network = Fifo()


class Merged(Asking):
    """Merges equal messages."""

    network: Network = Bag(copies=1)


class Remembered(Asking):
    """Holds each message at most once."""

    network: Network = MessageSet()


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize("model", [Asking, Awake, InLine])
def test_step_that_fills_an_unbounded_network_is_reported(model: type[Protocol], engine: Engine) -> None:
    lines: list[str] = []

    def note(figures: Statistics) -> None:
        lines.append(format_progress("asking", figures))

    result = check(model(), engine=engine, limits=Limits(depth=6), progress=note, exactly=True)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.stop_reason == "depth"
    assert mentions(result.reason, "6", "clients.ask", "Ask", "capacity")
    assert engine == "native" or mentions(lines[-1], "clients.ask", "Ask")


@pytest.mark.parametrize("model", [Merged, Patient, Remembered])
def test_bounded_network_is_not_reported(model: type[Protocol]) -> None:
    result = check(model(), engine="reference", limits=Limits(depth=2), exactly=True)
    assert result.stop_reason == "depth"
    assert "clients.ask" not in result.reason
