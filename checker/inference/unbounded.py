"""The solver for the queries of the search that are hard in a bounded instance.

A SAT solver must go through the values of terms, indices and items one by one, whereas one argument covers them all.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...models.language import ModelError
from .. import ir
from ..engines.symbolic.context import EncodingContext
from ..engines.symbolic.formulas import order
from ..engines.symbolic.solving.induction import Induction, SolverQuery
from ..engines.symbolic.solving.instances import title_in
from ..engines.symbolic.solving.queries import NESTED_ROUND, SolverBudget, quantified_core
from ..ir.callgraph import fields_read, walk_reachable


class UnboundedSolver:
    """A solver for single steps without bounds. It finds no counterexample, and its answers hold everywhere."""

    def __init__(self, context: EncodingContext, seed: int) -> None:
        self._context = replace(context, failures=False)
        self._seed = seed
        self._cores: dict[tuple[str, str], list[frozenset[str]]] = {}
        self._latest = Induction(self._context, ())

    def has_decided(self, goal: str) -> bool:
        """Return whether a step of this goal was hard in an instance."""
        return any(name == goal for name, _ in self._cores)

    def cores(self, goal: str, title: str) -> list[frozenset[str]]:
        """Return the earlier results of `core`."""
        return list(self._cores.get((goal, title), ()))

    def core(self, goal: ir.Property, title: str, lemmas: Sequence[ir.Property], turn: int) -> frozenset[str] | None:
        """Return some lemmas under which a step preserves a goal, or None if unsure. A later `turn` tries harder."""
        if not self._context.free:
            return None
        if (self._latest.assumed, self._latest.others) != (tuple(lemmas), (goal,)):
            self._latest = Induction(self._context, tuple(lemmas), (goal,))
        budget = SolverBudget(self._seed, first=NESTED_ROUND + turn, last=NESTED_ROUND + turn + 1)
        needed, layers = frozenset[str](), self._layers(goal, lemmas)
        try:
            for query in self._queries(goal, title_in(self._context, title)):
                axioms = order.axioms(query.formulas) if self._context.numbers == order.SORT else []
                variants = [{name: query.hypotheses[name] for name in layer} for layer in layers]
                core = quantified_core(variants, [*query.facts, query.negated_goal, *axioms], budget)
                if core is None:
                    return None
                needed |= core
        except ModelError:  # a lemma needs the bounds
            return None
        self._cores.setdefault((goal.name, title), []).append(needed)
        return needed

    def _layers(self, goal: ir.Property, lemmas: Sequence[ir.Property]) -> list[tuple[str, ...]]:
        """Return growing subsets of the lemmas: those about nothing but what the goal reads, about some of it, and all.

        Unrelated lemmas slow the solver, which instantiates their quantifiers too.
        """
        own = self._reads(goal)
        within = tuple(lemma.name for lemma in lemmas if self._reads(lemma) <= own)
        related = tuple(lemma.name for lemma in lemmas if self._reads(lemma) & own)
        return list(dict.fromkeys([within, related, tuple(lemma.name for lemma in lemmas)]))

    def _reads(self, property_: ir.Property) -> set[object]:
        """Return the fields and the classes of messages that a property reads."""
        program = self._context.program
        function = program.functions[property_.function]
        nodes = walk_reachable(program, function)
        return {
            *fields_read(program, function),
            *(node.type for node in nodes if isinstance(node, ir.Sent | ir.UnderWay)),
        }

    def _queries(self, goal: ir.Property, title: str) -> Iterator[SolverQuery]:
        induction, on_step = self._latest, goal in self._context.program.step_invariants
        for move in induction.kinds:
            if move.title != title or move.is_exempt_from(self._context, goal):
                continue
            taken = induction.encode_move(move)
            if taken is not None and (query := induction.consecution(taken, goal, on_step)):
                yield from induction.split(query)
