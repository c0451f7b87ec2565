"""Merging of logs that have no common clock into one causal order."""

from __future__ import annotations

import typing
from collections.abc import Iterator, Sequence
from dataclasses import fields
from typing import Any

from ..models.language import ModelError, Ref
from ..models.language.excuses import ExcusingModel
from .events import Observation, Receives, Size, Takes
from .limits import SearchLimitError
from .messages import Packet
from .process import empty_prefixes
from .validator import LogValidator


class EventSource(typing.Protocol):
    """A named iterable of events, which yields None while a live log has no new line."""

    name: str

    def __iter__(self) -> Iterator[Observation | None]: ...


class LogMerger[L: EventSource]:
    """Yields events with their logs so that sends precede deliveries, and None while it waits for a live log.

    The caller validates each event before requesting the next. `guessed` becomes true if a delivery is scheduled
    although its sender might send a matching message later, or if one of several events that discard messages has to
    go first; a rejection is then inconclusive. `relied_on_witness` becomes true if a delivery is scheduled because of
    a choice that the witness search may later revise.

    Raises:
        ModelError: Two logs contain events of the same process.
    """

    def __init__(self, logs: Sequence[L], validator: LogValidator) -> None:
        self.guessed = self.relied_on_witness = False
        self._validator = validator
        self._network = validator.system.network
        self._cursors = [_Cursor(log) for log in logs]
        self._cursor_of: dict[Ref[Any], _Cursor[L]] = {}

    def __iter__(self) -> Iterator[tuple[L, Observation] | None]:
        if len(self._cursors) != 1:
            return self._merge()
        log = self._cursors[0].log
        return (None if event is None else (log, event) for event in log)

    def _merge(self) -> Iterator[tuple[L, Observation] | None]:
        while cursors := [cursor for cursor in self._cursors if not cursor.ended]:
            progressed = False
            for cursor in cursors:
                while (event := self._peek(cursor)) and self._is_ready(event):
                    progressed = True
                    self.relied_on_witness |= isinstance(event, Receives) and self._validator.was_ambiguous
                    self.relied_on_witness |= self._may_hear(event) and self._are_sends_revisable()
                    yield cursor.pop()
            blocked = [cursor for cursor in cursors if not cursor.ended]
            if blocked and not progressed:
                yield None if any(cursor.event is None for cursor in blocked) else self._unblock(blocked).pop()

    def _peek(self, cursor: _Cursor[L]) -> Observation | None:
        event = cursor.peek()
        if event is not None and (owner := self._cursor_of.setdefault(event.who, cursor)) is not cursor:
            raise ModelError(
                "divided-log",
                f"both {owner.log.name} and {cursor.log.name} contain events of {event.who!r}",
                because="the order of those events is unknown",
                instead="put all events of a process in one log: cat OLDER NEWER | quorate follow - ...",
            )
        return event

    def _is_ready(self, event: Observation) -> bool:
        if self._validator.ignores(event):
            return True
        return not (self._must_wait(event) or self._is_unheard(event) or self._discards(event))

    def _may_hear(self, event: Observation | None) -> bool:
        return self._validator.shape.hears and isinstance(event, Takes | Receives)

    def _are_sends_revisable(self) -> bool:
        states = (state for process in self._validator.processes.values() for state in process.candidates)
        return self._validator.was_ambiguous or any(state.at_risk for state in states)

    def _is_unheard(self, event: Observation | None) -> bool:
        """Return whether the event is a step whose `heard` guards the current witness does not satisfy."""
        if event is None or not self._may_hear(event):
            return False
        validator, questions = self._validator, self._validator.hearing.questions
        process, state = validator.processes[event.who], validator.search.state
        with ExcusingModel("ordering the logs", SearchLimitError):  # Validation reports the error with its line.
            moves = [transition.moves[-1] for transition in process.explain(empty_prefixes(process.candidates), event)]
            has_asked = validator.hearing.questions > questions or any(move.hears for move in moves)
            return has_asked and not any(validator.system.is_heard(state, move) for move in moves)
        return False

    def _must_wait(self, event: Observation | None) -> bool:
        """Return whether the event is a delivery that may refer to a message not yet sent."""
        if not isinstance(event, Receives) or event.source in self._validator.faulty:
            return False
        sender = self._validator.processes[event.source]
        # A crash may retract an unsaved send, after which the sender may repeat it.
        if not _is_fully_logged(event) or any(state.at_risk for state in sender.candidates):
            return True
        return all(packet in sender.uncertain for packet in self._deliverable(event))

    def _matching(self, event: Receives) -> list[Packet]:
        try:
            return self._validator.messages.find(event)
        except TypeError:  # Validation reports the ill-typed value with its line.
            return []

    def _deliverable(self, event: Receives) -> list[Packet]:
        """Return the matching packets that the current witness can deliver without using up a duplicate."""
        network, state = self._network, self._validator.search.state.network
        return [
            packet
            for packet in self._matching(event)
            if any(not network.consumes or s.duplicates == state.duplicates for s in network.deliver(state, packet))
        ]

    def _discards(self, event: Observation) -> bool:
        """Return whether the event may discard messages. If so, their receivers get to run first."""
        if self._network.consumes:
            process, state = self._validator.processes[event.who], self._validator.search.state.network
            with ExcusingModel("ordering the logs", SearchLimitError):  # Validation reports the error with its line.
                moves = (move for t in process.explain(empty_prefixes(process.candidates), event) for move in t.moves)
                return any(self._network.send(state, move).discarded > state.discarded for move in moves)
        return False

    def _unblock(self, blocked: list[_Cursor[L]]) -> _Cursor[L]:
        """Choose the log that continues when all are blocked, preferably one that gains nothing by waiting."""
        waiting = [cursor for cursor in blocked if self._must_wait(cursor.event)]
        unheard = [cursor for cursor in blocked if cursor not in waiting and self._is_unheard(cursor.event)]
        delayed = [cursor for cursor in blocked if cursor not in waiting and cursor not in unheard]
        matched = [cursor for cursor in waiting if self._matching(cursor.delivery)]
        deliverable = [cursor for cursor in matched if self._deliverable(cursor.delivery)]
        deliverable.sort(key=lambda cursor: self._uncertainty(cursor.delivery))
        runnable = deliverable + delayed + matched
        unstuck = runnable + unheard
        safe = [cursor for cursor in (matched if runnable else waiting) if self._sender_is_stuck(cursor, unstuck)]
        chosen = (safe or unstuck or waiting)[0]
        # In another witness, one of the other logs might have gone on and sent what this step needs.
        self.guessed |= bool(unheard) and self._validator.was_ambiguous and len(blocked) > 1
        self.guessed |= self._is_unheard(chosen.event) and len(runnable) > 1
        self.relied_on_witness |= self._may_hear(chosen.event) and self._are_sends_revisable()
        # Of several logs that would each discard a message, the wrong one may discard one that is received later.
        self.guessed |= not safe and (chosen in matched or (chosen in delayed and len(delayed) > 1))
        return chosen

    def _uncertainty(self, event: Receives) -> tuple[bool, int]:
        """Rank a delivery by the risk that it refers to a later send: duplicates and vaguely logged ones come last."""
        pending = self._network.in_flight(self._validator.search.state.network, event.message)
        return set(self._matching(event)).isdisjoint(pending), len(fields(event.message)) - len(event.fields)

    def _sender_is_stuck(self, cursor: _Cursor[L], runnable: list[_Cursor[L]]) -> bool:
        """Return whether the sender has ended, or waits (transitively) for this receiver or forever."""
        visited = [cursor]
        sender = self._cursor_of.get(cursor.delivery.source)
        while sender is not None and not sender.ended and sender not in visited:
            if sender in runnable:
                return False
            visited.append(sender)
            sender = self._cursor_of.get(sender.delivery.source)
        return sender is not None


class _Cursor[L: EventSource]:
    """A log with one event of lookahead."""

    def __init__(self, log: L) -> None:
        self.log = log
        self.event: Observation | None = None
        self.ended = False
        self._events = iter(log)

    @property
    def delivery(self) -> Receives:
        """The next event of a log that waits for a message."""
        assert isinstance(self.event, Receives)
        return self.event

    def peek(self) -> Observation | None:
        """Return the next event, or None if none is available."""
        if self.event is None and not self.ended:
            try:
                self.event = next(self._events)
            except StopIteration:
                self.ended = True
        return self.event

    def pop(self) -> tuple[L, Observation]:
        """Consume the event that `peek` returned."""
        event, self.event = self.event, None
        assert event is not None
        return self.log, event


def _is_fully_logged(event: Receives) -> bool:
    values = event.fields.values()
    return len(values) == len(fields(event.message)) and not any(type(v) is Size and v.members for v in values)
