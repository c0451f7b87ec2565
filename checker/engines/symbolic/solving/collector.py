"""Collect the events of a solver subprocess, and report its progress."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from ....core.results.proof import ObligationResult
from ..options import ProofOptions
from .workers import Agenda, DecisionEvent, EncodingEvent, Event, ProgressEvent


@dataclass
class ProofCollector:
    """The agenda and the outcomes so far. `to_outcome` converts a decision, given the assumed properties."""

    options: ProofOptions
    to_outcome: Callable[[DecisionEvent, tuple[str, ...]], ObligationResult]
    agenda: Agenda = field(default_factory=Agenda)
    latest: EncodingEvent | ProgressEvent | None = None
    outcomes: list[ObligationResult] = field(default_factory=list)

    def record(self, event: Event) -> None:
        """Take note of an event. Raises: as `to_outcome`."""
        match event:
            case Agenda():
                self.agenda = event
            case EncodingEvent() | ProgressEvent():
                self.latest = event
                self.heartbeat()
            case DecisionEvent():
                self.outcomes.append(self.to_outcome(event, self.agenda.assumed))

    def report_counterexample(self) -> None:
        """Pass on the counterexample to induction of the latest outcome, if it has one."""
        trace = self.outcomes[-1].trace
        if trace is not None and trace.from_anywhere and trace.length:
            self.options.on_counterexample(trace)

    def heartbeat(self) -> None:
        """Report progress."""
        match self.latest:
            case None:
                self.options.on_encoding("the properties")
            case EncodingEvent(title, done, total):
                self.options.on_encoding(f"{title}, step {done + 1} of {total}")
            case ProgressEvent():
                self.options.progress(*self.latest)

    @property
    def in_order(self) -> tuple[ObligationResult, ...]:
        """The outcomes in the order of the agenda, regardless of completion order."""
        place = {obligation: number for number, obligation in enumerate(self.agenda.work)}
        return tuple(
            sorted(self.outcomes, key=lambda outcome: (place.get(outcome.obligation, -1), outcome.obligation.property))
        )
