"""The trace of a counterexample, built by running the real code again on each node's own history."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress

from ....models.language import Protocol
from ....models.language.diagnostics import Diagnostic
from ....traces import Moment, Trace
from ....traces.replaying.recovery import find_silence
from ...core import (
    Finding,
    LimitExceeded,
    Problem,
    Progress,
    SelfCheckFailed,
    Statistics,
    check_transition,
    failed_step,
    verify_and_explain,
)
from ...core.counterexamples.reconstruction import explain_if_possible
from ...engines.external.histories import not_deterministic
from ...engines.external.shortening import Shortener
from ...nodes.lifetime import asking_until
from ...runtime.deadline import Deadline
from ...semantics import Outcome, Step, StepFailed
from ...semantics.node_protocol import format_request
from ...semantics.node_recovery import RECOVERY
from .jobs import Counterexample, Selection
from .premises import find_premise, warn_of_failure

ATTEMPTS = 3
"""The number of times that a counterexample is run again, since a node with threads may give a rare reply."""

SHORTEN_SECONDS = 20.0
"""The time for the first edits of a counterexample. Real code has no price, and no verdict needs them."""


class FoundRun:
    """A confirmed counterexample, on its way to a short trace. Raises: `ModelError` for a bad node."""

    def __init__(self, protocol: Protocol, selection: Selection, found: Counterexample, progress: Progress) -> None:
        self._protocol = protocol.with_parameters(**found.parameters)
        self._selection = selection
        self._name = found.name
        self._steps = found.steps
        self._silence = found.silence
        self._problem = selection.problem(self._protocol)
        self._shortener: Shortener | None = None
        if found.steps:
            self._shortener = Shortener(
                self._problem, found.name, found.steps, lambda: progress(Statistics()), found.silence
            )

    def draft(self) -> Finding | None:
        """Return the best trace so far from the replies that the edits have got, so without a wait for the node."""
        if self._shortener is None or not self._shortener.steps:
            return None
        problem = self._selection.problem(self._protocol)
        assert problem.system.nodes is not None
        assert self._problem.system.nodes is not None
        problem.system.nodes.share_replies(self._problem.system.nodes)
        problem.system.nodes.assume_replies(self._shortener.replies)
        with suppress(_NotRepeated):
            return _run_again(problem, self._name, self._shortener.steps, explain_if_possible)
        return None

    def shorten(self, deadline: Deadline | None) -> None:
        """Edit the steps until a deadline. Raises: `KeyboardInterrupt`."""
        if self._shortener is None or not self._shortener.steps:
            return
        if deadline is None or deadline.remaining > SHORTEN_SECONDS:
            deadline = Deadline.after(SHORTEN_SECONDS)
        with suppress(LimitExceeded), asking_until(deadline):
            self._shortener.run()

    def warn(self) -> Diagnostic | None:
        """Return a warning in place of the violation, if the best steps need a premise that the nodes do not claim."""
        steps = self._steps
        silence = self._silence
        if self._shortener is not None and self._shortener.steps:
            steps = self._shortener.steps
            silence = self._shortener.silence
        premise = find_premise(self._problem.system, steps, silence)
        if not premise:
            return None
        trace = self.finish().trace
        assert trace is not None
        return warn_of_failure(premise, trace, silence)

    def finish(self) -> Finding:
        """Return the verified trace. Raises: `ModelError` if the node does not repeat it."""
        steps = self._steps
        if self._shortener is not None and self._shortener.steps and self._shortener.is_confirmed():
            steps = self._shortener.steps
        for _ in range(ATTEMPTS - 1):
            with suppress(_NotRepeated):
                return _run_again(self._selection.problem(self._protocol), self._name, steps, verify_and_explain)
        try:
            return _run_again(self._selection.problem(self._protocol), self._name, steps, verify_and_explain)
        except _NotRepeated as last:
            observed = f"replies that violate {self._name}, but not when they were requested again"
            raise not_deterministic(str(last), observed) from None


class _NotRepeated(Exception):
    """The steps give no violation. The text is the last request."""


def _run_again(problem: Problem, name: str, steps: Sequence[Step], complete: Callable[[Trace], Trace]) -> Finding:
    system = problem.system
    moments = list[Moment]()
    findings = list[Finding]()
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
    else:
        if name == RECOVERY and isinstance(tried, Outcome) and find_silence(system, tried.state):
            findings.append(Finding("stuck", name, None))
    try:
        for finding in findings:
            if finding.name == name:
                trace = complete(Trace(system, tuple(moments), finding.kind, finding.name))
                return Finding(finding.kind, finding.name, None, cause=finding.cause, shortest=False, trace=trace)
    except SelfCheckFailed:
        pass  # the node has replied differently in the verification, which the caller reports
    process, state = next((moment.step.process, moment.state) for moment in reversed(moments) if moment.state)
    assert system.nodes is not None
    number = system.number(process) if process else 0
    raise _NotRepeated(format_request(system.nodes.history_of(number, state.processes[number]) or ()))
