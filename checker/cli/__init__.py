"""Command-line interface, with one module per subcommand."""

from __future__ import annotations

import gc
from importlib import import_module

import click

SUBCOMMANDS = {
    "Check and prove": {
        "check": "Check the properties of MODEL.",
        "watch": "Check MODEL, and again whenever it or a file that it imports is saved.",
        "simulate": "Check the properties of MODEL along random walks.",
        "bmc": "Search for a violation of at most N steps with an SMT solver (bounded model checking).",
        "prove": "Prove invariants of MODEL by induction.",
        "follow": "Validate the LOGs of a real system against MODEL (trace validation).",
    },
    "Work with counterexamples": {
        "replay": "Replay each TRACE and report whether it still violates its property.",
        "shrink": "Minimise the steps and parameters of a counterexample.",
        "export": "Write TRACE in another format.",
        "traces": "Maintain folders of saved traces.",
    },
    "Gate a change in CI": {
        "init": "Create a configuration that checks MODEL, and a CI workflow.",
        "ci": "Replay the saved counterexamples, then run every configured check.",
        "config": "Show the checks that quorate ci runs and the source of each setting.",
        "compare": "Compare a candidate change with its BASE protocol.",
        "mutate": "Break one line of MODEL at a time, and list the edits that no property catches.",
    },
    "Inspect a model": {
        "list": "List the bundled models, by family.",
        "explore": "Step through MODEL interactively in the browser.",
        "graph": "Draw the state graph of MODEL.",
        "cost": "Measure the cost of one decision in each MODEL: message delays, messages and disk writes.",
        "ir": "Print MODEL as typed intermediate representation.",
        "layout": "Show how the native engine encodes a state of MODEL.",
    },
}
"""Summary of each subcommand by topic, repeated here so that `--help` need not import their modules."""


class LazyGroup(click.Group):
    """Command group that imports a subcommand only when it is invoked."""

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        name, listed, rest = super().resolve_command(ctx, args)
        if listed is None:
            return name, None, rest
        command = import_module(f".{listed.name}", __name__).command
        if ctx.obj is not None:  # Only `__main__` sets it, so the process is ours.
            gc.freeze()  # The modules never become garbage, and scanning them once takes 4% of a short check.
        return name, command, rest

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        width = max(map(len, self.commands))
        formatter.write("\nCommands:")
        for topic, summaries in SUBCOMMANDS.items():
            formatter.write(f"\n {topic}\n")
            with formatter.indentation():
                formatter.write_dl([(f"{name:{width}}", summary) for name, summary in summaries.items()])


@click.group(cls=LazyGroup, context_settings={"help_option_names": ["-h", "--help"]})
@click.version_option(package_name="quorate", message="quorate %(version)s")
def main() -> None:
    """Check models of consensus protocols.

    MODEL is a bundled name (raft), a file (path/to/file.py, or path/to/file.py:Class if it has several protocols),
    module:Class, or mutant:NAME. Loading a model runs its Python.

    \b
    Exit status:
      0    every property holds in the bounded state space, or is proved
      1    a property is violated
      2    usage or model error, or a warning with --strict
      3    inconclusive: limit reached, vacuous check, not proved, or solver gave up
      4    internal error
      130  interrupted
    """


for _summaries in SUBCOMMANDS.values():
    for _name, _about in _summaries.items():
        main.add_command(click.Command(_name, help=_about))
