"""Warn about a client history that leaves its properties little to check.

If no two operations overlap, a history has only one order. If a kind of request is never answered, nothing compares
its answer. And without a time-out, `strictly_linearizable` says no more than `linearizable`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import suppress
from itertools import cycle, islice
from random import Random
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic
from ....traces.explanation.operations import records_operations
from ...ir import Program
from ...ir.callgraph import fields_read
from ...semantics import PropertyFailed, System
from ...semantics.client_history import FAILURES, PAST, TIMEOUTS
from ..bounds.facts import Bounds
from .expressions import NeverWitnessed
from .invocations import warn_about_calls
from .search import MORE_WALKS, Seek, is_decisive, seek_witness
from .walks import list_initial_moments, take_walk, widen

OVERLAP = (
    "any(first.begun < second.begun and (first.ended is None or first.ended > second.begun)"
    f" and first.begun // 2 not in self.{FAILURES} for first in self.past for second in self.past)"
)
"""The witness that an operation began while another had no response."""


class _Event(NamedTuple):
    """An expression that some state should satisfy, and the warning otherwise, with `{runs}` in it."""

    witness: NeverWitnessed
    warning: str
    subject: str


def warn_about_history(
    program: Program, system: System, names: Collection[str], seek: Seek, *, is_raised: bool
) -> list[Diagnostic]:
    """Return the warnings for the named properties, if they read a history. Raises: as `seek_witness`.

    `is_raised` says that the check has also tried higher bounds.
    """
    checked = (program.functions[declared.function] for declared in program.properties if declared.name in names)
    if not records_operations(system) or PAST not in fields_read(program, *checked):
        return []
    unseen = list(_list_events(program, system, names))
    wider = widen(program, system) if is_raised else None
    random = Random(0)
    for walked in islice(cycle([wider or system, system]), MORE_WALKS):
        unseen = _walk(walked, random, unseen)
        if not unseen:
            break
    warnings = []
    for event in unseen:
        result = seek_witness(seek, event.witness)
        if result is None or not result.violations:
            runs = "any run" if result is not None and is_decisive(result) else "the runs that were tried"
            warnings.append(Diagnostic(event.warning.replace("{runs}", runs), Code.UNEXERCISED_HISTORY, event.subject))
    return [*warnings, *warn_about_calls(program, [wider, system] if wider else [system])]


def _list_events(program: Program, system: System, names: Collection[str]) -> Iterator[_Event]:
    finding = "no two operations of the client history overlap in {runs}, so a bug that needs two at once is missed"
    yield _Event(NeverWitnessed(OVERLAP), f"{finding}; {_advise(program, system)}", "overlap")
    if "strictly_linearizable" in names:
        finding = "no operation times out in {runs}, so strictly_linearizable says no more than linearizable"
        advice = "call self.time_out() where a client gives up"
        yield _Event(NeverWitnessed(f"len(self.{TIMEOUTS}) > 0"), f"{finding}; {advice}", "time_out")
    from ....invariants.recording import sequential_object  # importing the properties would slow every check

    if target := sequential_object(program.cls):
        from ....models.language.specifications.objects import read_object

        for method in read_object(target).methods:
            for request in method.requests:
                test = "any(isinstance(old.request, derived_request) and old.ended is not None for old in self.past)"
                name = f"{target.__name__}.{method.function.__name__}"
                finding = f"{name} is never checked: no client gets an answer to {request.__name__} in {{runs}}"
                witness = NeverWitnessed(test, (("derived_request", request),))
                yield _Event(witness, f"{finding}; call invoke and respond for it, or remove the method", name)


def _walk(system: System, random: Random, events: list[_Event]) -> list[_Event]:
    """Return the events that a random walk does not show."""
    with suppress(ModelError, PropertyFailed):
        if initial := list_initial_moments(system):
            last = take_walk(system, random.choice(initial), random)[-1].state
            assert last is not None
            protocol = system.new_view().load(last)
            return [event for event in events if event.witness.invariant({})(protocol)]
    return events


def _advise(program: Program, system: System) -> str:
    changes = []
    if lone_client := Bounds.of(program, system.protocol).lone_client:
        changes.append(f"{lone_client}=2")
    if system.protocol.parameters["operations"] < 2:
        changes.append("operations=2")
    if changes:
        return f"allow and check {' '.join(changes)}"
    return "call invoke in the step that sends a request and respond in a later one, and let clients act independently"
