"""The diagnosis of a search that a limit ended: what makes the state space large, and what makes the search slow."""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Literal

from ....models.language import Place

SHOWN = 5
"""The number of fields, and of message classes, in the text. JSON has them all."""


@dataclass(frozen=True)
class ValueCount:
    """The number of distinct values that a field or a message class took in a sample of states.

    The values of a process field are pooled over its cluster. Messages are compared without sender and receiver.
    """

    name: str
    values: int
    place: Place | None
    ghost: bool = False


@dataclass(frozen=True)
class DisabledOptimisation:
    """An optimisation that the search did not use, with the line of the model that prevents it, if there is one."""

    name: Literal["symmetry", "network_reduction", "native_engine"]
    reason: str
    place: Place | None = None
    is_warning: bool = False
    """Whether the result's warnings mention it too."""

    def __str__(self) -> str:
        return f"{self.name.replace('_', ' ')}: {self.cause}"

    @property
    def cause(self) -> str:
        """The reason with its line."""
        return f"{self.reason}, at {_format_place(self.place)}" if self.place else self.reason

    def as_data(self) -> dict[str, Any]:
        """Return the optimisation as JSON-compatible data."""
        return {"name": self.name, "reason": self.reason, **_locate(self.place)}


@dataclass(frozen=True)
class Diagnosis:
    """Likely causes of state explosion. Counts are lower bounds from random walks, with the highest first."""

    disabled: tuple[DisabledOptimisation, ...] = ()
    sampled_states: int = 0
    fields: tuple[ValueCount, ...] = ()
    messages: tuple[ValueCount, ...] = ()
    most_in_flight: int = 0
    """The highest number of messages in flight in a sampled state."""

    def __str__(self) -> str:
        return "\n".join([*self._count_lines(), *self._disabled_lines()])

    def _count_lines(self) -> Iterator[str]:
        fields = [field for field in self.fields[:SHOWN] if field.values > 1]
        rows = [("ghost" if field.ghost else "field", field) for field in fields]
        rows += [("message", message) for message in self.messages[:SHOWN]]
        if not rows:
            return
        yield f"most distinct values, in a sample of {self.sampled_states:,} states"
        width = max(len(count.name) for _, count in rows)
        for kind, count in rows:
            yield f"  {kind:8}{count.name:{width}}  {count.values:6,}  {_format_place(count.place)}".rstrip()
        if self.most_in_flight:
            yield f"  {'network':8}up to {self.most_in_flight:,} in flight"

    def _disabled_lines(self) -> Iterator[str]:
        if self.disabled:
            yield "optimisations not used"
        yield from (f"  {optimisation}" for optimisation in self.disabled)

    def as_data(self) -> dict[str, Any]:
        """Return the diagnosis as JSON-compatible data."""
        return {
            "sampled_states": self.sampled_states,
            "fields": [{"name": f.name, "values": f.values, "ghost": f.ghost, **_locate(f.place)} for f in self.fields],
            "messages": [{"name": m.name, "values": m.values, **_locate(m.place)} for m in self.messages],
            "most_in_flight": self.most_in_flight,
            "disabled": [optimisation.as_data() for optimisation in self.disabled],
        }


def _locate(place: Place | None) -> dict[str, Any]:
    return {"file": place and _relative(place.file), "line": place and place.line}


def _format_place(place: Place | None) -> str:
    return f"{_relative(place.file)}:{place.line}" if place else ""


def _relative(file: str) -> str:
    return file.removeprefix(f"{os.getcwd()}{os.sep}")
