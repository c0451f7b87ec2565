"""Startup cost: each subcommand imports only the modules that it needs."""

from __future__ import annotations

import subprocess
import sys

import click
import pytest

from quorate.checker.cli import main

from ..tiers import thin

NOT_NATIVE = ("jsonschema", "networkx", "numpy", "rich", "z3")
THIRD_PARTY = (*NOT_NATIVE, "llvmlite")
ENGINES = (
    "quorate.checker.frontend",
    "quorate.checker.codegen",
    "quorate.checker.engines.native",
    "quorate.checker.engines.reference",
    "quorate.checker.engines.symbolic",
)
OTHERS = ("quorate.models.mutants", "quorate.checker.semantics", "quorate.traces")

FORBIDDEN = {
    "--help": (*THIRD_PARTY, "platformdirs", "psutil", *ENGINES, *OTHERS, "quorate.models"),
    "list": (*THIRD_PARTY, *ENGINES, *OTHERS),
    "check die-hard --engine reference": (
        *THIRD_PARTY,
        "quorate.checker.engines.symbolic.solving.obligations",
        "quorate.models.mutants",
    ),
    # It loads LLVM once, for all the workers that it forks.
    "check die-hard": (*NOT_NATIVE, "quorate.checker.engines.symbolic.solving.obligations", "quorate.models.mutants"),
    "check two-phase-commit -p managers=2 --exactly": (
        *NOT_NATIVE,
        "quorate.checker.engines.native.tables.model",
        "quorate.checker.codegen.lower.symmetry",
        "quorate.checker.strategies.auto_bounds.driver",
        "quorate.checker.strategies.recovery.search",
    ),
    "simulate die-hard": (
        *NOT_NATIVE,
        "quorate.checker.engines.symbolic.solving.obligations",
        "quorate.models.mutants",
    ),
    "layout die-hard": (*THIRD_PARTY, "quorate.checker.engines.native", "quorate.models.mutants"),
    "ir die-hard": (
        *THIRD_PARTY,
        "quorate.checker.codegen",
        "quorate.checker.engines.native",
        "quorate.models.mutants",
    ),
}
"""Modules that each command must not import."""

PROGRAM = """
import sys
from quorate.checker.cli import main
try:
    main(sys.argv[2:])
finally:
    print([name for name in sys.argv[1].split(",") if name in sys.modules], file=sys.stderr)
"""


@thin(sample=1)
@pytest.mark.parametrize("words", FORBIDDEN)
def test_command_avoids_unneeded_imports(words: str) -> None:
    command = [sys.executable, "-c", PROGRAM, ",".join(FORBIDDEN[words]), *words.split()]
    stderr = subprocess.run(command, capture_output=True, text=True, check=False).stderr
    assert stderr.splitlines()[-1] == "[]"  # lines above it are progress


@pytest.mark.parametrize("name", sorted(main.commands))
def test_command_list_matches_each_subcommand_summary(name: str) -> None:
    _, command, _ = main.resolve_command(click.Context(main), [name])
    assert command
    assert command.name == name
    assert command.get_short_help_str(1000) == main.commands[name].get_short_help_str(1000)
