"""`quorate list`: list the bundled models and mutants."""

from __future__ import annotations

import json
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import Any

import click

from ...models.language.parameters import Derived, format_parameter_value
from ..loading import bundled
from ..loading.parameters import defaults, parameter_to_json
from ..reporting.console import print_stdout
from ..reporting.wrapping import fit_terminal, terminal_width
from . import options
from .command import Subcommand

_OTHERS = "others"
_FAMILIES = {
    "raft": "Raft",
    "paxos": "Paxos",
    "zab": "Zab",
    "viewstamped": "Viewstamped Replication",
    "byzantine": "Byzantine consensus",
    "registers": "Registers",
    _OTHERS: "Other protocols",
    bundled.REFINEMENTS: "Refinements",
    bundled.BLACK_BOX: "Checks of your own nodes",
    "classic": "Classic examples",
}
"""The title of each package of models, in the order of the list."""

_CITATION = re.compile(r" \(.*\)")
_WIDTH, _MIN_SUMMARY = 120, 10


@click.command("list", cls=Subcommand)
@click.argument("part", default="")
@click.option("--mutants", is_flag=True, help="List the known bugs instead: mutants of the models.")
@click.option("-v", "--verbose", is_flag=True, help="Also give the source, the parameters and the sizes of each.")
@options.text_or_json
def command(part: str, mutants: bool, verbose: bool, style: str) -> None:
    """List the bundled models, by family.

    With PART, list only the models whose name contains it. Add -v for their default parameters.
    """
    # Programs check each model of the JSON list, so it omits those that need --node.
    everything = bundled.mutants() if mutants else bundled.everything(external=style != "json", refinements=True)
    models = [model for model in everything if bundled.canonical(part) in bundled.canonical(model.name)]
    if style == "json":
        print_stdout(json.dumps([_data(model) for model in models], indent=2))
    elif verbose:
        print_stdout(fit_terminal("\n".join(map(_text, models if mutants else _by_family(models)))))
    elif mutants:
        print_stdout(fit_terminal("\n".join(map(_line, models))))
    else:
        print_stdout(fit_terminal("\n".join(_list_overview(models))))


def _family(model: bundled.BundledModel) -> str:
    package = model.model.__module__.split(".")[-2]
    return package if package in _FAMILIES else _OTHERS


def _by_family(models: Sequence[bundled.BundledModel]) -> list[bundled.BundledModel]:
    """Sort models by family, with the protocol that gives a family its name before its variants."""
    return sorted(models, key=lambda model: (list(_FAMILIES).index(_family(model)), model.name != _family(model)))


def _list_overview(models: Sequence[bundled.BundledModel]) -> Iterator[str]:
    """Yield a line for each model, below the title of its family. A summary that is too long is cut."""
    name_width = max((len(model.name) for model in models), default=0)
    room = max((terminal_width() or _WIDTH) - name_width - 4, _MIN_SUMMARY)
    for family, members in groupby(_by_family(models), key=_family):
        yield _FAMILIES[family]
        for model in members:
            summary = textwrap.shorten(_CITATION.sub("", model.about).removesuffix("."), room, placeholder="...")
            yield f"  {click.style(model.name.ljust(name_width), bold=True)}  {summary}"
    if models:
        yield "\nquorate list NAME -v has the details, and --mutants the known bugs"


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
