"""Bounds at which a model cannot run, and what remains to be checked there.

A failure is judged by what it reads. One that depends only on sizes, ranks and literals says that the model is not
meant for the bounds that were changed. Any other counts, as it would at the declared bounds.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from ....models.language import ModelError, Place, rank
from ....models.semantics import Outcome, PropertyEvaluator, PropertyFailed
from ....models.semantics.evaluator import violated_properties
from ....models.semantics.properties import properties
from ....traces import Trace
from ....traces.show import format_changes
from ...core import ModelFailed, Parameters, Result, assertion_place
from ...core.results.warning import TaggedWarning
from ...core.runs import Run, Walks
from ...ir import Program
from ...ir.size_failures import (
    is_explicit_failure,
    sizes_behind_assertion,
    sizes_behind_assignment,
    sizes_behind_exception,
)
from ..query import SearchQuery
from .choices import Bounds

WALKS_PER_SEARCH = 8192
"""The walks that stand in for a search in which a step fails."""

FITS_HINT = "; if the model is not meant for them, declare that with @fits"


class InvalidBounds(NamedTuple):
    """The outcome for changed bounds that the protocol does not support, with the warning for it."""

    warning: str
    traces: tuple[Trace, ...] = ()
    """The runs in which a step or property fails."""

    @classmethod
    def after(cls, error: ModelFailed, advice: str = FITS_HINT) -> InvalidBounds:
        """Return the outcome for bounds at which the model raises an error."""
        text = f"skipped these bounds: {error.what}{advice}"
        return cls(TaggedWarning(text, subject=str(error.place or "")), (error.found,) if error.found else ())


class Remainder(NamedTuple):
    """A run that avoids a failure."""

    query: SearchQuery
    run: Run


def blame_bounds(error: ModelError, bounds: Bounds, parameters: Parameters) -> InvalidBounds:
    """Return the outcome for an error at other parameters, if it shows only that the model does not support them.

    Raises: the error otherwise, with any changed bounds added to its message.
    """
    changed = format_changes(parameters, bounds.given)
    if not changed:
        raise error
    if not isinstance(error, ModelFailed):
        return InvalidBounds(TaggedWarning(f"skipped these bounds: {error.what}{changed}", subject=error.code))
    error.what += changed
    if error.is_overflow:  # a literal range is too small, which is no evidence against the protocol
        return InvalidBounds.after(error, advice="")
    if not _is_about_sizes(error, bounds, parameters):
        raise error
    return InvalidBounds.after(error)


def _is_about_sizes(error: ModelFailed, bounds: Bounds, parameters: Parameters) -> bool:
    program, place, trace = bounds.program, error.place, error.found
    if trace is not None and _fails_in_every_initial_state(trace):
        return True
    if trace is not None and place is not None and is_explicit_failure(program, place):
        return _asserts_sizes(program, place, trace, bounds.given)
    # Code that takes the first of its peers is not written for a single node, whatever else it reads.
    if any(parameters[name] < bounds.given[name] for name in bounds.clusters):
        return True
    if place is None:
        return False
    find_sizes = sizes_behind_assignment if error.is_underflow else sizes_behind_exception
    return any(parameters[name] != bounds.given[name] for name in find_sizes(program, place))


def find_unsupported(query: SearchQuery, parameters: Parameters, result: Result) -> InvalidBounds | None:
    """Return the reason to skip changed bounds, if the violations there say only that the model needs other sizes."""
    changed, given = query.describe_changes(parameters), query.protocol.parameters
    if not changed:
        return None
    failed = [found for found in result.violations if found.found and _fails_in_every_initial_state(found.trace)]
    if failed:
        cause = f"{', '.join(violation.name for violation in failed)} fails in every initial state"
    else:
        failed = [violation for violation in result.violations if violation.name != query.ignored]
        for violation in failed:
            place = assertion_place(violation.trace) if violation.found else None
            if place is None or not _asserts_sizes(query.program, place, violation.trace, given):
                return None
        cause = "an assertion about the sizes fails"
    if not failed:
        return None
    warning = TaggedWarning(f"skipped these bounds: {cause}{changed}{FITS_HINT}", subject=cause)
    return InvalidBounds(warning, tuple(violation.trace for violation in failed))


def _asserts_sizes(program: Program, place: Place, trace: Trace, given: Parameters) -> bool:
    """Return whether a failed assertion or `raise` reads only sizes, of which one is not as declared."""
    process, parameters = trace.moments[-1].step.process, trace.system.protocol.parameters
    is_added = process is not None and rank(process) >= given[process.cluster]
    sizes = sizes_behind_assertion(program, place, excuses_rank=is_added)
    return any(parameters[name] != given[name] for name in sizes)


def _fails_in_every_initial_state(trace: Trace) -> bool:
    """Return whether a failure is in an initial state, and no choice of `@initial` avoids it."""
    if trace.length:
        return False
    system = trace.system
    failing = [checked.name for checked in properties(system.shape) if checked.name == trace.violated]
    evaluator = PropertyEvaluator(system, failing)
    for step, tried in system.attempts(None):
        with suppress(PropertyFailed):
            if not isinstance(tried, Outcome) or not system.within(tried.state):
                continue
            if not list(violated_properties(system, evaluator, None, step, tried.state)):
                return False
    return True


def list_remainders(query: SearchQuery, run: Run, invalid: InvalidBounds) -> Iterator[Remainder]:
    """Yield the runs that check the other properties at unsupported bounds, wherever the steps succeed."""
    if not invalid.traces:
        return
    failed_steps = {trace.moments[-1].step.title for trace in invalid.traces if trace.moments[-1].state is None}
    failed_properties = {trace.violated for trace in invalid.traces if trace.moments[-1].state is not None}
    # A step that is skipped could resolve a deadlock.
    query = replace(query, options=replace(query.options, deadlock=False))
    system, checked = invalid.traces[0].system, query.properties
    if checked is None:
        checked = tuple(declared.name for declared in properties(system.shape) if not declared.lemma)
    others = tuple(name for name in checked if name not in failed_properties)
    steps = tuple(title for title in system.titles() if title in failed_steps and title not in query.without)
    if steps or others != checked:
        yield Remainder(replace(query, properties=others, without=(*query.without, *steps)), run)
    # These walks keep the failing step where it succeeds. They skip every failure, so they check no assertion.
    if failed_steps and not query.options.focus.skips_errors:
        focus = replace(query.options.focus, skips_errors=True)
        if not isinstance(run, Walks):
            parameters = Bounds.of(query.program, query.protocol).add_capacity(run.parameters)
            run = Walks(parameters, run.purpose, count=WALKS_PER_SEARCH)
        yield Remainder(replace(query, options=replace(query.options, focus=focus)), run)
