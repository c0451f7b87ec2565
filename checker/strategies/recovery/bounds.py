"""The facts about a model's bounds that the recovery check needs."""

from __future__ import annotations

from ....models.language import Protocol
from ....models.semantics.recovery import RecoveryBounds
from ...ir import Broadcast, Program, Send
from ...ir.callgraph import walk_reachable
from ...ir.parameter_uses import IN_STEPS
from ...ir.roles import ParameterRole, byzantine_thresholds, counter_bounds, time_constants
from ...ir.stored_bounds import find_stored_bounds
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
    counters, stored = silent & raisable & counter_bounds(program), find_stored_bounds(program)
    on_senders = silent & (uses.used_as(IN_STEPS, _list_sending_actions(program)) | stored.parameters)
    return RecoveryBounds(silent, counters, symbols, behind, thresholds, on_senders, stored)


def _list_sending_actions(program: Program) -> list[str]:
    sending = []
    for process in program.processes:
        for name in process.actions:
            if any(isinstance(node, Send | Broadcast) for node in walk_reachable(program, program.functions[name])):
                sending.append(name)
    return sending
