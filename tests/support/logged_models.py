"""The bundled models whose random walks become logs."""

from __future__ import annotations

from quorate.checker.loading import bundled
from quorate.models.language import Clocks

MODELS = [each for each in bundled.everything() if each.model._clusters and Clocks not in map(type, each.model.faults)]
"""Trace validation rejects a model with timers."""
