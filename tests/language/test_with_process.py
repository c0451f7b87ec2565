"""Substituting a process class with `Protocol.with_process`."""

from __future__ import annotations

import pytest

from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.ir.printer import show
from quorate.models.language import Cluster, Process, Protocol, Ref, cluster, volatile
from quorate.models.paxos import Paxos
from quorate.models.paxos.paxos import Acceptor, Proposer
from quorate.models.paxos.paxos_sets import PaxosSets
from quorate.models.raft import Raft, Server
from quorate.models.raft.pre_vote import PreVoteRaft, PreVoteServer

from .errors import raises_code


class Forgetful(Server):
    voted_for: Ref[Server] | None = volatile(None)


class WrittenOut(Raft):
    servers: Cluster[Forgetful] = cluster(3)


class ForgetfulInPreVotes(PreVoteServer):
    voted_for: Ref[Server] | None = volatile(None)


class Both(Acceptor, Proposer):
    pass


class Lamp(Process):
    on: bool = volatile(False)


class Bright(Lamp):
    on: bool = volatile(True)


class Brighter(Bright):
    on: bool = volatile(False)


class Mixed(Protocol):
    dark: Cluster[Lamp] = cluster(1)
    bright: Cluster[Bright] = cluster(1)


class Pair(Protocol):
    left: Cluster[Lamp] = cluster(1)
    right: Cluster[Lamp] = cluster(1)


def test_result_compiles_like_a_handwritten_subclass() -> None:
    made = Raft.with_process(Forgetful)
    assert issubclass(made, Raft)
    written = show(compile_model(WrittenOut)).replace("WrittenOut", made.__name__)
    assert show(compile_model(made)) == written


def test_trace_names_the_substituted_process() -> None:
    result = check(Raft.with_process(Forgetful)(servers=2, terms=1, crashes=1), properties=["vote_once"], exactly=True)
    assert result.violation is not None
    assert result.violation.trace.name == f"quorate.models.raft.raft:Raft --with {__name__}:Forgetful"


def test_process_is_replaced_in_every_cluster_of_its_class() -> None:
    made = compile_model(Pair.with_process(Bright))
    assert [c.process.classes for c in made.clusters] == [(Bright,)] * 2


def test_most_derived_base_is_replaced() -> None:
    made = compile_model(Mixed.with_process(Brighter))
    assert [c.process.classes for c in made.clusters] == [(Lamp,), (Brighter,)]


def test_process_of_an_extension_can_be_replaced() -> None:
    (process,) = compile_model(PreVoteRaft.with_process(ForgetfulInPreVotes)).processes
    assert process.type.classes == (ForgetfulInPreVotes,)


@pytest.mark.parametrize(
    ("protocol", "candidate", "what", "instead"),
    [
        (Raft, Server, "Server", "class Candidate(Server)"),
        (Raft, Acceptor, "Acceptor", "class Candidate(Server)"),
        (PreVoteRaft, Forgetful, "Forgetful", "class Candidate(PreVoteServer)"),
        (PaxosSets, Forgetful, "Forgetful", "class Candidate(PaxosSets)"),
        (Paxos, Both, "proposers", "proposers: Cluster[Both] = "),
    ],
)
def test_unrelated_or_ambiguous_process_is_rejected(
    protocol: type[Protocol], candidate: type[Process], what: str, instead: str
) -> None:
    with raises_code("no-place-for-process", what, protocol.__name__, candidate.__name__) as caught:
        protocol.with_process(candidate)
    assert caught.value.place is not None
    assert instead in caught.value.instead
