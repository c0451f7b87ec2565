"""Assert that the searches of the native engine agree with the reference engine."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import pytest

from quorate.checker import Limits, ModelFailed, Result, Scale
from quorate.checker import check as check_by
from quorate.models.language import Protocol
from quorate.models.language.diagnostics import Code, select_warnings

from ..native.interned.forcing import tuned

FIGURES = ("distinct", "generated", "depth", "levels", "cut", "actions")


def comparable_fields(result: Result) -> dict[str, Any]:
    """Return the result fields on which the reference and native engines must agree."""
    return {
        "verdict": result.verdict,
        "reason": result.reason,
        "distinct": result.distinct_states,
        "generated": result.generated_states,
        "depth": result.depth,
        "levels": [(level.frontier, level.found) for level in result.levels],
        "cut": dict(result.cut),
        "actions": dict(result.actions),
        "properties": dict(result.properties),
        "violations": [(v.name, v.trace.kind, v.trace.moments) for v in result.violations],
        "warnings": result.warnings,
        "symmetry": result.symmetry,
        "exhaustive": result.exhaustive,
    }


def check(protocol: Protocol, *, threads: Sequence[int] = (2,), **options: Any) -> Result:
    """Return the reference engine's result, after comparing it with the native one at each thread count.

    A model error must be the same in both engines, and is re-raised.
    """
    try:
        expected = check_by(protocol, engine="reference", exactly=True, **options)
    except ModelFailed as failed:
        _assert_same_failure(failed, protocol, threads=threads[0], **options)
        raise
    if "progress" in options:
        return expected  # a callback may interfere, and each engine calls it at different times
    for count in threads:
        native = check_by(protocol, engine="native", threads=count, exactly=True, **options)
        if _is_timed(options.get("limits", Limits())):
            assert (native.verdict, native.reason) == (expected.verdict, expected.reason)
        else:
            assert comparable_fields(native) == comparable_fields(expected)
    return expected


def _is_timed(limits: Limits) -> bool:
    """Return whether the limits make the stopping point nondeterministic."""
    return limits.seconds is not None or limits.memory is not None


def _assert_same_failure(failed: ModelFailed, protocol: Protocol, **options: Any) -> None:
    with pytest.raises(ModelFailed) as again:
        check_by(protocol, engine="native", exactly=True, **options)
    assert str(again.value) == str(failed)
    assert again.value.trace.moments == failed.trace.moments


def summarise_check(protocol: Protocol, **options: Any) -> dict[str, Any]:
    """Run a check and summarise its result or model error."""
    try:
        return comparable_fields(check_by(protocol, exactly=True, **options))
    except ModelFailed as failed:
        return {"model_error": str(failed), "moments": failed.trace.moments, "exhaustive": False}


def comparable(result: dict[str, Any]) -> dict[str, Any]:
    """Drop the statistics of a search that stopped at a violation: only shards finish that level."""
    if result.get("violations") and not result["exhaustive"]:
        return {key: value for key, value in result.items() if key not in FIGURES}
    return result


def check_interned(protocol: Protocol, expected: dict[str, Any], **options: Any) -> bool:
    """Assert that a search on interned states gives a summary. Return False if it had to run on packed states."""
    with tuned() as searches:
        assert summarise_check(protocol, engine="native", threads=3, **options) == expected
    return "interned" in searches


def check_sharded(protocol: Protocol, expected: dict[str, Any], overflows: bool = False, **options: Any) -> None:
    """Assert that shards give a summary.

    They keep their layout, so if a value `overflows` it, they must also name the line that they left to Python.
    """
    found = summarise_check(protocol, scale=Scale(shards=3), **options)
    if overflows:
        (fallback,) = select_warnings(found["warnings"], Code.ENGINE_FALLBACK)
        assert fallback.place
        found["warnings"] = tuple(each for each in found["warnings"] if each != fallback)
    assert comparable(found) == comparable(expected)
