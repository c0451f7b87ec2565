"""The known bugs in models without processes, in the style of a translation from TLA+.

Each bug is a small subclass of a correct model, its twin. A line of a folder's `bugs.txt` has the bug's name, its
module, its class, the class of its twin and, if it restates a bug of `benchmarks.bounds`, the name of that original.
The folder's `traces.txt` has a counterexample for each, in the form of `guarantees.txt`.
"""

from __future__ import annotations

from dataclasses import dataclass

from .cases import CASES_FOLDER

FOLDERS = {
    "restated": "restated",
    "restated-held": "held_out/restated",
    "planted": "planted",
    "slip": "slips",
    "slip-held": "held_out/slips",
}
"""The folder in `cases` for each kind."""


@dataclass(frozen=True)
class GlobalBug:
    """A bug and its twin, each as the MODEL of a command line."""

    name: str
    kind: str
    model: str
    twin: str
    original: str | None = None


def list_global_bugs() -> list[GlobalBug]:
    """Return the bugs of all folders."""
    bugs = []
    for kind, folder in FOLDERS.items():
        package = f"benchmarks.cases.{folder.replace('/', '.')}"
        for line in (CASES_FOLDER / folder / "bugs.txt").read_text().splitlines():
            name, module, changed, twin, *original = line.split()
            bugs.append(GlobalBug(name, kind, f"{package}.{module}:{changed}", f"{package}.{module}:{twin}", *original))
    return bugs
