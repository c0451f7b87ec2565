"""The two modules of machine code that a table search runs: the kernels, and the model's own code."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import Protocol

from ...contract import TableCode
from ...dialect import collect_globals, source_of
from ...dialect.intrinsics import KERNELS
from ...layout.state import StateLayout
from . import cells

_ENTRY_POINTS = {
    **{"start_locally": 4, "explore_locally": 4, "run_locally": 5, "analyse_graphs": 3},
    **{"enter": 2, "next_rank": 1, "queued": 2, "sweep": 3, "visit_items": 4, "retire": 4},
}
"""The number of arguments of each kernel that Python calls."""

_NOT_INLINED = (
    *(
        "allocate_chunk",
        "intern",
        "add_value",
        "halt",
        "ask",
        "acquire",
        "run_locally",
        "took_new_branch",
        "route_letters",
    ),
    *("build_row", "fill_entry", "describe_shared", "compute_image", "build_frame", "list_sorting", "is_fresh"),
    *("intern_shared", "intern_letter", "grow_bucket", "remember_tried", "saturate", "flush", "take_shared_move"),
    *("load_state", "judge", "conclude", "send_stacked", "refill", "evaluate", "expand", "merge"),
)
KERNEL_EXPORTS = frozenset((*_ENTRY_POINTS, *_NOT_INLINED))
"""An exported kernel is never inlined. Copies of the slow paths would multiply the time to compile."""

MODEL_EXPORTS = {
    "local_move": cells.LOCAL_MOVE,
    "shared_move": cells.SHARED_MOVE,
    "after_step": cells.AFTER_STEP,
    "in_state": cells.IN_STATE,
    "rename_local": cells.RENAME_LOCAL,
    "rename_shared": cells.RENAME_SHARED,
    "rename_code": cells.RENAME_CODE,
    "sort_shared": cells.SORT_SHARED,
}
"""The header cell that holds the address of each of the model's functions."""


@cache
def kernel_source() -> tuple[str, Mapping[str, int]]:
    """Return the text and the constants of the kernels."""
    from .kernels import analysis, antichains, closure, expansion, images, interning, messages, rows, traversal

    kernels = [
        each
        for module in (interning, images, closure, analysis, rows, antichains, messages, expansion, traversal)
        for each in vars(module).values()
        if inspect.isfunction(each) and each in KERNELS and each.__module__ == module.__name__
    ]
    return source_of(*kernels), collect_globals(*kernels).constants


class Module(Protocol):
    """Loaded code, such as `MachineCode`."""

    def address(self, name: str) -> int: ...
    def function(self, name: str, n_args: int) -> Callable[..., int]: ...


@dataclass
class Linked:
    """A model's generated `code` with its `layout`, and both modules.

    Either module may be replaced by a better build at any time, because all state is in the arena.
    """

    code: TableCode
    layout: StateLayout
    kernels: Mapping[str, Callable[..., int]] = field(default_factory=dict)
    addresses: Mapping[int, int] = field(default_factory=dict)
    _in_use: list[Module] = field(default_factory=list)

    def use_kernels(self, module: Module) -> None:
        """Switch to a build of the kernels."""
        self.kernels = {name: module.function(name, count) for name, count in _ENTRY_POINTS.items()}

    def use_model(self, module: Module) -> None:
        """Switch to a build of the model's code."""
        self._in_use.append(module)  # An address does not keep its code alive.
        self.addresses = {cell: module.address(name) for name, cell in MODEL_EXPORTS.items()}
