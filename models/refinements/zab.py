"""Zab refines a committed log."""

from __future__ import annotations

from typing import Any

from ...invariants.members import entries_of
from ..language import Map, Ref, derived, only, refines
from ..zab import Server, Txn, Zab
from .committed_log import CommittedLog


class RefinedZab(Zab):
    """Zab, with the transactions that were first committed at each index as the abstract log."""

    entries: int = derived("transactions")

    # The log comes from a ghost, but `known` ties it to the logs of the servers. Only a crash restarts one.
    @refines(CommittedLog, Node=Ref[Server], Command=Txn, from_ghosts=["log"], unused=["restart"])
    def is_one_log(self, spec: Any) -> None:
        """The servers commit prefixes of one log that only grows."""
        spec.log = self.first_committed()
        spec.known = Map({server.id: entries_of(server)[: server.commit] for server in self.all_servers})

    @is_one_log.steps
    def log_steps(self, after: RefinedZab, spec: Any) -> None:
        """Append the transactions that a step commits for the first time, and then let its server know them."""
        if len(after.committed) > len(self.committed):
            for txn in after.first_committed()[len(spec.log) :]:
                spec.append(txn)
        server = only(
            (new.id for new in after.all_servers if new.commit != self.all_servers[new.id].commit), default=None
        )
        if server is None:
            return
        if after.all_servers[server].commit == 0:
            spec.restart(server)
        else:
            spec.learn(server, after.all_servers[server].commit)

    def first_committed(self) -> tuple[Txn, ...]:
        """Return the transactions in the history variable `committed`, in the order of their indices."""
        indices = range(1, len(self.committed) + 1)
        return tuple(only(first.entry for first in self.committed if first.index == index) for index in indices)
