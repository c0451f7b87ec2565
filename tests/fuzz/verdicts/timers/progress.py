"""Compare the temporal and recovery verdicts of timed models with the graph of the integer clock.

Each property says that the model leaves one situation. Like any use of that clock, this refutes only passes.
"""

from collections import Counter
from random import Random

import networkx

from quorate.checker import check

from ....native.lowering import load
from ..disks.system import SplitCase
from ..oracle.search import search
from ..oracle.system import State
from .generator import situation_of
from .system import FreeSystem, TickSystem

FAIRNESS = '    fairness = (WeakFairness("lefts"), WeakFairness("rights"))\n'


def _graph(system, states):
    """Return the graph of the steps from the states and their successors."""
    graph, pending = networkx.MultiDiGraph(), list(states)
    graph.add_nodes_from(states)
    while pending:
        state = pending.pop()
        for step in system.steps(state):
            if isinstance(step.result, State):
                if step.result not in graph:
                    pending.append(step.result)
                graph.add_edge(state, step.result, step=step)
    return graph


def _movers(state, steps):
    """Return the processes that change the state in one of the steps. A start is a change, even of an equal timer."""
    changes = (each for each in steps if each.result is not None and (each.result != state or "tick" in each.marks))
    return {each.marks["process"] for each in changes if "process" in each.marks}


def _can_stay(system, graph, is_fair):
    """Return whether the graph has a fair cycle in which time passes."""
    for states in networkx.strongly_connected_components(graph):
        edges = list(graph.subgraph(states).edges(data="step"))
        if not any("tick" in step.marks for _, _, step in edges):
            continue
        if not is_fair:
            return True
        waiting = set.intersection(*(_movers(state, system.free_steps(state)) for state in states))
        if waiting <= set().union(*(_movers(state, [step]) for state, _, step in edges)):
            return True
    return False


def _is_stuck(plain, states, is_left):
    """Return whether one of the states cannot reach the goal, although timers may expire in any order."""
    system = FreeSystem(plain, {}, is_recovering=True)
    graph = _graph(system, states)
    goals = [state for state in graph if is_left(state)]
    recovered = {state for layer in networkx.bfs_layers(graph.reverse(copy=False), goals) for state in layer}
    return not recovered.issuperset(states)


def compare_progress(source, seed, folder, engine="reference"):
    """Assert that no property passes wrongly. Return their number by kind, verdict and whether the oracle agrees."""
    random, counts, plain = Random(seed), Counter(), SplitCase.load_plain(source)
    system = TickSystem(plain, {})
    truth = search(system)
    if not truth.exhaustive:
        return counts
    graph, is_fair, broken = _graph(system, truth.states), bool(seed % 2), {}
    if is_fair:
        source += FAIRNESS
    for number in range(6):
        tests = random.sample(situation_of(system, random.choice(truth.states)), random.randint(1, 3))
        goal = f"not any({' and '.join(tests)} for a in self.lefts for b in self.rights)"
        predicate = eval(f"lambda self: {goal}")

        def is_left(state, predicate=predicate):
            return predicate(system.view(state))

        within = [state for state in graph if not is_left(state)]
        # A goal sees a process that is down in its initial state, which the oracle's view does not.
        if number == 0 and "stays_down" not in source:
            name, decorator = "recovery", "recovery_goal(reliable=True)"
            broken[name] = _is_stuck(plain, within, is_left)
        else:
            name, decorator = f"temporal_{number}", "always_eventually"
            broken[name] = _can_stay(system, graph.subgraph(within), is_fair)
        source += f"    @{decorator}\n    def {name}(self) -> bool:\n        return {goal}\n"
    model = load(folder, source).Model
    for name, is_broken in broken.items():
        verdict = check(model(), properties=[name], exactly=True, engine=engine).verdict.value
        assert not (is_broken and verdict == "holds"), (name, source)
        counts[name.partition("_")[0], verdict, is_broken == (verdict == "violated")] += 1
    return counts
