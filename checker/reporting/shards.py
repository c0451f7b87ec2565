"""Text output for shards, checkpoints and disk usage."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..core import Result, ShardUsage, StopReason
from .coverage_text import align_columns

CHECKPOINT_ADVICE_SECONDS = 120.0
"""An unfinished search that ran for this long gets advice to use checkpoints."""


def rows(result: Result) -> Iterator[tuple[str, str]]:
    """Yield labelled rows on disk usage, recovery and how to continue."""
    usage = result.usage
    if written := sum(shard.disk for shard in usage.shards):
        spilled = sum(shard.spilled for shard in usage.shards)
        yield (
            "disk",
            format_bytes(written) + (f", of which {format_bytes(spilled)} spilled from memory" if spilled else ""),
        )
    if usage.resumed:
        yield "resumed", f"at depth {usage.resumed}; the time includes earlier runs"
    if usage.recovered:
        yield "lost", f"{usage.recovered} of the shards, whose work was redone"
    if advice := _advice(result):
        yield "continue", advice


def _advice(result: Result) -> str:
    has_traces = result.violations and all(violation.found for violation in result.violations)
    if result.exhaustive or has_traces or result.coverage or result.engine != "native" or not result.levels:
        return ""
    usage = result.usage
    needs_disk = result.stop_reason is StopReason.MEMORY and not any(shard.spilled for shard in usage.shards)
    if usage.checkpoint:
        is_at_limit = result.stop_reason in (StopReason.DEPTH, StopReason.STATES)
        more = ""
        if needs_disk:
            more = " --disk FOLDER"
        elif is_at_limit:
            # Both choose the declared network, and the default check still follows.
            more = ", and --engine native in place of the limit"
        return f"from depth {usage.checkpoint}: the same command with --resume{more}"
    if needs_disk:
        return "add --disk FOLDER to spill states to disk"
    return (
        "add --checkpoint FOLDER to make the search resumable"
        if result.elapsed_seconds >= CHECKPOINT_ADVICE_SECONDS
        else ""
    )


def format_shards(shards: Sequence[ShardUsage]) -> str:
    """Tabulate the usage of each shard, if there are several."""
    head = "shard", "threads", "states", "memory", "disk", "sent"
    rows = [
        (
            f"{n} on {s.host}",
            str(s.threads),
            f"{s.states:,}",
            format_bytes(s.memory),
            format_bytes(s.disk),
            format_bytes(s.sent),
        )
        for n, s in enumerate(shards)
    ]
    return align_columns([head, *rows]) if len(shards) > 1 else ""


def summary(shards: Sequence[ShardUsage]) -> str:
    """Summarise peak memory per shard, total disk usage and load imbalance for a progress line."""
    memory, disk = max(shard.memory for shard in shards), sum(shard.disk for shard in shards)
    if len(shards) == 1:
        return f"memory {format_bytes(memory)}  disk {format_bytes(disk)}"
    states = [max(1, shard.states) for shard in shards]
    above = max(states) * len(shards) / sum(states) - 1
    return f"{len(shards)} shards, largest {above:+.0%}  memory {format_bytes(memory)} each  disk {format_bytes(disk)}"


def format_bytes(amount: int) -> str:
    """Format a byte count as `12 KiB`, `340 MiB` or `1.5 GiB`."""
    if amount >= 2**30:
        return f"{amount / 2**30:,.1f} GiB"
    return f"{amount / 2**20:,.0f} MiB" if amount >= 2**20 else f"{-(-amount // 2**10)} KiB"
