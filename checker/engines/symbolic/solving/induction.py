"""Verification conditions for k-induction.

In 1-induction, one process represents all that are symmetric to it. Consecution needs no query if the step changes no
field or class of messages that the property reads.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property

from .....models.language import ModelError
from .....models.language.proofs import used_lemmas
from .... import ir
from ..code.frame import Effects
from ..code.properties import EncodedProperty, Footprint, encode_property, needed_histories
from ..code.statements import run
from ..context import EncodingContext
from ..formulas import quorums
from ..formulas.fresh import VariableFactory
from ..formulas.logic import Formula, any_of, as_term, conj, conjuncts, neg
from ..system.moves import TransitionRelation
from ..system.states import arbitrary_state, default_state
from ..system.symbolic_state import SymbolicState
from ..system.transitions import Move, Transition
from ..system.unrolling import initial_transitions, unroll_step


@dataclass(frozen=True)
class SolverQuery:
    """A satisfiability query. A solution is a counterexample, decoded from `states`.

    `hypotheses` maps each assumed property to its formulas, `facts` are side constraints, and `negated_goal` describes
    the violation. `hinted` names the hypotheses that probably suffice.
    """

    hypotheses: Mapping[str, Sequence[Formula]]
    facts: Sequence[Formula]
    negated_goal: Formula
    states: tuple[SymbolicState, ...]
    hinted: frozenset[str] | None = None

    @property
    def formulas(self) -> list[Formula]:
        """All assertions of the query."""
        return self.only(self.hypotheses)

    @property
    def first_assumed(self) -> frozenset[str]:
        """The hypotheses to try first."""
        return frozenset(self.hypotheses) if self.hinted is None else self.hinted

    def only(self, names: Iterable[str]) -> list[Formula]:
        """Return the assertions, keeping only the named hypotheses."""
        kept = [formula for name in sorted(names) for formula in self.hypotheses[name]]
        return [*kept, *self.facts, self.negated_goal]


@dataclass(frozen=True)
class Induction:
    """A k-induction: `assumed` holds in `k` consecutive states and must hold in the next.

    The last step is a specific move. The earlier steps are arbitrary.
    """

    context: EncodingContext
    assumed: tuple[ir.Property, ...]
    others: tuple[ir.Property, ...] = ()
    k: int = 1

    @cached_property
    def moves(self) -> TransitionRelation:
        """The transition relation.

        Unbounded proofs omit history variables that no property or assumption reads. Their bounds can only prune steps,
        so this is a sound over-approximation. Bounded instances keep them all, to replay counterexamples.
        """
        program = self.context.program
        if not self.context.free or self.context.failures:
            return TransitionRelation(self.context, program.histories)
        return TransitionRelation(
            self.context, needed_histories(program, (*self.assumed, *self.others, *program.assumptions))
        )

    @cached_property
    def kinds(self) -> tuple[Move, ...]:
        """The moves for the last step. With k = 1, one process represents all that are symmetric to it."""
        return tuple(self.moves.all(representative=self.k == 1))

    @cached_property
    def _first(self) -> tuple[SymbolicState, list[Formula]]:
        """An arbitrary state, with its domain constraints and the quorum axioms."""
        source = VariableFactory(self.context)
        state = arbitrary_state(self.context, source)
        return state, [*source.known, *quorums.axioms(self.context), *self.moves.parameter_facts]

    @cached_property
    def _path(self) -> tuple[tuple[SymbolicState, ...], list[Formula]]:
        """The states before the last step, with the constraints that link them."""
        states, facts = [self._first[0]], list(self._first[1])
        # Assert the model's assumptions on the first state. The steps enforce them on the others.
        facts += [
            fact for assumption in self.context.program.assumptions for fact in self._encode_on(assumption, states)
        ]
        for i in range(1, self.k):
            step = unroll_step(self.moves, states[-1], f"step {i}")
            states.append(step.state)
            facts += [step.enabled, *step.facts]
        return tuple(states), facts

    def prepare(self) -> None:
        """Encode and cache the induction hypothesis."""
        _ = self._hypotheses

    @cached_property
    def _hypotheses(self) -> dict[str, list[Formula]]:
        return {p.name: self._encode_on(p, self._path[0]) for p in self.assumed}

    def _encode_on(self, property_: ir.Property, states: Sequence[SymbolicState]) -> list[Formula]:
        formulas = [encode_property(property_, state) for state in states]
        return [formula for encoded in formulas for formula in (encoded.holds, *encoded.facts)]

    def some_state(self) -> SolverQuery:
        """Ask whether any state exists. If none does, every proof is vacuous."""
        return SolverQuery({}, self._first[1], True, (self._first[0],))

    def initiation(self, property_: ir.Property, on_step: bool = False) -> Iterator[SolverQuery]:
        """Yield the base-case queries, which cover the first `k` states and the steps between them."""
        for first in initial_transitions(self.context):
            states, facts = [first.state], [first.enabled, *first.facts, *quorums.axioms(self.context)]
            if not on_step:
                yield _violation_query({}, facts, encode_property(property_, first.state), tuple(states))
            for i in range(1, self.k):
                step = unroll_step(self.moves, states[-1], f"start {i}")
                states.append(step.state)
                facts = [*facts, step.enabled, *step.facts]
                encoded = (
                    encode_property(property_, *states[-2:]) if on_step else encode_property(property_, step.state)
                )
                asked = neg(step.is_exempt_from(property_))
                yield _violation_query({}, [*facts, asked], encoded, tuple(states))

    def implication(self, property_: ir.Property) -> SolverQuery:
        """Ask whether the property can be false in a state that satisfies the hypothesis."""
        (state, *_), facts = self._path
        query = _violation_query(self._hypotheses, facts, encode_property(property_, state), (state,))
        program = self.context.program
        reads = Footprint.of(program, property_).fields
        related = (assumed.name for assumed in self.assumed if Footprint.of(program, assumed).fields <= reads)
        return replace(query, hinted=frozenset(property_.premises or related).intersection(self._hypotheses) or None)

    def split(self, query: SolverQuery) -> list[SolverQuery]:
        """Return one query for each conjunct of the goal that is not literally among the first hypotheses to try."""
        if isinstance(query.negated_goal, bool):
            return [query]
        assumed = {number for name in query.first_assumed for number in self._conjuncts.get(name, ())}
        goals = (part for part in conjuncts(as_term(neg(query.negated_goal))) if part.get_id() not in assumed)
        return [replace(query, negated_goal=neg(goal)) for goal in goals]

    @cached_property
    def _conjuncts(self) -> dict[str, set[int]]:
        """The identifiers of each hypothesis's conjuncts. They stay valid as long as the hypotheses are kept."""
        terms = {
            name: [formula for formula in parts if not isinstance(formula, bool)]
            for name, parts in self._hypotheses.items()
        }
        return {
            name: {part.get_id() for formula in parts for part in conjuncts(formula)} for name, parts in terms.items()
        }

    def possibility(self, taken: Transition) -> SolverQuery:
        """Ask whether a step is enabled in any state that satisfies the hypothesis."""
        return SolverQuery(self._hypotheses, [*self._path[1], *taken.facts], taken.enabled, self._path[0])

    def encode_move(self, move: Move) -> Transition | None:
        """Return a last step of this kind, or None if it is never enabled (with `failures`: if it never fails)."""
        taken = move.take(self._path[0][-1], "last ")
        if taken is None or (taken.failed if self.context.failures else taken.enabled) is False:
            return None
        return taken

    def hypothesis(self) -> SolverQuery:
        """Ask for states that satisfy the hypothesis."""
        return SolverQuery(self._hypotheses, self._path[1], True, self._path[0])

    def failure(self, taken: Transition) -> SolverQuery:
        """Ask whether a step can fail in a state that satisfies the hypothesis and the constraints."""
        states, facts = self._path
        return SolverQuery(self._hypotheses, [*facts, *self._constraints, *taken.facts], taken.failed, states)

    def history_failures(self, number: int, titles: Collection[str]) -> Iterator[SolverQuery]:
        """Ask for each move with one of these titles whether it first fails in the history method at this position."""
        histories, state = self.context.program.histories, self._path[0][-1]
        without, including = (TransitionRelation(self.context, histories[:end]) for end in (number, number + 1))
        for short, whole in zip(without.all(representative=True), including.all(representative=True), strict=True):
            # With the same prefix, both encodings have the same variables for the arguments.
            if whole.title in titles and (taken := whole.take(state, "last ")):
                earlier = short.take(state, "last ")
                query = self.failure(taken)
                yield replace(query, facts=[*query.facts, *earlier.facts, neg(earlier.failed)]) if earlier else query

    def initial_failure(self) -> SolverQuery:
        """Ask whether choosing an initial state can fail."""
        failed = any_of(conj(first.failed, *first.facts) for first in initial_transitions(self.context))
        return SolverQuery({}, list(quorums.axioms(self.context)), failed, (default_state(self.context),))

    @cached_property
    def _constraints(self) -> list[Formula]:
        state, constraints = self._path[0][-1], []
        for name in self.context.program.constraints:
            with suppress(ModelError):  # assuming less is sound
                effects = Effects()
                constraints += [any_of([run(state, name, state, (), effects), effects.failed]), *effects.defined]
        return constraints

    def consecution(self, taken: Transition, property_: ir.Property, on_step: bool = False) -> SolverQuery | None:
        """Ask whether a step can violate the property. Return None if it writes nothing that the property reads."""
        states, facts = self._path
        before, after = states[-1], taken.state
        if not on_step and Footprint.of(self.context.program, property_).is_same(before, after):
            return None
        encoded = encode_property(property_, before, after) if on_step else encode_property(property_, after)
        facts = [*facts, taken.enabled, *taken.facts]
        # Premises come earlier in the order of the lemmas, so assuming them after the step is not circular.
        if self.context.free:
            for premise in self._premises(property_):
                facts += self._encode_on(premise, [after])
        query = _violation_query(self._hypotheses, facts, encoded, (*states, after))
        hints = (*property_.premises, *used_lemmas(self.context.program.cls, property_.name))
        return replace(
            query, hinted=frozenset((property_.name, *hints)).intersection(self._hypotheses) if hints else None
        )

    def _premises(self, property_: ir.Property) -> list[ir.Property]:
        """Return the premises of a property that are assumed, and are declared before it."""
        program = self.context.program
        order = [declared.name for declared in (*program.lemmas, *program.invariants, *program.step_invariants)]
        earlier = set(order[: order.index(property_.name)] if property_.name in order else ())
        return [declared for declared in self.assumed if declared.name in earlier.intersection(property_.premises)]

    def deriving(self, property_: ir.Property) -> SolverQuery | None:
        """Ask whether a property can be false where its premises hold. Return None if it has none."""
        if not (premises := self._premises(property_)):
            return None
        query = self.implication(property_)
        return replace(
            query, hypotheses={premise.name: query.hypotheses[premise.name] for premise in premises}, hinted=None
        )

    def at(self, context: EncodingContext) -> Induction:
        """Return the same induction in another encoding context."""
        return replace(self, context=context)


def _violation_query(
    hypotheses: Mapping[str, Sequence[Formula]],
    facts: Sequence[Formula],
    encoded: EncodedProperty,
    states: tuple[SymbolicState, ...],
) -> SolverQuery:
    return SolverQuery(hypotheses, [*facts, *encoded.facts], neg(encoded.holds), states)
