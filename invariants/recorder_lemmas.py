"""The lemma about the hidden fields of `ClientHistory`, which a proof gets if its properties read the history."""

from __future__ import annotations

from typing import Any

from ..models.language import Protocol, lemma


class RecorderLemmas(Protocol):
    """The members that `prove` adds to such a model."""

    @lemma
    def _recorded_calls_match_past(self: Any) -> bool:
        """The history has every call of its clients, in order."""
        return (
            all(self._recorded_is_in_order(position, operation) for position, operation in enumerate(self.past))
            and all(self._recorded_is_unanswered(position) for position in self._recorded_failures)
            and all(
                self._recorded_is_unanswered(position) and position not in self._recorded_failures
                for position in self._recorded_timeouts
            )
            and all(self._recorded_is_up_to_date(client) for client in self._recorded_clients)
        )

    def _recorded_is_in_order(self: Any, position: int, operation: Any) -> bool:
        has_ended_in_time = operation.ended is None or 2 * position < operation.ended < 2 * len(self.past)
        return bool(operation.begun == 2 * position and has_ended_in_time)

    def _recorded_is_unanswered(self: Any, position: int) -> bool:
        return position < len(self.past) and self.past[position].ended is None

    def _recorded_is_up_to_date(self: Any, client: Any) -> bool:
        if self._new_invocations(client) != 0 or self._new_responses(client) != 0:
            return False
        if not client._recorded_is_pending:
            return True
        latest = max((old.begun for old in self.past if old.client == client.id), default=-1)
        return any(old.begun == latest and not self._recorded_is_over(old) for old in self.past)
