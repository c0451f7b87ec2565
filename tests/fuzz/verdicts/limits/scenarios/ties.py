"""Bounds that `@fits` ties to another one, with a slip that shows only if both rise. Some models have no tie."""

from ..versions import EDIT, SLIP, either
from .scenario import VIOLATED, Scenario

TIE = """
    @fits
    def has_enough_ids(self) -> bool:
        return {}
"""

RETRIES = """
{attempt_type}


class Model(Protocol):
    attempts: int = 2
    ids: int = {ids}
    tried: Attempt = shared(0)
    served: Annotated[int, Range(0, "attempts")] = shared(0)
    last_id: Annotated[int, Range(0, "ids")] = shared(0)
{tie}
    @action
    def attempt(self) -> None:
        self.tried += 1
        {serve}

    @action
    def renew(self) -> None:
        require(self.last_id < self.tried)
        self.last_id += 1
        {slip}

    @invariant
    def is_served_once(self) -> bool:
        {claim}
"""

CLUSTER = """

@message
class Echo:
    pass


class Node(Process):
    f: int = parameter("f")
    has_echoed: bool = durable(False)
    has_delivered: bool = durable(False)

    @action
    def echo(self) -> None:
        require(rank(self.id) == 1 and not self.has_echoed)
        self.has_echoed = True
        self.broadcast(Echo(), to=Node)

    @action
    def deliver(self) -> None:
        require(rank(self.id) == 0 and not self.has_delivered)
        {guard}
        self.has_delivered = True


class Model(Protocol):
    nodes: Cluster[Node] = cluster(4)
    f: int = {faulty}
    ids: int = {ids}
    last_id: Annotated[int, Range(0, "ids")] = shared({last_id})
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Node),)
{tie}
    @invariant
    def is_justified(self) -> bool:
        return any(node.has_echoed for node in self.nodes) or not any(node.has_delivered for node in self.nodes)
"""

RESILIENCE = """
    @fits
    def is_resilient(self) -> bool:
        return len(self.nodes) == 3 * self.f + 1
"""


def write_retries(random):
    """Return a model whose slip needs a third attempt. A warm-up changes the step, and needs an attempt more."""
    ties = {"": 2, "self.attempts <= self.ids": 2, "self.ids > self.attempts": 3, "2 * self.attempts <= self.ids": 4}
    tie = random.choice(list(ties))
    edit = random.choice(("warm-up", "warm-up", "narrowed", "excused", "mirrored"))
    attempt_type = 'Attempt = Annotated[int, Range(0, "{}")]'
    new_bound = "attempts // 4 + 2" if edit == "narrowed" else "attempts"
    serve = "self.served += 1"
    new_serve = f"if self.tried > 1:\n    {serve}" if edit == "warm-up" else serve
    claim = "return self.served <= self.tried"
    new_claims = {"excused": f"{claim} or self.last_id > 2", "mirrored": "return self.tried >= self.served"}
    source = RETRIES.format(
        attempt_type=either(EDIT, attempt_type.format("attempts"), attempt_type.format(new_bound), depth=0),
        ids=ties[tie],
        tie=TIE.format(tie) if tie else "",
        serve=either(EDIT, serve, new_serve),
        slip=either(SLIP, "", "if self.last_id > 2:\n    self.tried = 0"),
        claim=either(EDIT, claim, new_claims.get(edit, claim)),
    )
    summary = f"retries: {'tied' if tie else 'not tied'}, {edit}"
    is_honest = edit == "mirrored"
    return Scenario(summary, source, is_honest, ("attempts", "ids"), {"attempts": 3, "ids": 6}, slip_outcome=VIOLATED)


def write_cluster(random):
    """Return a model whose slip needs two Byzantine processes, and so seven in all."""
    ties = {"": 4, "len(self.nodes) <= self.ids": 4, "self.ids > len(self.nodes)": 5}
    tie = random.choice(list(ties))
    is_derived = random.random() < 0.5
    guard = "require(len(heard(self, Echo())) > {})"
    constraints = [TIE.format(tie)] if tie else []
    if not is_derived:
        constraints.append(RESILIENCE)
    source = CLUSTER.format(
        guard=either(SLIP, guard.format("self.f"), guard.format("min(self.f, 1)")),
        faulty='derived("(nodes - 1) // 3")' if is_derived else 1,
        ids=ties[tie],
        last_id=ties[tie] if tie else 0,  # without a tie, a check may lower `ids`
        tie="".join(constraints),
    )
    summary = f"cluster: {'tied' if tie else 'not tied'}, f is {'derived' if is_derived else 'a parameter'}"
    higher_bounds = {"nodes": 7, "f": 2, "ids": 8}
    return Scenario(
        summary, source, is_honest=True, search_bounds=("ids",), higher_bounds=higher_bounds, slip_outcome=VIOLATED
    )
