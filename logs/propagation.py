"""Constraint propagation between the steps of a process, and between senders and receivers.

It removes only transitions that no execution can use. This keeps candidate sets small and spares the global search
most of its backtracking.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from itertools import takewhile
from typing import Any

from ..models.language import Ref
from .events import Receives
from .messages import Packet
from .process import ProcessValidator
from .steps import LocalState, LocalTransition, LogStep


class Propagator:
    """Prunes transitions, and calls `on_pruned` with each step that loses some."""

    def __init__(self, processes: Mapping[Ref[Any], ProcessValidator], on_pruned: Callable[[LogStep], None]) -> None:
        self._processes = processes
        self._on_pruned = on_pruned
        self._worklist: list[LogStep] = []

    def add(self, step: LogStep) -> bool:
        """Propagate the consequences of a new step. Return False if some process has no explanation left."""
        process = self._processes[step.event.who]
        self._record_sends(process, step)
        if self._is_isolated(process, step):
            process.candidates = [step.transitions[0].after]
            return True
        self._worklist = [step]
        while self._worklist:
            step = self._worklist.pop()
            if not step.viable:
                return False
            if step.previous is not None and len(step.previous.viable) > 1:
                sources = {transition.before for transition in step.viable}
                self._restrict(step.previous, [t for t in step.previous.viable if t.after in sources])
            process = self._processes[step.event.who]
            if step is process.last_step:
                process.candidates = list(dict.fromkeys(transition.after for transition in step.viable))
                self._resolve_sends(process)
            if isinstance(step.event, Receives):
                self._require_sent(self._processes[step.event.source], step)
        return True

    def _is_isolated(self, process: ProcessValidator, step: LogStep) -> bool:
        """Return whether a new step has one explanation and can prune nothing, as is usual."""
        if len(step.viable) > 1 or process.uncertain or (step.previous and len(step.previous.viable) > 1):
            return False
        return not (isinstance(step.event, Receives) and self._processes[step.event.source].uncertain)

    def _restrict(self, step: LogStep, viable: list[LocalTransition]) -> None:
        if len(viable) < len(step.viable):
            step.transitions, step.viable = viable, dict.fromkeys(viable)
            self._worklist.append(step)
            self._on_pruned(step)

    def _record_sends(self, process: ProcessValidator, step: LogStep) -> None:
        for transition in step.viable:
            sent = transition.after.sent if transition.moves else ()
            for packet in sent:
                if packet.since is None:
                    packet.since = step.number
                    if len(step.viable) > 1:
                        process.uncertain.add(packet)
            if process.uncertain:
                transition.after.maybe_sent |= transition.before.maybe_sent | process.uncertain.intersection(sent)

    def _resolve_sends(self, process: ProcessValidator) -> None:
        """Stop tracking messages that every candidate may have sent, and retract those that none has."""
        if not process.uncertain:
            return
        per_candidate = [state.maybe_sent for state in process.candidates]
        common = frozenset.intersection(*per_candidate)
        unsent = process.uncertain.difference(*per_candidate)
        process.uncertain -= common | unsent
        for state in process.candidates:
            state.maybe_sent -= common
        if unsent:
            self._retract(unsent)

    def _retract(self, unsent: set[Packet]) -> None:
        since = min(packet.since or 0 for packet in unsent)
        for packet in unsent:
            packet.since = None
        for target in {packet.target for packet in unsent}:
            steps = list(takewhile(lambda step: step.number > since, self._processes[target].history()))
            self._prune_forward(reversed(steps), unsent)

    def _prune_forward(self, steps: Iterable[LogStep], unsent: set[Packet]) -> None:
        reachable: set[LocalState] | None = None
        for step in steps:
            viable = [t for t in step.viable if t.packet not in unsent and (reachable is None or t.before in reachable)]
            self._restrict(step, viable)
            reachable = {transition.after for transition in viable}

    def _require_sent(self, sender: ProcessValidator, delivery: LogStep) -> None:
        """Keep the sender's candidates that may have sent one of the messages that explain a delivery."""
        if sender.uncertain and sender.last_step is not None:
            packets = {transition.packet for transition in delivery.viable}
            if packets <= sender.uncertain:
                self._restrict(sender.last_step, [t for t in sender.last_step.viable if packets & t.after.maybe_sent])
