"""The benchmark cases: models, sizes and the tools that run them.

quorate and TLC agree on the distinct states, generated states and depth of two-phase commit, of "Raft, small", and of
these sizes of Raft. The counts of "Raft, middle" and "Raft, large" come from quorate alone.

    servers=2 entries=2 requests=2 values=2 crashes=1 duplicates=1    136,770    441,043    30
    terms=3                                                            93,793    259,345    38
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

Parameters = Mapping[str, int]


@dataclass(frozen=True)
class ProblemSize:
    """Model parameters and the expected number of distinct states, if known."""

    parameters: Parameters
    distinct: int | None
    reduced: int | None = None
    """quorate's count, if its reduction of the network makes it differ."""

    def expected(self, tool: str) -> int | None:
        """Return the count that a tool must report, if known."""
        return self.reduced if tool == "quorate" and self.reduced is not None else self.distinct


@dataclass(frozen=True)
class Original:
    """A published TLA+ specification, which stays outside this repository.

    `file` is its path from the folder of clones, and `wrapper` is our module in `benchmarks/tlc` that extends it.
    `constants` has the name of the TLA+ constant for each parameter of our model.
    """

    file: str
    wrapper: str
    constants: Mapping[str, str]
    needs_community_modules: bool = False


@dataclass(frozen=True)
class PeerCase:
    """A model and its sizes. Every tool runs `full`; a smoke test runs `quick`, or skips a case without one.

    The tools in `slow` take many minutes, and run only on request.
    """

    name: str
    model: str
    full: ProblemSize
    quick: ProblemSize | None = None
    symmetry: bool = False
    tools: tuple[str, ...] = ("quorate", "tlc")
    slow: tuple[str, ...] = ()
    any_messages: bool = False
    """Whether the network is unbounded. The tools then cover the same behaviours with different reductions."""
    original: Original | None = None
    """The specification that TLC runs, if `model` is a file in `benchmarks/cases/published`."""


def paxos(acceptors: int, values: int, ballots: int, distinct: int) -> ProblemSize:
    """Return a size of `models/paxos/paxos_sets.py`."""
    return ProblemSize({"acceptors": acceptors, "values": values, "ballots": ballots}, distinct)


def raft(distinct: int | None, **parameters: int) -> ProblemSize:
    """Return a size of `models/raft/raft.py`, by default with one client request."""
    usual = {"servers": 3, "terms": 2, "entries": 1, "requests": 1, "values": 1, "messages": 2}
    return ProblemSize({**usual, "crashes": 0, "duplicates": 0, **parameters}, distinct)


def raft_with_any_messages(distinct: int, reduced: int, **parameters: int) -> ProblemSize:
    """Return a size of Raft without message bounds. `distinct` counts every set of sent messages, up to symmetry."""
    bounds = raft(None, **parameters).parameters
    return ProblemSize({k: v for k, v in bounds.items() if k not in ("messages", "duplicates")}, distinct, reduced)


def published(
    model: str, original: Original, full: ProblemSize, quick: ProblemSize | None, name: str | None = None
) -> PeerCase:
    """Return the case of a published specification. Both tools run it with symmetry."""
    return PeerCase(f"published/{name or model}", model, full, quick, symmetry=True, original=original)


def size(distinct: int, **parameters: int) -> ProblemSize:
    """Return a size with these parameters."""
    return ProblemSize(parameters, distinct)


WAL_CONSTANTS = {"writers": "proposers", "keepers": "acceptors", "terms": "max_term", "entries": "max_entries"}
WAL_KEEPERS = Original("neon/safekeeper/spec/ProposerAcceptorStatic.tla", "WalKeepers", WAL_CONSTANTS)
WAL_RECONFIG = Original(
    "neon/safekeeper/spec/ProposerAcceptorReconfig.tla",
    "WalReconfig",
    {**WAL_CONSTANTS, "generations": "max_generation"},
)
KAFKA = Original(
    "raft-tlaplus/specifications/pull-raft/KRaft.tla",
    "KafkaRaft",
    {"servers": "Server", "values": "Value", "elections": "MaxElections"},
)
ETCD = Original(
    "raft/tla/etcdraft.tla",
    "EtcdBounded",
    {
        "servers": "Server",
        "founders": "InitServer",
        "terms": "MaxTermLimit",
        "requests": "RequestLimit",
        "changes": "ReconfigurationLimit",
        "entries": "LogLimit",
        "messages": "MessageLimit",
    },
    needs_community_modules=True,
)
ZEN = Original(
    "elasticsearch-formal-models/ZenWithTerms/tla/ZenWithTerms.tla",
    "ZenBounded",
    {
        "nodes": "Nodes",
        "values": "Values",
        "terms": "TermLimit",
        "versions": "VersionLimit",
        "first_versions": "InitialVersionLimit",
        "messages": "MessageLimit",
    },
)
ZAB = Original(
    "zookeeper/zookeeper-specifications/protocol-spec/Zab.tla",
    "ZabBounded",
    {
        "servers": "Server",
        "epochs": "EpochLimit",
        "transactions": "TransactionLimit",
        "timeouts": "TimeoutLimit",
        "restarts": "RestartLimit",
    },
)
REDIS = Original(
    "SandTable/systems/WRaft-series/RedisRaft/specs/RedisRaft.tla",
    "RedisBounded",
    {
        "servers": "Servers",
        "commands": "Commands",
        "elections": "ElectionLimit",
        "requests": "RequestLimit",
        "heartbeats": "HeartbeatLimit",
        "partitions": "PartitionLimit",
        "messages": "MessageLimit",
        "sends": "SendLimit",
    },
    needs_community_modules=True,
)

ONE_ELECTION = size(1_759, servers=3, values=1, elections=1)
RAFT_SMALL = raft(24_946)
RAFT_MIDDLE = raft(935_843, crashes=1, entries=2, requests=2)
RAFT_LARGE = raft(38_568_533, crashes=1, entries=2, requests=2, messages=3)

CASES = (
    PeerCase(
        "Paxos",
        "paxos_sets",
        full=paxos(3, 2, 4, 8_220_065),
        quick=paxos(3, 2, 2, 3_921),
        tools=("quorate", "tlc", "stateright"),
        slow=("tlc",),
    ),
    PeerCase(
        "Paxos, symmetry",
        "paxos_sets",
        full=paxos(3, 2, 4, 710_709),
        quick=paxos(3, 2, 2, 443),
        symmetry=True,
        slow=("tlc",),
    ),
    PeerCase(
        "Paxos, 5 acceptors",
        "paxos_sets",
        full=paxos(5, 1, 3, 161_878_625),
        slow=("tlc",),
    ),
    PeerCase(
        "two-phase commit",
        "two_phase_commit",
        full=ProblemSize({"managers": 8}, 1_745_408),
        quick=ProblemSize({"managers": 3}, 288),
        tools=("quorate", "tlc", "stateright", "spin"),
    ),
    PeerCase(
        "nine managers, two-phase commit",
        "two_phase_commit",
        full=ProblemSize({"managers": 9}, 10_340_352),  # 123,558,402 generated
        tools=("quorate", "tlc", "stateright", "spin"),
        slow=("tlc",),
    ),
    PeerCase("Raft, small", "raft", full=RAFT_SMALL, quick=raft(837, servers=2)),
    PeerCase("Raft, middle", "raft", full=RAFT_MIDDLE, slow=("tlc",)),
    PeerCase("Raft, large", "raft", full=RAFT_LARGE, tools=("quorate",)),
    PeerCase(
        "Raft, any messages (different reductions)",
        "raft",
        full=raft_with_any_messages(43_027, 72, terms=1),
        quick=raft_with_any_messages(39, 9, servers=2, terms=1),
        symmetry=True,
        any_messages=True,
    ),
    published(
        "wal_keepers",
        WAL_KEEPERS,
        full=size(178_475, writers=3, keepers=3, terms=2, entries=2),
        quick=size(10_396, writers=2, keepers=3, terms=2, entries=1),
    ),
    published(
        "wal_reconfig",
        WAL_RECONFIG,
        full=size(601_120, writers=2, keepers=2, terms=3, entries=1, generations=2),
        quick=size(47_232, writers=2, keepers=2, terms=2, entries=1, generations=2),
    ),
    published(
        "pull_raft",
        KAFKA,
        full=size(682_339, servers=2, values=1, elections=4),
        quick=ONE_ELECTION,
    ),
    published("pull_raft", KAFKA, full=ONE_ELECTION, quick=None, name="one_election_pull_raft"),
    published(
        "etcd_raft",
        ETCD,
        full=size(253_316, servers=3, founders=2, terms=2, requests=1, changes=1, entries=3, messages=1),
        quick=size(5_678, servers=2, founders=1, terms=2, requests=1, changes=1, entries=2, messages=1),
    ),
    published(
        "zen",
        ZEN,
        full=size(351_379, nodes=2, values=2, terms=2, versions=2, first_versions=0, messages=10),
        quick=size(3_517, nodes=2, values=2, terms=1, versions=1, first_versions=0, messages=15),
    ),
    published(
        "zk_broadcast",
        ZAB,
        full=size(525_251, servers=3, epochs=3, transactions=2, timeouts=1, restarts=1),
        quick=size(1_906, servers=2, epochs=2, transactions=2, timeouts=1, restarts=1),
    ),
    published(
        "redis_raft",
        REDIS,
        full=size(
            93_502, servers=3, commands=2, elections=2, requests=1, heartbeats=0, partitions=0, messages=3, sends=30
        ),
        quick=size(
            24_563, servers=3, commands=2, elections=2, requests=1, heartbeats=1, partitions=1, messages=2, sends=30
        ),
    ),
)
