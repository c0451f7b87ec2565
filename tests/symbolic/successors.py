"""Compare the successors of a state under the reference and symbolic engines."""

from __future__ import annotations

import random
from collections import defaultdict
from collections.abc import Iterator, Sequence

import z3

from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.crosschecks.bounded import enumerate_models
from quorate.checker.engines.symbolic.formulas.fresh import VariableFactory
from quorate.checker.engines.symbolic.formulas.logic import Formula, as_term
from quorate.checker.engines.symbolic.system.decoding import decode_state
from quorate.checker.engines.symbolic.system.encoding import encode_state
from quorate.checker.engines.symbolic.system.moves import TransitionRelation
from quorate.checker.engines.symbolic.system.symbolic_state import SymbolicState
from quorate.checker.engines.symbolic.system.transitions import Move, Transition
from quorate.checker.engines.symbolic.system.unrolling import merge_states
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, State, StepFailed, System
from quorate.models.language import Protocol

Steps = dict[str, set[State | None]]
"""Successor states by step title. None represents a failing step."""


class EnginePair:
    """One protocol loaded into both engines."""

    def __init__(self, protocol: Protocol) -> None:
        program = compile_model(protocol)
        self.system = System(protocol)
        self.context = EncodingContext(program, dict(protocol.parameters))
        self.moves = tuple(TransitionRelation(self.context, program.histories).all())

    def agree(self, states: Sequence[State]) -> None:
        """Assert equal successors for each state. All are merged into one symbolic state to prevent folding."""
        world, here = self.any_of(states)
        taken = list(self._taken(world))
        for state, guard in zip(states, here, strict=True):
            assert self._symbolic(taken, guard) == self._concrete(state)

    def any_of(self, states: Sequence[State]) -> tuple[SymbolicState, list[Formula]]:
        """Return a symbolic choice among the states, and the selector of each."""
        which = VariableFactory(self.context).one_of(range(len(states)), "which")
        here = [which.of[i] for i in range(len(states))]
        worlds = [encode_state(self.context, self.system, state) for state in states]
        return merge_states(list(zip(worlds, here, strict=True))), here

    def _concrete(self, state: State) -> Steps:
        """Return the reference successors."""
        found: Steps = defaultdict(set)
        for step, tried in self.system.attempts(state):
            if isinstance(tried, Outcome):
                found[step.title].add(tried.state)
            elif isinstance(tried, StepFailed):
                found[step.title].add(None)
        return found

    def _taken(self, world: SymbolicState) -> Iterator[tuple[Move, Transition]]:
        for i, move in enumerate(self.moves):
            taken = move.take(world, f"step {i} ")
            if taken is not None:
                yield move, taken

    def _symbolic(self, steps: Sequence[tuple[Move, Transition]], here: Formula) -> Steps:
        """Return the symbolic successors under the selector `here`."""
        found: Steps = defaultdict(set)
        for move, taken in steps:
            if after := set(self._after(taken, here)):
                found[move.title] |= after
        return found

    def _after(self, taken: Transition, here: Formula) -> Iterator[State | None]:
        solver = solver_of(here, *taken.facts)
        if solver.check(as_term(taken.failed)) == z3.sat:
            yield None
        solver.add(as_term(taken.enabled))
        yield from enumerate_models(solver, lambda evaluate: decode_state(self.system, taken.state, evaluate))

    def walk(self, rng: random.Random, length: int) -> list[State]:
        """Return the states of a random walk, which ends early at a deadlock."""
        run: list[State] = []
        while len(run) < length:
            attempts = self.system.attempts(run[-1] if run else None)
            following = [tried.state for _, tried in attempts if isinstance(tried, Outcome)]
            if not following:
                break
            run.append(rng.choice(following))
        return run

    def sample(self, rng: random.Random, length: int, most: int) -> list[State]:
        """Return up to `most` distinct states of a random walk."""
        different = list(dict.fromkeys(self.walk(rng, length)))
        return rng.sample(different, min(most, len(different)))


def solver_of(*formulas: Formula) -> z3.Solver:
    solver = z3.Solver()
    solver.add(*map(as_term, formulas))
    return solver
