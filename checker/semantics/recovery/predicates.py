"""Evaluation of a recovery goal, its precondition and its timer rule."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from typing import Any, NoReturn

from ....models.language import ModelError, Protocol, Ref
from ....models.language.errors import place_of
from ....models.language.fields import StorageClass
from ....models.language.records import is_signed
from ....models.language.recovery import RecoveryGoal
from ..properties import PropertyFailed, evaluate_predicate
from ..state import State, freeze_value
from ..system import System
from ..views import View
from .down import DownFields
from .watched_view import Read, WatchedView

Down = tuple[Ref[Any], ...]
"""The processes that stay down."""


class GoalPredicates:
    """The predicates of a goal. Each takes a state and the processes that stay down. Raises: `PropertyFailed`."""

    def __init__(
        self, system: System, goal: RecoveryGoal, down_fields: DownFields | None = None, view: type[View] = View
    ) -> None:
        cls = type(system.protocol)
        self.ghosts = frozenset(name for name, field in cls._declared.items() if field.keeping is StorageClass.GHOST)
        self._goal, self._down_fields = goal, down_fields
        self._down: Collection[Ref[Any]] = ()
        self._view = view(system.shape, system.sent, system.under_way, lambda _, ref: ref in self._down, system.faulty)
        self._shape = system.shape
        self._view.protocol.__class__ = _hide_history(cls, self.ghosts)

    def load(self, state: State, down: Collection[Ref[Any]]) -> View:
        """Return the view on which the predicates run."""
        self._down = down
        self._view.load(self._down_fields.show(state, down) if self._down_fields else state)
        return self._view

    def is_reached(self, state: State, down: Collection[Ref[Any]]) -> bool:
        """Evaluate the goal."""
        return self._evaluate(self._goal.method, self.load(state, down).protocol)

    def select_applicable(self, state: State, choices: Iterable[Down]) -> Iterator[Down]:
        """Yield the choices of processes that stay down for which the precondition holds."""
        protocol = self.load(state, ()).protocol
        for down in choices:
            self._down = down
            if self._goal.when is None or self._evaluate(self._goal.when, protocol):
                yield down

    def resets_timer(self, state: State, down: Collection[Ref[Any]], number: int, senders: frozenset[Ref[Any]]) -> bool:
        """Evaluate the timer rule for a process."""
        view, rule = self.load(state, down), self._goal.resets_timer
        return rule is not None and self._evaluate(rule, view.protocol, view.processes[number], senders)

    def find_forwarded(self, state: State, down: Collection[Ref[Any]]) -> frozenset[Any]:
        """Return the well-typed messages whose signatures the goal says are forwarded."""
        assert self._goal.forwarded is not None
        try:
            messages = [*self._goal.forwarded(self.load(state, down).protocol)]
            for unsigned in messages:
                if not is_signed(type(unsigned)):
                    what = f"forwarded=... returns {unsigned!r}, which is not a signed message"
                    raise ModelError("recovery-goal", what, place=place_of(self._goal.forwarded))
        except Exception as cause:
            raise PropertyFailed(self._name_of(self._goal.forwarded), cause) from cause
        frozen = (freeze_value(self._shape.message_converter.freeze(message)) for message in messages)
        return frozenset(message for message in frozen if self._shape.resolver.record(type(message)).contains(message))

    def _evaluate(self, function: Callable[..., bool], *arguments: object) -> bool:
        return evaluate_predicate(self._name_of(function), _call_strictly, function, *arguments)

    def _name_of(self, function: Callable[..., object]) -> str:
        """Return the name under which an error in the goal, or in one of its options, is reported."""
        if function is self._goal.method:
            return self._goal.name
        name = getattr(function, "__name__", "<lambda>")
        return f"a lambda of {self._goal.name}" if name == "<lambda>" else name


class WatchedPredicates(GoalPredicates):
    """The predicates of a goal, which also tell what they have read."""

    def __init__(self, system: System, goal: RecoveryGoal, down_fields: DownFields) -> None:
        super().__init__(system, goal, down_fields, WatchedView)

    def take_reads(self) -> list[Read]:
        """Return the fields that were read since the last call, in order and with repetitions."""
        assert isinstance(self._view, WatchedView)
        return self._view.take_reads()


def _call_strictly(function: Callable[..., object], *arguments: object) -> bool:
    answer = function(*arguments)
    # A forgotten `return` would otherwise read as a false precondition, and skip every state.
    if not isinstance(answer, bool):
        what = f"{function.__name__} returns {answer!r}, which is not a bool"
        raise ModelError("recovery-goal", what, place=place_of(function), instead="return True or False on every path")
    return answer


def _hide_history(cls: type[Protocol], ghosts: frozenset[str]) -> type[Protocol]:
    """Return a subclass in which reading ghost fields or messages is an error, since recovery does not update them."""

    def hide(name: str) -> property:
        def reject(_: Protocol) -> NoReturn:
            raise ModelError("recovery-goal", f"{name} is not available during recovery; read the processes' fields")

        return property(reject)

    return type(cls.__name__, (cls,), {name: hide(name) for name in (*ghosts, "sent", "under_way")})
