"""Descriptions of the faults that a result covers."""

import pytest

from quorate.checker import check
from quorate.checker.core.results.fault_model import describe_faults
from quorate.checker.reporting import brief, result_json, text
from quorate.checker.semantics import System
from quorate.models.language import Cluster, Crash, Fifo, Process, Protocol, action, cluster, durable, restart, sync
from quorate.models.raft import Raft

from ..traces.faulty_toys import CarefulVoter, Echoes, RestoredVotes, Votes


class Writer(Process):
    is_saved: bool = durable(False)

    @action
    def save(self) -> None:
        self.is_saved = True
        sync(self)


class Archivist(Writer):
    pass


class Reader(Process):
    pass


class Library(Protocol):
    writers: Cluster[Writer] = cluster(1)
    archivists: Cluster[Archivist] = cluster(1)
    readers: Cluster[Reader] = cluster(1)
    of_archivists: int = 0
    of_readers: int = 0
    faults = (Crash("of_archivists", of=Archivist), Crash("of_readers", of=Reader))


class Resetting(Reader):
    def hang_up(self) -> None:
        for peer in self.peers:
            self.disconnect(peer)

    @restart
    def reconnect(self) -> None:
        self.hang_up()


class Stream(Protocol):
    readers: Cluster[Reader] = cluster(2)
    crashes: int = 1
    network = Fifo()
    faults = (Crash("crashes"),)


@pytest.mark.parametrize(
    ("system", "expected"),
    [
        (lambda: System(Raft()), []),
        (lambda: System(Echoes()), ["at most f, in every placement"]),
        (lambda: System(Votes()), ["may cut a step short"]),
        (lambda: System(Votes(), ["crash"]), ["not checked"]),
        (lambda: System(RestoredVotes()), ["from a backup", "only where is_cold", "not checked"]),
        (lambda: System(RestoredVotes(), ["backup"]), ["not checked"]),
        (lambda: System(Echoes(f=0)), []),
        (lambda: System(Stream()), ["a crash loses no queued message"]),
        (lambda: System(Stream(crashes=0)), []),
        (lambda: System(Stream.with_process(Resetting)()), []),
        (lambda: System(Stream.with_network(Fifo(loses=True))()), []),
        (lambda: System(Library()), ["sync points: not checked"]),
        (lambda: System(Library(of_readers=1)), ["sync points: not checked"]),
        (
            lambda: System(Library(of_readers=1, of_archivists=1)),
            ["crash of archivists may", "of writers: not"],
        ),
    ],
)
def test_only_the_faults_that_apply_are_described(system, expected):
    assert all(words in line for words, line in zip(expected, describe_faults(system()), strict=True))


def test_every_report_of_a_pass_has_the_description():
    result = check(Votes.with_process(CarefulVoter)(nodes=2), engine="reference", exactly=True)
    (line,) = result_json.as_data(result)["faults"]
    assert result
    assert all(line in each for each in (brief.report(result, str), text.report(result), str(result)))
