"""Coverage-guided test generation: short traces that together exercise a model's steps and branches."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import islice
from random import Random

from ....models.language import ModelError, Protocol
from ....traces import Source, Trace
from ...core import Limits, Options, Parameters, Problem, TracePrefix, run_until_stopped, verify_and_explain
from ...engines.reference import CoverageTarget, TourGenerator
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..problem import add_never_property, compile_problem
from ..query import SearchQuery
from ..simulation import WIDER_BOUNDS_COUNT


@dataclass(frozen=True)
class Tour:
    """Generated traces without violations, and the coverage targets that they `met` and `missed`.

    A target is an action, handler or fault, named as in `Result.actions`, or a branch of an `if` in the model's source.
    A missed target may still be reachable. `ended` is the reason for stopping early, if any.
    """

    traces: tuple[Trace, ...]
    met: frozenset[CoverageTarget]
    missed: frozenset[CoverageTarget]
    ended: str = ""


def tour(
    protocol: Protocol,
    *,
    steps: int = 100,
    seed: int = 0,
    wider: bool = False,
    properties: Iterable[str] | None = None,
    never: str | None = None,
    without: Iterable[str] = (),
    begin: Source | None = None,
    limits: Limits | None = None,
) -> Tour:
    """Generate a few traces of at most `steps` steps that together cover the protocol's steps and branches.

    Use them to drive an implementation. They never take a step that violates a property. The same seed gives the same
    traces. On reaching a limit, return the traces found so far. The other arguments are those of `simulate`.
    """
    protocol, names = add_never_property(protocol, properties, never)
    without = tuple(without)
    prefix = TracePrefix.of(begin)
    options = Options((limits or Limits()).begun())
    initial = compile_problem(protocol, names, without=without, begin=prefix)
    query = SearchQuery(initial.program, protocol, names, without, False, options, begin=prefix)
    random = Random(seed)
    wider_bounds = (
        adjust.widenings(Bounds.of(initial.program, protocol, grows=prefix is None), random) if wider else iter(())
    )
    builder = _TourBuilder(steps, random, options)
    ended = run_until_stopped(
        lambda: builder.generate(initial.problem, query, islice(wider_bounds, WIDER_BOUNDS_COUNT))
    )
    return replace(builder.build(), ended=ended)


class _TourBuilder:
    """A collector of traces that cover the remaining targets, across several bounds."""

    def __init__(self, steps: int, random: Random, options: Options) -> None:
        self._steps = steps
        self._random = random
        self._options = options
        self._missing: set[CoverageTarget] = set()
        self._found: list[tuple[Trace, frozenset[CoverageTarget]]] = []

    def generate(self, initial: Problem, query: SearchQuery, wider_bounds: Iterator[Parameters]) -> None:
        """Generate traces at the initial bounds, then at each of the wider ones."""
        self._walk(initial)
        for parameters in wider_bounds:
            with suppress(ModelError):  # the protocol does not support these bounds
                self._walk(query.problem_at(parameters).problem)

    def _walk(self, problem: Problem) -> None:
        generator = TourGenerator(problem, self._options, self._steps, self._random)
        if not self._found:
            self._missing = set(generator.parts.all)
        for walk, met in generator.tour(self._missing):
            trace = Trace(problem.system, walk)
            if problem.beginning:
                trace = problem.beginning.whole(trace)
            self._found.append((verify_and_explain(trace), met))

    def build(self) -> Tour:
        """Return the traces, except those whose targets the others cover."""
        findings = list(self._found)
        for trace, covered in self._found:
            others = [met for other, met in findings if other is not trace]
            if covered <= frozenset[CoverageTarget]().union(*others):
                findings.remove((trace, covered))
        met = frozenset[CoverageTarget]().union(*(met for _, met in findings))
        return Tour(tuple(trace for trace, _ in findings), met, frozenset(self._missing - met))
