"""Build the state graph of a small model as a networkx graph."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from ...models.language import ModelError, Protocol
from ...traces.display.model_values import format_bounds, show
from ...traces.stored.states import encode_state, without_generated
from ..semantics import Cut, Outcome, PropertyEvaluator, PropertyFailed, State, Step, StepFailed, System
from .source_files import locate_exception

if TYPE_CHECKING:
    from ..plots.states import StateGraph


def state_graph(
    protocol: Protocol,
    without: Iterable[str],
    max_states: int,
    properties: Iterable[str] | None = None,
    first: State | None = None,
) -> StateGraph:
    """Return the graph of all reachable states that satisfy the constraints.

    `without` names disabled steps, `first` replaces the initial states, and `properties` defaults to all except lemmas.
    See `Result.state_graph` for the node and edge attributes. A failed assertion is recorded on its source state.

    Raises: `ModelError` if there are more than `max_states` states or the model fails.
    """
    system = System(protocol, without, first)
    try:
        return _GraphBuilder(system, PropertyEvaluator(system, properties), max_states).graph
    except (StepFailed, PropertyFailed) as failed:
        raise _model_error(failed) from failed.cause


def _model_error(failed: StepFailed | PropertyFailed) -> ModelError:
    if isinstance(failed.cause, ModelError):
        return failed.cause
    name = failed.step.title if isinstance(failed, StepFailed) else failed.name
    message = f"{name} raised {type(failed.cause).__name__}: {failed.cause}"
    return ModelError(
        "failed-model", message, place=locate_exception(failed.cause), instead="run quorate check for a trace"
    )


def _too_many_states(system: System, limit: int) -> ModelError:
    protocol = system.protocol
    high = [f"{name}={value}" for name, value in protocol.parameters.items() if type(value) is int and value > 1]
    message = f" ({', '.join(high)})" if high else ""
    return ModelError(
        "too-many-states",
        f"{type(protocol).__name__} has more than {limit:,} states",
        because="a state graph stores every state in full",
        instead=f"lower a bound{message}, or raise --max-states",
    )


def _step_label(step: Step, is_forged: bool = False) -> str:
    """Format a step as `servers[0].timeout` or `claim(1)`, and say if it is forged or interrupted."""
    label = step.name
    if step.process:
        label = f"{step.process!r}.{label}"
    if step.arguments:
        label += f"({', '.join(map(show, step.arguments))})"
    if is_forged:
        label += " (forged)"
    if step.crash:
        unsent = f", without message {', '.join(map(str, step.crash.unsent))}" if step.crash.unsent else ""
        label += f" (interrupted at sync {step.crash.sync}{unsent})"
    return label


class _GraphBuilder:
    def __init__(self, system: System, evaluator: PropertyEvaluator, max_states: int) -> None:
        from ..plots.states import StateGraph  # networkx takes longer to import than most models to check

        self._system = system
        self._evaluator = evaluator
        self._max_states = max_states
        self._numbers: dict[State, int] = {}
        self._queue: list[State] = []
        self._cut: set[str] = set()
        protocol = system.protocol
        self.graph = StateGraph(model=type(protocol).__name__, bounds=format_bounds(protocol.parameters, show))
        for _, outcome in system.initial():
            if isinstance(outcome, Outcome) and system.within(outcome.state):
                self._node(outcome.state, initial=True)
        for state in self._queue:
            self._edges(state)
        self.graph.graph["cut"] = " ".join(sorted(self._cut))

    def _edges(self, state: State) -> None:
        for step, outcome in self._system.attempts(state):
            if isinstance(outcome, StepFailed):
                self._fail(state, outcome)
            elif isinstance(outcome, Cut):
                self._cut.add(outcome.bound)
            elif self._system.within(outcome.state):
                ends = self._numbers[state], self._node(outcome.state)
                violated = [p.name for p in self._evaluator.of_step(state, step, outcome.state)]
                label = _step_label(step, step.envelope is not None and self._system.is_forged(state, step.envelope))
                self.graph.add_edge(*ends, action=step.title, step=label, violates=violated)

    def _fail(self, state: State, failed: StepFailed) -> None:
        """Record a failed assertion on its source state. Re-raise any other failure."""
        if not isinstance(failed.cause, AssertionError):
            raise failed
        self.graph.nodes[self._numbers[state]]["violates"].append(f"an assertion in {_step_label(failed.step)}")

    def _node(self, state: State, initial: bool = False) -> int:
        if state not in self._numbers:
            if len(self._numbers) == self._max_states:
                raise _too_many_states(self._system, self._max_states)
            self._numbers[state] = len(self._numbers)
            self._queue.append(state)
            violated = [p.name for p in self._evaluator.broken(state)]
            attributes = {"state": without_generated(encode_state(self._system, state)), "violates": violated}
            self.graph.add_node(self._numbers[state], initial=initial, **attributes)
        return self._numbers[state]
