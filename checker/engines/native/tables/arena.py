"""Python's side of the memory that the kernels work in."""

from __future__ import annotations

import ctypes
import threading
from array import array
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import accumulate

from ....codegen.interfaces.packed_steps import MAX_SENT
from ..base.memory import Region
from . import cells
from .linking import Linked
from .shape import Shape

Cells = memoryview
Handler = Callable[[Region, int, int, int], int | None]
"""A response to an event: it receives the worker and the event's three arguments."""

_CALLBACK = ctypes.CFUNCTYPE(*[ctypes.c_int64] * 6)
_FIRST_TABLE_BITS = 10


def payload(memory: Cells, value: int) -> list[int]:
    """Return the cells of an interned value."""
    first = value + cells.PAYLOAD
    return memory[first : first + (memory[value + cells.TAG] >> cells.SIZE_AT)].tolist()


def code_words(memory: Cells, code: int) -> tuple[int, ...]:
    """Return the model's form of an envelope code in the tables."""
    if memory[cells.CODE_WORDS] == 1:
        return (code,)
    head, address = divmod(code, 1 << cells.ADDRESS_BITS)
    return (head, *payload(memory, address))


def linked_list(memory: Cells, first: int, link: int) -> Iterator[int]:
    """Yield the addresses of a list whose items have their successor at the offset `link`."""
    while first:
        yield first
        first = memory[first + link]


def process_row(memory: Cells, process: int) -> int:
    """Return the address of a process's row."""
    return memory[cells.PROCESS_TABLE] + process * cells.PROCESS_CELLS


class Arena:
    """A region with a header, of which `capacity` cells may be allocated. It starts empty or as a copy of `content`."""

    def __init__(self, region: Region, capacity: int, content: Cells | None = None) -> None:
        self.address = region.address
        self.cells = region.cells
        if content is None:
            self.cells[cells.USED] = cells.HEADER
            self.cells[cells.INTERN_TABLE] = (
                self.allocate(1 << _FIRST_TABLE_BITS) << cells.SIZE_BITS | _FIRST_TABLE_BITS
            )
        else:
            self.cells[: len(content)] = content
        self.cells[cells.CAPACITY] = capacity

    def allocate(self, size: int) -> int:
        """Return the address of zeroed cells, at the start of a cache line. No kernel may be running."""
        address = -(-self.cells[cells.USED] // 8) * 8
        self.cells[cells.USED] = address + size
        return address

    def add(self, values: Iterable[int]) -> int:
        """Store an array and return its address."""
        content = array("q", values)
        address = self.allocate(len(content))
        self.cells[address : address + len(content)] = content
        return address

    def set(self, values: Mapping[int, int], base: int = 0) -> None:
        """Write some cells of the header, or of the row at `base`."""
        for offset, value in values.items():
            self.cells[base + offset] = value

    def lay_out_workers(self, linked: Linked, shape: Shape) -> int:
        """Put a shape and the offsets of a worker's arrays in the header, and return the size of a worker's region."""
        header = self.cells
        self.set({getattr(cells, name): value for name, value in shape.header.items()})
        rows = [process_row(header, process) for process in range(shape.processes)]
        own, columns = (max(header[row + cell] for row in rows) for cell in (cells.OWN_MOVES, cells.COLUMNS))
        scratch, words = linked.code.addresses["network"] + 1, header[cells.CODE_WORDS]
        echoes_and_implied = header[cells.HEARS] * shape.processes * (MAX_SENT + columns)
        sizes = {
            cells.STACK_AT: 2 + max(header[cells.GROUP], 2 * shape.processes * (own + columns)),
            cells.RENAMED_AT: 1 + 2 * linked.layout.cells,
            cells.SENDING_AT: cells.LETTERS + MAX_SENT + echoes_and_implied,
            cells.OWN_AT: 2 * own + 2,
            cells.LISTED_AT: 1 + max(3 * columns, cells.MAX_COLUMNS // 64),
            cells.ESSENTIAL_AT: header[cells.SET_WORDS] + header[cells.SEEN_WORDS],
            cells.COVERED_AT: linked.layout.cells + 1 + MAX_SENT,
            cells.GATHERED_AT: cells.GATHERED_CELLS * (1 + own + cells.MAX_TODO * columns),
            cells.CODE_AT: words,
            cells.SCRATCH_AT: scratch + header[cells.OBSERVED_COUNT] * words,
            cells.LOCAL_SCRATCH_AT: scratch + MAX_SENT * words,
        }
        *offsets, size = accumulate(sizes.values(), initial=header[cells.STACK_AT])
        self.set(dict(zip(sizes, offsets, strict=True)))
        return size


class Caller:
    """Calls the kernels, and passes their events to `handlers`, one at a time.

    The first exception of a handler stops all threads, and is raised by `call`.
    """

    def __init__(self, linked: Linked, arena: Arena, workers: list[Region], handlers: Mapping[int, Handler]) -> None:
        self._linked = linked
        self._arena = arena
        self._workers = workers
        self._handlers = handlers
        self._lock = threading.RLock()
        self._failure: BaseException | None = None
        self._callback = _CALLBACK(self._handle)
        arena.cells[cells.ASK] = ctypes.cast(self._callback, ctypes.c_void_p).value or 0
        arena.cells[cells.YIELD] = ctypes.cast(ctypes.CDLL(None).sched_yield, ctypes.c_void_p).value or 0
        for number, worker in enumerate(workers):
            worker.cells[cells.NUMBER] = number

    def _handle(self, worker: int, event: int, x: int, y: int, z: int) -> int:
        with self._lock:
            try:
                if not self._arena.cells[cells.STOP]:
                    return self._handlers[event](self._workers[worker], x, y, z) or 0
            except BaseException as failure:
                self.stop(failure)
        return 1  # For a move that had to be decided, this means "disabled".

    def stop(self, why: BaseException) -> None:
        """Make the kernels return, from any thread."""
        self._failure = self._failure or why
        self._arena.cells[cells.STOP] = cells.CANCELLED

    def call(self, kernel: str, *arguments: int) -> int:
        """Call a kernel with the arena and further arguments. Raises: the argument of `stop`."""
        self._arena.set(self._linked.addresses)
        result = self._linked.kernels[kernel](self._arena.address, *arguments)
        self.resume()
        return result

    def resume(self) -> None:
        """Raise the argument of `stop`, if it has been called."""
        if self._failure is not None:
            raise self._failure
