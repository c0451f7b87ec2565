"""The shared tables of one search, and the model as the search sees it through them."""

from __future__ import annotations

import threading
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import NoReturn

from .....models.language import Bag, Fifo
from ....codegen.dialect import MachineCode
from ....codegen.interfaces.interned_steps import DEFERRED, EXPORTS
from ....codegen.interfaces.packed_steps import CUT, NUMBER_AT, PortableCode
from ....core import SelfCheckFailed
from ....semantics import State
from ..base.linker import load_program
from ..base.memory import Region, RegionAllocator
from ..base.model import NativeModel
from ..packed.linking import PACKED_KERNELS
from .cells import (
    ARENA_END,
    ARENA_USED,
    COPIES,
    DELIVERY_BUCKETS,
    DIFFERS,
    EFFECT_COUNT,
    EXHAUSTED,
    HEAD,
    HIGH,
    LOCAL_COUNT,
    OUT_OF_IDS,
    OVERFULL,
    PLAIN_EFFECTS,
    REST_COUNT,
    ROOM,
    SENT,
    TABLES,
)
from .linking import Shape

_PURPOSE = "transitions"
_MAX_ARENA = 2**30
"""Cells of the arena. An address must fit in half a word."""
_UNLIMITED = 2**30


class TablesFull(Exception):
    """There are too many records for the ids or the arena (`lacks_ids`), or too many messages in a state."""

    def __init__(self, lacks_ids: bool) -> None:
        super().__init__(lacks_ids)
        self.lacks_ids = lacks_ids


@dataclass(frozen=True)
class InternedCode(PortableCode):
    """The kernels for interned states. Implements `ModelCode`."""

    tables_of_search: Tables

    def encode(self, state: State) -> list[int]:
        """Intern a state. Raises: `TablesFull`; `SlotOverflow` if it has no packed form."""
        return self.tables_of_search.deflate(self.tables_of_search.packed.code.encode(state))

    def decode(self, words: list[int]) -> State:
        """Rebuild a state from its ids."""
        return self.tables_of_search.packed.code.decode(self.tables_of_search.inflate(words))

    def make_reader(self) -> NoReturn:
        """Refuse: a search with targets stays on packed states."""
        raise NotImplementedError

    def mask_fields(self, fields: object) -> NoReturn:
        """Refuse: a search with target fields stays on packed states."""
        raise NotImplementedError


class Tables:
    """The region that `cells` describes. `model` is `packed` with the kernels for interned states."""

    def __init__(self, packed: NativeModel, shape: Shape, machine: MachineCode, memory: RegionAllocator) -> None:
        self.packed = packed
        self._memory = memory
        self._lock = threading.Lock()
        self._linked: list[MachineCode] = []
        constants = shape.code.constants
        spare_end = shape.arena + constants["DELIVERIES"] + DELIVERY_BUCKETS + constants["PACKED_CELLS"]
        self._region = region = memory.reserve(_PURPOSE, spare_end, sparse=_MAX_ARENA)
        self._accounted = region.cells[ARENA_USED] = spare_end
        # Conversions use no scratch memory from that of the audit onwards.
        self._scratch = memory.take(constants["AUDIT_SCRATCH"], "desks")
        self._state = memory.take(shape.code.words, "desks")
        self._packed_state = memory.take(packed.code.words, "desks")
        self._scratch.cells[TABLES] = region.address
        self._inflate, self._deflate = machine.function("inflate", 3), machine.function("deflate", 3)
        self._prepare(shape)
        self.link()
        code = InternedCode(**vars(shape.code), tables_of_search=self)
        self.model = replace(packed, code=code, program=load_program(machine, code, PACKED_KERNELS))

    @property
    def address(self) -> int:
        """The value for the cell `cells.TABLES` of any scratch memory."""
        return self._region.address

    def _prepare(self, shape: Shape) -> None:
        cells, constants, isolation = self._region.cells, shape.code.constants, shape.isolation
        cells[ARENA_END] = self._region.size
        cells[constants["LOCALS"]] = cells[constants["VIEWS"]] = cells[constants["RESTS"]] = shape.arena
        titles = [max(0, isolation.loss), *(event.title for event in isolation.events[1:])]
        for number, title in enumerate(titles):
            head = title << NUMBER_AT | len(isolation.processes) << HIGH
            cells[PLAIN_EFFECTS + number * SENT + HEAD] = head
        # The code may be for higher bounds than those of this search.
        network, count = type(self.packed.system.protocol).network, self.packed.system.shape.resolver.count
        assert isinstance(network, Bag | Fifo)
        cells[ROOM], cells[OVERFULL] = len(isolation.queues[0].slots), DEFERRED
        if network.capacity is not None:
            cells[ROOM], name = count(network.capacity)
            cells[OVERFULL] = CUT | shape.code.bounds.index(name or "capacity") << NUMBER_AT
        copies = network.copies if isinstance(network, Bag) else None
        cells[COPIES] = _UNLIMITED if copies is None else count(copies, 1)[0]

    def use(self, machine: MachineCode) -> None:
        """Switch to another build of the kernels."""
        self.model.program.swap_code(load_program(machine, self.model.code, PACKED_KERNELS))

    def link(self) -> None:
        """Point the kernels to the model's current machine code, which may have been optimised since the last call."""
        machine = self.packed.program.machine
        assert machine is not None
        if not self._linked or machine is not self._linked[-1]:
            self._linked.append(machine)  # other threads may still be running the old code
            self._region.write(0, [machine.address(name) for name in EXPORTS])

    def check(self) -> None:
        """Account for new entries. Raises: `TablesFull`, `SelfCheckFailed`, `MemoryLimitExceeded`."""
        cells = self._region.cells
        if cells[ARENA_USED] > self._accounted:
            with self._lock:
                used = cells[ARENA_USED]
                self._memory.use(used - self._accounted, _PURPOSE)
                self._accounted = used
        if cells[EXHAUSTED]:
            raise TablesFull(cells[EXHAUSTED] & OUT_OF_IDS != 0)
        if cells[DIFFERS]:
            raise SelfCheckFailed("the tables of local transitions and the model's machine code disagree on a step")

    @property
    def entries(self) -> int:
        """The number of local transitions, local states and rests."""
        return sum(self._region.cells[n] for n in (EFFECT_COUNT, LOCAL_COUNT, REST_COUNT))

    def deflate(self, packed: list[int]) -> list[int]:
        """Convert a packed state to ids. Raises: as `check`."""
        words = self._convert(self._deflate, self._packed_state, packed, self._state)
        self.check()
        return words

    def inflate(self, words: list[int]) -> list[int]:
        """Convert ids to a packed state."""
        return self._convert(self._inflate, self._state, words, self._packed_state)

    def _convert(self, kernel: Callable[..., int], source: Region, words: list[int], target: Region) -> list[int]:
        with self._lock:
            source.write(0, words)
            kernel(self._state.address, self._scratch.address, self._packed_state.address)
            return target.read(0, target.size)
