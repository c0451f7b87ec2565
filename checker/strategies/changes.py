"""The steps and branches that a candidate change adds, and the focus that steers random walks towards them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property

from ...models.language import Protocol
from ...models.language.protocol import cluster_classes
from ...traces.explanation.branches import Arm, BranchCoverage
from .. import ir
from ..core.focus import Focus
from ..ir.callgraph import fields_read, fields_written, reachable_functions, walk_reachable
from ..ir.changes import changed_functions, unchanged_protocols
from ..semantics import Outcome, State, System


@dataclass(frozen=True)
class Change:
    """The difference between a model and the protocols that it extends. It is empty unless there are any."""

    program: ir.Program
    protocol: Protocol

    @cached_property
    def _functions(self) -> list[ir.Function]:
        return changed_functions(self.program)

    @cached_property
    def _steps(self) -> dict[str, ir.Function]:
        return step_functions(self.program)

    @cached_property
    def added_steps(self) -> list[str]:
        """The titles of the actions and handlers that the change defines, and no unchanged protocol has."""
        bases = unchanged_protocols(type(self.protocol))
        own = {function.name for function in self._functions}

        def is_inherited(title: str) -> bool:
            cluster, _, name = title.rpartition(".")
            return any(hasattr(cluster_classes(base).get(cluster) if cluster else base, name) for base in bases)

        return [title for title, function in self._steps.items() if function.name in own and not is_inherited(title)]

    @cached_property
    def branches(self) -> frozenset[Arm]:
        """The arms of its `if` statements, except those in which no step is meant to end."""
        statements = [node for node in ir.walk(*self._functions) if isinstance(node, ir.If)]
        if not statements:
            return frozenset()
        live = {
            (statement.place.file, statement.place.line, holds)
            for statement in statements
            for holds, body in ((True, statement.then), (False, statement.other))
            if not any(map(always_stops, body))
        }
        arms = BranchCoverage(System(self.protocol)).arms
        return frozenset(arm for arm in arms if (arm.file, arm.line, arm.holds) in live)

    @property
    def largest_number(self) -> int:
        """The largest integer in its code, which may be a threshold that a counter or length has to reach."""
        nodes = (node for node in ir.walk(*self._functions) if isinstance(node, ir.Literal))
        return max((node.value for node in nodes if type(node.value) is int), default=0)

    def focus(self, missing: Collection[object] = ()) -> Focus:
        """Return a focus on the steps that run changed code, and on those that may enable what is `missing`."""
        program = self.program
        own = {function.name for function in self._functions}
        if not own:
            return Focus()
        lines = {branch.line for branch in missing if isinstance(branch, Arm)}
        tests = [
            node.test for node in ir.walk(*self._functions) if isinstance(node, ir.If) and node.place.line in lines
        ]
        guards = walk_reachable(program, *(function for title, function in self._steps.items() if title in missing))
        needed = fields_read(program, *tests, *(guard for guard in guards if isinstance(guard, ir.Require)))
        titles = (
            title
            for title, step in self._steps.items()
            if any(function.name in own for function in reachable_functions(program, step.name))
            or not needed.isdisjoint(fields_written(program, step))
        )
        return Focus(titles=frozenset(titles), branches=self.branches)


def step_functions(program: ir.Program) -> dict[str, ir.Function]:
    """Return the function of each action and handler, by title."""
    names = {name.rpartition(".")[2]: name for name in program.actions}
    for cluster in program.clusters:
        for process in program.processes:
            if process.type == cluster.process:
                own = (*process.actions, *(handler.function for handler in process.handlers))
                names |= {f"{cluster.name}.{name.rpartition('.')[2]}": name for name in own}
    return {title: program.functions[name] for title, name in names.items()}


def always_stops(statement: ir.Stmt) -> bool:
    """Return whether a statement is `require(False)`, `assert False` or `raise`."""
    condition = statement.condition if isinstance(statement, ir.Require | ir.Assert) else None
    return isinstance(condition, ir.Literal) and not condition.value


def taken_branches(system: System, samples: Iterable[tuple[State, str]], wanted: Collection[object]) -> Iterator[Arm]:
    """Yield the `wanted` branches that the steps with a sample's title take from its state."""
    traced = System(system.protocol, system.without)
    coverage = BranchCoverage(traced)
    left = set(wanted)
    for state, title in samples:
        if not left:
            return
        for step in [
            step for step, tried in system.attempts(state) if step.title == title and isinstance(tried, Outcome)
        ]:
            with coverage.record() as taken:
                traced.take(state, step)
            yield from taken & left
            left -= taken
