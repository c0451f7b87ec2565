"""`quorate list`: list the bundled models and mutants."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

import click

from ...models.language.parameters import Derived, format_parameter_value
from ..loading import bundled
from ..loading.parameters import defaults, parameter_to_json
from ..reporting.console import print_stdout
from ..reporting.wrapping import fit_terminal
from . import options
from .command import Subcommand


@click.command("list", cls=Subcommand)
@click.argument("part", default="")
@click.option("--mutants", is_flag=True, help="List the known bugs instead: mutants of the models.")
@click.option("-v", "--verbose", is_flag=True, help="With --mutants, also describe each bug and give its parameters.")
@options.text_or_json
def command(part: str, mutants: bool, verbose: bool, style: str) -> None:
    """List the bundled models and their default parameters.

    With PART, list only the models whose name contains it.
    """
    # Programs check each model of the JSON list, so it omits those that need --node.
    everything = bundled.mutants() if mutants else bundled.everything(external=style != "json", refinements=True)
    models = [model for model in everything if bundled.canonical(part) in bundled.canonical(model.name)]
    if style == "json":
        print_stdout(json.dumps([_data(model) for model in models], indent=2))
    else:
        print_stdout(fit_terminal("\n".join(map(_line if mutants and not verbose else _text, models))))


def _line(mutant: bundled.BundledModel) -> str:
    return f"{click.style(mutant.name, bold=True)}  {mutant.breaks.split()[0]}"


def _parameters(model: bundled.BundledModel) -> Mapping[str, object]:
    return model.model(**model.parameters).parameters


def _derivation_rules(model: bundled.BundledModel) -> dict[str, str]:
    values = {**defaults(model.model), **model.parameters}
    return {name: default.rule for name, default in values.items() if isinstance(default, Derived)}


def _data(model: bundled.BundledModel) -> dict[str, Any]:
    parameters = {name: parameter_to_json(value) for name, value in _parameters(model).items()}
    where = {"module": model.model.__module__, "class": model.model.__qualname__}
    sizes = {size.name: dict(size.parameters) for size in model.model.sizes}
    data = {"name": model.name, "about": model.about, "parameters": parameters, "derived": _derivation_rules(model)}
    data |= {"sizes": sizes, **where}
    return {**data, "breaks": model.breaks} if model.breaks else data


def _text(model: bundled.BundledModel) -> str:
    rules = {name: f" ({rule})" for name, rule in _derivation_rules(model).items()}
    parameters = "  ".join(
        f"{name}={format_parameter_value(value)}{rules.get(name, '')}" for name, value in _parameters(model).items()
    )
    sizes = "" if model.breaks else "  ".join(size.name for size in model.model.sizes)
    lines = [model.about, parameters, sizes and f"sizes {sizes}", f"breaks {model.breaks}" if model.breaks else ""]
    return "\n".join([click.style(model.name, bold=True), *(f"    {line}" for line in lines if line)])
