"""A generated model, with what `LimitCase` has to know about it."""

from typing import NamedTuple

VIOLATED, OPEN, ERROR = "violated", "open", "error"
"""The red outcomes: a counterexample, an inconclusive result with an open run, and a step beyond a declared limit."""


class Scenario(NamedTuple):
    """The fields after `source` become the constants that `LimitCase` describes."""

    summary: str
    source: str
    is_honest: bool = False
    search_bounds: tuple = ()
    higher_bounds: dict | None = None
    design_limits: tuple = ()
    supported: str = ""
    slip_outcome: str = ""
    needs_author: bool = False
