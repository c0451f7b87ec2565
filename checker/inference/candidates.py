"""Candidate lemmas: the clauses of the grammar and the model's invariants that hold in all sampled states."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from functools import cached_property
from random import Random

from ...models.language import Protocol
from .. import ir
from ..semantics import State, System
from ..semantics.properties import properties
from ..semantics.views import View
from .derivation import derive_templates
from .grammar import MAX_LITERALS, Grammar
from .logs import LogTemplates, relevant_lists
from .rounds import maxima
from .samples import Sampler, enlarged
from .seeds import Compiler, split_seed
from .slicing import reads_any
from .subjects import MAX_GUARDS, Subjects
from .tables import Table, attempt
from .templates import Row, Template
from .terms import Clause

SAMPLE_STEPS = 1200
"""Random steps for one batch of samples, in each of two enlarged instances."""

EXTRA_CAPACITY = 15
"""Added to an unbounded network capacity for sampling, because a full network ends most walks early."""

RESAMPLE_STEPS = 200
"""Random steps from the CTI of a dropped lemma."""

RIVALS = 30
"""The simplest of up to this many clauses of one cost is chosen."""

MAX_UNCONNECTED_LITERALS = 2
"""The longest clause that does not relate its variables, as in "if a client has the lock, the server has lent it"."""

DECLARED_COST = 2
"""The model's invariants are tried before clauses of this cost."""


class Candidates:
    """The candidates for one protocol. A declared property is known by its name, and a clause by its text."""

    def __init__(
        self, protocol: Protocol, grammar: Grammar, compile_: Compiler, goals: Sequence[str], seed: int
    ) -> None:
        context, names = grammar.context, grammar.names
        self.clauses: dict[str, Clause] = {}
        self.compiled = {declared.name: declared for declared in context.program.properties}
        self.dropped: set[str] = set()
        self.reads_history = grammar.history
        self._protocol = protocol
        self._context = context
        self._names = names
        self._compile = compile_
        self._random = Random(seed)
        self._sampler = Sampler(protocol, self._random)
        self._declared = {declared.name: declared for declared in properties(self._sampler.system.shape)}
        self._grammar = grammar
        invariants = context.program.invariants
        self._invariants = [p.name for p in invariants if not reads_any(context.program, p.function, grammar.hidden)]
        self._templates = self._grammar.templates()
        # With messages, the pass that speaks of their history has all the derived templates.
        self._lists = relevant_lists(context.program, goals) if grammar.history or not context.routes else []
        self._views: list[View] = []
        self._tables: list[Table] = []
        self._verdicts: dict[str, tuple[int, bool]] = {}

    @cached_property
    def _explorers(self) -> list[Sampler]:
        larger = (enlarged(self._protocol, self._context, more, EXTRA_CAPACITY) for more in (2, 1))
        distinct = {tuple(protocol.parameters.items()): protocol for protocol in larger}
        logs = [field.name for field in self._lists]
        if self.reads_history:
            fields = (field for process in self._context.program.processes for field in process.fields)
            logs += [f.name for f in fields if isinstance(f.type, ir.MapT) and self._grammar.is_slot(f.type.key)]
        return [Sampler(protocol, self._random, logs) for protocol in distinct.values()]

    @cached_property
    def _derived(self) -> tuple[list[Template], list[Template]]:
        """The templates that follow the steps, and those that come only after them. Logs need the first samples."""
        clusters = [Subjects(self._grammar, cluster) for cluster in self._context.program.clusters]
        items = dict.fromkeys(ir.parts(field.type)[0] for field in self._lists)
        logs = [LogTemplates(clusters, item, self._tables) for item in items]
        # Items come first: a looser fact that excludes the same state would lead the search astray.
        first = [template for templates in logs for template in templates.whole()]
        later = [template for templates in logs for template in templates.guarded()]
        if self.reads_history:
            first += derive_templates(clusters)
            later += [template for subjects in clusters for template in maxima(subjects)]
        return first, later

    def explore(self) -> None:
        """Sample more reachable states."""
        self._add([view for explorer in self._explorers for view in explorer.sample(SAMPLE_STEPS)])

    def explore_from(self, states: Sequence[State]) -> None:
        """Treat states of the current instance, and some of their successors, as reachable."""
        self._add(Sampler(self._sampler.system.protocol, self._random).sample(RESAMPLE_STEPS, states))

    def _add(self, views: list[View]) -> None:
        self._views += views
        self._tables.append(Table.of(self._names, [view.protocol for view in views]))

    def use(self, protocol: Protocol) -> System:
        """Take further states from this instance, and return its transition system."""
        self._sampler = Sampler(protocol, self._random)
        return self._sampler.system

    def compile(self, name: str) -> ir.Property:
        """Return a candidate as a property. Raises: `ModelError`."""
        if name not in self.compiled:
            self.compiled[name] = self._compile(name)
        return self.compiled[name]

    def is_on_steps(self, name: str) -> bool:
        """Return whether a declared property is a step invariant."""
        return self._declared[name].on_step

    def size(self, name: str) -> int:
        """Return the complexity of a clause, or 0 for a declared property."""
        return self.clauses[name].size if name in self.clauses else 0

    def salvage(self, name: str) -> None:
        """Make the conjuncts of a declared lemma candidates, also with guards."""
        self._templates[:0] = split_seed(self._declared[name].function, self._grammar, self._compile)

    def holds_initially(self, name: str) -> bool:
        """Return whether a candidate holds in all initial states of the current instance."""
        if name in self.clauses:
            table = Table.of(self._names, [view.protocol for view in self._sampler.initial_views])
            return not table.counterexample(self.clauses[name])
        return all(self._is_true(name, view) for view in self._sampler.initial_views)

    def holds_in_samples(self, name: str) -> bool:
        """Return whether a candidate holds in all samples."""
        if name in self.clauses:
            return not any(table.counterexample(self.clauses[name]) for table in self._tables)
        checked, holds = self._verdicts.get(name, (0, True))
        holds = holds and all(self._is_true(name, view) for view in self._views[checked:])
        self._verdicts[name] = len(self._views), holds
        return holds

    def _is_true(self, name: str, view: View) -> bool:
        declared = self._declared[name]
        return bool(attempt(declared.function, [declared.argument(view)]))

    def derived(self, state: State) -> Iterator[str]:
        """Yield the candidates that follow the steps and are false in a state, those with the fewest guards first."""
        view, rows = self._sampler.view(state), dict[Template, list[Row]]()
        for templates, length in itertools.product(self._derived, range(MAX_GUARDS + 1)):
            for template in templates:
                if template not in rows:
                    rows[template] = template.rows(view.protocol)
                for row in rows[template]:
                    for clause in template.separate(row, length, self._tables):
                        if clause.text not in self.dropped:
                            self.clauses[clause.text] = clause
                            yield clause.text

    def excluding(self, state: State) -> Iterator[str]:
        """Yield the other candidates that are false in a state, the cheapest first."""
        view, rows = self._sampler.view(state), dict[Template, list[Row]]()
        postponed: list[Clause] = []
        for cost in range(MAX_LITERALS + 2):
            if cost == DECLARED_COST:
                others = (name for name in self._invariants if name not in self.dropped)
                yield from (name for name in others if not self._is_true(name, view) and self.holds_in_samples(name))
            remaining = (
                candidate for candidate in self._clauses(view, cost, rows) if candidate.text not in self.dropped
            )
            rivals, postponed = postponed, []
            for clause in itertools.islice(remaining, RIVALS):
                # A variable that no literal mentions is one more condition in disguise.
                (rivals if clause.uses_all_variables else postponed).append(clause)
            for clause in sorted(rivals, key=lambda candidate: candidate.size):
                self.clauses[clause.text] = clause
                yield clause.text
        # Unconnected clauses often hold by coincidence, and so come last.
        for cost in range(1, MAX_UNCONNECTED_LITERALS + 2):
            remaining = (
                candidate for candidate in self._clauses(view, cost, rows, False) if candidate.text not in self.dropped
            )
            for clause in sorted(itertools.islice(remaining, RIVALS), key=lambda candidate: candidate.size):
                self.clauses[clause.text] = clause
                yield clause.text
        for clause in postponed:
            self.clauses[clause.text] = clause
            yield clause.text

    def _clauses(
        self, view: View, cost: int, rows: dict[Template, list[Row]], connected: bool = True
    ) -> Iterator[Clause]:
        for template in self._templates:
            if not connected and not template.cost:
                continue
            if 0 <= (length := cost - template.cost) <= template.longest:
                if template not in rows:
                    rows[template] = template.rows(view.protocol)
                for row in rows[template]:
                    clauses = template.separate(row, length, self._tables, connected)
                    # A seed has broken once, so try a cautious guard first: `is not LEADER` before `is FOLLOWER`.
                    yield from sorted(itertools.islice(clauses, RIVALS), key=_positives) if template.fixed else clauses


def _positives(clause: Clause) -> int:
    return sum(truth for _, truth in clause.literals)
