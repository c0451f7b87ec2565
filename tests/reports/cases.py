"""Sample report cases, including ones whose names need escaping."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

from quorate.checker import Limits, Result, check
from quorate.checker.core import Verdict, Violation
from quorate.checker.reporting.formats import ReportCase
from quorate.checker.semantics import System
from quorate.models.classic.peterson import Peterson
from quorate.models.language import ModelError, Place, Protocol
from quorate.models.mutants import MUTANTS
from quorate.models.two_phase_commit import TwoPhaseCommit
from quorate.traces import Trace, replay, write

from ..traces.toys import Odd, walk


def case(found: Result | ModelError, known: str = "") -> ReportCase:
    return ReportCase("protocols/two.py", "quorate check protocols/two.py", found, 1.25, known)


def mutant(name: str) -> Protocol:
    return MUTANTS[name].protocol(**MUTANTS[name].parameters)


@cache
def result_of(name: str) -> Result:
    """Check a mutant with the reference engine."""
    return check(mutant(name), engine="reference", exactly=True)


def violated() -> Result:
    """Return a violation that leaves other properties inconclusive."""
    return result_of("two-phase-commit-by-majority")


def result_with_trace(trace: Trace) -> Result:
    """Return a result whose violation has this trace."""
    return replace(violated(), violations=(replace(violated().violations[0], found=trace),))


@cache
def holds() -> Result:
    return check(Peterson(), engine="reference", exactly=True)


@cache
def inconclusive() -> Result:
    return check(Peterson(), engine="reference", limits=Limits(depth=2), exactly=True)


def replayed(candidate: Protocol) -> ReportCase:
    """Replay a mutant's counterexample on a protocol."""
    found = replay(write(violated().violations[0].trace), System(candidate))
    return ReportCase("traces/old.json", "quorate replay traces/old.json", found, 0.01)


MODEL_ERROR = ModelError(
    "failed-import", "importing it raised OSError", place=Place("models/two.py", 7), instead="mend it"
)


def all_cases() -> list[ReportCase]:
    """Return one case of each kind."""
    results = [case(violated()), case(holds()), case(inconclusive()), case(MODEL_ERROR)]
    return [*results, replayed(mutant("two-phase-commit-by-majority")), replayed(TwoPhaseCommit(managers=3))]


HOSTILE = (
    "a|b`c``\\|d\n::error::e\r%0A <script>&]]> @all *f* _g_ [h](i) ; # %% "
    "\x00\x1b[31m\udcff\ufffe\u2028\"'{}$,:end\n```\n# j"
)
"""A worst-case name. Files, functions and enum members can be called anything."""


def hostile() -> list[ReportCase]:
    """Return a violation, an inconclusive result and an error that use `HOSTILE` everywhere."""
    trace: Trace = replace(walk(Odd(), 1, 3), kind="invariant", violated=HOSTILE, model=HOSTILE)
    verdicts = {HOSTILE: Verdict.VIOLATED, f"{HOSTILE}2": Verdict.INCONCLUSIVE}
    found = replace(
        violated(),
        model=HOSTILE,
        reason=HOSTILE,
        parameters={"size": HOSTILE},
        properties=verdicts,
        violations=(Violation(HOSTILE, "invariant", trace),),
        warnings=(HOSTILE,),
    )
    unknown = Verdict.INCONCLUSIVE
    still_open = replace(found, verdict=unknown, violations=(), properties={HOSTILE: unknown})
    error = ModelError("failed", HOSTILE, place=Place(HOSTILE.replace("\x00", ""), 3), because=HOSTILE, instead=HOSTILE)
    return [ReportCase(HOSTILE, HOSTILE, each, 0.5) for each in (found, still_open, error)]
