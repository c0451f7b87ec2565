"""The `canon` kernel is invariant under permutation and matches the reference engine."""

from __future__ import annotations

import ctypes
import random
import tempfile
from enum import Enum
from functools import cache
from typing import Annotated, Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.codegen.dialect import compile_module
from quorate.checker.semantics import Outcome, State
from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Fifo,
    Map,
    MessageSet,
    Network,
    Partition,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
    record,
    shared,
)
from quorate.models.paxos.paxos_sets import PaxosSets
from quorate.models.two_phase_commit import TwoPhaseCommit

from ...examples import examples
from ...reference.family import Drawn, protocols
from ...reference.wide import Wide, wide_protocols
from ...support.generated_protocols import protocol_of
from ...tiers import thin
from ..layout.samples import first_states, models
from .symmetric import Canon, assert_canonical


@cache
def canon_of(name: str) -> Canon:
    return Canon(models()[name])


def random_walk(canon: Canon, length: int, rng: random.Random) -> list[State]:
    """Return the states of a random walk that restarts on deadlock."""
    states = first_states(canon.system, 1)[:1]
    while len(states) < length:
        ends = [tried.state for _, tried in canon.system.successors(states[-1]) if isinstance(tried, Outcome)]
        states.append(rng.choice(ends or states[:1]) if len(states) % 30 else states[0])
    return states


def test_some_bundled_models_have_orbits_of_each_kind() -> None:
    names = ("paxos.paxos.Paxos", "paxos.paxos_sets.PaxosSets")
    kinds = {(isinstance(o.name, str), o.exact) for name in names for o in canon_of(name).symmetry.orbits}
    assert kinds == {(True, False), (False, False), (False, True)}


@pytest.mark.parametrize(
    ("protocol", "exact"),
    [
        (PaxosSets(acceptors=5), [False, True]),
        (PaxosSets(acceptors=3, ballots=4), [False, True]),
        (PaxosSets(acceptors=5, ballots=3, values=3), [False, True]),
        (TwoPhaseCommit(managers=8), [True]),
        (TwoPhaseCommit(managers=12), [True]),
    ],
    ids=lambda p: "" if isinstance(p, list) else repr(p.parameters),
)
def test_large_orbit_representatives_match_reference(protocol: Protocol, exact: list[bool]) -> None:
    canon, rng = Canon(protocol), random.Random(1)
    assert [orbit.exact for orbit in canon.symmetry.orbits] == exact
    # A random walk reaches deeper states than a short BFS.
    assert_canonical(canon, random_walk(canon, 60, rng), rng)


@examples(60)
@given(st.one_of(protocols(), wide_protocols()), st.randoms(use_true_random=False))
def test_generated_model_representatives_match_reference(drawn: Drawn | Wide, rng: random.Random) -> None:
    with tempfile.TemporaryDirectory() as folder:
        canon = Canon(protocol_of(drawn, folder), slots=64)
        if canon.symmetry.orbits:
            assert_canonical(canon, first_states(canon.system, 60), rng)


class Colour(Symbol, size="colours"):
    """A symmetric value."""


class Side(Enum):
    """An asymmetric value."""

    LEFT, RIGHT = range(2)


Small = Annotated[int, Range(-1, 1)]


@record
class Note:
    """A record that refers to a process and optionally a colour."""

    about: Ref[Node]
    colour: Colour | None
    side: Side


@message
class Tell:
    """A message that refers to processes and colours."""

    colour: Colour
    who: Ref[Node] | None
    some: frozenset[Ref[Node]]
    row: Annotated[tuple[Colour, ...], AtMost(2)]


class Node(Process):
    """A process whose fields refer to processes and colours."""

    small: Small = durable(0)
    known: frozenset[Small] = durable(frozenset())
    best: Ref[Node] | None = durable(None)
    maybe: Note | None = durable(None)
    others: frozenset[Ref[Node]] = durable(frozenset())
    pairs: frozenset[tuple[Ref[Node], Ref[Node]]] = durable(frozenset())
    queue: Annotated[tuple[tuple[Ref[Node], Side], ...], AtMost(2)] = durable(())

    @action
    def tell(self, colour: Colour, who: Ref[Node]) -> None:
        self.broadcast(Tell(colour, who, frozenset({who}), (colour,)))
        self.best = who

    @receive
    def on_tell(self, m: Tell, sender: Ref[Node]) -> None:
        self.best = m.who
        self.others |= {sender}


class Plain(Process):
    """A process that no value refers to."""

    colour: Colour | None = durable(None)
    small: Small = durable(0)

    @action
    def paint(self, colour: Colour) -> None:
        self.colour = colour


class Kinds(Protocol):
    """Shared fields of every kind."""

    nodes: Cluster[Node] = cluster(3)
    plain: Cluster[Plain] = cluster(2)
    network: Network = Bag()
    colours: int = 2

    by_node: Map[Ref[Node], Small] = shared(every(0))
    by_colour: Map[Colour, frozenset[Colour]] = shared(every(frozenset()))
    by_pair: Map[tuple[Ref[Node], Colour], bool] = shared(every(False))
    by_set: Map[frozenset[Colour], Ref[Node] | None] = shared(every(None))
    notes: frozenset[Note] = shared(frozenset())
    teams: frozenset[frozenset[Ref[Node]]] = shared(frozenset())
    choices: frozenset[Map[Colour, bool]] = shared(frozenset())
    words: frozenset[Annotated[tuple[Colour, ...], AtMost(2)]] = shared(frozenset())
    triples: frozenset[tuple[Ref[Node], Ref[Node], Colour, Side, Small]] = shared(frozenset())
    near: frozenset[tuple[Small, Side, Ref[Node], Side]] = shared(frozenset())
    far: frozenset[tuple[Small, Small, Side, Ref[Node], Small]] = shared(frozenset())
    plainly: frozenset[Small] = shared(frozenset())

    @invariant
    def anything(self) -> bool:
        """Read `sent` so that the state includes the message history."""
        return len(self.sent(Tell)) >= 0


class InBag(Kinds):
    network = Bag(capacity=4, duplicates=1)
    faults = (Crash(of=Node, stays_down=True), Crash())


class InQueues(Kinds):
    network = Fifo(capacity=2)
    faults = (Partition(),)


class InSet(Kinds):
    network = MessageSet()


KINDS: list[Protocol] = [
    InBag(),
    InQueues(colours=3, plain=1),
    InSet(plain=3),
    InBag(nodes=2, plain=4),
    InQueues(nodes=1, plain=3, colours=2),
    InSet(nodes=4, plain=1, colours=1),
]


def randomise_fields(canon: Canon, state: State, rng: random.Random) -> State:
    """Randomise some fields of a state, preserving its network, faults and history."""
    often = rng.choice((0.1, 0.3, 1))

    def values(fields: Any) -> tuple[Any, ...]:
        reps = [canon.layout.reps.of(field.domain) for field in fields]
        numbers = [rng.randrange(rep.size or 0) if rng.random() < often else 0 for rep in reps]
        return tuple(rep.unflatten(rep.from_index(number)) for rep, number in zip(reps, numbers, strict=True))

    shape = canon.system.shape
    processes = [values(shape.shapes[ref.cluster].fields) for ref in canon.system.refs]
    # Duplicate some processes to create ties.
    for number, ref in enumerate(canon.system.refs):
        other = rng.randrange(number + 1)
        if canon.system.refs[other].cluster == ref.cluster and rng.random() < 0.3:
            processes[number] = processes[other]
    return state._replace(shared=values(shape.fields), processes=tuple(processes))


@cache
def canon_of_kinds(number: int) -> Canon:
    return Canon(KINDS[number], slots=128)


@thin("In[SQ]*'nodes': 3,*")
@pytest.mark.parametrize("number", range(len(KINDS)), ids=lambda n: f"{type(KINDS[n]).__name__}{KINDS[n].parameters}")
def test_representatives_match_reference_for_every_value_type(number: int) -> None:
    canon, rng = canon_of_kinds(number), random.Random(7)
    assert_canonical(canon, [randomise_fields(canon, s, rng) for s in random_walk(canon, 120, rng)], rng)


@thin("In[SB]*'nodes': 3,*-network faults sent")
@pytest.mark.parametrize("kept", [("network", "faults", "sent"), ("faults", "sent"), ("sent",)], ids=" ".join)
@pytest.mark.parametrize("number", range(len(KINDS)), ids=lambda n: f"{type(KINDS[n]).__name__}{KINDS[n].parameters}")
def test_network_faults_and_history_break_ties(number: int, kept: tuple[str, ...]) -> None:
    canon, rng = canon_of_kinds(number), random.Random(8)
    states = random_walk(canon, 120, rng)
    bare = [states[0]._replace(**{name: getattr(state, name) for name in kept}) for state in states]
    assert_canonical(canon, list(dict.fromkeys(bare)), rng)


@pytest.mark.parametrize("name", ["paxos.paxos.Paxos", "paxos.paxos_sets.PaxosSets", "raft.raft.Raft"])
def test_compiled_canon_matches_reference(name: str) -> None:
    canon = canon_of(name)
    machine = compile_module(canon.text, {}, canon.tables, ["canon"])
    run = machine.function("canon", 2)
    memory = (ctypes.c_int64 * canon.memory)()
    for state in first_states(canon.system, 200):
        words = (ctypes.c_int64 * canon.packing.words)(*canon.encoded(state))
        run(words, memory)
        assert list(words) == canon.expected(state)
