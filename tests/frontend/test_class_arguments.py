"""Helpers that take a class, compared with CPython."""

import pytest

from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..fuzz.differential import compare
from ..fuzz.source import HEADER

MODEL = """
class Value(Symbol, size=2):
    pass

def first(kind: type[Entry] | type[Vote], items: tuple[Entry | Vote, ...]) -> int:
    for item in items:
        match item:
            case kind():
                return item.term
    return -1

class Node(Process):
    items: Annotated[tuple[Entry | Vote, ...], AtMost(2)] = durable(())
    top: int = parameter("top")
    out: Wide = durable(0)

    def count(self, kind: type = Vote) -> int:
        return sum(isinstance(item, kind) for item in self.items)

    def weigh(self, kind: type[Entry | Vote]) -> int:
        def twice() -> int:
            return 2 * self.count(kind)

        return twice() + (1 if kind is Entry else 0) + (kind != Entry)

    def make(self, kind: type[Vote], term: Small) -> Vote:
        return kind(term)

    def size(self, of: type[Process]) -> int:
        return len(self.members(of))

    @action
    def step(self) -> None:
        self.out = {}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 3
    length: int = 3
"""


def source(expression):
    return HEADER + MODEL.format(expression)


@pytest.mark.parametrize(
    "expression",
    [
        "self.count(Entry) + 3 * self.count() + self.count(kind=Vote)",
        "self.weigh(Entry) + 2 * self.weigh(Vote)",
        "first(Entry, self.items) + 4 * first(Vote, self.items)",
        "self.size(Node) + (self.make(Vote, 1) in self.items)",
    ],
)
def test_a_helper_is_compiled_for_each_class(expression, tmp_path):
    result = compare(source(expression), tmp_path)
    assert not result.failures
    assert result.counts["native passed"] == result.counts["z3 passed"] == 1


def test_a_class_is_not_a_value(tmp_path):
    with pytest.raises(ModelError, match="with one call for each class"):
        compile_model(load(tmp_path, source("self.count(Entry if self.items else Vote)")).Model)


@pytest.mark.parametrize("method", ["set.union", "frozenset.union"])
def test_an_unbound_union_gets_a_form_that_works(method, tmp_path):
    with pytest.raises(ModelError, match=r"frozenset\(\)\.union\(\*sets\)"):
        compile_model(load(tmp_path, source(f"len({method}(*[{{1}}, {{2}}]))")).Model)
