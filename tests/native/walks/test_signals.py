"""The kernels that steer walks by rounds agree with a reading of the decoded state in Python."""

from __future__ import annotations

from functools import cache
from itertools import combinations, takewhile
from random import Random
from typing import Annotated

from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.checker.codegen.dialect.interpret import interpret
from quorate.checker.codegen.dialect.intrinsics import Words, wrap
from quorate.checker.codegen.lower.code import lower_model
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, PropertyEvaluator, System
from quorate.models.language import (
    AtMost,
    Byzantine,
    Clocks,
    Cluster,
    Map,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    Timer,
    action,
    cluster,
    design_rule,
    durable,
    every,
    invariant,
    message,
    receive,
    record,
    shared,
    volatile,
)

View = Annotated[int, Range(1, "views")]
Weight = Annotated[int, Range(0, 9)]  # wider than the views, but no round number


class Value(Symbol, size="values"):
    pass


@record
class Lock:
    view: View
    value: Value


@record
class Wish:
    view: View


@message
class Ping:
    pass


class Member(Process):
    weight: Weight = durable(0)
    chain: frozenset[View] = durable(frozenset())
    lock: Lock | None = durable(None)
    log: Annotated[tuple[Lock, ...], AtMost(2)] = durable(())
    last: Lock | Wish = durable(Wish(1))
    parents: dict[Annotated[int, Range(0, 2)], View] = durable({})
    friends: frozenset[Ref[Member]] = durable(frozenset())

    @action
    def weigh(self, weight: Weight) -> None:
        self.weight = weight

    @action
    def extend(self, view: View) -> None:
        self.chain |= {view}

    @action
    def relock(self, lock: Lock) -> None:
        self.lock = lock

    @action
    def append(self, lock: Lock) -> None:
        self.log = (*self.log, lock)

    @action
    def wish(self, view: View) -> None:
        self.last = Wish(view)

    @action
    def remember(self, lock: Lock) -> None:
        self.last = lock

    @action
    def link(self, child: Annotated[int, Range(0, 2)], view: View) -> None:
        self.parents[child] = view

    @action
    def ping(self) -> None:
        self.broadcast(Ping())

    @receive
    def on_ping(self, m: Ping, sender: Ref[Member]) -> None:
        self.friends |= {sender}


class Club(Protocol):
    members: Cluster[Member] = cluster(3)
    views: int = 6
    values: int = 2
    seen: Map[Value, frozenset[View]] = shared(every(frozenset()))
    network = MessageSet()
    faults = (Byzantine(at_most=1),)

    @action
    def see(self, value: Value, view: View) -> None:
        self.seen[value] |= {view}

    @invariant
    def is_light(self) -> bool:
        return all(member.weight < 10 for member in self.members)

    @invariant
    @design_rule
    def is_short(self) -> bool:
        return all(len(member.chain) < 10 for member in self.members)


class Holder(Process):
    view: View = durable(1)
    promise: Timer | None = volatile(None)
    lease: Timer | None = volatile(None)

    @action
    def advance(self) -> None:
        self.view += 1

    @action
    def give(self) -> None:
        self.promise = Timer(2)

    @action
    def take(self) -> None:
        self.lease = Timer(1)


class Holders(Protocol):
    holders: Cluster[Holder] = cluster(3)
    views: int = 4
    faults = (Clocks(drift=0),)

    @invariant
    def is_in_range(self) -> bool:
        return all(holder.view > 0 for holder in self.holders)


@cache
def prepare(model):
    """Return a system, and a function that calls one of its kernels on some states."""
    system = System(model())
    program, evaluator = compile_model(model), PropertyEvaluator(system)
    code = lower_model(program, system, evaluator, walks=True, counters=("views",), is_gradual=True)
    kernels = interpret(code.text, code.constants, code.tables)

    def call(name, *states):
        packed = [Words([wrap(word) for word in code.encode(state)]) for state in states]
        scratch = [Words([0] * code.scratch)] if name == "disagreement" else []
        return kernels[name](*packed, *scratch)

    return system, call


def wander(system, seed, steps):
    """Yield the steps of a random run, each with the states before and after it."""
    random, state = Random(seed), None
    for _ in range(steps):
        choices = [(step, tried) for step, tried in system.attempts(state) if isinstance(tried, Outcome)]
        title = random.choice(sorted({step.title for step, _ in choices}))
        step, outcome = random.choice([choice for choice in choices if choice[0].title == title])
        if state is not None:
            yield state, step, outcome.state
        state = outcome.state


def read_fields(system, state):
    names = [field.name for field in system.shape.shapes[system.refs[0].cluster].fields]
    return [dict(zip(names, fields, strict=True)) for fields in state.processes]


def list_links(fields):
    return {(child, view) for child, view in fields["parents"].items() if view is not None}


def list_views(fields):
    records = [fields["last"], *fields["log"], *filter(None, [fields["lock"]])]
    return [*fields["chain"], *(held.view for held in records), *(view for _, view in list_links(fields))]


def count_unshared(one, other):
    return min(len(one - other), len(other - one))


def count_forked(one, other):
    pairs = list(zip(one, other, strict=False))
    return len(pairs) - len(list(takewhile(lambda pair: pair[0] == pair[1], pairs)))


def count_rival_locks(one, other):
    return int(isinstance(one, Lock) and isinstance(other, Lock) and one.value != other.value)


def measure_disagreement(members, seen):
    measures = [
        lambda one, other: count_unshared(one["chain"], other["chain"]),
        lambda one, other: count_unshared(list_links(one), list_links(other)),
        lambda one, other: count_forked(one["log"], other["log"]),
        lambda one, other: count_rival_locks(one["lock"], other["lock"]),
        lambda one, other: count_rival_locks(one["last"], other["last"]),
    ]
    own = sum(max(measure(*pair) for pair in combinations(members, 2)) for measure in measures)
    return own + count_unshared(*seen.values())


@settings(max_examples=8, deadline=None, derandomize=True)
@given(st.integers())
def test_the_signals_of_gradual_rounds(seed):
    system, call = prepare(Club)
    for before, step, state in wander(system, seed, 40):
        members, [seen] = read_fields(system, state), state.shared
        views = [view for fields in members for view in list_views(fields)] + list(frozenset().union(*seen.values()))
        assert call("highest_counter", state) == max(views)
        assert call("disagreement", state) == measure_disagreement(members, seen)
        correct = [number for number, ref in enumerate(system.refs, 1) if ref not in system.faulty(state)]
        assert call("correct_actors", state) == sum(1 << number for number in correct)
        is_visible = before != state and step.name in ("weigh", "ping")
        assert call("is_visible", before, state) == is_visible


@settings(max_examples=8, deadline=None, derandomize=True)
@given(st.integers())
def test_a_timer_is_stale_once_half_of_the_cluster_is_ahead(seed):
    system, call = prepare(Holders)
    for _, _, state in wander(system, seed, 25):
        holders, expected = read_fields(system, state), 0
        for holder in holders:
            if sum(other["view"] > holder["view"] for other in holders) == 2:
                expected = 2 if holder["lease"] is not None else int(holder["promise"] is not None)
        assert call("stale_timer", state) == expected
