"""The replicated state machine of Multi-Paxos, with one command per log slot."""

from __future__ import annotations

from typing import Annotated

from ..language import (
    AtMost,
    Map,
    Process,
    Range,
    every,
    in_phase,
    knows_decision,
    message,
    present,
    receive,
    record,
    require,
    retransmission,
    volatile,
)
from .paxos import Value

Slot = Annotated[int, Range(1, "slots")]
"""A log position, starting at 1. The paper calls it an instance."""

NextSlot = Annotated[int, Range(1, "slots + 1")]
"""A slot, or one past the last."""


@record
class Command:
    """A client command, or a no-op that fills a gap if `value` is None."""

    value: Value | None


Log = Annotated[tuple[Command, ...], AtMost("slots")]


@message
class Commit:
    """The leader's announcement of the command chosen for a slot."""

    slot: Slot
    command: Command


class StateMachine(Process):
    """A learner that executes chosen commands (section 3). Its state is volatile and can be relearned."""

    decided: Map[Slot, Command | None] = volatile(every(None))
    executed: Log = volatile(())

    @receive
    @in_phase("notify")
    def on_commit(self, m: Commit) -> None:
        """Learn the command chosen for a slot."""
        require(self.decisions()[m.slot] is None)
        self.decide(m.slot, m.command)

    @retransmission
    def resend_commit(self, slot: Slot) -> None:
        """Announce a learned decision again, for replicas that missed it."""
        command = present(self.decisions()[slot])
        self.broadcast(Commit(slot, command))

    def decide(self, slot: Slot, command: Command) -> None:
        """Record a decision and execute any commands that are ready."""
        self.decided |= {slot: command}
        self.execute()

    def execute(self) -> None:
        """Execute decided commands in slot order, up to the first gap."""
        for slot in range(self.first_open(), len(self.decided) + 1):
            command = self.decided[slot]
            if slot == self.first_open() and command is not None:
                self.executed += (command,)

    def first_open(self) -> NextSlot:
        """Return the first unexecuted slot."""
        return len(self.applied()) + 1

    def applied(self) -> Log:
        """Return all commands applied to the state machine."""
        return self.executed

    @knows_decision
    def has_decided(self) -> bool:
        """Return whether any decision has been learned."""
        return any(command is not None for command in self.decisions().values())

    def decisions(self) -> Map[Slot, Command | None]:
        """Return the learned command for each slot, or None."""
        return self.decided
