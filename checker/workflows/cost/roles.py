"""Request, decision and answer roles, as declared by a model's decorators."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any

from ....models.language import ModelError, Protocol, Ref
from ....models.language.decorators import CostRole, find_cost_method, has_cost_role
from ....models.language.errors import place_of
from ...semantics import State, Step, System
from ...semantics.inbox import Inbox
from ...semantics.local_transitions import Effect
from ...semantics.state import Locals

ProcessStatus = Callable[[CostRole, Ref[Any]], bool]
"""Predicate for whether a process can take a request, knows a decision or has its answer."""


class RequestRoles:
    """The processes that take requests, learn decisions and await answers.

    Raises: `ModelError` if the protocol lacks the decorators.
    """

    def __init__(self, system: System) -> None:
        self._system = system
        self._view = system.new_view()
        self._methods = {part: self._find_decorated_methods(part) for part in CostRole}
        self._marked = {part: self._list_marked_methods(part) for part in CostRole}
        self.askable, self.learners, self.clients, _ = (self._find_processes(part) for part in CostRole)
        if not self.askable or not (self.learners or self.clients):
            raise _make_missing_decorator_error(
                type(system.protocol), CostRole.DECISION if self.askable else CostRole.REQUEST
            )

    def _find_decorated_methods(self, part: CostRole) -> dict[str, str]:
        methods = {name: find_cost_method(cls, part) for name, cls in self._system.shape.classes.items()}
        return {name: method for name, method in methods.items() if method}

    def _list_marked_methods(self, part: CostRole) -> dict[str, set[str]]:
        classes = self._system.shape.classes
        return {
            name: {method for method in dir(cls) if has_cost_role(cls, method, part)} for name, cls in classes.items()
        }

    def _find_processes(self, part: CostRole) -> tuple[Ref[Any], ...]:
        return tuple(ref for ref in self._system.refs if ref.cluster in self._methods[part])

    def is_part(self, part: CostRole, step: Step) -> bool:
        """Return whether a step's method has the decorator `part`."""
        return step.process is not None and step.name in self._marked[part][step.process.cluster]

    def allows(self, step: Step, asked: Collection[Ref[Any]], failure_free: bool) -> bool:
        """Return whether a step is allowed if only `asked` take requests. `failure_free` excludes `@failure`."""
        is_request = self.is_part(CostRole.REQUEST, step)
        return not (failure_free and self.is_part(CostRole.FAILURE, step)) and (step.process in asked or not is_request)

    def holds(self, part: CostRole, process: Ref[Any], fields: Locals, inbox: Inbox | None) -> bool:
        """Return whether a process with `fields` can take a request, knows a decision or has its answer."""
        method, number = self._methods[part].get(process.cluster), self._system.number(process)
        if method is None:
            return False
        if part is CostRole.REQUEST:
            moves = self._system.moves.actions(number, fields, inbox)
            return any(self.is_part(part, step) and isinstance(done, Effect) for step, done in moves)
        try:
            return bool(getattr(self._view.lend(number, fields), method)())
        except Exception as cause:
            raise ModelError("no-cost", f"{process}.{method}() fails: {cause!r}") from cause

    def in_state(self, state: State) -> ProcessStatus:
        """Return `holds` bound to the process fields in `state`."""
        return lambda part, process: self.holds(
            part, process, state.processes[self._system.number(process)], self._system.inbox(state, process)
        )


def _make_missing_decorator_error(protocol: type[Protocol], part: CostRole) -> ModelError:
    return ModelError(
        "no-cost",
        f"{protocol.__name__} has no process with a method marked {part.value}",
        place=place_of(protocol),
        because="cost is measured from a client request until processes know the decision",
        instead="mark the action that takes a request @from_client, and a helper @knows_decision that returns whether "
        "a process knows a decision",
    )
