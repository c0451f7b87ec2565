"""On 64-bit overflow, generated code falls back to the reference engine instead of giving a wrong result."""

from __future__ import annotations

from itertools import product
from pathlib import Path

from quorate.checker import check
from quorate.checker.semantics import Outcome

from .harness import HEAD, LoweringHarness, load

EXPRESSIONS = (
    "x + x + x + x + y + y + y + y",
    "x - y - y - y - y + x",
    "x * y * x * y * 3",
    "(x * y + x) // -1 // (y if y != 0 else 1)",
    "(x * y - x) % (y if y != 0 else 1)",
    "abs(-x * 4 - y) * 2",
    "sum(n * n + x for n in (x, y, x, y, x, y))",
    "max(x * 4, y * 4) * 2",
    "1152921504606846976 * 3 + 1 + x + y",
    "(x * 8, y * 8)[0] + (x * 8, y * 8)[1]",
    "sum((n + 1) * 4 for n in (*self.row, x * 2))",
    "len(range(x, y, 5)) if abs(x - y) < 99 else 0",
)
PROBE = """
    @action
    def probe_{number}(self) -> None:
        require(self.turn == {number})
        x, y = self.x, self.y
        self.out = ({text}) % 997
"""
MAX_INT = 2**62 - 1
MODEL = f"""
Great = Annotated[int, Range(-{MAX_INT}, {MAX_INT})]


class Drawn(Protocol):
    turn: Annotated[int, Range(0, 99)] = shared(0)
    out: Annotated[int, Range(0, 997)] = shared(0)
    x: Great = shared(0)
    y: Great = shared(0)
    row: Annotated[tuple[Great, ...], AtMost(2)] = shared(())
"""
SMALL = (0, 1, -1, 7, 2**7, -(2**7))
LARGE = (2**31, -(2**31), 2**31 + 1, 2**61, -(2**61), MAX_INT, -MAX_INT)


def test_large_arithmetic_matches_reference_or_falls_back(tmp_path: Path) -> None:
    probes = "".join(PROBE.format(number=number, text=text) for number, text in enumerate(EXPRESSIONS))
    harness = LoweringHarness(load(tmp_path, HEAD + MODEL + probes).Drawn(), compiled=True)
    (_, first), *_ = harness.system.attempts(None)
    assert isinstance(first, Outcome)
    for turn, x, y in product(range(len(EXPRESSIONS)), SMALL + LARGE, SMALL + LARGE):
        harness.check_steps(first.state._replace(shared=(turn, 0, x, y, (x, y))))
    assert not [state for state in harness.asked if {*state.shared[2:4]} <= {*SMALL}]


SQUARES = """
class Drawn(Protocol):
    x: Annotated[int, Range(0, 2147483648)] = shared(0)

    @action
    def jump(self) -> None:
        self.x = 2147483648

    @invariant
    def small(self) -> bool:
        return self.x * self.x + self.x * self.x < 10
"""


def test_violation_is_found_when_the_invariant_overflows(tmp_path: Path) -> None:
    result = check(load(tmp_path, HEAD + SQUARES).Drawn(), cached=False, exactly=True)
    assert result.violation is not None
