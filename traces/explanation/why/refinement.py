"""Explanation of a violated refinement: the abstract change, and the guard of the action that comes closest to it."""

from __future__ import annotations

import ast
from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise
from typing import TYPE_CHECKING

from ....checker.semantics import State, System
from ....models.language import Place, Protocol
from ....models.language.errors import place_of, place_of_attribute
from ....models.language.refinement import refinements_of
from ....models.language.sources import read_source, read_tree
from ...display.model_values import format_source_path, show
from ...moments import Reason
from ..abstract_steps import AbstractView, format_call
from .explain import explain_call
from .scope import SourceText

if TYPE_CHECKING:
    from ....models.language.specifications.attempts import AbstractState, Call

Objection = tuple[str, Place | None]


def explain_refinement(system: System, violated: str, states: Sequence[State]) -> tuple[Reason, ...] | None:
    """Explain why a run violates a refinement or an invariant of its specification, or else return None."""
    for refinement in refinements_of(type(system.protocol)).values():
        if violated == refinement.name:
            sentence, place = _Mismatch(AbstractView(system, refinement)).describe(states)
            return (make_reason(sentence, place or place_of(refinement.mapping)),)
        if violated in refinement.invariants:
            return _explain_invariant(AbstractView(system, refinement), violated, states[-1])
        if violated in refinement.step_invariants:
            view, original = AbstractView(system, refinement), refinement.step_invariants[violated]
            changes = view.list_changes(view.load(states[-2])[1], view.load(states[-1])[1])
            sentence = f"in {view.name}, {'; '.join(map(' '.join, changes))}, which {original.__name__} forbids"
            return (make_reason(sentence, place_of(original)),)
    return None


def make_reason(sentence: str, place: Place | None) -> Reason:
    """Return a reason that consists of a sentence about a line of the user's."""
    file, line = (format_source_path(place.file), place.line) if place else ("", 0)
    return Reason(sentence, file, line, sentence=sentence)


def _quote(place: Place) -> str:
    """Return the source of the expression at a place, on one line."""
    if place.end:
        return place.source()[place.column - 1 : place.end - 1]
    start = place.line, place.column - 1
    for node in ast.walk(read_tree(place.file)):  # the outermost comes first
        if isinstance(node, ast.expr) and (node.lineno, node.col_offset) == start:
            return SourceText(place.file, read_source(place.file)).segment(node)
    return place.source().strip()


def _explain_invariant(view: AbstractView, name: str, state: State) -> tuple[Reason, ...]:
    (model, abstract), original = view.load(state), view.refinement.invariants[name]
    reasons = explain_call(original, view.attempts.as_instance(model, abstract))
    fallback = f"{view.name} breaks its own invariant with {_format_state(view, abstract)}"
    if not reasons:
        return (make_reason(fallback, place_of(original)),)
    if any(reason.sentence for reason in reasons):
        return reasons
    return (replace(reasons[0], sentence=fallback), *reasons[1:])


def _format_state(view: AbstractView, state: AbstractState) -> str:
    return ", ".join(f"{name} = {show(value)}" for name, value in zip(view.refinement.spec.fields, state, strict=True))


class _Mismatch:
    def __init__(self, view: AbstractView) -> None:
        self._view, self._attempts, self._spec = view, view.attempts, view.refinement.spec

    def describe(self, states: Sequence[State]) -> Objection:
        """Describe the latest step that changes the abstract state, or else the first state."""
        loaded = [self._view.load(state) for state in states]
        for (before, old), (after, new) in reversed(list(pairwise(loaded))):
            if old != new:
                if self._view.refinement.named_steps:
                    reason, place = self._object_to_named(before, after, old, new)
                else:
                    reason, place = self._object_to_change(before, old, new)
                return f"in {self._view.name}, {self._format_changes(old, new)}, but {reason}", place
        return self._describe_start(*loaded[-1])

    def _format_changes(self, old: AbstractState, new: AbstractState) -> str:
        return "; ".join(f"{path} {change}" for path, change in self._view.list_changes(old, new)) or "nothing changes"

    def _describe_start(self, model: Protocol, state: AbstractState) -> Objection:
        text, starts = f"{self._view.name} cannot start with ", list(self._attempts.list_starts(model))
        if objection := self._object_to_state(model, state):
            return f"{text}{_format_state(self._view, state)}: {objection[0]}", objection[1]
        if matching := [call for call in starts if call.result == state]:
            reason, place = _describe_refusal(min(matching, key=_distance))
            return f"{text}{_format_state(self._view, state)}: {reason}", place
        if self._view.refinement.links.initials:
            return f"{text}{_format_state(self._view, state)}: no @initial method gives that state", None
        assert starts[0].result is not None
        wrong = [part for part in zip(self._spec.fields, state, starts[0].result, strict=True) if part[1] != part[2]]
        text += ", ".join(f"{name} = {show(value)} instead of {show(default)}" for name, value, default in wrong)
        return text, place_of_attribute(self._spec.cls, wrong[0][0]) if wrong else None

    def _object_to_state(self, model: Protocol, state: AbstractState) -> Objection | None:
        hints = {name: field.hint for name, field in self._spec.fields.items()}
        if name := self._attempts.find_misfit(model, hints, state):
            return f"that value of {name} is outside its type", place_of_attribute(self._spec.cls, name)
        if name := self._attempts.find_broken_assumption(model, state):
            return f"the assumption {name} excludes that state", place_of(getattr(self._spec.cls, name))
        return None

    def _object_to_change(self, model: Protocol, old: AbstractState, new: AbstractState) -> Objection:
        calls = list(self._attempts.list_calls(model, old))
        if matching := [call for call in calls if call.result == new]:
            closest = min(matching, key=_distance)
            if closest.refusals:
                return _describe_refusal(closest)
        if objection := self._object_to_state(model, new) or self._object_to_part(calls, old, new):
            return objection
        advice = f"if it takes several, name them with @{self._view.refinement.name}.steps"
        return f"no action makes that change, even without its guards; {advice}", None

    def _object_to_part(self, calls: Sequence[Call], old: AbstractState, new: AbstractState) -> Objection | None:
        """Name the action that makes the whole change and the least besides, with the rest of what it does."""
        candidates = []
        for call in calls:
            if call.result is None or call.result == new:
                continue
            fields = list(zip(old, new, call.result, strict=True))
            if all(reached == wanted for first, wanted, reached in fields if first != wanted):
                more = sum(reached != wanted for _, wanted, reached in fields)
                candidates.append(((len(call.refusals), more), call, call.result))
        if not candidates:
            return None
        _, call, result = min(candidates, key=lambda candidate: candidate[0])
        place = place_of(getattr(self._spec.cls, call.action))
        return (
            f"no action makes only that change: {format_call(call)} also has {self._format_changes(new, result)}",
            place,
        )

    def _object_to_named(self, before: Protocol, after: Protocol, old: AbstractState, new: AbstractState) -> Objection:
        calls, own_refusals = self._attempts.list_named(before, after, old)
        for call in calls:
            hints = self._view.refinement.links.arguments_of(call.action)
            if name := self._attempts.find_misfit(before, hints, tuple(call.arguments.values())):
                place = place_of(getattr(self._spec.cls, call.action))
                return f"in {format_call(call)}, the argument {name} is outside its type", place
            if call.refusals or call.result is None:
                return _describe_refusal(call)
            if objection := self._object_to_state(before, call.result):
                return f"after {format_call(call)}, {objection[0]}", objection[1]
        if own_refusals:
            return f"the named steps need {_quote(own_refusals[0])}", own_refusals[0]
        place = place_of(self._view.refinement.named_steps)
        if not calls or calls[-1].result is None:
            return "no action is named for this step", place
        named = ", then ".join(map(format_call, calls))
        parts = list(zip(self._spec.fields, old, calls[-1].result, new, strict=True))
        if unchanged := [name for name, first, reached, wanted in parts if first == reached != wanted]:
            return f"after {named}, {unchanged[0]} has not changed", place
        wrong = tuple(first if reached == wanted else reached for _, first, reached, wanted in parts)
        return f"after {named}, {self._format_changes(old, wrong)}", place


def _distance(call: Call) -> tuple[int, list[int]]:
    """Order calls by the number of false guards, and then by how late the first of them is."""
    return len(call.refusals), [-place.line for place in call.refusals]


def _describe_refusal(call: Call) -> Objection:
    if not call.refusals:
        return f"{format_call(call)} is not enabled", None
    return f"{format_call(call)} needs {_quote(call.refusals[0])}", call.refusals[0]
