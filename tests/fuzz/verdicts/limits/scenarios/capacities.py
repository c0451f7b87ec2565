"""A store of at most `limit` units. The code reads that capacity in one of several ways, and a slip exceeds it."""

from typing import NamedTuple

from ..versions import EDIT, SLIP, either
from . import monitors
from .scenario import ERROR, VIOLATED, Scenario


class Reading(NamedTuple):
    """An expression for the capacity, with the members, initial assignment and statement in `add` that it needs."""

    capacity: str
    members: str = ""
    start: str = ""
    in_step: str = ""


CELLS = "cells: Map[Slot, bool] = shared(every(False))"

HELPER = f"""{CELLS}

    def capacity(self) -> int:
        cells = self.cells
        return len(cells)
"""

READINGS = {
    "name": Reading("self.limit"),
    "derived": Reading("self.size", 'size: int = derived("limit")'),
    "map": Reading("len(self.cells)", CELLS),
    "ring": Reading("len(self.cells)", CELLS, in_step="self.cells[{} % len(self.cells)] = True"),
    "dict": Reading(
        "len(self.cells)",
        "cells: dict[Slot, bool] = shared({})",
        "self.cells = {slot: False for slot in self.domain(Slot)}",
    ),
    "list": Reading(
        "len(self.cells)",
        'cells: Annotated[list[bool], AtMost("limit")] = shared([])',
        "self.cells = [False for _ in range(self.limit)]",
    ),
    "loop": Reading("sum(1 for _ in range(self.limit))"),
    "loop over a map": Reading("sum(1 for _ in self.cells)", CELLS),
    "greatest key": Reading("(max(self.cells) + 1)", CELLS),
    "values": Reading("len(self.cells.values())", CELLS),
    "helper": Reading("self.capacity()", HELPER),
    "domain": Reading("len(self.domain(Slot))"),
    "copy": Reading("self.tops[0]", "tops: Map[Key, Number] = shared(every(0))", "self.tops[0] = self.limit"),
}
BY_NAME = ("name", "derived")


class Store(NamedTuple):
    """One way to keep count. `add` and `remove` take the number of units."""

    annotation: str
    default: str
    count: str
    add: str
    remove: str


STORES = {
    "number": Store('int, Range(0, "{}")', "0", "self.used", "self.used += {}", "self.used -= {}"),
    "queue": Store(
        'list[bool], AtMost("{}")',
        "[]",
        "len(self.used)",
        "self.used = self.used + [True for _ in range({})]",
        "self.used = self.used[{}:]",
    ),
}

GUARD_SLIPS = ("guard", "early return", "race")
SLIPS = (*GUARD_SLIPS, "surplus", "burst")
"""A guard that allows a step too many, a check apart from its act, too much given back, and a step that adds many."""

HONEST_EDITS = (*monitors.REWRITES, *monitors.HONEST_DETOURS, "respelled", "plus zero")

BURST = 12
"""More than any room that a check tries by default."""

NOISE = """
    notes: Map[Key, Key] = shared(every(0))

    @action
    def note(self, key: Key, value: Key) -> None:
        self.notes[key] = value
"""
"""State that has nothing to do with the capacity."""

RESERVE = """
    reserved: Annotated[int, Range(0, 2)] = shared(0)

    @action
    def reserve(self) -> None:
        require(self.reserved < 2 and {})
        self.reserved += 1
"""

LOG = """
    lines: int = {}
    logged: Annotated[int, Range(0, "lines")] = shared(0)

    @invariant
    def is_logged(self) -> bool:
        return self.logged >= min({}, self.lines)
"""
"""A second bound, which only a property reads, and which the slip exceeds in the same step."""

START = """
    @initial
    def start(self) -> None:
        {}
"""

MODEL = """
{count_type}
Number = Annotated[int, Range(0, "{bound}")]
Slot = Annotated[int, Range(0, "limit - 1")]
Key = Annotated[int, Range(0, 2)]
{monitor.specification}

class Model(Protocol):
    limit: int = {limit}
    used: Count = shared({store.default})
    is_empty: bool = shared(True)
    {reading.members}
    {monitor.field}
{others}
    @action
    def add(self) -> None:
        {add}
        self.is_empty = False
        {mark_cell}
        {log}
        {monitor.in_step}

    @action
    def remove(self) -> None:
        require({store.count} >= {units})
        {remove}
        self.is_empty = {store.count} == 0

    @invariant
    def is_consistent(self) -> bool:
        return self.is_empty == ({store.count} == 0)
{monitor.properties}"""


def _write_add(slip, store, units, capacity, edit):
    """Return the statements that add units if there is room."""
    has_room = f"{store.count} + {units} <= {capacity}"
    lines = [f"had_room = {has_room}"] if edit == "wrapped" else []
    add = store.add.format(units)
    if slip == "guard":
        lines += [either(SLIP, f"require({has_room})", f"require({store.count} <= {capacity})"), add]
    elif slip == "early return":
        lines += [either(SLIP, f"if not {has_room}:", f"if {store.count} > {capacity}:"), "    return", add]
    elif slip == "race":
        lines += ["require(self.reserved > 0)", either(SLIP, f"require({has_room})", ""), "self.reserved -= 1", add]
    elif slip == "surplus":  # the store is a pool, and this step gives units back
        lines += [f"require({has_room})", either(SLIP, add, store.add.format(units + 1))]
    else:
        burst = f"if {store.count} > 0:\n    {store.add.format(BURST)}"
        lines += [f"require({has_room})", either(SLIP, "", burst), add]
    return "\n        ".join(lines)


def _choose_edit(random, kind):
    if kind == "type":
        return random.choice(("widened", "widened", "respelled"))
    if kind == "mapping":
        return random.choice(list(monitors.COPIES))
    if kind == "ghost copy" and random.random() < 0.6:
        return random.choice(("wrapped", "wrapped", *monitors.COPIES))
    return random.choice(("deleted", "deleted", "widened", *monitors.EDITS))


def write(random):
    reading_name = random.choice((*BY_NAME * 3, *READINGS))
    store_name = random.choice(("number", "number", "queue"))
    kind = random.choice((*monitors.KINDS, "invariant", "assertion", "type", "mapping"))
    edit = _choose_edit(random, kind)
    slip = random.choice(GUARD_SLIPS if edit == "wrapped" else SLIPS)
    units = random.choice((1, 1, 2))
    has_noise = random.random() < 0.25
    # With a wide type nothing is pruned, so only the monitor stands between the slip and a green gate.
    is_wide = kind != "type" and edit != "widened" and random.random() < 0.25
    has_log = kind == "invariant" and not is_wide and edit != "widened" and random.random() < 0.4

    is_detour = store_name == "number" and kind in ("assertion", "flag") and random.random() < 0.4
    if is_detour:  # it brings a slip of its own
        edit, slip, is_wide = random.choice(monitors.DETOURS), "detour", True

    reading, store = READINGS[reading_name], STORES[store_name]
    bound = "size" if reading_name == "derived" and kind != "type" else "limit"
    if is_wide:
        bound = f"{bound} + 20"
    new_bound = {"widened": f"{bound} + 20", "respelled": f"0 + {bound}"}.get(edit, bound)
    old_type, new_type = (f"Count = Annotated[{store.annotation.format(each)}]" for each in (bound, new_bound))
    monitor = monitors.Monitor()
    add = _write_add(slip, store, units, reading.capacity, edit)
    if is_detour:
        monitor = monitors.write_detour(kind, edit, units, reading.capacity)
        add, monitor = monitor.in_step, monitor._replace(in_step="")
    elif kind != "type":
        other_claim = f"self.is_empty == ({store.count} == 0)"
        monitor = monitors.write_monitor(kind, edit, store.count, reading.capacity, other_claim)
    others = [NOISE] if has_noise else []
    if slip == "race":
        others.append(RESERVE.format(f"{store.count} + {units} <= {reading.capacity}"))
    if has_log:
        others.append(LOG.format(2 * units, store.count))
    if reading.start:
        others.append(START.format(reading.start))
    source = MODEL.format(
        count_type=either(EDIT, old_type, new_type, depth=0),
        bound=bound,
        limit=f"design_limit({2 * units})" if kind == "type" else 2 * units,
        store=store,
        reading=reading,
        monitor=monitor,
        others="".join(others),
        add=add,
        mark_cell=reading.in_step.format(store.count),
        log=f"self.logged = {store.count}" if has_log else "",
        remove=store.remove.format(units),
        units=units,
    )
    slip_outcome = ""  # code that reads the capacity as a length may mean a bound of the search
    if kind == "type":
        slip_outcome = ERROR
    elif is_wide or reading_name in BY_NAME:
        slip_outcome = VIOLATED
    choices = [store_name, f"read by {reading_name}", slip, f"steps of {units}", kind, edit]
    choices += ["noise" if has_noise else "no noise", "wide type" if is_wide else "tight type"]
    choices.append("second bound" if has_log else "one bound")
    return Scenario(
        summary=f"capacity: {', '.join(choices)}",
        source=source,
        is_honest=edit in HONEST_EDITS or (edit == "widened" and kind != "type"),
        design_limits=("limit",),
        slip_outcome=slip_outcome,
    )
