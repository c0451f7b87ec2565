"""A few warm-up walks, which find the `Room` with which all runs of a check start.

A step may put a value above its bound into a set before it is pruned. Each run would find that out for itself, and
compile the model up to three times for it.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from ....models.language import ModelError
from ...core.run_kinds import WalkEngine
from ...core.runs import Outcome, Walks
from ...runtime.pool import run_forked
from ...runtime.shared_store import SharedStore
from ...runtime.supervisor import WorkerLost

WARM_UP_WALKS = 256
WARM_UP_SECONDS = 0.1

_KEY = "room"


class WarmUp:
    """The beginning of the first `planned` walks. Create it before forking the workers that ask for the room."""

    def __init__(self, planned: Sequence[Walks]) -> None:
        self._planned = planned
        self._store = SharedStore()

    def find_room(self, perform: Callable[[Walks], Outcome]) -> Mapping[str, int]:
        """Return the room that the walks need. Coverage would depend on timing if any other run had a say in it."""
        # The wait needs no deadline of its own, since the worker that walks has the same.
        with self._store.exclusive(_KEY, lambda: None):
            stored = self._store.get(_KEY)
            if stored is None:
                stored = json.dumps(self._walk(perform)).encode()
                self._store.put(_KEY, stored)
        return dict(json.loads(stored))

    def _walk(self, perform: Callable[[Walks], Outcome]) -> Mapping[str, int]:
        if not self._planned:
            return {}
        walks = replace(self._planned[0], count=WARM_UP_WALKS, allowance=WARM_UP_SECONDS, engine=WalkEngine.NATIVE)
        # In a process of their own, the walks cannot take a search with them. The planned ones report any failure.
        with suppress(ModelError, MemoryError, WorkerLost):
            [room] = run_forked(lambda: [perform(walks).cost.room])
            return room
        return {}
