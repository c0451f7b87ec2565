"""The direction in which a property changes when messages are added to the network, and the errors they hide."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ...models.language.memo import once_per_check
from .. import ir
from ..frontend.checks.identities import may_have_wrong_cluster
from ..frontend.iteration_order.skipping import find_failures
from ..ir.callgraph import reachable_functions
from ..ir.features import functions_with
from ..ir.monotonicity import Context, TrendAnalysis
from ..ir.signs import Signs
from ..ir.trends import CONSTANT, Trend, join
from ..ir.trends import Monotonicity as Monotonicity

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

    def hidden_failure(self, function: str, *, is_invariant: bool) -> ir.Node | None:
        """Return an operation of a predicate that may fail with some messages and not with more, if there is one.

        A failure of an invariant is not hidden if only a violation of that invariant can take its place.
        """
        return _hidden_failure(self.program, function, is_invariant) if function in self.asking else None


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


@once_per_check
def _hidden_failure(program: ir.Program, function: str, is_invariant: bool) -> ir.Node | None:
    analysis = _FailureAnalysis(program, Signs(program, function))
    analysis.result(function, context=Context(decisive=is_invariant))
    return next(iter(analysis.hidden), None)


class _FailureAnalysis(_NetworkAnalysis):
    """The search for operations that may fail, and that more messages may skip or give other operands."""

    def __init__(self, program: ir.Program, signs: Signs) -> None:
        super().__init__(program, signs)
        self.hidden: list[ir.Node] = []
        self._failures: dict[str, set[int]] = {}

    def may_stop_at(self, decisive: Trend) -> bool:
        return True  # If the run with more messages stops here, the search reports a violation.

    def inspect(self, function: ir.Function, node: ir.Node, operands: Sequence[Trend], control: Trend) -> None:
        match node:
            case ir.Call(owner=ir.Expr(), functions=names) if operands[0]:
                # A callee is analysed as if both runs had the same receiver.
                for callee in reachable_functions(self.program, *names):
                    self.hidden += [part for part in ir.walk(*callee.body) if self._may_fail(callee, part)]
            case ir.Arithmetic():
                operands = operands[1:]
            case ir.SeqItem() | ir.MapItem():
                operands = [operands[0].outline(), operands[1]]
        if (any(operands) or not control.rises()) and self._may_fail(function, node):
            self.hidden.append(node)

    def _may_fail(self, function: ir.Function, node: ir.Node) -> bool:
        if function.name not in self._failures:
            self._failures[function.name] = set(map(id, find_failures(self.program, function, self.signs)))
        return id(node) in self._failures[function.name] or may_have_wrong_cluster(self.program, function, node)
