"""The runs that remain to be done at bounds where a step or a property cannot run."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from ...core.runs import Run, Walks
from ...semantics.properties import properties
from ..query import SearchQuery
from . import adjust
from .facts import Bounds
from .failures import Dismissal

WALKS_PER_SEARCH = 8192
"""The walks that stand in for a search in which a step fails."""


class Remainder(NamedTuple):
    """A run that avoids a failure."""

    query: SearchQuery
    run: Run


def list_remainders(query: SearchQuery, run: Run, invalid: Dismissal) -> Iterator[Remainder]:
    """Yield the runs that check the other properties at unsupported bounds, wherever the steps succeed."""
    if not invalid.traces:
        return
    failed_steps = {trace.moments[-1].step.title for trace in invalid.traces if trace.moments[-1].state is None}
    failed_properties = {trace.violated for trace in invalid.traces if trace.moments[-1].state is not None}
    # A step that is skipped could resolve a deadlock.
    query = replace(query, options=replace(query.options, deadlock=False))
    system = invalid.traces[0].system
    checked = query.properties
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
            parameters = adjust.add_capacity(Bounds.of(query.program, query.protocol), run.stands_for or run.parameters)
            run = Walks(parameters, run.purpose, count=WALKS_PER_SEARCH)
        yield Remainder(replace(query, options=replace(query.options, focus=focus)), run)
