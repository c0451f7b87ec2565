"""The cost of one step of a walk, counted on the reference engine so that it does not depend on the machine."""

from __future__ import annotations

import sys
from contextlib import suppress

from ...models.semantics import Outcome, PropertyEvaluator, PropertyFailed
from ...models.semantics.walks import candidate_steps
from ..core import Problem

AFFORDABLE_CALLS = 1_000_000
"""The cost up to which a model gets all its long walks. Paxos on five acceptors is just below, and Raft at 700."""

MAX_CALLS = 8 * AFFORDABLE_CALLS
"""The count at which measuring stops, since it takes seconds itself."""


class _TooCostly(BaseException):
    pass


def affordable_share(problem: Problem) -> float:
    """Return the part of the usual walks that fits the usual time: 1, or a lower power of two.

    Properties that loop over all rounds, and actions that take them as arguments, get very slow at high bounds.
    """
    system, calls = problem.system, 0
    state = next((each.state for _, each in system.attempts(None) if isinstance(each, Outcome)), None)
    if state is None:
        return 1.0

    def count(frame: object, event: str, argument: object) -> None:
        nonlocal calls
        calls += event == "call"
        if calls > MAX_CALLS:
            raise _TooCostly

    evaluator, profiler = (
        PropertyEvaluator(system, [each.name for each in problem.evaluator.properties]),
        sys.getprofile(),
    )
    with suppress(_TooCostly, PropertyFailed):  # the walks report a property that fails
        sys.setprofile(count)
        try:
            list(evaluator.of_state(state))
        finally:
            sys.setprofile(profiler)
    # A step of Voting on five acceptors has 6,000 choices, and takes as long as 50 million calls.
    cost = calls + sum(1 for _ in candidate_steps(system, state, ())) ** 2
    return 1 / (1 << (cost // AFFORDABLE_CALLS).bit_length())
