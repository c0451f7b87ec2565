"""CPU time of lemma inference without any given lemmas, and of the proof that checks its result."""

from __future__ import annotations

import argparse
import os
from typing import NamedTuple

from quorate.checker import prove
from quorate.checker.pipeline.proving.inference import infer_lemmas
from quorate.models.language import Protocol
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit


class Case(NamedTuple):
    """An invariant to prove, with the parameters whose bounds are lifted."""

    protocol: Protocol
    invariant: str
    unbounded: tuple[str, ...]


CASES = {
    "two_phase_commit": Case(TwoPhaseCommit(), "consistent", ()),
    "raft": Case(
        Raft(entries=1, values=1, batch=1),
        "single_leader_per_epoch",
        ("terms", "requests", "messages", "crashes", "duplicates"),
    ),
    "paxos": Case(Paxos(values=2), "agreement", ("ballots", "proposer_crashes", "acceptor_crashes", "learner_crashes")),
}


def cpu_seconds() -> float:
    """Return the user and system time of this process and its finished workers."""
    return sum(os.times()[:4])


def measure(name: str, seed: int, seconds: float) -> str:
    """Return the table row of a case."""
    protocol, invariant, unbounded = CASES[name]
    started = cpu_seconds()
    lemmas = infer_lemmas(protocol, [invariant], [], unbounded=unbounded, seconds=seconds, seed=seed)
    inferred = cpu_seconds()
    start = f"| `{name}` | `{invariant}` | {seed} | {inferred - started:.1f} |"
    if lemmas is None:
        return f"{start} none | | |"
    proof = prove(lemmas.protocol, [invariant], lemmas.lemmas, unbounded=unbounded, seed=seed, jobs=1, infer=False)
    return f"{start} {len(lemmas.lemmas)} | {cpu_seconds() - inferred:.1f} | {'proved' if proof else 'not proved'} |"


def main() -> None:
    """Print a table row for each case and seed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--case", action="append", choices=CASES, help="default: all")
    parser.add_argument("--seed", action="append", type=int, help="default: 0")
    parser.add_argument("--seconds", type=float, default=300.0, help="time limit of each inference")
    arguments = parser.parse_args()
    print("| model | invariant | seed | inference CPU s | lemmas | proof CPU s | result |\n" + "|---" * 7 + "|")
    for name in arguments.case or CASES:
        for seed in arguments.seed or [0]:
            print(measure(name, seed, arguments.seconds), flush=True)


if __name__ == "__main__":
    main()
