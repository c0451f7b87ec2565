"""The actions that an expiry has enabled, and that a counterexample never takes.

Any time may pass before an enabled action is taken. A model that counts on a prompt reaction fails for that reason, and
its trace would otherwise not show the action at all.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...checker.semantics import Kind, Outcome, State, Step, System
from ..data import TraceData
from ..display.encoded_values import format_encoded_step
from ..stored.steps import encode_step


def list_missed_reactions(trace: TraceData) -> Iterator[tuple[int, str]]:
    """Yield the number of each such expiry, with a note for each action that stays enabled until the end."""
    system, timing = trace.system, trace.system.shape.timing
    if timing is None or trace.kind not in ("invariant", "step invariant", "assertion"):
        return
    states = [moment.state for moment in trace.moments if moment.state is not None]
    for number, moment in enumerate(trace.moments[1 : len(states) - 1], 1):
        if moment.step.title not in timing.expiries:
            continue
        taken = {later.step.title for later in trace.moments[number:] if later.step.process == moment.step.process}
        taken |= timing.expiries  # one that is enabled need not be due
        for step, _ in system.attempts(states[number]):
            if step.kind is not Kind.ACTION or step.process != moment.step.process or step.crash or step.title in taken:
                continue
            if _is_enabled(system, states[number - 1], step):
                continue
            if all(_is_enabled(system, state, step) for state in states[number:]):
                taken.add(step.title)  # one choice of arguments stands for all
                action = format_encoded_step(encode_step(system, step)).removeprefix(f"{step.process} ")
                yield number, f"enables {action}, which is never taken: any time may pass before a step"


def _is_enabled(system: System, state: State, step: Step) -> bool:
    return any(isinstance(result, Outcome) for result in system.results_of(state, step))
