"""The facts about a model that the semantics takes from the IR.

The semantics lies below the compiler. This module is outside the layers and is the only link between them: the
compiler records its results here, and is called for a model that has not been compiled yet.
"""

from __future__ import annotations

from typing import Any, NamedTuple
from weakref import WeakKeyDictionary


class ModelFacts(NamedTuple):
    """The facts about one protocol class, which hold for all parameter values."""

    calls_sent: bool
    """Whether a step, property or other method that the checker runs can call `sent`."""
    error: str = ""
    """The first compile error, if the facts come from only a part of the model."""


_KNOWN: WeakKeyDictionary[type, ModelFacts] = WeakKeyDictionary()


def set_facts(model: type, facts: ModelFacts) -> None:
    """Record the facts of a protocol class."""
    _KNOWN[model] = facts


def facts_of(model: type[Any], default: ModelFacts | None = None) -> ModelFacts:
    """Return the recorded facts of a protocol class, or else `default`, or else translate the model for them."""
    facts = _KNOWN.get(model) or default
    if facts is None:
        from .checker.frontend.facts import translate_for_facts

        facts = _KNOWN[model] = translate_for_facts(model)
    return facts
