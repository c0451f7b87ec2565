"""Contents of symbolic networks. `test_steps.py` covers delivery and loss."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest
import z3

from quorate.checker import ir
from quorate.checker.engines.symbolic import networks
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.crosschecks.bounded import enumerate_models
from quorate.checker.engines.symbolic.formulas import values as v
from quorate.checker.engines.symbolic.formulas.algebra import contains, equal
from quorate.checker.engines.symbolic.formulas.fresh import VariableFactory
from quorate.checker.engines.symbolic.formulas.lifting import lift
from quorate.checker.engines.symbolic.formulas.logic import as_term, iff, neg
from quorate.checker.engines.symbolic.system.decoding import decode_value
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import System
from quorate.models.language import Bag, Cluster, Fifo, ModelError, Network, Process, Protocol, Sent, cluster

from ..zoo.faults import Phones
from ..zoo.networks import Breaking, HeardAgain, InBag, InQueue, InSet, Lossy, Merged, Poll
from .successors import EnginePair, solver_of


def build_context(protocol: Protocol, *free: str) -> EncodingContext:
    return EncodingContext(compile_model(protocol), dict(protocol.parameters), frozenset(free))


class Full(InSet):
    network: Network = Bag(capacity=2)


NETWORKS = [InSet, InBag, Full, Merged, HeardAgain, Lossy, InQueue, Breaking, Poll, Phones]


@pytest.mark.parametrize("toy", NETWORKS, ids=lambda toy: toy.__name__)
def test_in_flight_messages_match_the_reference_engine(toy: type[Protocol]) -> None:
    both = EnginePair(toy())
    run = both.walk(Random(1), 12)[::-1]
    world, here = both.any_of(run)
    types = {handler.message for process in both.context.program.processes for handler in process.handlers}
    for state, guard in zip(run, here, strict=True):
        for message in types:
            sent, there = ir.SentT(message), both.system.under_way(state)
            expected = frozenset(Sent(*envelope) for envelope in there if isinstance(envelope.message, message.cls))
            same = equal(world.under_way(sent), lift(both.context, ir.SetT(sent), expected))
            assert solver_of(guard, neg(same)).check() == z3.unsat


def contents(protocol: Protocol) -> set[Any]:
    """Enumerate the concrete states of an arbitrary network."""
    context, system = build_context(protocol), System(protocol)
    source = VariableFactory(context)
    network = networks.arbitrary(context, source, "")
    return set(
        enumerate_models(
            solver_of(*source.known), lambda evaluate: networks.decode_network(system, network, evaluate, decode_value)
        )
    )


@pytest.mark.parametrize(
    ("toy", "number"), [(HeardAgain, 2 * 3**3), (Full, 1 + 3 + 3 * 4 // 2), (InQueue, 1 + 3 + 3**2 + 3**3)]
)
def test_arbitrary_network_covers_every_state_within_its_bounds(toy: type[Protocol], number: int) -> None:
    assert len(contents(toy())) == number


class Endless(InSet):
    network: Network = Fifo()


@pytest.mark.parametrize("toy", [InBag, Endless])
def test_arbitrary_network_needs_a_bound(toy: type[Protocol]) -> None:
    context = build_context(toy())
    with pytest.raises(ModelError) as error:
        networks.arbitrary(context, VariableFactory(context), "")
    assert (error.value.code, error.value.place) == ("no-symbolic-meaning", context.program.place)
    assert str(context.program.network) in error.value.what
    assert "capacity" in error.value.instead


@pytest.mark.parametrize(
    ("toy", "outcomes"),
    [(InSet, {True}), (Merged, {False}), (InBag, {True, False}), (HeardAgain, {True, False}), (Full, {True, False})],
)
def test_unbounded_message_may_remain_after_delivery(toy: type[Protocol], outcomes: set[bool]) -> None:
    context = build_context(toy(), "top")
    source, route = VariableFactory(context), context.routes[0]
    received = networks.arbitrary(context, source, "").deliver(route, source, "m")
    assert received is not None
    sent = v.SymTuple((v.constant(route.source), v.constant(route.target), received.message))
    stays = contains(received.network.under_way(ir.SentT(route.message)), sent)
    solver = solver_of(*source.known, received.present)
    assert {stay for stay in (True, False) if solver.check(as_term(iff(stays, stay))) == z3.sat} == outcomes


def test_queue_delivers_messages_with_unbounded_fields() -> None:
    context = build_context(InQueue(), "top")
    source, route = VariableFactory(context), context.routes[0]
    received = networks.arbitrary(context, source, "").deliver(route, source, "m")
    assert received is not None
    solver = solver_of(*source.known, received.present, received.message.items[0] > 1000)
    assert solver.check() == z3.sat


class Idler(Process):
    """Sends nothing."""


class Silent(Protocol):
    """Uses the default, unbounded network."""

    idlers: Cluster[Idler] = cluster(2)


def test_unused_network_needs_no_bound() -> None:
    assert contents(Silent()) == {System(Silent()).network_semantics.empty()}
