"""Adapter for TLC, using the modules in `benchmarks/tlc` and the published specifications that some extend."""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path

from .cases import Original, PeerCase, ProblemSize
from .tool import PeerReport

MODULES = Path(__file__).parent.parent / "tlc"
MODULE = {"paxos_sets": "PaxosSets", "two_phase_commit": "TwoPhaseCommit", "raft": "Raft"}
SETS = {"acceptors": "Acceptor", "values": "Value", "managers": "Manager", "servers": "Server"}
NO_SPECS = "no --specs FOLDER was given"
COUNTS = re.compile(r"^(\d+) states generated, (\d+) distinct states found, 0 states left on queue", re.MULTILINE)
TIME = re.compile(r"^Finished in (?:(\d+)h )?(?:(\d+)min )?(\d+)s at", re.MULTILINE)


def module_of(case: PeerCase) -> str:
    """Return the name of a case's module."""
    if case.original is not None:
        return case.original.wrapper
    return MODULE[case.model] + "AnyMessages" * case.any_messages


def constant_of(case: PeerCase, parameter: str) -> str:
    """Return the name of the TLA+ constant for a parameter."""
    if case.original is not None:
        return case.original.constants[parameter]
    return SETS.get(parameter, parameter.capitalize())


def assign(template: str, constant: str, value: int) -> str:
    """Set a constant of a configuration to a number, or to that many model values if it is a set.

    Raises: `ValueError` if no line assigns it, since TLC would then run another size.
    """
    line = re.search(rf"^    {constant} = (?:\{{([a-z]))?.*$", template, flags=re.MULTILINE)
    if line is None:
        raise ValueError(f"the configuration has no constant {constant}")
    text = str(value)
    if letter := line[1]:
        text = "{" + ", ".join(f"{letter}{number}" for number in range(1, value + 1)) + "}"
    return f"{template[: line.start()]}    {constant} = {text}{template[line.end() :]}"


def configuration(case: PeerCase, size: ProblemSize) -> str:
    """Return a case's TLC configuration with its constants set to `size`."""
    text = (MODULES / f"{module_of(case)}.cfg").read_text(encoding="utf-8")
    for parameter, value in size.parameters.items():
        text = assign(text, constant_of(case, parameter), value)
    return text + ("SYMMETRY Symmetry\n" if case.symmetry else "")


def seconds(hours: str | None, minutes: str | None, rest: str) -> float:
    """Convert a duration printed by TLC to seconds."""
    return int(hours or 0) * 3600 + int(minutes or 0) * 60 + int(rest)


class Tlc:
    """TLC with its default fingerprint storage. `specs` is a folder with clones of the published specifications."""

    name = "tlc"

    def __init__(
        self,
        jar: Path | None,
        work: Path,
        which: Callable[[str], str | None] = shutil.which,
        specs: Path | None = None,
    ) -> None:
        self.jar = jar
        self.folder = work
        self.specs = specs
        self._which = which

    def _missing(self) -> str | None:
        if self.jar is None:
            return "no --tlc JAR was given"
        if not self.jar.is_file():
            return f"{self.jar} not found"
        return None if self._which("java") else "java not found"

    def _community_modules(self) -> list[Path]:
        return [] if self.jar is None else sorted(self.jar.parent.glob("CommunityModules*.jar"))

    def _missing_for(self, original: Original) -> str | None:
        if self.specs is None:
            return NO_SPECS
        if not (self.specs / original.file).is_file():
            return f"{self.specs / original.file} not found"
        if original.needs_community_modules and not self._community_modules():
            return f"no CommunityModules.jar is beside {self.jar}"
        return None

    def prepare(self, case: PeerCase, size: ProblemSize, threads: int) -> str | None:
        missing = self._missing()
        if missing is None and case.original is not None:
            missing = self._missing_for(case.original)
        if missing is None:
            for module in MODULES.glob("*.tla"):
                shutil.copy(module, self.folder)
            (self.folder / "run.cfg").write_text(configuration(case, size), encoding="utf-8")
        return missing

    def _launch_options(self, original: Original | None) -> list[str]:
        if original is None or self.specs is None:
            return ["-jar", str(self.jar)]
        jars = [self.jar]
        if original.needs_community_modules:
            jars += self._community_modules()
        library = (self.specs / original.file).parent
        return [f"-DTLA-Library={library}", "-cp", os.pathsep.join(map(str, jars)), "tlc2.TLC"]

    def command(self, case: PeerCase, size: ProblemSize, threads: int) -> Sequence[str]:
        states = ["-metadir", str(self.folder / "states"), "-cleanup", "-noGenerateSpecTE"]
        java = ["java", "-XX:+UseParallelGC", *self._launch_options(case.original)]
        return [*java, "-workers", str(threads), *states, "-config", "run.cfg", module_of(case)]

    def read(self, output: str) -> PeerReport:
        counts, time = COUNTS.search(output), TIME.search(output)
        if counts is None or time is None:
            raise ValueError("TLC did not finish")
        holds = "No error has been found" in output
        return PeerReport(holds, int(counts[2]), int(counts[1]), seconds(*time.groups()))
