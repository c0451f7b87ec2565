"""Analyse which messages the checked properties observe, to decide whether the network can be reduced.

An invariant such as "no two `Accepted` messages disagree" can only turn false when messages are added. So a state with
more messages may stand for one with fewer, provided that no `Accepted` is dropped as dead. "Every leader has sent a
`Heartbeat`" can turn true, and gets a reason against the reduction.

A needless reason or class costs states, and the result reports the reason. A missing one hides violations.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from ...models.language import Place
from .. import ir
from ..ir.callgraph import walk_reachable
from .monotonicity import Monotonicity, MonotonicityScope, network_readers


class NetworkReads(NamedTuple):
    """The message classes that the checked properties read, and the reason if subsumption is unsound.

    If `why_not` is empty, adding messages can only falsify a property, and dead messages of other classes can be
    dropped.
    """

    classes: frozenset[type]
    why_not: str
    recorded: frozenset[type] = frozenset()
    """The classes that they read with `sent`, which includes the messages that have been received."""


def find_network_reads(program: ir.Program, judged: Iterable[str]) -> NetworkReads:
    """Analyse how a check of the named properties depends on the network."""
    names = frozenset(judged)
    scope = MonotonicityScope(program, network_readers(program))
    properties = [prop for prop in program.properties if prop.name in names]
    reasons = (*_transition_obstacles(scope), *_property_obstacles(scope, properties))
    nodes = _list_nodes(scope, properties)
    classes = frozenset(cls for node in nodes for cls in _classes_read(node))
    recorded = frozenset(cls for node in nodes if isinstance(node, ir.Sent) for cls in _classes_read(node))
    return NetworkReads(classes, next(iter(reasons), ""), recorded)


def find_closing_step(program: ir.Program) -> tuple[str, Place] | None:
    """Return the reason and the place, if a step other than a restart calls `disconnect`.

    A reset on restart only loses messages. Any other one is there to keep stale messages from arriving, so the
    unbounded network would only find that they must not.
    """
    restarts = {process.restart for process in program.processes}
    for name in program.steps:
        nodes = () if name in restarts else walk_reachable(program, program.functions[name])
        for node in nodes:
            if isinstance(node, ir.Disconnect):
                return f"the step {name.rpartition('.')[2]} closes a connection", node.place
    return None


def _list_nodes(scope: MonotonicityScope, properties: Sequence[ir.Property]) -> list[ir.Node]:
    """Return the code of those properties and vacuity witnesses that read the network."""
    functions = {name for prop in properties for name in (prop.function, prop.witness) if name in scope.asking}
    return list(walk_reachable(scope.program, *(scope.program.functions[name] for name in functions if name)))


def _classes_read(node: ir.Node) -> Iterator[type]:
    match node:
        case ir.UnderWay(type=asked) | ir.Sent(type=asked) if isinstance(asked, ir.SetT):
            yield from (variant.cls for message in ir.parts(asked.item) for variant in ir.variants(message))


def _transition_obstacles(scope: MonotonicityScope) -> Iterator[str]:
    """Yield a reason for each function that makes the transition relation depend on the network's contents."""
    program = scope.program
    roles = {"step": program.steps, "history variable": program.histories, "constraint": program.constraints}
    roles["assumption"] = tuple(assumption.function for assumption in program.assumptions)
    roles["fault condition"] = tuple(condition.function for condition in program.fault_conditions)
    for role, functions in roles.items():
        yield from (
            f"the {role} {function.rpartition('.')[2]} reads the network"
            for function in functions
            if function in scope.asking
        )


def _property_obstacles(scope: MonotonicityScope, properties: Sequence[ir.Property]) -> Iterator[str]:
    """Yield a reason for each property that more messages could make true or vacuous, or keep from failing."""
    on_steps = {prop.name for prop in scope.program.step_invariants}
    for prop in properties:
        if any(isinstance(node, ir.UnderWayAfter) for node in _list_nodes(scope, [prop])):
            yield f"{prop.name} reads the order of the queues"
        if prop.name in on_steps and prop.function in scope.asking:
            yield f"the step invariant {prop.name} reads the network"
        elif Monotonicity.UP in scope.result(prop.function):
            yield f"{prop.name} may be false with some messages and true with more"
        if prop.witness and Monotonicity.DOWN in scope.result(prop.witness):
            yield f"{prop.name} may become vacuous when messages are added"
        failure = scope.hidden_failure(prop.function, is_invariant=True)
        if failure is None and prop.witness:
            failure = scope.hidden_failure(prop.witness, is_invariant=False)
        if failure is not None:
            yield f"{prop.name} may raise an error with some messages and not with more, at {failure.place}"
