"""The reasons of a stall as one story: what cannot happen, how far recovery gets, and the test that stops it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ..display.model_values import pluralise
from ..moments import Reason, StallPart, find_sentence

_LABELS = {
    StallPart.ATTEMPT: "furthest",
    StallPart.STATE: "state",
    StallPart.GOAL: "goal unmet",
    StallPart.OBSTACLE: "stopped by",
    StallPart.EXPERIMENT: "experiment",
    StallPart.OTHER_OBSTACLE: "also",
}


def is_story(reasons: Sequence[Reason]) -> bool:
    """Return whether the reasons have their parts. Those of real code, and of a model that has changed, have none."""
    return any(reason.part for reason in reasons)


def tell_story(reasons: Sequence[Reason], *, in_full: bool) -> Iterator[tuple[str, Reason]]:
    """Yield the reasons to show, each with a label. It is empty if a reason continues the one before it."""
    summary, *others = reasons
    conditions, _, certainty = summary.expression.partition(" (")
    yield "because", replace(summary, expression=conditions)
    yield "", Reason(f"({certainty}", "", 0)
    for part, label in _LABELS.items():
        shown = [reason for reason in others if reason.part is part]
        if not in_full:
            shown = _shorten(part, shown)
        elif sentence := find_sentence(shown):
            shown.insert(0, Reason(sentence, "", 0))
        for position, reason in enumerate(shown):
            yield "" if position else label, reason


def _shorten(part: StallPart, reasons: list[Reason]) -> list[Reason]:
    match part:
        case StallPart.ATTEMPT if reasons:
            number, step = reasons[0].bindings[-1]
            length = pluralise(int(number), "more step")
            return [Reason(f"the best attempt to recover takes {length}, and ends with: {step}", "", 0)]
        case StallPart.ATTEMPT:
            return [Reason("no further step makes progress", "", 0)]
        case StallPart.STATE | StallPart.OTHER_OBSTACLE:
            return []
        case StallPart.GOAL if explained := next((reason for reason in reasons if reason.sentence), None):
            return [Reason(explained.sentence, explained.file, explained.line)]
    return reasons


def describe_rest(reasons: Sequence[Reason]) -> str:
    """Say what the short story leaves out."""
    parts = {reason.part for reason in reasons}
    rest = "the state in which it stalls"
    if StallPart.ATTEMPT in parts:
        rest = f"the attempt and {rest}"
    if StallPart.OTHER_OBSTACLE in parts:
        rest += ", and the other tests that stop a step"
    return rest
