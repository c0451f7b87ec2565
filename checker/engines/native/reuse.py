"""Generate and compile code only if no earlier search has done so."""

from __future__ import annotations

import pickle
from collections.abc import Callable, Collection, Mapping
from contextlib import nullcontext
from functools import partial
from pathlib import Path
from typing import Any, Generic, NamedTuple, TypeVar

from ....models.semantics import System
from ....models.semantics.retransmissions import takes_retransmissions
from ... import ir
from ...core import Options, Statistics
from ...runtime.resources import available_memory
from ...runtime.shared_store import SharedStore
from .dialect import Build, Cache, CompilerProcess, MachineCode, default_folder
from .dialect.module import BOUNDS
from .layout.ceiling import CeilingSystem, raise_to_ceiling
from .layout.errors import NoLayout
from .layout.pack import Packing
from .layout.state import StateLayout
from .lower.errors import NotNative
from .lower.packed_code import Code

T = TypeVar("T")


class Lowered(NamedTuple, Generic[T]):
    """Generated `code`, the `system` whose layout it has, and the `tables` that must be added to its own."""

    code: T
    system: System
    tables: Mapping[str, tuple[int, ...]]


def lowered(
    program: ir.Program, system: System, options: Options, recipe: object, lower: Callable[[System], T]
) -> Lowered[T]:
    """Call `lower` for a system, or for its ceiling if the options have one, unless a search has done that already.

    The result must be picklable and depend only on the program, the system that `lower` receives, and the `repr` of
    `recipe`. Raises: the errors of `lower` for `system` itself; `LimitExceeded`.
    """
    ceiling, room = options.ceiling, options.room
    own = CeilingSystem(system, room, {}, ()) if room else system
    if ceiling is None or options.sharded or not ceiling.applies_to(program):
        return Lowered(lower(own), own, {})
    model = type(system.protocol)
    variant = recipe, program.network, model.network, model.faults, takes_retransmissions(model), system.without

    def shared(target: System, spans: object, make: Callable[[], T | None]) -> T | None:
        key = repr((variant, sorted(room.items()), sorted(target.protocol.parameters.items()), spans))
        with ceiling.store.exclusive(key, partial(_poll, options)):
            if (known := ceiling.store.get(key)) is not None:
                return pickle.loads(known)  # type: ignore[no-any-return]  # Only this check writes to the store.
            ceiling.store.put(key, pickle.dumps(code := make()))
            return code

    wide = raise_to_ceiling(system, ceiling, room)
    if wide is not None and (code := shared(wide, wide.spans, partial(_try, lower, wide))) is not None:
        return Lowered(code, wide, {BOUNDS: wide.values(system)})
    code = shared(own, None, partial(lower, own))
    assert code is not None
    return Lowered(code, own, {})


def shared_code(
    program: ir.Program, system: System, options: Options, recipe: object, slots: int, lower: Callable[[System], Code]
) -> Code:
    """Apply `lowered` to code with a packed state, whose packing is rebuilt instead of stored."""

    def portable(target: System) -> dict[str, Any]:
        return {name: part for name, part in vars(lower(target)).items() if name != "packing"}

    parts, target, bounds = lowered(program, system, options, recipe, portable)
    packing = Packing(StateLayout(target, program, slots))
    return Code(**parts | {"tables": {**parts["tables"], **bounds}, "packing": packing})


def _try(lower: Callable[[System], T], system: System) -> T | None:
    """Return None if the ceiling exceeds a size limit, or the code needs a parameter as a constant."""
    try:
        return lower(system)
    except (NotNative, NoLayout):
        return None


class LoadedCode(NamedTuple):
    """Machine code, its source, and whether it is optimised."""

    build: Build
    machine: MachineCode
    is_best: bool


def load_code(
    text: str,
    constants: Mapping[str, int],
    tables: Mapping[str, tuple[int, ...]],
    exports: Collection[str],
    options: Options,
) -> LoadedCode:
    """Load the best code that is known for some kernels, or else compile them. Raises: as `compile_baseline`."""
    folder, store = default_folder() if options.cached else None, options.ceiling and options.ceiling.store
    # The key is the generated code: a list of the model's dependencies could be incomplete.
    build = Build(text, constants, tables, exports, _SharedCache(folder, store) if store else Cache(folder))
    with store.exclusive(build.key, partial(_poll, options)) if store else nullcontext():
        best = build.load_cached("full")
        return LoadedCode(build, best or build.load_cached("quick") or compile_baseline(build, options), bool(best))


def compile_baseline(build: Build, options: Options) -> MachineCode:
    """Compile quickly, within the run's limits.

    Raises: `LimitExceeded`; `ModelError` if LLVM is missing or fails.
    """
    # The subprocess starts up while the IR is generated.
    with CompilerProcess(options.limits.memory or available_memory(), partial(_poll, options)) as compiler:
        return build.compile("quick", compiler)


def _poll(options: Options) -> None:
    statistics = Statistics(compiling=True)
    options.limits.time.check(statistics)
    options.progress(statistics)


class _SharedCache(Cache):
    """A cache that also passes its entries to the other workers of a check, even if it has no folder."""

    def __init__(self, folder: Path | None, store: SharedStore) -> None:
        super().__init__(folder)
        self._store = store

    def get(self, key: str) -> bytes | None:
        return self._store.get(key) or super().get(key)

    def put(self, key: str, object_file: bytes) -> None:
        self._store.put(key, object_file)
        super().put(key, object_file)
