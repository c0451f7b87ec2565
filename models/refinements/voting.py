"""Voting refines consensus, as the last theorem of `Voting.tla` says."""

from __future__ import annotations

from typing import Any

from ..classic.consensus import Consensus
from ..classic.voting import Value, Voting
from ..language import refines


class RefinedVoting(Voting):
    """Voting, with the values that have a quorum in some ballot as the decision."""

    @refines(Consensus, Value=Value)
    def is_consensus(self, spec: Any) -> None:
        """At most one value is ever chosen, and the choice is final."""
        spec.decided = self.chosen()
