"""The steps of a trace as a specification sees them: its actions, and the changes of its fields."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ...checker.semantics import State, System
from ...models.language import Map, Protocol
from ...models.language.excuses import ExcusingModel
from ...models.language.refinement import refinements_of
from ..display.model_values import format_keyword_call, order_values, show
from ..moments import Moment

if TYPE_CHECKING:
    from ...models.language.specifications.attempts import AbstractState, Call
    from ...models.language.specifications.mapping import Refinement


class AbstractView:
    """The states of a system under one of its refinement mappings."""

    def __init__(self, system: System, refinement: Refinement) -> None:
        from ...models.language.specifications.attempts import Attempts  # other models start sooner without it

        self.refinement, self.attempts = refinement, Attempts(refinement)
        self.name = refinement.spec.cls.__name__
        self._system = system

    def load(self, state: State, system: System | None = None) -> tuple[Protocol, AbstractState]:
        """Return the protocol object and the abstract state. Raises: whatever the mapping does."""
        model = (system or self._system).new_view().load(state)
        return model, self.refinement.abstract_state(model)

    def list_actions(self, before: State, after: State) -> list[Call]:
        """Return the named steps of a step, or else each action that could have made its change."""
        (earlier, old), (later, new) = self.load(before), self.load(after)
        if old == new:
            return []
        if self.refinement.named_steps:
            return self.attempts.list_named(earlier, later, old)[0]
        return [call for call in self.attempts.list_calls(earlier, old) if call.result == new and not call.refusals]

    def list_changes(self, old: AbstractState, new: AbstractState) -> Iterator[tuple[str, str]]:
        """Yield the path and the description of each change between two abstract states."""
        for field, was, now in zip(self.refinement.spec.fields, old, new, strict=True):
            yield from _diff_values(field, was, now)

    def describe_step(self, before: State, after: State) -> list[str]:
        """Return the lines for a step in a trace."""
        calls = self.list_actions(before, after)
        if not self.refinement.named_steps:
            calls = calls[:1]
        changes = self.list_changes(self.load(before)[1], self.load(after)[1])
        actions = [f"as {self.name}.{format_call(call)}" for call in calls]
        return [*actions, *(f"{self.name}.{path}  {change}" for path, change in changes)]


def format_call(call: Call) -> str:
    """Format an action with its arguments."""
    return format_keyword_call(call.action, call.arguments.items())


def _diff_values(path: str, old: Any, new: Any) -> Iterator[tuple[str, str]]:
    if old == new:
        return
    if isinstance(old, Map | dict) and isinstance(new, Map | dict) and old.keys() == new.keys():
        for key in new:
            yield from _diff_values(f"{path}[{show(key)}]", old[key], new[key])
    elif isinstance(old, set | frozenset) and isinstance(new, set | frozenset):
        members = {"gains": order_values(new - old), "loses": order_values(old - new)}
        yield (
            path,
            "; ".join(f"{verb} {', '.join(map(show, items))}" for verb, items in members.items() if items),
        )
    else:
        yield path, f"{show(old)} -> {show(new)}"


def describe_abstract_steps(system: System, moments: Sequence[Moment]) -> Mapping[int, list[str]]:
    """Return the lines on the specifications for each step that changes one."""
    lines: dict[int, list[str]] = {}
    for refinement in refinements_of(type(system.protocol)).values():
        view = AbstractView(system, refinement)
        for number in range(1, len(moments)):
            before, after = moments[number - 1].state, moments[number].state
            if before is not None and after is not None:
                # The mapping may fail in a state that a proof assumes.
                with ExcusingModel("describing an abstract step"):
                    lines.setdefault(number, []).extend(view.describe_step(before, after))
    return lines
