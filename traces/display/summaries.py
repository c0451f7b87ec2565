"""The sentence that says what a property expects."""

from __future__ import annotations

import inspect
import re

from ...checker.semantics import System
from ...checker.semantics.properties import properties
from ...models.language.recovery import recovery_goals
from ...models.language.temporal import temporal_docstrings


def property_summaries(system: System) -> dict[str, str]:
    """Return the first sentence of each property's docstring, by property name."""
    goals = {goal.name: inspect.getdoc(goal.method) or "" for goal in recovery_goals(type(system.protocol))}
    documented = {declared.name: declared.documentation for declared in properties(system.shape)} | goals
    documented |= temporal_docstrings(type(system.protocol))
    return {name: _first_sentence(documentation) for name, documentation in documented.items()}


def _first_sentence(documentation: str) -> str:
    paragraph = " ".join(documentation.strip().partition("\n\n")[0].split())
    return re.split(r"(?<=[.!?]) (?=[A-Z`])", paragraph, maxsplit=1)[0]
