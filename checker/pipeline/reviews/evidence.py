"""The input and output types of reviews."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import Flag, auto

from ....models.language import Protocol
from ....models.language.diagnostics import Diagnostic
from ...core import Coverage, Doubt, SearchResult, Stop
from ...frontend import compile_model
from ...ir import Program
from ...strategies.problem import CompiledProblem
from ..planning.plan import Plan

Remark = Diagnostic | Doubt | Stop | Coverage | SearchResult
"""A warning, a doubt or `INTERRUPTED`; or what a review's own search adds: more coverage, or a violation."""


class Occasion(Flag):
    """The results that get a review."""

    FIRST_SEARCH = auto()
    """The result of a search on the unbounded network, which the plan's main search follows."""
    MAIN_SEARCH = auto()
    REAL_CODE = auto()
    GOAL = auto()
    LONE_TEMPORAL = auto()
    """The result of the temporal phase, if no other phase ran."""
    PASS = auto()
    """The combined result of all phases, if it holds."""
    VIOLATION = auto()
    """The combined result, if it has a violation."""


@dataclass(frozen=True)
class Evidence:
    """A `result` with the remarks of the earlier reviews, and the searches behind it."""

    result: SearchResult
    plan: Plan
    compiled: CompiledProblem | None
    """The problem of a safety search or a goal. Real code has none."""
    safety: SearchResult
    """The result of the main phase of a check. Within a phase, that of the plan's widest search."""
    protocol: Protocol | None = None
    """The model of the whole check. That of the plan may have further properties or steps."""
    search: Callable[[Plan], SearchResult] | None = None
    """Run another search for safety violations. It is set for the combined result."""

    @property
    def program(self) -> Program:
        """The IR of the plan's protocol."""
        return self.compiled.program if self.compiled else compile_model(self.plan.protocol)
