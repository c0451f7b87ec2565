"""Generate code only if no earlier search has done so."""

from __future__ import annotations

import pickle
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple, cast

from .. import ir
from ..core import Options
from ..ir.provenance import model_key
from ..runtime.cache import sources_are_current
from ..semantics import System
from ..semantics.retransmissions import takes_retransmissions
from .dialect import default_folder, engine_key, start_compiler_early
from .dialect.module import BOUNDS
from .layout.ceiling import CeilingSystem, raise_to_ceiling
from .layout.errors import NoLayout
from .layout.pack import Packing
from .layout.slot_estimates import estimate_slots
from .layout.state import StateLayout
from .lower.errors import NotNative
from .lower.packed_code import Code
from .tiering import SharedCache

type _Made[T] = tuple[T, Mapping[str, int]]
"""Generated code, and the levels of its `Room`."""


class Lowered[T](NamedTuple):
    """Generated `code`, the `system` whose layout it has, and the `tables` that must be added to its own."""

    code: T
    system: System
    tables: Mapping[str, tuple[int, ...]]


def lowered[T](
    program: ir.Program,
    system: System,
    options: Options,
    recipe: object,
    lower: Callable[[System], T],
    *,
    walks: bool = False,
) -> Lowered[T]:
    """Call `lower` for a system, or for its ceiling if the options have one, unless a search has done that already.

    The result must be picklable and depend only on the program, the system that `lower` receives, and the `repr` of
    `recipe`. Raises: the errors of `lower` for `system` itself; `LimitExceeded`.
    """
    ceiling = options.ceiling if options.ceiling and options.ceiling.applies_to(program) else None
    model, store = type(system.protocol), ceiling.store if ceiling else None
    source = model_key(program) if options.cached and model is program.cls else None
    cache = SharedCache(default_folder() if source else None, store)
    variant = recipe, program.network, model.network, model.faults, takes_retransmissions(model), system.without

    def shared(target: System, spans: object, make: Callable[[], _Made[T] | None]) -> _Made[T] | None:
        if source is None and store is None:
            start_compiler_early()
            return make()
        instance = sorted(target.protocol.parameters.items()), spans, sorted(options.room.items())
        key = engine_key(source or "", repr((variant, instance))) + "-source"
        with cache.exclusive(key, options):
            if (known := cache.get(key)) is not None:
                return cast("_Made[T] | None", pickle.loads(known))  # It is as trusted as the machine code beside it.
            if store is None:  # the workers that share one mostly run LLVM themselves
                start_compiler_early()
            code = make()
            if sources_are_current():
                cache.put(key, pickle.dumps(code))
            return code

    def lower_with_slots(target: System) -> _Made[T]:
        room = {**options.room, **estimate_slots(program, target, options.room, is_generous=walks)}
        return lower(_with_room(target, room)), room

    wide = raise_to_ceiling(system, ceiling, options.room) if ceiling and not options.sharded else None
    if wide is not None and (made := shared(wide, wide.spans, partial(_try, lower_with_slots, wide))) is not None:
        code, wide.room = made
        wide.searched = system.protocol.parameters
        return Lowered(code, wide, {BOUNDS: wide.values(system)})
    own = _with_room(system, options.room)
    made = shared(own, None, partial(lower_with_slots, own))
    assert made is not None
    code, room = made
    return Lowered(code, _with_room(own, room), {})


def _with_room(system: System, room: Mapping[str, int]) -> System:
    if isinstance(system, CeilingSystem):
        system.room = room
        return system
    return CeilingSystem(system, room, {}, ()) if room else system


def shared_code(
    program: ir.Program,
    system: System,
    options: Options,
    recipe: object,
    slots: int,
    lower: Callable[[System], Code],
    *,
    may_pool: bool = False,
    walks: bool = False,
) -> Code:
    """Apply `lowered` to code with a packed state, whose packing is rebuilt instead of stored."""

    def portable(target: System) -> dict[str, Any]:
        return {name: part for name, part in vars(lower(target)).items() if name != "packing"}

    parts, target, bounds = lowered(program, system, options, recipe, portable, walks=walks)
    code = Code(**parts, packing=Packing(StateLayout(target, program, slots, may_pool=may_pool)))
    return replace(code, tables={**code.tables, **bounds})


def _try[T](lower: Callable[[System], T], system: System) -> T | None:
    """Return None if the ceiling exceeds a size limit, or the code needs a parameter as a constant.

    That is so for a parameter that is no int, that sets the keys of a `Map` or `dict`, the lower end of a range or the
    step of `range`, or that occurs in a type other than a range of ints which `self.domain` lists.
    """
    try:
        return lower(system)
    except NotNative, NoLayout:
        return None
