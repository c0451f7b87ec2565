"""Warn about the faults that the counts of steps cannot vouch for.

Two faults of one kind share a title, and a Byzantine fault has no step of its own. Seeded walks look for each.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from itertools import islice

from ....models.language import Byzantine, ModelError, Protocol, RestoredDisk
from ....models.language.arithmetic import names_in
from ....models.language.diagnostics import Code, Diagnostic, select_warnings
from ....models.language.faults import Fault, byzantine_parameters
from ....models.language.protocol import explicit_parameters
from ...core import SearchResult, Verdict
from ...core.results.fault_model import is_allowed
from ...core.results.vacuity import describe_idle
from ...ir import Program
from ...semantics import Kind, Outcome, PropertyFailed, State, Step, System
from ...strategies.bounds import adjust
from ...strategies.bounds.facts import Bounds
from ...strategies.vacuity.pruned_steps import attempts_on_walks
from .evidence import Evidence

MAX_ATTEMPTS = 20_000
"""The number of steps to try at each set of bounds."""


def find_idle_faults(evidence: Evidence) -> Iterator[Diagnostic]:
    """Yield a warning for each such fault that a pass did not exercise."""
    result = evidence.result
    protocol = evidence.plan.protocol
    if result.verdict is Verdict.HOLDS and not result.beginning:
        yield from _never_raised(result, protocol)
        yield from _never_seen(result, evidence.program, protocol)


def _never_raised(result: SearchResult, protocol: Protocol) -> Iterator[Diagnostic]:
    """Yield a warning for each Byzantine fault whose default of no faulty process automatic bounds could not raise."""
    if result.coverage is None or byzantine_parameters(type(protocol)) & explicit_parameters(protocol):
        return
    for fault in type(protocol).faults:
        if not isinstance(fault, Byzantine) or not names_in(fault.at_most):
            continue
        if not any(is_allowed(fault, run.parameters) for run in result.coverage.runs):
            text = (
                f"no process was Byzantine: {fault.at_most} is 0, and no cluster size is known to suit more; "
                "relate it to the size in a @fits constraint, or set both with -p"
            )
            yield Diagnostic(text, Code.NO_BYZANTINE_PROCESS, str(fault.at_most))


def _never_seen(result: SearchResult, program: Program, protocol: Protocol) -> list[Diagnostic]:
    """Return a warning for each fault that has a budget, but that no walk shows."""
    faults = program.faults
    titles = [fault.title for fault in faults]
    reported = {warning.subject for warning in select_warnings(result.warnings, Code.UNTAKEN_STEP)}
    hidden = [
        number for number, fault in enumerate(faults) if isinstance(fault, Byzantine) or titles.count(fault.title) > 1
    ]
    if not hidden:
        return []
    bounds = Bounds.of(program, protocol)
    searched = [bounds.of_search(result)]
    if result.coverage is not None:
        searched.append(adjust.widen(bounds))
    allowed = set[int]()
    seen = set[int]()
    for parameters in searched:
        wanted = {
            number
            for number in hidden
            if titles[number] not in reported and is_allowed(faults[number], parameters, result.without)
        }
        allowed |= wanted
        if wanted - seen:
            with suppress(ModelError, PropertyFailed):  # the model need not support wider bounds
                seen |= _find(System(type(protocol)(**parameters), result.without), wanted - seen)
    return [_describe(faults[number], number) for number in sorted(allowed - seen)]


def _find(system: System, wanted: set[int]) -> set[int]:
    found = set[int]()
    for state, step, tried in islice(attempts_on_walks(system), MAX_ATTEMPTS):
        if state is not None and isinstance(tried, Outcome):
            found.update([number for number in wanted - found if _shows(system, number, state, step, tried.state)])
            if found == wanted:
                break
    return found


def _shows(system: System, number: int, before: State, step: Step, after: State) -> bool:
    """Return whether a step is due to the fault with this index."""
    fault = system.faults[number]
    if isinstance(fault, Byzantine):
        liars = system.faulty(before).intersection(system.shape.members(fault.of))
        if step.envelope is not None and system.is_forged(before, step.envelope):
            return step.envelope.source in liars
        return bool(liars) and not system.is_dependable(before, step)
    if isinstance(fault, RestoredDisk):  # the backup spends the budget
        return step.kind is Kind.CRASH and step.name == fault.title and step.process in system.shape.members(fault.of)
    return bool(before.faults[number] != after.faults[number])


def _describe(fault: Fault, number: int) -> Diagnostic:
    name = f"faults[{number}] ({type(fault).__name__})"
    if isinstance(fault, Byzantine):
        return describe_idle(name, "may only keep processes silent: no sampled step accepted a message that it forged")
    return describe_idle(name, "may never occur: no sampled step was due to it")
