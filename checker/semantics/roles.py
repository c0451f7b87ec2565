"""Refuse a method that lacks the role which one of its decorators needs.

    @failure
    def expire(self) -> None: ...    # without @action, this is no step

A check would pass without that step. Refusing a harmless decorator costs its author one line, so that is the safe side.
"""

from __future__ import annotations

from collections.abc import Collection

from ...models.language import ModelError, Process, Protocol
from ...models.language.decorators import MethodRole, method_role
from ...models.language.errors import place_of
from ...models.language.hints import own_attributes
from ...models.language.inheritance import PROPERTY_LISTS
from ...models.language.memo import once_per_check
from ...models.language.needs import Need, needs_of
from ...models.language.protocol import cluster_classes
from ...models.language.recovery import retransmissions_of
from ...models.language.sources import function_of

_ADVICE = {
    Need.ACTION: "add @action",
    Need.STEP: "add @action or @receive",
    Need.PROPERTY: "add @invariant, @step_invariant or @lemma",
    Need.STEP_INVARIANT: "add @step_invariant",
    Need.PROTOCOL_METHOD: "move it to the protocol, which sees all processes",
    Need.PROCESS_HELPER: "put it on a plain method of a process that returns a bool",
}

_PLACES = (Need.PROTOCOL_METHOD, Need.PROCESS_HELPER)
"""The needs that depend on the kind of class, which a mixin alone does not tell."""


@once_per_check
def require_roles(model: type[Protocol]) -> None:
    """Raise `ModelError` if a decorator in a protocol, its processes or their bases would be ignored."""
    _require_in(model)
    for process in cluster_classes(model).values():
        _require_in(process)


def _require_in(cls: type) -> None:
    for owner in cls.__mro__:
        for name, member in own_attributes(owner).items():
            method = function_of(member)
            for decorator, need in needs_of(method):
                if _is_met(need, cls, name):  # the role may come from a subclass or a mixin
                    continue
                if need not in _PLACES and _is_met(need, owner, name):  # a subclass has given it another role
                    continue
                raise _make_error(f"{owner.__name__}.{name}", method, decorator, need, _find_role(cls, name))


def _is_met(need: Need, cls: type, name: str) -> bool:
    role = _find_role(cls, name)
    match need:
        case Need.ACTION:
            return role is MethodRole.ACTION
        case Need.STEP:
            return role in (MethodRole.ACTION, MethodRole.RECEIVE)
        case Need.PROPERTY:
            is_declared = role in (MethodRole.INVARIANT, MethodRole.STEP_INVARIANT, MethodRole.LEMMA)
            return is_declared or _is_listed(cls, name, PROPERTY_LISTS)
        case Need.STEP_INVARIANT:
            return role is MethodRole.STEP_INVARIANT or _is_listed(cls, name, ["step_invariants"])
        case Need.PROTOCOL_METHOD:
            return not issubclass(cls, Process)
        case Need.PROCESS_HELPER:
            return role is None and issubclass(cls, Process)


def _find_role(cls: type, name: str) -> MethodRole | None:
    for base in cls.__mro__:
        if role := method_role(vars(base).get(name)):
            return role
    return MethodRole.ACTION if name in retransmissions_of(cls) else None


def _is_listed(cls: type, name: str, kinds: Collection[str]) -> bool:
    """Return whether one of these lists, such as `invariants`, has a function of this name, here or in a base."""
    lists = [vars(base).get(kind) for base in cls.__mro__ for kind in kinds]
    functions = [function for listed in lists if isinstance(listed, tuple | list) for function in listed]
    return any(getattr(function, "__name__", None) == name for function in functions)


def _make_error(label: str, method: object, decorator: str, need: Need, role: MethodRole | None) -> ModelError:
    return ModelError(
        "missing-role",
        f"{label} has {decorator}, but is not {need.value}",
        place=place_of(method),
        because=f"{decorator} only describes {need.value}, so the check would ignore it",
        instead=f"remove {decorator}" if role else f"{_ADVICE[need]}, or remove {decorator}",
    )
