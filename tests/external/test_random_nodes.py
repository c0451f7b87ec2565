"""Random automata as nodes, with unsynced messages and connections. The tables must agree with the reference system."""

from random import Random
from typing import Annotated
from unittest.mock import patch

from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import with_node
from quorate.checker.core import Statistics, check_transition
from quorate.checker.engines.external import projections
from quorate.checker.engines.external.activity import Activity
from quorate.checker.engines.external.exhaustive import explore
from quorate.checker.engines.external.rounds import Rounds
from quorate.checker.engines.external.walker import Walker
from quorate.checker.semantics import Outcome
from quorate.checker.strategies.external.jobs import Selection
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    External,
    Fifo,
    LostDisk,
    MessageSet,
    Protocol,
    Range,
    action,
    between_crashes,
    cluster,
    design_rule,
    durable,
    ghost,
    history,
    invariant,
    require,
    step_invariant,
)
from quorate.traces.stored.states import decode_state, encode_state

from ..examples import examples

EVERYTHING = Selection(None, ())
NETWORKS = MessageSet(), Bag(duplicates=1, loses=True, capacity=2), Fifo(capacity=2), Fifo(loses=True, capacity=1)
FAULTS = (Crash(1),), (Crash(1),), (Crash(1, stays_down=True),), (LostDisk(1), Crash(1))
MAX_STATES = 1200


class Automaton(External):
    mode: Annotated[int, Range(0, "modes")] = durable(0)
    flag: bool = durable(False)
    pokes: Annotated[int, Range(0, "pokes")] = ghost(0)

    @action
    def poke(self) -> None:
        require(not self.flag)
        self.pokes += 1
        self.call("poke", flag=self.mode > 0)


class Automata(Protocol):
    nodes: Cluster[Automaton] = cluster(2)
    modes: int = 2
    pokes: int = 1
    was_top: bool = ghost(False)

    @history
    def remember(self, before: Automata) -> None:
        self.was_top |= all(node.mode == 2 for node in before.nodes)

    @invariant
    def apart(self) -> bool:
        return not all(node.mode == 1 and node.flag for node in self.nodes)

    @invariant
    def never_back(self) -> bool:
        return not self.was_top or any(node.mode for node in self.nodes)

    @step_invariant
    @design_rule
    def rises(self, after: Automata) -> bool:
        return all(after.nodes[node.id].mode >= node.mode or node.flag for node in self.nodes)

    @step_invariant
    @between_crashes
    def stays_flagged(self, after: Automata) -> bool:
        return all(not node.flag or after.nodes[node.id].flag or node.mode for node in self.nodes)


def generate(seed):
    random = Random(seed)
    inputs, table = random.choice([[], ["disconnect"]]), {}

    def draw(key):
        own, (me, mode, flag, _) = Random(f"{seed} {key}"), key
        count = own.choice([1, 2] if "poke" in key[3] else [0, 0, 0, 0, 1])
        sent = [{"to": 1 - me, "body": own.randrange(2), "unsynced": own.random() < 0.5} for _ in range(count)]
        return own.choice([mode, mode, mode + 1, 1]), flag != (own.random() < 0.2), sent

    def reply(history):
        mode, flag, sent = 0, False, []
        for each in history[1:]:
            key = history[0]["node"], mode, flag, str(sorted(each.items()))
            mode, flag, sent = table.get(key) or table.setdefault(key, draw(key))
        return {"sent": sent, "fields": {"mode": mode, "flag": flag}, "hidden": 0, "inputs": inputs}

    members = {"network": random.choice(NETWORKS), "faults": random.choice(FAULTS), "__module__": __name__}
    return with_node(type("Automata", (Automata,), members), reply)()


def search(problem):
    """Return the states without their histories, and each change of the fields with the properties that it breaks."""
    system, seen, changes, pending = problem.system, set(), set(), [None]
    for before in pending:
        if len(seen) > MAX_STATES:
            return None
        for step, tried in system.attempts(before):
            if not isinstance(tried, Outcome):
                continue
            state = anonymous(tried.state)
            for finding in check_transition(system, problem.evaluator, before, step, tried.state):
                changes.add((anonymous(before)[:2], finding.name))
            if state not in seen:
                seen.add(state)
                pending.append(tried.state)
    for state in pending[1::20]:
        assert decode_state(system, encode_state(system, state), "").network == state.network
    return seen, changes


def anonymous(state):
    return state._replace(processes=tuple(fields[1:] for fields in state.processes))


def observed(tables, number):
    *views, ghosts = tables.observations.listed[number]
    fields = tuple(tables.observations.views.listed[view].fields[1:] for view in views)
    return tables.observations.projections.ghosts.listed[ghosts], fields


def run(protocol, problem, sampler):
    """Return the statistics, the fields and the violations of one engine, after retaking its counterexamples."""
    statistics, system = Statistics(), problem.system
    with EVERYTHING.tables(protocol, Activity()) as tables:
        for found in sampler(tables, statistics, 0, 30).run(60) if sampler else explore(tables, statistics):
            if found and not found.is_pruned:
                assert tables.nodes.audit(list(tables.claims(found.events)))
                state = next(system.initial())[1].state
                for step in (tables.events[event].step for event in found.events):
                    before, state = state, system.take(state, step).state
                assert found.name in [f.name for f in check_transition(system, problem.evaluator, before, step, state)]
        violations = tables.observations.violations.items()
        broken = {(observed(tables, change[0]), name) for change, names in violations for name in names}
        return statistics, {observed(tables, n) for n in range(len(tables.observations.listed))}, broken


def compare(seed):
    """Assert that the engines agree on a random node. Return False if it has too many states."""
    protocol = generate(seed)
    problem = EVERYTHING.problem(protocol)
    if (expected := search(problem)) is None:
        return False
    states, violations = expected
    if isinstance(type(protocol).network, MessageSet):
        states = {state._replace(network=()) for state in states}
    statistics, every, broken = run(protocol, problem, None)
    assert (statistics.distinct, every, broken) == (len(states), {state[:2] for state in states}, violations)
    for sampler in (Walker, Rounds):
        _, some, broken = run(protocol, problem, sampler)
        assert some <= every
        assert broken <= violations
    return True


@examples(15)
@given(st.integers(0, 10**9), st.sampled_from([1, 3, 100]))
def test_the_engines_agree_on_random_nodes(seed, patience):
    with patch.object(projections, "REVIEW_RUNS", patience):
        assert any(compare(each) for each in range(seed, seed + 50))
