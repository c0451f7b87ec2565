"""Small models that show each feature of the language once, for every engine."""

from . import control, faults, networks, properties, symmetry, unions, values
from .shown import ZOO

__all__ = ["ZOO", "control", "faults", "networks", "properties", "symmetry", "unions", "values"]
