"""The `left out` lines of a goal that holds: the start states that its check has not tested.

Raft recovers from every state with three servers, and from a sample with four and five. Only a line says that no search
listed the states with four. A line too many costs little, so a run that has tested no state counts as left out.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ....traces.display.model_values import format_bounds
from ...core import Parameters
from ...core.results.omissions import MAX_LISTED
from ...core.runs import MAX_MEMBERS, Outcome, Walks, is_within
from ..bounds.facts import Bounds


def list_left_out(
    bounds: Bounds, best: Outcome, unfinished: Sequence[Parameters], walks: Sequence[Walks], outcomes: Sequence[Outcome]
) -> Iterator[str]:
    """Yield the lines, given the `best` search, the `unfinished` ones next to it, and the planned `walks`."""
    if not best.is_exhaustive:
        yield "exhaustive searches at the declared bounds and above"
    elif unfinished:
        yield f"exhaustive searches at {_format_raised(bounds, unfinished, best.run.parameters)}"
    tested = [outcome.run.parameters for outcome in outcomes if outcome.detail is not None and outcome.detail.states]
    missing = [run.parameters for run in walks if not any(is_within(run.parameters, other) for other in tested)]
    if missing:
        yield f"walks at {_format_raised(bounds, missing, bounds.declared)}"
    yield from dict.fromkeys(run.left_out for run in walks if run.left_out)
    for name in dict.fromkeys([*(cluster.name for cluster in bounds.program.clusters), *bounds.clusters]):
        declared = bounds.declared[name]
        highest = max([declared, *(run.parameters[name] for run in walks)])
        if highest >= max(MAX_MEMBERS, declared + 1) or (declared == 1 and bounds.is_single(name)):
            continue
        if name in bounds.pinned:
            yield f"more {name}, because their number is fixed"
        else:
            yield f"more than {highest} {name}"


def _format_raised(bounds: Bounds, runs: Iterable[Parameters], base: Parameters) -> str:
    """List some runs by the bounds in which each exceeds `base`, other than those on messages."""
    texts = []
    for parameters in runs:
        raised = {name: value for name, value in parameters.items() if value != base[name]}
        named = {name: value for name, value in raised.items() if name not in bounds.on_messages}
        texts.append(format_bounds(named or raised) or "the declared bounds")
    texts = list(dict.fromkeys(texts))
    if len(texts) > MAX_LISTED:
        texts[MAX_LISTED:] = [f"and {len(texts) - MAX_LISTED} more"]
    return "; ".join(texts)
