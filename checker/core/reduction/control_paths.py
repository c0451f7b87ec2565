"""Find the messages along a path of control states, which is all that a listing records.

Two steps can lead to the same control state and send different messages, of which a later step needs one. So this is a
depth-first search, but one that only takes the steps to the next control state of the path.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...semantics import Outcome, State
from ..failures import SelfCheckFailed
from ..limits import charge_state
from ..options import Problem
from .dead_messages import without_messages
from .send_only import saturate_network


def follow_control_states(problem: Problem, path: Sequence[State]) -> list[State]:
    """Return the canonical states of a run through these control states. Send-only steps are taken between them.

    Raises: `SelfCheckFailed` if there is no such run.
    """
    wanted = [_control_state(problem, state) for state in path]
    tried: list[list[State]] = [[] for _ in wanted]
    run: list[State] = []
    choices = [_list_successors(problem, None, wanted[0])]
    while choices:
        position = len(choices) - 1
        del run[position:]
        state = next(choices[position], None)
        if state is None:
            choices.pop()
        elif not any(_covers(earlier, state) for earlier in tried[position]):
            tried[position].append(state)
            run.append(state)
            if len(run) == len(wanted):
                return run
            choices.append(_list_successors(problem, saturate_network(problem.system, state), wanted[position + 1]))
    raise SelfCheckFailed("the reference engine cannot follow the path to a state that the machine code has listed")


def _list_successors(problem: Problem, state: State | None, wanted: State) -> Iterator[State]:
    attempts = list(problem.system.attempts(state))
    charge_state(problem.system, len(attempts))
    for _, tried in attempts:
        if isinstance(tried, Outcome) and _control_state(problem, tried.state) == wanted:
            yield problem.representative(tried.state)


def _control_state(problem: Problem, state: State) -> State:
    return problem.symmetry.canonical(without_messages(state))


def _covers(state: State, other: State) -> bool:
    return without_messages(state) == without_messages(other) and set(other.network) <= set(state.network)
