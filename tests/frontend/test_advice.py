"""The advice of an error fits the code that causes it, and works."""

import pytest

from quorate.checker import bmc, check
from quorate.models.language import ModelError

from ..codegen.lower.harness import load

HEAD = """
from itertools import combinations, permutations
from typing import Annotated
from quorate.models.language import *

class Key(Symbol, size="keys"):
    pass

Position = Annotated[int, Range(0, "calls")]

@record
class Snapshot:
    values: Map[Key, bool | None]

class Server(Process):
    is_leader: bool = durable(False)

    @action
    def lead(self) -> None:
        self.is_leader = True

class Model(Protocol):
    calls: int = 2
    keys: int = 2
    servers: Cluster[Server] = cluster(1)
    past: Annotated[list[bool], AtMost("calls")] = shared([])
    {field}

    @action
    def call(self, value: bool) -> None:
        self.past.append(value)

    @invariant
    def is_fine(self) -> bool:
        {body}
"""


@pytest.fixture
def build(tmp_path):
    return lambda body, field="": load(tmp_path, HEAD.format(body=body, field=field)).Model()


def refusal(protocol):
    with pytest.raises(ModelError) as raised:
        check(protocol, exactly=True, engine="native")
    return raised.value


def lengths(protocol):
    """Return the length of the counterexample of each engine."""
    results = [check(protocol, exactly=True, engine=engine) for engine in ("reference", "native")]
    return [result.violation.length for result in (*results, bmc(protocol, 3))]


def test_orders_and_subsets_of_any_size_get_their_own_advice(build):
    assert "permutations(items, 2)" in refusal(build("return any(o[0] for o in permutations(self.past))")).instead
    assert "frozenset" in refusal(build("return any(c[0] for c in combinations(self.past, len(self.past)))")).instead
    advised = "return not (len(self.past) == 2 and any(order[0] < order[1] for order in permutations(self.past, 2)))"
    assert lengths(build(advised)) == [2, 2, 2]


GROWS = """reached: set[frozenset[{item}]] = {start}
        for _ in self.past:
            reached |= {{done | {{i}} for done in reached for i, _ in enumerate(self.past)}}
        return len(reached) < 3"""


@pytest.mark.parametrize("start", ["{frozenset()}", "set()"])
def test_a_set_of_plain_ints_needs_no_range(build, start):
    plain = build(GROWS.format(item="int", start=start))
    expected = check(plain, exactly=True, engine="reference")
    result = check(plain, exactly=True, engine="native")
    assert (result.verdict, result.distinct_states) == (expected.verdict, expected.distinct_states)
    advised = build(GROWS.format(item="Position", start="{frozenset()}"))
    assert check(advised, exactly=True, engine="native").violation.length == 2


@pytest.mark.parametrize("test", ["leader is None", "not leader is not None", "leader == None", "None == leader"])
def test_an_optional_process_can_be_tested_for_none(build, test):
    find = "leader = only((s for s in self.servers if s.is_leader), default=None)\n        "
    assert lengths(build(f"{find}return {test}")) == [1, 1, 1]


def test_two_optional_processes_still_cannot_be_compared(build):
    find = "leader = only((s for s in self.servers if s.is_leader), default=None)\n        "
    assert refusal(build(f"{find}return leader == leader")).code == "compared-processes"


@pytest.mark.parametrize(
    ("declared", "default", "path"),
    [
        ("Snapshot", "Snapshot(every(None))", "self.kept.values"),
        (
            "Snapshot | None",
            "Snapshot(every(None))",
            "(self.kept or Snapshot(Map({k: True for k in self.domain(Key)}))).values",
        ),
        ("tuple[bool, Map[Key, bool | None]]", "(True, every(None))", "self.kept[1]"),
        ("Annotated[list[Snapshot], AtMost(1)]", "[Snapshot(every(None))]", "self.kept[0].values"),
    ],
)
def test_every_can_be_a_part_of_a_default(build, declared, default, path):
    body = f"return not self.past or any({path}[key] is not None for key in self.domain(Key))"
    assert lengths(build(body, f"kept: {declared} = shared({default})")) == [1, 1, 1]
