"""Measure the share of a default check's time that the recovery check takes.

    python -m benchmarks.recovery [MODEL ...]

Each model gets a default check, then a check of its goals alone, which does the same fixed amount of work. Both start
with an empty cache. Run this on an idle machine.
"""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from .baseline import Case, run_case

MODELS = ("paxos", "multi_paxos", "raft", "raft.membership", "viewstamped_stable_view", "zab")


def measure(model: str) -> str:
    """Return the table row of a model. Raises: `SystemExit` if its default check does not check recovery."""
    python = Path(sys.executable)
    whole = run_case(python, Case(model, f"check {model}")).cold.result
    if not whole["recovery"]:
        raise SystemExit(f"the default check of {model} does not check recovery")
    goals = " ".join(f"--property {each['goal']}" for each in whole["recovery"])
    alone = run_case(python, Case(model, f"check {model} {goals}")).cold.result
    total, part = whole["elapsed_seconds"], alone["elapsed_seconds"]
    states = sum(each["states"] + each["sampled"] for each in whole["recovery"])
    return f"| `{model}` | {whole['verdict']} | {states:,} | {total:.1f} | {part:.1f} | {part / total:.0%} |"


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("models", nargs="*", default=MODELS, metavar="MODEL", help="a model with a recovery goal")
    models = parser.parse_args().models
    print("| model | verdict | start states | default check s | recovery s | share |", f"|{'---|' * 6}", sep="\n")
    for model in models:
        print(measure(model), flush=True)


if __name__ == "__main__":
    main()
