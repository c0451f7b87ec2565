"""The interface between a model's recovery steps and the kernels that search with them.

`recovery_step(m, me, method, given, sender)` runs one method, and returns a status of `local_move`. The fields are at
`RecoveryCode.after`: those of the process alone or, for an action of the protocol, the whole state. `given` has the
cells of the arguments or of the message. The offsets below are relative to `RecoveryCode.notes`.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

HEARD = 0
"""Input: the address of the heard set. That has its size, and then a key and a mask of senders for each item."""
CONTENTS = 1
"""Input: the address from which the contents in the keys count. A content has a header, and then a message's cells."""
IGNORED = 2
"""Input: `RELAYS` if the messages that carry a request are not heard, or else 0."""
ASKED = 3
"""Output: whether the step called `heard`."""
IS_NOVEL = 4
"""Output: whether it is the first step to complete after one of its branches."""
DISCONNECTED = 5
"""Output: a mask of peers."""
SENT = 6
"""Output: a count, and then the receiver, class and cells of each message, `RecoveryCode.stride` cells apart."""

# A key of a heard set. The listener is the number of a process plus one, or 0 for a signed message.
RELAYS = 1
LISTENER_AT, LISTENER = 1, 127
KIND_AT, KIND = 8, 0xFFFF
CONTENT_AT = 24


@dataclass(frozen=True)
class RecoveryCode:
    """The generated steps of a model during recovery.

    `methods` has their cluster, which is empty for the protocol, and the name of the action or else the number of the
    handled class of message. The status of a pruned step indexes `bounds`.

    `drawn` has the most choices of each method that draws its arguments. It is given the index of one in their place.
    """

    text: str
    tables: Mapping[str, tuple[int, ...]]
    methods: tuple[tuple[str, str | int], ...]
    drawn: Mapping[int, int]
    bounds: tuple[str, ...]
    after: int
    notes: int
    stride: int
    scratch: int
