"""The operations and leaders in the observations, by which straight walks steer and say what they ran."""

from __future__ import annotations

from collections import Counter
from types import SimpleNamespace
from typing import Any

from .numbering import Lazy
from .tables import Configuration, Tables


class Workload:
    """A reader of a client history, and of the field `leader`. A description may have neither.

    `limit` is the number of operations that fit in the history, and `has_leaders` whether any walk has seen a leader.
    """

    def __init__(self, tables: Tables) -> None:
        self._tables = tables
        shape = tables.system.shape
        self._ghost_names = [field.name for field in shape.fields]
        self.has_history = hasattr(type(shape.protocol), "_recorded_clients")
        self.limit: int = shape.protocol.parameters["operations"] if self.has_history else 0
        self.has_leaders = False
        self._terms = Lazy(self._term_as_leader)

    def _ghosts(self, state: Configuration) -> dict[str, Any]:
        observations = self._tables.observations
        fields = observations.projections.ghosts.listed[observations.listed[state.observation][-1]]
        thawed = self._tables.system.shape.converters[""].thaw(fields)
        return dict(zip(self._ghost_names, thawed, strict=True))

    def only_reads(self, event: int) -> bool:
        """Return whether the request of an event leaves the sequential object as it is."""
        protocol: Any = self._tables.system.protocol
        request = self._tables.events[event].step.arguments[0]
        return bool(protocol._recorded_only_reads(SimpleNamespace(request=request, writes=True)))

    def list_pending(self, state: Configuration) -> list[int]:
        """Return the positions of the operations that have not ended in any way."""
        if not self.has_history:
            return []
        ghosts = self._ghosts(state)
        over = {*ghosts["_recorded_failures"], *ghosts["_recorded_timeouts"]}
        return [at for at, operation in enumerate(ghosts["past"]) if operation.ended is None and at not in over]

    def count_operations(self, state: Configuration) -> tuple[Counter[str], Counter[str]]:
        """Return the numbers of operations that have been invoked and answered, by the class of their request."""
        invoked, answered = Counter[str](), Counter[str]()
        for operation in self._ghosts(state)["past"] if self.has_history else ():
            kind = type(operation.request).__name__ if hasattr(operation, "request") else "operation"
            invoked[kind] += 1
            answered[kind] += operation.ended is not None
        return invoked, answered

    def list_leaders(self, state: Configuration) -> list[tuple[int, object]]:
        """Return each node that says that it leads, with its term if it has one."""
        views = self._tables.observations.listed[state.observation][:-1]
        leaders = [(number, term) for number, view in enumerate(views) if (term := self._terms[view]) is not None]
        self.has_leaders |= bool(leaders)
        return leaders

    def _term_as_leader(self, view: int) -> object:
        observations = self._tables.observations
        number, fields, _, _ = observations.views.listed[view]
        named = dict(zip(observations.projections.names[number], fields, strict=True))
        return named.get("term", 0) if named.get("leader") is True else None
