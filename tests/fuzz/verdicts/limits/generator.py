"""Generate a server that hands out at most `limit` units, perhaps with a slip.

A line that ends in `# no oracle` is hidden from the oracle, and one that starts with `# oracle: ` from the product. The
oracle has no specifications, so it gets an invariant with the same meaning.
"""

from random import Random
from typing import NamedTuple

from .scenarios.scenario import ERROR, VIOLATED


class Store(NamedTuple):
    """One way to keep count. `count` is the number of units that are out or, if it has a `start`, left."""

    field: str
    count: str
    take: str
    give: str
    start: str = ""


STORES = {
    "semaphore": Store("Count = durable(0)", "self.units", "self.units += 1", "self.units -= 1"),
    "credits": Store("Count = durable(0)", "self.units", "self.units -= 1", "self.units += 1", "self.limit"),
    "queue": Store("Items = durable([])", "len(self.units)", "self.units.append(True)", "self.units.pop(0)"),
    "holders": Store("Items = durable([])", "len(self.units)", "self.units.append(True)", "self.units.remove(True)"),
    "pool": Store(
        "Items = durable([])",
        "len(self.units)",
        "self.units.pop()",
        "self.units.append(True)",
        "[True for _ in range(self.limit)]",
    ),
    "record": Store(
        "Usage = durable(Usage(0))",
        "self.units.count",
        "self.units = Usage(self.units.count + 1)",
        "self.units = Usage(self.units.count - 1)",
    ),
    "table": Store(
        "Map[bool, Count] = durable(every(0))", "self.units[True]", "self.units[True] += 1", "self.units[True] -= 1"
    ),
}

PROPERTIES = {
    "invariant": """
    @invariant
    def few_inside(self) -> bool:
        return sum(client.held for client in self.clients) <= self.limit
""",
    "refinement": """
    @refines(Room)  # no oracle
    def is_a_room(self, spec: Room) -> None:  # no oracle
        spec.inside = sum(client.held for client in self.clients)  # no oracle
    # oracle: @invariant
    # oracle: def is_a_room(self): return sum(client.held for client in self.clients) <= self.limit
""",
    "object": """
    operations: int = {operations}  # no oracle
    invariants = (linearizable,)  # no oracle
    # oracle: @invariant
    # oracle: def linearizable(self): return sum(client.held for client in self.clients) <= self.limit
""",
    "goal": """
    @recovery_goal()
    def is_served(self) -> bool:
        return any(client.held > 0 for client in self.clients)
""",
}

SPECIFICATIONS = {
    "refinement": """
class Room(Protocol):
    limit: int = 1
    inside: Annotated[int, Range(0, "limit")] = shared(0)

    @action
    def enter(self) -> None:
        require(self.inside < self.limit)
        self.inside += 1

    @action
    def leave(self) -> None:
        require(self.inside > 0)
        self.inside -= 1
""",
    "object": """
from quorate.invariants import ClientHistory, ClientOf, linearizable


class Counter:
    limit: int = parameter("limit")
    used: int = 0

    def call(self, m: Request) -> Reply:
        if not m.takes:
            self.used -= 1
            return Reply(False)
        if self.used >= self.limit:
            return Reply(False)
        self.used += 1
        return Reply(True)
""",
}

BACKLOG = """
    backlog: Count = durable(0)

    @action
    def submit(self) -> None:
        require(self.backlog < 3)
        self.backlog += 1
"""
"""A harmless counter of the same type, which prunes long before the slip does."""

LEAK = """
    @action
    def abandon(self) -> None:
        require(self.held > 0)
        self.held -= 1
"""

MODEL = """from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

# {summary}
SLIP_OUTCOME = "{slip_outcome}"
Count = Annotated[int, Range(0, "{bound}")]
Items = Annotated[list[bool], AtMost("{bound}")]


@record
class Usage:
    count: Count


@message
class Request:
    takes: bool


@message
class Reply:
    is_granted: bool

{specification}

class Server(Process):
    limit: int = parameter("limit")
    units: {store.field}
{backlog}
    @receive
    def on_request(self, m: Request, sender: Ref[Client]) -> None:
        count = {store.count}
        is_granted = m.takes and {has_room}
        if is_granted:
            {store.take}
        if not m.takes:
            {give}
        self.send(sender, Reply(is_granted))


class Client({client_base}):  # no oracle
# oracle: class Client(Process):
    held: Annotated[int, Range(0, {most})] = durable(0)
    is_waiting: bool = durable(False)
{leak}
    @action
    def call(self, takes: bool) -> None:
        require(not self.is_waiting and self.held != ({most} if takes else 0))
        if not takes:
            self.held -= 1
        self.is_waiting = True{invoke}
        self.broadcast(Request(takes), to=Server)

    @receive
    def on_reply(self, m: Reply) -> None:
        self.is_waiting = False{respond}
        if m.is_granted:
            self.held += 1


class Model({model_base}):  # no oracle
# oracle: class Model(Protocol):
    servers: Cluster[Server] = cluster(1)
    clients: Cluster[Client] = cluster({clients})
    limit: int = {limit}{derived}
    network = {network}
{start}{checked}"""

START = """
    @initial
    def start(self) -> None:
        for server in self.servers:
            server.units = {}
"""


def generate(seed):
    """Return the source of a model. Any 28 consecutive seeds pair each store with each kind of property."""
    random = Random(seed)
    name, checked = list(STORES)[seed % len(STORES)], list(PROPERTIES)[seed % len(PROPERTIES)]
    store, limit = STORES[name], random.choice((1, 2))
    has_slip, is_declared = random.random() < 0.6, seed % 5 == 1
    has_room, give = random.choice(("count < self.limit", "self.limit - count > 0", "count != self.limit")), store.give
    if store.start:
        has_room = "count > 0"
    if has_slip and checked != "goal" and store.start:
        give = f"{store.give}; {store.give}"
    elif has_slip and checked != "goal":
        has_room = random.choice(("count <= self.limit", "not count > self.limit"))
    is_object, bound = checked == "object", random.choice(("limit", "limit", "size"))
    clients = 1 if is_object or limit == 2 else random.choice((1, 2))
    return MODEL.format(
        summary=f"{name}, {checked}, {'with' if has_slip else 'without'} a slip",
        slip_outcome=ERROR if is_declared and checked != "goal" else VIOLATED,
        bound=bound,
        derived='\n    size: int = derived("limit")' if bound == "size" else "",
        specification=SPECIFICATIONS.get(checked, ""),
        store=store,
        backlog=BACKLOG if not is_declared and random.random() < 0.4 else "",
        has_room=has_room,
        give=give,
        most=limit + 1 if clients == 1 else 1,
        leak=LEAK if has_slip and checked == "goal" else "",
        client_base="ClientOf[Counter]" if is_object else "Process",
        model_base="ClientHistory[Client]" if is_object else "Protocol",
        invoke="\n        self.invoke(Request(takes))  # no oracle" if is_object else "",
        respond="\n        self.respond(m)  # no oracle" if is_object else "",
        clients=clients,
        network="Fifo()" if checked == "goal" else "Bag(copies=1)",
        limit=f"design_limit({limit})" if is_declared else limit,
        start=START.format(store.start) if store.start else "",
        checked=PROPERTIES[checked].format(operations=limit + 3),
    )
