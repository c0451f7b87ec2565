"""`quorate layout`: show the bit layout of a state."""

from __future__ import annotations

import json
from dataclasses import asdict
from typing import Any

import click

from ...models.language import Protocol
from ...traces.display.model_values import format_bounds, pluralise
from ..codegen.layout.ceiling import CeilingSystem
from ..codegen.layout.pack import Packing
from ..codegen.layout.show import FieldSummary, LayoutSummary, SectionSummary, summarise_layout
from ..codegen.layout.slot_estimates import estimate_slots
from ..codegen.layout.state import StateLayout
from ..frontend import compile_model
from ..loading.model import ModelSpec
from ..loading.parameters import parameter_to_json
from ..reporting.console import print_stdout
from ..semantics import System
from . import options
from .command import Subcommand

SCHEMA = "quorate.layout/1"
"""The name and version of the format."""


@click.command("layout", cls=Subcommand)
@options.model
@options.text_or_json
def command(spec: ModelSpec, style: str) -> None:
    """Show how the native engine encodes a state of MODEL.

    Bits measure the packed state in memory; cells measure the unpacked state that generated code works on. A network
    without a capacity starts with 16 message slots and grows as needed.
    """
    protocol = spec.protocol()
    system, program = System(protocol), compile_model(protocol)
    sized = CeilingSystem(system, estimate_slots(program, system, {}), {}, ())
    layout = summarise_layout(Packing(StateLayout(sized, program)))
    data = _data(str(spec), protocol, layout)
    print_stdout(json.dumps(data, indent=2) if style == "json" else _text(str(spec), protocol, layout))


def _data(model: str, protocol: Protocol, layout: LayoutSummary) -> dict[str, Any]:
    parameters = {name: parameter_to_json(value) for name, value in protocol.parameters.items()}
    return {"schema": SCHEMA, "model": model, "parameters": parameters, **asdict(layout)}


def _text(model: str, protocol: Protocol, layout: LayoutSummary) -> str:
    parameters = format_bounds(protocol.parameters)
    title = f"{click.style(model, bold=True)}  {parameters}".rstrip()
    words = pluralise(layout.words, "word")
    total = f"a state has {words} of 64 bits: {layout.bits:,} bits in {layout.cells:,} cells"
    names = [name for section in layout.sections for name in (section.name, *(f"  {f.name}" for f in section.lines))]
    width = max(map(len, names))
    rows = [row for section in layout.sections for row in _rows(section, width)]
    return "\n".join([title, total, "", f"{'':{width}}    bits   cells", *rows])


def _rows(section: SectionSummary, width: int) -> list[str]:
    title = click.style(f"{section.name:{width}}", bold=True)
    return [_row(title, section), *(_row(f"  {line.name:{width - 2}}", line) for line in section.lines)]


def _row(name: str, line: SectionSummary | FieldSummary) -> str:
    return f"{name}  {line.bits:6,}  {line.cells:6,}  {line.kept}".rstrip()
