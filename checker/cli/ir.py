"""`quorate ir`: print the intermediate representation of a model, or what an engine makes of it."""

from __future__ import annotations

from pathlib import Path

import click

from ...models.language import Protocol
from ..frontend import compile_model
from ..ir.printer import show
from ..loading.model import ModelSpec
from ..reporting.output import require_writable, write_output
from ..semantics import PropertyEvaluator, System
from . import options
from .command import Subcommand


def _show_ir(protocol: Protocol) -> str:
    return show(compile_model(protocol))


def _show_kernels(protocol: Protocol) -> str:
    from ..codegen.lower.code import lower_model  # the other stages need not load this engine

    program, system = compile_model(protocol), System(protocol)
    return lower_model(program, system, PropertyEvaluator(system)).text


def _show_formulas(protocol: Protocol) -> str:
    from ..engines.symbolic.context import EncodingContext  # the other stages need not load Z3
    from ..engines.symbolic.show import show_formulas

    context = EncodingContext(compile_model(protocol), protocol.parameters, failures=True)
    return "".join(f"{line}\n" for line in show_formulas(context))


_STAGES = {"ir": _show_ir, "kernels": _show_kernels, "formulas": _show_formulas}


@click.command("ir", cls=Subcommand)
@options.model
@click.option(
    "--stage",
    type=click.Choice(list(_STAGES)),
    default="ir",
    show_default=True,
    help="Print the IR, the native engine's kernels for a search, or the formulas for Z3.",
)
@options.output
def command(spec: ModelSpec, stage: str, output: Path | None) -> None:
    """Print MODEL as typed intermediate representation."""
    require_writable(output)
    write_output(_STAGES[stage](spec.protocol()), output)
