"""Warnings for a search that covered less than the user may assume."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ....models.language import Fifo
from ....models.language.diagnostics import Code, Diagnostic
from ...core import SearchResult, Verdict
from ...frontend.checks.caveats import model_caveats
from ...ir import Program
from ...parameters import ParameterRole, describe_parameters
from ..planning.commands import exceeds_capacity
from ..planning.plan import Plan, message_parameters
from ..requests.request import BoundsMode
from .evidence import Evidence

COLLISION_THRESHOLD = 1e-3


def list_caveats(evidence: Evidence) -> Iterator[Diagnostic]:
    """Yield the warnings about the bounds, the network and the fingerprints of a search."""
    plan = evidence.plan
    program = evidence.program
    result = evidence.result
    safety = evidence.safety
    if exceeds_capacity(plan, result):
        text = "the counterexample has more messages in flight than the network's capacity, which only limits a search"
        yield Diagnostic(text, Code.UNUSUAL_BOUNDS, "capacity")
    if plan.request.walks or (result.violations and Verdict.HOLDS not in result.properties.values()):
        return
    yield from _network_fallback(plan, program, safety)
    probability = max(result.usage.collisions, safety.usage.collisions)
    if probability > COLLISION_THRESHOLD:
        text = (
            f"a fingerprint collision may have hidden states (probability {min(1.0, probability):.1e}); run again with "
            f"--hash-seed {plan.request.hash_seed + 1}, which uses independent fingerprints"
        )
        yield Diagnostic(text, Code.FINGERPRINT_COLLISION)


def list_recovery_caveats(evidence: Evidence) -> Iterator[Diagnostic]:
    """Yield the warnings about the model, and about the timers that recovery ignores."""
    yield from model_caveats(evidence.program)
    if evidence.program.timing:
        text = "recovery ignores durations: timers expire in any order, so it can miss a stall that they cause"
        yield Diagnostic(text, Code.UNTIMED_RECOVERY)


def list_real_code_caveats(evidence: Evidence) -> Iterator[Diagnostic]:
    """Warn that one panic of a node cannot be told from another."""
    if evidence.plan.request.expected == "assertion" and evidence.result.violations:
        yield Diagnostic("the expected assertion stands for every panic of a node", Code.EXPECTED_PANIC)


def _network_fallback(plan: Plan, program: Program, safety: SearchResult) -> Iterator[Diagnostic]:
    if plan.safety and plan.safety.optional and not (safety.exhaustive or safety.has_queues):
        text = f"the search on an unbounded network did not finish ({safety.reason})"
        yield Diagnostic(f"{text}; quorate check -p has no such limit", Code.UNFINISHED_SEARCH, "unbounded")
    names = message_parameters(plan.protocol)
    # automatic bounds raise a queue's capacity like any other bound, and no fuller check exists
    is_full_check = isinstance(program.network, Fifo) and plan.main.bounds is BoundsMode.AUTOMATIC
    if safety.bounded and names and not (is_full_check or (safety.has_queues and plan.safety)):
        text = (
            f"the search fell back to bounded messages ({_describe(program, safety, names)}): {safety.bounded}; "
            f"to cover more, raise -p {names[0]} or run quorate check with a longer --time"
        )
        yield Diagnostic(text, Code.BOUNDED_MESSAGES)


def _describe(program: Program, result: SearchResult, names: Iterable[str]) -> str:
    """Return bounds as text: `no crashes, at most 2 messages in flight, terms=2`."""
    role = describe_parameters(program).roles

    def describe(name: str, value: object) -> str:
        if role.get(name) is ParameterRole.FAULTS and value == 0:
            return f"no {name}"
        if name == getattr(program.network, "capacity", None):
            per_channel = " per channel" if isinstance(program.network, Fifo) else ""
            return f"at most {value} message{'' if value == 1 else 's'} in flight{per_channel}"
        return f"{name}={value}"

    return ", ".join(describe(name, result.parameters[name]) for name in names)
