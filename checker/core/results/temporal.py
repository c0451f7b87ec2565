"""The scope of a check of temporal properties."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ....traces.display.model_values import format_bounds, pluralise, show
from .coverage import Parameters

VACUOUS = "no reachable state satisfies its premise"


@dataclass(frozen=True)
class TemporalCoverage:
    """The temporal properties that a check covers. Its bounds may be lower than those of the safety properties."""

    properties: tuple[str, ...]
    fairness: tuple[str, ...]
    """The model's fairness declarations, as text."""
    parameters: Parameters
    """The bounds of the last state graph, including those on messages."""
    distinct_states: int
    """The states of that graph, without symmetry reduction."""
    undecided: Mapping[str, str]
    """The reason for each property that is inconclusive."""
    finished: bool
    """Whether the search got as far as a verdict, as opposed to stopping at a limit or a failed assertion."""
    suspect: bool = False
    """Whether a property is undecided because of a loop or stall at the bounds."""

    @property
    def reason(self) -> str:
        """The reason that the check is inconclusive, if it is. A vacuous property is only a warning."""
        return next((f"{name} is undecided: {why}" for name, why in self.undecided.items() if why != VACUOUS), "")

    def __str__(self) -> str:
        bounds = format_bounds(self.parameters, show)
        states = pluralise(self.distinct_states, "state")
        scope = f"the fair behaviours of {states}" if self.finished else f"unfinished after {states}"
        if bounds:
            scope += f" at {bounds}"
        return scope
