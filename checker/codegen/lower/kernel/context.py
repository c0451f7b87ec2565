"""State shared by all kernels of a model: layout, scratch addresses, constant tables and bound names."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from typing import Any

from .....models.language import Ref
from .....models.language.arithmetic import names_in
from .... import ir
from ....ir.cuts import with_cut_steps
from ....semantics import System
from ...dialect.module import BOUNDS
from ...interfaces.packed_steps import MAX_SENT
from ...layout.ceiling import CeilingSystem
from ...layout.domains import RepCache
from ...layout.faults import ByzantineLayout
from ...layout.state import StateLayout
from ..effects import is_eager
from ..errors import NotNative
from ..status import CUT
from .cells import Cell, add, bit_or_all, compare, eq, load, logical_and, logical_or, multiply
from .probes import Probes
from .sites import FallbackSite


class Context:
    """Lowering context for one program and state layout.

    Scratch memory `m` holds the current state's cells, the successor's cells, then the outbox: a count followed by each
    message's receiver, class and cells. `compact` selects small code, which compiles sooner, over fast code.

    If `system` is a `CeilingSystem`, the parameters in `spans` are run-time values. Read bounds through `limit`.
    `program` includes the functions of the `cuts`, the steps that a crash interrupts.

    A search that keeps messages or faults outside the state can set `hearing`, which then builds the mask of the
    processes that answer `heard`, and `faulty_cell`, which replaces the mask of the processes whose lies are heard.
    Code for walks may have a `payload_filter` and a `held_state` at those addresses.
    """

    def __init__(
        self,
        program: ir.Program,
        system: System,
        layout: StateLayout,
        *,
        compact: bool = False,
        prunes_overflow: bool = False,
    ) -> None:
        self.compact = compact
        self.packs_parts = False
        """Whether all steps share an epilogue, which compiles much sooner than one for each write set."""
        self.packs_by_table = False
        """Whether the state has too many slots for a line of code each, and gets the kernels of `table_packing`."""
        self.prunes_overflow = prunes_overflow
        self.program, self.cuts = with_cut_steps(program) if system.shape.syncs else (program, ())
        self.system = system
        self.layout = layout
        self.reps: RepCache = layout.reps
        self.parameters = system.protocol.parameters
        self.spans = system.spans if isinstance(system, CeilingSystem) else {}
        self._rules = system.rules if isinstance(system, CeilingSystem) else ()
        self.hearing: Callable[[Any, Any], Cell] | None = None
        self.faulty_cell: Cell | None = None
        self.payload_filter = 0
        self.held_state = 0
        self.sites: dict[FallbackSite, int] = {}
        self.bounds: list[str] = []
        self.tables: dict[str, tuple[int, ...]] = {}
        self._named: dict[tuple[int, ...], str] = {}
        self._eager: dict[int, bool] = {}
        self._helpers: dict[object, str] = {}
        self.helper_lines: list[str] = []

    @property
    def after(self) -> int:
        """Address of the successor state."""
        return self.layout.cells

    @property
    def outbox(self) -> int:
        """Address of the outbox."""
        return 2 * self.layout.cells

    @cached_property
    def envelope_cells(self) -> int:
        """Size of an outbox entry: receiver, class and fields."""
        messages = self.layout.envelopes.messages
        return 2 + max((self.message_rep(payload.cls).cells for payload in messages), default=0)

    @property
    def memo(self) -> int:
        """Address of two records of properties known to hold, each a mask and a packed state of up to `cells` words."""
        return self.outbox + 1 + MAX_SENT * self.envelope_cells + self.layout.cells

    @property
    def site(self) -> int:
        """Address of the number that the last fallback has in `sites`."""
        return self.memo + 2 * (2 + self.layout.cells)

    @property
    def sync_points(self) -> int:
        """Address of the number of sync points that the last step reached. Only a model with `cuts` has this cell."""
        return self.site + 1

    @property
    def memory(self) -> int:
        """Size of scratch memory in cells, excluding the probes."""
        return self.site + 1 + bool(self.cuts)

    @cached_property
    def probes(self) -> Probes:
        return Probes(self.memory)

    def reserve(self, cells: int) -> int:
        """Make room in scratch memory, and return its address. The probes move behind it, so lower no step before."""
        address = self.probes.fresh
        self.probes = Probes(address + cells)
        return address

    def message_rep(self, cls: type) -> Any:
        """Return the representation of a message in the outbox."""
        return self.reps.pad(self.layout.envelopes.messages[self.message_number(cls)].rep)

    def message_number(self, cls: type) -> int:
        """Return the number of a message class in envelope order."""
        return [payload.cls for payload in self.layout.envelopes.messages].index(cls)

    def faulty(self, state: Cell = 0) -> Cell:
        """Build the mask of the Byzantine processes in the state at an address."""
        faults = (fault for fault in self.layout.faults if isinstance(fault, ByzantineLayout) and fault.at_most)
        return bit_or_all(load("m", add(state, fault.faulty)) for fault in faults)

    def liars(self) -> Cell:
        """Build the mask of the processes whose forged messages the current step may hear."""
        return self.faulty() if self.faulty_cell is None else self.faulty_cell

    def cut(self, bound: str) -> int:
        """Register a bound and return the status of a step that it prunes."""
        if bound not in self.bounds:
            self.bounds.append(bound)
        return CUT + self.bounds.index(bound)

    def limit(self, rule: int | str | None, highest: int) -> Cell:
        """Build the value of a bound or parameter, given its declaration and its value in `system`."""
        if rule in self._rules:
            return load(BOUNDS, self._rules.index(rule))
        if self.spans and isinstance(rule, str) and self.spans.keys() & set(names_in(rule)):
            raise NotNative(f"the bound {rule} has no run-time value", self.program.place)
        return highest

    def table(self, values: Sequence[int]) -> str:
        """Intern a constant table and return its name."""
        result = tuple(values)
        if result not in self._named:
            name = self._named[result] = f"TABLE{len(self._named)}"
            self.tables[name] = result
        return self._named[result]

    def helper(self, stem: str, key: object, generate: Callable[[str], Iterable[str]]) -> str:
        """Return the name of a kernel that others share. The first call with a key adds it to `helper_lines`."""
        if (stem, key) not in self._helpers:
            name = self._helpers[stem, key] = f"{stem}_{len(self._helpers)}"
            lines = list(generate(name))
            self.helper_lines += [*lines, "", ""]
        return self._helpers[stem, key]

    def lookup(self, values: Sequence[int], index: Cell) -> Cell:
        """Build a table lookup, or arithmetic if the values are a linear function of the index."""
        if isinstance(index, int):
            return values[index] if 0 <= index < len(values) else 0
        steps = {b - a for a, b in itertools.pairwise(values)}
        if len(steps) <= 1:
            return add(multiply(index, steps.pop() if steps else 0), values[0] if values else 0)
        return load(self.table(values), index)

    def is_eager(self, stmt: ir.Stmt) -> bool:
        """Memoise `effects.is_eager`, since inlining lowers a statement many times."""
        if id(stmt) not in self._eager:
            self._eager[id(stmt)] = is_eager(self.program, stmt)
        return self._eager[id(stmt)]

    @cached_property
    def numbers(self) -> dict[str, tuple[int, ...]]:
        """Process numbers by cluster."""
        refs: tuple[Ref[Any], ...] = self.system.refs
        clusters = self.system.shape.classes
        return {c: tuple(i for i, ref in enumerate(refs) if ref.cluster == c) for c in clusters}

    def is_in(self, cluster: str, process: Cell) -> Cell:
        """Build a test that a process belongs to a cluster."""
        first, count = self.layout.clusters[cluster]
        numbers = self.numbers[cluster]
        if numbers and numbers[-1] - numbers[0] + 1 == count:
            return logical_and(compare(first, "<=", process), compare(process, "<=", first + count - 1))
        return logical_or(*(eq(process, number) for number in numbers))

    def class_of(self, cluster: str) -> type:
        """Return the process class of a cluster."""
        return self.system.shape.classes[cluster]
