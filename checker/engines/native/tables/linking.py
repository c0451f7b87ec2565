"""The two modules of machine code that a table search runs: the kernels, and the model's own code."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import NamedTuple, Protocol

from .....models.language import Byzantine
from ....codegen.dialect import collect_globals, source_of
from ....codegen.dialect.intrinsics import KERNELS
from ....codegen.interfaces.packed_steps import CellLayout, TableCode
from ....semantics import System
from ....semantics.traversal import BreadthFirst
from . import cells
from .shape import Shape

_ANALYSIS = {"start_locally": 4, "explore_locally": 4, "run_locally": 5, "analyse_graphs": 3}
_ANALYSIS |= {"add_letter": 3, "predict_queries": 3, "shorten_codes": 4}
_SEARCH = {"enter": 2, "next_rank": 1, "queued": 2, "sweep": 3, "visit_items": 4, "retire": 4}
"""The number of arguments of each kernel that Python calls."""

_NOT_INLINED = {
    *("allocate_chunk", "intern", "add_value", "halt", "ask", "acquire", "run_locally", "took_new_branch"),
    *("build_row", "fill_entry", "describe_shared", "compute_image", "build_frame", "list_sorting", "is_fresh"),
    *("intern_shared", "intern_letter", "grow_bucket", "remember_tried", "saturate", "flush", "take_shared_move"),
    *("load_state", "judge", "conclude", "send_stacked", "refill", "evaluate", "expand", "merge", "route_letters"),
    *("run_model", "run_cut", "run_to_query", "record_move", "effect_of", "grow_guard", "add_demand", "intern_query"),
    *("keep_essential", "passes_guard", "deliver", "sample", "projection_of", "is_predicted_move", "note_path"),
    "shorten_codes",
}
"""These are exported, which keeps them from being inlined. Copies of them would multiply the time to compile."""

_ONLY_FOR = {
    "hears": {"predict_queries", "add_echoes", "add_implied", "new_guard", "gather_guarded", "stack_guarded"}
    | {"keep_essential"},
    "syncs": {"cut_effects", "cut_entries", "add_cut_edges"},
}
"""The kernels that return 0 in the build for models without a feature, which then do not pay for compiling it."""

MODEL_EXPORTS = {
    "may_crash": cells.MAY_CRASH,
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


class KernelSource(NamedTuple):
    """The arguments of a `Build`."""

    text: str
    constants: Mapping[str, int]
    tables: Mapping[str, tuple[int, ...]]
    exports: frozenset[str]


def features_of(system: System) -> frozenset[str]:
    """Return the optional parts of the kernels that a model needs."""
    # Byzantine processes share the kernel that leaves their inboxes out of the breadth-first search.
    hears = system.shape.hears or any(isinstance(fault, Byzantine) for fault in system.faults)
    features = set()
    if hears:
        features.add("hears")
    if system.shape.syncs:
        features.add("syncs")
    return frozenset(features)


@cache
def kernel_source(shape: Shape | None = None, features: frozenset[str] = frozenset(_ONLY_FOR)) -> KernelSource:
    """Return all kernels, or those of a search with the sizes of one shape as constants."""
    from .kernels import (
        analysis,
        antichains,
        closure,
        codes,
        demands,
        expansion,
        guards,
        images,
        interning,
        local_moves,
        messages,
        projections,
        rows,
        traversal,
    )

    modules = (
        interning,
        codes,
        images,
        local_moves,
        closure,
        analysis,
        projections,
        demands,
        guards,
        rows,
        antichains,
        messages,
        expansion,
        traversal,
    )
    known = {
        name: function
        for module in modules
        for name, function in vars(module).items()
        if callable(function) and function in KERNELS
    }
    stubs = {name for feature, names in _ONLY_FOR.items() if feature not in features for name in names}

    def callees(name: str) -> Iterable[str]:
        return () if name in stubs else filter(known.__contains__, known[name].__code__.co_names)

    roots = _SEARCH if shape else _ANALYSIS | _SEARCH
    names = list(BreadthFirst(roots, callees))
    text = "\n".join(_stub_of(known[name]) if name in stubs else _text_of(known[name]) for name in names)
    known_cells = (shape.header if shape else {}) | ({} if "hears" in features else {"HEARS": 0, "KEEPS_HEARD": 0})
    for name, value in known_cells.items():
        text = text.replace(f"a[{name}]", str(value))
    constants = collect_globals(*map(known.__getitem__, names)).constants
    exports = frozenset(roots) | _NOT_INLINED.intersection(names) - stubs
    return KernelSource(text, {**constants, **({} if "hears" in features else {"GUARDED": 0})}, {}, exports)


_text_of = cache(source_of)


def _stub_of(kernel: Callable[..., int]) -> str:
    head, end, _ = _text_of(kernel).partition(") -> Word:")
    return f"{head}{end}\n    return 0\n"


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
    layout: CellLayout
    kernels: Mapping[str, Callable[..., int]] = field(default_factory=dict)
    addresses: Mapping[int, int] = field(default_factory=dict)
    _in_use: list[Module] = field(default_factory=list)

    def use_kernels(self, module: Module) -> None:
        """Switch to a build of all kernels."""
        self.kernels = {name: module.function(name, count) for name, count in (_ANALYSIS | _SEARCH).items()}

    def use_search(self, module: Module) -> None:
        """Switch to a build for the shape of all later searches."""
        self.kernels = {**self.kernels, **{name: module.function(name, count) for name, count in _SEARCH.items()}}

    def use_model(self, module: Module) -> None:
        """Switch to a build of the model's code."""
        self._in_use.append(module)  # An address does not keep its code alive.
        self.addresses = {cell: module.address(name) for name, cell in MODEL_EXPORTS.items()}
