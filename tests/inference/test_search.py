from __future__ import annotations

import itertools
import textwrap
from functools import cache
from typing import Annotated

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import prove
from quorate.checker.inference.templates import _hitting_sets
from quorate.checker.loading.importing import import_file
from quorate.checker.pipeline.proving.inference import infer_lemmas
from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Map,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    lemma,
    message,
    receive,
    record,
    require,
    shared,
    step_invariant,
)
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft, Server, Term
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..tiers import thin

Count = Annotated[int, Range(0, "most")]


class Pipeline(Protocol):
    """Items are made, sent and received in that order."""

    most: int = 2
    made: Count = shared(0)
    shipped: Count = shared(0)
    received: Count = shared(0)

    @action
    def make(self) -> None:
        self.made += 1

    @action
    def ship(self) -> None:
        self.shipped = self.made

    @action
    def take(self) -> None:
        self.received = self.shipped

    @invariant
    def nothing_is_invented(self) -> bool:
        return self.received <= self.made

    @invariant
    def nothing_arrives(self) -> bool:
        return self.received == 0

    @step_invariant
    def nothing_is_returned(self, after: Pipeline) -> bool:
        return after.received >= self.received

    @lemma
    def half_true(self) -> bool:
        return self.made - self.shipped >= 0 and self.made < 2

    @lemma
    def received_was_shipped(self) -> bool:
        return self.received <= self.shipped


class Asserting(Pipeline):
    @action
    def audit(self) -> None:
        assert self.received <= self.shipped


@message
class Report:
    count: Count


class Node(Process):
    count: Count = durable(0)
    heard: Count = durable(0)

    @action
    def tick(self) -> None:
        self.count += 1
        self.broadcast(Report(self.count))

    @receive
    def on_report(self, m: Report, sender: Ref[Node]) -> None:
        require(sender != self.id)
        self.heard = m.count


class Gossip(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network: Network = MessageSet()
    most: int = 2

    @invariant
    def rumours_are_true(self) -> bool:
        return all(a.heard <= b.count for a in self.nodes for b in self.nodes if a.id != b.id)


@message
class Lend:
    """The book, on its way to a reader."""


@message
class Return:
    """The book, on its way back."""


class Library(Process):
    is_lent: bool = durable(False)

    @action
    def lend(self, to: Ref[Reader]) -> None:
        require(not self.is_lent)
        self.is_lent = True
        self.send(to, Lend())

    @receive
    def on_return(self, m: Return) -> None:
        self.is_lent = False


class Reader(Process):
    reads: bool = durable(False)

    @receive
    def on_lend(self, m: Lend) -> None:
        self.reads = True

    @action
    def finish(self) -> None:
        require(self.reads)
        self.reads = False
        self.broadcast(Return(), to=Library)


class Lending(Protocol):
    """The library does not know who has the book, so no lemma can relate it to a reader."""

    library: Cluster[Library] = cluster(1)
    readers: Cluster[Reader] = cluster(2)
    network: Network = Bag(copies=1)

    @invariant
    def one_reader(self) -> bool:
        return sum(reader.reads for reader in self.readers) <= 1


@record
class Note:
    pitch: Annotated[int, Range(0, 1)]


class Tune(Protocol):
    """A note repeats only beyond the bound."""

    most: int = 2
    score: Annotated[tuple[Annotated[int, Range(0, 1)], ...], AtMost(3)] = shared((1, 0, 0))
    beat: Count = shared(0)
    played: frozenset[Note] = shared(frozenset())
    repeats: bool = shared(False)

    def note(self) -> Note:
        return Note(sum(self.score[self.beat : self.beat + 1]))

    @action
    def play(self) -> None:
        self.repeats = self.note() in self.played
        self.played |= {self.note()}
        self.beat += 1

    @invariant
    def is_varied(self) -> bool:
        return not self.repeats


def infer(protocol, name, seeds=(), unbounded=(), seed=0):
    return infer_lemmas(protocol, [name], seeds, unbounded=unbounded, limit=None, seed=seed)


def proves(found, name, unbounded=()):
    return bool(prove(found.protocol, [name], found.lemmas, unbounded=unbounded, jobs=1, infer=False))


@cache
def two_phase_lemmas():
    return infer(TwoPhaseCommit(), "consistent")


def test_a_missing_lemma_is_found_and_nothing_more():
    found = infer(Pipeline(most=3), "nothing_is_invented", unbounded=["most"])
    assert len(found.lemmas) == 1
    assert found.protocol.parameters == {"most": 3}
    assert "self.made >= self.shipped" in found.source


def test_a_false_invariant_gets_no_lemmas():
    assert infer(Pipeline(), "nothing_arrives") is None


def test_the_true_conjunct_of_a_false_seed_is_kept():
    found = infer(Pipeline(), "nothing_is_invented", ["half_true", "received_was_shipped"])
    assert found.dropped == ("half_true",)
    assert "received_was_shipped" in found.lemmas
    assert "self.made - self.shipped >= 0" in found.source


class Unindented(Pipeline):
    @lemma
    def half_true(self) -> bool:
        """A line at the margin
keeps this method from being parsed on its own."""  # fmt: skip
        return self.made - self.shipped >= 0 and self.made < 2


class Switched(Pipeline):
    @staticmethod
    def is_on() -> bool:
        return True

    @lemma
    def half_true(self) -> bool:
        return self.is_on() and self.made - self.shipped >= 0 and self.made < 2


@pytest.mark.parametrize("model", [Unindented, Switched])
def test_a_false_seed_is_split_however_it_is_written(model):
    found = infer(model(), "nothing_is_invented", ["half_true", "received_was_shipped"])
    assert "self.made - self.shipped >= 0" in found.source


def test_no_time_gives_no_lemmas():
    assert infer_lemmas(Pipeline(), ["nothing_is_invented"], [], unbounded=(), limit=0, seed=0) is None


@given(st.lists(st.integers(1, 63), max_size=6), st.integers(0, 4), st.integers(0, 63))
def test_the_hitting_set_search_agrees_with_enumeration(sets, size, rich):
    def is_valid(mask):
        return mask.bit_count() <= size and (mask & rich).bit_count() <= 1 and all(mask & each for each in sets)

    # The sets are revealed only as they refute a result, as sampled states are.
    late, found = [], []
    for mask in _hitting_sets([], size, 63, 0, rich, late):
        missed = list(itertools.islice((each for each in sets if not each & mask), 1))
        late += missed
        found += [mask] * (not missed)
    assert all(map(is_valid, found))
    assert bool(found) == any(map(is_valid, range(64)))


@thin(sample=1)
@pytest.mark.parametrize(
    ("protocol", "name"),
    [(Pipeline(), "nothing_is_returned"), (Asserting(), "nothing_is_invented"), (Gossip(), "rumours_are_true")],
    ids=["step-invariant", "assertion", "messages"],
)
def test_inferred_lemmas_complete_an_unbounded_proof(protocol, name):
    assert not prove(protocol, [name], [], unbounded=["most"], jobs=1, infer=False)
    assert proves(infer(protocol, name, unbounded=["most"]), name, ["most"])


@pytest.mark.parametrize(
    ("protocol", "name"), [(Lending(), "one_reader"), (Tune(), "is_varied")], ids=["lock", "script"]
)
def test_inferred_lemmas_complete_a_bounded_proof(protocol, name):
    assert proves(infer(protocol, name), name)


def test_two_phase_commit_needs_no_given_lemmas():
    assert proves(two_phase_lemmas(), "consistent")


def test_the_same_seed_gives_the_same_lemmas():
    assert infer(TwoPhaseCommit(), "consistent").source == two_phase_lemmas().source


def test_the_source_can_be_pasted_with_its_imports(tmp_path):
    found = two_phase_lemmas()
    imports = [line.lstrip("# ") for line in found.source.splitlines() if line.startswith("#   from")]
    head = [*imports, "from quorate.models.two_phase_commit import TwoPhaseCommit", "class Pasted(TwoPhaseCommit):"]
    (tmp_path / "pasted.py").write_text("\n".join([*head, textwrap.indent(found.source, "    ")]))
    pasted = import_file(tmp_path / "pasted.py").Pasted
    assert prove(pasted(), ["consistent"], found.lemmas, jobs=1, infer=False)


class KeepsTally(Server):
    def follow(self) -> None:
        votes = self.votes
        super().follow()
        self.votes = votes


class StaleTallies(Raft):
    """A harmless change that falsifies the election lemmas, because they count the tallies of followers."""

    servers: Cluster[KeepsTally] = cluster(3)

    def votes_given(self) -> frozenset[tuple[Term, Ref[Server], Ref[Server]]]:
        return super().votes_given() | frozenset((s.term, voter, s.id) for s in self.servers for voter in s.votes)


class KeepsProgress(Server):
    """A harmless change: the indices of followers are reset on taking office, not on stepping down."""

    def follow(self) -> None:
        next_index, match_index = self.next_index, self.match_index
        super().follow()
        self.next_index, self.match_index = next_index, match_index

    def lead(self) -> None:
        super().lead()
        self.match_index = Map({server: 0 for server in self.members(Server)})


ELECTIONS = ["terms", "requests", "messages", "crashes", "duplicates"]


@pytest.mark.slow
def test_raft_elections_need_no_given_lemmas():
    found = infer(Raft(entries=1, values=1, batch=1), "single_leader_per_epoch", unbounded=ELECTIONS)
    assert proves(found, "single_leader_per_epoch", ELECTIONS)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "broken", "kept"),
    [
        (StaleTallies, "votes_bind", "indices_stay_in_the_log"),
        (Raft.with_process(KeepsProgress), "indices_stay_in_the_log", "votes_bind"),
    ],
    ids=["tallies", "progress"],
)
def test_the_election_proof_is_repaired_after_a_harmless_change(model, broken, kept):
    seeds, unbounded = [each.__name__ for each in Raft.lemmas], [*ELECTIONS, "entries", "values", "batch"]
    found = infer(model(), "single_leader_per_epoch", seeds, unbounded)
    assert broken in found.dropped
    assert kept in found.lemmas
    assert proves(found, "single_leader_per_epoch", unbounded)


@pytest.mark.slow
def test_paxos_agreement_needs_no_given_lemmas():
    unbounded = ["ballots", "proposer_crashes", "acceptor_crashes", "learner_crashes"]
    found = infer(Paxos(values=2), "agreement", unbounded=unbounded)
    assert "proposals_safe" in found.lemmas
    assert proves(found, "agreement", unbounded)
