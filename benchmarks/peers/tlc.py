"""Adapter for TLC, using the modules in `benchmarks/tlc`."""

from __future__ import annotations

import re
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path

from .cases import PeerCase, ProblemSize
from .tool import PeerReport

MODULES = Path(__file__).parent.parent / "tlc"
MODULE = {"paxos_sets": "PaxosSets", "two_phase_commit": "TwoPhaseCommit", "raft": "Raft"}
SETS = {"acceptors": "Acceptor", "values": "Value", "managers": "Manager", "servers": "Server"}
COUNTS = re.compile(r"^(\d+) states generated, (\d+) distinct states found, 0 states left on queue", re.MULTILINE)
TIME = re.compile(r"^Finished in (?:(\d+)h )?(?:(\d+)min )?(\d+)s at", re.MULTILINE)


def module_of(case: PeerCase) -> str:
    """Return the name of a case's module."""
    return MODULE[case.model] + "AnyMessages" * case.any_messages


def constant(name: str, value: int) -> str:
    """Return the TLC constant assignment for a parameter: a number or a set of model values."""
    if name not in SETS:
        return f"    {name.capitalize()} = {value}"
    members = ", ".join(f"{SETS[name][0].lower()}{i + 1}" for i in range(value))
    return f"    {SETS[name]} = {{{members}}}"


def configuration(template: str, size: ProblemSize, symmetry: bool) -> str:
    """Return a TLC configuration with its constants set to `size`."""
    for name, value in size.parameters.items():
        line = constant(name, value)
        template = re.sub(rf"^{line.split('=')[0]}=.*$", line, template, flags=re.MULTILINE)
    return template + ("SYMMETRY Symmetry\n" if symmetry else "")


def seconds(hours: str | None, minutes: str | None, rest: str) -> float:
    """Convert a duration printed by TLC to seconds."""
    return int(hours or 0) * 3600 + int(minutes or 0) * 60 + int(rest)


class Tlc:
    """TLC with its default fingerprint storage."""

    name = "tlc"

    def __init__(self, jar: Path | None, work: Path, which: Callable[[str], str | None] = shutil.which) -> None:
        self.jar = jar
        self.folder = work
        self._which = which

    def _missing(self) -> str | None:
        if self.jar is None:
            return "no --tlc JAR was given"
        if not self.jar.is_file():
            return f"{self.jar} not found"
        return None if self._which("java") else "java not found"

    def prepare(self, case: PeerCase, size: ProblemSize, threads: int) -> str | None:
        missing = self._missing()
        if missing is None:
            for module in MODULES.glob("*.tla"):
                shutil.copy(module, self.folder)
            template = (MODULES / f"{module_of(case)}.cfg").read_text(encoding="utf-8")
            (self.folder / "run.cfg").write_text(configuration(template, size, case.symmetry), encoding="utf-8")
        return missing

    def command(self, case: PeerCase, size: ProblemSize, threads: int) -> Sequence[str]:
        states = ["-metadir", str(self.folder / "states"), "-cleanup", "-noGenerateSpecTE"]
        java = ["java", "-XX:+UseParallelGC", "-jar", str(self.jar)]
        return [*java, "-workers", str(threads), *states, "-config", "run.cfg", module_of(case)]

    def read(self, output: str) -> PeerReport:
        counts, time = COUNTS.search(output), TIME.search(output)
        if counts is None or time is None:
            raise ValueError("TLC did not finish")
        holds = "No error has been found" in output
        return PeerReport(holds, int(counts[2]), int(counts[1]), seconds(*time.groups()))
