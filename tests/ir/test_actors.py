"""Members that act in place of processes, and the roles of parameters in a model that has them."""

from __future__ import annotations

from itertools import product
from typing import Annotated

import pytest

from quorate.checker.core.runs import Outcome
from quorate.checker.frontend import compile_model
from quorate.checker.ir.actors import Contact, find_actors
from quorate.checker.ir.shared_guards import find_shared_guards
from quorate.checker.strategies.auto_bounds.long_walks import LongWalks
from quorate.models.language import AtMost, Map, Protocol, Range, action, every, record, require, shared
from quorate.models.raft import Raft

from ..codegen.lower.harness import load
from ..fuzz.member_models import MAILBOXES, MEMBERS, STATES, Spelling
from ..strategies.plans import bounds_of, plan, query_of, runs_of
from ..support.published import EtcdRaft, PullRaft, WalKeepers
from ..tiers import thin


def describe(protocol):
    """Return the parties and the contact of each action in which somebody acts."""
    described = {}
    for name, (parties, contact) in find_actors(compile_model(protocol)).actions.items():
        described[name.rpartition(".")[2]] = [party.item or party.parameter for party in parties[:2]], contact
    return described


@thin(sample=6)
@pytest.mark.parametrize(("members", "state", "mailbox"), list(product(MEMBERS, STATES, MAILBOXES)))
def test_every_spelling_has_the_same_actors_and_roles(tmp_path, members, state, mailbox):
    protocol = load(tmp_path, Spelling(members, state, mailbox).source).Drawn()
    actions = describe(protocol)
    assert actions["timeout"] == (["i"], Contact.NONE)
    assert actions["restart"] == (["i"], Contact.EVENT)
    assert actions["ask"] == (["i", "j"], Contact.SEND)
    assert actions["on_ask"] == (["dest", "source"], Contact.DELIVERY)
    assert actions["on_named"] == (["i", "j"], Contact.DELIVERY)
    assert actions["overhear"] == (["i", "source"], Contact.DELIVERY)
    assert actions["copy"][1] is Contact.MEETING
    assert actions.keys().isdisjoint(["lose", "reset"])
    assert find_actors(compile_model(protocol)).mailboxes == {"mail"}
    bounds = bounds_of(protocol)
    assert (bounds.resizable, bounds.members) == (["servers"], ["servers"])
    assert (bounds.rounds, bounds.items, bounds.budgets) == ("terms", ["entries"], ["crashes"])


def test_a_model_with_processes_has_no_members():
    assert not find_actors(compile_model(Raft())).groups


def test_a_value_that_is_only_a_key_does_not_act():
    assert bounds_of(PullRaft()).members == ["servers"]
    assert describe(PullRaft())["write"] == (["i"], Contact.NONE)


def test_rounds_may_bound_a_list_and_a_helper_may_compute_the_majority():
    bounds = bounds_of(WalKeepers())
    assert bounds.rounds == "terms"
    assert bounds.items == ["terms", "entries"]
    assert bounds.resizable == ["keepers"]
    assert bounds.members == ["keepers", "writers"]


def test_symbols_that_bound_a_log_are_items_too():
    assert bounds_of(PullRaft()).items == ["values"]


def test_a_constraint_on_the_mailboxes_is_a_capacity():
    assert bounds_of(EtcdRaft()).capacities == ("messages",)


Position = Annotated[int, Range(0, "entries")]


class Shipping(Protocol):
    entries: int = 2
    log: Annotated[tuple[bool, ...], AtMost("entries")] = shared(())
    shipped: Position = shared(0)
    applied: Position = shared(0)

    @action
    def ship(self) -> None:
        self.log += (True,)
        self.shipped = len(self.log)

    @action
    def apply(self) -> None:
        require(self.applied < self.shipped)
        self.applied += 1


def test_positions_in_a_log_are_no_rounds():
    assert bounds_of(Shipping()).rounds is None


Node = Annotated[int, Range(0, "nodes - 1")]


@record
class Ping:
    late: bool


class Listed(Protocol):
    """The nodes are positions in a list, and each pair has a queue."""

    nodes: int = 3
    seen: Annotated[tuple[bool, ...], AtMost("nodes")] = shared((False, False, False))
    wires: Map[Node, Map[Node, Annotated[tuple[Ping, ...], AtMost(2)]]] = shared(every(every(())))

    @action
    def ping(self, i: Node, j: Node) -> None:
        require(sum(self.seen[k] for k in self.domain(Node)) <= self.nodes // 2)
        self.wires[i][j] += (Ping(self.seen[i]),)

    @action
    def on_ping(self, j: Node, i: Node) -> None:
        require(len(self.wires[j][i]) > 0 and not self.seen[i])
        self.wires[j][i] = self.wires[j][i][1:]
        self.seen = (*self.seen[:i], True, *self.seen[i + 1 :])


def test_voters_may_also_bound_a_list_and_messages_may_wait_in_queues():
    actors = find_actors(compile_model(Listed()))
    assert (list(actors.owned), actors.mailboxes) == (["seen"], {"wires"})
    assert describe(Listed()) == {"ping": (["i", "j"], Contact.SEND), "on_ping": (["i", "j"], Contact.DELIVERY)}
    assert bounds_of(Listed()).resizable == ["nodes"]


@pytest.mark.parametrize(
    ("action", "varying", "statements"),
    [("jump", "term", 1), ("copy", "length", 2), ("commit", "some", 1), ("peek", "length", None)],
)
def test_shared_guards_end_where_an_argument_might_make_the_step_fail(tmp_path, action, varying, statements):
    program = compile_model(load(tmp_path, Spelling().source).Drawn())
    guards = find_shared_guards(program, f"Drawn.{action}", [varying])
    assert (guards and len(guards.body)) == statements


Key = Annotated[int, Range(1, "keys")]


class Splitting(Protocol):
    keys: int = 3
    stored: frozenset[Key] = shared(frozenset())

    @action
    def put(self, key: Key) -> None:
        self.stored |= {key}

    @action
    def split(self) -> None:
        self.stored = frozenset(key for key in self.stored if key <= len(self.stored) // 2)


def test_halving_a_set_of_values_makes_no_voters():
    assert not bounds_of(Splitting()).clusters
    assert max(run.parameters["keys"] for run in plan(Splitting()).walks) == 15


class Versioned(Splitting):
    """Its keys have a state of their own, as voters do."""

    fresh: Map[Key, bool] = shared(every(False))

    @action
    def refresh(self, key: Key) -> None:
        self.fresh[key] = True


def test_a_range_that_only_seems_to_vote_is_also_walked_as_a_range():
    assert bounds_of(Versioned()).resizable == ["keys"]
    later = runs_of(LongWalks(query_of(Versioned()), bounds_of(Versioned()), 0).pursue(()), Outcome)
    assert [run.parameters["keys"] for run in later] == [15]


@pytest.mark.parametrize("members", MEMBERS)
def test_one_member_is_no_lone_coordinator(tmp_path, members):
    protocol = load(tmp_path, Spelling(members, servers=1).source).Drawn()
    assert max(run.parameters["servers"] for run in plan(protocol).walks) == 5


Slot = Annotated[int, Range(0, "slots - 1")]
Epoch = Annotated[int, Range(0, "epochs")]


class Preallocated(Protocol):
    slots: int = 2
    epochs: int = 2
    log: Annotated[tuple[Epoch, ...], AtMost("slots")] = shared((0, 0))
    first: Slot = shared(0)
    last: Slot = shared(0)
    epoch: Epoch = shared(0)

    @action
    def adopt(self, slot: Slot) -> None:
        require(self.first <= slot and slot <= self.last and self.log[slot] > self.epoch)
        self.epoch = self.log[slot]


def test_the_index_of_a_list_does_not_displace_the_rounds():
    assert bounds_of(Preallocated()).rounds == "epochs"


Place = Annotated[int, Range(0, "writes + epochs")]


class Padded(Protocol):
    """Each epoch adds an entry of its own, so the bound on positions names both parameters."""

    writes: int = 1
    epochs: int = 2
    log: Annotated[tuple[Epoch, ...], AtMost("writes + epochs")] = shared(())
    epoch: Epoch = shared(0)
    committed: Place = shared(0)

    @action
    def lead(self, epoch: Epoch) -> None:
        require(epoch > self.epoch)
        self.epoch = epoch
        self.log += (epoch,)

    @action
    def commit(self, place: Place) -> None:
        require(self.committed < place and place <= len(self.log))
        self.committed = place


def test_rounds_may_be_a_part_of_the_bound_on_positions():
    assert bounds_of(Padded()).rounds == "epochs"
