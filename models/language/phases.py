"""The four phases by which the literature compares protocols, and the mark that puts a step into one."""

from __future__ import annotations

from collections.abc import Callable
from typing import Literal, get_args

from .errors import ModelError
from .marks import F

Phase = Literal["initialise", "vote", "decide", "notify"]

PHASES: tuple[Phase, ...] = get_args(Phase)
"""In the order in which a decision goes through them."""

_PHASE = "__quorate_phase__"


def in_phase(phase: Phase) -> Callable[[F], F]:
    """The phase that an action or a handler belongs to: `"initialise"`, `"vote"`, `"decide"` or `"notify"`.

    Traces show it, and `quorate cost` tells quorums by it; it changes nothing that a protocol does. A handler without
    the mark is in the phase of the step that sent its message. An override keeps the phase unless it names another.

    Errors: `ModelError` for any other name.
    """
    if phase not in PHASES:
        raise ModelError(
            "unknown-phase",
            "@in_phase names no phase" if callable(phase) else f"there is no phase {phase!r}",
            because="all protocols are told in the same four phases, so that they can be compared",
            instead="write one of " + ", ".join(f'@in_phase("{each}")' for each in PHASES),
        )

    def mark(method: F) -> F:
        vars(method)[_PHASE] = phase
        return method

    return mark


def phase_of(cls: type, method: str) -> Phase | None:
    """The phase that a method of a class is marked with, or else the one that it overrides."""
    marks = (getattr(vars(base).get(method), _PHASE, None) for base in cls.__mro__)
    return next(filter(None, marks), None)
