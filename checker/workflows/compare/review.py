"""List all that may make a pass say less after a change. Whatever is not proved harmless is on that list."""

from __future__ import annotations

from types import MappingProxyType
from typing import NamedTuple

from ....traces.display.model_values import format_bounds
from .claims import list_weaker_claims
from .definitions import Judged, judge_definitions
from .implication.answers import Answer
from .lockstep import Lockstep
from .meanings import list_changed_meanings
from .pair import Pair
from .premises import list_lost_initial_states, list_narrower_premises
from .steps.changes import Stops, review_steps
from .steps.examples import Examples
from .waivers import list_new_waivers
from .weakening import Weakening

NO_STOPS: Stops = MappingProxyType({})


class Review(NamedTuple):
    """The weakenings and the changed steps of a change.

    `proved` has the definitions that have changed but say as much as before, and `notes` the steps that are proved or
    new.
    """

    weakenings: tuple[Weakening, ...] = ()
    proved: tuple[Judged, ...] = ()
    notes: tuple[str, ...] = ()

    @property
    def remarks(self) -> list[str]:
        """A sentence for each change that needs no acceptance."""
        proofs = []
        for judged in self.proved:
            if judged.is_edited:
                within = f" up to {format_bounds(judged.decision.within)}" if judged.decision.within else ""
                proofs.append(f"{judged.weakening.text}, proved to say no less{within}")
        return [*proofs, *self.notes]


def review_change(pair: Pair, lockstep: Lockstep | None = None, stops: Stops = NO_STOPS) -> Review:
    """Compare both versions. A `lockstep` search that has run only illustrates the changed steps."""
    judged = list(judge_definitions(pair))
    proved = tuple(each for each in judged if each.decision.answer is Answer.PROVED)
    found = [each.weakening for each in judged if each.decision.answer is not Answer.PROVED]
    found += list_changed_meanings(pair, with_goals=any(each.key[0] == "recovery goal" for each in proved))
    found += [*list_weaker_claims(pair), *list_new_waivers(pair)]
    initial = list(list_lost_initial_states(pair))
    found += [*initial, *list_narrower_premises(pair)]
    steps = review_steps(pair, Examples(pair, lockstep), stops, judged, with_initial=not initial)
    return Review((*found, *steps.changes), proved, tuple(steps.notes))
