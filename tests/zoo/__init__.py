"""Small models that cover every language feature, run on every engine."""

from . import (
    assumptions,
    control,
    faults,
    networks,
    optionals,
    properties,
    quorums,
    selection,
    symmetry,
    timers,
    unions,
    values,
)
from .registry import ZOO

__all__ = [
    "ZOO",
    "assumptions",
    "control",
    "faults",
    "networks",
    "optionals",
    "properties",
    "quorums",
    "selection",
    "symmetry",
    "timers",
    "unions",
    "values",
]
