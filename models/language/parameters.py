"""Validation of protocol parameters and evaluation of derived parameters."""

from __future__ import annotations

import typing
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import Enum
from typing import Any

from .arithmetic import evaluate_bound, names_in
from .domains import Range
from .errors import ModelError
from .hints import type_hints
from .literals import StringLiteral

MAX_PROCESSES = 1000


@dataclass(frozen=True)
class Derived:
    """A default computed from other parameters, as created by `derived`."""

    rule: str

    def __repr__(self) -> str:
        return f"derived({self.rule!r})"


def derived(rule: str) -> Any:
    """Declare an int parameter whose default depends on others: `majority: int = derived("servers // 2 + 1")`.

    Like a bound, `rule` is an arithmetic expression over parameters and cluster sizes.
    """
    if type(rule) is not str:
        raise ModelError(
            "derived-rule",
            f"derived() expects an arithmetic expression as a string, got {rule!r}",
            instead='write it in quotes: majority: int = derived("servers // 2 + 1")',
        )
    return Derived(rule)


def parameter_type(default: object) -> type:
    """Return the type of a parameter with this default."""
    return int if isinstance(default, Derived) else type(default)


def resolve_derived(model: type[Any], given: Mapping[str, object]) -> dict[str, Any]:
    """Evaluate the derived parameters in `given` and return all values.

    Raises: `ModelError` for a value outside its domain or a rule that cannot be evaluated.
    """
    hints, clusters = _hints(model), model._clusters
    resolved: dict[str, Any] = {name: value for name, value in given.items() if not isinstance(value, Derived)}
    for name, value in resolved.items():
        _check(model, name, value, hints, clusters)
    open_ = {name: rule for name, rule in given.items() if isinstance(rule, Derived)}
    while open_:
        name = _next_resolvable(model, open_)
        rule = open_.pop(name).rule
        resolved[name] = evaluate_bound(rule, resolved, f"rule of {model.__name__}.{name},")
        _check_derived(model, name, rule, resolved[name], hints, clusters)
    return {name: resolved[name] for name in given}


def _next_resolvable(model: type[Any], open_: Mapping[str, Derived]) -> str:
    """Return a pending parameter that depends on no pending one. Raise `ModelError` on a cycle."""
    for name, derived_ in open_.items():
        if not open_.keys() & set(names_in(derived_.rule)):
            return name
    raise ModelError(
        "derived-from-itself",
        f"circular derived parameters in {model.__name__}: {' and '.join(open_)}",
        instead="give one of them a number",
    )


def without_derived(model: type[Any], parameters: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the derived parameters, so that they are recomputed when others change.

    A value that differs from the result of its rule was overridden, and is kept.
    """
    rules = {name: rule for name, rule in model._defaults.items() if isinstance(rule, Derived)}
    return {
        n: value for n, value in parameters.items() if n not in rules or not _matches_rule(rules[n], value, parameters)
    }


def override_parameters(model: type[Any], parameters: Mapping[str, Any], **others: object) -> dict[str, Any]:
    """Apply `others` and recompute the derived parameters. Raise `ModelError` for an invalid value."""
    return resolve_derived(
        model, {**model._clusters, **model._defaults, **without_derived(model, parameters), **others}
    )


def _matches_rule(derived_: Derived, value: object, parameters: Mapping[str, Any]) -> bool:
    return set(names_in(derived_.rule)) <= parameters.keys() and evaluate_bound(derived_.rule, parameters) == value


def dependent_parameters(model: type[Any], names: Iterable[str]) -> frozenset[str]:
    """Return `names` and all parameters transitively derived from them."""
    rules = {name: set(names_in(rule.rule)) for name, rule in model._defaults.items() if isinstance(rule, Derived)}
    dependent = frozenset(names)
    more = dependent | {name for name, read in rules.items() if read & dependent}
    return dependent if more == dependent else dependent_parameters(model, more)


def source_parameters(model: type[Any], names: Iterable[str]) -> frozenset[str]:
    """Return `names` and all parameters and clusters from which they are transitively derived."""
    sources = frozenset(names)
    rules = (rule for name, rule in model._defaults.items() if name in sources and isinstance(rule, Derived))
    more = sources.union(*(names_in(rule.rule) for rule in rules))
    return sources if more == sources else source_parameters(model, more)


def _hints(model: type[Any]) -> dict[str, Any]:
    """Return the parameters' annotations, or none if one is unresolved, which the front end reports."""
    try:
        hints = type_hints(model, include_extras=True)
    except NameError:
        return {}
    return {name: hint for name, hint in hints.items() if name in model._defaults}


def _check(model: type[Any], name: str, value: object, hints: Mapping[str, Any], clusters: Mapping[str, int]) -> None:
    hint = hints.get(name) or parameter_type({**clusters, **model._defaults}[name])
    base, *extra = typing.get_args(hint) if typing.get_origin(hint) is typing.Annotated else [hint]
    if isinstance(base, type) and issubclass(base, StringLiteral):
        what = f"the parameter {name} of {model.__name__} is a Literal of strings, which is not supported"
        raise ModelError("parameter-domain", what, instead="declare an Enum with these choices")
    if type(value) is not base:
        raise _domain_error(model, name, value, f"a value of type {getattr(base, '__name__', base)}")
    if isinstance(value, bool) or not isinstance(value, int):
        return
    lowest = 1 if name in clusters else 0
    lo, hi = next(((r.lo, r.hi) for r in extra if isinstance(r, Range)), (lowest, value))
    if not (isinstance(lo, int) and isinstance(hi, int)):
        raise ModelError("parameter-range", f"{model.__name__}.{name}: a parameter's range needs literal bounds")
    if not lo <= value <= hi:
        raise _domain_error(model, name, value, f"at least {lo}" if value < lo else f"at most {hi}")
    if name in model._clusters and value > MAX_PROCESSES:
        what = f"{name}={value} exceeds the limit of {MAX_PROCESSES:,} processes in a cluster"
        raise ModelError("input-limit", what, instead=f"lower {name}")


def _check_derived(
    model: type[Any], name: str, rule: str, value: int, hints: Mapping[str, Any], clusters: Mapping[str, int]
) -> None:
    try:
        _check(model, name, value, hints, clusters)
    except ModelError as error:
        because = f"it is derived from other parameters: {name} = {rule}"
        raise ModelError("does-not-fit", error.what, because=because, instead="change those, or set it") from error


def _domain_error(model: type[Any], name: str, value: object, wanted: str) -> ModelError:
    return ModelError(
        "parameter-domain",
        f"{name}={value!r} is outside the domain of this parameter of {model.__name__}: it must be {wanted}",
    )


def format_parameter_value(value: object) -> str:
    """Format a value in the syntax of `-p`."""
    if isinstance(value, bool):
        return str(value).lower()
    return value.name if isinstance(value, Enum) else str(value)
