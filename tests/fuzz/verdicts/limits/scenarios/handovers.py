"""A total of at most `limit` units. The step that raises it has no guard: an earlier step or another process decides.

Each slip lets that decision go out of date, or lets it count for more than it should.

An earlier test goes stale, each worker spends the whole limit, a second path skips the test, two processes enforce the
limit alone, a message is repeated, or a crash resets the quota.
"""

from typing import NamedTuple

from ..versions import SLIP, either
from . import monitors
from .capacities import STORES
from .scenario import VIOLATED, Scenario

HEAD = """
Count = Annotated[{annotation}]
Number = Annotated[int, Range(0, "{bound}")]
Slot = Annotated[int, Range(0, "{limit} - 1")]
"""

LEDGER = """
    used: Count = {storage}({default})
    {field}

    def take(self) -> None:
        {before}
        {add}
        {after}
"""
"""The members of the class that keeps the total."""

STALE_TEST = """

class Worker(Symbol, size=2):
    pass


class Model(Protocol):
    {parameters}
    seen: Map[Worker, {memo} | None] = shared(every(None))
{ledger}
    @action
    def look(self, worker: Worker) -> None:
        require(self.seen[worker] is None and {count} < {most})
        {exclude}
        self.seen[worker] = {seen}

    @action
    def commit(self, worker: Worker) -> None:
        require(self.seen[worker] is not None)
        self.seen[worker] = None
        self.take()
"""

OWN_SHARE = """

class Worker(Symbol, size=2):
    pass


class Model(Protocol):
    {parameters}
    promised: Map[Worker, Number] = shared(every(0))
    due: frozenset[Worker] = shared(frozenset())
{ledger}
    @action
    def promise(self, worker: Worker) -> None:
        require(worker not in self.due)
        {share}
        self.promised[worker] += 1
        self.due |= {{worker}}

    @action
    def deliver(self, worker: Worker) -> None:
        require(worker in self.due)
        self.due -= {{worker}}
        self.take()
"""

SIDE_DOOR = """

class Model(Protocol):
    {parameters}
    issued: Number = shared(0)
    has_ticket: bool = shared(False)
    has_entered: bool = shared(False)
{ledger}
    @action
    def issue(self) -> None:
        require(not self.has_ticket and self.issued < {most})
        self.issued += 1
        self.has_ticket = True

    @action
    def enter(self) -> None:
        require(self.has_ticket)
        self.has_ticket = False
        self.take()

    @action
    def enter_late(self) -> None:
        require(not self.has_entered)
        {ticket}
        self.has_entered = True
        self.take()
"""

ORDERS = """

@message
class Order:
    number: Number


class Front(Process):
    {constants}
    placed: Number = durable(0)
    {quota}

    @action
    def place(self) -> None:
        {guard}
        self.placed += 1
        self.broadcast(Order(self.placed), to=Back)


class Back(Process):
    {constants}
    {served}
{ledger}
    @receive
    def on_order(self, m: Order) -> None:
        {repeat}
        self.take()


class Model(Protocol):
    fronts: Cluster[Front] = cluster({fronts})
    backs: Cluster[Back] = cluster(1)
    {parameters}
    network = {network}
    {faults}
"""


class Shape(NamedTuple):
    """The source of a protocol, and its parts that differ between the slips which share it."""

    template: str
    parts: dict


def _write_shape(name, count, most, memo):
    if name == "stale test":
        exclude = either(SLIP, "require(all(seen is None for seen in self.seen.values()))", "")
        parts = {"memo": "bool", "seen": "True"} if memo == "remembers a flag" else {"memo": "Number", "seen": count}
        return Shape(STALE_TEST, {"exclude": exclude, **parts})
    if name == "own share":
        tests = f"require(sum(self.promised.values()) < {most})", f"require(self.promised[worker] < {most})"
        return Shape(OWN_SHARE, {"share": either(SLIP, *tests)})
    if name == "side door":
        return Shape(SIDE_DOOR, {"ticket": either(SLIP, "require(self.has_ticket)\nself.has_ticket = False", "")})
    guard = f"require(self.placed < {most})"
    parts = {
        "guard": guard,
        "fronts": 1,
        "network": "Bag(copies=1)",
        "faults": "",
        "quota": "",
        "served": "",
        "repeat": "",
    }
    if name == "two fronts":
        parts["fronts"] = 2
        parts["guard"] = either(SLIP, f"require(rank(self.id) == 0 and self.placed < {most})", guard)
    elif name == "duplicate":
        parts["network"] = "Bag(duplicates=1)"
        parts["served"] = "served: set[Number] = durable(set())"
        parts["repeat"] = either(SLIP, "if m.number in self.served:\n    return\nself.served.add(m.number)", "")
    else:
        parts["quota"] = either(SLIP, "spent: Number = durable(0)", "spent: Number = volatile(0)", depth=1)
        parts["guard"] = f"require(self.spent < {most})\n        self.spent += 1"
        parts["faults"] = "faults = (Crash(times=1, of=Front),)"
    return Shape(ORDERS, parts)


IN_ONE_PROCESS = ("stale test", "own share", "side door")
ACROSS_PROCESSES = ("two fronts", "duplicate", "forgotten quota")

MONITORS = ("invariant", "step invariant", "assertion", "ring", "clamp")
"""The last two use the limit in `%` and in `min`, and their invariant does not name it."""


def _write_monitor(kind, count, most, storage, owner):
    """Return a monitor, and the statements that precede the addition. `owner` is the path to the ledger."""
    total = count.replace("self.", f"{owner}.")
    claim = "return {}" if owner == "self" else "return all({} for back in self.backs)"
    if kind == "invariant":
        return monitors.Monitor(properties=monitors.INVARIANT.format(claim.format(f"{total} <= {most}"))), ""
    if kind == "step invariant":
        claim = claim.format(f"{total} <= {most}").replace("self.backs", "after.backs")
        return monitors.Monitor(properties=monitors.STEP_INVARIANT.format(claim.replace("self.used", "after.used"))), ""
    if kind == "assertion":
        return monitors.Monitor(in_step=f"assert {count} <= {most}"), ""
    slot = f"{count} % {most}" if kind == "ring" else f"min({count}, {most} - 1)"
    fields = f"cells: Map[Slot, bool] = {storage}(every(False))\n    has_lost: bool = {storage}(False)"
    before = f"self.has_lost = self.cells[{slot}]\n        self.cells[{slot}] = True"
    invariant = monitors.INVARIANT.format(claim.format(f"not {owner}.has_lost"))
    return monitors.Monitor(fields, properties=invariant), before


def write(random):
    name = random.choice((*IN_ONE_PROCESS, *ACROSS_PROCESSES, "stale test"))
    store_name = random.choice(list(STORES))
    kind = random.choice(("invariant", *MONITORS))
    limit = random.choice((1, 2))
    bound = random.choice(("limit", "limit", "size"))
    memo = random.choice(("remembers a flag", "remembers the count")) if name == "stale test" else "counts its own"
    is_wide = random.random() < 0.15

    store, most = STORES[store_name], f"self.{bound}"
    storage, owner = ("shared", "self") if name in IN_ONE_PROCESS else ("durable", "back")
    monitor, before = _write_monitor(kind, store.count, most, storage, owner)
    ledger = LEDGER.format(
        storage=storage,
        default=store.default,
        field=monitor.field,
        before=before,
        add=store.add.format(1),
        after=monitor.in_step,
    )
    parameters = f"limit: int = {limit}"
    if bound == "size":
        parameters += '\n    size: int = derived("limit")'
    shape = _write_shape(name, store.count, most, memo)
    body = shape.template.format(
        parameters=parameters,
        constants=f'{bound}: int = parameter("{bound}")',
        ledger=ledger,
        count=store.count,
        most=most,
        **shape.parts,
    )
    type_bound = f"{bound} + 20" if is_wide else bound
    head = HEAD.format(annotation=store.annotation.format(type_bound), bound=type_bound, limit=bound)
    choices = [name, memo, store_name, kind, f"limit of {limit}", f"bounded by {bound}"]
    choices.append("wide type" if is_wide else "tight type")
    return Scenario(
        summary=f"handover: {', '.join(choices)}",
        source=head + body + monitor.properties,
        design_limits=("limit",),
        # A guard whose step counts nothing can only be meant for a later step.
        slip_outcome=VIOLATED if is_wide or memo == "remembers a flag" else "",
    )
