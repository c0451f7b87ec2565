"""Decide by sampling whether a property can fail without the witnesses that no run has shown.

The samples are arbitrary states, and need not be reachable. A wrong answer can only add or omit a warning about a
field that indeed never changes.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from random import Random

from ....models.language import Map
from ....models.semantics import PropertyEvaluator, PropertyFailed, State, Step, System
from ....models.semantics import domains as d
from .derivation import DerivedWitness, Slot

SAMPLES = 400
"""The states that are tried for one property."""

LONGEST = 3
"""The most items in a drawn sequence or set."""

CHANGE_RATES = (0.15, 0.5, 1.0)
"""The chance that a sample replaces a field. Few changes keep most properties true, and many reach rare cases."""


class Relevance:
    """The `witnesses` of one property that were present in the samples in which it failed, and in which it held."""

    def __init__(self, system: System, name: str, witnesses: Sequence[DerivedWitness]) -> None:
        self._evaluator = PropertyEvaluator(system, [name])
        self._slots = {each: each.slots(system) for each in witnesses}
        self._random = Random(0)
        self._failing: set[frozenset[DerivedWitness]] = set()
        self._tolerated: set[DerivedWitness] = set()

    def sample(self, reached: Sequence[tuple[Step, State]], unseen: Collection[DerivedWitness]) -> None:
        """Evaluate the property in variations of reached states, until it fails without any unseen witness."""
        own = [each for each in self._slots if each in unseen]
        for number in range(SAMPLES):
            # Half of the samples avoid all unseen witnesses, and the others about half of them.
            avoided = [each for each in own if number % 2 == 0 or self._random.random() < 0.5]
            step, state = self._random.choice(reached)
            present, holds = self._try(step, self._vary(state, avoided), avoided)
            if holds:
                self._tolerated |= present
            elif holds is False:
                self._failing.add(present)
                if present.isdisjoint(own):
                    return

    def needed(self, unseen: Collection[DerivedWitness]) -> list[DerivedWitness]:
        """Return unseen witnesses of which the property needs one in order to fail, or none if it is not vacuous."""
        # A property may name a case only to forbid it, and then fails whenever that case is present.
        missing = [each for each in self._slots if each in unseen and each in self._tolerated]
        if not self._failing or any(present.isdisjoint(missing) for present in self._failing):
            return []
        for each in missing:
            if all(each in present for present in self._failing):
                return [each]
        for each in reversed(list(missing)):
            rest = [other for other in missing if other != each]
            if not any(present.isdisjoint(rest) for present in self._failing):
                missing = rest
        return missing

    def _try(
        self, step: Step, state: State, avoided: Sequence[DerivedWitness]
    ) -> tuple[frozenset[DerivedWitness], bool | None]:
        """Return the witnesses that a sample shows, and the property's value, or None if it raises an error."""
        states = [state]
        if self._evaluator.properties[0].on_step:
            states.append(self._vary(state, avoided))
            broken = self._evaluator.of_step(state, step, states[1])
        else:
            broken = self._evaluator.broken(state)
        present = frozenset(each for each in self._slots if any(self._shows(each, one) for one in states))
        try:
            return present, not list(broken)
        except PropertyFailed:
            return present, None

    def _shows(self, witness: DerivedWitness, state: State) -> bool:
        return any(witness.is_shown_by(slot, slot.read(state)) for slot in self._slots[witness])

    def _vary(self, state: State, avoided: Sequence[DerivedWitness]) -> State:
        rate = self._random.choice(CHANGE_RATES)
        slots: dict[tuple[int | None, int], Slot] = {}
        for own in self._slots.values():
            slots |= {(slot.process, slot.position): slot for slot in own}
        for slot in slots.values():
            if self._random.random() >= rate:
                continue
            try:
                value = draw_value(slot.domain, self._random)
            except IndexError:  # a part of the field has no values, as the symbols of a class of size 0
                continue
            if not any(slot in self._slots[each] and each.is_shown_by(slot, value) for each in avoided):
                state = slot.write(state, value)
        return state


def draw_value(domain: d.Domain, random: Random) -> object:
    """Return a random value of a domain. Numbers are low and collections short, so that values often coincide.

    Raises: `IndexError` if it comes to an empty domain.
    """
    match domain:
        case d.OptionalDomain(item=item):
            return None if random.random() < 0.3 else draw_value(item, random)
        case d.TupleDomain(items=items):
            return tuple(draw_value(each, random) for each in items)
        case d.RecordDomain(cls=cls, items=items):
            return cls(*(draw_value(each, random) for each in items))
        case d.UnionDomain(items=classes):
            return draw_value(random.choice(classes), random)
        case d.SequenceDomain(item=item, most=most):
            return tuple(draw_value(item, random) for _ in range(random.randint(0, min(most, LONGEST))))
        case d.SetDomain(item=item):
            return frozenset(draw_value(item, random) for _ in range(random.randint(0, LONGEST)))
        case d.MapDomain(keys=keys, item=item):
            return Map({key: draw_value(item, random) for key in keys})
        case d.IntDomain(lo=lo, hi=hi):
            return random.choice(range(lo, random.choice((hi, min(hi, lo + 2))) + 1))
    return random.choice(list(domain.values()))
