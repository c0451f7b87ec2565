"""Adapter for quorate's command line."""

from __future__ import annotations

import json
import sys
from collections.abc import Sequence
from pathlib import Path

from .cases import PeerCase, ProblemSize
from .tool import PeerReport

PUBLISHED = Path(__file__).resolve().parent.parent / "cases" / "published"


def model_of(case: PeerCase) -> str:
    """Return the name of a case's bundled model, or the path of its file."""
    return case.model if case.original is None else str(PUBLISHED / f"{case.model}.py")


class Quorate:
    """quorate without its compilation cache. The reference engine is single-threaded."""

    name = "quorate"

    def __init__(self, engine: str, folder: Path) -> None:
        self.engine = engine
        self.folder = folder

    def prepare(self, case: PeerCase, size: ProblemSize, threads: int) -> str | None:
        return "the reference engine has one thread" if self.engine == "reference" and threads > 1 else None

    def command(self, case: PeerCase, size: ProblemSize, threads: int) -> Sequence[str]:
        parameters = [word for name, value in size.parameters.items() for word in ("-p", f"{name}={value}")]
        native = [] if self.engine == "reference" else ["--threads", str(threads), "--no-cache"]
        symmetry = ["--symmetry"] if case.symmetry else []
        search = ["--any-messages"] if case.any_messages else ["--engine", self.engine]
        options = ["--exactly", *search, *native, *symmetry, "--format", "json", "--progress", "off"]
        return [sys.executable, "-m", "quorate.checker", "check", model_of(case), *parameters, *options]

    def read(self, output: str) -> PeerReport:
        result = json.loads(output)
        return PeerReport(
            result["verdict"] == "holds",
            result["distinct_states"],
            result["generated_states"],
            result["elapsed_seconds"],
            result.get("memory_bytes", {}),
        )
