"""Strategy for solving proof obligations: alternate between the unbounded query and small instances.

An unbounded goal is split into its conjuncts, and those that the step leaves unchanged are dropped. The rest go through
these stages until one decides them:

1. A solver that keeps the hypothesis between queries tries to refute the query by triggers alone. This settles most.
2. New solvers with low resource limits try the lemmas that `@uses` names, then all lemmas.
3. The bounded instance at the given parameters yields a counterexample, or an unsat core of hypotheses.
4. The unbounded query is tried with only the core, and with all hypotheses.
5. A slightly larger instance is searched for a counterexample.
6. The unbounded query is restarted with new seeds and growing limits.

All obligations pass stage 2 before any goes further. Once one has a counterexample, the hard ones are left open.
"""

from __future__ import annotations

import itertools
import time
from collections import deque
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property

from .....models.language import ModelError, Place, Protocol
from .... import ir
from ....core import SelfCheckFailed
from ....core.results.proof import Answer, Obligation
from ....ir.routes import Route
from ....semantics import State, System
from ..code.frame import Omission
from ..deadline import Limit, LimitReached, Work, limited
from ..formulas import order
from ..formulas.logic import Formula, any_of
from ..system.transitions import Move, Transition
from .induction import Induction, SolverQuery
from .instances import SmallInstance, instances, other_cluster_sizes
from .queries import QUICK_RLIMITS, Sat, Shortcut, SolverBudget, SolverResult, minimal_core, solve, solve_bounded

QUICK_ROUNDS = len(QUICK_RLIMITS)
"""Rounds for the unbounded query before the smallest instance is tried."""

CORE_ROUNDS = QUICK_ROUNDS + 2
"""Rounds before larger instances are tried."""

POSTPONED = "not pursued, because another obligation fails"
"""The reason for an obligation that the quick rounds left open."""

INSTANCE_WORK = Work(20.0)
"""The limit of an auxiliary query on a small instance."""


@dataclass(frozen=True)
class SolverDecision:
    """The result for an obligation. If a counterexample was found, it has the `states` and their `protocol`."""

    answer: Answer
    seconds: float = 0.0
    attempts: int = 0
    reason: str = ""
    states: tuple[State, ...] = ()
    protocol: Protocol | None = None
    needs: frozenset[str] | None = None
    """The hypotheses that suffice for a proved obligation, if they are known."""


@dataclass(frozen=True)
class ObligationSolver:
    """Solver for the obligations of one induction. `limit` is that of each obligation, with its encoding."""

    protocol: Protocol
    induction: Induction
    limit: Limit
    seed: int
    only_refutes: bool = False
    """Whether to skip the unbounded query, and only look for a counterexample in the small instances."""

    def instances(self) -> Iterator[SmallInstance]:
        """Yield the bounded instances in increasing size, building each once on demand."""
        for number in itertools.count():
            if number == len(self._built_instances):
                try:
                    self._built_instances.extend(itertools.islice(self._pending_instances, 1))
                except LimitReached:  # which ends the generator, so the next obligation needs a new one
                    self._built_instances.clear()
                    del vars(self)["_pending_instances"]
                    raise
            if number == len(self._built_instances):
                return
            yield self._built_instances[number]

    @cached_property
    def _pending_instances(self) -> Iterator[SmallInstance]:
        return instances(self.protocol, self.induction)

    @cached_property
    def _built_instances(self) -> list[SmallInstance]:
        return []

    @cached_property
    def moves(self) -> dict[str, list[tuple[Move, Transition]]]:
        """The possible moves and their transitions, by step title."""
        deque(self.encode_moves(), maxlen=0)
        by_title: dict[str, list[tuple[Move, Transition]]] = {move.title: [] for move in self.induction.kinds}
        for move, taken in self._encoded:
            if taken is not None:
                by_title[move.title].append((move, taken))
        return {title: options for title, options in by_title.items() if options}

    def encode_moves(self) -> Iterator[tuple[str, int, int]]:
        """Encode the remaining moves. Before each, yield its title, the number of finished ones and their total."""
        # Few protocols send to themselves, so a counterexample with such a message would only distract.
        kinds = sorted(self.induction.kinds, key=_is_to_itself)
        for move in kinds[len(self._encoded) :]:
            yield move.title, len(self._encoded), len(kinds)
            self._encoded.append((move, self.induction.encode_move(move)))

    @cached_property
    def _encoded(self) -> list[tuple[Move, Transition | None]]:
        return []

    def titles(self, property_: ir.Property) -> list[str]:
        """Return the titles of the steps that must preserve a property."""
        return [title for title in self.moves if self.preserving(title, property_)]

    def preserving(self, title: str, property_: ir.Property) -> list[tuple[Move, Transition]]:
        """Return the moves with a title that must preserve a property."""
        return [
            option for option in self.moves[title] if not option[0].is_exempt_from(self.induction.context, property_)
        ]

    def require_states(self) -> None:
        """Check that the domain constraints are satisfiable. Raises: `SelfCheckFailed`."""
        domains = replace(self.induction, assumed=(), k=1) if self.induction.context.free else self.induction
        for instance in itertools.islice(instances(self.protocol, domains), 1):
            formulas = instance.induction.some_state().formulas
            with limited(INSTANCE_WORK):
                reply = solve_bounded(formulas, SolverBudget(self.seed))
            if reply.sat is Sat.UNSAT:
                raise SelfCheckFailed("the domain constraints are unsatisfiable, so the proof would be vacuous")

    @property
    def weakened(self) -> tuple[Place, ...]:
        """The locations of omitted guards."""
        transitions = (taken for same in self.moves.values() for _, taken in same)
        return tuple(dict.fromkeys(place for taken in transitions for place in taken.weakened))

    @property
    def omitted(self) -> dict[Place, Omission]:
        """The statements that were left out."""
        transitions = (taken for same in self.moves.values() for _, taken in same)
        return {place: omission for taken in transitions for place, omission in taken.omitted.items()}

    def is_easily_refuted(self, query: SolverQuery, budget: SolverBudget) -> bool:
        """Return whether a shortcut refutes a query from its hinted hypotheses, or from all without a hint."""
        hypotheses = self.induction.hypothesis()
        if query.hypotheses is not hypotheses.hypotheses or not budget.flatten:
            return False
        names = query.first_assumed
        if names not in self._shortcuts:
            self._shortcuts[names] = Shortcut(hypotheses.only(names), self.seed)
        return self._shortcuts[names].refutes([*query.facts, query.negated_goal])

    @cached_property
    def _shortcuts(self) -> dict[frozenset[str], Shortcut]:
        return {}

    def is_impossible(self, move: Move, taken: Transition, budget: SolverBudget) -> bool:
        """Return whether the hypothesis plainly rules out a move, such as a message from a process to itself."""
        if (key := (move.title, move.about)) not in self._impossible:
            query = self.induction.possibility(taken)
            self._impossible[key] = _is_to_itself(move) and self.is_easily_refuted(query, budget)
        return self._impossible[key]

    @cached_property
    def _impossible(self) -> dict[object, bool]:
        return {}

    def derive(self, property_: ir.Property) -> SolverDecision:
        """Try briefly to show that a property follows from its premises."""
        return self._timed(lambda budget: _Queries(self, budget, quick=True).derivation(property_))

    def history_may_fail(self, number: int, titles: Collection[str]) -> bool:
        """Try briefly to show that the history method at a position fails in none of these steps."""

        def parts(budget: SolverBudget) -> Iterator[SolverDecision]:
            return map(_Queries(self, budget, quick=True).refutation, self.induction.history_failures(number, titles))

        try:
            return self._timed(parts).answer is not Answer.PROVED
        except ModelError:
            return True

    def decide(
        self, obligation: Obligation, property_: ir.Property | None = None, on_step: bool = False, quick: bool = False
    ) -> SolverDecision:
        """Solve an obligation. Execution obligations have no property. With `quick`, a hard one is `POSTPONED`."""
        decision = self._decide(obligation, property_, on_step, quick)
        if decision.answer is Answer.PROVED or decision.states or decision.reason == POSTPONED:
            return decision
        # Other cluster sizes come last and have their own limit, so that they take no time from a hard proof.
        started = time.monotonic()
        with suppress(LimitReached), limited(self.limit):
            for solver in self._at_other_sizes:
                with suppress(ModelError):  # a field's type or default may not suit this size
                    System(solver.protocol)
                    other = solver._decide(obligation, property_, on_step, quick)
                    if other.states:
                        decision = replace(other, seconds=decision.seconds)
                        break
        return replace(decision, seconds=decision.seconds + time.monotonic() - started)

    @cached_property
    def _at_other_sizes(self) -> list[ObligationSolver]:
        protocols = other_cluster_sizes(self.protocol, self.induction.context)
        return [replace(self, protocol=protocol, only_refutes=True) for protocol in protocols]

    def _decide(
        self, obligation: Obligation, property_: ir.Property | None, on_step: bool, quick: bool
    ) -> SolverDecision:
        if property_ is None:
            return self._timed(lambda budget: _Queries(self, budget, quick).failures(obligation.action))
        return self._timed(lambda budget: _PropertyQueries(self, budget, quick, property_, on_step).parts(obligation))

    def _timed(self, parts: Callable[[SolverBudget], Iterator[SolverDecision]]) -> SolverDecision:
        """Return the worst of an obligation's decisions, within the limit."""
        started = time.monotonic()
        worst, attempts = SolverDecision(Answer.PROVED), 0
        needs: frozenset[str] | None = frozenset()
        # Abstract quorums rely on model-based instantiation, which merged quantifiers slow down.
        flatten = not self.induction.context.sizes
        budget = SolverBudget(self.seed, flatten=flatten)
        try:
            with limited(self.limit):
                for decision in parts(budget):
                    attempts += decision.attempts
                    needs = None if needs is None or decision.needs is None else needs | decision.needs
                    worst = max(worst, decision, key=_rank)
                    if worst.answer is Answer.NOT_INDUCTIVE or worst.reason == POSTPONED:
                        break
        except LimitReached:
            worst = SolverDecision(Answer.UNKNOWN, reason="timeout")
        return replace(worst, seconds=time.monotonic() - started, attempts=attempts, needs=needs)


@dataclass(frozen=True)
class _Queries:
    """The solver queries for one obligation."""

    tasks: ObligationSolver
    budget: SolverBudget
    quick: bool

    @property
    def _induction(self) -> Induction:
        return self.tasks.induction

    def derivation(self, property_: ir.Property) -> Iterator[SolverDecision]:
        """Decide whether a property follows from its premises, without looking for a counterexample."""
        query = self._induction.deriving(property_)
        yield SolverDecision(Answer.UNKNOWN) if query is None else self.refutation(query)

    def refutation(self, query: SolverQuery) -> SolverDecision:
        """Try the quick rounds on a query, without looking for a counterexample."""
        return self._solve_quickly(query)[0]

    def failures(self, title: str) -> Iterator[SolverDecision]:
        """Decide whether each move with this title can fail; an empty title means the choice of an initial state."""
        if not title:
            first = ((i, i.induction.initial_failure()) for i in self.tasks.instances())
            yield self._solve(self._induction.initial_failure(), first)
        for move, taken in self.tasks.moves.get(title, ()):
            small = ((i, i.induction.failure(same)) for i, same in self._instance_steps(move))
            yield self._solve(self._induction.failure(taken), small)

    def _instance_steps(self, move: Move) -> Iterator[tuple[SmallInstance, Transition]]:
        for instance in self.tasks.instances():
            yield from ((instance, taken) for taken in instance.transitions(move, self._induction.context))

    def _solve(self, query: SolverQuery, small: Iterator[tuple[SmallInstance, SolverQuery]]) -> SolverDecision:
        """Solve a query directly, and fall back to small instances unless it is quickly unsat."""
        if self.tasks.only_refutes:
            return self._first_counterexample(small) or SolverDecision(Answer.UNKNOWN)
        if not self._induction.context.free:
            return self._solve_instance(next(self.tasks.instances()), query) or SolverDecision(
                Answer.PROVED, attempts=1
            )
        decision, left = self._solve_quickly(query)
        if decision.answer is Answer.UNKNOWN and self.quick:
            return replace(decision, reason=POSTPONED)
        if decision.answer is Answer.NOT_INDUCTIVE:
            with suppress(LimitReached):
                return self._first_counterexample(small) or decision
        if decision.answer is not Answer.UNKNOWN:
            return decision
        return self._solve_with_instances(left, small)

    def _solve_quickly(self, query: SolverQuery) -> tuple[SolverDecision, list[SolverQuery]]:
        """Run the quick rounds on each conjunct of the goal. Return the decision and the conjuncts left open."""
        parts, attempts, needs = self._induction.split(query), 0, query.first_assumed
        is_hinted = query.hinted is not None or query.hypotheses is not self._induction.hypothesis().hypotheses
        whole = replace(query, negated_goal=any_of(part.negated_goal for part in parts))
        if len(parts) > 1 and self.tasks.is_easily_refuted(whole, self.budget):
            parts = []
        for number, part in enumerate(parts):
            if self.tasks.is_easily_refuted(part, self.budget):
                continue
            reply = solve(self._variants(part), replace(self.budget, last=QUICK_ROUNDS, is_hinted=is_hinted))
            attempts += reply.attempts
            if reply.sat is not Sat.UNSAT:
                return _to_decision(reply), parts[number:]
            if reply.variant > 0:
                needs = frozenset(query.hypotheses)
        return SolverDecision(Answer.PROVED, attempts=attempts, needs=needs), []

    def _solve_with_instances(
        self, parts: list[SolverQuery], small: Iterator[tuple[SmallInstance, SolverQuery]]
    ) -> SolverDecision:
        """Try the smallest instance, the query reduced to its unsat core, larger instances, then unlimited restarts."""
        needed: frozenset[str] | None = None
        for first in itertools.islice(small, 1):
            if failure := self._solve_instance(*first):
                return failure
            needed = self._core(first[1]) if parts[0].hinted is None else None
        for number, part in enumerate(parts):
            variants, is_new = self._variants(part, needed), number > 0 or needed is not None
            budget = replace(self.budget, is_hinted=part.hinted is not None)
            reply = solve(variants, replace(budget, first=0 if is_new else QUICK_ROUNDS, last=CORE_ROUNDS))
            if reply.sat is not Sat.UNSAT and (failure := self._first_counterexample(small)):
                return failure
            if reply.sat is Sat.UNKNOWN:
                reply = solve(variants, replace(budget, first=CORE_ROUNDS))
            if reply.sat is not Sat.UNSAT:
                return _to_decision(reply)
        return SolverDecision(Answer.PROVED, attempts=len(parts))

    def _first_counterexample(self, small: Iterator[tuple[SmallInstance, SolverQuery]]) -> SolverDecision | None:
        return next(filter(None, itertools.starmap(self._solve_instance, small)), None)

    def _solve_instance(self, instance: SmallInstance, about: SolverQuery) -> SolverDecision | None:
        """Return a counterexample or None. An unknown result is reported only if the proof itself is bounded."""
        is_auxiliary = bool(self._induction.context.free)
        with limited(INSTANCE_WORK if is_auxiliary else None):
            reply = solve_bounded(about.formulas, self.budget)
        if reply.sat is Sat.SAT:
            states = instance.states(about, reply)
            return SolverDecision(Answer.NOT_INDUCTIVE, attempts=1, states=states, protocol=instance.protocol)
        if reply.sat is Sat.UNKNOWN and not is_auxiliary:
            return _to_decision(reply)
        return None

    def _core(self, about: SolverQuery) -> frozenset[str] | None:
        return minimal_core(about.hypotheses, [*about.facts, about.negated_goal], self.budget)

    def _variants(self, query: SolverQuery, needed: frozenset[str] | None = None) -> list[list[Formula]]:
        """Put an unsat core or the hint before the full query: fewer hypotheses need fewer instantiations."""
        whole, fewer = self._add_order_axioms(query.formulas), query.hinted if needed is None else needed
        if fewer is None or fewer >= set(query.hypotheses):
            return [whole]
        return [self._add_order_axioms(query.only(fewer)), whole]

    def _add_order_axioms(self, formulas: list[Formula]) -> list[Formula]:
        """Add the total-order axioms if integers are abstracted."""
        is_ordered = self._induction.context.numbers == order.SORT
        return [*formulas, *order.axioms(formulas)] if is_ordered else formulas


@dataclass(frozen=True)
class _PropertyQueries(_Queries):
    """The solver queries for one property. `on_step` marks a step invariant."""

    claim: ir.Property
    on_step: bool

    def parts(self, obligation: Obligation) -> Iterator[SolverDecision]:
        """Yield the decision for each query of an obligation."""
        match obligation.part:
            case "initiation":
                yield from self._initiation()
            case "implication":
                small = ((i, i.induction.implication(self.claim)) for i in self.tasks.instances())
                yield self._solve(self._induction.implication(self.claim), small)
            case "consecution":
                for move, taken in self.tasks.preserving(obligation.action, self.claim):
                    yield self._step(move, taken)

    def _initiation(self) -> Iterator[SolverDecision]:
        asked = self.claim, self.on_step
        for number, query in enumerate(self._induction.initiation(*asked)):
            same = ((i, _nth(i.induction.initiation(*asked), number)) for i in self.tasks.instances())
            yield self._solve(query, same)

    def _step(self, move: Move, taken: Transition) -> SolverDecision:
        if self._induction.context.free and self.tasks.is_impossible(move, taken, self.budget):
            return SolverDecision(Answer.PROVED)
        query = self._induction.consecution(taken, self.claim, self.on_step)
        if query is None:
            return SolverDecision(Answer.PROVED, needs=frozenset({self.claim.name}))
        return self._solve(query, self._instance_queries(move))

    def _instance_queries(self, move: Move) -> Iterator[tuple[SmallInstance, SolverQuery]]:
        for instance, taken in self._instance_steps(move):
            if query := instance.induction.consecution(taken, self.claim, self.on_step):
                yield instance, query


def _is_to_itself(move: Move) -> bool:
    return any(isinstance(subject, Route) and subject.source == subject.target for subject in move.about)


def _nth(queries: Iterator[SolverQuery], number: int) -> SolverQuery:
    return next(itertools.islice(queries, number, None))


def _rank(decision: SolverDecision) -> int:
    return list(Answer).index(decision.answer)


def _to_decision(reply: SolverResult) -> SolverDecision:
    match reply.sat:
        case Sat.UNSAT:
            return SolverDecision(Answer.PROVED, attempts=reply.attempts)
        case Sat.SAT:
            return SolverDecision(
                Answer.NOT_INDUCTIVE, attempts=reply.attempts, reason="no small counterexample was found"
            )
    return SolverDecision(Answer.UNKNOWN, attempts=reply.attempts, reason=reply.reason)
