"""The formulas for quorums of any size are true of real quorums. They are evaluated here without a solver."""

from __future__ import annotations

from itertools import combinations, product

import pytest
import z3

from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.formulas.quorums import axioms
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError

from ..support.expression_models import load

SIZES = range(1, 8)

CLUSTER = """
from __future__ import annotations

from quorate.models.language import *


class Node(Process):
    is_done: bool = durable(False)

    @action
    def finish(self) -> None:
        self.is_done = True

    def counts(self, votes: frozenset[Ref[Node]]) -> bool:
        return {test}


class Counting(Protocol):
    nodes: Cluster[Node] = cluster(3)
    votes: frozenset[Ref[Node]] = shared(frozenset())

    @invariant
    def is_enough(self) -> bool:
        return any(node.counts(self.votes) for node in self.nodes)
"""

SYMBOLS = """
from __future__ import annotations

from quorate.models.language import *


class Member(Symbol, size="members"):
    pass


class Chaired(Protocol):
    members: int = 3
    votes: frozenset[Member] = shared(frozenset())

    @action
    def vote(self, member: Member) -> None:
        self.votes |= {member}

    @quorum
    def has_chair(self, some: frozenset[Member]) -> bool:
        return Member.nth(0) in some

    @invariant
    def is_open(self) -> bool:
        return not self.has_chair(self.votes)
"""

CONNECTIVES = {
    z3.Z3_OP_TRUE: lambda: True,
    z3.Z3_OP_FALSE: lambda: False,
    z3.Z3_OP_NOT: lambda one: not one,
    z3.Z3_OP_AND: lambda *parts: all(parts),
    z3.Z3_OP_OR: lambda *parts: any(parts),
    z3.Z3_OP_IMPLIES: lambda one, other: not one or other,
    z3.Z3_OP_EQ: lambda one, other: one == other,
    z3.Z3_OP_DISTINCT: lambda *parts: len(set(parts)) == len(parts),
}


def interpret(formula, size, quorums):
    """Return a function from a set of votes to the formula's value, in a group with these quorums."""

    def translate(term):
        if z3.is_var(term):
            index = z3.get_var_index(term)
            return lambda bound, votes: bound[-1 - index]
        if z3.is_quantifier(term):
            sorts = [term.var_sort(number).name() for number in range(term.num_vars())]
            choices = list(product(*(quorums if sort.startswith("Quorum of") else range(size) for sort in sorts)))
            body = translate(term.body())
            combine = all if term.is_forall() else any
            return lambda bound, votes: combine(body(bound + choice, votes) for choice in choices)
        parts = [translate(child) for child in term.children()]
        if term.decl().name() == "in":
            member, quorum = parts
            return lambda bound, votes: member(bound, votes) in quorum(bound, votes)
        if "votes" in term.decl().name():
            (member,) = parts
            return lambda bound, votes: member(bound, votes) in votes
        connective = CONNECTIVES[term.decl().kind()]
        return lambda bound, votes: connective(*(part(bound, votes) for part in parts))

    value = translate(z3.And(formula))  # Z3 gives a child its exact class, which the formula may lack
    return lambda votes=frozenset(): value((), votes)


def subsets(size):
    return [frozenset(some) for count in range(size + 1) for some in combinations(range(size), count)]


def majorities(size):
    return [some for some in subsets(size) if len(some) > size - len(some)]


def context_of(protocol, free):
    return EncodingContext(compile_model(protocol), dict(protocol.parameters), frozenset({free}))


def cluster_context(folder, test="self.is_quorum(votes)"):
    return context_of(load(folder, CLUSTER.format(test=test)).Counting(), "nodes")


def encode_test(folder, test):
    """Return the formula for the claim that some node finds the votes to be enough."""
    test = test.replace("N", "len(self.members(Node))").replace("P", "len(self.peers)")
    context = cluster_context(folder, test)
    (formula,) = Induction(context, context.program.invariants).hypothesis().hypotheses["is_enough"]
    return formula


@pytest.mark.parametrize("size", SIZES)
def test_each_axiom_of_a_cluster_is_true_of_majorities(size, tmp_path):
    intersection, two_members = axioms(cluster_context(tmp_path))
    assert interpret(intersection, size, majorities(size))()
    assert interpret(two_members, size, majorities(size))()


@pytest.mark.parametrize("size", SIZES[1:])
def test_each_axiom_of_a_cluster_is_false_of_some_other_rule(size, tmp_path):
    intersection, two_members = axioms(cluster_context(tmp_path))
    halves = [some for some in subsets(size) if len(some) >= size // 2]
    with_chair = [some for some in subsets(size) if 0 in some]
    assert not interpret(intersection, size, halves)()
    assert not interpret(two_members, size, with_chair)()


@pytest.mark.parametrize("size", SIZES)
def test_quorum_method_gets_only_the_axiom_of_intersection(size, tmp_path):
    (intersection,) = axioms(context_of(load(tmp_path, SYMBOLS).Chaired(), "members"))
    assert interpret(intersection, size, [some for some in subsets(size) if 0 in some])()
    assert interpret(intersection, size, majorities(size))()
    assert not interpret(intersection, size, subsets(size))()


class Member:
    """A node as plain Python, which gives a test its meaning."""

    def __init__(self, number, size):
        self.id = number
        self.peers = frozenset(range(size)) - {number}

    def is_quorum(self, votes):
        return len(votes) > len(self.peers) + 1 - len(votes)


@pytest.mark.parametrize(
    "test",
    [
        "self.is_quorum(votes)",
        "self.is_quorum(votes | {self.id})",
        "self.is_quorum(votes & self.peers)",
        "2 * len(votes) > N",
        "2 * len(votes) >= N + 1",
        "len(votes) > N // 2",
        "len(votes) >= N // 2 + 1",
        "len(votes) >= (N + 2) // 2",
        "len(votes) - 1 >= N // 2",
        "len(votes) + 1 > N // 2 + 1",
        "len(votes) > (P + 1) // 2",
        "2 * len(votes) > P + 1",
        "2 * len(votes | {self.id}) > N",
        "2 * len(votes - {self.id}) > N",
        "N < 2 * len(votes)",
        "len(votes) <= N // 2",
        "len(votes) < N // 2 + 1",
        "len(votes) >= 2",
    ],
)
def test_accepted_threshold_means_what_python_computes(test, tmp_path):
    formula = encode_test(tmp_path, test)
    code = compile(test, "<test>", "eval")
    for size in SIZES:
        value = interpret(formula, size, majorities(size))
        nodes = [Member(number, size) for number in range(size)]
        for votes in subsets(size):
            expected = any(eval(code, {"self": node, "votes": votes, "N": size, "P": size - 1}) for node in nodes)
            assert value(votes) == expected, (size, votes)


@pytest.mark.parametrize(
    "test",
    [
        "2 * len(votes) >= N",
        "len(votes) >= N // 2",
        "len(votes) >= (N + 1) // 2",
        "len(votes) > N // 2 + 1",
        "len(votes) == N // 2 + 1",
        "len(votes) + 1 > N // 2",
        "2 * (len(votes - {self.id}) + 1) > N",
        "2 * len(votes) > P",
        "len(votes) > P // 2",
        "len(votes) >= P // 2 + 1",
        "3 * len(votes) > 2 * N",
        "len(votes) >= N",
    ],
)
def test_threshold_that_is_no_majority_at_some_size_is_refused(test, tmp_path):
    with pytest.raises(ModelError, match="except to test for a majority"):
        encode_test(tmp_path, test)
