"""Dives from the states of a search, which are converted part by part and never decoded as a whole."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import NamedTuple

from ....core import SelfCheckFailed
from ....core.stored_state import StateReader, StoredState
from ....runtime.meter import charge
from ....semantics import State, System
from ....semantics.recovery.predicates import Down
from ....semantics.recovery.system import Point
from . import cells
from .encoding import TOO_MANY_MESSAGES, NotEncodable
from .kernels import dives
from .machine import SECONDS_PER_REQUEST, Machine

SECONDS_PER_START = 10e-6
"""The nominal price of converting a state whose parts are known."""


class Dived(NamedTuple):
    """Whether the dives from a start state all reached the goal.

    `choices` identifies the sets of processes that may stay down, by the precondition. It is 0 if there is none.
    """

    recovers: bool
    choices: int


class StartStates:
    """The conversion of the states of one `reader`, which are those of `system`, for one machine."""

    def __init__(
        self, machine: Machine, reader: StateReader, system: System, list_choices: Callable[[State], Iterable[Down]]
    ) -> None:
        self.machine, self.reader = machine, reader
        self._system, self._list_choices = system, list_choices
        self._reads_network = machine.system.keeps_messages or machine.system.goal.forwarded is not None
        self._records: list[dict[Hashable, int]] = [{} for _ in machine.encoding.layouts]
        self._absent: dict[Hashable, tuple[int, int]] = {}
        self._packets: dict[Hashable, int] = {}

    def check(self, state: StoredState) -> Dived | None:
        """Dive from a state, or return None if only the reference engine can. Raises: `SelfCheckFailed`."""
        machine, parts = self.machine, self.reader.parts(state.stored)
        charge(SECONDS_PER_START)
        try:
            records = self._convert_parts(state, parts)
            packets = self._convert_packets(state) if self._reads_network else []
        except NotEncodable as obstacle:
            machine.on_fallback(str(obstacle))
            return None
        faulty, choices = self._absent[parts[-1]]
        machine.workspace.write(machine.workspace.c[cells.START], [faulty, choices, len(packets), *records, *packets])
        if machine.begin():
            return self._check_with_replay(state.decode())
        return self._dive()

    def _dive(self) -> Dived | None:
        recovers = self.machine.call(dives.check_start)
        if recovers is None:
            return None
        return Dived(bool(recovers), self.machine.workspace.c[cells.APPLICABLE])

    def _convert_parts(self, state: StoredState, parts: Sequence[Hashable]) -> list[int]:
        try:
            return [known[part] for known, part in zip(self._records, parts, strict=True)]
        except KeyError:
            decoded, encoding = state.decode(), self.machine.encoding
        charge(3 * SECONDS_PER_REQUEST)
        for owner, fields in enumerate((*decoded.processes, decoded.shared)):
            if parts[owner] not in self._records[owner]:
                self._records[owner][parts[owner]] = encoding.lift(owner, fields)
        if parts[-1] not in self._absent:
            choices = encoding.list_of(map(encoding.mask, self._list_choices(decoded)))
            self._absent[parts[-1]] = encoding.mask(self._system.faulty(decoded)), choices
        return self._convert_parts(state, parts)

    def _convert_packets(self, state: StoredState) -> list[int]:
        packets, encoding = self.reader.packets(state.stored), self.machine.encoding
        if len(packets) > cells.MAX_POINT:
            raise NotEncodable(TOO_MANY_MESSAGES)
        for packet in packets:
            if packet not in self._packets:
                charge(SECONDS_PER_REQUEST)
                self._packets[packet] = encoding.list_of(map(encoding.message, self.reader.messages(packet)))
        return [self._packets[packet] for packet in packets]

    def _check_with_replay(self, state: State) -> Dived | None:
        """Dive, and require that the dives start where the reference engine does."""
        machine, native = self.machine, list[Point]()
        machine.on_replay = native.append
        try:
            dived = self._dive()
        finally:
            machine.on_replay = lambda start: None
        if dived is not None and dived.recovers:
            reference = machine.system.starts(state, self._list_choices(state))
            if native != list(reference.values()):
                raise SelfCheckFailed(f"the machine code and the reference engine start to recover apart from {state}")
        return dived
