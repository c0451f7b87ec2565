"""Generated models, decided by trying every set of states as the set that a behaviour visits forever."""

import importlib.util
import itertools
import sys
from dataclasses import dataclass
from random import Random

import networkx
import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import check
from quorate.checker.core import Options, Problem, symmetry_of
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.checker.strategies.problem import CompiledProblem
from quorate.checker.strategies.temporal.search import check_temporal

from ..examples import examples
from ..tiers import thin

SIZE = 6
"""States are 0 to SIZE - 1. A step to SIZE is pruned by a bound."""
ACTIONS = "abc"
DECORATORS = {
    "eventually": "eventually",
    "leads_to": "leads_to(whenever=premise)",
    "always_eventually": "always_eventually",
    "eventually_always": "eventually_always",
    "stabilises": "eventually_always(whenever=premise)",
}

SOURCE = """
from typing import Annotated

from quorate.models.language import *

Target = Annotated[int, Range(0, {size})]


class Generated(Protocol):
    last: int = {size} - 1
    at: Annotated[int, Range(0, "last")] = shared(0)
    fairness = ({fairness})

    @initial
    def start(self, at: Target) -> None:
        require({starts})
        self.at = at

    @constraint
    def is_inside(self) -> bool:
        return self.at != {excluded}

    def premise(self) -> bool:
        return {premise}
"""
ACTION = """
    @action
    def {name}(self, to: Target) -> None:
        require({guard})
        self.at = to
"""
PROPERTY = """
    @{decorator}
    def is_{name}(self) -> bool:
        return {goal}
"""


def is_in(expression, values):
    return " or ".join(f"{expression} == {value}" for value in sorted(values)) or f"{expression} < 0"


@dataclass(frozen=True)
class Model:
    edges: frozenset
    starts: frozenset
    excluded: int
    premise: frozenset
    goal: frozenset
    fairness: tuple

    @property
    def source(self):
        fairness = "".join(
            f"{'Strong' if strong else 'Weak'}Fairness(*{sorted(names)}, per={('to',) * per}), "
            for strong, names, per in self.fairness
        )
        starts, premise = is_in("at", self.starts), is_in("self.at", self.premise)
        text = SOURCE.format(size=SIZE, fairness=fairness, starts=starts, excluded=self.excluded, premise=premise)
        for name in ACTIONS:
            pairs = {10 * source + target for source, action, target in self.edges if action == name}
            text += ACTION.format(name=name, guard=is_in("10 * self.at + to", pairs))
        goal = is_in("self.at", self.goal)
        return text + "".join(PROPERTY.format(decorator=d, name=name, goal=goal) for name, d in DECORATORS.items())

    @property
    def graph(self):
        graph = networkx.DiGraph((source, target) for source, _, target in self.edges)
        graph.add_nodes_from(self.starts)
        graph.remove_nodes_from([SIZE, self.excluded])
        return graph.subgraph(reachable(graph, self.starts))

    @property
    def steps(self):
        """The steps that change the state, as (source, action, argument, target)."""
        return [(source, name, to, to) for source, name, to in self.edges if source != to]

    def continued_steps(self, pending):
        """Return the same, but one that leaves the bounds leads to each pending state that agrees about the goal."""
        inside = set(self.graph)

        def stand_ins(to):
            return [to] if to in inside else [s for s in pending if (s in self.goal) == (to in self.goal)] or [to]

        return [(source, name, to, target) for source, name, to, _ in self.steps for target in stand_ins(to)]

    def is_fair(self, states, steps):
        """Return whether a behaviour that takes every step within `states` forever is fair."""
        for strong, names, per in self.fairness:
            for arguments in [[each] for each in range(SIZE + 1)] if per else [range(SIZE + 1)]:
                ends = [(s, t) for s, name, to, t in steps if name in names and s in states and to in arguments]
                enabled = {source for source, _ in ends}
                if (enabled if strong else enabled == states) and not any(target in states for _, target in ends):
                    return False
        return True

    def limits(self, graph, steps):
        subsets = (set(each) for size in range(1, SIZE + 2) for each in itertools.combinations(graph, size))
        return [s for s in subsets if networkx.is_strongly_connected(graph.subgraph(s)) and self.is_fair(s, steps)]

    def pending(self, name, graph, raised):
        stays = name in ("eventually_always", "stabilises")
        return reachable(graph if stays else graph.subgraph(set(graph) - self.goal), raised)

    def is_violated(self, name, graph, steps, raised):
        return any(each - self.goal for each in self.limits(graph.subgraph(self.pending(name, graph, raised)), steps))

    def verdicts(self):
        graph = self.graph
        limits = self.limits(graph, self.steps)
        premise = self.premise & set(graph)
        triggers = {"eventually": self.starts & set(graph), "leads_to": premise, "stabilises": premise}
        verdicts = {}
        for name in DECORATORS:
            raised = triggers.get(name, set(graph))
            is_violated = self.is_violated(name, graph, self.steps, raised)
            steps = self.continued_steps(self.pending(name, graph, raised))
            is_suspect = self.is_violated(name, networkx.DiGraph((s, t) for s, *_, t in steps), steps, raised)
            if name not in ("eventually_always", "stabilises"):
                raised = raised - self.goal or raised
            is_exercised = len(graph) > len(self.starts) or any(s != t for s, t in graph.edges)
            is_exercised = is_exercised and any(each <= reachable(graph, raised) for each in limits)
            holds = is_exercised and not is_suspect
            verdicts[f"is_{name}"] = "violated" if is_violated else "holds" if holds else "inconclusive"
        return verdicts


def reachable(graph, sources):
    return {node for source in sources if source in graph for node in (source, *networkx.descendants(graph, source))}


def generate(seed):
    """Draw a model uniformly: Hypothesis prefers small collections, which seldom have nested cycles."""
    random = Random(seed)

    def some(values, least, most):
        return frozenset(random.sample(values, random.randint(least, most)))

    targets = range(SIZE + random.randint(0, 1))
    edges = some(list(itertools.product(range(SIZE), ACTIONS, targets)), 8, 20)
    return Model(
        edges=edges | {(0, "a", 1)},  # so that the model has a step
        starts=random.choice([{0}, {0}, {0, 2}]),
        excluded=random.choice([SIZE, SIZE, SIZE - 1]),
        premise=some(range(SIZE), 0, 3),
        goal=some(range(SIZE), 1, random.choice([2, SIZE])),
        fairness=tuple(
            (random.random() < 0.6, some(ACTIONS, 1, 2), random.random() < 0.4) for _ in range(random.randint(1, 4))
        ),
    )


models = st.integers(0, 2**32).map(generate)
_numbers = itertools.count()


def load(model, folder):
    name = f"generated_temporal_{next(_numbers)}"
    (folder / f"{name}.py").write_text(model.source)
    spec = importlib.util.spec_from_file_location(name, folder / f"{name}.py")
    sys.modules[name] = module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module.Generated()


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("generated")


def compare_with_oracle(model, folder):
    system = System(load(model, folder))
    problem = Problem(system, PropertyEvaluator(system), symmetry_of(system, frozenset(), False))
    names = [f"is_{name}" for name in DECORATORS]
    result = check_temporal(
        "reference", CompiledProblem(compile_model(system.protocol), problem, ()), names, Options(go_on=True)
    )
    assert result.properties == model.verdicts()
    assert result.distinct_states == len(model.graph)


@examples(40)
@given(model=models)
def test_the_reference_engine_agrees_with_the_oracle(model, folder):
    compare_with_oracle(model, folder)


@thin("40")
@pytest.mark.parametrize("count", [40, 400])
def test_the_reference_engine_agrees_with_the_oracle_on_many_models(count, folder):
    for seed in range(count):
        compare_with_oracle(generate(seed), folder)


@examples(8)
@given(model=models)
def test_the_native_engine_agrees_with_the_oracle_and_the_reference_engine(model, folder):
    protocol = load(model, folder)
    native, reference = (check(protocol, engine=engine, go_on=True, exactly=True) for engine in ("native", "reference"))
    assert native.properties == model.verdicts()
    for field in ("verdict", "distinct_states", "generated_states", "depth", "cut", "actions", "warnings"):
        assert getattr(native, field) == getattr(reference, field)
    assert [each.trace.moments for each in native.violations] == [each.trace.moments for each in reference.violations]
