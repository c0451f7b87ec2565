"""Warnings that the checker itself has to recognise."""

from __future__ import annotations

from collections.abc import Iterable
from enum import Enum, auto

from ....models.language import Place


class WarningKind(Enum):
    """The finding that a warning reports."""

    OTHER = auto()
    IDLE_STEP = auto()
    VACUOUS_PROPERTY = auto()
    UNTAKEN_LINE = auto()
    """A line that never ran, although it asserts something or changes what a property reads."""
    SKIPPED_BOUNDS = auto()
    """A failure at changed bounds that does not count. Its subject is the cause."""
    ENGINE_FALLBACK = auto()
    RARE_FALLBACK = auto()
    """Steps that the reference engine took because that was faster than starting again. No work was removed."""
    NETWORK_FALLBACK = auto()
    SYMMETRY_FALLBACK = auto()


ENGINE_FALLBACKS = WarningKind.ENGINE_FALLBACK, WarningKind.RARE_FALLBACK


class TaggedWarning(str):
    """A warning with its kind. Code branches on the attributes; the text is for users.

    A subclass of `str` because `Result.warnings` holds strings. `subject` is the step or property, or the cause of a
    fallback, and `place` is the line responsible.
    """

    kind: WarningKind
    subject: str
    place: Place | None

    def __new__(
        cls, text: str, kind: WarningKind = WarningKind.OTHER, subject: str = "", place: Place | None = None
    ) -> TaggedWarning:
        warning = super().__new__(cls, text)
        warning.kind, warning.subject, warning.place = kind, subject, place
        return warning


def select_warnings(warnings: Iterable[str], *kinds: WarningKind) -> list[TaggedWarning]:
    """Return the warnings of these kinds."""
    return [warning for warning in warnings if isinstance(warning, TaggedWarning) and warning.kind in kinds]


def distinct_causes(warnings: Iterable[str]) -> tuple[str, ...]:
    """Return the warnings without repeats, and with only the first of those that skip bounds for the same cause."""
    kept: dict[object, str] = {}
    for warning in warnings:
        if isinstance(warning, TaggedWarning) and warning.kind is WarningKind.SKIPPED_BOUNDS and warning.subject:
            kept.setdefault((warning.kind, warning.subject), warning)
        else:
            kept.setdefault(warning, warning)
    return tuple(kept.values())


def drop_warnings(warnings: Iterable[str], kind: WarningKind, subjects: Iterable[str]) -> tuple[str, ...]:
    """Return the warnings without those of a kind that concern one of the `subjects`."""
    dropped = {(kind, subject) for subject in subjects}
    return tuple(
        warning
        for warning in warnings
        if not isinstance(warning, TaggedWarning) or (warning.kind, warning.subject) not in dropped
    )
