"""The confirmed violations of a running check. Whatever ends the check afterwards, it reports them.

    keep(result)               # as soon as a search has a trace that replays
    keep_violation(shorter)    # shrinking and explaining may only improve it

Keep nothing that a later experiment may dismiss: after a limit or an interrupt, that experiment does not run.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace

from ....traces.display.model_values import pluralise
from ..results.search_result import SearchResult, Violation
from ..stages import report_news
from .finding import Finding


class Kept:
    """The best violation of each property so far, and the `latest` result that had one.

    If it `is_reported`, the progress line names each violation.
    """

    def __init__(self, *, is_reported: bool = True) -> None:
        self.is_reported = is_reported
        self.violations: dict[str, Violation] = {}
        self.latest: SearchResult | None = None

    @property
    def result(self) -> SearchResult | None:
        """The latest result with all the violations, at the bounds of the first of its own."""
        if self.latest is None:
            return None
        own = tuple(self.violations[violation.name] for violation in self.latest.violations)
        result = replace(self.latest, violations=own, parameters=dict(own[0].trace.system.protocol.parameters))
        return result.with_violations(list(self.violations.values()))


_kept = ContextVar[Kept | None]("kept", default=None)


@contextmanager
def keeping(kept: Kept) -> Iterator[Kept]:
    """Collect the violations of a block, apart from those of any enclosing one."""
    token = _kept.set(kept)
    try:
        yield kept
    finally:
        _kept.reset(token)


def keep(result: SearchResult) -> None:
    """Keep the violations of a result that have a trace, and say so on the progress line."""
    kept = _kept.get()
    confirmed = tuple(filter(_is_confirmed, result.violations))
    if kept is None or not confirmed:
        return
    for violation in reversed(confirmed):  # the progress line names the last one
        keep_violation(violation)
    kept.latest = replace(result, violations=confirmed)


def keep_violation(violation: Violation) -> None:
    """Keep one violation, in place of an earlier one of the same property."""
    kept = _kept.get()
    if kept is None or not _is_confirmed(violation):
        return
    kept.violations[violation.name] = violation
    if kept.is_reported:
        report_news(f"found a counterexample to {violation.name} of {pluralise(violation.length, 'step')}")


def describe_untraced(finding: Finding, activity: str, *, is_on_unbounded_network: bool) -> str:
    """Return the news of a finding that has no trace yet, or "" if it would not be reported as a violation."""
    kept = _kept.get()
    if finding.kind == "run" or (kept is not None and not kept.is_reported):
        return ""
    what = f"an error in {finding.name}" if finding.kind == "error" else f"a violation of {finding.name}"
    if finding.kind in ("deadlock", "assertion"):
        what = "a deadlock" if finding.kind == "deadlock" else "a failed assertion"
    if is_on_unbounded_network:  # only its trace tells whether the protocol's own network allows it
        what += " on the unbounded network"
    return f"found {what}; {activity}"


def find_kept_violation() -> Violation | None:
    """Return the violation of the first property that the current block has kept one for."""
    kept = _kept.get()
    return next(iter(kept.violations.values()), None) if kept else None


def _is_confirmed(violation: Violation) -> bool:
    return violation.found is not None and not violation.found.is_impossible
