"""The verdict on one temporal formula in a complete state graph, allowing for the effects of its bounds.

A bound can mislead in both directions. Two candidates that outbid each other forever have no cycle, because the bound
on terms cuts their run: that must not pass. And a server that has used up its terms looks stalled: that must not fail.
In both cases the behaviours are followed past the bound, and what stays unclear is undecided.

A bound disables a step through the range of an argument, a guard or a derived parameter. If a lasso stalls at such a
step, the search looks for another lasso. If all do, and following the disabled steps finds no loop, the formula is
undecided. It is violated, with a warning that names the parameter, if:

- following those steps finds a loop;
- the parameter is a protocol constant, a number of symbols or the keys of a map;
- a step of the lasso would have another result at a higher value of the parameter.

If the model does not run with a higher value, the disabled steps are unknown, and the warning is `untested-loop`. A
default check omits it for a bound that it has already tested at lower values.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import closing
from enum import Enum, auto
from functools import cached_property
from typing import NamedTuple

from ...core.labelled_graph import PRUNED, LabelledGraph
from ...engines.native.base.linker import Kernel
from ...engines.native.base.memory import RegionAllocator
from ...engines.native.cycles.extended_graph import ExtendedGraph
from ...engines.native.cycles.search import CycleSearch, LassoPath, Pattern
from ...ir import Program
from ...parameters import ParameterRole, describe_parameters
from ...parameters.uses import Use
from ...semantics import Step
from ...semantics.temporal import Atom
from ..bounds.facts import Bounds
from .beyond_bounds import BeyondBounds, Continuation
from .suspected_loop import SuspectedLoop

FOLLOWED_STATES = 20_000
"""The largest graph in which disabled steps are followed beyond the bounds, or any steps beyond raised ones."""

SAMPLED_NODES = 5_000
"""The most nodes that are tested for a step which a bound disables."""


class _NoLoop(Enum):
    """The reason that no violating loop appears when the behaviours continue past the bounds."""

    ABSENT = auto()
    UNKNOWN = auto()


class _ExtendedLasso(NamedTuple):
    """A lasso in a graph with further edges, and the step of each label."""

    lasso: LassoPath
    steps: Mapping[int, Step]


class FormulaVerdict(NamedTuple):
    """The outcome for a formula, which holds unless it has a `lasso` or is `undecided`."""

    lasso: LassoPath | None = None
    suspect: SuspectedLoop | None = None
    """The loop or stall because of which it is undecided, and which a pass at lower bounds does not outweigh."""
    undecided: str = ""
    warning: str = ""
    """A caveat, to follow the property's name."""
    ended_by: tuple[str, ...] = ()
    """The bounds without which it may be violated, although they prune no step."""
    untested: tuple[str, ...] = ()
    """The bounds that may end a loop unnoticed, because the model does not run with a higher value."""
    ended_loop: SuspectedLoop | None = None
    """The loop that the bounds of `ended_by` end, if one was found."""

    def gravity(self) -> tuple[bool, ...]:
        """Return a key that is highest for the outcome that a property with several formulas should report."""
        return bool(self.lasso), bool(self.suspect), bool(self.undecided), bool(self.warning), bool(self.ended_by)


class FormulaChecker:
    """Checker of the formulas of one graph. Behaviours that leave its bounds are followed only if `follows` is set."""

    def __init__(
        self,
        graph: LabelledGraph,
        program: Program,
        memory: RegionAllocator,
        kernels: Mapping[str, Kernel] | None,
        poll: Callable[[], None],
        follows: bool,
    ) -> None:
        self._graph = graph
        self._program = program
        self._memory = memory
        self._kernels = kernels
        self._poll = poll
        self._follows = follows
        self._cycles = CycleSearch(graph, memory, kernels)
        self._views: dict[frozenset[str], BeyondBounds] = {}

    def cancel(self, why: BaseException) -> None:
        """Make the current query, which may run in another thread, raise `why`."""
        self._cycles.cancel(why)

    def decide(self, goal: Atom, pattern: Pattern) -> FormulaVerdict:
        """Decide whether a fair behaviour matches the pattern. The graph must have the marks of its formula."""
        if lasso := self._cycles.find_lasso(pattern):
            return self._decide_lasso(goal, pattern, lasso)
        verdict = self._decide_pruned(goal, pattern)
        if verdict.undecided or not (pattern.trigger or pattern.entry):
            return verdict
        return self._add_ending_bounds(verdict, goal, pattern)

    def _add_ending_bounds(self, verdict: FormulaVerdict, goal: Atom, pattern: Pattern) -> FormulaVerdict:
        """Add the bounds that end a loop by disabling a step, if the loop may otherwise violate the formula."""
        table = describe_parameters(self._program)
        uses = self._bounds.uses
        guarding = uses.used_as([Use.GUARD]) & (table.enforced | table.search_bounds)
        bounds = self._bounds_among(self._limiting) | (self._limiting & (guarding | table.run_lengths))
        if not (bounds and self._follows):
            return verdict
        pending = list(self._cycles.pending_nodes(pattern))
        if not pending:
            return verdict
        verdict = verdict._replace(untested=tuple(self._view(bounds).unraised))
        sample = pending[:: -(len(pending) // SAMPLED_NODES + 1)]
        disabled = {step for node in sample for step in self._view(bounds).disabled(node)}
        if not disabled:
            return verdict
        loop = self._find_loop_beyond(goal, pattern, bounds) if len(self._graph) <= FOLLOWED_STATES else _NoLoop.UNKNOWN
        if loop is _NoLoop.ABSENT:
            return verdict
        ending = tuple(sorted(self._behind(bounds, disabled)))
        if isinstance(loop, SuspectedLoop) and not all(self._sizes_a_ring(name, sample) for name in ending):
            verdict = verdict._replace(ended_loop=loop)
        return verdict._replace(ended_by=ending)

    def _sizes_a_ring(self, name: str, nodes: Iterable[int]) -> bool:
        """Return whether a parameter numbers the participants, and a higher value changes the steps of the others.

        A loop beyond it then joins the steps of two different systems, and is a run of neither.
        """
        table = describe_parameters(self._program)
        if name in table.search_bounds | table.run_lengths or name not in self._bounds.uses.used_as([Use.MAP_KEY]):
            return False
        beyond = self._view([name])
        edges = ((node, step, target) for node in nodes for step, target in beyond.edges(node))
        return any(beyond.changes(node, step, target) for node, step, target in edges if target not in (node, PRUNED))

    def _decide_pruned(self, goal: Atom, pattern: Pattern) -> FormulaVerdict:
        """Decide a formula that has no lasso within the bounds."""
        # Without pruning, every path can be extended to a fair behaviour.
        if not (self._graph.statistics.cut and (pattern.trigger or pattern.entry)):
            return FormulaVerdict()
        bounds = " or ".join(sorted(self._graph.statistics.cut))
        if not self._cycles.has_fair_behaviour(pattern):
            return FormulaVerdict(undecided=f"every fair behaviour that exercises it exceeds {bounds}")
        if not self._cycles.is_pruned_while_pending(pattern):
            return FormulaVerdict()
        match self._find_loop_beyond(goal, pattern, ()):
            case SuspectedLoop() as loop:
                return FormulaVerdict(undecided=_describe_suspicion(loop, bounds), suspect=loop)
            case _NoLoop.UNKNOWN:
                return FormulaVerdict(undecided=f"some behaviours exceed {bounds} before they satisfy it")
        return FormulaVerdict(warning=f"is not checked on the behaviours that exceed {bounds} before they satisfy it")

    def _decide_lasso(self, goal: Atom, pattern: Pattern, lasso: LassoPath) -> FormulaVerdict:
        """Prefer a lasso that is still fair at higher bounds. Do not report one that only a bound explains."""
        bounds = self._bounds_among(self._limiting)
        steps = self._blocked(bounds, lasso)
        if not any(map(self._was_fair, steps)):
            warning = f"is violated {self._describe(bounds, steps)}" if steps else self._caveat(lasso)
            return FormulaVerdict(lasso, warning=warning)
        beyond = self._view(bounds)
        edges = {}
        for node in self._cycles.fair_nodes():
            edges[node] = [
                *beyond.edges(node),
                *((step, PRUNED) for step in filter(self._was_fair, beyond.blocked(node))),
            ]
        if other := self._find_lasso(Continuation([], edges), pattern):
            return FormulaVerdict(other.lasso)
        stall = self._describe(bounds, steps)
        if isinstance(self._find_loop_beyond(goal, pattern, bounds), SuspectedLoop):
            return FormulaVerdict(lasso, warning=f"is violated {stall}")
        loop = SuspectedLoop.of(self._graph, lasso, self._graph.steps, self._graph.system)
        # The step that starves is the one that the bound disables, which the reason names.
        return FormulaVerdict(
            undecided=f"it is violated only {stall}", suspect=loop._replace(starved=(), weakly_fair=())
        )

    def _caveat(self, lasso: LassoPath) -> str:
        """Return a warning if higher values of any parameters would enable a fair step, or change one that is taken."""
        if not (names := self._limiting):
            return ""
        if blocked := self._blocked(names, lasso):
            return f"is violated {self._describe(names, blocked)}"
        taken = zip(lasso.nodes, (self._graph.steps[label] for label in lasso.labels), lasso.nodes[1:], strict=False)
        changed = [step for node, step, target in taken if self._view(names).changes(node, step, target)]
        if changed:
            return f"is violated {self._describe(names, changed, 'affects the step')}"
        return ""

    def _find_loop_beyond(self, goal: Atom, pattern: Pattern, unblocked: Collection[str]) -> SuspectedLoop | _NoLoop:
        if not self._follows:
            return _NoLoop.UNKNOWN
        beyond = self._view({*unblocked, *self._integers(self._bounds.uses.behind(self._graph.statistics.cut))})
        continuation = beyond.follow(
            goal, pattern.allowed, self._cycles.pending_nodes(pattern), unblocks=bool(unblocked)
        )
        if continuation is None:
            return _NoLoop.UNKNOWN
        found = self._find_lasso(continuation, pattern)
        if found is None:
            return _NoLoop.ABSENT
        return SuspectedLoop.of(self._graph, found.lasso, found.steps, beyond.system)

    def _find_lasso(self, added: Continuation, pattern: Pattern) -> _ExtendedLasso | None:
        with (
            closing(ExtendedGraph(self._graph, added.marks, added.edges, self._memory)) as graph,
            closing(CycleSearch(graph, self._memory, self._kernels)) as cycles,
        ):
            original = self._cycles
            self._cycles = cycles
            try:
                self._poll()
                lasso = cycles.find_lasso(pattern)
                return None if lasso is None else _ExtendedLasso(lasso, graph.steps)
            finally:
                self._cycles = original

    @cached_property
    def _bounds(self) -> Bounds:
        return Bounds.of(self._program, self._graph.system.protocol)

    @cached_property
    def _limiting(self) -> frozenset[str]:
        """The parameters that can disable a step without pruning it."""
        return self._integers(self._bounds.uses.limiting_steps())

    def _integers(self, names: Iterable[str]) -> frozenset[str]:
        roles = self._bounds.roles
        parameters = describe_parameters(self._program)
        names = set(names) - parameters.byzantine - parameters.times - parameters.limits
        return frozenset(name for name in names if roles.get(name, ParameterRole.CLUSTER) is not ParameterRole.CLUSTER)

    def _bounds_among(self, names: frozenset[str]) -> frozenset[str]:
        """Leave out protocol constants, and the keys of maps, which may number the participants."""
        bounds = frozenset(name for name in names if self._bounds.roles[name] is ParameterRole.BOUND)
        return bounds - self._bounds.uses.used_as([Use.MAP_KEY])

    def _view(self, names: Collection[str]) -> BeyondBounds:
        if (key := frozenset(names)) not in self._views:
            self._views[key] = BeyondBounds(self._graph, self._bounds, key, self._poll)
        return self._views[key]

    def _blocked(self, names: Collection[str], lasso: LassoPath) -> list[Step]:
        """Return the fair steps that higher values would enable in a loop, and that it does not take."""
        conditions = self._graph.specification.conditions
        taken = {
            condition for label in lasso.labels[lasso.loop :] for condition in conditions(self._graph.steps[label])
        }
        steps = (step for node in lasso.nodes[lasso.loop :] if names for step in self._view(names).blocked(node))
        return [step for step in steps if not taken.issuperset(conditions(step))]

    def _was_fair(self, step: Step) -> bool:
        """Return whether a step belongs to a fairness condition that is not just that of a new argument."""
        conditions = self._graph.specification.conditions(step)
        return any(not condition.declaration.per or condition in self._conditions for condition in conditions)

    @cached_property
    def _conditions(self) -> set[object]:
        return {
            condition for step in self._graph.steps.values() for condition in self._graph.specification.conditions(step)
        }

    def _behind(self, names: frozenset[str], steps: Collection[Step]) -> frozenset[str]:
        """Return those of some parameters that can disable these steps."""
        methods = {step.name for step in steps}
        functions = [name for name in self._program.steps if name.rpartition(".")[2] in methods]
        return names & self._bounds.uses.limiting_steps(functions) or names

    def _describe(self, names: frozenset[str], steps: Collection[Step], effect: str = "disables the fair step") -> str:
        given = self._graph.system.protocol.parameters
        values = " or ".join(f"{name}={given[name]}" for name in sorted(self._behind(names, steps)))
        return f"where {values} {effect} {' and '.join(sorted({step.title for step in steps}))}"


def _describe_suspicion(loop: SuspectedLoop, bounds: str) -> str:
    """Say why a loop beyond the bounds decides nothing, and which step it starves."""
    course = f"repeat {loop.titles} forever" if loop.titles else "stop"
    text = f"a fair behaviour may {course} without satisfying it, but exceeds {bounds}"
    if loop.remedy is not None:
        fairness = "strong" if loop.remedy in loop.weakly_fair else "more"
        text += f"; it starves {loop.remedy.title}, so {fairness} fairness may rule it out"
    return text
