"""Bounds at which a model cannot run, and what remains to be checked there."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from ....models.semantics.properties import properties
from ....traces import Trace
from ...core import Result, assertion_place
from ...core.runs import Run, Walks
from ...ir.size_assertions import is_size_assertion
from ..query import InvalidBounds, SearchQuery
from .choices import Bounds

WALKS_PER_SEARCH = 8192
"""The walks that stand in for a search in which a step fails."""


class Remainder(NamedTuple):
    """A run that avoids a failure."""

    query: SearchQuery
    run: Run


def find_size_assertion(query: SearchQuery, run: Run, result: Result) -> InvalidBounds | None:
    """Return the reason to skip a trial's bounds, if all that it found is an assertion about the sizes themselves."""
    found = [each for each in result.violations if each.name != query.ignored]
    traces = [each.found for each in found if each.found and _fails_size_assertion(query, each.found)]
    if not run.is_trial or not traces or len(traces) < len(found):
        return None
    warning = f"skipped these bounds: an assertion about the sizes fails{query.describe_changes(run.parameters)}"
    return InvalidBounds(warning, tuple(traces))


def _fails_size_assertion(query: SearchQuery, trace: Trace) -> bool:
    place = assertion_place(trace)
    return place is not None and is_size_assertion(query.program, place)


def list_remainders(query: SearchQuery, run: Run, invalid: InvalidBounds) -> Iterator[Remainder]:
    """Yield the runs that check the other properties at unsupported bounds, wherever the steps succeed."""
    if not invalid.traces:
        return
    failed_steps = {each.moments[-1].step.title for each in invalid.traces if each.moments[-1].state is None}
    failed_properties = {each.violated for each in invalid.traces if each.moments[-1].state is not None}
    # A step that is skipped could resolve a deadlock.
    query = replace(query, options=replace(query.options, deadlock=False))
    run = replace(run, is_trial=True)
    system, checked = invalid.traces[0].system, query.properties
    if checked is None:
        checked = tuple(each.name for each in properties(system.shape) if not each.lemma)
    others = tuple(name for name in checked if name not in failed_properties)
    steps = tuple(title for title in system.titles() if title in failed_steps and title not in query.without)
    if steps or others != checked:
        yield Remainder(replace(query, properties=others, without=(*query.without, *steps)), run)
    # These walks keep the failing step where it succeeds. They skip every failure, so they check no assertion.
    if failed_steps and not query.options.focus.skips_errors:
        focus = replace(query.options.focus, skips_errors=True)
        if not isinstance(run, Walks):
            parameters = Bounds.of(query.program, query.protocol).add_capacity(run.parameters)
            run = Walks(parameters, run.purpose, is_trial=True, count=WALKS_PER_SEARCH)
        yield Remainder(replace(query, options=replace(query.options, focus=focus)), run)
