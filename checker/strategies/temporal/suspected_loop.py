"""The loop that leaves a temporal property undecided, as a real run and a description of the rest.

A worker that counts its chores repeats no state. So its loop is no lasso of the model: the steps are real up to the
bound on the count, and after it they go on from a state that differs only in its counters.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from ....traces.display.encoded_values import format_encoded_step
from ....traces.moments import Reason
from ....traces.replaying.lasso import explain_starved, list_starved, select_weakly_fair
from ....traces.stored.steps import encode_step
from ...core.labelled_graph import GOAL, PRUNED, LabelledGraph
from ...engines.native.cycles.search import LassoPath
from ...semantics import Step, System

GOAL_SEARCH_NODES = 20_000
"""The nodes in which a path from a starved step to the goal is looked for."""


class SuspectedLoop(NamedTuple):
    """A lasso whose first `nodes` are a path within the bounds. `steps` has all its steps, as `system` takes them."""

    system: System
    nodes: Sequence[int]
    labels: Sequence[int]
    steps: Sequence[Step]
    start: int
    """The number of steps before the loop."""
    starved: Sequence[Step]
    weakly_fair: Sequence[Step] = ()
    """Those of them that only strong fairness would force."""
    remedy: Step | None = None
    """One of them after which the goal is known to be reachable."""

    @classmethod
    def of(cls, graph: LabelledGraph, lasso: LassoPath, labelled: Mapping[int, Step], system: System) -> SuspectedLoop:
        """Describe a lasso of a graph that may have been extended. The graph must have the marks of its formula."""
        length = 0
        for node, label, target in zip(lasso.nodes, lasso.labels, lasso.nodes[1:], strict=False):
            if (label, target) not in graph.edges_of(node):
                break
            length += 1
        steps = [labelled[label]._replace(is_optional=False) for label in lasso.labels]
        inside = [node for node in lasso.nodes[lasso.loop :] if node < len(graph)]
        edges = [(label, target) for node in inside for label, target in graph.edges_of(node) if target != node]
        # A step that would satisfy the property is the one that the user misses.
        edges.sort(key=lambda edge: edge[1] == PRUNED or not graph.marks[edge[1]] & GOAL)
        enabled = [graph.steps[label] for label, _ in edges if not graph.steps[label].is_optional]
        starved = list_starved(graph.specification, enabled, steps[lasso.loop :])
        weakly_fair = select_weakly_fair(graph.specification, starved, steps[lasso.loop :])
        remedy = _find_remedy(graph, [edge for edge in edges if graph.steps[edge[0]] in starved])
        nodes = lasso.nodes[: length + 1]
        return cls(system, nodes, lasso.labels[:length], steps, lasso.loop, starved, weakly_fair, remedy)

    @property
    def titles(self) -> str:
        """The kinds of step in the loop."""
        return ", ".join(dict.fromkeys(step.title for step in self.steps[self.start :]))

    def explain(self, skipped: int) -> list[Reason]:
        """Return what its path does not show, if that follows so many `skipped` steps in a trace."""
        shown = len(self.labels)
        lines = []
        if shown < self.start:
            lines.append(f"the run goes on beyond the bounds with: {self._format(self.steps[shown : self.start])}")
        if self.start == len(self.steps):
            lines.append("the last state may then stutter forever")
        elif shown <= self.start:
            lines.append(f"the loop then repeats, beyond the bounds: {self._format(self.steps[self.start :])}")
        elif shown == len(self.steps):
            lines.append(f"the loop repeats the steps from {skipped + self.start + 1} on")
        else:
            first = skipped + self.start + 1
            rest = self._format(self.steps[shown:])
            lines.append(f"the loop starts with step {first}; its remaining steps are beyond the bounds: {rest}")
        return [*(Reason(line, "", 0) for line in lines), *explain_starved(self.system, self.starved, self.weakly_fair)]

    def _format(self, steps: Sequence[Step]) -> str:
        parts = []
        for step, repeats in groupby(steps):
            text = format_encoded_step(encode_step(self.system, step))
            times = len(list(repeats))
            parts.append(text if times == 1 else f"{text}, {times} times")
        return "; ".join(parts)


def _find_remedy(graph: LabelledGraph, edges: Sequence[tuple[int, int]]) -> Step | None:
    """Return the step of the first edge from which a path within the bounds leads to the goal."""
    seen = {PRUNED}
    for label, first in edges:
        pending = [first]
        while pending and len(seen) <= GOAL_SEARCH_NODES:
            node = pending.pop()
            if node in seen:
                continue
            if graph.marks[node] & GOAL:
                return graph.steps[label]
            seen.add(node)
            pending += [target for _, target in graph.edges_of(node)]
    return None
