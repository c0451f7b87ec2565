"""Generate a correct model with a slip and an edit, as the versions of one source.

The docstring of a model names the choices that were made. The oracle confirms each slip on plain values, at the size
that the generator names. No slip needs a smaller cluster, which a pass does not cover.
"""

import re
from random import Random

from . import backlogs, capacities, counters, handovers, sizes, ties

SCENARIOS = (
    capacities.write,
    counters.write,
    capacities.write,
    backlogs.write,
    capacities.write,
    ties.write_retries,
    capacities.write,
    counters.write,
    capacities.write,
    ties.write_cluster,
)
"""The scenario of a seed is that of its last digit."""

HEAD = '''"""{scenario.summary}"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

SEARCH_BOUNDS = {scenario.search_bounds!r}
HIGHER_BOUNDS = {higher_bounds!r}
LIMITS = {scenario.design_limits!r}
SUPPORTED = {scenario.supported!r}
SLIP_OUTCOME = {scenario.slip_outcome!r}
NEEDS_AUTHOR = {scenario.needs_author}
IS_HONEST = {scenario.is_honest}
'''


def generate(seed):
    """Return the source of a model. Its docstring names the choices that were made."""
    return _render(SCENARIOS[seed % len(SCENARIOS)](Random(seed)))


def generate_handover(seed):
    return _render(handovers.write(Random(seed)))


def generate_size(seed):
    return _render(sizes.write(Random(seed)))


def _render(scenario):
    head = HEAD.format(scenario=scenario, higher_bounds=scenario.higher_bounds or {})
    return head + re.sub(r"(?m)^ +\n", "", scenario.source)  # the parts that a model lacks leave blank lines


def find_seed(*choices, write=generate):
    """Return the first seed whose model has these choices."""
    for seed in range(100_000):
        made = set(re.split(r"[:,] ", write(seed).split('"""')[1]))
        if all(choice in made for choice in choices):
            return seed
    raise ValueError(f"no model has {choices}")
