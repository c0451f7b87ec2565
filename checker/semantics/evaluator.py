"""Evaluate properties on states and transitions."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator

from .properties import Property, evaluate_predicate, properties, witnesses
from .state import State
from .steps import Step
from .system import System


class PropertyEvaluator:
    """An evaluator for the named properties, or by default for all invariants and step invariants.

    Lemmas are evaluated only if named. The violations of one step are reported as step invariants, then invariants,
    then lemmas, each in declaration order.
    """

    def __init__(self, system: System, names: Iterable[str] | None = None) -> None:
        declared = properties(system.shape)
        chosen = {p.name for p in declared if not p.lemma} if names is None else set(names)
        self.properties: tuple[Property, ...] = tuple(p for p in declared if p.name in chosen)
        self._before, self._after = before, after = system.new_view(), system.new_view()
        # A view reuses its objects for every state, so the arguments can be bound once.
        self._on_states = [(p, (p.argument(after),)) for p in self.properties if not p.on_step]
        self._on_steps = [(p, (p.argument(before), p.argument(after))) for p in self.properties if p.on_step]
        self._unseen = [w for w in witnesses(system.shape) if any(p.name == w.property for p in self.properties)]
        self._constant: Container[str] = ()

    def assume_constant(self, names: Container[str]) -> None:
        """Evaluate these invariants only until they are true once, because they read nothing of a state."""
        self._constant = names

    def broken(self, state: State) -> Iterator[Property]:
        """Yield the invariants and lemmas that a state violates. Raise `PropertyFailed` if one raises."""
        self._after.load(state)
        for p, arguments in self._on_states:
            if not evaluate_predicate(p.name, p.function, *arguments):
                yield p
            elif p.name in self._constant:
                self._on_states = [pair for pair in self._on_states if pair[0] is not p]

    def of_state(self, state: State) -> Iterator[Property]:
        """Yield the same as `broken`, and record the vacuity witnesses that the state satisfies."""
        yield from self.broken(state)
        self._unseen = [w for w in self._unseen if not w.seen(self._after)]

    def of_step(self, before: State, step: Step, after: State) -> Iterator[Property]:
        """Yield the step invariants that a transition violates. Raise `PropertyFailed` if one raises."""
        asked = self._on_steps
        if asked and step.is_crash:  # no other step is exempt
            asked = [(p, a) for p, a in asked if not p.exempts(step)]
        if asked:
            self._before.load(before)
            self._after.load(after)
        for p, arguments in asked:
            if not evaluate_predicate(p.name, p.function, *arguments):
                yield p

    def vacuous(self) -> tuple[str, ...]:
        """Return the properties whose witness no evaluated state has satisfied."""
        return tuple(w.property for w in self._unseen)


def violated_properties(
    system: System,
    evaluator: PropertyEvaluator,
    before: State | None,
    step: Step | None,
    after: State,
    representative: State | None = None,
) -> Iterator[Property]:
    """Yield the properties that a transition violates, in the order of an exhaustive search.

    That is step invariants, if there is a step from a state, then constraints, which can only raise, then invariants.
    The last two are evaluated on `representative`, by default `after`. Raises: `PropertyFailed`.
    """
    if before is not None and step is not None:
        yield from evaluator.of_step(before, step, after)
    state = after if representative is None else representative
    system.within(state)
    yield from evaluator.of_state(state)
