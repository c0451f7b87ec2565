"""The state of a node that one of its processes leaves to the next."""

from __future__ import annotations

import pickle
from dataclasses import dataclass, field

from .wire import Json, Wire


@dataclass
class Remains:
    """All that outlives a crash, apart from files.

    Attributes:
        elapsed: The seconds since the cluster started, on which all nodes agree to a millisecond.
        blocked: The seconds that were left of a `time.sleep`. Its effects have happened, so the crash counts as later.
        last_wall: The last reading of the wall clock.
        answers: The operations that have ended.
        disk: `Node.disk` as a pickle, which only the node itself can load.
        synced: What a loss of power would leave of the files that have later writes.
        fields: The last that were reported.
    """

    wire: Wire
    restarts: int = 0
    elapsed: float = 0.0
    blocked: float = 0.0
    last_wall: float = 0.0
    answers: list[Json] = field(default_factory=list)
    disk: bytes = pickle.dumps({})
    synced: dict[str, bytes] = field(default_factory=dict)
    fields: Json = field(default_factory=dict)
