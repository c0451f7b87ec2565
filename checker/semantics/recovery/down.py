"""The fields of a process that stays down during recovery.

It has crashed, so its volatile fields are lost, and an action of the protocol reads the others as they were. A goal
sees it in its initial state: `any(server.leads for server in self.servers)` does not count a leader that is down. A
field that `@initial` assigns has no single initial value, so the goal sees that one as it was.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ....models.language import Ref
from ..state import Locals, State
from ..system import System

Flags = tuple[bool, ...]
"""A flag for each field of a process."""


class DownFields:
    """The fields that a process of `system` keeps while it is down. The start states are those of `origin`.

    Any field that nothing can read gets its default, which merges many start states.
    """

    def __init__(self, system: System, origin: System, *, has_protocol_steps: bool) -> None:
        self._system = system
        self._shown = _find_assigned(origin)
        self.kept = dict(self._shown)
        if has_protocol_steps:
            for cluster, shape in system.shape.shapes.items():
                self.kept[cluster] = tuple(not is_lost for is_lost in shape.lost(loses_disk=False))
        self._hides_fields = self.kept != self._shown

    def take_down(self, number: int, fields: Locals) -> Locals:
        """Return the fields of a process after it has gone down."""
        return self._select(number, fields, self.kept)

    def show(self, state: State, down: Collection[Ref[Any]]) -> State:
        """Return a state of recovery as a goal sees it."""
        if not (down and self._hides_fields):
            return state
        processes = list(state.processes)
        for number in map(self._system.number, down):
            processes[number] = self._select(number, processes[number], self._shown)
        return state._replace(processes=tuple(processes))

    def _select(self, number: int, fields: Locals, flags: dict[str, Flags]) -> Locals:
        cluster = self._system.refs[number].cluster
        parts = zip(fields, self._system.shape.shapes[cluster].initial, flags[cluster], strict=True)
        return tuple(value if is_kept else default for value, default, is_kept in parts)


def _find_assigned(system: System) -> dict[str, Flags]:
    """Flag the fields that survive a crash, and in which some process of the cluster can start with another value."""
    starts: dict[str, list[Locals]] = {cluster: [] for cluster in system.shape.shapes}
    for ref, choices in zip(system.refs, system.initial_fields, strict=True):
        starts[ref.cluster] += choices
    assigned = {}
    for cluster, shape in system.shape.shapes.items():
        flags = []
        for position, is_lost in enumerate(shape.lost(loses_disk=False)):
            flags.append(not is_lost and any(fields[position] != shape.initial[position] for fields in starts[cluster]))
        assigned[cluster] = tuple(flags)
    return assigned
