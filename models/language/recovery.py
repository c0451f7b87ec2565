"""Declarations for the recovery check: goals, timers, operator actions and retransmissions."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from types import CodeType, FunctionType
from typing import Any

from .decorators import make_conflict_error, method_role
from .errors import ModelError, place_of
from .hints import signature_of
from .needs import Need, declare_need
from .origins import Origin, origin_of
from .parameters import parameter_type
from .values import Ref

_GOAL = "__quorate_goal__"
_ROLE = "__quorate_recovery_role__"
_RETRANSMITS = "__quorate_retransmits__"

TimerRule = Callable[[Any, Any, frozenset[Ref[Any]]], bool]
"""A predicate over the protocol, a process, and the identities of those that would send to it."""


@dataclass(frozen=True)
class RecoveryGoal:
    """A goal method with the arguments of its `@recovery_goal`."""

    method: Callable[[Any], bool]
    when: Callable[[Any], bool] | None
    headroom: tuple[str, ...]
    probe: bool
    resets_timer: TimerRule | None
    down: int
    reliable: bool
    name: str = ""
    idle: bool = False
    forwarded: Callable[[Any], Iterable[object]] | None = None

    @property
    def parts(self) -> tuple[object, ...]:
        """The goal, its precondition, its timer rule and, if it has one, its rule for forwarding."""
        return self.method, self.when, self.resets_timer, *filter(None, [self.forwarded])


def recovery_goal[F: Callable[..., Any]](
    *,
    when: Callable[[Any], bool] | None = None,
    headroom: tuple[str, ...] = (),
    probe: bool = False,
    resets_timer: TimerRule | None = None,
    down: int = 0,
    reliable: bool = False,
    idle: bool = False,
    forwarded: Callable[[Any], Iterable[object]] | None = None,
) -> Callable[[F], F]:
    """Declare a protocol method as a goal that stays reachable from every state, once faults stop.

    `when(protocol)` is the precondition: states in which it is false need not recover. Up to `down` processes may stay
    down for good: any of them, unless the precondition uses `is_down` to say which. With `probe`, each process is
    offered one new request through its `@from_client` action, and the goal counts only after one has changed a field.
    With `idle`, no such action is taken, so the goal must be reachable without a new request.

    Bounds that prune a step are raised during recovery. So are those in a guard or in the range of an argument, with a
    warning unless `headroom` names them. `resets_timer(protocol, process, senders)` disables the `@timer` actions of a
    process while it is true; `senders` are the identities of those that have an action which sends to it, and that is
    enabled or only stopped by a bound. Messages in flight are lost when recovery starts, unless the network is a
    `Fifo` or `reliable` is set.

    Byzantine processes stay silent during recovery. `forwarded(protocol)` returns the signed messages for which a
    correct process holds a certificate when recovery starts. All signatures on those can be heard, also faulty ones.

    An override inherits these settings, unless it repeats the decorator. If `when`, `resets_timer` and `forwarded` are
    methods of the protocol, subclasses can override them too.
    """

    def mark(method: F) -> F:
        if _GOAL in vars(method):
            raise make_conflict_error(method, "@recovery_goal", "another @recovery_goal")
        declare_need(method, "@recovery_goal", Need.PROTOCOL_METHOD)
        vars(method)[_GOAL] = RecoveryGoal(
            method, when, headroom, probe, resets_timer, down, reliable, "", idle, forwarded
        )
        return method

    return mark


class RecoveryRole(Enum):
    """The treatment of a method during recovery."""

    TIMER = "@timer"
    OPERATOR = "@operator_action"
    RETRANSMISSION = "@retransmission"


def _set_role[F: Callable[..., Any]](method: F, role: RecoveryRole) -> F:
    earlier = getattr(method, _ROLE, role)
    if earlier not in (role, RecoveryRole.RETRANSMISSION):
        raise make_conflict_error(method, role.value, earlier.value)
    declare_need(method, role.value, Need.ACTION)
    vars(method)[_ROLE] = role
    return method


def timer[F: Callable[..., Any]](method: F) -> F:
    """Mark an action as a timeout, which cannot fire during recovery while the goal's `resets_timer` is true."""
    return _set_role(method, RecoveryRole.TIMER)


def operator_action[F: Callable[..., Any]](method: F) -> F:
    """Mark an action that recovery must not depend on, such as an operator's command or optional housekeeping."""
    return _set_role(method, RecoveryRole.OPERATOR)


def retransmission[F: Callable[..., Any]](method: F) -> F:
    """Declare a process method that sends an earlier message again. Use it in place of `@action`.

    It is an action in every check and proof, so whatever it sends is checked. It must not change a field. Unlike
    `@action`, it leaves the state space finite on a network without bounds, and `cost` does not count it.
    """
    declare_need(method, "@retransmission", Need.ACTION)  # which it meets itself, unless the method has another role
    vars(method).setdefault(_ROLE, RecoveryRole.RETRANSMISSION)  # @timer decides the role, in either order
    vars(method)[_RETRANSMITS] = True
    return method


def recovery_roles(cls: type) -> dict[str, RecoveryRole]:
    """Return the declared or inherited role of each marked method."""
    return _find_marks(cls, _ROLE)


def retransmissions_of(cls: type) -> tuple[str, ...]:
    """Return the methods that only `@retransmission` makes a step. An override inherits this."""
    marked = _find_marks(cls, _RETRANSMITS)
    return tuple(name for name in marked if not any(method_role(vars(base).get(name)) for base in cls.__mro__))


def recovery_goals(cls: type) -> tuple[RecoveryGoal, ...]:
    """Return the goals of a protocol, base classes first. Raises: `ModelError` if one is declared incorrectly."""
    return tuple(_validate(goal, cls) for goal in _bind_goals(cls))


def _bind_goals(cls: type) -> Iterator[RecoveryGoal]:
    def bind(function: Any) -> Any:
        names = (name for base in cls.__mro__ for name, member in vars(base).items() if member is function)
        return next((getattr(cls, name) for name in names), function) if function else None

    for name, goal in _find_marks(cls, _GOAL).items():
        rules = {rule: bind(getattr(goal, rule)) for rule in ("when", "resets_timer", "forwarded")}
        yield replace(goal, name=name, method=getattr(cls, name), **rules)


def recovery_functions(classes: Sequence[type]) -> list[FunctionType]:
    """Return the goals and retransmissions of a protocol and its processes, and the functions that they may call."""
    resends = [getattr(cls, name) for cls in classes for name in retransmissions_of(cls)]
    return with_callees(
        [*resends, *(part for cls in classes for goal in _bind_goals(cls) for part in goal.parts)], classes
    )


def goal_functions(goal: RecoveryGoal, protocol: type) -> list[FunctionType]:
    """Return the functions that define a goal, apart from the methods of processes."""
    return with_callees(goal.parts, [protocol])


def with_callees(roots: Iterable[object], classes: Sequence[type]) -> list[FunctionType]:
    """Follow names through the given classes and each function's module. The code is not compiled, so has no IR."""
    functions, names = [root for root in roots if isinstance(root, FunctionType)], set[str]()
    for function in functions:  # grows while it is read
        new = [name for name in dict.fromkeys(_mentioned_names(function.__code__)) if name not in names]
        names.update(new)
        scopes = [function.__globals__, *(vars(base) for cls in classes for base in cls.__mro__)]
        functions += [scope[name] for name in new for scope in scopes if isinstance(scope.get(name), FunctionType)]
    return [callee for callee in dict.fromkeys(functions) if origin_of(callee) is not Origin.LANGUAGE]


def _mentioned_names(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _mentioned_names(constant)


def _find_marks(cls: type, mark: str) -> dict[str, Any]:
    methods = ((name, member) for base in reversed(cls.__mro__) for name, member in vars(base).items())
    return {name: vars(member)[mark] for name, member in methods if inspect.isfunction(member) and mark in vars(member)}


def _validate(goal: RecoveryGoal, cls: Any) -> RecoveryGoal:
    def reject(what: str, instead: str) -> ModelError:
        place = place_of(goal.method if inspect.isfunction(goal.method) else cls)
        return ModelError("recovery-goal", f"the goal {goal.name} {what}", place=place, instead=instead)

    if not inspect.isfunction(goal.method) or len(signature_of(goal.method).parameters) != 1:
        raise reject("is not a method without arguments", f"write def {goal.name}(self) -> bool")
    bounds = [name for name, value in cls._defaults.items() if parameter_type(value) is int]
    if not isinstance(goal.headroom, tuple) or not set(goal.headroom) <= set(bounds):
        raise reject(f"has headroom={goal.headroom!r}", f"give a tuple of integer parameters: {tuple(bounds)!r}")
    if type(goal.down) is not int or goal.down < 0:
        raise reject(f"has down={goal.down!r}", "give the number of processes that may stay down, such as down=1")
    if goal.probe and goal.idle:
        raise reject("has both probe=True and idle=True", "keep one: probe offers a new request, and idle forbids it")
    return goal
