"""Compare the steps of a model with those for which Z3 finds real times, along random runs.

The product must allow each step that has real times. Its exact variant and the times of its traces must allow no other.
"""

from collections import Counter
from random import Random

import z3

from quorate.checker.semantics import Outcome, System
from quorate.checker.semantics.timers.running import running_timers
from quorate.checker.semantics.timers.timing import FAILED, ExactTime
from quorate.models.language.protocol import with_extension
from quorate.traces import Moment, Trace
from quorate.traces.stored.states import encode_state
from quorate.traces.timing.times import find_times

from ..oracle.language import Timer
from ..oracle.system import PRUNED
from .case import agrees
from .system import FreeSystem


def _constraints(oracle, state, step, number, rates=None):
    """Yield the conditions on the time of a step, with free clocks or at fixed rates. A timer's age counts steps."""
    now, last, starts = z3.Real(number), z3.Real(number - 1), oracle.starts_timer(step.result)
    yield now > last if starts else now >= last
    for owner, timer in oracle.timers(state):
        if oracle.keeps_time(state, owner):
            factors = (rates[owner], rates[owner]) if rates else (1, oracle.rate)
            least, most = (z3.RealVal(str(each * timer.duration)) for each in factors)
            elapsed = now - z3.Real(number - timer.age)
            yield elapsed < most if starts else elapsed <= most
            if step.marks.get("expiry") == (owner, timer):
                yield elapsed >= least


def _expected(oracle, step):
    """Return what identifies a step, apart from the values of fields."""
    after, timers = step.result, {}
    for ref, names, values in zip(oracle.refs, oracle.storage, after.fields, strict=False):
        for name, value in zip(names, values, strict=True):
            if type(value) is Timer:
                timers.setdefault((repr(ref), value), []).append(name)
    shared = sorted((ref, timer.age or 0, names) for (ref, timer), names in timers.items())
    messages = sorted((repr(each.sender), repr(each.to), type(each.message).__name__) for each in after.network)
    failed, down = (sorted(map(repr, each)) for each in (after.faulty, after.down))
    return "expiry" in step.marks, shared, messages, failed, down, after.budgets[2:]


class _Follower:
    """The product's run beside the oracle's."""

    def __init__(self, model):
        self.system = System(model())
        self.moments, self.ages = [Moment.of(*next(iter(self.system.initial())))], {}

    def successors(self):
        for step, tried in self.system.attempts(self.moments[-1].state):
            if isinstance(tried, Outcome):
                encoded, timers = encode_state(self.system, tried.state), {}
                for each in running_timers(self.system, tried.state):
                    timers.setdefault((repr(each.process), each.tag), []).append(each.field.name)
                ages = {key: self.ages.get(key, -1) + 1 for key in timers}
                identity = (
                    step.name.startswith("expire_"),
                    sorted((key[0], ages[key], names) for key, names in timers.items()),
                    sorted((each["src"], each["dst"], each["type"]) for each in encoded["network"]["messages"]),
                    encoded["shared"].get(FAILED, []),
                    [name for fault in encoded["faults"] for name in fault["down"]],
                    tuple(fault["left"] for fault in encoded["faults"]),
                )
                yield identity, encoded, [*self.moments, Moment.of(step, tried)], ages


def compare_runs(case, seed, runs, length=14):
    """Assert that the product allows every possible step, and that its times and its exact variant allow no other.

    Return the number of steps by whether they are possible, and whether margins allow them.
    """
    random, counts, oracle = Random(seed), Counter(), FreeSystem(case.plain, {})
    followers = [_Follower(case.model), _Follower(with_extension(case.model, ExactTime()))]
    for run in range(runs):
        state, solver, steady = oracle.initial, z3.SimpleSolver(), z3.SimpleSolver()
        rates = [Random(f"{seed} {run} {each}").choice([1, oracle.rate]) for each in oracle.refs]
        for each in followers:
            each.moments, each.ages = each.moments[:1], {}
        for number in range(1, length):
            offered, choices = [list(each.successors()) for each in followers], []
            for step in oracle.steps(state):
                if step.result == PRUNED:  # a full queue ends it before there is a state to compare
                    continue
                needs, wanted = list(_constraints(oracle, state, step, number)), _expected(oracle, step)
                is_possible = solver.check(z3.And(needs)) == z3.sat
                loose, exact = (
                    next((rest for key, now, *rest in own if key == wanted and agrees(oracle, step.result, now)), None)
                    for own in offered
                )
                where = case.source, [each.step for each in followers[0].moments], wanted
                assert loose or not is_possible, where
                assert bool(exact) == is_possible, where
                assert not loose or bool(find_times(followers[0].system, loose[0])) == is_possible, where
                counts[is_possible, bool(loose)] += 1
                if is_possible:
                    choices += [(step, needs, (loose, exact))] * (4 if step.marks.keys() & {"action", "receive"} else 1)
            if not choices:
                break
            step, needs, matches = random.choice(choices)
            solver.add(needs)
            steady.add(*_constraints(oracle, state, step, number, rates))
            # A run in which each clock keeps one rate is real, so no further test may rule it out.
            if steady.check() == z3.sat:
                assert not Trace(followers[0].system, tuple(matches[0][0])).is_impossible, where
            state = oracle.aged(step.result, 1)
            for follower, match in zip(followers, matches, strict=True):
                follower.moments, follower.ages = match
    return counts
