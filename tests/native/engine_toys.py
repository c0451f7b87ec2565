"""Toy state graphs that implement both the reference and the native interfaces."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from types import MappingProxyType, SimpleNamespace
from typing import Any, ClassVar, cast

from quorate.checker.codegen.interfaces.packed_steps import FIXED_MOVES, ModelCode, PortableCode
from quorate.checker.core import Limits, Options, Problem, Symmetry
from quorate.checker.engines.native.base.linker import NativeProgram
from quorate.checker.engines.native.base.model import NativeModel
from quorate.checker.engines.reference import ReferenceExplorer
from quorate.checker.semantics import (
    Cut,
    Outcome,
    Property,
    PropertyEvaluator,
    PropertyFailed,
    State,
    Step,
    StepFailed,
    System,
    Tried,
)
from quorate.checker.semantics.steps import Kind

FACTOR = 0x9E3779B97F4A7C15
TEXT = """
def step(s: Words, m: Words, out: Words, tags: Words) -> Word:
    n = s[0]
    if ASKS[n]:
        return -1
    for e in range(FIRST_EDGE[n], FIRST_EDGE[n + 1]):
        j = e - FIRST_EDGE[n]
        out[j * K] = TARGET[e]
        for i in range(1, K):
            out[j * K + i] = mul(TARGET[e] + i, FACTOR)
        tags[j] = TAG[e]
    return FIRST_EDGE[n + 1] - FIRST_EDGE[n]

def state_verdict(s: Words, m: Words) -> Word:
    m[0] = s[0]
    return VERDICT[m[0]]

def outside(s: Words, m: Words) -> Word:
    return SIDE

def witness(s: Words, m: Words, unseen: Word) -> Word:
    return WITNESS[s[0]] & unseen
"""
CANON = """
def canon(s: Words, m: Words) -> Word:
    n = CANONICAL[s[0]]
    s[0] = n
    for i in range(1, K):
        s[i] = mul(n + i, FACTOR)
"""

Link = Callable[[ModelCode], NativeProgram]
"""Either `compile_program` or `interpret_program`."""


@dataclass(frozen=True)
class Edge:
    """A step that succeeds, is pruned or fails. `broken` masks the violated step invariants."""

    to: int = 0
    title: str = "go"
    kind: str = "state"  # "cut", "assertion", "error"
    broken: int = 0
    error: bool = False


@dataclass(frozen=True)
class Node:
    """A state. `broken` masks the violated invariants; `asks` defers expansion to the reference engine."""

    edges: tuple[Edge, ...] = ()
    within: bool = True
    broken: int = 0
    error: bool = False
    witness: int = 0
    asks: bool = False
    unsure: bool = False


def state_of(n: int) -> State:
    return State((n,), (), None, (), frozenset())


class NetworklessSystem:
    """A system that is its own protocol and has no network."""

    network = None
    listed_steps = MappingProxyType({})
    refs = ()
    shape = SimpleNamespace(draws=())

    @property
    def protocol(self) -> object:
        return self


@dataclass
class Graph(NetworklessSystem):
    """A state graph. `canonical` maps nodes to representatives; `overrides` corrupts the native tables."""

    nodes: list[Node]
    start: list[int] = field(default_factory=lambda: [0])
    canonical: list[int] = field(default_factory=list)
    words: int = 2
    observes: bool = False
    isolation = None
    overrides: Mapping[str, tuple[int, ...]] = field(default_factory=dict)

    titles = ("go", "run")
    bounds = ("top", "side")
    properties = ("i0", "i1", "i2")
    step_properties = ("s0", "s1")
    witnesses = ("i0", "i1")
    scratch = 4

    @property
    def out(self) -> int:
        return max(1, max(len(node.edges) for node in self.nodes))

    @property
    def text(self) -> str:
        return TEXT + (CANON if self.canonical else "")

    @property
    def constants(self) -> dict[str, int]:
        return {"FACTOR": FACTOR - 2**64, "K": self.words, "SIDE": self.bounds.index("side")}

    @property
    def tables(self) -> dict[str, tuple[int, ...]]:
        edges = [edge for node in self.nodes for edge in node.edges]
        firsts = [0]
        for node in self.nodes:
            firsts.append(firsts[-1] + len(node.edges))
        found = {
            "ASKS": tuple(int(node.asks) for node in self.nodes),
            "FIRST_EDGE": tuple(firsts),
            "TARGET": (*(edge.to for edge in edges), 0),
            "TAG": (*(self._tag(edge) for edge in edges), 0),
            "VERDICT": tuple(self._verdict(node) for node in self.nodes),
            "WITNESS": tuple(node.witness for node in self.nodes),
            "CANONICAL": tuple(self.canonical) or (0,),
        }
        return found | dict(self.overrides)

    def _tag(self, edge: Edge) -> int:
        if edge.kind == "cut":
            return 1 | self.bounds.index(edge.title) << 8
        number = self.titles.index(edge.title) << 8
        if edge.kind != "state":
            return 2 | number
        return number | edge.broken << 32 | edge.error << 2

    def _verdict(self, node: Node) -> int:
        return node.within | node.error << 1 | node.unsure << 2 | node.broken << 3

    def encode(self, state: State) -> list[int]:
        n = state.shared[0]
        return [n, *(((n + i) * FACTOR) % 2**64 for i in range(1, self.words))]

    @property
    def messages_at(self) -> int:
        return self.words

    def decode(self, words: list[int]) -> State:
        return state_of(words[0])

    def ruled_out(self, state: object) -> tuple[str, ...]:
        return ()

    def attempts(self, state: State | None) -> Iterator[tuple[Step, Tried | StepFailed]]:
        if state is None:
            for n in self.start:
                yield Step(Kind.INITIAL, "initial"), Outcome(state_of(n))
            return
        for i, edge in enumerate(self.nodes[state.shared[0]].edges):
            step = Step(Kind.ACTION, edge.title, None, (i,))
            if edge.kind == "cut":
                yield step, Cut(edge.title)
            elif edge.kind == "state":
                yield step, Outcome(state_of(edge.to))
            else:
                yield step, StepFailed(step, AssertionError() if edge.kind == "assertion" else ValueError("error"))

    def left_out(self, state: State) -> str | None:
        return None if self.within(state) else "side"

    def within(self, state: State) -> bool:
        return self.nodes[state.shared[0]].within

    def as_problem(self, evaluator: GraphEvaluator) -> Problem:
        return Problem(
            cast(System, self), cast(PropertyEvaluator, evaluator), cast(Symmetry, _Symmetry(self.canonical))
        )


class _Symmetry:
    names = orbits = ()

    def __init__(self, canonical: list[int]) -> None:
        self._canonical = canonical

    def canonical(self, state: State) -> State:
        return state_of(self._canonical[state.shared[0]]) if self._canonical else state

    def check(self, state: State, evaluator: PropertyEvaluator) -> None:
        pass


class GraphEvaluator:
    """Property evaluator for a graph. An error is raised after the state's violations."""

    def __init__(self, graph: Graph) -> None:
        self._graph = graph
        self.unseen = (1 << len(graph.witnesses)) - 1

    def broken(self, state: State) -> Iterator[Property]:
        node = self._graph.nodes[state.shared[0]]
        yield from _named(node.broken, self._graph.properties)
        if node.error:
            raise PropertyFailed("i2", KeyError("error"))

    def of_state(self, state: State) -> Iterator[Property]:
        yield from self.broken(state)
        self.unseen &= ~self._graph.nodes[state.shared[0]].witness

    def of_step(self, before: State, step: Step, after: State) -> Iterator[Property]:
        edge = self._graph.nodes[before.shared[0]].edges[step.arguments[0]]
        yield from _named(edge.broken, self._graph.step_properties, on_step=True)
        if edge.error:
            raise PropertyFailed("s1", KeyError("error"))


@dataclass(frozen=True)
class _Named:
    name: str
    on_step: bool


def _named(mask: int, names: tuple[str, ...], on_step: bool = False) -> Iterator[Property]:
    for i, name in enumerate(names):
        if mask >> i & 1:
            yield cast(Property, _Named(name, on_step))


def for_walks(code: ModelCode) -> ModelCode:
    """Mark a toy's code as code for walks. It has no moves, so a walk computes all its steps."""
    return cast(ModelCode, replace(PortableCode.of(code), constants={**code.constants, FIXED_MOVES: 0}))


def native_model(problem: Problem, code: ModelCode, program: NativeProgram) -> NativeModel:
    return NativeModel(problem.system, problem.evaluator, problem.symmetry, code=code, program=program)


def explore_by_reference(
    graph: Graph, limits: Limits | None = None, **options: Any
) -> tuple[str, ReferenceExplorer, GraphEvaluator]:
    """Explore a graph on the reference engine."""
    evaluator = GraphEvaluator(graph)
    explorer = ReferenceExplorer(graph.as_problem(evaluator), Options(limits or Limits(), **options))
    return explorer.run(), explorer, evaluator


def grid(side: int, **last: Any) -> Graph:
    """Build a square grid with steps up and right. `last` sets the attributes of the far corner."""
    nodes = []
    for i in range(side * side):
        up = Edge(i + side) if i + side < side * side else Edge(title="top", kind="cut")
        right = Edge(i + 1, "run") if (i + 1) % side else Edge(title="side", kind="cut")
        nodes.append(Node((up, right), **(last if i == side * side - 1 else {})))
    return Graph(nodes)


@dataclass
class Counters(NetworklessSystem):
    """`count` four-bit counters from 0 to `top`, padded with derived words. State `bad` violates "low"."""

    count: int
    top: int
    bad: int = -1
    words: int = 3
    observes: bool = False
    isolation = None

    titles = ("up",)
    bounds = ("top",)
    properties = ("low",)
    step_properties = ()
    witnesses = ()
    scratch = 1
    tables: ClassVar[dict[str, tuple[int, ...]]] = {}
    text = """
def step(s: Words, m: Words, out: Words, tags: Words) -> Word:
    for i in range(COUNT):
        if (s[0] >> (4 * i)) & 15 < TOP:
            out[i * K] = s[0] + (1 << (4 * i))
            for k in range(1, K):
                out[i * K + k] = mul(out[i * K], k)
            tags[i] = 0
        else:
            tags[i] = 1
    return COUNT

def state_verdict(s: Words, m: Words) -> Word:
    return 9 if s[0] == BAD else 1

def outside(s: Words, m: Words) -> Word:
    return 0

def witness(s: Words, m: Words, unseen: Word) -> Word:
    return 0
"""

    @property
    def out(self) -> int:
        return self.count

    @property
    def constants(self) -> dict[str, int]:
        return {"COUNT": self.count, "TOP": self.top, "K": self.words, "BAD": self.bad}

    def encode(self, state: State) -> list[int]:
        n = state.shared[0]
        return [n, *(n * k % 2**64 for k in range(1, self.words))]

    @property
    def messages_at(self) -> int:
        return self.words

    def decode(self, words: list[int]) -> State:
        return state_of(words[0])

    def attempts(self, state: State | None) -> Iterator[tuple[Step, Tried | StepFailed]]:
        if state is None:
            yield Step(Kind.INITIAL, "initial"), Outcome(state_of(0))
            return
        n = state.shared[0]
        for i in range(self.count):
            up = Outcome(state_of(n + (1 << 4 * i)))
            yield Step(Kind.ACTION, "up", None, (i,)), up if n >> 4 * i & 15 < self.top else Cut("top")

    def left_out(self, state: State) -> str | None:
        return None

    def within(self, state: State) -> bool:
        return True

    def broken(self, state: State) -> Iterator[Property]:
        return _named(int(state.shared[0] == self.bad), self.properties)

    def of_state(self, state: State) -> Iterator[Property]:
        return self.broken(state)

    def of_step(self, before: State, step: Step, after: State) -> Iterator[Property]:
        return iter(())

    def as_problem(self) -> Problem:
        """Use this object as both system and evaluator, without symmetry."""
        return Problem(cast(System, self), cast(PropertyEvaluator, self), cast(Symmetry, _Symmetry([])))
