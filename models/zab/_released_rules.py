"""Earlier properties of the election model, by which stored checkpoints identify it."""

from __future__ import annotations

from dataclasses import dataclass

from ... import invariants
from ..language import Protocol
from ..language.protocol import Extension, with_extension
from . import election

_RELEASED: dict[object, object] = {
    election.single_leader_per_epoch_ever: invariants.single_leader_per_epoch_ever,
}


@dataclass(frozen=True)
class _ReleasedRules(Extension):
    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {"invariants": tuple(_RELEASED.get(invariant, invariant) for invariant in cls.invariants)}


def released_equivalent(model: type[Protocol]) -> type[Protocol] | None:
    """Return the model with the released properties, or None if it has none of the current ones.

    Each released property implies the current one, so the states that passed it need no second check.
    """
    return (
        with_extension(model, _ReleasedRules())
        if any(invariant in _RELEASED for invariant in model.invariants)
        else None
    )
