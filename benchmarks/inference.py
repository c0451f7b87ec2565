"""Time of whole proofs that start without any lemma, and the declared lemmas and invariants that they come to use."""

from __future__ import annotations

import argparse
import os
import time
from typing import NamedTuple

from quorate.checker import prove
from quorate.models.language import Protocol
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

from .unproved import (
    abd,
    commit,
    echo,
    fencing,
    handoff,
    moving_lock,
    register,
    shipping,
    slots,
    suffixes,
    synod,
    terms,
    textbook,
    vote_once,
)
from .unproved.commits import (
    adopted_logs,
    batches,
    client,
    flags,
    granted,
    isr,
    keepers,
    reports,
    rotating,
    textbook_commit,
    views,
)
from .unproved.set_aside import chain, failover, fetching, pulling, synchronising, whole_logs


class Case(NamedTuple):
    """A protocol, with the invariants to prove unless they are those of its default proof."""

    protocol: Protocol
    invariants: tuple[str, ...] | None = None


CASES = {
    "commit": Case(commit.Commit()),
    "echo": Case(echo.Broadcast()),
    "fencing": Case(fencing.Fencing()),
    "moving_lock": Case(moving_lock.Token()),
    "register": Case(register.Register()),
    "terms": Case(terms.Terms()),
    "vote_once": Case(vote_once.VoteOnce()),
    "synod": Case(synod.Synod()),
    "shipping": Case(shipping.Shipping()),
    "handoff": Case(handoff.Handoff()),
    "abd": Case(abd.Abd()),
    "suffixes": Case(suffixes.Suffixes()),
    "textbook": Case(textbook.Textbook()),
    "slots": Case(slots.Slots()),
    "two_phase_commit": Case(TwoPhaseCommit(), ("consistent",)),
    "raft": Case(Raft(), ("single_leader_per_epoch",)),
    "paxos": Case(Paxos(), ("agreement",)),
    "granted": Case(granted.Granted()),
    "views": Case(views.Views()),
    "textbook_commit": Case(textbook_commit.TextbookCommit()),
    "flags": Case(flags.Flags()),
    "batches": Case(batches.Batches()),
    "reports": Case(reports.Reports()),
    "rotating": Case(rotating.Rotating()),
    "client": Case(client.WithClient()),
    "keepers": Case(keepers.Keepers()),
    "adopted_logs": Case(adopted_logs.AdoptedLogs()),
    "isr": Case(isr.Isr()),
    "raft_commits": Case(Raft()),
}

SET_ASIDE = {
    "chain": Case(chain.Chain()),
    "fetching": Case(fetching.Fetching()),
    "whole_logs": Case(whole_logs.WholeLogs()),
    "synchronising": Case(synchronising.Synchronising()),
    "pulling": Case(pulling.Pulling()),
    "failover": Case(failover.Failover()),
}
"""The cases that run only if they are named, so that no tuning sees them."""


def cpu_seconds() -> float:
    """Return the user and system time of this process and its finished workers."""
    return sum(os.times()[:4])


def measure(name: str, seed: int, seconds: float | None) -> str:
    """Return the table row of a case."""
    cpu, wall = cpu_seconds(), time.monotonic()
    proof = prove(*(CASES | SET_ASIDE)[name], (), infer=True, seed=seed, time_limit=seconds)
    times = f"{time.monotonic() - wall:.0f} | {cpu_seconds() - cpu:.0f}"
    declared = [lemma for lemma in proof.lemmas if f"def {lemma}(" not in proof.inferred]
    lemmas = f"{len(proof.lemmas) - len(declared)} | {', '.join(f'`{lemma}`' for lemma in declared) or 'none'}"
    outcome = f"{proof.outcome}: {proof.argument.broken}" if proof.argument else proof.outcome
    return f"| `{name}` | {seed} | {outcome} | {', '.join(proof.unbounded)} | {lemmas} | {times} |"


def main() -> None:
    """Print a table row for each case and seed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--case", action="append", choices=CASES | SET_ASIDE, help="default: all but those set aside")
    parser.add_argument("--seed", action="append", type=int, help="default: 0")
    parser.add_argument("--seconds", type=float, help="as --time-limit of quorate prove")
    arguments = parser.parse_args()
    print("| model | seed | result | unbounded | inferred | declared | wall s | CPU s |\n" + "|---" * 8 + "|")
    for name in arguments.case or CASES:
        for seed in arguments.seed or [0]:
            print(measure(name, seed, arguments.seconds), flush=True)


if __name__ == "__main__":
    main()
