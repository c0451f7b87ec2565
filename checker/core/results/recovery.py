"""The coverage and outcome of a recovery check."""

from __future__ import annotations

from dataclasses import dataclass, field

from ....traces.display.model_values import format_bounds, pluralise
from .coverage import ANY, Parameters


@dataclass(frozen=True)
class RecoveryResult:
    """The check of one recovery goal."""

    goal: str
    """The name of the goal."""
    parameters: Parameters
    """The highest bounds within which all start states were enumerated, or those of the counterexample."""
    states: int = 0
    """The start states within these bounds that met the precondition and were checked."""
    exhaustive: bool = False
    """Whether every reachable state within these bounds can recover."""
    sampled: int = 0
    """The further start states, from random walks and unfinished searches at higher bounds. 0 if one is stuck."""
    undecided: int = 0
    """The start states whose search ran out of budget."""
    certain: bool | None = None
    """For a stuck state, whether a bound is ruled out as the cause. None if no state is stuck."""
    headroom: int = 0
    """The amount by which bounds were raised before a state counted as stuck."""
    down: tuple[str, ...] = ()
    """The processes that stay down in the counterexample."""
    sampled_parameters: Parameters = field(default_factory=dict)
    """The highest value of each bound among the sampled states."""
    fallback: str = ""
    """The reason that some states were checked on the slower reference engine, if machine code was wanted."""
    capacity: int | None = None
    """The most messages in flight, if the check had to leave the unbounded network and more would add states."""
    left_out: tuple[str, ...] = ()
    """The searches and walks for start states that a pass with automatic bounds has not done."""

    def __str__(self) -> str:
        if self.certain:
            return f"{self.goal}: stuck (certain)"
        if self.certain is not None:
            return f"{self.goal}: stuck (suspected, with the bounds raised by up to {self.headroom})"
        bounds = format_bounds({name: value for name, value in self.parameters.items() if value is not ANY}, str)
        scope = f"all {self.states:,} start states" if self.exhaustive else f"the first {self.states:,} start states"
        if bounds:
            scope += f" ({bounds})"
        if self.capacity is not None:
            scope += f" with up to {pluralise(self.capacity, 'message')} in flight"
        if self.sampled:
            scope += f", and {self.sampled:,} sampled at higher bounds"
        if self.fallback:
            scope += f", on the reference engine because {self.fallback}"
        outcome = f"undecided in {self.undecided:,} of" if self.undecided else "reachable from"
        return f"{self.goal}: {outcome} {scope}"
