"""Small models that show each feature of the language once, for every engine."""

from . import assumptions, control, faults, networks, properties, symmetry, values
from .shown import ZOO

__all__ = ["ZOO", "assumptions", "control", "faults", "networks", "properties", "symmetry", "values"]
