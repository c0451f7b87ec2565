"""The symbolic state: shared fields, process fields, the network and faults."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from .....models.language import Ref
from ....ir import types as t
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.values import Value

Fields = dict[str, Value]


@dataclass(frozen=True)
class SymbolicCrashes:
    """The remaining crash budget (None if unbounded) and the processes that are down."""

    left: Value
    down: v.SymBitSet


@dataclass(frozen=True)
class SymbolicPartitions:
    """The remaining partition budget (None if unbounded) and one side of the current partition (empty if none)."""

    left: Value
    side: v.Cases


@dataclass(frozen=True)
class SymbolicByzantine:
    """The faulty processes, which no step changes."""

    faulty: v.SymBitSet


FaultState = SymbolicCrashes | SymbolicPartitions | SymbolicByzantine


@dataclass(frozen=True)
class SymbolicState:
    """A symbolic state. It is immutable except for the fields copied by `copy_for_write`.

    The modules `networks` and `groups` define the representations of those components.
    """

    context: EncodingContext
    shared: Fields
    processes: Mapping[Ref[Any], Fields]
    network: Any = None
    faults: tuple[FaultState, ...] = ()
    groups: Mapping[str, Any] = field(default_factory=dict)
    sent: Any = None
    """The history of messages, if the context keeps one."""

    def under_way(self, sent: t.SentT, skip: int = 0) -> v.Set:
        """Return the in-flight messages of a class, apart from the first `skip` of each queue."""
        messages: v.Set = self.network.under_way(sent, skip)
        return messages

    def copy_for_initial(self) -> tuple[SymbolicState, list[dict[str, Any]]]:
        """Return a copy in which every field can be assigned, and the dictionaries that hold those of processes."""
        processes, groups = {ref: dict(fields) for ref, fields in self.processes.items()}, dict(self.groups)
        return replace(self, shared=dict(self.shared), processes=processes, groups=groups), [
            *processes.values(),
            groups,
        ]

    def copy_for_write(self, owner: Ref[Any] | None) -> SymbolicState:
        """Return a copy in which the fields of `owner`, or the shared fields if it is None, can be assigned."""
        if owner is None:
            return replace(self, shared=dict(self.shared))
        return replace(self, processes={**self.processes, owner: dict(self.processes[owner])})
