"""Members that act in place of processes, and the roles of parameters in a model that has them."""

from __future__ import annotations

from itertools import product
from typing import Annotated

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.ir.actors import Contact, find_actors
from quorate.checker.ir.shared_guards import find_shared_guards
from quorate.models.language import AtMost, Map, Protocol, Range, action, every, record, require, shared
from quorate.models.raft import Raft

from ..codegen.lower.harness import load
from ..fuzz.member_models import MAILBOXES, MEMBERS, STATES, Spelling
from ..strategies.plans import bounds_of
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
