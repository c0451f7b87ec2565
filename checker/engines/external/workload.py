"""The actions, operations and leaders of a description, by which straight walks steer and say what they ran."""

from __future__ import annotations

from collections import Counter
from types import SimpleNamespace
from typing import Any

from ...semantics.client_history import HistoryReader, has_client_history
from ...semantics.external import INVOKE
from .numbering import Lazy
from .tables import Configuration, Tables

Choices = dict[str, dict[int, list[int]]]
"""Events by kind and node."""


class Workload:
    """A reader of a client history, and of the field `leader`. A description may have neither.

    Attributes:
        requests: The events that begin an operation, by the class of its request.
        reads: Those classes whose operations leave the sequential object as it is.
        actions: The events of all other actions, by title.
        limit: The number of operations that fit in the history.
        has_leaders: Whether any walk has seen a leader.
    """

    def __init__(self, tables: Tables) -> None:
        self._tables = tables
        protocol: Any = tables.system.protocol
        self.has_history = has_client_history(type(protocol))
        self.limit: int = protocol.operations if self.has_history else 0
        self.has_leaders = False
        self.requests: Choices = {}
        self.actions: Choices = {}
        self.reads: list[str] = []
        self._terms = Lazy(self._term_as_leader)
        assert tables.system.nodes is not None
        for number, events in enumerate(tables.actions):
            declined = tables.system.nodes.declined(number)
            has_clients = hasattr(tables.system.shape.classes[tables.system.refs[number].cluster], "_reports_answers")
            for event in events:
                step = tables.events[event].step
                if step.name == INVOKE and has_clients:
                    self._add_request(step.arguments[0], number, event)
                elif step.name not in declined:
                    self.actions.setdefault(step.title, {}).setdefault(number, []).append(event)

    def _add_request(self, request: object, number: int, event: int) -> None:
        history = HistoryReader(self._tables.system.protocol)
        kind = type(request).__name__
        if kind not in self.requests and history.only_reads(SimpleNamespace(request=request)):
            self.reads.append(kind)
        self.requests.setdefault(kind, {}).setdefault(number, []).append(event)

    def _history(self, state: Configuration) -> HistoryReader:
        return HistoryReader(SimpleNamespace(**self._tables.observations.ghost_fields(state.observation)))

    def read_history(self, state: Configuration) -> tuple[Any, Any]:
        """Return the operations, and the positions of those that have failed."""
        history = self._history(state)
        return history.past, history.failures

    def list_pending(self, state: Configuration) -> list[int]:
        """Return the positions of the operations that have not ended in any way."""
        history = self._history(state)
        over = {*history.failures, *history.timeouts}
        return [at for at, operation in enumerate(history.past) if operation.ended is None and at not in over]

    def count_operations(self, state: Configuration) -> tuple[Counter[str], Counter[str]]:
        """Return the numbers of operations that have been invoked and answered, by the class of their request."""
        invoked, answered = Counter[str](), Counter[str]()
        for operation in self._history(state).past:
            kind = type(operation.request).__name__ if hasattr(operation, "request") else "operation"
            invoked[kind] += 1
            answered[kind] += operation.ended is not None
        return invoked, answered

    def list_leaders(self, state: Configuration) -> dict[int, object]:
        """Return the nodes that say that they lead, each with its term if it has one."""
        views = self._tables.observations.listed[state.observation][:-1]
        leaders = {number: term for number, view in enumerate(views) if (term := self._terms[view]) is not None}
        self.has_leaders |= bool(leaders)
        return leaders

    def _term_as_leader(self, view: int) -> object:
        named = self._tables.observations.view_fields(view)
        return named.get("term", 0) if named.get("leader") is True else None
