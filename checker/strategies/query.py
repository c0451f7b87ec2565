"""A check that can be repeated at different bounds."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from ...models.language import ModelError, Protocol
from .. import ir
from ..core import ModelFailed, Options, Parameters, Result, TracePrefix
from .problem import CompiledProblem, build_problem


class InvalidBounds(NamedTuple):
    """The outcome for changed bounds that the protocol does not support, with an optional warning.

    The protocol rejects them, its initial state violates a property, or a field overflows a literal range. The last is
    a modelling error and no evidence against the protocol.
    """

    warning: str = ""


@dataclass(frozen=True)
class SearchQuery:
    """The properties to check, and the options for each search.

    With `any_messages`, exhaustive searches use an unbounded network where possible. `begin` is a trace prefix that is
    replayed at each set of bounds. A `cluster` runs additional simulations.
    """

    program: ir.Program
    protocol: Protocol
    properties: tuple[str, ...] | None
    without: tuple[str, ...]
    symmetry: bool
    options: Options
    any_messages: bool = False
    begin: TracePrefix | None = None
    cluster: str | None = None
    ignored: str = ""
    """A known violation at which the search does not stop."""

    def problem_at(self, parameters: Parameters) -> CompiledProblem:
        """Return the problem for the given parameters. Raises: `ModelError`."""
        return build_problem(
            self.program,
            type(self.protocol)(**parameters),
            self.properties,
            deadlock=self.options.deadlock,
            symmetry=self.symmetry,
            without=self.without,
            begin=self.begin,
        )

    def evaluate(self, parameters: Parameters, run: Callable[[CompiledProblem], Result]) -> Result | InvalidBounds:
        """Call `run` on the problem for the given parameters.

        Raises: as `check`, with any changed bounds added to the message; `ModelError` if the initial bounds are
        invalid.
        """
        changed = self.describe_changes(parameters)
        try:
            result = run(self.problem_at(parameters))
        except ModelFailed as error:
            error.what += changed
            if changed and error.is_overflow:
                return InvalidBounds(f"skipped these bounds: {error.what}")
            raise
        except ModelError:
            if changed:
                return InvalidBounds()
            raise
        fails_initially = any(violation.found and not violation.length for violation in result.violations)
        return InvalidBounds() if fails_initially and changed else result

    def describe_changes(self, parameters: Parameters) -> str:
        """Return a suffix such as ` (with terms=3)`, or an empty string for the initial bounds."""
        changed = [f"{name}={value}" for name, value in parameters.items() if value != self.protocol.parameters[name]]
        return f" (with {', '.join(changed)})" if changed else ""
