"""The messages that `heard` can see during recovery.

More messages never disable a step, so each one is heard as soon as it is sent. Forged messages are never heard.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from typing import Any, NamedTuple

from ....models.language import Ref
from ....models.language.records import is_signed
from ..inbox import Inbox
from ..state import Envelope
from .interned import Interned


class Pending(NamedTuple):
    """A message. It `carries_request` if it was sent for a request that has not changed any field yet."""

    envelope: Envelope
    carries_request: bool = False


class Hearing(NamedTuple):
    """The inbox of one process. `plain` lacks the messages that carry a request, and is None if there are none."""

    inbox: Inbox | None
    plain: Inbox | None = None


DEAF = Hearing(None)
"""The hearing of every process in a model that does not call `heard`."""


class HeardSets:
    """Sets of messages as bit masks. The copies of a signed message share a bit, since everyone hears it."""

    def __init__(self, refs: tuple[Ref[Any], ...]) -> None:
        self._bits = Interned[Pending]()
        self._audible = dict.fromkeys(refs, 0)
        self._hearing = cache(self._make_hearing)
        self.hearings = cache(self._find_hearings)

    def mask(self, messages: Iterable[Pending]) -> int:
        """Return the set of these messages."""
        mask = 0
        for pending in messages:
            source, target, message = pending.envelope
            is_public = is_signed(type(message))
            bit = (
                1 << self._bits[pending._replace(envelope=Envelope(source, source, message)) if is_public else pending]
            )
            listeners = self._audible if is_public else (target,)
            for ref in listeners:
                self._audible[ref] |= bit
            mask |= bit
        return mask

    def messages(self, mask: int) -> list[Pending]:
        """Return the messages of a set."""
        return [pending for bit, pending in enumerate(self._bits.value[: mask.bit_length()]) if mask >> bit & 1]

    def _find_hearings(self, mask: int) -> tuple[Hearing, ...]:
        """Return the hearing of each process. Equal ones are identical, so they can be cache keys."""
        return tuple([self._hearing(mask & audible) for audible in self._audible.values()])

    def _make_hearing(self, mask: int) -> Hearing:
        messages = self.messages(mask)
        plain = [pending.envelope for pending in messages if not pending.carries_request]
        return Hearing(
            Inbox(pending.envelope for pending in messages), Inbox(plain) if len(plain) < len(messages) else None
        )
