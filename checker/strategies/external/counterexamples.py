"""The trace of a counterexample, built by running the real code again on each node's own history."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress

from ....models.language import Protocol
from ....models.semantics import Outcome, Step, StepFailed
from ....models.semantics.node_protocol import format_request
from ....traces import Moment, Trace
from ...core import Finding, LimitExceeded, Problem, SelfCheckFailed, check_transition, failed_step, verify_and_explain
from ...engines.external.histories import not_deterministic
from ...engines.external.shortening import shorten
from ...nodes.lifetime import asking_until
from ...runtime.deadline import Deadline
from .jobs import Counterexample, Selection

ATTEMPTS = 3
"""The number of times that a counterexample is run again, since a node with threads may give a rare reply."""


def build_finding(
    protocol: Protocol, selection: Selection, found: Counterexample, deadline: Deadline | None
) -> Finding:
    """Shorten a counterexample if there is time, and return it with its verified trace.

    Raises: `ModelError` if the node does not repeat it.
    """
    protocol = protocol.with_parameters(**found.parameters)
    problem, steps = selection.problem(protocol), found.steps
    if steps:
        with suppress(LimitExceeded), asking_until(deadline):
            steps = shorten(problem, found.name, steps)
    for _ in range(ATTEMPTS - 1):
        with suppress(_NotRepeated):
            return _run_again(problem, found.name, steps)
        problem = selection.problem(protocol)
    try:
        return _run_again(problem, found.name, steps)
    except _NotRepeated as last:
        observed = f"replies that violate {found.name}, but not when they were requested again"
        raise not_deterministic(str(last), observed) from None


class _NotRepeated(Exception):
    """The steps give no violation. The text is the last request."""


def _run_again(problem: Problem, name: str, steps: Sequence[Step]) -> Finding:
    system, moments, findings = problem.system, list[Moment](), list[Finding]()
    for step in (next(system.initial())[0], *steps):
        before = moments[-1].state if moments else None
        try:
            tried = system.take(before, step)
        except StepFailed as failed:
            moments.append(Moment(step, (), None))
            findings = [failed_step(failed, before)]
            break
        if not isinstance(tried, Outcome):
            findings = []
            break
        moments.append(Moment.of(step, tried))
        findings = list(check_transition(system, problem.evaluator, before, step, tried.state))
    try:
        for finding in findings:
            if finding.name == name:
                trace = verify_and_explain(Trace(system, tuple(moments), finding.kind, finding.name))
                return Finding(finding.kind, finding.name, None, cause=finding.cause, shortest=False, trace=trace)
    except SelfCheckFailed:
        pass
    process, state = next((moment.step.process, moment.state) for moment in reversed(moments) if moment.state)
    assert system.nodes is not None
    number = system.number(process) if process else 0
    raise _NotRepeated(format_request(system.nodes.history_of(number, state.processes[number]) or ()))
