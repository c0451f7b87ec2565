"""Bring a failed proof up to date with what lemma inference achieved, and with where it stopped."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ....traces import Trace
from ... import ir
from ...core import SelfCheckFailed, build_cti
from ...core.results.proof import Answer, Obligation, ObligationResult, Proof
from ...inference.limits import describe_limits
from ...inference.search import Stop
from ...semantics import Outcome, PropertyEvaluator, PropertyFailed, System
from ...semantics.evaluator import violated_properties
from .explanation import needs_copies


def with_partial_proof(failed: Proof, partial: Proof) -> Proof:
    """List the invariants that another proof covers, and take their obligations from it."""
    others = [outcome for outcome in failed.outcomes if outcome.obligation.property not in partial.invariants]
    if all(other.answer is Answer.PROVED for other in others):  # it must not turn into a proof without its checks
        return replace(failed, proved=partial.invariants)
    own = [outcome for outcome in partial.outcomes if outcome.obligation.property in partial.invariants]
    return replace(failed, proved=partial.invariants, outcomes=(*others, *own))


def with_stops(failed: Proof, stops: Sequence[Stop], program: ir.Program) -> Proof:
    """Put the counterexamples at which inference gave up first. The earlier ones may be excluded by its lemmas."""
    traces = [trace for trace in map(take_step, stops) if trace is not None]
    if not traces:
        return failed
    limits = describe_limits(program, traces[0].violated, traces[0].moments[-1].step.name)
    return replace(with_failures_first(failed, traces), inexpressible=tuple(limits))


def with_failures_first(failed: Proof, traces: Sequence[Trace]) -> Proof:
    """Make these traces the first failures of a proof. The last step of each breaks a property."""
    first = {}
    for trace in traces:
        obligation = Obligation("initiation", trace.violated)
        if trace.length:
            obligation = Obligation("consecution", trace.violated, trace.moments[-1].step.title)
        first[obligation] = ObligationResult(obligation, Answer.NOT_INDUCTIVE, 0.0, trace=trace)
    if all(trace.from_anywhere for trace in traces):
        # Inference drops a lemma that only copies break. Its counterexample would then ask for that same lemma again.
        blocked = {old.obligation: old for old in failed.failures if old.trace and needs_copies(old.trace)}
        first = blocked | {obligation: new for obligation, new in first.items() if obligation not in blocked}
    others = (outcome for outcome in failed.outcomes if outcome.obligation not in first)
    return replace(failed, outcomes=(*first.values(), *others))


def take_step(stop: Stop) -> Trace | None:
    """Return the step that breaks the invariant, if the reference engine can take one."""
    system = System(stop.protocol)
    before = stop.state
    evaluator = PropertyEvaluator(system, [stop.invariant])
    # The search leaves out ghost fields and limits that do not matter to it, so its state may not be one of the model.
    with suppress(PropertyFailed):
        for step, tried in system.attempts(before):
            if not isinstance(tried, Outcome) or not system.within(tried.state):
                continue
            for broken in violated_properties(
                system=system, evaluator=evaluator, before=before, step=step, after=tried.state
            ):
                assumed = [] if broken.on_step else [stop.invariant]
                try:
                    return build_cti(system, [before, tried.state], stop.invariant, assumed)
                except SelfCheckFailed:  # no disagreement, but the verdict on that state; the proof has failed anyway
                    return None
    return None
