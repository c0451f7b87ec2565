"""The roles that a method must have for a decorator to mean something, as `@failure` needs `@action`."""

from __future__ import annotations

from enum import Enum

_NEEDS = "__quorate_needs__"


class Need(Enum):
    """The kind of method that a decorator requires. Error messages print the value."""

    ACTION = "an action"
    STEP = "an action or a handler"
    PROPERTY = "an invariant, a step invariant or a lemma"
    STEP_INVARIANT = "a step invariant"
    PROTOCOL_METHOD = "a method of the protocol"
    PROCESS_HELPER = "a helper of a process"


def declare_need(method: object, decorator: str, need: Need) -> None:
    """Note that a method has a decorator. Only the whole class can tell whether the need is met."""
    vars(method)[_NEEDS] = (*needs_of(method), (decorator, need))


def needs_of(method: object) -> tuple[tuple[str, Need], ...]:
    """Return the decorators of a method that need a role, innermost first."""
    return getattr(method, _NEEDS, ())
