"""The rows of a report about the fallbacks that no warning mentions."""

from __future__ import annotations

from collections.abc import Iterator

from ..core import Result
from ..core.results.diagnosis import DisabledOptimisation
from ..core.source_files import PACKAGE_ROOT


def fallback_rows(result: Result, *, is_short: bool = False) -> Iterator[tuple[str, str]]:
    """Yield the rows. The short report leaves out the asymmetry of a bundled protocol, which its user did not write."""
    lost = [fallback for fallback in result.fallbacks if not fallback.is_warning]
    if result.bounded:
        own = next(
            (fallback for fallback in lost if fallback.name == "network_reduction" and not _is_bundled(fallback)), None
        )
        yield "messages", f"bounded: {own.cause if own else result.bounded}"
        lost = [fallback for fallback in lost if fallback.name != "network_reduction"]
    for fallback in lost:
        if not (is_short and fallback.name == "symmetry" and _is_bundled(fallback)):
            yield "fallback", str(fallback)


def _is_bundled(fallback: DisabledOptimisation) -> bool:
    return fallback.place is not None and fallback.place.file.startswith(f"{PACKAGE_ROOT}/models/")
