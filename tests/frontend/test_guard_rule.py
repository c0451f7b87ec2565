"""The guards that the rule for `heard` accepts, and the limits on parameters that they need."""

from typing import Annotated

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.ir.digest import semantic_digest
from quorate.checker.ir.instance import Instance
from quorate.checker.ir.routes import find_routes
from quorate.checker.parameters import ParameterRole, describe_parameters
from quorate.checker.semantics import System
from quorate.models.language import (
    AtMost,
    Byzantine,
    Cluster,
    Crash,
    LostDisk,
    Map,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    has_lost_writes,
    heard,
    invariant,
    message,
    parameter,
    rank,
    require,
    retransmission,
)

from ..codegen.lower.harness import load
from ..programs import compile_once

Round = Annotated[int, Range(0, 1)]
POWERS = (3, 1, 1, 1)
SHARES = {0: 3, 1: 1, 2: 1, 3: 1}


@message
class Prevote:
    round: Round


@message
class Precommit:
    round: Round


class Voter(Process):
    f: int = parameter("f")
    heavy: int = parameter("heavy")
    round: Round = durable(0)
    locked: Prevote | None = durable(None)
    log: Annotated[tuple[Round, ...], AtMost(2)] = durable(())
    stake: Map[Ref[Voter], Annotated[int, Range(1, 3)]] = durable(every(1))

    def votes(self, r: Round) -> frozenset[Ref[Voter]]:
        return heard(self, Prevote(r))

    def weight(self, voter: Ref[Voter]) -> int:
        if rank(voter) == 0:
            return self.heavy
        return 1

    def share(self, index: int) -> int:
        return SHARES[index]

    def is_quorum(self, members: frozenset[Ref[Voter]]) -> bool:
        total = 0
        for voter in members:
            total += self.weight(voter)
        return 3 * total > 2 * sum(self.weight(each) for each in self.members(Voter))

    def has_quorum(self, kind: type[Prevote | Precommit], r: Round) -> bool:
        if kind is Precommit and not heard(self, kind):
            return False
        return self.is_quorum(heard(self, kind(r)))

    def has_any_quorum(self) -> bool:
        for r in range(2):  # noqa: SIM110
            if len(self.votes(r)) >= 2 * self.f + 1:
                return True
        return False

    def extends_log(self) -> bool:
        if not self.has_any_quorum():
            return False
        return self.log[0] == 1

    @action
    def vote(self) -> None:
        self.broadcast(Prevote(self.round), to=Voter)
        self.broadcast(Precommit(self.round), to=Voter)

    @action
    def thresholds(self, r: Round) -> None:
        both = self.votes(r) | heard(self, Precommit(r))
        require(len(both - {self.id}) > self.f and self.peers <= both and both & self.peers)
        require(min(len(self.votes(0)), len(self.votes(1))) >= len(self.peers) - self.f)
        require(self.has_quorum(Prevote, r) or self.has_quorum(kind=Precommit, r=r))
        require(not (len(both) < 2))

    @action
    def quantifiers(self) -> None:
        require(any(rank(each) == self.round % len(self.members(Voter)) for each in self.votes(0)))
        require(all(each in self.votes(0) for each in self.peers))
        require(len(frozenset().union(*(self.votes(r) for r in range(2)))) > self.f)
        require(len([each for each in self.peers if each in self.votes(1)]) > self.f)
        require(max(len(self.votes(r)) for r in range(2)) > self.f)
        require(any([self.log[0] == r and self.id in self.votes(r) for r in range(2)]))  # noqa: C419

    @action
    def weights(self) -> None:
        require(sum(self.stake[each] for each in self.votes(0)) > 2)
        require(sum(POWERS[rank(each)] for each in self.votes(0)) > sum(POWERS) // 2)
        require(sum(self.share(rank(each)) for each in self.votes(0)) > 3)
        require(sum(each in self.votes(0) for each in self.peers) * self.heavy > 1)
        require(len(self.votes(0)) > 2 or self.round % self.heavy == 0)
        self.stake[self.id] -= 1

    @action
    def branches(self) -> None:
        require(self.has_any_quorum() or (self.locked is not None and self.locked.round == 0))
        require(self.extends_log() and self.log[1] == 0)
        require(heard(self, Prevote, where=lambda m: m.round < len(self.log) and self.log[m.round] == 0))
        if self.round > 0:
            require(self.votes(self.round - 1))
        if self.id not in self.votes(0):
            require(self.round == 0)

    @action
    def loops(self) -> None:
        voters, found, count = set(), False, 0
        for r in range(2):
            voters.update(self.votes(r))
            if self.is_quorum(self.votes(r)):
                count += 1
        for r in range(2):
            if len(self.votes(r)) > 2:
                found = True
                break
        for each in self.peers:
            if each not in voters:
                continue
            count += self.stake[each]
        require(found and count > 1 and len(voters) > 2)


class Voting(Protocol):
    voters: Cluster[Voter] = cluster(4)
    f: int = 1
    heavy: int = 2
    network = MessageSet()
    faults = (Byzantine(at_most="f"),)


def test_guards_from_papers_are_accepted():
    limits = {each[:3] for each in compile_once(Voting).limits}
    assert limits == {("heavy", 1, None), ("voters", 1, 4)}


@pytest.mark.parametrize(("parameters", "wanted"), [({"heavy": 0}, "at least 1"), ({"voters": 5}, "at most 4")])
def test_a_guard_is_refused_beyond_its_limits(parameters, wanted):
    compile_once(Voting)
    System(Voting(heavy=1, voters=3))
    with pytest.raises(ModelError, match=f"heard-limit.*{wanted}"):
        System(Voting(**parameters))


LOOKUP = """
from typing import Annotated
from quorate.models.language import *

POWERS = (3, 1, 1)
SHARES = Map({{0: 3, 1: 1}})
NOTHING: tuple[int, ...] = ()

@message
class Vote:
    pass

class Voter(Process):
    round: Annotated[int, Range(0, 3)] = durable(0)
    offset: Annotated[int, Range(-1, 1)] = durable(0)

    def index(self) -> int:
        return self.round % 3

    @action
    def count(self) -> None:
        require(len(heard(self, Vote)) > 1 or {} > 0)

class Model(Protocol):
    voters: Cluster[Voter] = cluster(2)
    network = MessageSet()
"""


@pytest.mark.parametrize(
    ("total", "partial"),
    [
        ("POWERS[self.round % 3]", "POWERS[self.round % 4]"),
        ("POWERS[self.round % len(POWERS)]", "POWERS[self.round % len((*POWERS, 0))]"),
        ("POWERS[self.index()]", "SHARES[self.index()]"),
        ("SHARES[self.round % 2]", "SHARES[self.round % 3]"),
        ("6 // len(POWERS)", "6 // len(NOTHING)"),
        ("6 // (self.round + 1)", "6 // (self.offset + 1)"),
        ("6 // (1 + self.offset % 2)", "6 // (1 + self.round % -2)"),
        ("6 // (1 + min(self.round, 1))", "6 // (1 + min(self.offset, 1))"),
    ],
)
def test_an_operand_that_more_messages_skip_must_not_raise(total, partial, tmp_path):
    assert compile_model(load(tmp_path, LOOKUP.format(total)).Model).hears
    with pytest.raises(ModelError, match="heard-may-fail"):
        compile_model(load(tmp_path, LOOKUP.format(partial)).Model)


STRANGER = """
from __future__ import annotations
from quorate.models.language import *

@message
class Vote:
    pass

@message
class Commit:
    pass

class Client(Process):
    @action
    def ask(self) -> None:
        self.broadcast(Commit(), to=Node)

class Node(Process):
    trusted: Map[Ref[Node], bool] = durable(every(False))
    done: bool = durable(False)

    @action
    def vote(self) -> None:
        self.broadcast(Vote(), to=Node)

    @receive
    def on_commit(self, m: Commit, sender: Ref[Node]) -> None:
        require(len(heard(self, Vote)) >= 1 or {})
        self.done = True

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    clients: Cluster[Client] = cluster(1)
    network = MessageSet()
"""


@pytest.mark.parametrize(
    "operand", ["self.trusted[WHO]", "self.is_quorum({WHO, self.id})", "self.is_quorum(heard(self, Vote) | {WHO})"]
)
def test_more_messages_do_not_hide_an_identity_of_another_cluster(operand, tmp_path):
    def list_doubts(who):
        return compile_model(load(tmp_path, STRANGER.format(operand.replace("WHO", who))).Model).doubtful_guards

    assert list_doubts("sender")
    assert not list_doubts("self.id")


class Weighted(Process):
    @action
    def count(self) -> None:
        require(sum(POWERS[rank(each)] for each in heard(self, Prevote)) > 3)


def test_automatic_bounds_keep_a_cluster_with_a_table_of_weights():
    class Table(Protocol):
        voters: Cluster[Weighted] = cluster(4)
        network = MessageSet()

    assert describe_parameters(compile_model(Table)).roles == {"voters": ParameterRole.RULE}


class Impatient(Weighted):
    def count(self) -> None:
        require(not heard(self, Prevote))


class Resending(Weighted):
    @action
    @retransmission
    def resend(self) -> None:
        require(not heard(self, Prevote))


class Discounting(Weighted):
    bonus: int = parameter("bonus")

    def count(self) -> None:
        require(sum(self.bonus for _ in heard(self, Prevote)) > -1)


class Uncompiled(Weighted):
    def count(self) -> None:
        require(f"{len(heard(self, Prevote))}" == "0")


@pytest.mark.parametrize("use", [compile_model, System])
@pytest.mark.parametrize(
    ("process", "code"),
    [
        (Impatient, "heard-not-monotone"),
        (Discounting, "heard-not-monotone"),
        (Resending, "heard-not-monotone"),
        (Uncompiled, "outside-subset"),
    ],
)
def test_no_engine_runs_an_unchecked_guard(process, code, use):
    class Model(Protocol):
        voters: Cluster[Weighted] = cluster(4)
        bonus: Annotated[int, Range(-1, 1)] = 1
        network = MessageSet()

    with pytest.raises(ModelError, match=code):
        use(Model.with_process(process)())


class Announcer(Weighted):
    @action
    def vote(self) -> None:
        self.broadcast(Prevote(0))


class Trusting(Announcer):
    def count(self) -> None:
        pass


def test_an_override_may_drop_the_only_use_of_a_message():
    class Model(Protocol):
        voters: Cluster[Trusting] = cluster(2)
        network = MessageSet()

    routes = find_routes(Instance(compile_model(Model), Model().parameters))
    assert [each.message.cls for each in routes] == [Prevote, Prevote]


class Disk(Process):
    saved: bool = durable(False)


class Strict(Protocol):
    disks: Cluster[Disk] = cluster(2)
    faults = (Crash(),)

    def may_fail(self, disk: Disk) -> bool:
        return disk.saved

    @invariant
    def rule(self) -> bool:
        return all(each.saved for each in self.disks if each.saved)


class Exempting(Strict):
    @invariant
    def rule(self) -> bool:
        return all(
            each.saved or has_lost_writes(each)
            for each in self.disks
            if each.saved and not has_lost_writes(each)
            if not has_lost_writes(each)
        )


def digest(model, fault):
    class Model(model):
        faults = (fault,)

    return semantic_digest(compile_model(Model), ["rule"])


def test_an_exemption_changes_the_digest_only_with_a_disk_fault():
    assert digest(Strict, Crash()) == digest(Exempting, Crash())
    assert digest(Strict, LostDisk()) != digest(Exempting, LostDisk())


def test_the_condition_of_a_fault_is_part_of_the_digest():
    class Always(Strict):
        def may_fail(self, disk: Disk) -> bool:
            return True

    conditional = Crash(when="may_fail")
    assert len({digest(Strict, Crash()), digest(Strict, conditional), digest(Always, conditional)}) == 3
