"""The facts about a model's bounds that the recovery check needs."""

from __future__ import annotations

from ....models.language import Protocol
from ....models.semantics.recovery import RecoveryBounds
from ...ir import Program
from ...ir.roles import ParameterRole, byzantine_thresholds, counter_bounds, time_constants
from ..bounds.choices import Bounds


def recovery_bounds(program: Program, protocol: Protocol) -> RecoveryBounds:
    """Return the parameters that can hinder recovery, which runs no history method."""
    bounds = Bounds.of(program, protocol)
    uses, clusters = bounds.uses, {cluster.name for cluster in program.clusters}
    limiting = uses.limiting_steps({use.subject for use in uses.all} - set(program.histories)) - clusters
    symbols = frozenset(name for name in bounds.order if bounds.roles[name] is ParameterRole.SYMBOLS)
    raisable = set(bounds.order) - set(bounds.clusters) - symbols
    thresholds = byzantine_thresholds(program)
    silent = limiting.intersection(bounds.roles) - set(bounds.followers) - thresholds - time_constants(program)
    dependent = (use for use in uses.all if use.counted_as in (*clusters, *bounds.followers))
    behind = frozenset((use.counted_as, use.parameter) for use in dependent if use.parameter in raisable)
    return RecoveryBounds(silent, silent & raisable & counter_bounds(program), symbols, behind, thresholds)
