"""Helpers to compare the reduced and unreduced searches on an unbounded network."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from quorate.checker.core import Limits, Options, Problem, symmetry_of, without_messages
from quorate.checker.engines.reference import ReferenceExplorer
from quorate.checker.engines.reference.subsumption import SubsumptionExplorer
from quorate.checker.frontend import compile_model
from quorate.checker.reduction.builder import build_reduction
from quorate.checker.semantics import PropertyEvaluator, State, System
from quorate.models.language import MessageSet, Protocol


def problem_of(protocol: Protocol, *, symmetry: bool = False, judged: Iterable[str] | None = None) -> Problem:
    """Build the search problem for a protocol on a `MessageSet`, with its reduction."""
    unbounded = type(protocol).with_network(MessageSet())(**protocol.parameters)
    program, system = compile_model(unbounded), System(unbounded)
    evaluator = PropertyEvaluator(system, judged)
    symmetries = symmetry_of(system, program.asymmetric, symmetry)
    return Problem(system, evaluator, symmetries, build_reduction(program, system, evaluator))


def run_search(
    problem: Problem, *, states: int | None = None, depth: int | None = None, go_on: bool = True
) -> ReferenceExplorer:
    """Run a search within the given limits and return its explorer."""
    options = Options(Limits(states=states, depth=depth), go_on=go_on)
    reduction = problem.reduction
    explorer = SubsumptionExplorer(problem, options, reduction) if reduction else ReferenceExplorer(problem, options)
    explorer.run()
    return explorer


def run_unreduced(problem: Problem, *, states: int | None = None) -> ReferenceExplorer:
    """Run the same search without the reduction."""
    return run_search(replace(problem, reduction=None), states=states)


def control_states(explorer: ReferenceExplorer) -> set[State]:
    """Return the visited control states."""
    return set(map(without_messages, explorer.parents))
