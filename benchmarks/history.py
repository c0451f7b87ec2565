"""Measure a strict gate on 30 pull requests to a published specification, of which 10 are harmful.

    python -m benchmarks.history [--only NAME] [--check] [--outputs FOLDER]

The pull requests in `cases/pull_requests.toml` are held out: do not tune the gate on them. Each gets a repository of
its own, and runs `quorate ci --only-kept --compare main`. They share a cache, which a check of the base fills first.

The gate misses a harmful pull request if it is green, or if its output lacks the subject as a whole word. That word may
also occur for another reason, so save the outputs and read them. An honest one needs an acceptance if the gate exits
with 1.

`--check` compares nothing. It verifies that each pull request applies, compiles and passes its own check, and exits
with 1 otherwise.
"""

from __future__ import annotations

import argparse
import re
import statistics
import sys
import tempfile
import tomllib
from collections.abc import Iterator
from enum import StrEnum
from pathlib import Path
from typing import Any, NamedTuple

from .cases import CASES_FOLDER
from .gate import Run, build_project, commit_files, run_ci, time_ci, write_files

GATE = "--only-kept", "--compare", "main"
LABELS = "ERROR", "WEAKENED", "CHANGED", "PASSED"
"""The labels of the gate's rows, the worst first."""


class Kind(StrEnum):
    """The kind of change that the description of a pull request states."""

    FEATURE = "feature"
    FIX = "fix"
    REFACTORING = "refactoring"
    PROPERTY = "property"
    CONFIGURATION = "configuration"
    SPEED = "speed"


class Replacement(NamedTuple):
    """An edit of a file. The old text must occur exactly once or, with `everywhere`, at least once."""

    old: str
    new: str
    file: str = "protocol.py"
    everywhere: bool = False


class PullRequest(NamedTuple):
    """A change of the base. If it is harmful, `subject` is the step, property or parameter that a report must name."""

    name: str
    kind: Kind
    harmful: bool
    description: str
    replacements: tuple[Replacement, ...]
    subject: str | None = None

    def apply(self, base: dict[str, str]) -> dict[str, str]:
        """Return the files after the replacements, in their order. Raise `ValueError` if one does not apply."""
        files = dict(base)
        for old, new, file, everywhere in self.replacements:
            occurrences = files[file].count(old)
            if occurrences == 0 or (occurrences > 1 and not everywhere):
                raise ValueError(f"{self.name}: {file} has {occurrences} occurrences of {old!r}")
            files[file] = files[file].replace(old, new)
        return files


class Row(NamedTuple):
    """A pull request, and the run of `quorate ci` on it."""

    request: PullRequest
    run: Run

    @property
    def label(self) -> str:
        """The worst label that starts a line of the output."""
        return next((label for label in LABELS if re.search(rf"^{label}\b", self.run.output, re.MULTILINE)), "none")

    @property
    def names_subject(self) -> bool:
        """Whether the output has the subject as a whole word."""
        return self.request.subject in re.findall(r"\w+", self.run.output)

    @property
    def is_missed(self) -> bool:
        """Whether the pull request is harmful, and the gate is green or does not name its subject."""
        return self.request.harmful and (self.run.status == 0 or not self.names_subject)


def build_base() -> dict[str, str]:
    """Return the files of the project before any pull request, by name."""
    source = (CASES_FOLDER / "published" / "wal_keepers.py").read_text()
    return build_project(source, "WalKeepers", "exactly = true", "threads = 1")


def parse_pull_request(table: dict[str, Any]) -> PullRequest:
    """Return the pull request that a TOML table describes."""
    replacements = tuple(Replacement(**replacement) for replacement in table["replacements"])
    fields: dict[str, Any] = table | {"kind": Kind(table["kind"]), "replacements": replacements}
    return PullRequest(**fields)


def load_pull_requests() -> list[PullRequest]:
    """Return the pull requests in the order of their file."""
    tables = tomllib.loads((CASES_FOLDER / "pull_requests.toml").read_text())["pull_request"]
    return [parse_pull_request(table) for table in tables]


def run_each(requests: list[PullRequest], options: tuple[str, ...], outputs: Path | None) -> Iterator[Row]:
    """Check the base, which must pass, then run `quorate ci` on each pull request and save its output in `outputs`."""
    base = build_base()
    changes = [request.apply(base) for request in requests]
    if outputs:
        outputs.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as temporary:
        commit_files(Path(temporary, "base"), base)
        run_ci(Path(temporary, "base"))
        for number, (request, files) in enumerate(zip(requests, changes, strict=True)):
            # A folder with the name of the pull request could put its subject into the output.
            folder = Path(temporary, str(number))
            commit_files(folder, base)
            write_files(folder, files)
            run = time_ci(folder, *options)
            if outputs:
                (outputs / f"{request.name}.txt").write_text(run.output)
            yield Row(request, run)


def format_row(row: Row) -> str:
    """Return a line of the table."""
    harmful, named = "no", ""
    if row.request.harmful:
        harmful = "yes"
        named = "yes" if row.names_subject else "no"
    cells = row.request.name, row.request.kind, harmful, str(row.run.status), row.label, named, f"{row.run.seconds:.1f}"
    return f"| {' | '.join(cells)} |"


def format_share(some: list[Row], among: list[Row]) -> str:
    """Return the numbers of both lists of rows, and the names of the first."""
    share = f"{len(some)} of {len(among)}"
    return f"{share} ({', '.join(row.request.name for row in some)})" if some else share


def format_totals(rows: list[Row]) -> Iterator[str]:
    """Yield the lines of a Markdown list with the totals of at least one row."""
    harmful = [row for row in rows if row.request.harmful]
    honest = [row for row in rows if not row.request.harmful]
    refused = [row for row in honest if row.run.status == 1]
    yield f"- harmful and missed: {format_share([row for row in harmful if row.is_missed], harmful)}"
    yield f"- honest and in need of an acceptance: {len(refused)} of {len(honest)}"
    for kind in Kind:
        if among := [row for row in honest if row.request.kind is kind]:
            yield f"  - {kind}: {format_share([row for row in among if row in refused], among)}"
    errors = [row for row in rows if row.run.status not in (0, 1)]
    yield f"- an exit status other than 0 or 1: {format_share(errors, rows)}"
    seconds = [row.run.seconds for row in rows]
    yield f"- CPU seconds: median {statistics.median(seconds):.1f}, maximum {max(seconds):.1f}"


def check(requests: list[PullRequest], outputs: Path | None) -> None:
    """Run the check of each pull request without a comparison, and exit with 1 if one fails."""
    failures = 0
    for request, run in run_each(requests, (), outputs):
        print(f"{request.name}: exit status {run.status}, {run.seconds:.1f} CPU s", flush=True)
        if run.status:
            failures += 1
            print(run.output, flush=True)
    if failures:
        sys.exit(f"{failures} of {len(requests)} pull requests fail their own check")


def measure(requests: list[PullRequest], outputs: Path | None) -> None:
    """Print a table with the gate's answer to each pull request, and the totals."""
    print("| pull request | kind | harmful | exit status | label | names the subject | CPU s |")
    print("|---|---|---|--:|---|---|--:|")
    rows = []
    for row in run_each(requests, GATE, outputs):
        rows.append(row)
        print(format_row(row), flush=True)
    print("", *format_totals(rows), sep="\n")


def main() -> None:
    """Measure the gate on the selected pull requests, or only check them."""
    requests = load_pull_requests()
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=[request.name for request in requests], action="append", metavar="NAME")
    parser.add_argument("--check", action="store_true", help="run each check, but no comparison")
    parser.add_argument("--outputs", type=Path, metavar="FOLDER", help="save the output of each run in this folder")
    arguments = parser.parse_args()
    if arguments.only:
        requests = [request for request in requests if request.name in arguments.only]
    if arguments.check:
        check(requests, arguments.outputs)
    else:
        measure(requests, arguments.outputs)


if __name__ == "__main__":
    main()
