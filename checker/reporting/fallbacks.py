"""The rows of a report about the fallbacks that no warning mentions."""

from __future__ import annotations

from collections.abc import Iterator

from ..core import Result
from ..core.results.diagnosis import DisabledOptimisation
from ..core.source_files import PACKAGE_ROOT


def fallback_rows(result: Result, *, is_short: bool = False) -> Iterator[tuple[str, str]]:
    """Yield the rows. The short report leaves out the asymmetry of a bundled protocol, which its user did not write."""
    lost = [each for each in result.fallbacks if not each.is_warning]
    if result.bounded:
        own = next((each for each in lost if each.name == "network_reduction" and not _is_bundled(each)), None)
        yield "messages", f"bounded: {own.cause if own else result.bounded}"
        lost = [each for each in lost if each.name != "network_reduction"]
    for each in lost:
        if not (is_short and each.name == "symmetry" and _is_bundled(each)):
            yield "fallback", str(each)


def _is_bundled(fallback: DisabledOptimisation) -> bool:
    return fallback.place is not None and fallback.place.file.startswith(f"{PACKAGE_ROOT}/models/")
