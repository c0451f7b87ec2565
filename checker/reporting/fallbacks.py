"""The rows of a report about the level of the network, and the fallbacks that no warning mentions."""

from __future__ import annotations

from collections.abc import Iterator

from ...models.language.origins import is_bundled_file
from ..core import Result
from ..core.results.diagnosis import DisabledOptimisation

_CONSEQUENCES = {
    "symmetry": ". Searches are larger without it, and so reach lower bounds; --time buys more work",
    "network_reduction": ". Those searches use the declared network, and so cover less; --time buys more work",
    "native_engine": "",  # one that loses work is a warning
}
"""The consequence of each fallback, with advice."""


def fallback_rows(result: Result, *, is_short: bool = False) -> Iterator[tuple[str, str]]:
    """Yield the rows. The short report leaves out the asymmetry of a bundled protocol, which its user did not write."""
    lost = [fallback for fallback in result.fallbacks if not fallback.is_warning]
    causes = [fallback for fallback in lost if fallback.name == "network_reduction"]
    if result.consumed:
        names = " and ".join(result.must_not_repeat or result.consumed)
        yield "messages", f"in any order, each delivered at most once: {names} must not be repeated"
    elif result.any_messages and result.has_queues:
        yield "messages", "in any order, lost or repeated: that search does not rely on the Fifo"
    elif result.bounded or (causes and result.has_queues):
        own = next((fallback for fallback in causes if not _is_bundled(fallback)), None)
        reason = own.cause if own else result.bounded or causes[0].reason
        yield "messages", f"{'bounded' if result.bounded else 'in order'}: {reason}"
        lost = [fallback for fallback in lost if fallback.name != "network_reduction"]
    for fallback in lost:
        if not (is_short and fallback.name == "symmetry" and _is_bundled(fallback)):
            yield "fallback", f"{fallback}{_CONSEQUENCES[fallback.name]}"


def _is_bundled(fallback: DisabledOptimisation) -> bool:
    return fallback.place is not None and is_bundled_file(fallback.place.file)
