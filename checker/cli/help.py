"""Sections of `--help` for subcommands with many options."""

from __future__ import annotations

from collections.abc import Sequence

import click

MAX_UNGROUPED = 12
"""Subcommands with at most this many options list them in a single section."""

_SECTIONS = {
    "Model": "--model --with --without --from",
    "Logs": "--log --unlogged --live",
    "Bounds": "--parameter --size --exactly --time --depth --unbounded --any",
    "Properties": "--property --waive --never --deadlock --recovery --no-recovery --all --invariant --lemma"
    " --no-lemmas --houdini --infer --no-properties --every-state",
    "Search": "--walks --steps --k --symmetry --engine --threads --jobs --seed --hash-seed --no-cache",
    "Limits (inconclusive when reached)": "--time-limit --memory-limit --max-states --max-depth",
    "Large state spaces": "--checkpoint --resume --disk --cluster --shards",
    "Output": "--trace --keep --traces --format --output --report --curves --quiet --verbose --progress --color",
    "Exit status": "--allow-inconclusive --strict",
}


def write_options(params: Sequence[click.Parameter], context: click.Context, formatter: click.HelpFormatter) -> None:
    """Write the help of every option, grouped by topic. Options without a topic come last."""
    options = [param for param in params if isinstance(param, click.Option)]
    rows = {max(option.opts, key=len): row for option in options if (row := option.get_help_record(context))}
    grouped = len(rows) > MAX_UNGROUPED
    for title, flags in _SECTIONS.items() if grouped else ():
        if section := [rows.pop(flag) for flag in flags.split() if flag in rows]:
            with formatter.section(title):
                formatter.write_dl(section)
    with formatter.section("Other options" if grouped else "Options"):
        formatter.write_dl(list(rows.values()))
