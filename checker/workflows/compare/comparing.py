"""Comparison of two protocol versions: check each one, then compare their transitions."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from time import monotonic

from ....models.language import ModelError
from ...core import ANY, Limits, ModelFailed, Progress, Result, Verdict
from ...frontend import compile_model
from ...pipeline.execute import run_check
from ...pipeline.planning.plan import is_exact, with_deadline
from ...pipeline.requests.request import BoundsMode, CheckRequest
from ...strategies.problem import has_safety_properties
from .builder import build_comparison
from .comparison import Comparison
from .version import Version, raise_bounds


def compare(
    base: Version,
    candidate: Version,
    request: CheckRequest,
    limits: Limits,
    progress: Progress,
) -> Comparison:
    """Count the states of both versions at fixed bounds, check them as `request` asks, and compare their steps.

    Raises: `ModelError` if a version is invalid or fails; `KeyboardInterrupt` before the step comparison.
    """
    limits, exact = limits.begun(), CheckRequest(exactly=True, keep_going=True)
    with _attribute_errors_to(base):
        before = _check(base, exact.with_limits(_share_time(limits, 1 / 3)), progress)
    after = _check(candidate, exact.with_limits(_share_time(limits, 1 / 2)), progress)
    has_exact_bounds = is_exact(candidate.protocol, request)
    verdicts = None
    if not has_exact_bounds and _violated(after) <= _violated(before):
        verdicts = _check_fully(base, candidate, request, before, after, limits, progress)
    return build_comparison(base, candidate, before, after, limits, progress, verdicts, is_exact=has_exact_bounds)


def _check_fully(
    base: Version,
    candidate: Version,
    request: CheckRequest,
    before: Result,
    after: Result,
    limits: Limits,
    progress: Progress,
) -> tuple[Result, Result] | None:
    """Check the candidate change as `quorate check` would, skipping properties that the base also violates."""
    shared = {*before.properties, "assertion"}
    with candidate.imported.activate():
        has_assertions = has_safety_properties(compile_model(candidate.protocol), ())
    result: Result | None = None
    while True:
        known = _violated(before)
        names = tuple(name for name in after.properties if name not in known and name != "assertion")
        if known and not names and ("assertion" in known or not has_assertions):
            return None if result is None else (before, result)
        rest = replace(
            request, properties=names if known else None, expected="assertion" if "assertion" in known else ""
        )
        latest = _check(candidate, with_deadline(rest, _share_time(limits, 2 / 3).seconds), progress)
        if result is None:
            result = latest
        elif latest.verdict is Verdict.HOLDS:  # keep the shared violations, which would otherwise look fixed
            result = replace(result, properties={**result.properties, **latest.properties}, warnings=latest.warnings)
        else:
            result = latest.with_violations(result.violations)
        new = _violated(result) - known
        if not new or not new <= shared:
            return before, result
        # the base needs no search for bounds: it gets those that show the candidate's violation
        raised = {
            name: value
            for name, value in result.parameters.items()
            if name in base.protocol.parameters and value not in (candidate.protocol.parameters[name], ANY)
        }
        base_request = CheckRequest(
            properties=tuple(sorted(new - {"assertion"})) or None,
            keep_going=len(new) > 1 or has_assertions,  # another violation of the base could end its search first
            bounds=BoundsMode.FIXED,
            symmetry=True,
        ).with_limits(_share_time(limits, 1 / 2))
        with _attribute_errors_to(base):
            with base.imported.activate():
                protocol = raise_bounds(base.protocol, raised)
            if protocol is None:  # the base does not allow these bounds, so it has no such violation
                return before, result
            old = _check(replace(base, protocol=protocol), base_request, progress)
        before = old.with_violations(before.violations)
        if not new <= _violated(old):
            return before, result


def _violated(result: Result) -> set[str]:
    return {violation.name for violation in result.violations}


def _share_time(limits: Limits, share: float) -> Limits:
    """Return limits with the given share of the remaining time."""
    if limits.seconds is None or limits.since is None:
        return limits
    return replace(limits, seconds=share * (limits.since + limits.seconds - monotonic()), since=None)


def _check(version: Version, request: CheckRequest, progress: Progress) -> Result:
    with version.imported.activate():
        result = run_check(version.protocol, request, progress)
    if result.interrupted:
        raise KeyboardInterrupt
    return result.named(version.name)


@contextmanager
def _attribute_errors_to(base: Version) -> Iterator[None]:
    """Report a failing step of the base without its trace, which would look like one of the candidate."""
    try:
        yield
    except ModelFailed as failed:
        what = f"{base.name} fails without any change: {failed.what}"
        raise ModelError(
            failed.code, what, place=failed.place, because=failed.because, instead=failed.instead
        ) from failed
