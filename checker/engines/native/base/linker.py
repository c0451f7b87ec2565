"""Link the kernels of a search with a model's generated code."""

from __future__ import annotations

import inspect
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cache
from types import ModuleType

from ....codegen.dialect import MachineCode, ProgramSource, source_of
from ....codegen.dialect.module import SIZES
from ....codegen.interfaces import interned_steps, packed_steps
from ....codegen.interfaces.packed_steps import CodeText, canon, state_verdict, step
from . import cells
from .memory import Region

Kernel = Callable[..., int]
"""A linked kernel. It accepts regions for pointer arguments."""


@dataclass(frozen=True, eq=False)
class SearchKernels:
    """The kernels of one search over packed states."""

    kernels: tuple[Kernel, ...]
    entry_points: Mapping[str, Kernel]
    """The kernel for each field of `NativeProgram` that the search calls."""
    unbounded_entry_points: Mapping[str, Kernel] = field(default_factory=dict)
    """The entry points that differ on an unbounded network."""
    layouts: tuple[ModuleType, ...] = ()
    """The modules whose upper-case names are constants of the kernels, besides `cells` and `packed_steps`."""
    model_calls: tuple[Kernel, ...] = ()
    """All the functions of the model that the kernels call, if one build of the kernels is to serve every model."""


@cache
def _header(function: Kernel) -> str:
    return f"def {function.__name__}{inspect.signature(function)}:".replace("'", "")


_FROM_MODEL: dict[str, Kernel] = {"step": step, "state_verdict": state_verdict, "canon": canon}
_OPTIONAL: tuple[Kernel, ...] = (
    canon,
    packed_steps.rename_message_set,
    packed_steps.spare,
    packed_steps.still,
    packed_steps.ready,
    packed_steps.receive,
)
"""The functions that are generated only for symmetry or an unbounded network."""
_SWITCHES = "HAS_MOVES", "SHUFFLES", "HAS_MEMBERS", "COUNTS"
"""The model-dependent constants that have so few values that each gets its own build of the kernels."""
_PREFIX = "engine_"
"""Prefix that keeps the engine's symbols distinct from the model's."""


def _missing(*given: object) -> int:
    raise AssertionError("this program has no such function")


@dataclass
class NativeProgram:
    """Kernel entry points, and the offsets of the arrays in a worker's region.

    A bounded search has `expand` through `insert_initial`, a simulation has `walk`, and a shard has the rest.
    """

    offsets: dict[str, int]
    rehash: Kernel
    step: Kernel
    state_verdict: Kernel
    canon: Kernel
    expand: Kernel = _missing
    admit: Kernel = _missing
    prepare: Kernel = _missing
    probe: Kernel = _missing
    probe_batch: Kernel = _missing
    insert_initial: Kernel = _missing
    walk: Kernel = _missing
    exhaust: Kernel = _missing
    expand_to_outbox: Kernel = _missing
    fingerprint: Kernel = _missing
    normalise: Kernel = _missing
    evaluate_candidates: Kernel = _missing
    find_predecessors: Kernel = _missing
    partition: Kernel = _missing
    absorb: Kernel = _missing
    filter_maximal: Kernel = _missing
    mark_duplicates: Kernel = _missing
    machine: MachineCode | None = None

    def swap_code(self, other: NativeProgram) -> None:
        """Switch to another build of the same source, effective from each function's next call.

        This is safe at any time, because kernels keep all state in their arguments.
        """
        vars(self).update(vars(other))


def entry_points(code: CodeText, search: SearchKernels) -> dict[str, tuple[str, int]]:
    """Return the symbol and argument count of each entry point."""
    kernels = dict(search.entry_points)
    if is_unbounded(code):
        kernels.update(search.unbounded_entry_points)
    labelled = {name: (_PREFIX + kernel.__name__, kernel) for name, kernel in kernels.items()}
    labelled |= {name: (name, function) for name, function in _FROM_MODEL.items()}
    return {name: (label, len(inspect.signature(function).parameters)) for name, (label, function) in labelled.items()}


def is_unbounded(code: CodeText) -> bool:
    """Return whether the code models an unbounded network, and so uses subsumption."""
    return code.messages_at < code.words


def is_for_walks(code: CodeText) -> bool:
    """Return whether the code is for random walks only."""
    return packed_steps.FIXED_MOVES in code.constants


def load_program(machine: MachineCode, code: CodeText, search: SearchKernels) -> NativeProgram:
    """Bind the entry points of machine code compiled from `program_source`."""
    called = entry_points(code, search).items()
    functions = {name: on_addresses(machine.function(label, count)) for name, (label, count) in called}
    return NativeProgram(worker_offsets(code), machine=machine, **functions)


def program_source(code: CodeText, search: SearchKernels) -> ProgramSource:
    """Combine the kernels of a search, prefixed to avoid name clashes, with the model's code."""
    engine, model = _engine_source(code, search), _model_source(code, search)
    if search.model_calls:  # The meter must count as in the units. The optimiser folds the table.
        engine = _with_table_of_sizes(engine, code, _PREFIX + SIZES)
    text, constants = f"{engine.text}\n{model.text}", {**model.constants, **engine.constants}
    return ProgramSource(text, constants, {**model.tables, **engine.tables}, (*engine.exports, *model.exports))


def program_units(code: CodeText, search: SearchKernels) -> tuple[ProgramSource, ...]:
    """Return the kernels and the model's code separately, so that each is cached on its own, if the search allows it.

    The kernels read the model's sizes from a table in its code, so one build of them serves all models and bounds.
    """
    if not search.model_calls:
        return ()
    engine, model = _with_table_of_sizes(_engine_source(code, search), code, SIZES), _model_source(code, search)
    text = "\n".join([engine.text, *(f"{_header(kernel)} ...\n" for kernel in search.model_calls)])
    exports = dict.fromkeys((*model.exports, *(kernel.__name__ for kernel in search.model_calls)))
    return (
        engine._replace(text=text, tables={SIZES: ()}),
        model._replace(tables={**model.tables, **engine.tables}, exports=tuple(exports)),
    )


def _with_table_of_sizes(engine: ProgramSource, code: CodeText, table: str) -> ProgramSource:
    """Return the kernels with each of the model's sizes read from a table, in place of a constant."""
    names = tuple(_PREFIX + name for name in (*worker_offsets(code), *sizes(code)) if name not in _SWITCHES)
    constants = {name: value for name, value in engine.constants.items() if name not in names}
    values = tuple(engine.constants[name] for name in names)
    return ProgramSource(_look_up(engine.text, names, table), constants, {table: values}, engine.exports)


@cache
def _look_up(text: str, names: tuple[str, ...], table: str) -> str:
    return "".join(f"{table}[{names.index(part)}]" if part in names else part for part in re.split(r"(\w+)", text))


def _engine_source(code: CodeText, search: SearchKernels) -> ProgramSource:
    keys = {name: code.constants.get(name, default) for name, default in packed_steps.hash_keys(0).items()}
    constants = {**_constants(search), **worker_offsets(code), **sizes(code), **keys}
    exports = dict.fromkeys(label for label, _ in entry_points(code, search).values() if label not in _FROM_MODEL)
    prefixed = {_PREFIX + name: value for name, value in constants.items()}
    return ProgramSource(_add_prefix(source_of(*search.kernels), search), prefixed, {}, tuple(exports))


def _model_source(code: CodeText, search: SearchKernels) -> ProgramSource:
    """Return the model's code, with a no-op for each optional function that it lacks."""
    called = dict.fromkeys((*_OPTIONAL, *search.model_calls))
    for required in (step, state_verdict):  # a no-op would look like a model without steps or violations
        called.pop(required, None)
    absent = [function for function in called if f"def {function.__name__}(" not in code.text]
    stubs = [f"{_header(function)}\n    return 0\n" for function in absent]
    exports = dict.fromkeys((*_FROM_MODEL, *(interned_steps.EXPORTS if code.isolation else ())))
    return ProgramSource("\n".join((*stubs, code.text)), dict(code.constants), code.tables, tuple(exports))


def sizes(code: CodeText) -> dict[str, int]:
    """Return the model-dependent sizes declared in `cells`."""
    messages_at, messages = code.messages_at, code.words - code.messages_at
    return {
        **{
            "HAS_MOVES": "def attempt(" in code.text,
            "ACTIONS": _actions(code),
            "SHUFFLES": packed_steps.SHUFFLED_MOVES in code.constants,
            "HAS_MEMBERS": packed_steps.LARGEST_GROUP in code.constants,
            "TITLES": len(code.titles),
        },
        **{"WORDS": code.words, "MESSAGES_AT": messages_at, "MESSAGE_WORDS": messages, "MAX_ENTRIES": code.out},
        "SET": 1 + messages,
        "OBSERVES": code.observes,
        "HEARS": is_unbounded(code) and "def receive(" not in code.text,
    }


def _actions(code: CodeText) -> int:
    return code.constants.get(packed_steps.FIXED_MOVES, 0)


def worker_size(program: NativeProgram, code: CodeText) -> int:
    """Return the size of a worker's region in cells."""
    return program.offsets["SCRATCH"] + code.scratch


@cache
def _constants(search: SearchKernels) -> dict[str, int]:
    """Return the constants of the kernels, with placeholders for the model-dependent ones."""
    constants: dict[str, int] = {}
    for module in (packed_steps, cells, *search.layouts):
        constants |= {name: value for name, value in vars(module).items() if name.isupper() and isinstance(value, int)}
    return constants


@cache
def _add_prefix(text: str, search: SearchKernels) -> str:
    names = {*_constants(search), *(kernel.__name__ for kernel in search.kernels)}
    return "".join(_PREFIX + part if part in names else part for part in re.split(r"(\w+)", text))


def worker_offsets(code: CodeText) -> dict[str, int]:
    """Return the offsets of the arrays in a worker's region."""
    entries = cells.BATCH * code.out
    sizes = {
        "COUNTS": len(code.titles),
        "CUTS": len(code.bounds),
        "SEEN": len(code.witnesses) * code.words,
        "SUSPECT": code.words,
        **{"TITLE_WEIGHTS": len(code.titles), "FULL_WEIGHTS": _actions(code), "WEIGHTS": _actions(code) + code.out},
        **dict.fromkeys(("FULL_TOTALS", "SECTION_STARTS"), packed_steps.MAX_SECTION + 2),
        "TOTALS": packed_steps.MAX_SECTION + 2 + (code.out if is_for_walks(code) else 0),
        "MOVES": code.out,
        "ENDS": cells.BATCH + 1,
        "TAGS": entries,
        "FINGERPRINTS": entries,
        "HASHED": entries + 1,
        "STATES": entries * code.words,
        # An edit of a model may change only this size. It comes last, so that no other array moves.
        "SCRATCH_2": code.scratch if is_unbounded(code) else 0,
        "SCRATCH": code.scratch,
    }
    offsets, free = {}, cells.HEAD
    for name, size in sizes.items():
        offsets[name] = free
        free += size
    return offsets


def on_addresses(function: Kernel) -> Kernel:
    """Return a function of machine code that also accepts regions."""
    return lambda *given: function(*(each.address if isinstance(each, Region) else each for each in given))
