"""Two-phase commit refines transaction commit, as the theorem at the end of `TwoPhase.tla` says."""

from __future__ import annotations

from typing import Any

from ..classic.transaction_commit import TransactionCommit
from ..language import refines
from ..two_phase_commit import Local, Manager, TwoPhaseCommit


class RefinedTwoPhaseCommit(TwoPhaseCommit):
    """Two-phase commit, without its transaction manager and messages."""

    @refines(TransactionCommit, Manager=Manager, Local=Local)
    def commits_atomically(self, spec: Any) -> None:
        """The resource managers behave as if each could see the states of the others."""
        spec.local = self.local
