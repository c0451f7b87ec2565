"""Time of whole proofs that start without any lemma, and the declared lemmas and invariants that they come to use.

`--sample`, `--census` and `--by-hand` measure how far `prove` gets with protocols from bug reports.

Inference was developed on `CASES`, which therefore overstate what it proves. Two of them do not start from nothing:
Paxos uses its invariant `proposals_safe`, and Raft falls back on its bundled lemmas to show that no step fails.
`SET_ASIDE` has the protocols of `cases/unproved/set_aside`, which run only if `--case` names them.
"""

from __future__ import annotations

import argparse
import inspect
import os
import time
from types import ModuleType
from typing import NamedTuple

from quorate.checker import prove
from quorate.checker.core.results.proof import KeptBound, ProofNews
from quorate.models.language import ModelError, Protocol
from quorate.models.language.diagnostics import Code
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

from . import census
from .cases.stalls import rejoins_only_once_fixed
from .cases.standalone import slot_has_two_owners_fixed, version_reused_fixed
from .cases.unproved import (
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
from .cases.unproved.by_hand import causal_reverse, early_checkpoint, missed_leader_epoch
from .cases.unproved.commits import (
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
from .cases.unproved.sampled import (
    merge_wrong_prepare_fixed,
    missed_leader_epoch_fixed,
    nack_after_corruption_fixed,
    overwritten_wal_tail_fixed,
    quorum_of_uninstalled_view_fixed,
    stray_bucket_fixed,
)
from .cases.unproved.set_aside import chain, failover, fetching, pulling, synchronising, whole_logs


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

SAMPLED = {
    "rejoins_only_once": rejoins_only_once_fixed.Fixed,
    "stray_bucket": stray_bucket_fixed.Sharding,
    "merge_wrong_prepare": merge_wrong_prepare_fixed.Fixed,
    "quorum_of_uninstalled_view": quorum_of_uninstalled_view_fixed.Fixed,
    "overwritten_wal_tail": overwritten_wal_tail_fixed.Fixed,
    "nack_after_corruption": nack_after_corruption_fixed.Fixed,
    "slot_has_two_owners": slot_has_two_owners_fixed.Fixed,
    "missed_leader_epoch": missed_leader_epoch_fixed.Fixed,
    "version_reused": version_reused_fixed.Fixed,
}
"""Corrected protocols from bug reports, for `--sample`. They were drawn at random, and inference was tuned on none."""

BY_HAND = {
    "early_checkpoint": early_checkpoint,
    "causal_reverse": causal_reverse,
    "missed_leader_epoch": missed_leader_epoch,
}
"""For `--by-hand`: modules with a `Model` and its proof class `Proof`."""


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


def measure_sampled(name: str) -> str:
    """Return the table row of a plain proof: its result, and the time until a user has something to act on."""
    started, cpu = time.monotonic(), cpu_seconds()
    answered: list[float] = []

    def note(news: ProofNews) -> None:
        if not isinstance(news, KeptBound):
            answered.append(time.monotonic())

    try:
        proof = prove(SAMPLED[name](), news=note)
        outcome = str(proof.outcome)
        warned = (warning.subject for warning in proof.warnings if warning.code is Code.BOUND_KEPT)
        kept = ", ".join(name for names in warned for name in names.split(",") if name not in proof.unbounded)
    except ModelError:
        outcome, kept = "refused", ""
    ended = time.monotonic()
    times = f"{min([*answered, ended]) - started:.0f} | {ended - started:.0f} | {cpu_seconds() - cpu:.0f}"
    return f"| `{name}` | {outcome} | {kept} | {times} |"


def count_lemma_lines(module: ModuleType) -> int:
    """Return the lines of a module's proof class and of its functions, which are helpers. Blank lines do not count."""
    functions = [function for _, function in inspect.getmembers(module, inspect.isfunction)]
    helpers = [function for function in functions if function.__module__ == module.__name__]
    lines = [line for part in [module.Proof, *helpers] for line in inspect.getsource(part).splitlines()]
    return sum(bool(line.strip()) for line in lines)


def measure_by_hand(name: str, seconds: float | None) -> str:
    """Return the table row of a proof from written lemmas."""
    module = BY_HAND[name]
    cpu = cpu_seconds()
    proof = prove(module.Model(), infer=False, time_limit=seconds)
    size = f"{len(proof.lemmas)} | {count_lemma_lines(module)}"
    return f"| `{name}` | {proof.outcome} | {', '.join(proof.unbounded)} | {size} | {cpu_seconds() - cpu:.0f} |"


def main() -> None:
    """Print a table row for each case and seed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--case", action="append", choices=CASES | SET_ASIDE, help="default: all but those set aside")
    parser.add_argument("--seed", action="append", type=int, help="default: 0")
    parser.add_argument("--seconds", type=float, help="as --time-limit of quorate prove")
    parser.add_argument("--sample", nargs="*", choices=SAMPLED, help="run these protocols from bug reports, or all")
    parser.add_argument("--census", nargs="*", choices=census.FILES, help="only encode these protocols, or all")
    parser.add_argument("--by-hand", nargs="*", choices=BY_HAND, help="run these proofs from written lemmas, or all")
    arguments = parser.parse_args()
    if arguments.census is not None:
        for line in census.take_census(arguments.census or list(census.FILES)):
            print(line, flush=True)
        return
    if arguments.by_hand is not None:
        print("| model | result | unbounded | lemmas | lines | CPU s |\n" + "|---" * 6 + "|")
        for name in arguments.by_hand or BY_HAND:
            print(measure_by_hand(name, arguments.seconds), flush=True)
        return
    if arguments.sample is not None:
        print("| model | result | bound kept | first answer, wall s | wall s | CPU s |\n" + "|---" * 6 + "|")
        for name in arguments.sample or SAMPLED:
            print(measure_sampled(name), flush=True)
        return
    print("| model | seed | result | unbounded | inferred | declared | wall s | CPU s |\n" + "|---" * 8 + "|")
    for name in arguments.case or CASES:
        for seed in arguments.seed or [0]:
            print(measure(name, seed, arguments.seconds), flush=True)


if __name__ == "__main__":
    main()
