"""Cross-check the formulas of an unbounded proof: each sampled state and transition must be a model of them.

The formulas may allow more than the reference engine does, so only this direction can be checked.

Together with all axioms, Z3 must find that:

- the initial formula admits the initial states;
- each state satisfies the domain constraints, and each reachable one the hypothesis;
- the step formula admits each transition, with the same values of the step invariants and of some other properties;
- a property can be false where the reference engine finds it false. These states are spliced from two samples.

This also stops a proof whose hypothesis or axioms are unsatisfiable.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache, cached_property, partial
from itertools import islice
from random import Random
from typing import NamedTuple

from .....models.language import ModelError
from .....traces.display.model_values import format_bounds
from .... import ir
from ....core import SelfCheckFailed
from ....ir.callgraph import fields_read, fields_written
from ....semantics import Outcome, PropertyEvaluator, PropertyFailed, State, Step, System
from ....semantics.properties import properties
from ..code.properties import Footprint, encode_property
from ..deadline import Limit, LimitReached, limited
from ..formulas import quorums
from ..formulas.logic import Formula, all_of, any_of, iff, neg
from ..solving.induction import Induction
from ..solving.queries import Sat
from ..system.symbolic_state import SymbolicState
from ..system.transitions import Move, Transition
from ..system.unrolling import initial_transitions, unroll_step
from .matching import StateMatcher
from .pinning import PinnedState

SPLICES = 60
"""The number of spliced states in which to look for a false property."""


class Sample(NamedTuple):
    """A transition of the reference engine. `before` is None for an initial state."""

    system: System
    before: State | None
    step: Step
    after: State
    reachable: bool = True


class UnboundedCheck:
    """Compares samples with the formulas of a 1-induction, whose `others` are the step invariants.

    `k` is the depth of the proof, and `limit` that of one comparison. `optional` limits the properties
    evaluated after each step, and the further states in which properties are false.
    """

    def __init__(self, induction: Induction, k: int, limit: Limit, optional: int) -> None:
        self._induction, self._k, self._limit, self._optional = induction, k, limit, optional
        self._context = induction.context
        self._matcher = cache(partial(StateMatcher, self._context, known={}))
        self._evaluator = cache(lambda system: PropertyEvaluator(system, [p.name for p in induction.assumed]))
        self._taken = cache(induction.encode_move)
        self._pinned = cache(self._pin)
        self._random = Random(0)

    def run(self, samples: Sequence[Sample]) -> Counter[str]:
        """Count the `states` and `transitions` that were confirmed, and the comparisons that were `undecided`.

        Raises: `SelfCheckFailed` if the formulas exclude one.
        """
        counts = Counter[str]()
        for unit, compare in self._comparisons(samples):
            is_confirmed = False
            with suppress(ModelError, LimitReached), limited(self._limit):
                is_confirmed = compare()
            counts[unit if is_confirmed else "undecided"] += 1
        for sample in samples:
            if not sample.reachable:
                continue
            system, _, _, state, _ = sample
            for name in self._false_in(system, state) or ():
                raise SelfCheckFailed(f"the solver proved {name}, which is false in {_describe(system, state)}")
        return counts

    def _comparisons(self, samples: Sequence[Sample]) -> Iterator[tuple[str, Callable[[], bool]]]:
        seen = set[tuple[System, State]]()
        for sample in samples:
            if sample.before is None:
                yield "states", partial(self._check_initial, sample)
                continue
            if sample.reachable and (sample.system, sample.before) not in seen:
                seen.add((sample.system, sample.before))
                yield "states", partial(self._check_hypothesis, sample.system, sample.before)
            yield "transitions", partial(self._check_step, sample)
        for system, state, false in islice(self._counterexamples(samples), self._optional):
            yield "states", partial(self._check_negations, system, state, false)

    @property
    def _start(self) -> SymbolicState:
        return self._induction.hypothesis().states[0]

    def _pin(self, system: System, state: State) -> PinnedState:
        """Fix the arbitrary state of the induction to a concrete one."""
        matcher = self._matcher(system)
        pins = [*map(matcher.grounded, self._induction.hypothesis().facts), *matcher.state(self._start, state)]
        pinned = PinnedState(matcher, pins)
        what = f"the domain constraints and axioms of the unbounded encoding exclude {_describe(system, state)}"
        _require([pinned.result.sat], what)
        return pinned

    def _false_in(self, system: System, state: State) -> frozenset[str] | None:
        """Return the properties that a state violates, or None if one raises."""
        try:
            return frozenset(broken.name for broken in self._evaluator(system).broken(state))
        except PropertyFailed:
            return None

    def _check_hypothesis(self, system: System, state: State) -> bool:
        if (false := self._false_in(system, state)) is None:
            raise SelfCheckFailed(f"a property that the solver proved raises in {_describe(system, state)}")
        pinned, hypotheses = self._pinned(system, state), self._induction.hypothesis().hypotheses
        values = [f for name, (holds, *facts) in hypotheses.items() for f in (iff(holds, name not in false), *facts)]
        return _require([pinned.admits(values)], f"the unbounded hypothesis is wrong in {_describe(system, state)}")

    def _check_negations(self, system: System, state: State, false: Iterable[str]) -> bool:
        pinned, answers = self._pinned(system, state), []
        for name in false:
            holds, *facts = self._induction.hypothesis().hypotheses[name]
            what = f"{name} is true only in the unbounded encoding of {_describe(system, state)}"
            answers.append(_require([pinned.admits([neg(holds), *facts])], what))
        return all(answers)

    def _counterexamples(self, samples: Sequence[Sample]) -> Iterator[tuple[System, State, list[str]]]:
        """Yield states, each with the properties that it is the first to violate. No reachable state does."""
        wanted, pools = {p.name for p in self._induction.assumed}, dict[System, list[State]]()
        for sample in samples:
            if sample.system not in pools:
                first = (tried.state for _, tried in sample.system.attempts(None) if isinstance(tried, Outcome))
                pools[sample.system] = list(islice(first, 1))
            pools[sample.system] += filter(None, (sample.before, sample.after))
        counterexamples = list[tuple[System, State, frozenset[str]]]()
        if samples:
            for sample in self._random.choices(samples, k=SPLICES):
                # A Byzantine process has its initial fields and no stored messages, so the placements must agree.
                faulty = sample.system.faulty
                alike = [pooled for pooled in pools[sample.system] if faulty(pooled) == faulty(sample.after)]
                state = _splice(sample.after, self._random.choice(alike), self._random)
                with suppress(PropertyFailed):
                    if (false := self._false_in(sample.system, state)) and not sample.system.broken_assumption(state):
                        counterexamples.append((sample.system, state, false))
        while counterexamples := [
            (system, state, false & wanted) for system, state, false in counterexamples if false & wanted
        ]:
            system, state, false = max(counterexamples, key=lambda example: len(example[2]))
            wanted -= false
            yield system, state, sorted(false)

    def _check_initial(self, sample: Sample) -> bool:
        matcher = self._matcher(sample.system)

        def answer(first: Transition) -> Sat:
            pins = [first.enabled, *first.facts, *map(matcher.grounded, quorums.axioms(self._context))]
            pinned = PinnedState(matcher, [*pins, *matcher.state(first.state, sample.after)])
            return pinned.admits(self._values(sample, first.state, self._induction.assumed))

        what = f"the unbounded encoding lacks the initial state or misjudges {_describe(sample.system, sample.after)}"
        return _require(map(answer, initial_transitions(self._context)), what)

    def _check_step(self, sample: Sample) -> bool:
        system, before, step, after, is_reachable = sample
        assert before is not None
        matcher, pinned = self._matcher(system), self._pinned(system, before)

        def answer(enabled: Formula, failed: Formula, facts: Sequence[Formula], state: SymbolicState) -> Sat:
            taken = [enabled, *matcher.state(state, after, self._untracked)]
            if is_reachable:
                return pinned.admits([*facts, *taken, *self._values_after(sample, state)])
            # In a state that may be unreachable, whether something raises can depend on the order of a set.
            return pinned.admits([*facts, any_of([failed, all_of(taken)])])

        transitions = (self._taken(move) for move in self._moves if matcher.stands_for(move, step))
        steps = [
            (transition.enabled, transition.failed, transition.facts, transition.state)
            for transition in transitions
            if transition
        ]
        what = f"the unbounded encoding lacks the step {step.title} from {_describe(system, before)} to {after}"
        is_confirmed = _require((answer(*encoded) for encoded in steps), what)
        if self._k > 1:  # the earlier steps of a k-induction merge all moves
            is_confirmed &= _require([answer(*self._any_step)], what)
        return is_confirmed

    @cached_property
    def _moves(self) -> list[Move]:
        return list(self._induction.moves.all())

    @cached_property
    def _any_step(self) -> tuple[Formula, Formula, list[Formula], SymbolicState]:
        step = unroll_step(self._induction.moves, self._start, "step 1")
        return step.enabled, step.failed, step.facts, step.state

    @cached_property
    def _untracked(self) -> frozenset[str]:
        """The ghost fields that the proof does not update, because no property reads them."""
        program, kept = self._context.program, self._induction.moves.histories
        omitted = (program.functions[name] for name in program.histories if name not in kept)
        read = (program.functions[p.function] for p in (*self._induction.assumed, *self._induction.others))
        return frozenset(name for function in omitted for name in fields_written(program, function)) - fields_read(
            program, *read
        )

    @cached_property
    def _footprints(self) -> list[tuple[ir.Property, Footprint]]:
        return [(assumed, Footprint.of(self._context.program, assumed)) for assumed in self._induction.assumed]

    def _values_after(self, sample: Sample, state: SymbolicState) -> Iterator[Formula]:
        """Yield the values of the step invariants, and of some properties that the step may change."""
        assert sample.before is not None
        changed = [assumed for assumed, footprint in self._footprints if not footprint.is_same(self._start, state)]
        yield from self._values(sample, state, self._random.sample(changed, min(len(changed), self._optional)))
        # The search has found every step invariant true on this step.
        exempt = {
            assumed.name
            for assumed in properties(sample.system.shape)
            if assumed.on_step and assumed.exempts(sample.step)
        }
        for other in self._induction.others:
            if other.name not in exempt:
                encoded = encode_property(other, self._start, state)
                yield from (encoded.holds, *encoded.facts)

    def _values(self, sample: Sample, state: SymbolicState, claims: Sequence[ir.Property]) -> list[Formula]:
        """Encode that properties have the values that the reference engine gives them after a step."""
        if (false := self._false_in(sample.system, sample.after)) is None:
            return []
        encoded = ((claim.name not in false, encode_property(claim, state)) for claim in claims)
        return [formula for value, encoding in encoded for formula in (iff(encoding.holds, value), *encoding.facts)]


def _require(answers: Iterable[Sat], what: str) -> bool:
    """Return whether one of some alternatives is satisfiable. Raises: `SelfCheckFailed` if all are refuted."""
    is_open = False
    for answer in answers:
        if answer is Sat.SAT:
            return True
        is_open |= answer is Sat.UNKNOWN
    if not is_open:
        raise SelfCheckFailed(what)
    return False


def _splice(one: State, other: State, random: Random) -> State:
    """Return a state whose fields and network each come from one of two states of a system."""

    def mix(mine: tuple[object, ...], theirs: tuple[object, ...]) -> tuple[object, ...]:
        return tuple(map(random.choice, zip(mine, theirs, strict=True)))

    processes = tuple(map(mix, one.processes, other.processes, strict=False))
    network, sent = random.choice(((one.network, one.sent), (other.network, other.sent)))
    return one._replace(shared=mix(one.shared, other.shared), processes=processes, network=network, sent=sent)


def _describe(system: System, state: State) -> str:
    parameters = format_bounds(system.protocol.parameters, str)
    return f"the state {state} with {parameters}"
