"""Protocol parameters read by processes, on both explicit-state engines."""

from __future__ import annotations

from enum import Enum
from typing import Annotated, Any
from typing import Protocol as Interface

import pytest

from quorate.checker import ModelFailed, Verdict
from quorate.checker.codegen.layout.state import StateLayout
from quorate.checker.frontend import compile_model
from quorate.checker.ir.printer import show
from quorate.checker.semantics import System
from quorate.models.language import (
    Bag,
    Cluster,
    Has,
    Member,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    parameter,
    receive,
    require,
)

from ..tiers import thin
from ..zoo.agreement import check


@message
class Vote:
    pass


class Rule(Enum):
    ONCE, TWICE = range(2)


class Counting:
    """A mixin that declares the quorum size."""

    enough: int = parameter("quorum")


class Voter(Counting, Process):
    """Votes as often as `rule` allows, and leads once it has a quorum."""

    rule: Rule = parameter("rule")
    eager: bool = parameter("eager")
    share: Annotated[int, Range(0, 5)] = parameter("share")
    size: int = parameter("voters")
    patient: bool = durable(False)
    given: Annotated[int, Range(0, 2)] = durable(0)
    votes: frozenset[Ref[Voter]] = durable(frozenset())

    @action
    def vote(self, other: Ref[Voter]) -> None:
        require(not self.patient and (other != self.id or self.eager))
        require(self.given < (1 if self.rule is Rule.ONCE else 2))
        self.given += 1
        self.send(other, Vote())

    @receive
    def on_vote(self, m: Vote, sender: Ref[Voter]) -> None:
        self.votes |= {sender}

    def leads(self) -> bool:
        return len(self.votes) >= self.enough and self.size > self.share


class Votes(Protocol):
    """Three voters."""

    voters: Cluster[Voter] = cluster(3)
    quorum: int = 2
    rule: Rule = Rule.ONCE
    eager: bool = False
    share: Annotated[int, Range(0, 5)] = 1
    network = Bag(copies=1)

    @invariant
    def one_leader(self) -> bool:
        return sum(1 for p in self.voters if p.leads()) < 2


@thin(sample=7)
@pytest.mark.parametrize("symmetry", [False, True], ids=["plain", "symmetric"])
@pytest.mark.parametrize(
    ("parameters", "verdict"),
    [
        ({}, Verdict.HOLDS),
        ({"quorum": 1}, Verdict.VIOLATED),
        ({"rule": Rule.TWICE}, Verdict.VIOLATED),
        ({"quorum": 3}, Verdict.HOLDS),
        ({"quorum": 1, "share": 3}, Verdict.HOLDS),
        ({"quorum": 1, "voters": 1}, Verdict.INCONCLUSIVE),
        ({"quorum": 3, "eager": True, "voters": 3}, Verdict.HOLDS),
    ],
)
def test_process_behaviour_depends_on_parameters(parameters: dict[str, Any], verdict: Verdict, symmetry: bool) -> None:
    assert check(Votes(**parameters), threads=[1, 3], symmetry=symmetry).verdict == verdict


def test_parameter_is_not_stored_in_the_state() -> None:
    program = compile_model(Votes)
    layout = StateLayout(System(Votes()), program, 16)
    assert list(layout.records["voters"].fields) == ["patient", "given", "votes"]
    assert [field.name for field in program.processes[0].fields] == ["patient", "given", "votes"]
    text = show(program)
    assert "$quorum" in text
    assert "self.enough" not in text


class Turned(Voter):
    """Turns a parameter into a field and a field into a parameter, and rebinds another parameter."""

    eager: bool = durable(True)
    patient: bool = parameter("eager")
    enough: int = parameter("share")

    @action
    def calm(self) -> None:
        """Vote for others only."""
        require(self.eager and not self.patient)
        self.eager = False


class Candidate(Votes):
    voters: Cluster[Turned] = cluster(2)


@pytest.mark.parametrize("eager", [False, True])
def test_subclass_can_redeclare_parameters(eager: bool) -> None:
    result = check(Candidate(eager=eager), threads=[1, 3])
    assert ("voters.calm" in {name for name, count in result.actions.items() if count}) is not eager
    assert System(Candidate()).shape.shapes["voters"].cls._declared.keys() == {"given", "votes", "eager"}


class Limited(Member, Interface):
    @property
    def limit(self) -> int: ...


class Client(Process):
    """Counts up to the limit."""

    limit: int = parameter("limit")
    count: Annotated[int, Range(0, 3)] = durable(0)

    @action
    def up(self) -> None:
        require(self.count < self.limit)
        self.count += 1


class Server(Client):
    """A second class with the same parameter and a reference to a client."""

    client: Ref[Client] | None = durable(None)

    @action
    def learn(self, client: Ref[Client]) -> None:
        """Store a reference, which may be to a server."""
        require(self.count == self.limit)
        self.client = client


def limits(p: Has[Limited]) -> bool:
    """All have the same limit."""
    return all(m.limit == n.limit for m in p.members for n in p.members)


class Limits(Protocol):
    """Clients and a server."""

    clients: Cluster[Client] = cluster(2)
    servers: Cluster[Server] = cluster(1)
    limit: int = 2
    strict: bool = False
    invariants = (limits,)

    @invariant
    def known(self) -> bool:
        """The client that is known has a limit."""
        return all(self.known_limit(s) < 4 for s in self.servers if s.client is not None)

    def known_limit(self, server: Server) -> int:
        """Read the referenced client's limit. With `strict`, this fails if it is a server."""
        if server.client is None or (not self.strict and server.client == server.id):
            return 0
        return self.clients[server.client].limit


def test_property_reads_a_parameter_from_several_classes() -> None:
    assert check(Limits(limit=1), threads=[1, 3]).verdict is Verdict.HOLDS


def test_reading_a_parameter_of_a_foreign_process_fails_in_both_engines() -> None:
    with pytest.raises(ModelFailed, match=r"LookupError.*servers\[0\]"):
        check(Limits(limit=1, strict=True))
