"""Check that a refactoring changed no behaviour: `python -m tests.compat.equivalence REVISION`.

The revision and the working tree run the same commands. Their output, machine code and semantic digests must be equal,
and both resume the revision's checkpoints. Only the command line is used, so modules may have moved in between.
"""

import argparse
import difflib
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from quorate.benchmarks.builds import QUORATE, ROOT, environment_for, export
from quorate.checker.loading.bundled import everything

SEARCHES = {
    "packed": "check raft --exactly -p servers=2 --symmetry --format json",
    "interned": "check raft --exactly -p messages=3 --max-depth 24 --format json",
    "tables": "check paxos -p acceptors=3 -v",
    "walks": "simulate raft --seed 1 --walks 200 --format json",
    "cycles": "check peterson --exactly --format json",
    "recovery": "check raft --exactly -p servers=2 --recovery --format json",
    "deadlock": "check two_phase_commit --exactly --deadlock -v",
    "timers": "check mutant:lease-lock-restarts-at-once --exactly",
    "limit": "check zab --max-depth 9",
    "idle-steps": "check raft -p servers=2 -p terms=1 -p entries=0 --format json",
    "inference": "prove two_phase_commit --infer --jobs 1 --format json",
}
"""A command for each search."""

DEFAULT_CHECKS = (
    "abd",
    "alternating_bit",
    "lease_lock",
    "refinements.two_phase_commit",
    "toys:ToyRaft",
    "two_phase_sites",
    "mutant:raft-steps-down-with-free-vote",
    "mutant:two-phase-commit-blocks",
)
"""The models that also get a check with automatic bounds. Which code that compiles depends on idle workers."""

MEASURED = re.compile(r"seconds$|^(memory_bytes|threads|shards)$")
FIGURE = re.compile(r"[\d,.]+ ?(s|ms|[KMG]i?B|states/s)\b")


class Case(NamedTuple):
    """Commands that run in one new folder. A case with a `checkpoint` writes it first, and resumes it last."""

    name: str
    commands: tuple[str, ...]
    checkpoint: str = ""
    has_fixed_code: bool = True


def list_cases():
    for name, command in SEARCHES.items():
        yield Case(name, (command,))
    for name in DEFAULT_CHECKS:
        yield Case(f"default-{name}", (f"check {name} --format json",), has_fixed_code=False)
    for bundled in everything(refinements=True):
        search = f"check {bundled.name} --exactly --threads 1 --checkpoint saved --format json"
        yield Case(bundled.name, (f"ir {bundled.name} --stage kernels",), search)


def without_measurements(output):
    """Return the output of a command as lines, without times and sizes of memory."""
    try:
        data = json.loads(output, object_hook=lambda given: {k: v for k, v in given.items() if not MEASURED.search(k)})
        output = json.dumps(data, indent=1)
    except ValueError:
        pass
    return FIGURE.sub("<measured>", output).splitlines()


def run(tree, command, folder):
    done = subprocess.run(
        [*QUORATE, *shlex.split(command)],
        cwd=folder,
        env=environment_for(tree, folder / "cache"),
        capture_output=True,
        text=True,
    )
    if done.returncode not in (0, 1, 3):  # two equal errors would show nothing
        raise RuntimeError(f"quorate {command} failed in {tree}:\n{done.stderr}")
    return [f"$ {command}", *without_measurements(done.stdout.replace(str(tree), "")), f"status {done.returncode}"]


def list_machine_code(cache):
    """Return a digest of each baseline build. An entry has a line of magic, a checksum and a line with its key."""
    digests = []
    for entry in (*cache.glob("*-quick.native"), *cache.glob("*-unit.native")):
        code = entry.read_bytes().partition(f"{entry.stem}\n".encode())[2]
        digests.append(f"machine code {hashlib.sha256(code).hexdigest()}")
    return sorted(digests)


def list_digests(checkpoint):
    manifest = json.loads(max(checkpoint.glob("*.json")).read_text())
    return [f"semantic digest {manifest['asked']['model']}", f"layout {manifest['ledger']['code']}"]


def observe(tree, case, stored):
    """Return all that a tree does in a case. The first tree leaves its checkpoint in `stored` for both to resume."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        lines = [line for command in case.commands for line in run(tree, command, folder)]
        if case.checkpoint:
            saved = folder / "saved"
            lines += run(tree, f"{case.checkpoint} --max-depth 2", folder)
            lines += list_digests(saved)
            if not stored.exists():
                shutil.copytree(saved, stored)
            shutil.rmtree(saved)
            shutil.copytree(stored, saved)
            lines += run(tree, f"{case.checkpoint} --max-depth 4 --resume", folder)
        if case.has_fixed_code:
            lines += list_machine_code(folder / "cache")
    return lines


def compare(before, after, case, kept):
    """Return the differences between two trees in one case. What the first one does is `kept` for the next call."""
    record, stored = kept / f"{case.name}.json", kept / f"{case.name}.checkpoint"
    if not record.exists():
        record.write_text(json.dumps(observe(before, case, stored)))
    expected, actual = json.loads(record.read_text()), observe(after, case, stored)
    return list(difflib.unified_diff(expected, actual, "before", "after", lineterm="", n=2))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("revision")
    parser.add_argument("--only", default="", help="a regular expression for the names of the cases")
    arguments = parser.parse_args()
    try:
        tree = export(arguments.revision)
    except ValueError as error:
        parser.error(str(error))
    kept = ROOT / "build/equivalence" / tree.name
    kept.mkdir(parents=True, exist_ok=True)
    cases = [case for case in list_cases() if re.search(arguments.only, case.name)]
    if not cases:
        parser.error(f"no case matches {arguments.only}")
    different = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        compared = pool.map(lambda case: compare(tree, ROOT, case, kept), cases)
        for case, differences in zip(cases, compared, strict=True):
            print(f"{case.name}: {'DIFFERENT' if differences else 'equal'}", *differences[:40], sep="\n", flush=True)
            different += bool(differences)
    print(f"{different} of {len(cases)} cases differ")
    return 1 if different else 0


if __name__ == "__main__":
    sys.exit(main())
