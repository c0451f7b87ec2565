"""Parsing and JSON encoding of protocol parameters."""

from __future__ import annotations

import re
from collections.abc import Mapping
from enum import Enum

from ...models.language import ModelError, Protocol
from ...models.language.parameters import Derived, format_parameter_value
from .suggestions import did_you_mean


def defaults(model: type[Protocol]) -> Mapping[str, object]:
    """Return the default value or derivation rule of every parameter, including cluster sizes."""
    return {**model._clusters, **model._defaults}


def instantiate_model(model: type[Protocol], given: Mapping[str, str | object]) -> Protocol:
    """Instantiate the protocol with the given parameters and defaults for the rest.

    Raises: `ModelError` for an unknown parameter or a value outside its domain.
    """
    return model(**parse_parameter_values(model, given))


def parse_parameter_values(model: type[Protocol], given: Mapping[str, str | object]) -> dict[str, object]:
    """Parse parameter values from text. Raise `ModelError` for a value outside its domain."""
    known = defaults(model)
    return {name: _parse_value(model, name, text, known.get(name)) for name, text in given.items()}


def _parse_value(model: type[Protocol], name: str, given: object, default: object) -> object:
    if not isinstance(given, str):
        return given
    match default:
        case bool():
            return _parse_choice(model, name, given.lower(), {"true": True, "false": False})
        case int() | Derived():
            return _parse_integer(model, name, given)
        case Enum():
            return _parse_choice(model, name, given, dict(type(default).__members__))
    return given


def _parse_integer(model: type[Protocol], name: str, text: str) -> int:
    if re.fullmatch(r"[+-]?\d{1,18}", text, re.ASCII):
        return int(text)
    if re.fullmatch(r"[+-]?\d+", text, re.ASCII):
        raise _domain_error(model, name, text, "it must have at most 18 digits")
    raise _domain_error(model, name, text, "it must be a whole number")


def _parse_choice(model: type[Protocol], name: str, text: str, members: Mapping[str, object]) -> object:
    if text in members:
        return members[text]
    raise _domain_error(model, name, text, "it must be " + " or ".join(members), did_you_mean(text, list(members)))


def _domain_error(model: type[Protocol], name: str, text: str, wanted: str, advice: str = "") -> ModelError:
    what = f"{name}={text} is outside the domain of this parameter of {model.__name__}: {wanted}"
    return ModelError("parameter-domain", what, instead=advice)


def parameter_to_json(value: object) -> bool | int | str:
    """Convert a parameter value to a JSON value."""
    return value if isinstance(value, bool | int) else format_parameter_value(value)
