"""The four phases used to compare consensus protocols, and the `in_phase` decorator."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Literal, get_args

from .errors import ModelError
from .needs import Need, declare_need

Phase = Literal["initialise", "vote", "decide", "notify"]

PHASES: tuple[Phase, ...] = get_args(Phase)
"""The phases in the order that a decision passes through them."""

_PHASE = "__quorate_phase__"


def in_phase[F: Callable[..., Any]](phase: Phase) -> Callable[[F], F]:
    """Assign an action or handler to a phase: `"initialise"`, `"vote"`, `"decide"` or `"notify"`.

    Phases label traces and identify quorums in `quorate cost`; they do not affect behaviour. An undecorated handler
    takes the phase of the step that sent its message. Overrides inherit the phase unless they declare another.

    Raises: `ModelError` for an unknown phase.
    """
    if phase not in PHASES:
        raise ModelError(
            "unknown-phase",
            "@in_phase names no phase" if callable(phase) else f"there is no phase {phase!r}",
            because="all protocols use the same four phases, so that they can be compared",
            instead="write one of " + ", ".join(f'@in_phase("{known}")' for known in PHASES),
        )

    def mark(method: F) -> F:
        declare_need(method, "@in_phase", Need.STEP)
        vars(method)[_PHASE] = phase
        return method

    return mark


def phase_of(cls: type, method: str) -> Phase | None:
    """Return the declared or inherited phase of a method."""
    marks = (getattr(vars(base).get(method), _PHASE, None) for base in cls.__mro__)
    return next(filter(None, marks), None)
