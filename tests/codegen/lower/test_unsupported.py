"""Constructs that cannot be lowered are reported with their source location."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from quorate.checker import Result, check, simulate
from quorate.models.language import ModelError, Protocol

from .harness import HEAD, LoweringHarness, check_lowering, load

MODEL = """
Signed = Annotated[int, Range(-4, 5)]
Great = Annotated[int, Range(-9000000, 9000000)]


class Node(Process):
    a: Signed = durable(0)
    b: Signed = durable(0)
    great: Great = durable(0)
    path: Annotated[tuple[Signed, ...], AtMost(3)] = durable(())
    out: Great = durable(0)

    @action
    def probe(self) -> None:
        self.out = 1
        PROBE


class Drawn(Protocol):
    nodes: Cluster[Node] = cluster(2)
"""

UNSUPPORTED = {
    "step": "self.out = sum(range(self.a, self.b, self.path[0]))",
    "repeated": "self.out = len((0, 1) * self.great)",
    "literal": "self.out = self.a * 2305843009213693952",
    "local": "rows = ();|for n in self.path:;|    rows = (*rows, Map({n: n}));|self.out = len(rows)",
}


@pytest.mark.parametrize("why", UNSUPPORTED)
def test_unsupported_construct_reports_its_line(why: str, tmp_path: Path) -> None:
    lines = UNSUPPORTED[why].replace(";|", "\n        ")
    text = HEAD + MODEL.replace("PROBE", lines)
    with pytest.raises(ModelError) as caught:
        LoweringHarness(load(tmp_path, text).Drawn())
    assert caught.value.code == "not-native"
    assert caught.value.place is not None
    first = text[: text.index(lines)].count("\n") + 1
    assert first <= caught.value.place.line <= first + lines.count("\n")


SPARSE = {
    "keys": "self.out = len({self.a: 1, self.b: 2})",
    "set": "self.out = len(frozenset((n, m, k, self.great) for n in self.path for m in self.path for k in self.path))",
    "compared": "self.out = int([{self.a} for n in range(self.great)] == [{self.a + 8000000}])",
}


@pytest.mark.parametrize("why", SPARSE)
def test_a_temporary_over_a_large_type_is_lowered(why: str, tmp_path: Path) -> None:
    text = HEAD + MODEL.replace("PROBE", SPARSE[why]).replace("durable(())", "durable((1, -2))")
    harness = check_lowering(
        load(tmp_path, text.replace("great: Great = durable(0)", "great: Great = durable(2)")).Drawn()
    )
    assert harness.compared
    assert not harness.asked


OVERFLOWING_MODEL = """
class Node(Process):
    n: Annotated[int, Range(0, "top")] = durable(0)

    @action
    def up(self) -> None:
        self.n += 1


class Drawn(Protocol):
    nodes: Cluster[Node] = cluster(1)
    top: int = 70

    def great(self) -> bool:
        total = 1
        for node in self.nodes:
            for _ in range(node.n):
                total *= 2
        return total > 0
"""
PREDICATES = {
    "invariant": "    @invariant\n    def asked(self) -> bool:\n        return self.great()",
    "constraint": "    @constraint\n    def asked(self) -> bool:\n        return self.great()\n\n"
    "    @invariant\n    def fine(self) -> bool:\n        return True",
    "witness": "    def small(self) -> bool:\n        return not self.great()\n\n"
    "    @vacuous_unless(small)\n    @invariant\n    def asked(self) -> bool:\n        return True",
}


def search(protocol):
    return check(protocol, exactly=True)


def walk(protocol):
    return simulate(protocol, walks=5)


@pytest.mark.parametrize(
    ("kind", "run"), [*((kind, search) for kind in PREDICATES), ("invariant", walk), ("constraint", walk)]
)
def test_fallback_warning_names_the_overflowing_predicate(
    kind: str, run: Callable[[Protocol], Result], tmp_path: Path
) -> None:
    text = f"{HEAD}{OVERFLOWING_MODEL}\n{PREDICATES[kind]}\n"
    result = run(load(tmp_path, text).Drawn())
    line = text[: text.index("def asked")].count("\n") + 1
    assert result.engine == "reference"
    assert re.search(r"\basked\b", result.warnings[0])
    assert f".py:{line}:" in result.warnings[0]
