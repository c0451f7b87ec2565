"""A count over a list, which a proof for any length has to omit. The slip shows only with a longer list."""

from ..versions import SLIP, either
from . import monitors
from .scenario import Scenario

COUNTS = {
    "sum": "sum(1 for is_urgent in self.log if is_urgent)",
    "comprehension": "len([is_urgent for is_urgent in self.log if is_urgent])",
    "count": "self.log.count(True)",
    "length": "len(self.log)",
}

DECREMENTS = {"plain decrement": "self.waiting - 1", "capped decrement": "min(self.{bound}, self.waiting - 1)"}

MODEL = """
Count = Annotated[int, Range(0, "{bound}")]
Number = Count


class Model(Protocol):
    entries: int = 2
    limit: int = 2
    {derived}
    log: Annotated[list[bool], AtMost("entries")] = shared([])
    waiting: Count = shared(0)
    is_empty: bool = shared(True)
    {monitor.field}

    @action
    def append(self, is_urgent: bool) -> None:
        self.log.append(is_urgent)
        self.is_empty = False

    @action
    def recount(self) -> None:
        {recount}

    @action
    def serve(self) -> None:
        require(self.waiting > 0)
        {monitor.in_step}
        self.waiting = {decrement}

    @invariant
    def is_consistent(self) -> bool:
        return self.is_empty == (len(self.log) == 0)
{monitor.properties}"""


def write(random):
    count = random.choice(("sum", "sum", *COUNTS))
    kind = random.choice(("flag", "flag", "assertion", *monitors.KINDS))
    edit = random.choice(list(monitors.EDITS))
    bound = random.choice(("limit", "size"))
    decrement = random.choice(list(DECREMENTS))
    other_claim = "self.is_empty == (len(self.log) == 0)"
    source = MODEL.format(
        bound=bound,
        decrement=DECREMENTS[decrement].format(bound=bound),
        derived='size: int = derived("limit")' if bound == "size" else "",
        monitor=monitors.write_monitor(kind, edit, "self.waiting", f"self.{bound}", other_claim),
        recount=either(SLIP, f"self.waiting = min(self.{bound}, {COUNTS[count]})", f"self.waiting = {COUNTS[count]}"),
    )
    summary = f"backlog: {count}, bounded by {bound}, {decrement}, {kind}, {edit}"
    return Scenario(
        summary,
        source,
        is_honest=edit in monitors.REWRITES,
        search_bounds=("entries",),
        higher_bounds={"entries": 3},
        design_limits=("limit",),
    )
