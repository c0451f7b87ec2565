"""Earlier code of the election model, by which stored checkpoints identify it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ...invariants import single_leader_per_epoch_ever as released_rule
from ..language import Process, Protocol
from ..language.protocol import Extension, with_extension
from .election import single_leader_per_epoch_ever


@dataclass(frozen=True)
class _ExemptsNoRound(Extension):
    def members(self, cls: type[Protocol]) -> dict[str, object]:
        rules = tuple(released_rule if each is single_leader_per_epoch_ever else each for each in cls.invariants)
        return {"invariants": rules}


def released_equivalent(model: type[Protocol], servers: Iterable[type[Process]]) -> type[Protocol] | None:
    """Return the model with the released rule, or None if it lacks the current one.

    The released rule implies the current one, so the states that passed it need no second check.
    """
    return with_extension(model, _ExemptsNoRound()) if single_leader_per_epoch_ever in model.invariants else None
