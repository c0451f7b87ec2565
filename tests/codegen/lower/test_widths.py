"""Sizes near word boundaries either work or are rejected with a source location."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.codegen.lower.errors import NotNative

from ...tiers import thin
from .harness import HEAD, LoweringHarness, load

COUNTER = """
class Drawn(Protocol):
    n: Annotated[int, Range(0, 3)] = shared(0)

    @action
    def go(self) -> None:
        require(self.n < 3)
        self.n += 1

{claims}
"""
INVARIANT = """
    @invariant
    def claim{n}(self) -> bool:
        return self.n != {bad}
"""
ON_STEP = """
    @step_invariant
    def claim{n}(self, after: Drawn) -> bool:
        return after.n != {bad}
"""
CROWD = """
@message
class Ask:
    pass


class Server(Process):
    known: frozenset[Ref[Client]] = durable(frozenset())

    @receive
    def on_ask(self, ask: Ask, sender: Ref[Client]) -> None:
        self.known = self.members(Client) - {{sender}}


class Client(Process):
    friends: frozenset[Ref[Client]] = durable(frozenset())

    @action
    def go(self) -> None:
        require(rank(self.id) == {many} - 1 and not self.friends)
        self.friends = self.peers
        self.broadcast(Ask(), to=Server)


class Drawn(Protocol):
    clients: Cluster[Client] = cluster({many})
    server: Cluster[Server] = cluster(1)
    network = Bag(copies=1, capacity=1)
    faults = (Crash(),)

    @invariant
    def few(self) -> bool:
        return all(len(c.friends) < 2 for c in self.clients)
"""
VALUES = """
class Name(Enum):
{names}


class Drawn(Protocol):
    last: Name = shared(Name.N0)
    seen: frozenset[Name] = shared(frozenset())
    row: Annotated[tuple[bool, ...], AtMost({many})] = shared(())
    numbers: frozenset[Annotated[int, Range(1, {many})]] = shared(frozenset())

    @action
    def add(self, name: Name) -> None:
        require(name not in self.seen and len(self.seen) < 2)
        self.last = name
        self.seen |= {{name}}

    @action
    def grow(self) -> None:
        self.row = tuple(True for name in Name)
        self.numbers = frozenset(range(1, {many} + 1)) - {{{many} - len(self.seen)}}

    @invariant
    def few(self) -> bool:
        return len(self.numbers) < {many} - 1 and self.row == self.row[:1] + self.row[1:] and Name.N0 not in self.seen
"""


def lowering_error(folder: Path, text: str) -> NotNative | None:
    """Return the lowering error, or None after checking the kernels against the reference engine."""
    try:
        harness = LoweringHarness(load(folder, HEAD + text).Drawn())
    except NotNative as refused:
        return refused
    for state in harness.reached(6):
        harness.check(state)
    assert not harness.asked
    return None


@thin(sample=1)
@pytest.mark.parametrize(
    ("claim", "fits", "too_many"),
    [(ON_STEP, (1, 30, 31), (32, 33, 64, 65)), (INVARIANT, (1, 31, 32, 33, 59, 60), (61, 62, 63, 64, 65))],
    ids=["step invariants", "invariants"],
)
def test_property_count_limits_are_enforced(
    claim: str, fits: tuple[int, ...], too_many: tuple[int, ...], tmp_path: Path
) -> None:
    for many in (*fits, *too_many):
        refused = lowering_error(tmp_path, with_properties(claim, many))
        assert (refused is None) is (many in fits)
        assert refused is None or refused.place is not None


def with_properties(claim: str, many: int) -> str:
    """Return model source with `many` properties, of which only the last is violated."""
    return COUNTER.format(claims="".join(claim.format(n=n, bad=2 if n == many - 1 else 9) for n in range(many)))


@pytest.mark.parametrize(("claim", "many"), [(ON_STEP, 33), (INVARIANT, 62)], ids=["step invariants", "invariants"])
def test_too_many_properties_fall_back_to_reference(claim: str, many: int, tmp_path: Path) -> None:
    result = check(load(tmp_path, HEAD + with_properties(claim, many)).Drawn(), exactly=True)
    assert result.violation is not None
    assert result.violation.name == f"claim{many - 1}"
    (warning,) = result.warnings
    assert re.search(rf"\b{many} (step )?invariants\b.* {many - 2}\b.*\.py:\d+", warning)


@pytest.mark.parametrize(("many", "fits"), [(62, True), (63, True), (64, False)])
def test_witness_count_limit_is_enforced(many: int, fits: bool, tmp_path: Path) -> None:
    claims = "".join((INVARIANT if n < 40 else ON_STEP).format(n=n, bad=9) for n in range(many))
    text = COUNTER.format(claims=re.sub("(    @.*invariant)", r"    @vacuous_unless(moved)\n\1", claims))
    assert (lowering_error(tmp_path, f"def moved(p: Drawn) -> bool:\n    return p.n > 1\n\n{text}") is None) is fits


@pytest.mark.parametrize("many", [62, 63, 64, 65])
def test_process_counts_near_word_size_match_reference(many: int, tmp_path: Path) -> None:
    assert lowering_error(tmp_path, CROWD.format(many=many)) is None


@pytest.mark.parametrize("many", [31, 32, 33, 62, 63, 64, 65, 126, 127])
def test_collection_sizes_near_word_size_match_reference(many: int, tmp_path: Path) -> None:
    names = "\n".join(f"    N{n} = {n}" for n in range(many))
    assert lowering_error(tmp_path, VALUES.format(many=many, names=names)) is None
