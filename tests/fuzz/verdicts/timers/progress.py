"""Compare the temporal and recovery verdicts of timed models with the graph of the integer clock.

Each property says that the model leaves one situation. Like any use of that clock, this refutes only passes.
"""

from collections import Counter
from random import Random
from unittest.mock import patch

import networkx

from quorate.checker import check
from quorate.checker.strategies.recovery import machine_code

from ....codegen.lower.harness import load
from ..disks.system import SplitCase
from ..oracle.recovery import MAX_UNDECIDED, Instance, Lockstep
from ..oracle.search import search
from ..oracle.system import State
from .generator import situation_of
from .system import FreeSystem, TickSystem

FAIRNESS = '    fairness = (WeakFairness("lefts"), WeakFairness("rights"))\n'


def _graph(system, states):
    graph = networkx.MultiDiGraph()
    for state in states:
        for step in system.steps(state):
            if isinstance(step.result, State):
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


def _has_stuck_state(lockstep, states):
    for state in states:
        if lockstep.recovers([state], state.down) is False:
            return True
        if lockstep.undecided >= MAX_UNDECIDED:
            break
    return False


def compare_progress(steps, seed, folder, engine="reference"):
    """Assert that no property passes wrongly. Return their number by kind, verdict and whether the oracle agrees."""
    random, counts, plain = Random(seed), Counter(), SplitCase.load_plain(steps)
    system = TickSystem(plain, {})
    truth = search(system)
    if not truth.exhaustive:
        return counts
    graph, is_fair, broken = _graph(system, truth.states), bool(seed % 2), {}
    source = steps + FAIRNESS if is_fair else steps
    for name in ("recovery", *(f"temporal_{number}" for number in range(5))):
        tests = random.sample(situation_of(system, random.choice(truth.states)), random.randint(1, 3))
        goal = f"not any({' and '.join(tests)} for a in self.lefts for b in self.rights)"
        method = f"    def {name}(self) -> bool:\n        return {goal}\n"
        if name == "recovery":
            method = "    @recovery_goal(reliable=True)\n" + method
            marked = SplitCase.load_plain(steps + method).Model.recovery
            recovering = FreeSystem(plain, {}, is_recovering=True)
            broken[name] = _has_stuck_state(Lockstep([Instance(recovering, marked)], is_generous=True), truth.states)
        else:
            predicate = getattr(SplitCase.load_plain(steps + method).Model, name)
            within = [state for state in graph if not predicate(system.view(state))]
            broken[name] = _can_stay(system, graph.subgraph(within), is_fair)
            method = "    @always_eventually\n" + method
        source += method
    model = load(folder, source).Model
    for name, is_broken in broken.items():
        with patch.object(machine_code, "REFERENCE_WORK", 0):
            verdict = check(model(), properties=[name], exactly=True, engine=engine).verdict.value
        assert not (is_broken and verdict == "holds"), (name, source)
        counts[name.partition("_")[0], verdict, is_broken == (verdict == "violated")] += 1
    return counts
