"""The decorators and guards of the modelling language."""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from enum import Enum
from typing import Any, overload

from .errors import ModelError, place_of
from .memo import once_per_check
from .needs import Need, declare_need


class MethodRole(Enum):
    """The role that a decorator gives a method."""

    ACTION = "action"
    RECEIVE = "receive"
    RESTART = "restart"
    INITIAL = "initial"
    HISTORY = "history"
    INVARIANT = "invariant"
    STEP_INVARIANT = "step invariant"
    LEMMA = "lemma"
    CONSTRAINT = "constraint"
    ASSUME = "assume"
    FITS = "fits"


def method_role(method: object) -> MethodRole | None:
    """Return the role of a decorated method, or None."""
    role = getattr(method, "__quorate_mark__", None)
    return role if isinstance(role, MethodRole) else None


REFINEMENT_PREFIX = "_refinement_"
"""The start of the names of the fields and methods that `@refines` generates, which reports leave out."""


@once_per_check
def methods_with_role(cls: type, mark: MethodRole) -> tuple[str, ...]:
    """Return the names of the methods with this role, base classes first. An override keeps its base's position.

    The history method of a refinement comes last, since a mapping may read the ghost fields that the others write.
    """
    roles: dict[str, MethodRole | None] = {}
    for base in reversed(cls.__mro__):
        for name, member in vars(base).items():
            roles[name] = method_role(member) or roles.get(name)  # an undecorated override inherits the role
    names = [name for name, role in roles.items() if role is mark]
    return tuple(sorted(names, key=lambda name: name.startswith(REFINEMENT_PREFIX)))


_ALSO_LEMMA = "__quorate_helps__"
_RULE = "__quorate_rule__"
_KEEPS = "__quorate_keeps__"


def _set_role[F: Callable[..., Any]](method: F, mark: MethodRole) -> F:
    earlier = method_role(method)
    if earlier and earlier is not mark and {earlier, mark} != {MethodRole.LEMMA, MethodRole.INVARIANT}:
        raise make_conflict_error(method, f"@{mark.name.lower()}", f"@{earlier.name.lower()}")
    vars(method)["__quorate_mark__"] = mark
    return method


def make_conflict_error[F: Callable[..., Any]](method: F, outer: str, inner: str) -> ModelError:
    """Return the error for two decorators of which a method could keep only one."""
    return ModelError(
        "two-roles",
        f"{method.__name__} has both {outer} and {inner}",
        place=place_of(method),
        because="a method can have only one of them, so the check would ignore the other",
        instead="remove one, or write a method for each",
    )


def action[F: Callable[..., Any]](method: F) -> F:
    """Declare a step that a process or the protocol can take spontaneously.

    The checker tries every combination of arguments. Use `require` for the guard.
    """
    return _set_role(method, MethodRole.ACTION)


@overload
def receive[F: Callable[..., Any]](method: F, /) -> F: ...
@overload
def receive[F: Callable[..., Any]](*, keeps: bool) -> Callable[[F], F]: ...
def receive[F: Callable[..., Any]](method: F | None = None, /, *, keeps: bool = False) -> F | Callable[[F], F]:
    """Declare a message handler: `def on_vote(self, m: Vote, sender: Ref[Server])`. The sender is optional.

    If a `require` fails, the message stays in the network. With `@receive(keeps=True)` it also stays after the step,
    and can be received any number of times. That is a model error on a `Fifo`, where it would block the queue.
    """

    def mark(handler: F) -> F:
        vars(handler)[_KEEPS] = bool(keeps)
        return _set_role(handler, MethodRole.RECEIVE)

    return mark if method is None else mark(method)


def keeps_message(cls: type, name: str) -> bool:
    """Return whether a handler leaves its message in the network. An undecorated override inherits the setting."""
    settings = (getattr(vars(base).get(name), _KEEPS, None) for base in cls.__mro__)
    return next((keeps for keeps in settings if keeps is not None), False)


def restart[F: Callable[..., Any]](method: F) -> F:
    """Declare the recovery method that runs after a crash resets the volatile fields: `def recover(self) -> None`.

    It may read durable fields, assign fields and send messages. The crash and the restart are one step, so a failed
    `require` disables the crash. A process that stays down does not restart.

    It may have parameters, such as how much of the log survived. Each choice of arguments is a crash step.
    """
    return _set_role(method, MethodRole.RESTART)


def initial[F: Callable[..., Any]](method: F) -> F:
    """Declare a protocol method that sets fields before the first step. Each choice of arguments gives a state.

    It may assign those of the protocol and of its processes: `self.nodes[primary].is_primary = True`. A crash resets a
    volatile field to its declared default, and not to this value.
    """
    return _set_role(method, MethodRole.INITIAL)


def history[F: Callable[..., Any]](method: F) -> F:
    """Declare a protocol method that updates ghost fields after every step: `def remember(self, before: Raft)`.

    It sees the states before and after the step. It writes only the protocol's ghost fields, so it cannot affect
    behaviour. These are the history variables of Abadi and Lamport, "The Existence of Refinement Mappings", 1991.
    """
    return _set_role(method, MethodRole.HISTORY)


def invariant[F: Callable[..., Any]](method: F) -> F:
    """Declare a protocol method that must return true in every reachable state."""
    vars(method)[_ALSO_LEMMA] = method_role(method) is MethodRole.LEMMA
    return _set_role(method, MethodRole.INVARIANT)


def step_invariant[F: Callable[..., Any]](method: F) -> F:
    """Declare a protocol method that must return true for every transition: `def stays(self, after: Raft)`."""
    return _set_role(method, MethodRole.STEP_INVARIANT)


def lemma[F: Callable[..., Any]](method: F) -> F:
    """Declare an auxiliary invariant that strengthens an inductive proof.

    A search checks a lemma only if it is selected by name, so lemmas do not slow down the default check. Add
    `@invariant` to check it in every search as well.
    """
    if method_role(method) is not MethodRole.INVARIANT:
        return _set_role(method, MethodRole.LEMMA)
    vars(method)[_ALSO_LEMMA] = True
    return method


def is_also_lemma(method: object) -> bool:
    """Return whether an invariant is also declared as a lemma."""
    return bool(getattr(method, _ALSO_LEMMA, False))


def constraint[F: Callable[..., Any]](method: F) -> F:
    """Declare a state constraint that bounds the search, like TLC's CONSTRAINT.

    States that fail it are checked, but neither counted nor expanded.
    """
    return _set_role(method, MethodRole.CONSTRAINT)


def assume[F: Callable[..., Any]](method: F) -> F:
    """Declare an assumption about the environment, such as clocks or failures: `def in_time(self) -> bool`.

    Initial states and successors that violate it are discarded without checking any property. It is evaluated after the
    `@history` methods. Every result lists the model's assumptions.
    """
    return _set_role(method, MethodRole.ASSUME)


def fits[F: Callable[..., Any]](method: F) -> F:
    """Declare a constraint on the protocol's parameters: `def quorums_meet(self) -> bool`.

    It may read parameters and cluster sizes (`len(self.acceptors)`), but not state. If it is false, instantiating the
    protocol raises the model error `does-not-fit`, which quotes its docstring. Overrides inherit the decorator.
    """
    return _set_role(method, MethodRole.FITS)


def vacuous_unless[F: Callable[..., Any]](
    witness: Callable[[Any], bool], *, required: bool = False
) -> Callable[[F], F]:
    """Declare a property *vacuous* if no reachable state satisfies `witness`.

    A vacuous property is a warning. Use `required=True` for a witness of basic progress, such as an elected leader or a
    decided value: a model that never reaches it is inconclusive, unless the bounds are too small to reach it.
    """

    def mark(function: F) -> F:
        if vars(function).get("__quorate_witness__", witness) is not witness:
            raise make_conflict_error(function, "@vacuous_unless", "another @vacuous_unless")
        declare_need(function, "@vacuous_unless", Need.PROPERTY)
        vars(function).update(__quorate_witness__=witness, __quorate_required__=required)
        return function

    return mark


def design_rule[F: Callable[..., Any]](method: F) -> F:
    """Label a property as a design rule: a means by which this design achieves its guarantees, such as voting once.

    A safe optimisation may break a rule, so `--waive` can skip it. Every other property is a guarantee. A rule
    that is a step invariant does not apply to a step that loses or restores a disk.
    """
    declare_need(method, "@design_rule", Need.PROPERTY)
    vars(method)[_RULE] = True
    return method


def is_design_rule(function: object) -> bool:
    """Return whether this function is itself decorated with `@design_rule`."""
    return bool(getattr(function, _RULE, False))


def quorum[F: Callable[..., Any]](method: F) -> F:
    """Declare a protocol helper as a quorum predicate: `def is_quorum(self, some: frozenset[Value]) -> bool`.

    You guarantee that any two quorums intersect and that every superset of a quorum is a quorum. The result may depend
    on the set and on parameters, but not on state. An unbounded proof uses only these facts; a search is unaffected.
    Overrides inherit the decorator.
    """
    vars(method)["__quorate_quorum__"] = True
    return method


def is_quorum_predicate(method: object) -> bool:
    """Return whether this method is itself decorated with `@quorum`."""
    return bool(getattr(method, "__quorate_quorum__", False))


def between_crashes[F: Callable[..., Any]](function: F) -> F:
    """Exempt crash steps, which reset volatile fields, from a step invariant."""
    declare_need(function, "@between_crashes", Need.STEP_INVARIANT)
    vars(function)["__quorate_between_crashes__"] = True
    return function


class CostRole(Enum):
    """The role of a method in cost analysis."""

    REQUEST = "@from_client"
    DECISION = "@knows_decision"
    ANSWER = "@has_answer"
    FAILURE = "@failure"


_COST_ROLE = "__quorate_part__"


def _set_cost_role[F: Callable[..., Any]](method: F, part: CostRole, need: Need) -> F:
    earlier = getattr(method, _COST_ROLE, part)
    if earlier is not part:
        raise make_conflict_error(method, part.value, earlier.value)
    declare_need(method, part.value, need)
    vars(method)[_COST_ROLE] = part
    return method


def from_client[F: Callable[..., Any]](method: F) -> F:
    """Mark the action in which a process accepts a client request. `quorate cost` measures from this step."""
    return _set_cost_role(method, CostRole.REQUEST, Need.ACTION)


def knows_decision[F: Callable[..., Any]](method: F) -> F:
    """Mark the helper that returns whether a process knows of a decision: `def has_committed(self) -> bool`."""
    return _set_cost_role(method, CostRole.DECISION, Need.PROCESS_HELPER)


def has_answer[F: Callable[..., Any]](method: F) -> F:
    """Mark the helper that returns whether a client has its response: `def is_served(self) -> bool`.

    In a model without clients, a request is answered once the process that accepted it knows the decision.
    """
    return _set_cost_role(method, CostRole.ANSWER, Need.PROCESS_HELPER)


def failure[F: Callable[..., Any]](method: F) -> F:
    """Mark an action in which a process fails or wrongly suspects another.

    Use it for failures that are not declared in `faults`. Cost analysis excludes these steps, and so does
    recovery unless they are also marked `@timer`.
    """
    return _set_cost_role(method, CostRole.FAILURE, Need.ACTION)


def has_cost_role(cls: type, name: str, part: CostRole) -> bool:
    """Return whether a method declares or inherits this role."""
    return any(getattr(vars(base).get(name), _COST_ROLE, None) is part for base in cls.__mro__)


def find_cost_method(cls: type, part: CostRole) -> str | None:
    """Return the name of the method with this role in a class or its bases, or None."""
    marked = (
        name for base in cls.__mro__ for name, member in vars(base).items() if getattr(member, _COST_ROLE, None) is part
    )
    return next(marked, None)


class Disabled(Exception):
    """Raised when a guard fails, to disable the current step."""


IGNORED_GUARDS: ContextVar[list[object] | None] = ContextVar("ignored_guards", default=None)
"""If this is a list, a false guard is added to it and the step goes on. Only the update of a saved trace sets it."""


def require(condition: object) -> None:
    """Guard the current step: disable it unless `condition` is true."""
    if not condition:
        ignored = IGNORED_GUARDS.get()
        if ignored is None:
            raise Disabled
        ignored.append(condition)


def present[T](value: T | None) -> T:
    """Return `value`, or disable the current step if it is None: `holder = present(self.holder)`.

    Unlike `require(value is not None)`, this also narrows the type for a type checker.
    """
    if value is None:
        raise Disabled
    return value
