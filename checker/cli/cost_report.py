"""Text and JSON output of `quorate cost`."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from typing import Any

from ..reporting.coverage_text import align_columns
from ..workflows.cost.analysis import DELAYS, Cost
from ..workflows.cost.tolerance import BlockedRun, Tolerance

SCHEMA = "quorate.cost/1"
"""The name and version of the format."""

OTHER_COLUMNS = ("messages", "busiest", "writes", "quorums", "crashes")


def format_cost_table(costs: Sequence[Cost]) -> str:
    """Format a row per protocol and size, followed by a legend and the coverage of crash injection."""
    head = ("", "n", *(name.replace("_", " ") for name in DELAYS), *OTHER_COLUMNS)
    return "\n\n".join(
        [align_columns([head, *map(_format_row, costs)]), LEGEND, "\n".join(map(_format_crash_coverage, costs))]
    )


LEGEND = "\n".join(
    [
        "message delays from a client's request",
        *(f"  {name.replace('_', ' '):<14}{about}" for name, about in DELAYS.items()),
        "traffic until all learners know the decision, or the client has its answer",
        "  messages      total sent",
        "  busiest       sent+received by the busiest process",
        "  writes        total disk writes",
        "fault tolerance, out of n processes",
        "  quorums       processes needed to initialise (if applicable) and to vote",
        "  crashes       permanent crashes that leave a decision reachable from every state tried",
    ]
)


def _format_crash_coverage(cost: Cost) -> str:
    tolerance = cost.tolerance
    states = f"all {tolerance.states:,} states" if tolerance.is_exhaustive else f"{tolerance.states:,} states, not all,"
    bounds = "".join(f" {name}={value}" for name, value in tolerance.bounds.items())
    tried = f"{cost.model}: crashes tried in {states} with n={cost.processes}{bounds}"
    return f"{tried}\n  {_format_blocked(tolerance.blocked)}" if tolerance.blocked else tried


def _format_blocked(blocked: BlockedRun) -> str:
    verdict = "blocked" if blocked.is_certain else "no decision found, and none ruled out,"
    when = f"after step {blocked.since}" if blocked.since else "from the start"
    who = f"without {', '.join(map(repr, blocked.crashed))}" if blocked.crashed else "with no crashes"
    return f"{verdict} {when} {who}"


def _format_row(cost: Cost) -> tuple[str, ...]:
    return cost.model, str(cost.processes), *format_cost_cells(cost)


def format_cost_cells(cost: Cost) -> tuple[str, ...]:
    """Return a row's measurements in column order, with a dash for those that do not apply."""
    traffic = cost.traffic
    quorums = (str(size) for size in (cost.quorums.initialise, cost.quorums.vote) if size is not None)
    return (
        *(str(cost.delays.get(name, "-")) for name in DELAYS),
        str(traffic.messages),
        f"{traffic.sent}+{traffic.received}",
        str(traffic.writes),
        ", ".join(quorums),
        str(cost.tolerance),
    )


def format_cost_json(costs: Sequence[Cost]) -> str:
    """Format the measurements as JSON."""
    return json.dumps({"schema": SCHEMA, "costs": [dict(_encode_cost(cost)) for cost in costs]}, indent=2)


def _encode_cost(cost: Cost) -> Iterator[tuple[str, Any]]:
    yield "model", cost.model
    yield "processes", cost.processes
    yield (
        "delays",
        {name: {"delays": delay.delays, "least": delay.least} for name, delay in cost.delays.items()},
    )
    yield "messages", cost.traffic.messages
    yield "busiest", {"from": cost.traffic.sent, "to": cost.traffic.received}
    yield "writes", cost.traffic.writes
    yield "quorums", {"initialise": cost.quorums.initialise, "vote": cost.quorums.vote}
    yield from _encode_tolerance(cost.tolerance)


def _encode_tolerance(found: Tolerance) -> Iterator[tuple[str, Any]]:
    yield "crashes", found.crashes
    yield "tried", {"states": found.states, "exhaustive": found.is_exhaustive, "bounds": found.bounds}
    run = found.blocked
    yield "blocked", run and {"step": run.since, "crashed": list(map(repr, run.crashed)), "certain": run.is_certain}
