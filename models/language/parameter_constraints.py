"""Evaluate a protocol's parameter constraints (`@fits`), and find nearby values that satisfy them."""

from __future__ import annotations

import inspect
from collections import deque
from collections.abc import Container, Iterator, Mapping
from types import FunctionType
from typing import Any, NamedTuple

from .decorators import MethodRole, method_role
from .errors import ModelError
from .memo import once_per_check, remember
from .parameters import resolve_derived, source_parameters, without_derived
from .sources import locate_name


class FailedConstraint(NamedTuple):
    """A violated parameter constraint, the parameters it read, and an explanation."""

    rule: str
    accessed: tuple[str, ...]
    because: str


def validate_parameters(model: type[Any], given: Mapping[str, Any]) -> Mapping[str, Any]:
    """Resolve derived parameters and return all values. Raise `ModelError` if a domain or constraint is violated."""
    parameters = resolve_derived(model, given)
    broken = _first_failure(model, parameters)
    if broken is not None:
        values = ", ".join(f"{name}={parameters[name]}" for name in broken.accessed)
        raise ModelError(
            "does-not-fit",
            f"the parameters of {model.__name__} are incompatible: {values}",
            place=locate_name(_function(model, broken.rule)),
            because=broken.because,
            instead=_advice(model, given, broken),
        )
    return parameters


def _first_failure(model: type[Any], parameters: Mapping[str, Any]) -> FailedConstraint | None:
    for rule in _rules(model):
        view = ParameterView(model, parameters)
        problem = _problem(view, rule)
        if problem:
            return FailedConstraint(rule, tuple(name for name in parameters if name in view._accessed), problem)
    return None


@once_per_check
def _rules(model: type[Any]) -> list[str]:
    names = dict.fromkeys(name for base in reversed(model.__mro__) for name in vars(base))
    return [name for name in names if any(method_role(vars(b).get(name)) is MethodRole.FITS for b in model.__mro__)]


def _problem(view: ParameterView, rule: str) -> str:
    """Return the reason that a constraint fails, or an empty string if it holds."""
    try:
        holds = getattr(view, rule)()
    except AttributeError, TypeError, NameError:
        return ""  # it reads state or is malformed, which the front end reports with a location
    except Exception as error:
        return f"{rule} raised {type(error).__name__}: {error}"
    said = " ".join((inspect.getdoc(_function(view._model, rule)) or "").split("\n\n")[0].split()).rstrip(".")
    return "" if holds else f"{rule} is false{said and f': {said}'}"


class ParameterView:
    """A stateless stand-in for a protocol, with only its parameters, cluster sizes and helpers.

    `_accessed` records the parameters that have been read.
    """

    def __init__(self, model: type[Any], parameters: Mapping[str, Any]) -> None:
        self._model = model
        self._accessed: set[str] = set()
        self._values = parameters

    @property  # type: ignore[misc]  # read-only, unlike that of `object`
    def __class__(self) -> type[Any]:
        """The protocol's class, so that `super()` works in a constraint."""
        return self._model

    def __getattr__(self, name: str) -> Any:
        if name in self._values:
            self._accessed.add(name)
            value = self._values[name]
            return ClusterStub(value) if name in self._model._clusters else value
        attribute = inspect.getattr_static(self._model, name)
        if isinstance(attribute, FunctionType | property):
            return attribute.__get__(self, self._model)
        raise AttributeError(name)


class ClusterStub:
    """A stand-in for a cluster that supports only `len`."""

    def __init__(self, size: int) -> None:
        self._size = size

    def __len__(self) -> int:
        return self._size


MAX_TIED_INCREASE = 32
MAX_TIED_CANDIDATES = 150
"""The most that one change adds to a tied bound, and the combinations that it tries. A constraint may reject all."""


def add_tied_bounds(
    model: type[Any], current: Mapping[str, Any], changes: Mapping[str, Any], raisable: Container[str]
) -> Mapping[str, Any]:
    """Return `changes` with the least increase of other `raisable` bounds that satisfies the constraints.

    Under `self.attempts <= self.ids`, a third attempt needs a third id, so `{"attempts": 3}` gains `"ids": 3`.
    If no such increase is found, return `changes` alone, which the model then rejects.
    """
    if not _rules(model):
        return changes
    given = {**model._clusters, **model._defaults, **without_derived(model, current)}
    others = [name for name in current if name in raisable and name not in changes]
    # Planning a check tries the same values many times.
    known: dict[str, Mapping[str, Any] | None] = remember((_find_tied, model), dict)
    candidates = deque([changes])
    for _ in range(MAX_TIED_CANDIDATES):
        if not candidates:
            break
        candidate = candidates.popleft()
        values = {**given, **candidate}
        key = repr(values)  # a model of real code may have a parameter without a hash
        if key not in known:
            known[key] = _find_tied(model, values)
        tied = known[key]
        if tied is None:
            return candidate
        for name in others:
            if name not in tied or tied[name] >= current[name] + MAX_TIED_INCREASE:
                continue
            higher = {**candidate, name: tied[name] + 1}
            if higher not in candidates:
                candidates.append(higher)
    return changes


def _find_tied(model: type[Any], given: Mapping[str, Any]) -> Mapping[str, Any] | None:
    """Return the values on which the first violated constraint depends, or None if the parameters are valid."""
    try:
        parameters = resolve_derived(model, given)
    except ModelError:  # a value is outside its parameter's own range
        return {}
    broken = _first_failure(model, parameters)
    if broken is None:
        return None
    return {name: parameters[name] for name in source_parameters(model, broken.accessed)}


MAX_SUGGESTION_DISTANCE = 8
"""The largest change to a parameter that is tried when suggesting a valid value."""


def _advice(model: type[Any], given: Mapping[str, Any], broken: FailedConstraint) -> str:
    override = f"to see what breaks without it, override {broken.rule}"
    nearby = next(_suggest_values(model, given, broken.accessed), "")
    return f"give -p {nearby}; {override}" if nearby else override


def _suggest_values(model: type[Any], given: Mapping[str, Any], accessed: tuple[str, ...]) -> Iterator[str]:
    """Yield single-parameter changes that satisfy the constraints, with cluster sizes last."""
    values = resolve_derived(model, given)
    numbers = [name for name in accessed if type(values[name]) is int]
    for name in sorted(numbers, key=lambda name: name in model._clusters):
        for value in (values[name] + sign * step for step in range(1, MAX_SUGGESTION_DISTANCE + 1) for sign in (1, -1)):
            if _is_valid(model, {**given, name: value}):
                yield f"{name}={value}"


def _is_valid(model: type[Any], given: Mapping[str, Any]) -> bool:
    try:
        return _first_failure(model, resolve_derived(model, given)) is None
    except ModelError:
        return False


def _function(model: type[Any], rule: str) -> FunctionType:
    function: FunctionType = getattr(model, rule)
    return function
