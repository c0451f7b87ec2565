"""An estimate of the work in one step of a random walk, from the loops of a program."""

from __future__ import annotations

from collections.abc import Sequence
from math import prod

from ...models.semantics.cardinality import cardinality
from .expressions import Call, Generator, Processes
from .frozen import Node
from .instance import Instance
from .statements import For
from .types import Int, SeqT, Type
from .walk import children

MAX_ITERATIONS = 16
"""The assumed size of a collection whose type allows more. Sets in a state are far from full."""

GUARD_NODES = 50
"""The cost of trying an action that is not enabled."""


def step_cost(instance: Instance) -> int:
    """Return roughly the number of IR nodes that a walk evaluates to choose a step and to check the next state."""
    program, known = instance.program, dict[str, int]()

    def of_function(name: str) -> int:
        if name not in known:
            known[name] = 0  # a recursive call adds nothing
            known[name] = of_nodes(program.functions[name].body)
        return known[name]

    def of_nodes(nodes: Sequence[Node]) -> int:
        return sum(map(of_node, nodes))

    def of_node(node: Node) -> int:
        loops = [each for each in (node, *children(node)) if isinstance(each, Generator) and each is not node]
        if isinstance(node, For):
            return of_node(node.iterable) + _iterations(instance, node) * of_nodes(node.body)
        cost = 1 + of_nodes([each for each in children(node) if not isinstance(each, Generator)])
        for loop in reversed(loops):
            cost = of_node(loop.iterable) + _iterations(instance, loop) * (cost + of_nodes(loop.conditions))
        return cost + (max(map(of_function, node.functions), default=0) if isinstance(node, Call) else 0)

    actions = [*program.actions, *(name for ref in instance.refs for name in instance.class_of(ref).actions)]
    choices = (prod(_count(instance, each.type) for each in program.functions[name].parameters) for name in actions)
    return GUARD_NODES * sum(choices) + sum(of_function(each.function) for each in program.invariants)


def _iterations(instance: Instance, loop: For | Generator) -> int:
    if isinstance(loop.iterable, Processes):
        return sum(len(instance.cluster(name)) for name in loop.iterable.clusters)
    if isinstance(loop.iterable.type, SeqT) and loop.iterable.type.most is not None:
        return min(instance.evaluate_bound(loop.iterable.type.most), MAX_ITERATIONS)
    return min(_count(instance, loop.target.type), MAX_ITERATIONS)


def _count(instance: Instance, type_: Type) -> int:
    if type_ == Int():
        return MAX_ITERATIONS
    try:
        return cardinality(instance.domain(type_))
    except Exception:
        return MAX_ITERATIONS
