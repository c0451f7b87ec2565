"""The tests and timers of a trace that a reader should look at first."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, fields, replace
from functools import partial
from typing import Any

from ...checker.semantics import Kind
from ...checker.semantics.timers.timing import declared_only
from ...models.language import present
from ...models.language.excuses import ExcusingModel
from ..data import TraceData
from ..display.declared_values import member_hint, show_declared
from ..replaying.partial_replay import PartialReplayer, plan_steps
from ..timing.reactions import list_missed_reactions
from .dependence import Field, Slice, list_domains, read_fields, with_value
from .why.decisions import Decision, StepAnalysis
from .why.scope import Unexplained
from .why.statements import BoundStep, Executed

MAX_ANALYSED_STEPS = 150
"""The length above which the steps of a trace are not analysed."""

MAX_OMISSIONS = 2
"""The most fields of which a trace says that a step has kept them."""


@dataclass(frozen=True)
class Causes:
    """The `decisions` that mattered in each step."""

    decisions: Mapping[int, list[Decision]]
    analyses: Mapping[int, StepAnalysis]

    def list_tests(self, number: int) -> list[Decision]:
        """Return the decisions of a step, followed by all its other tests."""
        decisions = list(self.decisions.get(number, ()))
        if number in self.analyses:
            shown = [decision.reasons for decision in decisions]
            for reasons in map(self.analyses[number].explain, self.analyses[number].record.tests):
                if reasons and reasons not in shown:
                    shown.append(reasons)
                    decisions.append(Decision("", reasons))
        return decisions


def find_causes(trace: TraceData) -> Causes:
    """Analyse the steps of a trace. Those of real code have no source to look at."""
    if not trace.system.nodes and trace.length <= MAX_ANALYSED_STEPS:
        # The experiments run the model on unreachable states, and nothing that it does there may hide the trace.
        with ExcusingModel("looking for the causes of a violation", Unexplained):
            return analyse_steps(trace)
    return Causes({}, {})


def analyse_steps(trace: TraceData) -> Causes:
    """Return the causes of a trace of a model."""
    analyses: dict[int, StepAnalysis] = {}
    decisions = defaultdict[int, list[Decision]](list)
    for number, moment in enumerate(trace.moments[1:], 1):
        before = trace.moments[number - 1].state
        if before is not None and moment.step.kind in (Kind.ACTION, Kind.RECEIVE, Kind.DUPLICATE):
            analyses[number] = StepAnalysis(partial(BoundStep, trace.system, before, moment.step))
            if decision := _explain_refusal(trace, number, analyses[number]):
                decisions[number].append(decision)
    for number, reaction in list_missed_reactions(trace):
        decisions[number].append(Decision(reaction))
    is_safety = trace.kind in ("invariant", "step invariant", "assertion") and not trace.from_anywhere
    if not (is_safety and trace.length):
        return Causes(dict(decisions), analyses)
    sliced = Slice(trace, analyses)
    for number, decision in (*_list_omissions(trace, analyses, sliced), *_explain_violating_write(analyses, sliced)):
        if not decision.reasons or all(decision.reasons != other.reasons for other in decisions[number]):
            decisions[number].append(decision)
    return Causes(dict(decisions), analyses)


def _explain_refusal(trace: TraceData, number: int, analysis: StepAnalysis) -> Decision | None:
    """Explain a delivery whose answer is no, or that changes no field."""
    before, moment = trace.moments[number - 1].state, trace.moments[number]
    envelope = moment.step.envelope
    if envelope is None or before is None or moment.state is None or moment.step.crash:
        return None
    if refusal := analysis.explain_refusal(envelope.source):
        return refusal
    is_accepted = bool(analysis.list_answers(envelope.source))
    if moment.state.processes != before.processes or is_accepted:
        return None
    reasons = analysis.explain_inaction() or analysis.quote_idle_assignment()
    return Decision("changes no field", reasons) if reasons else None


def _explain_violating_write(analyses: Mapping[int, StepAnalysis], sliced: Slice) -> Iterator[tuple[int, Decision]]:
    """Yield the test behind the last write of a violated value, if there is one."""
    for number, field, write in sliced.violating:
        if number != sliced.violating[0][0]:
            return
        if declared_only({field.name: None}) and (reasons := analyses[number].explain_write(field.name, write)):
            yield number, Decision(f"sets {field.name}", reasons)
            return


def _list_omissions(
    trace: TraceData, analyses: Mapping[int, StepAnalysis], sliced: Slice
) -> list[tuple[int, Decision]]:
    """Return the latest steps that keep a field as it is, although another value would make the same steps harmless."""
    system, plan = trace.system, plan_steps(trace)
    replayer, states = PartialReplayer(system, trace), [moment.state for moment in trace.moments if moment.state]

    def is_harmless(number: int, field: Field, value: Any) -> bool:
        """Return whether all steps after one remain possible, and violate nothing, if it leaves a field at a value."""
        *earlier, moment = trace.moments[: number + 1]
        moments = [*earlier, replace(moment, state=with_value(system, states[number], field, value))]
        if number == trace.length:
            return not replayer.is_violation(earlier[-1].state, moments[-1])
        return not replayer.extend(moments, plan[number + 1 :]) and len(moments) == len(plan)

    omissions: dict[Field, tuple[int, Decision]] = {}
    for number in sorted(analyses.keys() & sliced.needed.keys(), reverse=True):
        analysis, needed = analyses[number], sliced.needed[number] | sliced.needed.get(number - 1, frozenset())
        for field, value, test in _list_other_values(trace, number, analysis, needed):
            if field in omissions or len(omissions) == MAX_OMISSIONS:
                continue
            # The rest of the step may send the value that a skipped branch would have assigned.
            if test and (is_harmless(number, field, value) or is_harmless(number - 1, field, value)):
                omissions[field] = number, Decision(f"keeps {field.name}", analysis.explain(test))
            elif not test and is_harmless(number, field, value):
                message = type(present(trace.moments[number].step.envelope).message)
                hint = member_hint(message, field.name)
                kept = show_declared(read_fields(system, states[number], field.owner)[field.name], hint)
                offered = f"{message.__name__}.{field.name}={show_declared(value, hint)}"
                text = f"keeps its own {field.name}={kept}; copying {offered} would avoid this violation"
                omissions[field] = number, Decision(text)
    return list(omissions.values())


def _list_other_values(
    trace: TraceData, number: int, analysis: StepAnalysis, needed: frozenset[Field]
) -> Iterator[tuple[Field, Any, Executed | None]]:
    """Yield the values that a delivery might have given to fields: by another branch of a test, or from its message."""
    step, system = trace.moments[number].step, trace.system
    before, after = trace.moments[number - 1].state, trace.moments[number].state
    assert before is not None
    assert after is not None
    old, new = read_fields(system, before, step.process), read_fields(system, after, step.process)
    kept = {name for name in declared_only(new) if old[name] == new[name] and Field(step.process, name) in needed}
    if not kept or step.crash or step.envelope is None:
        return
    domains = list_domains(system, step.process)

    def is_other(name: str, value: Any) -> bool:
        return name in kept and value != new[name] and domains[name].contains(value)

    for test in reversed(analysis.list_branches()):
        for name, value in analysis.list_skipped_writes(test).items():
            if is_other(name, value):
                yield Field(step.process, name), value, test
    for member in fields(step.envelope.message):
        value = getattr(step.envelope.message, member.name)
        if is_other(member.name, value) and not analysis.uses_as_key(member.name):
            yield Field(step.process, member.name), value, None
