"""Adapter for stateright, using the crate in `benchmarks/stateright`."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Callable, Sequence
from functools import cached_property
from pathlib import Path

from .cases import PeerCase, ProblemSize
from .process import run_build
from .tool import PeerReport

CRATE = Path(__file__).parent.parent / "stateright"
ORDER = {"paxos_sets": ("acceptors", "values", "ballots"), "two_phase_commit": ("managers",)}


class Stateright:
    """stateright's breadth-first search."""

    name = "stateright"

    def __init__(self, work: Path, which: Callable[[str], str | None] = shutil.which) -> None:
        self.folder = work
        self._which = which

    @cached_property
    def _missing(self) -> str | None:
        """The build error, or None. The first access builds the crate."""
        if self._which("cargo") is None:
            return "cargo not found"
        target = {**os.environ, "CARGO_TARGET_DIR": str(self.folder)}
        return run_build(["cargo", "build", "--release", "--locked"], CRATE, target)

    def prepare(self, case: PeerCase, size: ProblemSize, threads: int) -> str | None:
        return self._missing

    def command(self, case: PeerCase, size: ProblemSize, threads: int) -> Sequence[str]:
        numbers = [str(size.parameters[name]) for name in ORDER[case.model]]
        return [str(self.folder / "release" / "quorate-peers"), case.model, str(threads), *numbers]

    def read(self, output: str) -> PeerReport:
        result = json.loads(output)
        return PeerReport(result["holds"], result["distinct"], result["generated"], result["seconds"])
