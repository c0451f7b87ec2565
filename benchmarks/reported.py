"""Bugs reported in real implementations, written as candidate changes, with their expected results.

Each file in `candidates` describes a bug, cites its report and defines a subclass of a bundled process or protocol.
Pass the file directly to the command line:

    quorate check raft --with benchmarks/cases/candidates/tikv_forgets_before_first_entry.py -p crashes=1
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from .cases import CASES_FOLDER


@dataclass(frozen=True)
class ReportedBug:
    """A file in `candidates` and the protocol that it changes, which is None if the file defines a protocol.

    At `parameters`, with symmetry, the first violation is of the property `breaks`, after `length` steps. If `breaks`
    is None, all properties hold.
    """

    name: str
    protocol: str | None
    breaks: str | None = None
    length: int | None = None
    parameters: Mapping[str, int] = field(default_factory=dict)

    @property
    def file(self) -> Path:
        """The path of the candidate change."""
        return CASES_FOLDER / "candidates" / f"{self.name}.py"

    @property
    def words(self) -> Sequence[str]:
        """The command-line arguments that select the changed protocol."""
        return [str(self.file)] if self.protocol is None else [self.protocol, "--with", str(self.file)]


CANDIDATES = (
    ReportedBug("ccf_rolls_back_when_deposed", "raft", "quorum_log", 12, {"terms": 3, "messages": 4}),
    ReportedBug("curvine_remembers_requests_as_leader", "raft.sessions", "at_most_once", 12, {"batch": 2}),
    ReportedBug("etcd_applies_changes_late", "raft.membership", "active_configurations_overlap", 17, {"servers": 3}),
    ReportedBug("etcd_learners_refuse_votes", "raft.membership", parameters={"servers": 3, "terms": 2}),
    ReportedBug("hashicorp_heartbeat_changes_term", "raft", "elected_by_quorum", 8, {"messages": 3}),
    ReportedBug("hashicorp_refuses_pre_vote_of_leader", "raft.pre_vote", parameters={"servers": 3, "messages": 3}),
    ReportedBug(
        "hashicorp_writes_vote_in_two_steps",
        "raft",
        "election_restriction",
        19,
        {"terms": 3, "messages": 4, "crashes": 2},
    ),
    ReportedBug("jraft_forgets_commit_of_snapshot", "raft.compaction", parameters={"entries": 2, "requests": 2}),
    ReportedBug("mypaxos_counts_stale_promises", "multi_paxos", "slot_votes_safe", 5, {"ballots": 3, "messages": 5}),
    ReportedBug("nebula_keeps_no_own_vote", "raft.pre_vote", "elected_by_quorum", 5),
    ReportedBug(
        "openraft_installs_older_snapshot",
        "raft.compaction",
        "commit_monotonic",
        13,
        {"servers": 3, "entries": 2, "requests": 2, "batch": 2, "messages": 3},
    ),
    ReportedBug("rethinkdb_comes_back_empty", None, "elected_by_quorum", 4, {"crashes": 1, "messages": 4}),
    ReportedBug(
        "scylla_commits_on_read",
        "raft.reads",
        "state_machine_safety",
        13,
        {"servers": 3, "entries": 2, "requests": 2, "messages": 4},
    ),
    ReportedBug("tapir_changes_view_while_recovering", "viewstamped", "epoch_begun_by_leader", 7, {"messages": 7}),
    ReportedBug("tikv_forgets_before_first_entry", "raft", "epoch_monotonic", 2, {"crashes": 1}),
    ReportedBug(
        "tikv_lease_outlives_transfer",
        "raft.lease",
        "lease_excludes_others",
        11,
        {"servers": 3, "entries": 2, "requests": 2, "batch": 2, "messages": 2},
    ),
    ReportedBug("zookeeper_leaves_gap_in_diff", None, "confirmed_is_held", 9, {"transactions": 2, "remembered": 1}),
)
