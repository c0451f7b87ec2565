"""The facts about a model's bounds that the recovery check needs."""

from __future__ import annotations

from ....models.language import Protocol
from ....models.language.limits import declared_limits
from ....models.language.parameters import source_parameters
from ...ir import Broadcast, Program, Send
from ...ir.callgraph import walk_reachable
from ...parameters import ParameterRole, describe_parameters
from ...parameters.stored_bounds import find_stored_bounds
from ...parameters.subjects import counter_bounds
from ...parameters.uses import IN_STEPS
from ...semantics.recovery import RecoveryBounds
from ..bounds.facts import Bounds


def recovery_bounds(program: Program, protocol: Protocol) -> RecoveryBounds:
    """Return the parameters that can hinder recovery, which runs no history method."""
    bounds = Bounds.of(program, protocol)
    uses = bounds.uses
    clusters = {cluster.name for cluster in program.clusters}
    limiting = uses.limiting_steps({use.subject for use in uses.all} - set(program.histories)) - clusters
    symbols = frozenset(name for name in bounds.raisable if bounds.roles[name] is ParameterRole.SYMBOLS)
    table = describe_parameters(program)
    limits = source_parameters(program.cls, table.limits) - clusters - table.search_bounds
    raisable = set(bounds.raisable) - set(bounds.clusters) - symbols - limits
    thresholds = table.byzantine
    silent = limiting.intersection(bounds.roles) - set(bounds.followers) - thresholds - table.times
    silent -= declared_limits(program.cls)
    dependent = (use for use in uses.all if use.counted_as in (*clusters, *bounds.followers, *limits))
    behind = frozenset((use.counted_as, use.parameter) for use in dependent if use.parameter in raisable)
    counters = silent & raisable & (counter_bounds(program) | table.search_bounds)
    stored = find_stored_bounds(program)
    on_senders = silent & (uses.used_as(IN_STEPS, _list_sending_actions(program)) | stored.parameters)
    yielding = (
        frozenset(raisable.intersection(bounds.raisable_for_constraints))
        - limiting
        - table.enforced
        - stored.parameters
    )
    return RecoveryBounds(
        silent, counters, symbols - limits, behind, thresholds, on_senders, stored, limits, table.enforced, yielding
    )


def _list_sending_actions(program: Program) -> list[str]:
    sending = []
    for process in program.processes:
        for name in process.actions:
            if any(isinstance(node, Send | Broadcast) for node in walk_reachable(program, program.functions[name])):
                sending.append(name)
    return sending
