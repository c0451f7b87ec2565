"""Read access to what `ClientHistory` records, for the checker and for traces.

The recorder's members begin with `_recorded_`, so that they cannot clash with a user's. Only the code that defines
them and this module spell them. It does not import `quorate.invariants`, which would slow every check.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

PREFIX = "_recorded_"

PAST = "past"
"""The protocol's field with the operations, in the order of invocation."""

FAILURES = "_recorded_failures"
"""The protocol's field with the positions of the operations that have failed."""

TIMEOUTS = "_recorded_timeouts"
"""The protocol's field with the time at which each abandoned operation timed out, by position."""

INVOCATIONS = "_recorded_invocations"
"""The client's field that counts its operations."""

ARGUMENT_FIELDS = {
    "_recorded_request": "request",
    "_recorded_result": "answer",
    "_recorded_key": "key",
    "_recorded_value": "written value",
}
"""The client's fields for the arguments of `invoke` and `respond`, each with the word that messages use."""

RECORDER = "_record_operations"
"""The history method that copies what the clients have noted to `past`."""

RECORDER_LEMMA = "_recorded_calls_match_past"
"""The lemma of `RecorderLemmas`."""

Outcome = tuple[Any, Any]
"""The state of the sequential object after an operation, and its answer."""


def has_client_history(model: type) -> bool:
    """Return whether a protocol class derives from `ClientHistory`."""
    return hasattr(model, "_recorded_clients")


def is_recorded_client(cls: type) -> bool:
    """Return whether a process class derives from `RecordedClient[...]` or `ClientOf[...]`."""
    return hasattr(cls, "_recorded_types")


def list_client_notes(operations: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the encoded ghost fields of a register's client that has run these encoded operations one by one."""
    answered = [operation for operation in operations if operation["ended"] is not None]
    is_write = bool(operations) and operations[-1]["writes"]
    return {
        INVOCATIONS: len(operations),
        "_recorded_responses": len(answered),
        "_recorded_is_pending": len(answered) < len(operations),
        "_recorded_ending": "answered",
        "_recorded_is_write": is_write,
        "_recorded_key": None,
        "_recorded_value": operations[-1]["value"] if is_write else None,
        "_recorded_result": answered[-1]["value"] if answered else None,
    }


class HistoryReader:
    """The history and the sequential object of a protocol object. A position is an index of `past`."""

    def __init__(self, protocol: object) -> None:
        self._protocol: Any = protocol

    @property
    def past(self) -> tuple[Any, ...]:
        """The operations, in the order of invocation."""
        operations: tuple[Any, ...] = self._protocol.past
        return operations

    @property
    def failures(self) -> frozenset[int]:
        """The positions of the operations that have failed."""
        return frozenset(getattr(self._protocol, FAILURES))

    @property
    def timeouts(self) -> Mapping[int, int]:
        """The time at which each abandoned operation timed out, by position."""
        return dict(getattr(self._protocol, TIMEOUTS))

    def list_preloads(self) -> list[Any]:
        """Return the operations that `@initial` has completed."""
        return list(self._protocol._recorded_data())

    def answer_of(self, operation: Any) -> object:
        """Return the answer that the client got."""
        return self._protocol._recorded_answer(operation)

    def only_reads(self, operation: Any) -> bool:
        """Return whether the request of an operation leaves the sequential object as it is."""
        return bool(self._protocol._recorded_only_reads(operation))

    def perform(self, state: object, operation: Any) -> Outcome | None:
        """Apply an operation to a state of the sequential object. Return None if the object does not allow it."""
        outcome: Outcome | None = self._protocol._recorded_perform(state, operation)
        return outcome

    def list_outcomes(self, state: object, operation: Any) -> list[Outcome]:
        """Return all outcomes of an operation in one state of an object with choices."""
        return list(self._protocol._recorded_outcomes(state, operation))
