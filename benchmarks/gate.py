"""Compare the time of a strict gate with that of its check, after a harmless edit of a step of a bundled protocol.

    python -m benchmarks.gate [--runs N] [--only NAME]

Each command gets an edit of its own, so it finds the base and the kernels in the cache, but not the change. Exits with
1 if a gate is red.
"""

from __future__ import annotations

import argparse
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
from itertools import count
from pathlib import Path
from typing import NamedTuple

from quorate import models


class Case(NamedTuple):
    """A protocol's file and class, its `parameters` in TOML, and a guard of one of its steps with a counter there."""

    file: str
    model: str
    parameters: str
    guard: str
    counter: str


FIXED = "exactly = true", "any-messages = true"
LEADS = "require(self.role is Role.LEADER)"
CASES = {
    "raft": Case("raft/raft.py", "Raft", "", LEADS, "self.term"),
    "raft, fixed": Case("raft/raft.py", "Raft", "terms = 3, entries = 2, requests = 2", LEADS, "self.term"),
    "multi-paxos, fixed": Case(
        "paxos/multi_paxos.py", "MultiPaxos", "ballots = 2", "require(self.may_vote(m.ballot))", "self.ballot"
    ),
}


def copy_source(case: Case) -> str:
    """Return the source of a protocol, with absolute imports."""
    package = ["quorate", "models", *Path(case.file).parent.parts]

    def make_absolute(match: re.Match[str]) -> str:
        parents = package[: len(package) + 1 - len(match[1])]
        return f"from {'.'.join(filter(None, [*parents, match[2]]))} import"

    source = (Path(models.__file__).parent / case.file).read_text()
    return re.sub(r"^from (\.+)(\S*) import", make_absolute, source, flags=re.MULTILINE)


class Run(NamedTuple):
    """The exit status of a command, its standard output followed by its standard error, and its CPU seconds."""

    status: int
    output: str
    seconds: float


def time_ci(folder: Path, *options: str) -> Run:
    """Run `quorate ci` in a folder, with a cache beside that folder."""
    command = [sys.executable, "-m", "quorate.checker", "ci", *options]
    environment = os.environ | {"QUORATE_CACHE_DIR": str(folder.parent / "cache")}
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    process = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return Run(process.returncode, f"{process.stdout}{process.stderr}", seconds)


def run_ci(folder: Path, *options: str) -> float:
    """Run `quorate ci`, which must pass, and return its CPU seconds."""
    run = time_ci(folder, *options)
    if run.status:
        sys.exit(run.output)
    return run.seconds


def build_project(source: str, model: str, *settings: str) -> dict[str, str]:
    """Return the files of a project with a strict check of a class, by name. `settings` are more lines of TOML."""
    check = ["[[check]]", 'name = "safety"', f'model = "protocol.py:{model}"', "strict = true", *settings, ""]
    return {"protocol.py": source, "quorate.toml": "\n".join(check)}


def write_files(folder: Path, files: dict[str, str]) -> None:
    """Write each text to the file of its name."""
    for name, text in files.items():
        (folder / name).write_text(text)


def commit_files(folder: Path, files: dict[str, str]) -> None:
    """Make a repository in a new folder, with these files on the branch `main`."""
    folder.mkdir()
    write_files(folder, files)
    identity = "-c", "user.name=benchmark", "-c", "user.email=benchmark@example.invalid"
    for arguments in (("init", "-b", "main"), ("add", "."), (*identity, "commit", "-m", "base")):
        subprocess.run(["git", *arguments], cwd=folder, check=True, capture_output=True)


def commit_base(case: Case, folder: Path) -> str:
    """Make a repository with a strict check of a protocol, and return the protocol's source."""
    source = copy_source(case)
    settings = [f"parameters = {{ {case.parameters} }}", *FIXED] if case.parameters else []
    commit_files(folder, build_project(source, case.model, *settings))
    return source


def measure(case: Case, runs: int) -> tuple[float, float]:
    """Return the median CPU seconds of the check, and of the check with the comparison."""
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary, "project")
        source, edits = commit_base(case, folder), count(2)  # no counter is below -1

        def run_edited(*options: str) -> float:
            guard = f"{case.guard.removesuffix(')')} and {case.counter} > -{next(edits)})"
            assert case.guard in source
            (folder / "protocol.py").write_text(source.replace(case.guard, guard, 1))
            return run_ci(folder, *options)

        run_edited("--compare", "main")
        pairs = [(run_edited(), run_edited("--compare", "main")) for _ in range(runs)]
    return statistics.median(pair[0] for pair in pairs), statistics.median(pair[1] for pair in pairs)


def main() -> None:
    """Print a table with a row for each case."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--only", choices=CASES, action="append")
    arguments = parser.parse_args()
    print("| check | CPU s | with `--compare` | added |\n|---|--:|--:|--:|")
    for name in arguments.only or CASES:
        check, gate = measure(CASES[name], arguments.runs)
        print(f"| {name} | {check:.1f} | {gate:.1f} | {gate - check:.1f} |", flush=True)


if __name__ == "__main__":
    main()
