"""Adapters that build each tool's command and parse its output."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from .cases import BUG, EXAMPLES, PROOFS, BugCase, ProofCase
from .lemmas import LemmaSize, measure_lemmas

QUORATE = (sys.executable, "-m", "quorate.checker")
QUERY = re.compile(r"\.\.\. ok\. \((\d+):(\d+):([\d.]+)\)")


@dataclass(frozen=True)
class ProverReport:
    """A run's verdict, its number of obligations and their total time."""

    verdict: str
    obligations: int | None
    seconds: float


class ProofTool(Protocol):
    """A command that should give the same verdict with every seed."""

    case: str
    tool: str
    expected: str

    def command(self, seed: int) -> Sequence[str]:
        """Return the command to measure."""
        ...

    def read(self, output: str) -> ProverReport:
        """Parse a run's output. Raises: `ValueError` if the run did not finish."""
        ...

    def lemmas(self) -> LemmaSize | None:
        """Return the size of the proof's lemmas, if known."""
        ...


class QuorateProof:
    """`quorate prove` in one process."""

    tool = "quorate prove"
    expected = "proved"

    def __init__(self, proof: ProofCase, time_limit: float) -> None:
        self.case = proof.name
        self.proof = proof
        self.time_limit = time_limit

    def command(self, seed: int) -> Sequence[str]:
        proof = self.proof
        parameters = [word for name, value in proof.parameters.items() for word in ("-p", f"{name}={value}")]
        unbounded = ["--unbounded", ",".join(proof.unbounded)] if proof.unbounded else []
        any_size = ["--any", ",".join(proof.any)] if proof.any else []
        lemmas = [word for name in proof.lemmas or () for word in ("--lemma", name)]
        invariant = ["--invariant", proof.invariant] if proof.invariant else []
        target = [proof.model, *parameters, *invariant, *lemmas, *unbounded, *any_size]
        options = ["--jobs", "1", "--no-infer", "--seed", str(seed), "--time-limit", str(self.time_limit)]
        return [*QUORATE, "prove", *target, *options, "--format", "json", "--progress", "off"]

    def read(self, output: str) -> ProverReport:
        result = json.loads(output)
        seconds = [obligation["seconds"] for obligation in result["obligations"]]
        return ProverReport(result["verdict"], len(seconds), sum(seconds))

    def lemmas(self) -> LemmaSize:
        return measure_lemmas(self.proof)


class BugSearch:
    """A search for a known bug with `quorate bmc` or `quorate check`."""

    def __init__(self, bug: BugCase, engine: str) -> None:
        self.case = f"{bug.mutant}, {bug.steps} steps"
        self.tool = f"quorate {engine}"
        self.expected = f"violated in {bug.steps} steps"
        self.bug = bug
        self.engine = engine

    def command(self, seed: int) -> Sequence[str]:
        depth = ["--depth", str(self.bug.steps), "--seed", str(seed)]
        options = depth if self.engine == "bmc" else ["--threads", "1", "--no-cache"]
        target = [f"mutant:{self.bug.mutant}", "--property", self.bug.breaks]
        return [*QUORATE, self.engine, *target, *options, "--format", "json", "--progress", "off"]

    def read(self, output: str) -> ProverReport:
        result = json.loads(output)
        steps = f" in {result['violation']['length']} steps" if result["violation"] else ""
        return ProverReport(result["verdict"] + steps, None, result["elapsed_seconds"])

    def lemmas(self) -> None:
        return None


class Mypyvy:
    """`mypyvy verify` on one of its examples, with this Python and its z3."""

    tool = "mypyvy verify"
    expected = "proved"

    def __init__(self, folder: Path, example: str) -> None:
        self.case = f"{example}.pyv"
        self.folder = folder

    def command(self, seed: int) -> Sequence[str]:
        script, example = self.folder / "src" / "mypyvy.py", self.folder / "examples" / self.case
        return [sys.executable, str(script), "verify", "--seed", str(seed), str(example)]

    def read(self, output: str) -> ProverReport:
        queries = QUERY.findall(output)
        if not queries:
            raise ValueError("mypyvy proved nothing")
        seconds = sum(int(h) * 3600 + int(m) * 60 + float(s) for h, m, s in queries)
        return ProverReport("proved" if "all ok!" in output.splitlines() else "not proved", len(queries), seconds)

    def lemmas(self) -> None:
        return None


def create_tools(mypyvy: Path | None, time_limit: float) -> Iterator[ProofTool]:
    """Yield the tools to measure, including mypyvy if its folder is given."""
    yield from (QuorateProof(proof, time_limit) for proof in PROOFS)
    yield from (BugSearch(BUG, engine) for engine in ("bmc", "check"))
    if mypyvy is not None:
        yield from (Mypyvy(mypyvy.resolve(), example) for example in EXAMPLES)
