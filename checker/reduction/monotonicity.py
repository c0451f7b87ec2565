"""The direction in which a property changes when messages are added to the network."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ...models.language.memo import once_per_check
from .. import ir
from ..ir.features import functions_with
from ..ir.monotonicity import CONSTANT, Trend, TrendAnalysis, join
from ..ir.monotonicity import Monotonicity as Monotonicity
from ..ir.signs import Signs

NETWORK_READS = (ir.UnderWay, ir.Sent)
"""The expressions that read the network."""


def network_readers(program: ir.Program) -> frozenset[str]:
    """Return the functions that may read the network, directly or through calls."""
    return functions_with(program, *NETWORK_READS)


class MonotonicityScope(NamedTuple):
    """A program and its functions that read the network."""

    program: ir.Program
    asking: frozenset[str]

    def result(self, function: str) -> Monotonicity:
        """Return the monotonicity of a predicate."""
        return _direction(self.program, function) if function in self.asking else Monotonicity.SAME


@once_per_check
def _direction(program: ir.Program, function: str) -> Monotonicity:
    analysis = _NetworkAnalysis(program, Signs(program, function))
    direction = analysis.result(function).direction
    return Monotonicity.ANY if analysis.asserts else direction


class _NetworkAnalysis(TrendAnalysis):
    """The analysis of a predicate. `asserts` is set if the network can decide an assertion in it."""

    asserts = False

    def source(self, expr: ir.Expr) -> Trend:
        return Trend(Monotonicity.UP) if isinstance(expr, NETWORK_READS) else CONSTANT

    def inspect(self, function: ir.Function, node: ir.Node, operands: Sequence[Trend], control: Trend) -> None:
        self.asserts |= isinstance(node, ir.Assert) and bool(join([*operands, control]))
