"""Symmetry reduction: explore one representative of the states that differ only by a permutation.

Identities and symbols support only equality, so permuting them preserves behaviour (Ip and Dill, "Better Verification
Through Symmetry", 1996). The canonical form of a state is its smallest image among those in which the members of each
orbit are sorted by signature (see `orbits`).

With three servers, "only server 0 has voted" and "only server 2 has voted" have the same form. Giving two such states
different forms only costs states. The form must always be an image of the state itself, or the search would go on from
a state that no run reaches, and skip one that some run does.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache

from ...semantics import Cut, Property, PropertyEvaluator, PropertyFailed, State, StepFailed, System
from ..failures import NotSymmetric
from .orbits import MAX_PERMUTATIONS, orbits_of, symbols_of
from .permutations import ImageOrder, StatePermutation

_Behaviour = list[tuple[State | Cut | None, list[str]]]
"""The properties that a state (None) and each of its transitions violate. An empty name stands for the transition."""


class Symmetry:
    """The permutation group of a system's clusters and symbols, excluding those in `asymmetric`.

    `orbits` are in canonicalisation order, `names` names them, and `dropped` names those too large to permute.
    """

    def __init__(self, system: System, asymmetric: Iterable[str] = ()) -> None:
        self._system = system
        self._checked = 0
        self.orbits, self.names, self.dropped = orbits_of(system, asymmetric)
        self._least = ImageOrder(system).least
        self._image = lru_cache(MAX_PERMUTATIONS)(self._new_image)

    def canonical(self, state: State) -> State:
        """Return the canonical form of a state."""
        images = [state]
        for number, orbit in enumerate(self.orbits):
            images = [self._permute(number, order, one) for one in images for order in orbit.orders(one)]
        return images[0] if len(images) == 1 else self._least(images)

    def _permute(self, number: int, order: tuple[int, ...], state: State) -> State:
        """Apply a permutation of one orbit to a state."""
        return state if order == self.orbits[number].unchanged else self._image(number, order).of(state)

    def _new_image(self, number: int, order: tuple[int, ...]) -> StatePermutation:
        members = self.orbits[number].members
        pairs = ((members[old], members[new]) for new, old in enumerate(order) if old != new)
        return StatePermutation(self._system, dict(pairs))

    def check(self, state: State, evaluator: PropertyEvaluator) -> None:
        """Verify that a state and one of its images have equivalent successors and property values.

        Raises: `NotSymmetric` if they differ; `StepFailed` if a step fails in the state itself.
        """
        if not self.orbits:
            return
        self._checked += 1
        one = self._behaviour(state, evaluator)
        try:
            other = self._behaviour(self._some_image(state), evaluator)
        except StepFailed as failed:  # the search never visits the image, so it would miss this failure
            raise self._asymmetry("whether a step fails") from failed
        # Usually the same permutation maps each successor to its counterpart, and no canonical form is needed.
        if _count(one, self._some_image) == _count(other, lambda unchanged: unchanged):
            return
        ours, theirs = _count(one, self.canonical), _count(other, self.canonical)
        if changed := sorted({name for _, name in (ours - theirs) + (theirs - ours)}):
            raise self._asymmetry(f"the value of {', '.join(changed)}" if changed[0] else "the successors of a state")

    def _asymmetry(self, subject: str) -> NotSymmetric:
        names = ", ".join(self.names)
        return NotSymmetric(f"permuting {names} changes {subject}: the model is asymmetric; disable symmetry")

    def _some_image(self, state: State) -> State:
        """Return an image of a state, using a different permutation for each check."""
        others = math.prod(math.factorial(len(orbit.members)) for orbit in self.orbits) - 1
        turn = 1 + self._checked % others
        for number, orbit in enumerate(self.orbits):
            turn, order = divmod(turn, math.factorial(len(orbit.members)))
            state = self._permute(number, orbit.nth(order), state)
        return state

    def _behaviour(self, state: State, evaluator: PropertyEvaluator) -> _Behaviour:
        found: _Behaviour = [(None, list(_names(evaluator.broken(state))))]
        for step, tried in self._system.successors(state):
            if isinstance(tried, Cut):
                found.append((tried, [""]))
            else:
                found.append((tried.state, ["", *_names(evaluator.of_step(state, step, tried.state))]))
        return found


def _count(behaviour: _Behaviour, form: Callable[[State], State]) -> Counter[tuple[object, str]]:
    """Count the pairs of a successor, in some form, and a name."""
    ends = ((form(end) if isinstance(end, State) else end, names) for end, names in behaviour)
    return Counter((end, name) for end, names in ends for name in names)


def _names(broken: Iterator[Property]) -> Iterator[str]:
    """Yield the names of violated properties, and of a property that raises."""
    try:
        yield from (p.name for p in broken)
    except PropertyFailed as failed:
        yield failed.name


def symmetry_of(system: System, asymmetric: Iterable[str] = (), wanted: bool = True) -> Symmetry:
    """Return the symmetry group of a system, or the trivial group if `wanted` is false."""
    everything = [*system.shape.classes, *(cls.__name__ for cls in symbols_of(system))]
    return Symmetry(system, asymmetric if wanted else everything)
