"""Render the result of a check as JSON."""

from __future__ import annotations

import json
from dataclasses import asdict
from typing import Any

from ...traces import write
from ...traces.moments import find_sentence
from ..core import Coverage, Parameters, PartialSearch, Result, StartState, Violation
from ..core.results.recovery import RecoveryResult
from ..core.results.temporal import TemporalCoverage
from ..loading.parameters import parameter_to_json
from .trace_files import as_saved
from .warnings import warnings_as_data

SCHEMA = "quorate.result/1"
"""The name and version of the format."""


def as_json(result: Result) -> str:
    """Return the result as a JSON document."""
    return json.dumps(as_data(result), indent=2)


def as_data(result: Result) -> dict[str, Any]:
    """Return the result as JSON-compatible data."""
    return _header(result) | _verdicts(result) | _statistics(result)


def _header(result: Result) -> dict[str, Any]:
    return {
        "schema": SCHEMA,
        "model": result.model,
        "parameters": _plain(result.parameters),
        "engine": result.engine,
        "symmetry": list(result.symmetry),
        "without": list(result.without),
        "assumptions": list(result.assumptions),
        "faults": list(result.faults),
        "literals": list(result.literals),
        "untried_faults": list(result.untried_faults),
        "design_limits": list(result.design_limits),
        "exceeded": list(result.exceeded),
        "from": result.beginning and _start_state(result.beginning),
    }


def _start_state(begun: StartState) -> dict[str, Any]:
    return {"trace": begun.source, "step": begun.run.length, "assumed": begun.run.from_anywhere}


def _verdicts(result: Result) -> dict[str, Any]:
    violations = [_violation(violation) for violation in result.violations]
    return {
        "verdict": result.verdict.value,
        "reason": result.reason,
        "stop_reason": result.stop_reason.value,
        "exhaustive": result.exhaustive,
        "any_messages": result.any_messages,
        "network_level": result.network_level,
        "consumed": list(result.consumed),
        "bounded": result.bounded or None,
        "fallbacks": [fallback.as_data() for fallback in result.fallbacks],
        "interrupted": result.interrupted,
        "properties": {name: verdict.value for name, verdict in result.properties.items()},
        "design_rules": list(result.design_rules),
        "waived": list(result.waived),
        "guarantees": None if result.guarantees is None else _guarantees(result.guarantees),
        "violation": violations[0] if violations else None,
        "violations": violations,
        "unconfirmed": result.unconfirmed and json.loads(write(result.unconfirmed)),
        "recovery": [_describe_recovery(goal) for goal in result.recovery],
        "unchecked_goals": list(result.unchecked_goals),
        "temporal": result.temporal and _temporal(result.temporal),
        **warnings_as_data(result.warnings),
    }


def _temporal(checked: TemporalCoverage) -> dict[str, Any]:
    return {
        "properties": list(checked.properties),
        "fairness": list(checked.fairness),
        "parameters": _plain(checked.parameters),
        "distinct_states": checked.distinct_states,
        "undecided": dict(checked.undecided),
        "finished": checked.finished,
    }


def _guarantees(result: Result) -> dict[str, Any]:
    verdict = {"verdict": result.verdict.value, "reason": result.reason, "parameters": _plain(result.parameters)}
    return verdict | {"coverage": result.coverage and _coverage(result.coverage)}


def _violation(violation: Violation) -> dict[str, Any]:
    header = {"property": violation.name, "kind": violation.kind}
    if violation.found is None:
        return header | {"length": None, "shortest": False, "requires": [], "explanation": None, "trace": None}
    shown = {"length": violation.length, "shortest": violation.shortest, "requires": list(violation.requires)}
    explanation = find_sentence(violation.trace.why) or None
    return header | shown | {"explanation": explanation, "trace": json.loads(as_saved(violation.trace))}


def _coverage(coverage: Coverage) -> dict[str, Any]:
    return {
        "given": _plain(coverage.given),
        "seen": coverage.seen and _plain(coverage.seen),
        "passes_with": coverage.passes_with and _plain(coverage.passes_with),
        "begun": [_search(search) for search in coverage.begun],
        "walked": {
            "steps": coverage.walked,
            "beyond": coverage.walked_beyond,
            "on_cluster": coverage.on_cluster,
            "widest": _plain(coverage.widest),
        },
        "next": _plain(coverage.next),
        "untried": list(coverage.untried),
        "fixed": list(coverage.fixed),
        "unraised": list(coverage.unraised),
        "reasons": dict(coverage.reasons),
        "left_out": list(coverage.left_out),
        "complete": coverage.complete,
        "cluster_sizes": {name: list(sizes) for name, sizes in coverage.cluster_sizes.items()},
        "up_to": list(coverage.up_to),
        "runs": [asdict(run) | {"parameters": _plain(run.parameters)} for run in coverage.runs],
        "minimum_met": coverage.minimum_met,
        "also_explored": [_search(search) for search in coverage.also_explored],
        "any_operations": coverage.any_operations and _search(coverage.any_operations),
        "simulated_only": coverage.simulated_only and _plain(coverage.simulated_only),
    }


def _search(search: PartialSearch) -> dict[str, Any]:
    return asdict(search) | {"changed": _plain(search.changed)}


def _describe_recovery(report: RecoveryResult) -> dict[str, Any]:
    bounds = {"parameters": _plain(report.parameters), "sampled_parameters": _plain(report.sampled_parameters)}
    return asdict(report) | bounds | {"left_out": list(report.left_out)}


def _plain(parameters: Parameters) -> dict[str, bool | int | str]:
    return {name: parameter_to_json(value) for name, value in parameters.items()}


def _statistics(result: Result) -> dict[str, Any]:
    return {
        "distinct_states": result.distinct_states,
        "generated_states": result.generated_states,
        "depth": result.depth,
        "cut": dict(result.cut),
        "coverage": result.coverage and _coverage(result.coverage),
        "workload": result.workload and asdict(result.workload),
        "elapsed_seconds": round(result.elapsed_seconds, 3),
        "threads": result.usage.threads,
        "memory_bytes": dict(result.usage.memory),
        "collision_probability": result.usage.collisions,
        "shards": [shard._asdict() for shard in result.usage.shards],
        "shards_lost": result.usage.recovered,
        "resumed_depth": result.usage.resumed or None,
        "checkpoint_depth": result.usage.checkpoint or None,
        "diagnosis": result.diagnosis and result.diagnosis.as_data(),
        "actions": dict(result.actions),
        "levels": [level._asdict() | {"seconds": round(level.seconds, 6)} for level in result.levels],
    }
