"""Adapter for SPIN, using the Promela model in `benchmarks/spin`."""

from __future__ import annotations

import re
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path

from .cases import PeerCase, ProblemSize
from .process import run_build
from .tool import PeerReport

MODEL = Path(__file__).parent.parent / "spin" / "two_phase_commit.pml"
SAFETY = ["-O3", "-march=native", "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=16000"]
ERRORS = re.compile(r"errors: (\d+)")
STORED = re.compile(r"^\s*([\d.e+]+) states, stored", re.MULTILINE)
TRANSITIONS = re.compile(r"^\s*([\d.e+]+) transitions", re.MULTILINE)
TIME = re.compile(r"elapsed time ([\d.e+-]+) seconds")


def table_bits(size: ProblemSize) -> int:
    """Return the size of a hash table that is at most a quarter full, since the parallel search cannot grow it."""
    return max(24, (4 * (size.distinct or 0)).bit_length())


class Spin:
    """SPIN without partial-order reduction: depth-first on one thread, parallel breadth-first on several.

    The measurement excludes generating and compiling the verifier.
    """

    name = "spin"

    def __init__(self, work: Path, which: Callable[[str], str | None] = shutil.which) -> None:
        self.folder = work
        self._which = which

    def prepare(self, case: PeerCase, size: ProblemSize, threads: int) -> str | None:
        absent = next((program for program in ("spin", "gcc") if self._which(program) is None), None)
        if absent is not None:
            return f"{absent} not found"
        parallel = ["-DBFS_PAR"] if threads > 1 else []
        generate = ["spin", "-a", f"-DMANAGERS={size.parameters['managers']}", str(MODEL)]
        compile_ = ["gcc", *SAFETY, *parallel, "-o", "pan", "pan.c"]
        return run_build(generate, self.folder) or run_build(compile_, self.folder)

    def command(self, case: PeerCase, size: ProblemSize, threads: int) -> Sequence[str]:
        cores = [f"-u{threads}"] if threads > 1 else []
        return ["./pan", "-m1000000", f"-w{table_bits(size)}", *cores]

    def read(self, output: str) -> PeerReport:
        matches = [pattern.search(output) for pattern in (ERRORS, STORED, TRANSITIONS, TIME)]
        errors, stored, transitions, time = (match[1] if match else "" for match in matches)
        if not (errors and stored and transitions and time):
            raise ValueError("SPIN did not finish")
        # SPIN rounds a count to eight digits.
        return PeerReport(errors == "0", int(float(stored)), int(float(transitions)), float(time))
